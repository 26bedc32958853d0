import type { DesiredState } from "../../../desired/desired-state.ts";
import { stageOf } from "../../../desired/stage-of.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanFinding } from "../../../model/document/plan-document.ts";
import type { PlanStatement } from "../../../model/document/plan-statement.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { declaredService } from "../../../resources/declared-services.ts";
import { assignmentsOf } from "../../../units/index.ts";
import { isUnderway } from "../parts/performed-work.ts";

/** Warns of reboots in the last stage that stop the only node of a role with a service, such as a database. */
export function rebootGapWarnings(statements: readonly PlanStatement[], state: DesiredState): readonly PlanFinding[] {
  const reboots = statements.filter((statement) => statement.kind === "reboots" && isUnderway(statement));
  const rebooting = new Set(reboots.filter(({ part }) => part !== "due-anyway").flatMap(({ nodes }) => nodes));
  if (rebooting.size === 0) return [];

  const { fleet, nodes, roles } = state;
  const last = nodes.filter(
    (node) => node.inactive === undefined && stageOf(node, fleet.stages, roles) >= fleet.stages.length - 1,
  );
  const served = last.flatMap((node) =>
    assignmentsOf(node, state)
      .filter(({ resources }) => resources.some(({ spec }) => declaredService(spec)?.isStarted))
      .map(({ unit }) => ({ unit, node: node.name })),
  );
  const places = [...Map.groupBy(served, ({ unit }) => unit).values()]
    .flatMap((own) => (own.length === 1 ? own : []))
    .filter(({ node }) => rebooting.has(node))
    .map(({ unit, node }) => `${unit} on ${node}`);
  if (places.length === 0) return [];

  const message = `nothing stands in for ${abbreviateList(places, 6)}, so a reboot there interrupts the service`;
  const hint = `To choose the moment, set reboot: never, and later run ${formatCommand("reboot", "NODE")}`;
  return [{ code: "reboot-gap", message, hint, file: null, line: null }];
}
