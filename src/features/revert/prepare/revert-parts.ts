import { fileKind } from "../../../desired/layout.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { RangeFiles } from "../edit/revert-commit.ts";
import { contentOfEntry, revertEntries } from "../edit/revert-entries.ts";
import { revertValues } from "../edit/revert-values.ts";
import { type OverwrittenPart, overwrittenKey, type RevertWrites } from "./revert-range.ts";

const decode = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes ?? new Uint8Array());

/**
 * Undoes a change of a role's file whose lines conflict with later changes. Of a manifest, only the entries and keys that
 * it changed return to `commit`. Returns null if one that it wrote has gone since, because it may live on under another name.
 */
export function revertParts(
  path: string,
  now: DesiredFiles,
  { before, after }: RangeFiles,
  commit: string,
): RevertWrites | null {
  const theirs = before.read(path)?.bytes();
  const base = after.read(path)?.bytes();
  const ours = now.read(path)?.bytes();
  if (ours === undefined) return null;

  if (fileKind(path).kind !== "role")
    return { writes: [{ path, text: theirs ?? null }], overwritten: [{ path, key: null, commit, valueIn: decode }] };
  if (theirs === undefined || base === undefined) return null;

  const keys = revertValues({ theirs, base, ours }, ([key]) => key !== "resources" && key !== "version");
  const entries = keys && revertEntries(decode(theirs), decode(base), keys.text);
  if (keys === null || entries === null) return null;

  const overwritten = entries.overwritten.map(
    (key): OverwrittenPart => ({ path, key, commit, valueIn: (file) => contentOfEntry(decode(file), key) }),
  );
  return {
    writes: [{ path, text: entries.text }],
    overwritten: [...keys.overwritten.map((key) => overwrittenKey(path, key, commit)), ...overwritten],
  };
}
