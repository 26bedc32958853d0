import type { FileContent } from "../file-content.ts";

/** Everything that a node needs to build an image. */
export interface ImageBuild {
  readonly service: string;
  readonly dockerfile: string;
  /** The files of its context. */
  readonly files: readonly { readonly name: string; readonly content: FileContent }[];
  /** The directories of its context that are not ignored, although all of their files are. */
  readonly emptyDirectories: readonly string[];
  /** The other keys of Compose's `build`. */
  readonly settings: {
    readonly args: Readonly<Record<string, string>>;
    readonly labels: Readonly<Record<string, string>>;
    readonly target: string | undefined;
  };
  readonly platform: string | undefined;
}

/** `rc_st_point_tag` knows this too. It removes the rest of a tag to get the name that Compose uses. */
const BUILD_MARK = "-rollcall-";

/** Returns the tag of one build of an image, such as `edge-caddy:latest-rollcall-1a2b3c4d5e6f`. */
export function builtImageName(name: string, hash: string): string {
  return `${/:[^/]*$/.test(name) ? name : `${name}:latest`}${BUILD_MARK}${hash.slice(0, 12)}`;
}

/** Returns the hash in the tag of an image that a node has built, or null for any other image. */
export function buildHashOf(image: string): string | null {
  return new RegExp(`${BUILD_MARK}([0-9a-f]{12})$`).exec(image)?.[1] ?? null;
}
