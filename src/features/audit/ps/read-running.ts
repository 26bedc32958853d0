import type { NodeWork } from "../../../engine/node/node-work.ts";
import { reasonToSkip, validateObservation } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { mergeQueries, NO_QUERIES } from "../../../model/node/node-query.ts";
import { declaredServices } from "../../../resources/declared-services.ts";
import { DATA_STATUSES } from "../../../shell/backup/backup-queries.ts";
import { CONTAINER_STATES, readContainerStates } from "../../../shell/compose/container-states.ts";
import { MACHINE_USAGE, readMachineUsage } from "../../../shell/queries/machine-usage.ts";
import type { RunningNode } from "./running-node.ts";
import { listDeclaredRows, listUndeclaredRows } from "./service-rows.ts";

/** Reads what runs on a node with one request, which waits for no run and contains no shell of the repository. */
export async function readRunning(work: NodeWork, { transport }: RunContext): Promise<RunningNode> {
  const node = work.node.name;
  const skipped = reasonToSkip(work);
  if (skipped !== null) return { node, outcome: skipped.outcome, message: skipped.message };

  const units = work.roles
    .flatMap(declaredServices)
    .filter(({ unit }) => unit !== undefined)
    .map(({ name }) => name);
  const queries = mergeQueries([{ ...NO_QUERIES, units, probes: [MACHINE_USAGE, CONTAINER_STATES, DATA_STATUSES] }]);
  const answer = validateObservation(work, await transport.observe(work.target, queries));
  if (answer.kind === "failure") return { node, outcome: answer.outcome, message: answer.message };

  const { facts } = answer;
  const states = readContainerStates(facts);
  const declared = listDeclaredRows(work.roles, facts, states);
  const others = work.only === null ? listUndeclaredRows(declared, states) : [];
  return {
    node,
    outcome: "read",
    usage: readMachineUsage(facts),
    isBusy: facts.busy,
    services: [...declared, ...others],
  };
}
