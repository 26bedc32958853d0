/** Exit status; `failed`: not 0, and the number depends on the node. */
export type Status = number | "failed";

/** Where a value comes from. What says more about the node stands later. */
const SOURCES = ["constant", "environment", "count", "unknown", "weak", "fact"] as const;
export type Source = (typeof SOURCES)[number];

/** What a word, a variable or a command's output holds, as far as that is known without a node. */
export interface ShellValue {
  /** Undefined: only a node can tell. */
  readonly text: string | undefined;
  readonly source: Source;
  /** Not empty, although the text is unknown. */
  readonly filled?: boolean;
  /** Not quoted: it may become no word, or several. */
  readonly splits?: boolean;
  /** An absolute path, so it equals no plain word. */
  readonly path?: boolean;
  /** A file from mktemp: writing to it leaves the node as it was. */
  readonly temporary?: boolean;
  /** `$?` after a failure, or a count of output that is never empty. */
  readonly nonzero?: boolean;
  /** A pattern for file names, such as `/etc/*.conf`. */
  readonly pattern?: boolean;
  /** What it was made of, such as `$(cat /x)`: equal values have equal origins. */
  readonly origin?: string | undefined;
  /** Empty also when nobody answered: no bus, no daemon, no network. */
  readonly mayNotAnswer?: boolean;
  /** What wrote it may have failed, and a pipe hides that. */
  readonly writerFailed?: boolean;
  /** `all`: a process list that holds the reader itself. `others`: one that `grep -v grep` went over. */
  readonly processes?: "all" | "others" | undefined;
  /** `$!`: how the background command ended. */
  readonly job?: Status | undefined;
}

export const constant = (text: string): ShellValue => ({ text, source: "constant" });
export const NOTHING = constant("");
/** Text that the node decides, possibly empty. */
export const NODE_TEXT: ShellValue = { text: undefined, source: "fact" };
/** At least one line that the node decides. */
export const NODE_LINE: ShellValue = { text: undefined, source: "fact", filled: true };
/** Text that is the same on every node, though not worked out here. */
export const SOME_TEXT: ShellValue = { text: undefined, source: "constant", filled: true };

export function strongerSource(one: Source, other: Source): Source {
  return SOURCES.indexOf(one) >= SOURCES.indexOf(other) ? one : other;
}

/** One value after the other, as in `a$b`, or two outputs in a row. */
export function joined(one: ShellValue, other: ShellValue): ShellValue {
  const { text: first } = one;
  const { text: second } = other;
  return {
    text: first !== undefined && second !== undefined ? first + second : undefined,
    origin: `${shown(one)}${shown(other)}`,
    source: strongerSource(one.source, other.source),
    filled: isFilled(one) || isFilled(other),
    nonzero: Boolean((first === "" && other.nonzero) || (second === "" && one.nonzero)),
    splits: Boolean(one.splits || other.splits),
    path: Boolean(one.path) || first?.startsWith("/") === true,
    temporary: Boolean(one.temporary || other.temporary),
    mayNotAnswer: Boolean(one.mayNotAnswer || other.mayNotAnswer),
    pattern: Boolean(one.pattern || other.pattern),
    processes: one.processes ?? other.processes,
  };
}

export const isFilled = (value: ShellValue): boolean =>
  value.text === undefined ? Boolean(value.filled) : value.text !== "";

/** The text, or what it is made of where only a node knows it. */
export const shown = (value: ShellValue): string => value.text ?? value.origin ?? "…";
