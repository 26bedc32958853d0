import type { DesiredFiles } from "../ports/desired-files.ts";
import { ALLOWED_SIGNERS } from "./layout.ts";

/** A line that names git among the purposes of its key: with the first one the record has to be signed (DESIGN §4). */
const FOR_GIT = /^[^#\n]*\bnamespaces="(?:[^"\n]*,)?git(?:,[^"\n]*)?"/m;

/** The allowed_signers file where it lists a key for the record; null: the record needs no signature. */
export function stateSigners(files: Pick<DesiredFiles, "read">): Uint8Array | null {
  const listed = files.read(ALLOWED_SIGNERS)?.bytes();
  return listed !== undefined && FOR_GIT.test(new TextDecoder().decode(listed)) ? listed : null;
}
