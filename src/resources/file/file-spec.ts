import type { PathDeclaration } from "../paths/path-owner.ts";
import type { PreservingSpec } from "../paths/preserved-attributes.ts";

export interface FileSpec extends PathDeclaration, PreservingSpec {
  readonly type: "file";
  /** The inline content, which is written as UTF-8. */
  readonly content?: string | undefined;
  /** The path of the content under host-roles/<role>/files/, as an alternative to `content`. */
  readonly source?: string | undefined;
  /** Whether the content is rendered as a template for each node, instead of being written unchanged. */
  readonly template: boolean;
  /** If true, the file is created when it is missing, and is not compared afterwards. */
  readonly create_only: boolean;
  readonly validate?: string | undefined;
}

/** Returns the declaration if it is of this type. */
export function asFile(spec: { readonly type: string }): FileSpec | undefined {
  return spec.type === "file" ? (spec as FileSpec) : undefined;
}
