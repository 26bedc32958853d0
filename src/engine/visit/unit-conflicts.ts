import { describeUnitConflict } from "../../model/observed/failure-cause.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { type ResourceNotes, resourceNoteKey, wasLost } from "../../plan/drift/lost-resources.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { outputFilter, serviceLogSummary } from "./determine-node-outcome.ts";

/** Returns the keys of the resources that differ on a node. */
export function differenceKeys(observed: ObservedNode): readonly string[] {
  return differing(observed).map(resourceNoteKey);
}

/**
 * Returns the keys of the differences for which a one-time change is not to blame. Those that a failed attempt caused are in
 * `notes`. An attempt that was `interrupted` never got to judge the node, so only what it found at its start is tolerated.
 */
export function toleratedDifferences(
  before: ObservedNode,
  notes: ResourceNotes | undefined,
  interrupted: ObservedNode | null,
): ReadonlySet<string> {
  const noted = interrupted === null ? null : notedDifferences(interrupted);
  const keys = differing(before).flatMap((one) => (wasLost(one, notes) ? [] : resourceNoteKey(one)));
  return new Set(keys.filter((key) => noted?.includes(key) ?? true));
}

function notedDifferences({ work, facts }: ObservedNode): readonly string[] | null {
  const [resource] = work.roles.flatMap(({ resources }) => resources);
  return (resource && resourceType(resource.spec.type).parcel?.notedDifferences?.(resource, facts)) ?? null;
}

/** Returns the resources of other units that a one-time change has broken. `whole` is `after`, compared with all units. */
export function findBrokenResources(
  after: ObservedNode,
  whole: ObservedNode,
  tolerated: ReadonlySet<string>,
): readonly DriftEntry[] {
  const own = new Set(after.work.roles.map(({ name }) => name));
  return differing(whole).filter((one) => !own.has(one.role.name) && !tolerated.has(resourceNoteKey(one)));
}

/** Returns the broken resources that a retry must find repaired. Health checks have their own rules for a retry. */
export function withoutHealthChecks(broken: readonly DriftEntry[]): readonly DriftEntry[] {
  return broken.filter(({ resource }) => !isHealthCheck(resource.spec));
}

/** Fails a visit if its one-time change broke another unit. `turned` comes from {@link findBrokenResources}. */
export function withUnitConflicts<Ended extends Pick<ConvergeResult, "outcome" | "after">>(
  ended: Ended,
  turned: readonly DriftEntry[],
  redact: (text: string) => string,
): Ended {
  const { outcome, after } = ended;
  if (after === null || outcome.outcome !== "converged" || turned.length === 0) return ended;
  // A crashed service means that the change failed, rather than that two units conflict.
  const crashed = turned.find(
    ({ resource, finding }) =>
      declaredService(resource.spec)?.state(after.facts)?.crashed || finding.reasons.includes("crash-loop"),
  );
  if (crashed !== undefined) {
    const log = serviceLogSummary(crashed, { after, redact: outputFilter(after, redact) });
    const message = `${crashed.item.resource.id} of ${unitOfOwner(crashed.role.name)} crashed${log === "" ? "" : `: ${log}`}`;
    return { ...ended, outcome: { ...outcome, outcome: "not-converged", message } };
  }
  const words = turned.map(
    ({ role, item, finding }) =>
      `${describeUnitConflict(unitOfOwner(role.name), item.resource.id)} (${finding.reasons[0]})`,
  );
  return { ...ended, outcome: { ...outcome, outcome: "conflict", message: [...new Set(words)].join("; ") } };
}

function differing({ entries }: ObservedNode): readonly DriftEntry[] {
  return entries.filter(({ finding, release }) => finding.severity !== "warn" && release === undefined);
}
