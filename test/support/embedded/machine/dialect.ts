import { AS_TERMINALS_USER } from "../../../../src/model/node/terminals.ts";
import { quote } from "../../../../src/shell/text.ts";

/**
 * Lines of rollcall's scripts that just-bash mishandles. They can be dropped, because a simulated shell has no
 * stdin or descriptors that a child could inherit.
 */
const MEANINGLESS: readonly RegExp[] = [
  // After this line, `read` in a loop would return the first line of its file forever.
  /^ *exec <\/dev\/null$/gm,
  // Simulated files have no extended attributes.
  /^ *cp --attributes-only .*--no-preserve.*$/gm,
  // Writes take effect at once, and a nested shell for each flush would only slow the demo down.
  /^ *rc_flushed=\$\(timeout .*$/gm,
  // In a command substitution it would close the descriptors of the whole script.
  /^ *exec 3>&- 9>&-$/gm,
];

/** Matches lines that contain `case` patterns. */
const CASE = /^.*(?:\bcase |;;).*$/gm;
/** Matches a pattern such as `Id=*`, which just-bash mistakes for an assignment. */
const LIKE_ASSIGNMENT = /(^ *|\bin |\| |;; )([A-Za-z_]\w*=[\w-]*)(?=\*?(?: \||\)))/g;

/** A loop over the parameters, which just-bash would split at their spaces. */
const FOR_PARAMETERS = /^ *for (\w+);? do$/gm;

/** For an empty file, just-bash would pass the function's own stdin instead. */
const FROM_FILE = /\bsha256sum <("\$\w+")/g;

/** The agents' tmux server is queried through its own binary and user, which simulated processes do not have. */
const RUNNING_SERVER = `${AS_TERMINALS_USER} "/proc/$rc_server/exe"`;

/** just-bash cannot pass a step's script on descriptor 5, so the script is passed in a variable instead. */
const ON_FIVE = /^(.*) 5<<'(RC_[0-9a-f]{16})'\n([\s\S]*?)\n\2$/gm;

/** Returns assignments for a step's environment, which just-bash does not pass to a nested shell. */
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

/** The version command runs in a nested shell, which in just-bash gets no exported variables. */
const WITHIN = /^ *timeout -k 2 20 sh -c (?=')/gm;

/** just-bash's od prints octal regardless of its options. */
const IN_HEX = /\bod -An -v -tx1 -N20\b/g;

/** just-bash cannot run the awk program that finds manual edits, so embedded nodes save no copies. */
const SAVE_COPIES = /^if rc_save_overwritten && /gm;

/** The start of a rollback script arrives as one quoted word. */
const QUOTED_SCRIPT = /^(rc_print_undo_start_\d+\(\)) \{ printf '%s\\n' '((?:[^']|'\\'')*)'; \}$/gm;

/** Returns the script with its quoted scripts in here-documents, where a rewritten line may contain quotes. */
function withUnquotedScripts(script: string): string {
  return script.replace(
    QUOTED_SCRIPT,
    (_all, name: string, text: string) => `${name} { cat <<'RC_START'\n${text.replaceAll("'\\''", "'")}\nRC_START\n}`,
  );
}

/** Rewrites the lines of a script that just-bash cannot run, and leaves all others unchanged. */
export function adaptScript(script: string): string {
  return MEANINGLESS.reduce((text, line) => text.replace(line, ":"), withUnquotedScripts(script))
    .replace(ON_FIVE, (_all, line: string, _end, text: string) => `rc_my_reader=${quote(given(line) + text)}\n${line}`)
    .replace(CASE, adaptCase)
    .replace(FOR_PARAMETERS, 'for $1 in "$@"; do')
    .replace(SAVE_COPIES, "if ")
    .replace(WITHIN, "eval ")
    .replace(IN_HEX, "hex-bytes")
    .replace(FROM_FILE, "sha256sum -- $1")
    .replace(RUNNING_SERVER, "running-tmux");
}

/** just-bash supports `[^…]` in patterns but not `[!…]`, the opposite of sh. */
function adaptCase(line: string): string {
  return line.replaceAll("[!", "[^").replace(LIKE_ASSIGNMENT, "$1'$2'");
}
