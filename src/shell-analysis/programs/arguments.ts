import { type KnownProgram, programNamed } from "./catalogue.ts";

/** What a program is given. */
export interface Arguments {
  readonly name: string;
  readonly args: readonly string[];
  readonly options: readonly string[];
  readonly operands: readonly string[];
  /** Options whose value stands in the next word. */
  readonly valued: readonly string[];
}

/** Tells options from operands, as the program itself would. */
export function readArguments(name: string, args: readonly string[]): Arguments {
  const program = programNamed(name);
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

/** From there on options are those of the command that this program runs: the `-i` of `sudo sed -i`. */
function innerStart(program: KnownProgram | undefined, args: readonly string[]): number {
  const wraps = program?.rules.find(({ behaviour }) => behaviour.startsWith("wraps"));
  if (program === undefined || wraps === undefined) return args.length;
  return innerCommandAt({ args, valued: program.valued }, wraps.behaviour === "wraps-after-one" ? 1 : 0);
}

/** `-x` is found in `-x5` and in a cluster such as `-qx`; `--long` in `--long=value`. */
export function hasOption(call: Pick<Arguments, "options">, ...wanted: readonly string[]): boolean {
  return wanted.some((name) => call.options.some((option) => isOption(option, name)));
}

function isOption(option: string, name: string): boolean {
  if (name.includes("*")) return fits(name, option);
  if (option === name || option.startsWith(`${name}=`)) return true;
  if (name.length !== 2 || option.startsWith("--")) return false;
  return option.startsWith(name) || (/^-[A-Za-z]{2,6}\d*$/.test(option) && option.includes(name.charAt(1)));
}

/** `*` in a pattern stands for any text. */
export function fits(pattern: string, text: string): boolean {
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

/** Where the command begins that another one runs: after its options, `NAME=value` words and `skipped` operands. */
export function innerCommandAt({ args, valued }: Pick<Arguments, "args" | "valued">, skipped: number): number {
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
