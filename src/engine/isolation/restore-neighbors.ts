import { watchAfterRollback } from "../../model/node/crash-watch.ts";
import { withCause } from "../../model/node/failure-cause.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { OUTCOMES } from "../../model/node/node-outcome.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { planSteps } from "../../plan/drift/steps.ts";
import { isDown } from "../../plan/isolation/faults.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { compareWithFacts, type ObservedNode, withoutChanges } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps, type ConvergeResult } from "../visit/converge-node.ts";
import { savedCopiesOfRun } from "../visit/reported-copies.ts";
import { waitAfterRollback } from "../visit/waits.ts";
import { confirmDamage } from "./confirm-damage.ts";
import { describeBroken } from "./describe-damage.ts";
import type { Isolation } from "./isolation.ts";

type Ended = Pick<ConvergeResult, "outcome" | "after" | "saved" | "isUnreachable">;

/** A stack may need its engine first, and a restored file makes the restart of its service due. */
const MAX_ROUNDS = 3;

/**
 * Ends a visit. After a rollback it brings back what the change broke in other roles, and after any other failure it names
 * what stays broken.
 */
export async function restoreNeighbors<Result extends Ended>(
  ended: Result,
  isolation: Isolation | null,
  run: RunContext,
): Promise<Result> {
  const { good, open } = OUTCOMES[ended.outcome.outcome];
  if (isolation === null || ended.after === null || ended.isUnreachable || open) return ended;
  const { after, saved } = await repair(ended.after, (now) => isolation.findOrphaned(now), isolation, run);
  const cleared = { ...ended, after, saved: [...(ended.saved ?? []), ...saved] };
  return good ? cleared : restoreAfterFailure(cleared, after, isolation, run);
}

async function restoreAfterFailure<Result extends Ended>(
  ended: Result,
  after: ObservedNode,
  isolation: Isolation,
  run: RunContext,
): Promise<Result> {
  const { outcome } = ended;
  const broken = isolation.findBroken(after).filter(isOfRole);
  if (broken.length === 0) return ended;
  if (outcome.outcome !== "rolled-back") {
    // A parcel has its own message and advice for a conflict.
    if (isParcel(isolation.unit)) return ended;
    const message = `${outcome.message}; still broken: ${describeBroken(broken)}`;
    return { ...ended, outcome: withCause({ ...outcome, message }, { kind: "damage" }) };
  }

  const repaired = await repair(after, (now) => isolation.findBroken(now), isolation, run);
  const left = await confirmDamage(isolation, repaired.after, run, isOfRole, watchAfterRollback);
  const restored = { ...ended, after: left.after, saved: [...(ended.saved ?? []), ...repaired.saved] };
  if (left.broken.length === 0) return restored;

  const message = `restored, still broken: ${describeBroken(left.broken)}; the change had failed with: ${outcome.message}`;
  return { ...restored, outcome: withCause({ ...outcome, outcome: "failed-rollback", message }, { kind: "damage" }) };
}

/** Health checks have their own rules after a rollback, and a parcel is never repeated unasked. */
function isOfRole({ resource: { spec } }: DriftEntry): boolean {
  return !isHealthCheck(spec) && resourceType(spec.type).parcel === undefined;
}

/** Acts only on what `find` returns, so that earlier manual changes stay. */
async function repair(
  first: ObservedNode,
  find: (observed: ObservedNode) => readonly DriftEntry[],
  isolation: Isolation,
  run: RunContext,
): Promise<{ readonly after: ObservedNode } & Required<Pick<Ended, "saved">>> {
  const saved = new Map<string, ReturnType<typeof savedCopiesOfRun>[number]>();
  const tried = new Set<DriftEntry["resource"]>();
  let after = first;
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const { work, facts } = after;
    const broken = find(after).filter((entry) => isRestorable(entry) && !tried.has(entry.resource));
    if (broken.length + tried.size === 0) break;

    const triggered = isolation
      .compare(after)
      .filter((entry) => hasPendingRestart(entry, facts) && !hasPendingRestart(entry, isolation.before.facts))
      .filter(
        (entry) => !isDown(entry, isolation.before.facts) && !broken.some((other) => other.resource === entry.resource),
      );
    const due = [...broken, ...triggered];
    const steps = planSteps(due, isolation.guarded, facts).steps.map((step) => ({ ...step, phase: "rollback" }));
    if (steps.length === 0) break;

    for (const { resource } of broken) tried.add(resource);
    const roles = isolation.guarded.filter((role) => due.some((entry) => entry.role === role));
    const wait = waitAfterRollback({ ...after, work: { ...work, roles, dependentRoles: [] } });

    // The steps of other roles may handle secrets.
    const done = await applySteps(
      withoutChanges({ ...after, work: { ...work, confidential: true } }),
      steps,
      run,
      wait,
    );
    if (done.kind === "failure") break;

    for (const copy of savedCopiesOfRun(done.after.facts, run.runId)) saved.set(copy.path, copy);
    after = compareWithFacts(work, done.after.facts, done.after.startedAt, done.after.finishedAt);
  }
  return { after, saved: [...saved.values()] };
}

/** Nobody has reviewed another run of a command, which may be a migration. */
function isRestorable(entry: DriftEntry): boolean {
  const { finding, resource } = entry;
  if (finding.verb === "noop" || finding.verb === "run") return false;
  return isOfRole(entry) && !resourceType(resource.spec.type).sideEffects?.areUnknown;
}

function hasPendingRestart({ resource }: DriftEntry, { pending }: NodeFacts): boolean {
  return pending.has(declaredService(resource.spec)?.key ?? "");
}
