import type { DesiredState } from "../../../desired/desired-state.ts";
import type { NodeWork } from "../../../engine/node/node-work.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import { mergeQueries, NO_QUERIES } from "../../../model/node/node-query.ts";
import type { ProbeQuery } from "../../../model/node/probe.ts";
import { adviseOnUndeclaredStack } from "../../../plan/status/undeclared-stacks.ts";
import { declaredStackNames, describeUndeclaredStack } from "../../../resources/compose/undeclared-stack.ts";
import { otherStacksQuery, parseRecordedStacks } from "../../../shell/compose/recorded-stacks.ts";
import type { NodeWarning } from "./node-warnings.ts";

function queryOf({ everyRole }: NodeWork): ProbeQuery {
  return otherStacksQuery(declaredStackNames(everyRole));
}

export function withUndeclaredStackQuery(work: NodeWork): NodeWork {
  return { ...work, queries: mergeQueries([work.queries, { ...NO_QUERIES, probes: [queryOf(work)] }]) };
}

/** Warns of the stacks that rollcall has deployed, and that still run without a role. */
export function findUndeclaredStacks({ work, facts }: ObservedNode, state: DesiredState): readonly NodeWarning[] {
  return parseRecordedStacks(queryOf(work), facts)
    .filter(({ isRunning }) => isRunning)
    .map(({ name, directory, ports }) => ({
      node: work.node.name,
      resource: `compose:${name}`,
      detail: `${describeUndeclaredStack(ports)}; to end it, ${adviseOnUndeclaredStack(name, directory, work.node, state)}`,
    }));
}
