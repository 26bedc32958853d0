import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step, UnitRollback } from "../../model/node/node-operation.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import type { SavedCopy } from "../../model/node/saved-copy.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { ownerOf } from "../../model/unit.ts";
import { planRollback } from "../../plan/drift/rollback.ts";
import { planSteps } from "../../plan/drift/steps.ts";
import { revokesAccess } from "../../plan/isolation/revokes-access.ts";
import { assetsOf } from "../../resources/assets.ts";
import { resourceType } from "../../resources/index.ts";
import { overwritesOf } from "../../shell/operations/index.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { confirmDamage } from "../isolation/confirm-damage.ts";
import { withDamage } from "../isolation/describe-damage.ts";
import type { Isolation } from "../isolation/isolation.ts";
import type { HealthExpectation } from "../node/node-work.ts";
import { affectedRoles } from "../node/node-work.ts";
import { compareWithFacts, type ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { type ConvergeResult, convergeNode } from "./converge-node.ts";
import { determineNodeOutcome } from "./determine-node-outcome.ts";
import type { ApplyAttemptContext } from "./markers.ts";
import { judgeRollback, settleChange, withSavedLogs } from "./rollback.ts";
import { findLostResources } from "./side-effects.ts";
import { NO_EFFECTS, type VisitEffects } from "./visit-result.ts";

/** One unit's part in a visit that applies several units. */
export interface JointVisitPart {
  readonly unit: Unit;
  readonly target: RolloutTarget;
  readonly attempt: ApplyAttemptContext;
}

/**
 * Operations without side effects. Packages and commands are excluded because they may change what another unit manages
 * or rolls back.
 */
const PLAIN: ReadonlySet<NodeOperation["do"]> = new Set([
  ...(["write-file", "make-directory", "note-pending", "clear-pending"] as const),
  ...(["reload-daemon", "enable-unit", "start-unit", "restart-unit"] as const),
]);

/**
 * Returns the observed node prepared for one joint visit, or null if its units might affect each other and need
 * separate visits.
 */
export function asIndependentUnits(observed: ObservedNode): ObservedNode | null {
  const { entries, facts, work } = observed;
  if (entries.some(revokesAccess)) return null;
  if (work.roles.every(({ independent }) => independent === true)) return observed;
  const assets = work.roles.flatMap(({ resources }) => [...new Set(resources.flatMap(assetsOf))]);
  const units = new Map(work.roles.map((role) => [role.name, unitsOf(role)]));
  const { steps } = planSteps(entries, affectedRoles(work), facts);
  if (new Set(assets).size < assets.length || !steps.every((step) => isPlain(step, units.get(step.role)))) return null;
  const roles = work.roles.map((role) => ({ ...role, independent: true as const }));
  return compareWithFacts({ ...work, roles }, facts, observed.startedAt, observed.finishedAt);
}

/** Returns whether a step needs no other role, has no side effects, and touches only its role's own systemd `units`. */
function isPlain({ role, needs, operations, confirm }: Step, units: ReadonlySet<string> | undefined): boolean {
  const isOwn = (operation: NodeOperation) => !("unit" in operation) || units?.has(unitKey(operation.unit)) === true;
  const isAlone = units !== undefined && confirm !== true && needs.every((name) => name === role);
  return isAlone && operations.every((operation) => PLAIN.has(operation.do) && isOwn(operation));
}

function unitsOf({ resources }: Assignment): ReadonlySet<string> {
  return new Set(resources.flatMap(({ spec }) => resourceType(spec.type).queries(spec).units.map(unitKey)));
}

/** The result of a joint visit for one of its units. */
interface UnitEnd extends ConvergeResult {
  readonly part: JointVisitPart;
}

interface JointEnd {
  /** The last observation, or null if the node could not be read again. */
  readonly after: ObservedNode | null;
  readonly ends: readonly (UnitEnd & VisitEffects)[];
}

/** Applies the steps of several units in one round trip. Each unit that fails is rolled back separately. */
export async function runJointVisit(
  isolation: Isolation,
  parts: readonly JointVisitPart[],
  run: RunContext,
): Promise<JointEnd> {
  const { before } = isolation;
  const made = await convergeNode(
    before,
    run,
    (steps, facts) => parts.map((part) => rollback(part, steps, facts, before.work.health)),
    new Map(parts.map(({ unit, attempt }) => [unit.id, attempt.record])),
  );

  const joint = { id: parts[0]?.unit.id ?? "", onFailure: "print", recovery: null } as const;
  const othersFollow = parts.some(({ attempt }) => attempt.othersFollow);
  const ended = await settleChange(before, { ...made, rollbacks: [] }, joint, othersFollow, run);
  const { after: met } = ended;
  if (met === null)
    return {
      after: null,
      ends: parts.map((part) => ({ ...ended, ...NO_EFFECTS, part, saved: copiesFor(part.unit, made) })),
    };

  const ends: UnitEnd[] = [];
  const damage = await confirmDamage(isolation, met, run, (entry) => !isolation.isDue(entry));
  let latest = damage.after;
  for (const part of parts) {
    const { unit } = part;
    const rollbacks = made.rollbacks.flatMap((rollback) =>
      rollback.unit === unit.id ? { ...rollback, onFailure: unit.onFailure === "rollback" } : [],
    );
    const after = ofUnit(latest, unit);
    const own = outcomeFor(unit, before, { ...ended, after: met }, run);

    // Nothing tells which of the units did the damage, so each one that had steps answers for it.
    const hasSteps = made.done?.steps.some(({ role }) => role === ownerOf(unit.id)) === true;
    const outcome = hasSteps ? withDamage(own, damage, { unit, first: met }, run) : own;
    const alone = { ...ended, outcome, after, rollbacks };
    const end = await withSavedLogs(await settleChange(ofUnit(before, unit), alone, unit, false, run), run);
    ends.push({ ...end, part, saved: copiesFor(unit, made) });
    if (end.after !== null && end.after !== after)
      latest = compareWithFacts(before.work, end.after.facts, end.after.startedAt, end.after.finishedAt);
  }

  // Health is judged last, because a unit that was not rolled back yet may have been why a check failed.
  const judged: UnitEnd[] = [];
  for (const end of ends) {
    const { unit } = end.part;
    const last = await judgeRollback({ ...end, after: ofUnit(latest, unit) }, { unit, isolation }, run);
    const { facts, startedAt, finishedAt } = last.after;
    if (facts !== latest.facts) latest = compareWithFacts(before.work, facts, startedAt, finishedAt);
    judged.push({ ...last, after: end.after });
  }

  const stopped = isolation.findStopped(latest);
  const lost = findLostResources(isolation, latest);
  return { after: latest, ends: judged.map((end) => ({ ...end, stopped, lost })) };
}

function copiesFor(unit: Unit, { saved = [], done }: ConvergeResult): readonly SavedCopy[] {
  const own = overwritesOf(done?.steps.filter(({ role }) => role === ownerOf(unit.id)) ?? []);
  return saved.filter((copy) => own.some(({ path }) => path === copy.path));
}

/**
 * Plans one unit's rollback in a joint visit. Independent units get none. The node must not roll back automatically,
 * because other units share the script.
 */
function rollback(
  { unit, target, attempt }: JointVisitPart,
  steps: readonly Step[],
  facts: NodeFacts,
  health: HealthExpectation | undefined,
): UnitRollback | null {
  if (unit.independent === true) return null;

  const isReload = (operation: NodeOperation) => operation.do === "reload-daemon";
  const own = steps.map((step) =>
    step.role === ownerOf(unit.id) ? step : { ...step, operations: step.operations.filter(isReload) },
  );

  const planned = planRollback(own, facts, {
    unit,
    digest: target.digest,
    earlier: attempt.earlier,
    record: attempt.record,
    health,
  });
  return planned === null ? null : { ...planned, onFailure: false };
}

function outcomeFor(
  unit: Unit,
  before: ObservedNode,
  { after, done, outcome }: ConvergeResult & { readonly after: ObservedNode },
  { secrets }: RunContext,
): NodeOutcome {
  // Another run was active on the node, so none of this run's steps started.
  if (OUTCOMES[outcome.outcome].open) return outcome;
  const { steps = [], results = [], recorded = true } = done ?? {};
  const own = results.filter(({ index }) => steps[index]?.role === ownerOf(unit.id));
  const redact = (text: string): string => secrets.redact(text);
  const seen = { before: ofUnit(before, unit), after: ofUnit(after, unit) };
  return determineNodeOutcome({ ...seen, steps, results: own, recorded, redact });
}

export function ofUnit(observed: ObservedNode, { id }: Unit): ObservedNode {
  const name = ownerOf(id);
  const { work, entries } = observed;
  const roles = work.roles.filter((role) => role.name === name);
  return { ...observed, work: { ...work, roles }, entries: entries.filter(({ role }) => role.name === name) };
}
