import type { Artifact } from "../../model/upgrade-operation.ts";

/** The supported CPU architectures, named as in release files. */
export const ARCHITECTURES = ["amd64", "arm64", "armhf", "i386"] as const satisfies readonly Artifact["architecture"][];

/** A problem with an artifact's URL, and a hint for fixing it. */
export interface ArtifactProblem {
  readonly message: string;
  readonly hint: string;
}

/** Returns whether the URL names an archive that nodes can unpack. */
export function isArchive(url: string): boolean {
  return /^[^?#]*\.(tar\.gz|tgz|tar\.xz|txz|zip)([?#]|$)/i.test(url);
}
