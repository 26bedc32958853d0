import type { DesiredState } from "../../../desired/desired-state.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { fileKind } from "../../../desired/layout.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { findRestoredAccess } from "../../../plan/deployed/restored-access.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { differingEntries, withEntryOf } from "../edit/revert-entries.ts";
import { changedVariables, revertValues } from "../edit/revert-values.ts";
import { hasSettings } from "./revert-range.ts";

/** Takes one part out of a revert, so that it stays as main has it. Returns null if that cannot be written. */
type Omission = (writes: readonly FileWrite[]) => readonly FileWrite[] | null;

/**
 * Leaves out of a revert the variables, entries of manifests and, if nothing less helps, whole files that would let
 * someone in again. Returns null if no such choice gives a valid fleet.
 */
export function withoutRestoredAccess(
  now: DesiredFiles,
  current: DesiredState,
  given: readonly FileWrite[],
): readonly FileWrite[] | null {
  // A revert that cannot be written or loaded is never an improvement.
  const countRestored = (writes: readonly FileWrite[] | null): number => {
    const state = writes && loadDesired(overlayWrites(now, writes)).state;
    return state ? findRestoredAccess(current, state).length : Number.POSITIVE_INFINITY;
  };

  const omissions = [...given.flatMap((write) => partsOf(write, now)), ...given.map(omissionOfFile)];

  let writes = given;
  let restored = countRestored(given);
  for (const omit of omissions) {
    if (restored === 0) break;

    const fewer = omit(writes);
    const left = countRestored(fewer);
    if (fewer === null || left >= restored) continue;

    writes = fewer;
    restored = left;
  }
  return restored === 0 ? writes : null;
}

function omissionOfFile({ path }: FileWrite): Omission {
  return (writes) => writes.filter((write) => write.path !== path);
}

function partsOf(write: FileWrite, now: DesiredFiles): readonly Omission[] {
  const { path } = write;
  const isManifest = fileKind(path).kind === "role";
  const main = now.read(path)?.bytes();
  const written = bytesOf(write);
  const hasParts = isManifest || hasSettings(path);
  if (main === undefined || written === null || !hasParts) return [];

  const edit =
    (change: (bytes: Uint8Array) => string | null): Omission =>
    (writes) => {
      // An earlier omission may have edited the same file.
      const latest = writes.find((other) => other.path === path) ?? write;
      const text = change(bytesOf(latest) ?? written);
      return text === null ? null : writes.map((other) => (other === latest ? { ...other, text } : other));
    };

  const variables = changedVariables({ theirs: main, base: written }).map((name) =>
    edit((ours) => {
      const values = revertValues({ theirs: main, base: ours, ours }, (keys) => keys[0] === "vars" && keys[1] === name);
      return values?.text ?? null;
    }),
  );

  const decode = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
  const entries = isManifest ? differingEntries(decode(written), decode(main)) : [];
  return [...variables, ...entries.map((entry) => edit((ours) => withEntryOf(decode(ours), decode(main), entry)))];
}

function bytesOf({ text }: FileWrite): Uint8Array | null {
  return typeof text === "string" ? new TextEncoder().encode(text) : text;
}
