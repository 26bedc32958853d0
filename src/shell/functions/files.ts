import { DIRECTORY_FUNCTIONS } from "./directories.ts";
import fileFunctionsScript from "./file-functions.sh";

/**
 * `rc_keep BUT TARGET FILE…` begins new files with the attributes, the SELinux label and the ACL of those that they replace; `mode,` for BUT
 * leaves the ACL out. Set-id bits and file capabilities go when the new owner is set. Only where root alone can change names. A cp that cannot
 * do it (busybox) does not know --version either.
 */
const KEEP = `rc_keep() {
rc_but=$1 rc_to=$2
shift 2
cp --attributes-only --preserve=all --no-preserve="$rc_but"ownership,timestamps,links -- "$@" "$rc_to" || ! cp --version >/dev/null 2>&1
}`;

/** What a new file does not take over of the old one, for `rc_keep`. */
export function notKept(keepsAcl: true | undefined): string {
  return keepsAcl === true ? "" : "mode,";
}

/**
 * What the effects on files share: functions for the library of a changing script. Each names its failure by facts of the
 * node (`lsattr`, the mount's options, `df`, the account files) and never by what a tool said in English. `rc_my_…` names
 * are for the bodies of effects (block.ts). A mode gets a fifth digit, since chmod keeps the set-id bits of a directory, as
 * it inherits them from its folder, unless told by more than four.
 *
 * `rc_my_at KILOBYTES VERB PATH …` goes to the folder of PATH and does one of these there, by the last name alone:
 * `rc_my_write PATH OWNER GROUP MODE SHA256 BUT` puts what `rc_text_SHA256` prints in the file's place; `rc_my_make PATH OWNER GROUP MODE ACL`
 * makes a directory, or sets right what is there, and takes away its ACL where ACL is `drop`; `rc_my_remove_file PATH`, `rc_my_remove_folder PATH`.
 */
export const FILE_FUNCTIONS = `${DIRECTORY_FUNCTIONS}
${KEEP}
${fileFunctionsScript}`;
