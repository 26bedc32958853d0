/** An exit status. `failed` is a non-zero status whose number depends on the node. */
export type ShellExitStatus = number | "failed";

/** The possible sources of a value, ordered from least to most informative about the node. */
const SOURCES = ["constant", "environment", "count", "unknown", "weak", "fact"] as const;
export type ValueSource = (typeof SOURCES)[number];

/** The statically known properties of a word, a variable or a command's output. */
export interface ShellValue {
  /** The exact text, or undefined if it depends on the node. */
  readonly text: string | undefined;
  readonly source: ValueSource;
  /** True if the value is known to be non-empty, even though its text is unknown. */
  readonly filled?: boolean;
  /** True if the value is unquoted, so it may split into any number of words. */
  readonly splits?: boolean;
  /** True if the value is an absolute path, and so cannot equal a plain word. */
  readonly path?: boolean;
  /** True if the value names a file from mktemp, so writing to it does not count as changing the node. */
  readonly temporary?: boolean;
  /** True if the value is a non-zero number, such as `$?` after a failure. */
  readonly nonzero?: boolean;
  /** True if the value is a glob pattern, such as `/etc/*.conf`. */
  readonly pattern?: boolean;
  /** The expression that produced the value, such as `$(cat /x)`. Values with the same origin are equal. */
  readonly origin?: string | undefined;
  /** True if the value is also empty when a bus, daemon or server does not respond. */
  readonly mayNotAnswer?: boolean;
  /** True if the command that produced the value may have failed unnoticed in a pipeline. */
  readonly writerFailed?: boolean;
  /** For a process list: `all` if it includes the process that reads it, and `others` after `grep -v grep`. */
  readonly processes?: "all" | "others" | undefined;
  /** For `$!`, the exit status of the background command. */
  readonly job?: ShellExitStatus | undefined;
}

export const constantValue = (text: string): ShellValue => ({ text, source: "constant" });
export const EMPTY_VALUE = constantValue("");
/** An unknown, possibly empty value that depends on the node. */
export const NODE_DEPENDENT_VALUE: ShellValue = { text: undefined, source: "fact" };
/** An unknown, non-empty value that depends on the node. */
export const NON_EMPTY_NODE_DEPENDENT_VALUE: ShellValue = { text: undefined, source: "fact", filled: true };
/** A non-empty value that is the same on every node, but whose text is not computed. */
export const UNKNOWN_CONSTANT_VALUE: ShellValue = { text: undefined, source: "constant", filled: true };

export function strongerSource(one: ValueSource, other: ValueSource): ValueSource {
  return SOURCES.indexOf(one) >= SOURCES.indexOf(other) ? one : other;
}

/** Concatenates two shell values, as in `a$b` or two consecutive outputs. */
export function concatShellValues(one: ShellValue, other: ShellValue): ShellValue {
  const { text: first } = one;
  const { text: second } = other;
  return {
    text: first !== undefined && second !== undefined ? first + second : undefined,
    origin: `${shellValueText(one)}${shellValueText(other)}`,
    source: strongerSource(one.source, other.source),
    filled: isNonEmptyValue(one) || isNonEmptyValue(other),
    nonzero: Boolean((first === "" && other.nonzero) || (second === "" && one.nonzero)),
    splits: Boolean(one.splits || other.splits),
    path: Boolean(one.path) || first?.startsWith("/") === true,
    temporary: Boolean(one.temporary || other.temporary),
    mayNotAnswer: Boolean(one.mayNotAnswer || other.mayNotAnswer),
    pattern: Boolean(one.pattern || other.pattern),
    processes: one.processes ?? other.processes,
  };
}

export const isNonEmptyValue = (value: ShellValue): boolean =>
  value.text === undefined ? Boolean(value.filled) : value.text !== "";

/** Returns a value's text, or its source expression if the text is unknown. */
export const shellValueText = (value: ShellValue): string => value.text ?? value.origin ?? "…";
