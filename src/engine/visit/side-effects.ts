import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { Unit } from "../../units/contract.ts";
import { isReturningRole } from "../../units/unit-predicates.ts";
import { confirmDamage } from "../isolation/confirm-damage.ts";
import { withDamage } from "../isolation/describe-damage.ts";
import type { Isolation } from "../isolation/isolation.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import type { CompanionRequest } from "./companion-visit.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { withLostUnits } from "./lost-units.ts";
import { type ApplyAttemptContext, isUnfinishedAttempt, visitKind } from "./markers.ts";

/** A visit whose node has answered the first check. */
export interface StartedVisit {
  readonly unit: Unit;
  readonly target: RolloutTarget;
  readonly attempt: ApplyAttemptContext;
  readonly before: ObservedNode;
  /** Null if the visit has nothing to change or to finish. */
  readonly isolation: Isolation | null;
  readonly run: RunContext;
}

type WithCompanion = (ended: ConvergeResult, request: CompanionRequest) => Promise<ConvergeResult>;

/** Fails an otherwise good change if it, or its reboot, has broken something else on the node. */
export async function judgeSideEffects(
  changed: ConvergeResult,
  visit: StartedVisit,
  withCompanion: WithCompanion,
): Promise<ConvergeResult> {
  const { unit, isolation, run } = visit;
  if (isolation === null) return changed;

  const ended = await applyDueRoles(changed, isolation, withCompanion);
  const { outcome, after: first } = ended;
  if (first === null || outcome.outcome !== "converged") return ended;

  const damage = await confirmDamage(isolation, first, run, (entry) => !isolation.isDue(entry));
  const judged = { ...ended, after: damage.after, outcome: withDamage(outcome, damage, { unit, first }, run) };
  if (judged.outcome === outcome) return { ...judged, outcome: await judgePatchReboot(judged, visit) };

  const withheld = whyNeverReversed(visit, isolation);
  if (withheld === null) return judged;
  return { ...judged, withheld, rollbacks: judged.rollbacks.map((rollback) => ({ ...rollback, onFailure: false })) };
}

/** Applies the due roles that the change has broken. They would otherwise be broken on every node until their turn, which may fail. */
async function applyDueRoles(
  changed: ConvergeResult,
  isolation: Isolation,
  withCompanion: WithCompanion,
): Promise<ConvergeResult> {
  const { after, outcome, rollbacks } = changed;
  if (after === null || outcome.outcome !== "converged") return changed;

  const broken = isolation
    .findBroken(after)
    .filter((entry) => isolation.isStillDeclared(entry) && isolation.isDue(entry));
  if (broken.length === 0) return changed;

  const ended = await withCompanion(changed, {
    unhealthy: [],
    named: broken.map(({ role }) => unitOfOwner(role.name)),
    required: new Set(),
    staysOnFailure: rollbacks[0]?.onFailure !== true,
  });
  return ended === changed ? changed : applyDueRoles(ended, isolation, withCompanion);
}

/** Returns why the change stays although it has broken something else, or null if it may be rolled back. */
export function whyNeverReversed(
  { unit, target }: Pick<StartedVisit, "unit" | "target">,
  { revokesAccess }: Isolation,
): string | null {
  if (isReturningRole(unit) || visitKind(unit, target, false).undoes) return "it is itself a rollback";
  return revokesAccess ? "it revokes access" : null;
}

async function judgePatchReboot(
  { outcome, after }: ConvergeResult & { readonly after: ObservedNode },
  { unit, target: { digest }, attempt: { earlier }, before, run }: StartedVisit,
): Promise<ConvergeResult["outcome"]> {
  const hasRebooted = after.facts.identity.bootId !== before.facts.identity.bootId;
  if (unit.kind !== "patch" || unit.reboot === "never" || !(hasRebooted || isUnfinishedAttempt(earlier, digest)))
    return outcome;
  return withLostUnits(outcome, after, { digest, wasReported: !hasRebooted && earlier?.result === "differs" }, run);
}

/** Returns what a failed visit has left broken, for its marker. */
export function findLostResources(isolation: Isolation | null, after: ObservedNode): readonly DriftEntry[] {
  return isolation?.findBroken(after).filter(({ resource }) => !isHealthCheck(resource.spec)) ?? [];
}
