import type { PreservingSpec } from "../paths/preserved-attributes.ts";

export interface DirectoryContent extends PreservingSpec {
  readonly path: string;
  readonly purge?: boolean | undefined;

  readonly recurse?: boolean | undefined;
  readonly file_mode?: string | undefined;
}

/** The keys of a directory that decide about other paths than its own. */
export interface DirectoryTreeSpec extends DirectoryContent {
  readonly type: "directory";
  readonly parents?: boolean | undefined;
}

/** Returns the declaration if it is of this type. */
export function asDirectory(spec: { readonly type: string }): DirectoryTreeSpec | undefined {
  return spec.type === "directory" ? (spec as DirectoryTreeSpec) : undefined;
}
