import type { DesiredState } from "../../../desired/desired-state.ts";
import type { NodeWork } from "../../../engine/node/node-work.ts";
import { observeFleet } from "../../../engine/node/observe-fleet.ts";
import { driftReport, type ObservedNode } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { serviceLogSummary } from "../../../engine/visit/determine-node-outcome.ts";
import { errorSummary } from "../../../engine/visit/service-failures.ts";
import { OUTCOMES } from "../../../model/node/node-outcome.ts";
import type { RehearsalProblem } from "../../../model/rehearsal/report.ts";
import { unitOfOwner } from "../../../model/unit.ts";
import type { DriftEntry } from "../../../plan/drift/drift.ts";
import { withoutExcludedFindings } from "../../../plan/status/excluded-findings.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { resourceType } from "../../../resources/index.ts";

/** Something that differs on a machine. Equal differences have the same key in every check. */
export interface Difference extends RehearsalProblem {
  readonly key: string;
  /** The id of the resource. It is null if the machine could not be read. */
  readonly resource: string | null;
  readonly isHealth: boolean;
  /** Set if the resource is missing, and a rollback may keep it once it is created. */
  readonly mayStay?: boolean;
}

/** Reads the nodes as `check` does, and describes each difference with what the failing program has printed. */
export async function findDifferences(
  works: readonly NodeWork[],
  state: DesiredState,
  run: RunContext,
): Promise<readonly Difference[]> {
  return (await observeFleet(works, run)).flatMap((observation): readonly Difference[] => {
    if (observation.kind === "observed") return differencesOf(observation.observed, state, run);
    const { node, outcome, message } = observation.outcome;
    const unread = { key: node, resource: null, isHealth: false, node, unit: null, message: `${outcome}: ${message}` };
    return OUTCOMES[outcome].good ? [] : [unread];
  });
}

function differencesOf(observed: ObservedNode, state: DesiredState, run: RunContext): readonly Difference[] {
  const checked = { reports: [driftReport(observed, run, { dryRun: true })], outcomes: [] };
  const items = withoutExcludedFindings(checked, state, run.clock.now()).reports.flatMap((report) => report.items);
  return items
    .filter(({ severity }) => severity !== "warn")
    .map(({ host, role, resource: { id, type } }) => {
      const entry = observed.entries.find(({ item }) => item.role === role && item.resource.id === id);
      const message = entry === undefined ? `${id} differs` : describeEntry(entry, observed, run);
      return {
        key: `${host} ${role} ${id}`,
        resource: id,
        isHealth: isHealthCheck({ type }),
        mayStay:
          resourceType(type).provides?.kind === "directory" && entry?.finding.reasons.includes("missing") === true,
        node: host,
        unit: unitOfOwner(role),
        message,
      };
    });
}

function describeEntry(entry: DriftEntry, after: ObservedNode, { secrets: { redact } }: RunContext): string {
  const { spec } = entry.resource;
  const check = isHealthCheck(spec) ? after.facts.checks.get(spec.id) : undefined;
  if (check?.kind === "ran")
    return `${spec.id} failed: ${errorSummary([check.output], redact) || `exit status ${check.exit}`}`;
  const log = serviceLogSummary(entry, { after, redact });
  return `${spec.id} differs: ${entry.finding.reasons.join(", ")}${log === "" ? "" : `; its log ends with: ${log}`}`;
}
