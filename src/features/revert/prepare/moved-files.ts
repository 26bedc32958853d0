import { executableBitOf, overlayWrites } from "../../../desired/edit/overlay.ts";
import { changedPaths } from "../../../desired/generation-fence.ts";
import { fileKind, roleFilesDirectory, roleOfFile } from "../../../desired/layout.ts";
import { decodeUtf8 } from "../../../kit/text.ts";
import type { FileContent } from "../../../model/file-content.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { RangeFiles } from "../edit/revert-commit.ts";
import { revertMovedLines } from "./moved-lines.ts";
import type { Succession } from "./successions.ts";

/**
 * Undoes the changes of these files in the heirs of their roles, as after a rename or a split. Returns null unless each has
 * exactly one place there or in its own file.
 */
export function revertMovedFiles(
  paths: readonly string[],
  { before, after, whole = after }: RangeFiles,
  now: DesiredFiles,
  successions: readonly Succession[],
): readonly FileWrite[] | null {
  const editedSince = changedPaths(whole, now);
  const writes = new Map<string, FileWrite>();
  for (const path of paths) {
    const heirs = successions.find(({ role }) => role === roleOfFile(path))?.heirs ?? [];
    if (heirs.length === 0) return null;

    const moved = editedSince.filter((file) => heirs.includes(roleOfFile(file) ?? ""));
    const own = revertMovedFile(path, { before, after }, overlayWrites(now, [...writes.values()]), { heirs, moved });
    if (own === null) return null;
    for (const write of own) writes.set(write.path, write);
  }
  return [...writes.values()];
}

export function rolesIn({ paths }: DesiredFiles): readonly string[] {
  return paths.map(fileKind).flatMap((file) => (file.kind === "role" ? file.name : []));
}

function revertMovedFile(
  path: string,
  { before, after }: RangeFiles,
  now: DesiredFiles,
  { heirs, moved }: Record<"heirs" | "moved", readonly string[]>,
): readonly FileWrite[] | null {
  const old = before.read(path);
  const changed = after.read(path);
  const restored = (to: string): FileWrite => ({ path: to, text: old?.bytes() ?? null, ...executableBitOf(old) });
  const isManifest = fileKind(path).kind === "role";

  // A file that has only been moved is recognized by its content.
  const [copy, otherCopy] = moved.filter((file) => changed !== undefined && now.read(file)?.sha256 === changed.sha256);
  if (copy !== undefined && otherCopy === undefined) return [restored(copy)];

  const [heir, otherHeir] = heirs;
  const isDeletedFile = changed === undefined && !isManifest;
  const hasOneHeir = heir !== undefined && otherHeir === undefined;
  if (isDeletedFile && hasOneHeir) {
    const target = roleFilesDirectory(heir) + path.slice(roleFilesDirectory(roleOfFile(path) ?? "").length);
    return now.read(path) === undefined && now.read(target) === undefined ? [restored(target)] : null;
  }

  // Counters only rise, so a manifest's `version` is no part of the change.
  const textOf = (content: FileContent | undefined): string | undefined => {
    const text = content && decodeUtf8(content.bytes());
    return isManifest ? text?.replace(/^version:.*$/m, "version:") : text;
  };
  const earlier = textOf(old);
  const later = textOf(changed);
  if (earlier === undefined || later === undefined) return null;

  const candidates = [path, ...moved].flatMap((file) => {
    const content = now.read(file);
    const text = content && decodeUtf8(content.bytes());
    return text === undefined ? [] : [[file, text] as const];
  });
  const edited = revertMovedLines({ before: earlier, after: later }, new Map(candidates));
  return edited && [...edited].map(([file, text]) => ({ path: file, text }));
}
