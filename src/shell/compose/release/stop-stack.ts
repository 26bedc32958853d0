import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { StackStop } from "../../../model/node/stack-change.ts";
import * as simulated from "../../../simulation/stacks/stop-stack.ts";
import { defineOperation, type OperationRollback } from "../../operations/contract.ts";
import { quote, quoteWords } from "../../text.ts";
import { START_FIRST_FUNCTIONS } from "../proxy/start-first.ts";
import { COMPOSE, inTurn } from "../stack-script.ts";
import stopStackScript from "./stop-stack.sh";

export const stopStack = defineOperation<StackStop>("stop-stack", {
  shell: ({ name, groups }) =>
    inTurn([
      `rc_st_open_containers ${quote(name)}`,
      "rc_sw_abandon_all",
      "rc_st_turn_restarts_off",
      ...[...groups, []].map((_, index) => `rc_st_stop_all_but ${quoteWords(...groups.slice(index).flat())}`),
    ]),
  functions: [...COMPOSE, ...START_FIRST_FUNCTIONS, stopStackScript],
  simulate: simulated.simulateStop,
  inverse: rollbackOfStop,
  runsProgram: true,
});

function rollbackOfStop({ name, groups }: StackStop, { stacks }: NodeFacts): OperationRollback {
  const order = groups.flat();
  const containers = (stacks?.containers ?? [])
    .filter(({ stack, status }) => stack === name && (status === "running" || status === "restarting"))
    .sort((a, b) => order.indexOf(b.service) - order.indexOf(a.service))
    .map(({ id }) => id);
  return [{ phase: "service", operation: undoStop({ name, containers }) }];
}

const undoStop = defineOperation<{ readonly name: string; readonly containers: readonly string[] }>("undo-stack-stop", {
  shell: ({ name, containers }) =>
    inTurn([
      `rc_st_open_containers ${quote(name)}`,
      "rc_st_restore_restarts",
      `rc_st_start_again ${quoteWords(...containers)}`,
    ]),
  functions: [...COMPOSE, stopStackScript],
  simulate: (node, { name, containers }) => simulated.simulateResume(node, name, containers),
  inverse: () => [],
  runsProgram: true,
  mayStartServices: true,
});

/** Restores the restart policies, and starts nothing. Its rollback follows that of the start, which may create containers. */
export const resumeStack = defineOperation<StackStop>("resume-stack", {
  shell: ({ name }) => inTurn([`rc_st_open_containers ${quote(name)}`, "rc_st_restore_restarts"]),
  functions: [...COMPOSE, stopStackScript],
  simulate: (node, { name }) => simulated.simulateResume(node, name, []),
  inverse: (stop) => [{ phase: "dependent", operation: stopStack(stop) }],
  runsProgram: true,
});
