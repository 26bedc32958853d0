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
  /** Framed input is a series of {@link inputFrame}s, of which only the last is empty. */
  readonly input: "terminal" | "framed" | "none";
  /** The name to leave in the node's journal, or null to leave none. */
  readonly operator: string | null;
}

/** Without a terminal, a session's output begins with this byte. What comes before it is from the login shell. */
export const START_BYTE = 0;

const REQUIRE_ROOT = `[ "$(id -u)" = 0 ] || { echo "this needs root, but the node has become: none" >&2; exit 125; }\n`;

/** The script is part of the command line, which sudo logs and Dropbear limits to 9,000 bytes. */
const BARE_SESSION = SESSION.replace(/^ *(#.*\n|\n)?/gm, "");

const LOGIN_SHELL = ["sh", "-c", 'cd; exec "$SHELL" -l'];
const CONTAINER_SHELL = ["sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"];

/** Returns the line for the node's login shell. Every argument of the command arrives unchanged. */
export function sessionLine({ become }: Pick<NodeTarget, "become">, request: SessionRequest): string {
  const { command, asRoot, container, input } = request;
  const hasTerminal = input === "terminal";
  const sudo = become === "sudo" && (asRoot || container !== null) ? "sudo -n" : "";

  const start = [
    hasTerminal ? "" : `printf '\\${START_BYTE.toString(8)}'\n`,
    asRoot && become === "none" ? REQUIRE_ROOT : "",
    journalNote(request),
  ].join("");
  if (hasTerminal && command.length === 0 && container === null)
    return forAnyShell(`${start}exec ${sudo === "" ? '"$SHELL" -l' : `${sudo} -i`}`);

  const { stack = "", service = "" } = container ?? {};
  const shell = container === null ? LOGIN_SHELL : CONTAINER_SHELL;
  const words = [stack, service, input, ...(command.length === 0 ? shell : command)];
  const session = `${quoteWords("/bin/sh", "-c", BARE_SESSION, "rollcall")} "$PPID" "$$" ${quoteWords(...words)}`;
  return forAnyShell(`${start}exec ${sudo} ${session}`);
}

/** Puts a line with its length before a piece of input. */
export function inputFrame(piece: Uint8Array): Uint8Array {
  const header = new TextEncoder().encode(`${piece.length}\n`);
  const frame = new Uint8Array(header.length + piece.length);
  frame.set(header);
  frame.set(piece, header.length);
  return frame;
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
