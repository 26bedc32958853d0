import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step, UnitRollback } from "../../model/node/node-operation.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import type { SavedCopy } from "../../model/node/saved-copy.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { ownerOf } from "../../model/unit.ts";
import type { NewReport } from "../../observed/merge-report.ts";
import { claimsOf } from "../../plan/drift/ownership.ts";
import { planRollback } from "../../plan/drift/rollback.ts";
import { stepsFor } from "../../plan/drift/steps.ts";
import { resourceType } from "../../resources/index.ts";
import { overwritesOf } from "../../shell/operations/index.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { rolesAtWork } from "../node/node-work.ts";
import { driftReport, type ObservedNode, observedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { type Convergence, convergeNode } from "./converge-node.ts";
import { gradeOf, markerOf, type TargetAttempt, type VisitResult } from "./markers.ts";
import { verdict } from "./node-verdict.ts";
import { settledVisit } from "./rollback.ts";

/** What one visit is to a unit. */
export interface Part {
  readonly unit: Unit;
  readonly target: RolloutTarget;
  readonly attempt: TargetAttempt;
}

/** They do what they say and no more: a package or a command may make anything, also what another unit finds or takes back. */
const PLAIN: ReadonlySet<NodeOperation["do"]> = new Set([
  ...(["write-file", "make-directory", "note-pending", "clear-pending"] as const),
  ...(["reload-daemon", "enable-unit", "start-unit", "restart-unit"] as const),
]);

/**
 * The node as one visit for all of these units finds it, where none of them bears on another: each would do there alone what it does beside
 * the others. null: some may.
 */
export function asApart(observed: ObservedNode): ObservedNode | null {
  const { entries, facts, work } = observed;
  if (work.roles.every(({ independent }) => independent === true)) return observed;
  const claims = work.roles.flatMap(({ resources }) => [...new Set(resources.flatMap(claimsOf))]);
  const units = new Map(work.roles.map((role) => [role.name, unitsOf(role)]));
  const { steps } = stepsFor(entries, rolesAtWork(work), facts);
  if (new Set(claims).size < claims.length || !steps.every((step) => isPlain(step, units.get(step.role)))) return null;
  const roles = work.roles.map((role) => ({ ...role, independent: true as const }));
  return observedNode({ ...work, roles }, facts, observed.startedAt, observed.finishedAt);
}

/** Its role needs no other one, and it touches no service but its role's own, `units`. */
function isPlain({ role, needs, operations, confirm }: Step, units: ReadonlySet<string> | undefined): boolean {
  const isOwn = (operation: NodeOperation) => !("unit" in operation) || units?.has(unitKey(operation.unit)) === true;
  const isAlone = units !== undefined && confirm !== true && needs.every((name) => name === role);
  return isAlone && operations.every((operation) => PLAIN.has(operation.do) && isOwn(operation));
}

function unitsOf({ resources }: Assignment): ReadonlySet<string> {
  return new Set(resources.flatMap(({ spec }) => resourceType(spec.type).queries(spec).units.map(unitKey)));
}

/** How it ended for one of the units. */
interface UnitEnd extends Convergence {
  readonly part: Part;
}

interface JointEnd {
  /** The last observation; null: the node could not be read again. */
  readonly after: ObservedNode | null;
  readonly ends: readonly UnitEnd[];
}

/** All steps in one round trip; whoever failed is taken back alone. */
export async function jointVisit(before: ObservedNode, parts: readonly Part[], run: RunContext): Promise<JointEnd> {
  const made = await convergeNode(before, run, (steps, facts) => parts.map((part) => rollback(part, steps, facts)));
  const joint = { id: parts[0]?.unit.id ?? "", onFailure: "print", recovery: null } as const;
  const othersFollow = parts.some(({ attempt }) => attempt.othersFollow);
  const ended = await settledVisit(before, { ...made, rollbacks: [] }, joint, othersFollow, run);
  const { after: met } = ended;
  if (met === null)
    return { after: null, ends: parts.map((part) => ({ ...ended, part, saved: copiesFor(part.unit, made) })) };
  const ends: UnitEnd[] = [];
  let latest = met;
  for (const part of parts) {
    const { unit } = part;
    const rollbacks = made.rollbacks.flatMap((one) =>
      one.unit === unit.id ? { ...one, onFailure: unit.onFailure === "rollback" } : [],
    );
    const after = ofUnit(latest, unit);
    const alone = { ...ended, outcome: outcomeFor(unit, before, { ...ended, after: met }, run), after, rollbacks };
    const end = await settledVisit(ofUnit(before, unit), alone, unit, false, run);
    ends.push({ ...end, part, saved: copiesFor(unit, made) });
    if (end.after !== null && end.after !== after)
      latest = observedNode(before.work, end.after.facts, end.after.startedAt, end.after.finishedAt);
  }
  return { after: latest, ends };
}

function copiesFor(unit: Unit, { saved = [], done }: Convergence): readonly SavedCopy[] {
  const own = overwritesOf(done?.steps.filter(({ role }) => role === ownerOf(unit.id)) ?? []);
  return saved.filter((copy) => own.some(({ path }) => path === copy.path));
}

/** What was not there before needs no way back, unless it is to go where it fails. The run itself goes none: others are at work beside it. */
function rollback({ unit, target, attempt }: Part, steps: readonly Step[], facts: NodeFacts): UnitRollback | null {
  if (unit.independent === true) return null;
  const isReload = (operation: NodeOperation) => operation.do === "reload-daemon";
  const own = steps.map((step) =>
    step.role === ownerOf(unit.id) ? step : { ...step, operations: step.operations.filter(isReload) },
  );
  const planned = planRollback(own, facts, { unit, digest: target.digest, earlier: attempt.earlier });
  return planned === null ? null : { ...planned, onFailure: false };
}

function outcomeFor(
  unit: Unit,
  before: ObservedNode,
  { after, done, outcome }: Convergence & { readonly after: ObservedNode },
  { secrets }: RunContext,
): NodeOutcome {
  // Another run was at work there, and no step of this one began.
  if (OUTCOMES[outcome.outcome].open) return outcome;
  const { steps = [], results = [], recorded = true } = done ?? {};
  const own = results.filter(({ index }) => steps[index]?.role === ownerOf(unit.id));
  const redact = (text: string): string => secrets.redact(text);
  const seen = { before: ofUnit(before, unit), after: ofUnit(after, unit) };
  return verdict({ ...seen, steps, results: own, recorded, redact });
}

/** `look`: what was read last. */
export function visitResult(
  { part: { unit, target, attempt }, outcome, after, rollbacks, saved = [] }: UnitEnd,
  { before: whole, newReport }: { readonly before: ObservedNode; readonly newReport: NewReport | null },
  run: RunContext,
): VisitResult {
  const before = ofUnit(whole, unit);
  const first = driftReport(before, run, { dryRun: false, stage: "before" });
  if (after === null) return { outcome, marker: null, newReport, saved, drift: [first] };
  const grade = gradeOf(before, target, attempt);
  return {
    outcome,
    marker: OUTCOMES[outcome.outcome].open ? null : markerOf({ unit, target, attempt, grade, after, outcome, run }),
    newReport,
    rollback: rollbacks[0] ?? null,
    saved,
    drift: [first, driftReport(after, run, { dryRun: false, stage: "after" })],
  };
}

function ofUnit(observed: ObservedNode, { id }: Unit): ObservedNode {
  const name = ownerOf(id);
  const { work, entries } = observed;
  const roles = work.roles.filter((role) => role.name === name);
  return { ...observed, work: { ...work, roles }, entries: entries.filter(({ role }) => role.name === name) };
}
