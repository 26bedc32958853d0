import type { Artifact } from "../../model/upgrade-operation.ts";

/** Names of architectures as release files use them. */
export const ARCHITECTURES = ["amd64", "arm64", "armhf", "i386"] as const satisfies readonly Artifact["architecture"][];

/** What is wrong with an address, and what to do. */
export interface ArtifactProblem {
  readonly message: string;
  readonly hint: string;
}

/** Whether the URL names an archive that nodes can unpack. */
export function isArchive(url: string): boolean {
  return /^[^?#]*\.(tar\.gz|tgz|tar\.xz|txz|zip)([?#]|$)/i.test(url);
}
