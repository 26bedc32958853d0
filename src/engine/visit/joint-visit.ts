import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step, UnitRollback } from "../../model/node/node-operation.ts";
import { type NodeOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import type { SavedCopy } from "../../model/node/saved-copy.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { ownerOf } from "../../model/unit.ts";
import { planRollback, whyWithheld } from "../../plan/drift/rollback.ts";
import { overwritesOf } from "../../shell/operations/index.ts";
import type { Unit } from "../../units/contract.ts";
import { isIndependentAgent } from "../../units/unit-predicates.ts";
import { confirmDamage } from "../isolation/confirm-damage.ts";
import { withFailedRoles } from "../isolation/crash-watch.ts";
import { withDamage } from "../isolation/describe-damage.ts";
import type { Isolation } from "../isolation/isolation.ts";
import { type HealthExpectation, type NodeWork, narrowToRoles } from "../node/node-work.ts";
import { compareWithFacts, type ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps, type ConvergeResult, convergeNode } from "./converge-node.ts";
import { determineNodeOutcome } from "./determine-node-outcome.ts";
import type { ApplyAttemptContext } from "./markers.ts";
import { judgeRollback, settleChange, withSavedLogs } from "./rollback.ts";
import { findLostResources } from "./side-effects.ts";
import { NO_EFFECTS, type VisitEffects } from "./visit-result.ts";
import { waitAfterPass } from "./waits.ts";

/** One unit's part in a visit that applies several units. */
export interface JointVisitPart {
  readonly unit: Unit;
  readonly target: RolloutTarget;
  readonly attempt: ApplyAttemptContext;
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

  const joint = { id: parts[0]?.unit.id ?? "", onFailure: "print" } as const;
  const othersFollow = parts.some(({ attempt }) => attempt.othersFollow);
  const ended = await settleChange(before, { ...made, rollbacks: [] }, joint, othersFollow, run);
  const { after: met } = ended;
  if (met === null)
    return {
      after: null,
      ends: parts.map((part) => ({ ...ended, ...NO_EFFECTS, part, saved: copiesFor(part.unit, made) })),
    };

  const settlement = new JointSettlement(before, { ...ended, after: met }, made, run);
  const isAnswered = await settlement.settleAll(parts, isolation);
  const ends = parts.flatMap((part) => settlement.ends.get(part) ?? []);
  if (!isAnswered) return { after: null, ends: ends.map((end) => ({ ...end, ...NO_EFFECTS })) };

  let { latest } = settlement;
  // Health is judged last, because a unit that was not rolled back yet may have been why a check failed.
  const judged: UnitEnd[] = [];
  for (const end of ends) {
    const { unit } = end.part;
    const last = await judgeRollback({ ...end, after: ofUnit(latest, unit) }, { unit, isolation }, run);
    if (last.after.facts !== latest.facts) latest = withWork(before.work, last.after);
    judged.push({ ...last, after: end.after });
  }

  const stopped = isolation.findStopped(latest);
  const lost = findLostResources(isolation, latest);
  return { after: latest, ends: judged.map((end) => ({ ...end, stopped, lost })) };
}

type AnsweredResult = ConvergeResult & { readonly after: ObservedNode };

/** Decides about each unit of a joint visit. Those that have failed are rolled back first, so that they fail no other. */
class JointSettlement {
  readonly ends = new Map<JointVisitPart, UnitEnd>();
  /** The newest observation of the node. */
  latest: ObservedNode;
  readonly #before: ObservedNode;
  readonly #made: ConvergeResult;
  readonly #run: RunContext;
  /** The result with the observation that ended the last wait. */
  #watched: AnsweredResult;

  constructor(before: ObservedNode, ended: AnsweredResult, made: ConvergeResult, run: RunContext) {
    this.latest = ended.after;
    this.#before = before;
    this.#watched = ended;
    this.#made = made;
    this.#run = run;
  }

  /** Returns false if the node has stopped answering. */
  async settleAll(parts: readonly JointVisitPart[], isolation: Isolation): Promise<boolean> {
    const listOpen = (): readonly JointVisitPart[] => parts.filter((part) => !this.ends.has(part));

    for (const part of parts.filter(({ unit }) => this.#hasFailedStep(unit)))
      await this.#settle(part, this.#judge(part));
    if (this.ends.size > 0 && !(await this.#waitFor(listOpen()))) return false;

    // A neighbor's check may pass again once the units with a failure of their own are rolled back.
    const failures = listOpen()
      .map((part) => ({ part, outcome: this.#judge(part) }))
      .filter(({ outcome }) => outcome.outcome !== "converged");
    const own = failures.filter(({ part, outcome }) => (outcome.unhealthyUnit ?? part.unit.id) === part.unit.id);
    for (const { part, outcome } of own) await this.#settle(part, outcome);
    const mayRecover = own.length > 0 && own.length < failures.length;
    if (mayRecover && !(await this.#waitFor(listOpen()))) return false;

    const outcomes = listOpen().map((part) => ({ part, outcome: this.#judge(part) }));
    const succeeded = outcomes.filter(({ outcome }) => outcome.outcome === "converged");
    for (const { part, outcome } of outcomes) if (outcome.outcome !== "converged") await this.#settle(part, outcome);
    if (succeeded.length === 0) return true;

    const first = this.latest;
    const damage = await confirmDamage(isolation, first, this.#run, (entry) => !isolation.isDue(entry));
    this.latest = damage.after;
    for (const { part, outcome } of succeeded) {
      const { unit } = part;
      // Nothing tells which of the units did the damage, so each one that had steps answers for it.
      const hasSteps = this.#stepsOf(unit).length > 0;
      await this.#settle(part, hasSteps ? withDamage(outcome, damage, { unit, first }, this.#run) : outcome);
    }
    return true;
  }

  #stepsOf({ id }: Unit): readonly Step[] {
    return this.#made.done?.steps.filter(({ role }) => role === ownerOf(id)) ?? [];
  }

  #hasFailedStep({ id }: Unit): boolean {
    const { steps = [], results = [] } = this.#made.done ?? {};
    return results.some(({ state, index }) => state === "failed" && steps[index]?.role === ownerOf(id));
  }

  #judge({ unit }: JointVisitPart): NodeOutcome {
    return outcomeFor(unit, this.#before, this.#watched, this.#run);
  }

  /** Gives these roles a whole wait after another's failure. Returns false, with their results unknown, if the node does not answer. */
  async #waitFor(parts: readonly JointVisitPart[]): Promise<boolean> {
    const { work, facts } = this.#before;
    const steps = parts.flatMap(({ unit }) => this.#stepsOf(unit));
    if (work.crashWatch === undefined || steps.length === 0) return true;

    const remaining = narrowToRoles(work, new Set(parts.map(({ unit }) => ownerOf(unit.id))));
    const failed = work.roles.filter((role) => !remaining.roles.includes(role));
    const crashWatch = withFailedRoles(work.crashWatch, failed);
    const wait = waitAfterPass(
      { ...remaining, crashWatch },
      { steps: [], deferred: [], hasFailed: false },
      { facts, steps },
    );

    const waited = await applySteps(withWork(remaining, this.latest), [], this.#run, wait);
    if (waited.kind === "done") {
      this.latest = withWork(work, waited.after);
      this.#watched = { ...this.#watched, after: this.latest };
      return true;
    }

    const outcome = { node: work.node.name, outcome: "unknown", message: waited.message } as const;
    for (const part of parts)
      this.ends.set(part, { ...this.#watched, outcome, after: null, part, saved: copiesFor(part.unit, this.#made) });
    return false;
  }

  async #settle(part: JointVisitPart, outcome: NodeOutcome): Promise<void> {
    const { unit, target, attempt } = part;
    const before = ofUnit(this.#before, unit);
    const after = ofUnit(this.latest, unit);
    const rollbacks = this.#made.rollbacks
      .filter((rollback) => rollback.unit === unit.id)
      .map((rollback) => ({ ...rollback, onFailure: unit.onFailure === "rollback" }));

    const steps = isIndependentAgent(unit) ? [] : this.#stepsOf(unit);
    const policy = { unit, digest: target.digest, earlier: attempt.earlier };
    const withheld = steps.length === 0 ? undefined : (whyWithheld(steps, before.facts, policy) ?? undefined);

    const alone = { ...this.#watched, outcome, after, rollbacks, withheld };
    const end = await withSavedLogs(await settleChange(before, alone, unit, false, this.#run), this.#run);
    this.ends.set(part, { ...end, part, saved: copiesFor(unit, this.#made) });
    if (end.after !== null && end.after !== after) this.latest = withWork(this.#before.work, end.after);
  }
}

function withWork(work: NodeWork, { facts, startedAt, finishedAt }: ObservedNode): ObservedNode {
  return compareWithFacts(work, facts, startedAt, finishedAt);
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
  if (isIndependentAgent(unit)) return null;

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
  { after, done, outcome }: AnsweredResult,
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
