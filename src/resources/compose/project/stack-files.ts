import type { FileContent } from "../../../model/file-content.ts";

/** A file of a stack's source, or an outer one that Compose reads. `file` is its path in the repository. */
export interface StackFile {
  readonly file: string;
  readonly content: FileContent;
  /** Set if another entry of the role declares it. */
  readonly outer?: { readonly hasSecrets: boolean };
}

/** The files of a stack, by their paths on the node. */
export type StackFiles = ReadonlyMap<string, StackFile>;

export function isInSource(path: string, files: StackFiles): boolean {
  const file = files.get(path);
  return file !== undefined && file.outer === undefined;
}

/** Returns whether a file of the stack in `directory` may have the marks of secrets. */
export function isRendered(
  path: string,
  files: StackFiles,
  { directory, templates = [] }: { readonly directory: string; readonly templates?: readonly string[] | undefined },
): boolean {
  return files.get(path)?.outer?.hasSecrets ?? templates.some((name) => path === `${directory}/${name}`);
}
