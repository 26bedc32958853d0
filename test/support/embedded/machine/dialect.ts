import { AS_TERMINALS_USER } from "../../../../src/model/node/terminals.ts";
import { quote } from "../../../../src/shell/text.ts";

/**
 * Lines of rollcall's scripts that just-bash 3.4.2 takes wrongly, and that mean nothing here: a node's shell has no stdin
 * that a child could eat, and no child that could inherit a descriptor.
 */
const MEANINGLESS: readonly RegExp[] = [
  // From then on `read` in a loop would read the first line of its file for ever.
  /^ *exec <\/dev\/null$/gm,
  // Files have no attributes here.
  /^ *cp --attributes-only .*--no-preserve.*$/gm,
  // In a command substitution it would close the descriptors of the whole script.
  /^ *exec 3>&- 9>&-$/gm,
];

/** Lines with patterns of `case`. */
const CASE = /^.*(?:\bcase |;;).*$/gm;
/** A pattern such as `Id=*`, which just-bash takes for an assignment. */
const LIKE_ASSIGNMENT = /(^ *|\bin |\| |;; )([A-Za-z_]\w*=[\w-]*)(?=\*?(?: \||\)))/g;

/** A loop over the parameters, which just-bash would split at their spaces. */
const FOR_PARAMETERS = /^ *for (\w+);? do$/gm;

/** Where the file is empty, just-bash would hand over the function's own stdin instead. */
const FROM_FILE = /\bsha256sum <("\$\w+")/g;

/** The agents' tmux server is asked by its own binary and as its login; there are no processes here that have one. */
const RUNNING_SERVER = `${AS_TERMINALS_USER} "/proc/$rc_server/exe"`;

/** A step's text on descriptor 5, which just-bash does not know: it becomes what the shell is told to run. */
const ON_FIVE = /^(.*) 5<<'(RC_[0-9a-f]{16})'\n([\s\S]*?)\n\2$/gm;

/** What a step finds in its environment, which just-bash does not hand on to a shell within. */
function given(line: string): string {
  const [, parcel, node, payload = "none"] = /rc_my_step \S+ \S+ \S+ (\S+) (\S+) (\S+)$/.exec(line) ?? [];
  if (parcel === undefined) return "";
  const directory = payload === "none" ? "" : `/var/lib/rollcall-payload/${payload}`;
  const words = [
    `PARCEL=${parcel}`,
    `NODE=${node}`,
    `STATE=/var/lib/rollcall/undo/parcel:${parcel}`,
    `PAYLOAD=${directory}`,
  ];
  return `${words.join(" ")}\ncd ${directory || "/"}\n`;
}

/** A program is asked for its version by a shell of its own, which gets nothing of what was exported. */
const WITHIN = /^ *timeout -k 2 20 sh -c (?=')/gm;

/** just-bash's own prints octal digits whatever it is told. */
const IN_HEX = /\bod -An -v -tx1 -N20\b/g;

/** just-bash cannot run the awk program that finds manual edits, so embedded nodes save no copies. */
const SAVE_COPIES = /^if rc_save_overwritten && /gm;

/** The script as just-bash can run it; all other lines are untouched. */
export function adaptScript(script: string): string {
  return MEANINGLESS.reduce((text, line) => text.replace(line, ":"), script)
    .replace(ON_FIVE, (_all, line: string, _end, text: string) => `rc_my_reader=${quote(given(line) + text)}\n${line}`)
    .replace(CASE, adaptCase)
    .replace(FOR_PARAMETERS, 'for $1 in "$@"; do')
    .replace(SAVE_COPIES, "if ")
    .replace(WITHIN, "eval ")
    .replace(IN_HEX, "hex-bytes")
    .replace(FROM_FILE, "sha256sum -- $1")
    .replace(RUNNING_SERVER, "running-tmux");
}

/** just-bash knows `[^…]` and not `[!…]` there; of sh it is the other way about. */
function adaptCase(line: string): string {
  return line.replaceAll("[!", "[^").replace(LIKE_ASSIGNMENT, "$1'$2'");
}
