import type { DesiredFiles } from "../ports/desired-files.ts";
import { ALLOWED_SIGNERS } from "./layout.ts";

/** Matches an allowed_signers line with the `git` namespace. Once such a line exists, observed state must be signed. */
const FOR_GIT = /^[^#\n]*\bnamespaces="(?:[^"\n]*,)?git(?:,[^"\n]*)?"/m;

/**
 * Returns the content of allowed_signers if it lists a key for signing observed state, or null if no signature is
 * required.
 */
export function stateSigners(files: Pick<DesiredFiles, "read">): Uint8Array | null {
  const listed = files.read(ALLOWED_SIGNERS)?.bytes();
  return listed !== undefined && FOR_GIT.test(new TextDecoder().decode(listed)) ? listed : null;
}
