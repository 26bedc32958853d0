import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { stageOf } from "../../../desired/stage-of.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanFinding } from "../../../model/document/plan-document.ts";
import type { PlanStatement } from "../../../model/document/plan-statement.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { ForecastInput } from "../../../plan/fleet/rotation-forecast.ts";
import { isMarkedDown } from "../../../plan/status/down-verdict.ts";
import { declaredService } from "../../../resources/declared-services.ts";
import { assignmentsOf } from "../../../units/index.ts";
import { isUnderway } from "../parts/performed-work.ts";

/** The warnings which say that requests fail. */
export const GAP_CODES: readonly string[] = ["rotation-gap", "split-variable", "reboot-gap", "no-live-node"];

/** Warns of reboots in the last stage that stop the only node of a role with a service, such as a database. */
export function rebootGapWarnings(statements: readonly PlanStatement[], state: DesiredState): readonly PlanFinding[] {
  const reboots = statements.filter((statement) => statement.kind === "reboots" && isUnderway(statement));
  const rebooting = new Set(reboots.filter(({ part }) => part !== "due-anyway").flatMap(({ nodes }) => nodes));
  if (rebooting.size === 0) return [];

  const places = [...servingNodes(state).values()]
    .flatMap((own) => (own.length === 1 ? own : []))
    .filter(({ node }) => rebooting.has(node.name))
    .map(({ unit, node }) => `${unit} on ${node.name}`);
  if (places.length === 0) return [];

  const message = `nothing stands in for ${abbreviateList(places, 6)}, so a reboot there interrupts the service`;
  const hint = `To choose the moment, set reboot: never, and later run ${formatCommand("reboot", "NODE")}`;
  return [{ code: "reboot-gap", message, hint, file: null, line: null }];
}

/** Warns of a role with a service that loses nodes in the last stage, and keeps only those that are marked down. */
export function noLiveNodeWarnings({ state, baseState, observedState, now }: ForecastInput): readonly PlanFinding[] {
  const isDown = ({ node }: ServingNode): boolean => isMarkedDown(node, observedState, now);
  if (baseState === null || !state.nodes.some((node) => isMarkedDown(node, observedState, now))) return [];

  const before = servingNodes(baseState);
  return [...servingNodes(state)].flatMap(([unit, own]) => {
    const names = own.map(({ node }) => node.name);
    const leaving = (before.get(unit) ?? []).map(({ node }) => node.name).filter((name) => !names.includes(name));
    if (leaving.length === 0 || !own.every(isDown)) return [];

    const message = `without ${abbreviateList(leaving)}, ${unit} is left only on nodes that are marked down: ${abbreviateList(names)}`;
    return { code: "no-live-node", message, hint: "Bring one back or add one first.", file: null, line: null };
  });
}

interface ServingNode {
  readonly unit: string;
  readonly node: Node;
}

/** Groups the nodes of the last stage by their roles that run a service. */
function servingNodes(state: DesiredState): ReadonlyMap<string, readonly ServingNode[]> {
  const { fleet, nodes, roles } = state;
  const last = nodes.filter(
    (node) => node.inactive === undefined && stageOf(node, fleet.stages, roles) >= fleet.stages.length - 1,
  );
  const served = last.flatMap((node) =>
    assignmentsOf(node, state)
      .filter(({ resources }) => resources.some(({ spec }) => declaredService(spec)?.isStarted))
      .map(({ unit }) => ({ unit, node })),
  );
  return Map.groupBy(served, ({ unit }) => unit);
}
