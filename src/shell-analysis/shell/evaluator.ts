import { parseShell } from "../syntax/parse-shell.ts";
import type { Evaluator, ShellScope } from "../world/evaluation.ts";
import { type ShellExecution, withStatus } from "../world/world.ts";
import { callCommand, endlessRecursion, MAX_CALL_DEPTH } from "./call-command.ts";
import { runList, runNode } from "./control-flow.ts";

/** The shell interpreter's entry points. Its modules call each other through this object. */
export const EVALUATOR: Evaluator = {
  list: runList,
  compound: runNode,
  text: runText,
  command: callCommand,
  subshell,
};

function runText(text: string, world: ShellExecution, scope: ShellScope): ShellExecution[] {
  if (world.depth > MAX_CALL_DEPTH) return [endlessRecursion(world)];
  const parsed = parseShell(text, scope.dialect);
  if (parsed.kind === "fault") return [{ ...withStatus(world, 2, parsed.fault), ending: "exit" }];
  return runList(parsed.script, { ...world, depth: world.depth + 1 }, scope).map((after) => ({
    ...after,
    depth: world.depth,
  }));
}

function subshell(
  world: ShellExecution,
  scope: ShellScope,
  body: (world: ShellExecution) => ShellExecution[],
): ShellExecution[] {
  const ends = runExitTraps(body({ ...world, exitTrap: undefined, depth: world.depth + 1 }), scope);
  const { variables, functions, positional, errexit, pipefail, exitTrap, depth, sourced, inFunction } = world;
  return ends.map((end) => ({
    ...end,
    variables,
    functions,
    positional,
    errexit,
    pipefail,
    exitTrap,
    depth,
    sourced,
    inFunction,
    ending: end.ending === "hangs" ? "hangs" : undefined,
  }));
}

/** Runs the `trap … EXIT` handlers. An `exit N` in the handler overrides the status, which is otherwise preserved. */
export function runExitTraps(worlds: readonly ShellExecution[], scope: ShellScope): ShellExecution[] {
  return worlds.flatMap((world) => {
    const { exitTrap, status, ending } = world;
    if (exitTrap === undefined || ending === "hangs") return [world];
    return runText(exitTrap, { ...world, exitTrap: undefined, ending: undefined, statusAtExit: status }, scope).map(
      (after) => ({
        ...after,
        statusAtExit: undefined,
        ...(after.ending === "exit" ? {} : { status, ending }),
      }),
    );
  });
}
