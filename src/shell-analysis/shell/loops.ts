import { type For, forEachChild, type SyntaxNode, type While } from "unbash";
import { expandWords } from "../expansion/words.ts";
import { continueExecutions, type ShellScope } from "../world/evaluation.ts";
import { type ShellValue, strongerSource } from "../world/value.ts";
import { markHanging, type ShellExecution } from "../world/world.ts";

/** The most words for which a `for` loop is unrolled. Longer lists are treated as one unknown word. */
const WORDS_APART = 4;

/** Evaluates a `for name in words` loop. */
export function forLoop(node: For, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const set = (at: ShellExecution, value: ShellValue): ShellExecution => ({
    ...at,
    variables: new Map(at.variables).set(node.name.value, value),
  });
  const body = (at: ShellExecution, value: ShellValue) =>
    scope.evaluator.list(node.body, set(at, value), { ...scope, inLoop: true });

  return expandWords(node.wordlist ?? [], world, scope).flatMap(({ world: at, value: words }) => {
    const [first] = words;
    if (at.ending) return [at];
    if (first === undefined) return [{ ...at, status: 0 }];
    if (words.length <= WORDS_APART && words.every((word) => word.text !== undefined))
      return words
        .reduce(
          (worlds, word) => continueExecutions(worlds, scope, (execution) => body(execution, word).map(afterContinue)),
          [at],
        )
        .map(afterBreak);

    const some: ShellValue =
      words.length === 1
        ? first
        : { text: undefined, source: words.map((word) => word.source).reduce(strongerSource, "count"), filled: true };
    const ran = body(at, { ...some, origin: `$${node.name.value}` })
      .map(afterContinue)
      .map(afterBreak);
    const surely = words.some((word) => word.text !== undefined || word.pattern || word.filled);
    return surely ? ran : [{ ...at, status: 0 }, ...ran];
  });
}

const afterContinue = (world: ShellExecution): ShellExecution =>
  world.ending === "continue" ? { ...world, ending: undefined } : world;
const afterBreak = (world: ShellExecution): ShellExecution =>
  world.ending === "break" ? { ...world, ending: undefined, status: 0 } : world;

/**
 * Evaluates one iteration of a `while` or `until` loop, treating assigned variables as counters. A loop that is bounded
 * by neither a counter nor `timeout` may hang.
 */
export function whileLoop(node: While, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  const start = { ...world, status: 0, variables: new Map([...world.variables, ...counters(node)]) };
  const asked = continueExecutions([start], scope, (at) =>
    scope.evaluator.list(node.clause, at, { ...scope, condition: true }),
  );

  const enters = (at: ShellExecution) => !at.ending && (at.status === 0) === (node.kind === "while");
  const turned = continueExecutions(asked.filter(enters), scope, (at) =>
    scope.evaluator.list(node.body, at, { ...scope, inLoop: true }),
  );
  const out = [
    ...asked.filter((at) => !enters(at)).map((at) => (at.ending ? at : { ...at, status: 0 })),
    ...turned.filter((at) => at.ending && at.ending !== "continue"),
  ];

  const again = turned.filter((at) => !at.ending || at.ending === "continue").map(afterContinue);
  const [first] = again;
  const left = out.map(afterBreak);
  if (first === undefined) return left;
  if (out.some((at) => countedOut(at, world, scope))) return [...left, ...again];
  if (scope.bounded) return [...left, { ...first, status: 124 }];

  return [
    ...left,
    markHanging(
      first,
      "the loop never ends if the node does not reach the expected state",
      "limit the number of attempts, or limit the loop with `timeout`",
    ),
  ];
}

/** Returns the variables that a loop assigns, as unknown counter values. */
function counters(loop: While): Map<string, ShellValue> {
  const found = new Map<string, ShellValue>();
  const visit = (node: SyntaxNode): void => {
    const name = assignedName(node);
    if (name !== undefined) found.set(name, { text: undefined, source: "count", filled: true, origin: `$${name}` });
    forEachChild(node, visit);
  };
  visit(loop);
  return found;
}

/** Returns the variable that a syntax node assigns, as in `n=…`, `$((n+=1))` or `$((n++))`. */
function assignedName(node: SyntaxNode): string | undefined {
  if (node.type === "Assignment") return node.name;
  const target =
    node.type === "ArithmeticBinary" && /^[-+]?=$/.test(node.operator)
      ? node.left
      : node.type === "ArithmeticUnary" && /^(\+\+|--)$/.test(node.operator)
        ? node.operand
        : undefined;
  return target?.type === "ArithmeticWord" ? target.value : undefined;
}

const countedOut = (at: ShellExecution, before: ShellExecution, scope: ShellScope): boolean =>
  at.ending !== "hangs" &&
  [...at.answers.keys()].some((key) => !before.answers.has(key) && scope.questions.get(key)?.kind === "count");
