import { findKnownProgram, type KnownProgram } from "./catalogue.ts";

/** The arguments of a program call, split into options and operands. */
export interface ProgramArguments {
  readonly name: string;
  readonly args: readonly string[];
  readonly options: readonly string[];
  readonly operands: readonly string[];
  /** The options that take the next word as their value. */
  readonly valued: readonly string[];
}

/** Splits a program's arguments into options and operands, as the program itself would. */
export function readArguments(name: string, args: readonly string[]): ProgramArguments {
  const program = findKnownProgram(name);
  const valued = program?.valued ?? [];
  const inner = innerStart(program, args);
  const options: string[] = [];
  const operands: string[] = [];

  const end = args.indexOf("--");
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? "";
    if (at === end) continue;
    if ((end >= 0 && at > end) || at >= inner || arg.length < 2 || !arg.startsWith("-")) operands.push(arg);
    else {
      options.push(arg);
      if (valued.includes(arg)) at += 1;
    }
  }
  return { name, args, options, operands, valued };
}

/**
 * Returns the index at which a wrapper's inner command starts, so that the `-i` of `sudo sed -i` is not read as sudo's
 * option.
 */
function innerStart(program: KnownProgram | undefined, args: readonly string[]): number {
  const wraps = program?.rules.find(({ behaviour }) => behaviour.startsWith("wraps"));
  if (program === undefined || wraps === undefined) return args.length;
  return innerCommandAt({ args, valued: program.valued }, wraps.behaviour === "wraps-after-one" ? 1 : 0);
}

/**
 * Returns whether a call has any of the options. `-x` also matches `-x5` and `-qx`, and `--long` matches
 * `--long=value`.
 */
export function hasOption(call: Pick<ProgramArguments, "options">, ...wanted: readonly string[]): boolean {
  return wanted.some((name) => call.options.some((option) => isOption(option, name)));
}

function isOption(option: string, name: string): boolean {
  if (name.includes("*")) return matchesWildcard(name, option);
  if (option === name || option.startsWith(`${name}=`)) return true;
  if (name.length !== 2 || option.startsWith("--")) return false;
  return option.startsWith(name) || (/^-[A-Za-z]{2,6}\d*$/.test(option) && option.includes(name.charAt(1)));
}

/** Returns whether a text matches a pattern in which `*` matches any characters. */
export function matchesWildcard(pattern: string, text: string): boolean {
  const [first = "", ...rest] = pattern.split("*");
  const last = rest.pop();
  if (last === undefined) return pattern === text;
  if (!text.startsWith(first) || !text.endsWith(last) || text.length < first.length + last.length) return false;

  let from = first.length;
  for (const part of rest) {
    const at = text.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return from <= text.length - last.length;
}

/**
 * Returns the index of the command that a wrapper runs, after its options, `NAME=value` words and `skipped` operands.
 */
export function innerCommandAt({ args, valued }: Pick<ProgramArguments, "args" | "valued">, skipped: number): number {
  let left = skipped;
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? "";
    if (arg === "--") {
      if (left === 0) return at + 1;
    } else if (arg.startsWith("-")) at += valued.includes(arg.replace(/^-\w+(?=\w$)/, "-")) ? 1 : 0;
    else if (!/^\w+=/.test(arg)) {
      if (left === 0) return at;
      left -= 1;
    }
  }
  return args.length;
}
