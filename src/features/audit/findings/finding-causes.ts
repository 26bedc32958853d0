import type { NodeWork } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import { hasReason } from "../../../observed/recorded-items.ts";
import type { NodeFinding } from "../../../plan/status/excluded-findings.ts";
import { declaredServices } from "../../../resources/declared-services.ts";
import { readRunning } from "../ps/read-running.ts";
import type { ServiceRow } from "../ps/service-rows.ts";

const DOWN_REASONS = ["stopped", "container-missing", "unhealthy", "crash-loop"];

/** Adds to each finding about a stack which services are at fault, and why. Only nodes with one that is down are asked. */
export async function withCauses(
  findings: readonly NodeFinding[],
  works: readonly NodeWork[],
  run: RunContext,
): Promise<readonly NodeFinding[]> {
  const roles = new Map(works.map((work) => [work.node.name, work.roles]));
  const stackOf = ({ node, item }: NodeFinding): string | undefined =>
    (roles.get(node) ?? []).flatMap(declaredServices).find(({ id }) => id === item.resource.id)?.stack?.name;

  const down = new Set(findings.filter((finding) => isDown(finding) && stackOf(finding)).map(({ node }) => node));
  const asked = works.filter(({ node }) => down.has(node.name));
  const answers = await inParallel(asked, run.parallel, (work) => readRunning(work, run));
  const rows = new Map(
    answers.filter((answer) => answer.outcome === "read").map(({ node, services }) => [node, services]),
  );

  return findings.map((finding) => {
    const stack = stackOf(finding);
    const causes = stack === undefined ? [] : listCauses(stack, finding, rows.get(finding.node) ?? []);
    return causes.length === 0 ? finding : { ...finding, cause: run.secrets.redact(abbreviateList(causes, 4, "; ")) };
  });
}

function isDown({ item }: NodeFinding): boolean {
  return DOWN_REASONS.some((reason) => hasReason(item, reason));
}

function listCauses(stack: string, { item }: NodeFinding, rows: readonly ServiceRow[]): readonly string[] {
  const prefix = `${stack}/`;
  const faults = rows
    .filter(({ name, fault, container }) => name.startsWith(prefix) && fault !== null && container !== undefined)
    .map(({ name, fault }) => [name.slice(prefix.length), `${name} ${fault}`] as const);

  // The comparison says which containers are missing, because main may declare a service that is not rolled out yet.
  const planned = (item.action_to_apply.params?.containers ?? []) as readonly PlannedContainer[];
  const named = planned
    .filter(({ reason }) => [...DOWN_REASONS, "replaced", "extra"].includes(reason))
    .map(({ service }) => [service, prefix + service] as const);
  return [...new Map([...named, ...faults]).values()];
}
