/** An unvalidated assignment from an environment file, with its bytes decoded as Latin-1. */
export interface RawAssignment {
  readonly name: string;
  readonly value: string;
  readonly line: number;
}

/** A line that systemd probably reads differently from what its author meant. Messages never contain a value. */
export interface EnvironmentLineWarning {
  readonly code: /** The name is invalid, so systemd ignores the assignment but still starts the unit. */
    | "invalid-name"
    /** The line has no `=`, so systemd ignores it. */
    | "no-assignment"
    /** Text next to a quote becomes part of the value, as in `A="x" # comment` or `A=x"y"`. */
    | "text-beside-quote"
    /** A quote is never closed, so the value extends to the end of the file. */
    | "unclosed-quote"
    /** A comment ends in a backslash, which before systemd 254 makes the next line a comment too. */
    | "comment-continues"
    /** A name is assigned twice. The last value wins and keeps the position of the first. */
    | "duplicate-name";
  readonly line: number;
  readonly message: string;
}

export interface RawEnvironmentFile {
  readonly assignments: readonly RawAssignment[];
  readonly oddities: readonly EnvironmentLineWarning[];
}

/**
 * Parses an environment file with the same state machine as `parse_env_file` in systemd 254. The input must be decoded
 * as Latin-1 and contain no NUL.
 */
export function readAssignments(latin1: string): RawEnvironmentFile {
  const scan: Scan = {
    line: 1,
    begun: 1,
    name: "",
    nameEnd: null,
    value: "",
    valueEnd: null,
    quoted: false,
    apart: false,
    assignments: [],
    oddities: [],
  };

  let state: State = "before-name";
  for (const character of latin1) {
    state = STATES[state](scan, character);
    if (character === "\n") scan.line += 1;
  }

  if (state === "name") note(scan, "no-assignment", NO_ASSIGNMENT);
  if (UNCLOSED.has(state)) note(scan, "unclosed-quote", "a quote is not closed, and reaches to the end of the file");
  if (IN_VALUE.has(state)) push(scan, state === "value");
  return { assignments: scan.assignments, oddities: scan.oddities };
}

type State =
  | "before-name"
  | "name"
  | "before-value"
  | "value"
  | "value-escape"
  | "single-quoted"
  | "double-quoted"
  | "double-quoted-escape"
  | "comment"
  | "comment-escape";

interface Scan {
  line: number;
  /** The line on which the current assignment or comment began. */
  begun: number;
  name: string;
  /** The index at which the name's trailing whitespace begins, or null if there is none. */
  nameEnd: number | null;
  value: string;
  valueEnd: number | null;
  /** True once a quoted part of the value has been closed. */
  quoted: boolean;
  /** True if whitespace followed the closing quote. */
  apart: boolean;
  readonly assignments: RawAssignment[];
  readonly oddities: EnvironmentLineWarning[];
}

const UNCLOSED: ReadonlySet<State> = new Set<State>(["single-quoted", "double-quoted", "double-quoted-escape"]);
const IN_VALUE: ReadonlySet<State> = new Set<State>(["before-value", "value", "value-escape", ...UNCLOSED]);
const NO_ASSIGNMENT = "a line without = is ignored";
const TEXT_BESIDE = "text beside a quoted part becomes part of the value";

const isLineEnd = (character: string): boolean => character === "\n" || character === "\r";
const isBlank = (character: string): boolean => character === " " || character === "\t" || isLineEnd(character);

const STATES: Readonly<Record<State, (scan: Scan, character: string) => State>> = {
  "before-name"(scan, character) {
    if (isBlank(character)) return "before-name";
    scan.begun = scan.line;
    if (character === "#" || character === ";") return "comment";
    scan.name = character;
    scan.nameEnd = null;
    return "name";
  },

  name(scan, character) {
    if (isLineEnd(character)) {
      note(scan, "no-assignment", NO_ASSIGNMENT);
      return "before-name";
    }
    if (character === "=") {
      Object.assign(scan, { value: "", valueEnd: null, quoted: false, apart: false });
      return "before-value";
    }

    if (!isBlank(character)) scan.nameEnd = null;
    else scan.nameEnd ??= scan.name.length;
    scan.name += character;
    return "name";
  },

  "before-value"(scan, character) {
    if (isLineEnd(character)) return push(scan, false);
    if (isBlank(character)) {
      scan.apart = scan.quoted;
      return "before-value";
    }

    const quote = character === "'" ? "single-quoted" : character === '"' ? "double-quoted" : null;
    if (scan.apart || (scan.quoted && quote === null)) note(scan, "text-beside-quote", TEXT_BESIDE);
    scan.apart = false;
    if (quote !== null) return quote;
    if (character === "\\") return "value-escape";

    scan.value += character;
    return "value";
  },

  value(scan, character) {
    if (isLineEnd(character)) return push(scan, true);
    if (character === "\\") {
      scan.valueEnd = null;
      return "value-escape";
    }

    if (!isBlank(character)) scan.valueEnd = null;
    else scan.valueEnd ??= scan.value.length;
    if (character === '"' || character === "'") note(scan, "text-beside-quote", TEXT_BESIDE);
    scan.value += character;
    return "value";
  },

  "value-escape"(scan, character) {
    if (!isLineEnd(character)) scan.value += character;
    return "value";
  },

  "single-quoted"(scan, character) {
    if (character === "'") return closeQuote(scan);
    scan.value += character;
    return "single-quoted";
  },

  "double-quoted"(scan, character) {
    if (character === '"') return closeQuote(scan);
    if (character === "\\") return "double-quoted-escape";
    scan.value += character;
    return "double-quoted";
  },

  "double-quoted-escape"(scan, character) {
    if ('"\\`$'.includes(character)) scan.value += character;
    else if (character !== "\n") scan.value += `\\${character}`;
    return "double-quoted";
  },

  comment(_scan, character) {
    if (character === "\\") return "comment-escape";
    return isLineEnd(character) ? "before-name" : "comment";
  },

  "comment-escape"(scan, character) {
    if (!isLineEnd(character)) return "comment";
    note(
      scan,
      "comment-continues",
      "a comment ends in a backslash: older systemd takes the next line for a comment too",
    );
    return "before-name";
  },
};

function closeQuote(scan: Scan): State {
  scan.quoted = true;
  return "before-value";
}

function push(scan: Scan, trimmed: boolean): State {
  const name = scan.name.slice(0, scan.nameEnd ?? undefined);
  const value = trimmed ? scan.value.slice(0, scan.valueEnd ?? undefined) : scan.value;
  scan.assignments.push({ name, value, line: scan.begun });
  return "before-name";
}

/** Records an oddity, at most once per kind for each assignment. */
function note(scan: Scan, code: EnvironmentLineWarning["code"], message: string): void {
  const last = scan.oddities.at(-1);
  if (last?.code !== code || last.line !== scan.begun) scan.oddities.push({ code, line: scan.begun, message });
}
