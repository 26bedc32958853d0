import type { CommandNode, Pipeline } from "unbash";
import { continueExecutions, type ShellScope } from "../world/evaluation.ts";
import { EMPTY_VALUE, type ShellValue, strongerSource } from "../world/value.ts";
import { negateStatuses, type ShellExecution, succeeded } from "../world/world.ts";

type RunNode = (node: CommandNode, world: ShellExecution, scope: ShellScope) => ShellExecution[];

/** Evaluates a pipeline. Each command runs in a subshell, and the last sets the exit status. */
export function evaluatePipeline(
  node: Pipeline,
  world: ShellExecution,
  scope: ShellScope,
  run: RunNode,
): ShellExecution[] {
  const negation = node.prefixes.filter((prefix) => prefix.type === "Negation").length % 2 === 1;
  const inside = negation ? { ...scope, condition: true } : scope;
  const [first, ...readers] = node.commands;
  // This is a lone `!`, which only bash accepts.
  if (first === undefined) return [{ ...world, status: negation ? 1 : 0 }];
  const worlds = readers.length === 0 ? run(first, world, inside) : piped(node.commands, world, inside, run);
  return negation ? negateStatuses(worlds) : worlds;
}

/** The shell state between two commands of a pipeline, with the input for the next command. */
interface Flow {
  readonly world: ShellExecution;
  readonly input: ShellValue | undefined;
  readonly failed: boolean;
}

function piped(
  members: readonly CommandNode[],
  world: ShellExecution,
  scope: ShellScope,
  run: RunNode,
): ShellExecution[] {
  let flows: Flow[] = [{ world, input: scope.input, failed: false }];
  for (const member of members.slice(0, -1)) flows = flows.flatMap((flow) => write(member, flow, scope, run));
  const last = members.at(-1);
  if (last === undefined) return [world];

  return flows.flatMap(({ world: at, input, failed }) =>
    continueExecutions([{ ...at, output: world.output }], scope, (execution) =>
      scope.evaluator.subshell(execution, scope, (inner) => run(last, inner, { ...scope, condition: true, input })),
    ).map((execution) =>
      failed && execution.pipefail && execution.status === 0 ? { ...execution, status: "failed" as const } : execution,
    ),
  );
}

function write(member: CommandNode, flow: Flow, scope: ShellScope, run: RunNode): Flow[] {
  const inside = { ...scope, condition: true, input: flow.input };
  const before = flow.world;
  const after = continueExecutions([{ ...before, output: EMPTY_VALUE }], scope, (at) =>
    scope.evaluator.subshell(at, scope, (inner) => run(member, inner, inside)),
  );

  const apart = after.map((at) => ({
    world: at,
    input: { ...at.output, writerFailed: !succeeded(at) || flow.input?.writerFailed === true },
    failed: flow.failed || !succeeded(at),
  }));
  if (before.pipefail || after.some((at) => at.ending) || apart.every(({ input }) => input.text !== undefined))
    return apart;
  return [together(apart, before, scope)];
}

/**
 * Merges the possible results of a pipeline stage. Without `pipefail` its exit status is lost, and only its output
 * matters.
 */
function together(flows: readonly Flow[], before: ShellExecution, scope: ShellScope): Flow {
  const worlds = flows.map((flow) => flow.world);
  const best = worlds.find(succeeded) ?? worlds[0] ?? before;
  const changes = [...new Set(worlds.flatMap((at) => at.changes))];
  const lost = worlds.some((at) => !succeeded(at) && failedToDeliver(at, before, scope));
  const inputs = flows.flatMap((flow) => flow.input ?? []);

  return {
    world: {
      ...best,
      answers: before.answers,
      changes: changes.length > 0 ? changes : before.changes,
      read: worlds.find((at) => at.read)?.read,
      lostFailure: before.lostFailure ?? (lost ? "possible" : undefined),
    },
    input: {
      text: undefined,
      source: inputs.map((input) => input.source).reduce(strongerSource, "constant"),
      filled: inputs.every((input) => (input.text === undefined ? input.filled === true : input.text !== "")),
      origin: inputs.find((input) => input.origin)?.origin,
      mayNotAnswer: inputs.some((input) => input.mayNotAnswer),
      writerFailed: inputs.some((input) => input.writerFailed),
      processes: inputs.find((input) => input.processes)?.processes,
    },
    failed: false,
  };
}

/** Returns whether the last failure was a download or a change, rather than a test for a condition. */
function failedToDeliver(at: ShellExecution, before: ShellExecution, scope: ShellScope): boolean {
  const last = [...at.answers.keys()].at(-1);
  if (last === undefined || before.answers.has(last)) return false;
  const kind = scope.questions.get(last)?.kind;
  return kind === "download" || kind === "change";
}
