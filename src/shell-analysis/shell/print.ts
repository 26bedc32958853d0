import { type ShellScope, withOutput } from "../world/evaluation.ts";
import { constantValue, type ShellValue, shellValueText, strongerSource } from "../world/value.ts";
import type { ShellExecution } from "../world/world.ts";

/** Models `echo` and `printf`, which print their arguments and exit 0. */
export function evaluatePrint(
  operands: readonly ShellValue[],
  world: ShellExecution,
  _scope: ShellScope,
  name: string,
): ShellExecution[] {
  const text = name === "printf" ? format(operands) : line(operands);
  if (text !== undefined) return [withOutput({ ...world, status: 0 }, constantValue(text))];
  const source = operands.map((operand) => operand.source).reduce(strongerSource, "constant");
  const origin = operands.map(shellValueText).join(" ");
  return [withOutput({ ...world, status: 0 }, { text: undefined, source, filled: true, origin })];
}

const known = (operands: readonly ShellValue[]): string[] | undefined => {
  const texts = operands.flatMap((operand) => operand.text ?? []);
  return texts.length === operands.length ? texts : undefined;
};

function line(operands: readonly ShellValue[]): string | undefined {
  const words = known(operands);
  const options = words?.findIndex((word) => !/^-[neE]+$/.test(word)) ?? 0;
  const shownWords = options < 0 ? [] : words?.slice(options);
  return shownWords && `${shownWords.join(" ")}${words?.[0] === "-n" ? "" : "\n"}`;
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", "\\": "\\" };

/** Evaluates `printf`. Returns undefined if an argument is unknown or a conversion other than `%s` is used. */
function format(operands: readonly ShellValue[]): string | undefined {
  const [pattern, ...words] = known(operands) ?? [];
  if (pattern === undefined || /%[^s%]/.test(pattern)) return undefined;

  const text = pattern.replace(/\\([ntr\\])/g, (_, letter: string) => ESCAPES[letter] ?? "");
  const once = (given: readonly string[]) => {
    let next = 0;
    return text.replace(/%(.)/g, (_, conversion: string) => (conversion === "%" ? "%" : (given[next++] ?? "")));
  };
  const taken = text.match(/%s/g)?.length ?? 0;
  if (taken === 0 || words.length <= taken) return once(words);

  const rounds = Math.ceil(words.length / taken);
  return Array.from({ length: rounds }, (_, round) => once(words.slice(round * taken, (round + 1) * taken))).join("");
}
