import type { NodeTarget } from "../model/node/node.ts";
import SESSION from "./session.sh";
import { quoteWords, textToLatin1 } from "./text.ts";

/** A service of a Compose stack. */
export interface StackService {
  readonly stack: string;
  readonly service: string;
}

/** A command that an operator runs on a node, outside any run. */
export interface SessionRequest {
  /** The program and its arguments. If it is empty, the session is a login shell. */
  readonly command: readonly string[];
  readonly asRoot: boolean;
  readonly container: StackService | null;
  readonly hasTerminal: boolean;
  /** The name to leave in the node's journal, or null to leave none. */
  readonly operator: string | null;
}

/** Without a terminal, a session's output begins with this byte. What comes before it is from the login shell. */
export const START_BYTE = 0;

const REQUIRE_ROOT = `[ "$(id -u)" = 0 ] || { echo "this needs root, but the node has become: none" >&2; exit 125; }\n`;

const CONTAINER_SHELL = ["sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"];

/** Returns the line for the node's login shell. Every argument of the command arrives unchanged. */
export function sessionLine({ become }: Pick<NodeTarget, "become">, request: SessionRequest): string {
  const { command, asRoot, container, hasTerminal } = request;
  const sudo = become === "sudo" && (asRoot || container !== null) ? "sudo -n" : "";
  const start = [
    hasTerminal ? "" : `printf '\\${START_BYTE.toString(8)}'\n`,
    asRoot && become === "none" ? REQUIRE_ROOT : "",
    journalNote(request),
  ].join("");
  if (command.length === 0 && container === null)
    return forAnyShell(`${start}exec ${sudo === "" ? '"$SHELL" -l' : `${sudo} -i`}`);
  const { stack = "", service = "" } = container ?? {};
  const words = [stack, service, hasTerminal ? "yes" : "", ...(command.length === 0 ? CONTAINER_SHELL : command)];
  const session = `${quoteWords("/bin/sh", "-c", SESSION, "rollcall")} "$PPID" "$$" ${quoteWords(...words)}`;
  return forAnyShell(`${start}exec ${sudo} ${session}`);
}

/** Only the program is named, because its arguments may hold a password. */
function journalNote({ operator, command: [program], container }: SessionRequest): string {
  if (operator === null) return "";
  const place = container === null ? "" : ` in ${container.stack}/${container.service}`;
  const note = `${operator} ${program === undefined ? "opened a shell" : `ran ${program.replace(/[\s=].*/s, "")}`}${place}`;
  return `${quoteWords("logger", "-t", "rollcall", "-p", "authpriv.notice", "--", note)} </dev/null >/dev/null 2>&1\n`;
}

/**
 * Hands a script to /bin/sh, and leaves standard input free. Login shells disagree about quotes and backslashes, but
 * all pass octal escapes on.
 */
function forAnyShell(script: string): string {
  const escaped = textToLatin1(script).replace(
    /[^\w ./:=,;()|&<>[\]{}*#+-]/g,
    (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, "0")}`,
  );
  return `exec /bin/sh -c 'eval "$(printf "${escaped}")"'`;
}
