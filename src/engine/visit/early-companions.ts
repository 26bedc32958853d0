import type { HealthWait } from "../../model/node/node-operation.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { rotatedSecrets } from "../../observed/recorded-items.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { planRollback } from "../../plan/drift/rollback.ts";
import { planSteps } from "../../plan/drift/steps.ts";
import { isServiceType } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { healthCheckIds, healthCheckPasses } from "../node/health-expectation.ts";
import { affectedRoles } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { CheckCache } from "./check-cache.ts";
import { type CompanionRequest, type CompanionVisit, didNotHelp, requiredChecksOf } from "./companion-visit.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { waitAndJudge } from "./judge-again.ts";
import type { StartedVisit } from "./side-effects.ts";

// Waiting for a health check is pointless if only another role's change can make it pass. Such a role follows at once, and
// its wait serves both. Its change must be reversible, because the first role has not proved itself yet.

/** A role that may follow a change before its health wait. */
export interface EarlyCompanion {
  readonly unit: string;
  /** Whether it needs the new value of a secret that the first role uses. Then it follows in any case. */
  readonly sharesSecret: boolean;
  /** Its checks that must pass after the change. It follows if one of them fails. */
  readonly checks: readonly string[];
}

type WithCompanion = (ended: ConvergeResult, request: CompanionRequest) => Promise<ConvergeResult>;

export function findEarlyCompanions(visit: StartedVisit, cache: CheckCache): readonly EarlyCompanion[] {
  const { unit, target, attempt, before } = visit;
  const due = unit.reboot === "never" ? (attempt.findCompanions?.() ?? []) : [];
  if (due.length === 0) return [];

  // After a killed run, the first role may already have the new value.
  const own = unit.secrets.map(withoutRevision);
  const required = requiredChecksOf(before);
  const isReversible = canBeRolledBack({ unit, target, earlier: attempt.earlier }, before);
  return due.flatMap((companion) => {
    const observed = cache.observedFor(companion.unit, target.node);
    if (observed === null || !canBeRolledBack(companion, observed)) return [];
    const sharesSecret = rotatedIn(observed).some((reference) => own.includes(withoutRevision(reference)));
    const checks = healthCheckIds(observed.work.roles).filter((id) => isReversible && required.has(id));
    return sharesSecret || checks.length > 0 ? { unit: companion.unit.id, sharesSecret, checks } : [];
  });
}

/** Returns the due roles whose change on the node of a visit is known to be reversible. */
export function findReversibleCompanions({ attempt, target }: StartedVisit, cache: CheckCache): readonly string[] {
  return (attempt.findCompanions?.() ?? []).flatMap((companion) => {
    const observed = cache.observedFor(companion.unit, target.node);
    return observed !== null && canBeRolledBack(companion, observed) ? companion.unit.id : [];
  });
}

function rotatedIn({ entries }: ObservedNode): readonly string[] {
  return rotatedSecrets(entries.map(({ item }) => item));
}

function canBeRolledBack({ unit, target, earlier }: CompanionVisit, observed: ObservedNode): boolean {
  const { entries, work, facts } = observed;
  const { steps } = planSteps(entries, affectedRoles(work), facts);
  const policy = { unit, digest: target.digest, earlier, rotatesSecret: rotatedIn(observed).length > 0 };
  return planRollback(steps, facts, policy)?.onFailure === true;
}

/** Tells the node when to leave the health wait out. */
export function withDeferredWait(before: ObservedNode, companions: readonly EarlyCompanion[]): ObservedNode {
  if (companions.length === 0) return before;

  const isAlways = companions.some(({ sharesSecret }) => sharesSecret);
  const deferral: HealthWait["deferral"] = isAlways ? "always" : companions.flatMap(({ checks }) => checks);
  return { ...before, work: { ...before.work, deferral } };
}

/** Finishes a change whose health wait the node has left out: with a companion's visit, or else with that wait. */
export async function followEarly(
  ended: ConvergeResult,
  companions: readonly EarlyCompanion[],
  visit: StartedVisit,
  withCompanion: WithCompanion,
): Promise<ConvergeResult> {
  const { after, wait } = ended;
  if (after === null || wait === undefined || after.facts.isWaitDeferred !== true) return ended;

  const sharing = companions.filter(({ sharesSecret }) => sharesSecret);
  const fails = (id: string): boolean => !healthCheckPasses(id, after.facts);
  const due = sharing.length > 0 ? sharing : companions.filter(({ checks }) => checks.some(fails));
  const { deferral: _, ...whole } = wait;
  const named = due.map(({ unit }) => unit);
  if (named.length === 0 || hasOtherFaults(after, visit, named)) return waitAndJudge(ended, whole, visit);

  const required = requiredChecksOf(after);
  const unproved = { ...ended, outcome: { ...ended.outcome, outcome: "not-converged", message: "" } as const };
  const followed = await withCompanion(unproved, {
    unhealthy: [],
    named,
    required,
    staysOnFailure: ended.rollbacks[0]?.onFailure !== true && [...required].some(fails),
    wait: whole,
  });

  const { companion } = followed;
  if (followed === unproved) return waitAndJudge(ended, whole, visit);
  if (sharing.length > 0 || !companion?.isUndone) return followed;

  // A role that only a failed check called for may have failed by itself, which says nothing against the first.
  const alone = await waitAndJudge({ ...ended, after: followed.after, companion }, whole, visit);
  if (alone.outcome.outcome !== "not-converged") return alone;

  return {
    ...alone,
    outcome: { ...alone.outcome, message: `${alone.outcome.message}; ${didNotHelp(companion.unit)}` },
  };
}

/** Returns whether something is wrong that neither time nor one of these roles can cure. */
function hasOtherFaults(after: ObservedNode, { isolation }: StartedVisit, companions: readonly string[]): boolean {
  const isCheck = ({ resource }: DriftEntry): boolean => isHealthCheck(resource.spec);
  const own = after.entries.filter(
    (entry) => entry.finding.severity !== "warn" && !isCheck(entry) && !isServiceType(entry.resource.spec.type),
  );
  const broken = isolation?.findBroken(after).filter((entry) => !isCheck(entry)) ?? [];
  return own.length > 0 || broken.some(({ role }) => !companions.includes(unitOfOwner(role.name)));
}
