import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { NodeWork } from "./node-work.ts";
import type { ObservedNode } from "./observe-node.ts";
import type { RunContext } from "./run-context.ts";

/** Leaves out the slow checks of all other roles than these. Null selects every role. */
export function withSlowChecksOf(work: NodeWork, roles: ReadonlySet<string> | null): NodeWork {
  if (roles === null || work.slowChecks.size === 0) return work;
  const checks = work.queries.checks.filter(({ key }) => {
    const role = work.slowChecks.get(key);
    return role === undefined || roles.has(role);
  });
  return { ...work, queries: { ...work.queries, checks } };
}

/** Returns the roles whose state an observation does not show, because it left out one of their slow checks. */
export function uncheckedRoles({ work, facts }: Pick<ObservedNode, "work" | "facts">): ReadonlySet<string> {
  return new Set([...work.slowChecks].filter(([key]) => !facts.checks.has(key)).map(([, role]) => role));
}

/**
 * Runs the slow checks of `whole` that an observation left out, and adds their results to its facts. If the node does
 * not answer, their roles stay unchecked.
 */
export async function withRemainingChecks(
  observed: ObservedNode,
  whole: NodeWork,
  run: RunContext,
): Promise<ObservedNode> {
  const { facts } = observed;
  const checks = whole.queries.checks.filter(({ key }) => whole.slowChecks.has(key) && !facts.checks.has(key));
  if (checks.length === 0) return observed;
  const answer = await run.transport.observe(whole.target, { ...NO_QUERIES, checks });
  if (answer.kind === "failure") return observed;
  return { ...observed, facts: { ...facts, checks: new Map([...facts.checks, ...answer.facts.checks]) } };
}
