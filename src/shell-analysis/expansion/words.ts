import type { CommandArgument, CommandExpansionPart, ParameterExpansionPart, Word, WordPart } from "unbash";
import { checkWork, type ShellScope } from "../world/evaluation.ts";
import {
  concatShellValues,
  constantValue,
  EMPTY_VALUE,
  isNonEmptyValue,
  NODE_DEPENDENT_VALUE,
  type ShellValue,
} from "../world/value.ts";
import type { ShellExecution } from "../world/world.ts";
import { arithmeticValue } from "./arithmetic.ts";
import { variableValue } from "./variables.ts";

/** The result of an expansion, with the shell state after it, since an expansion may run commands. */
export interface ExpansionResult<Result = ShellValue> {
  readonly world: ShellExecution;
  readonly value: Result;
}

/** Expands the words of a command into fields. An unquoted word may produce any number of fields. */
export function expandWords(
  words: readonly CommandArgument[],
  world: ShellExecution,
  scope: ShellScope,
): ExpansionResult<readonly ShellValue[]>[] {
  const start: ExpansionResult<Fields | undefined> = { world, value: undefined };
  const join = (before: Fields | undefined, own: readonly ShellValue[]): Fields => ({ before, own });
  const all = combine(words, start, scope, (word, at) => fieldsOf(word, at, scope), join);
  return all.map((result) => ({ world: result.world, value: inOrder(result.value) }));
}

/**
 * A linked list of expanded fields, last word first. Branches share their common prefix, so long commands are not
 * copied for each word.
 */
interface Fields {
  readonly before: Fields | undefined;
  readonly own: readonly ShellValue[];
}

function inOrder(last: Fields | undefined): readonly ShellValue[] {
  const words: (readonly ShellValue[])[] = [];
  for (let fields = last; fields !== undefined; fields = fields.before) words.push(fields.own);
  return words.reverse().flat();
}

/** Expands a word without field splitting, as in an assignment, a `case` subject or a here-document. */
export function expandWithoutSplitting(word: Word, world: ShellExecution, scope: ShellScope): ExpansionResult[] {
  return expandParts(partsOf(word), world, scope, true);
}

/**
 * Returns a word's parts, or one literal part for a plain word. The fields are copied by name because a spread would
 * lose the getters.
 */
function partsOf(word: Word): readonly WordPart[] {
  const { text, value, pos, end } = word;
  return word.parts ?? [{ type: "Literal", text, value, pos, end }];
}

function fieldsOf(
  word: CommandArgument,
  world: ShellExecution,
  scope: ShellScope,
): ExpansionResult<readonly ShellValue[]>[] {
  if (word.type === "Assignment") return assignmentOperand(word, world, scope);
  if (word.text === '"$@"') return [{ world, value: world.positional }];
  if (word.text.startsWith("~")) return [{ world, value: [constantValue(word.text)] }];

  const parts = partsOf(word);
  const quoted = parts.some((part) => part.type.includes("Quoted"));
  const expands = parts.some((part) => part.type.includes("Expansion"));
  return expandParts(parts, world, scope, false).map(({ world: after, value }) => {
    if (value.splits && value.text !== undefined && !quoted)
      return { world: after, value: value.text.split(/\s+/).filter(Boolean).map(constantValue) };
    return {
      world: after,
      value: [{ ...value, origin: value.origin ?? word.text, pattern: Boolean(value.pattern) && !expands }],
    };
  });
}

/** Expands a `name=value` argument, as in `export A=$(…)` or `dd of=/x`. */
function assignmentOperand(
  word: Extract<CommandArgument, { type: "Assignment" }>,
  world: ShellExecution,
  scope: ShellScope,
): ExpansionResult<readonly ShellValue[]>[] {
  if (word.value.type !== "Word") return [{ world, value: [constantValue(word.text)] }];
  const name = constantValue(`${word.name}${word.append ? "+" : ""}=`);
  return expandWithoutSplitting(word.value, world, scope).map(({ world: after, value }) => ({
    world: after,
    value: [concatShellValues(name, value)],
  }));
}

export function expandParts(
  parts: readonly WordPart[],
  world: ShellExecution,
  scope: ShellScope,
  quoted: boolean,
): ExpansionResult[] {
  const [only] = parts;
  if (parts.length === 1 && only !== undefined) return expandPart(only, world, scope, quoted);
  return combine(
    parts,
    { world, value: EMPTY_VALUE },
    scope,
    (part, at) => expandPart(part, at, scope, quoted),
    concatShellValues,
  );
}

function combine<Item, Part, Result>(
  items: readonly Item[],
  start: ExpansionResult<Result>,
  scope: ShellScope,
  expand: (item: Item, world: ShellExecution) => readonly ExpansionResult<Part>[],
  join: (result: Result, part: Part) => Result,
): ExpansionResult<Result>[] {
  let all = [start];
  for (const item of items) {
    all = all.flatMap((result) =>
      expand(item, result.world).map(({ world, value }) => ({ world, value: join(result.value, value) })),
    );
    checkWork(all.length, scope);
  }
  return all;
}

function expandPart(part: WordPart, world: ShellExecution, scope: ShellScope, quoted: boolean): ExpansionResult[] {
  const as = (value: ShellValue): ExpansionResult[] => [{ world, value }];
  switch (part.type) {
    case "AnsiCQuoted":
      return as(constantValue(scope.dialect === "sh" ? `$${part.text.slice(2, -1)}` : part.value));
    case "DoubleQuoted":
    case "LocaleString":
      return expandParts(part.parts, world, scope, true).map((result) => ({
        ...result,
        value: { ...result.value, splits: false },
      }));
    case "SimpleExpansion":
      return as(variableValue(world, part.text.slice(1), quoted));
    case "ParameterExpansion":
      return expandParameter(part, world, scope, quoted);
    case "ArithmeticExpansion":
      return as(arithmeticValue(part.expression, (name) => variableValue(world, name, true)));
    case "CommandExpansion":
      return substitute(part, world, scope, quoted);
    case "ProcessSubstitution":
      return scope.evaluator
        .subshell(world, scope, (inner) => (part.script ? scope.evaluator.list(part.script, inner, scope) : [inner]))
        .map((after) => ({
          world: { ...after, output: world.output },
          value: { ...NODE_DEPENDENT_VALUE, filled: true },
        }));
    case "Glob":
    case "ExtendedGlob":
      return as({ text: undefined, source: "fact", filled: true, pattern: true, origin: part.text });
    case "BraceExpansion":
      return as(constantValue(part.text));
    default:
      return as(constantValue(part.value));
  }
}

/** Evaluates a command substitution, `$(…)`. In bash, `set -e` does not apply inside it. */
function substitute(
  part: CommandExpansionPart,
  world: ShellExecution,
  scope: ShellScope,
  quoted: boolean,
): ExpansionResult[] {
  const { script } = part;
  if (script === undefined) return [{ world, value: EMPTY_VALUE }];

  const inside = { ...scope, condition: scope.dialect === "bash" };
  return scope.evaluator
    .subshell(world, scope, (inner) => scope.evaluator.list(script, { ...inner, output: EMPTY_VALUE }, inside))
    .map((after) => {
      const text = after.output.text?.replace(/(?<!\n)\n+$/, "");
      const splits = !quoted && (text === undefined || text === "" || /\s/.test(text));
      const value: ShellValue = { ...after.output, text, origin: part.text, splits };
      return { world: { ...after, output: world.output, substitution: after.status, status: world.status }, value };
    });
}

const BASH_ONLY = new Set(["Replace", "Slice", "CaseModification", "Transform", "Names"]);

function expandParameter(
  part: ParameterExpansionPart,
  world: ShellExecution,
  scope: ShellScope,
  quoted: boolean,
): ExpansionResult[] {
  const { operation } = part;
  if (
    scope.dialect === "sh" &&
    (part.prefix === "!" || part.index !== undefined || BASH_ONLY.has(operation?.type ?? ""))
  )
    return [{ world: badSubstitution(world, part.text), value: EMPTY_VALUE }];

  const value = variableValue(world, part.parameter, quoted);
  if (part.prefix === "#")
    return [
      {
        world,
        value:
          value.text === undefined ? { ...value, path: false, filled: true } : constantValue(String(value.text.length)),
      },
    ];
  if (operation === undefined) return [{ world, value }];
  if (operation.type === "Default") return withDefault(part.parameter, operation, value, world, scope);

  return [
    {
      world,
      value: { ...value, text: undefined, path: false, filled: value.text === undefined && isNonEmptyValue(value) },
    },
  ];
}

const badSubstitution = (world: ShellExecution, text: string): ShellExecution => ({
  ...world,
  status: 2,
  ending: "exit",
  advice: {
    reason: `\`${text}\` is bash syntax, so sh exits with an error`,
    hint: "use POSIX sh syntax, or run the step with bash",
  },
});

function withDefault(
  name: string,
  { operator, operand }: { readonly operator: string; readonly operand: Word },
  value: ShellValue,
  world: ShellExecution,
  scope: ShellScope,
): ExpansionResult[] {
  const instead = () => expandWithoutSplitting(operand, world, scope);
  const empty = value.text === "";
  if (operator.endsWith("+")) return empty ? [{ world, value: EMPTY_VALUE }] : instead();
  if (!empty) return [{ world, value }];

  if (operator.endsWith("?")) {
    const reason = `${name} is not set, so the shell exits with an error`;
    return [
      { world: { ...world, status: 2, ending: "exit", advice: { reason, hint: `set ${name} in the step` } }, value },
    ];
  }
  if (!operator.endsWith("=")) return instead();

  return instead().map((result) => ({
    ...result,
    world: { ...result.world, variables: new Map(result.world.variables).set(name, result.value) },
  }));
}
