import { cached } from "../../kit/cached.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { type FileContent, withExecutableBit } from "../../model/file-content.ts";
import { textContent } from "../../model/text-content.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { storedFiles } from "../current-files.ts";
import { followReferences } from "./referenced-writes.ts";

/** Parsed files are cached by their content object, so views with the same write share one. */
const contents = new WeakMap<FileWrite, FileContent | undefined>();

/** Loaded states are cached by their view, so the checks of one edit share the latest one. */
const latestViews = new WeakMap<DesiredFiles, { readonly writes: readonly FileWrite[]; readonly view: DesiredFiles }>();

/** Returns a view of the files as they would be after the writes. */
export function overlayWrites(base: DesiredFiles, writes: readonly FileWrite[]): DesiredFiles {
  const files = storedFiles(base);
  const latest = latestViews.get(files);
  const isSame = latest?.writes.length === writes.length && writes.every((write, at) => write === latest.writes[at]);
  if (isSame) return latest.view;

  const view = createView(files, writes);
  latestViews.set(files, { writes: [...writes], view });
  return view;
}

function createView(files: DesiredFiles, writes: readonly FileWrite[]): DesiredFiles {
  const written = new Map(writes.map((write) => [write.path, cached(contents, write, () => contentOf(write, files))]));
  const paths = new Set([...files.paths, ...written.keys()]);
  for (const { path, text } of writes) if (text === null) paths.delete(path);

  const edited: DesiredFiles = {
    origin: files.origin,
    paths: [...paths].sort(),
    refused: files.refused ?? [],
    storedAs: files.storedAs,
    repository: files.repository,
    counters: files.counters,
    converter: files.converter,
    read: (path) => (written.has(path) ? written.get(path) : files.read(path)),
  };
  return followReferences(files, edited, writes);
}

/** Returns the part of a write that restores a file's executable bit. */
export function executableBitOf(
  wanted: FileContent | undefined,
  present?: FileContent,
): Pick<FileWrite, "isExecutable"> {
  return wanted?.isExecutable || present?.isExecutable ? { isExecutable: wanted?.isExecutable === true } : {};
}

function contentOf(write: FileWrite, files: DesiredFiles): FileContent | undefined {
  const { path, text, isExecutable = files.read(path)?.isExecutable === true } = write;
  if (text === null) return undefined;
  if (typeof text === "string") return withExecutableBit(textContent(text), isExecutable);
  return withExecutableBit({ sha256: sha256Hex(text), size: text.length, bytes: () => text }, isExecutable);
}
