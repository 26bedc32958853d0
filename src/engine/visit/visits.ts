import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import type { UnitRollback } from "../../model/node/node-operation.ts";
import { OUTCOMES } from "../../model/node/node-outcome.ts";
import { mergeQueries, NO_QUERIES, unitKey } from "../../model/node/node-query.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { ownerOf, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isSecretChange } from "../../observed/recorded-items.ts";
import { planRollback, whyWithheld } from "../../plan/drift/rollback.ts";
import { STORED_ATTEMPTS, storedAttempts } from "../../plan/drift/stored-attempts.ts";
import type { SecretValues, VisitOptions } from "../../resources/contract.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { assignmentsOf, isWithinRecheckPeriod } from "../../units/index.ts";
import { withHealthExpectation } from "../node/health-expectation.ts";
import { MachineIdIndex } from "../node/machine-ids.ts";
import { buildNodeReport } from "../node/node-report.ts";
import { type NodeWork, narrowToRoles, nodeWork, workForVisit } from "../node/node-work.ts";
import { duplicateMachineOutcome } from "../node/observe-fleet.ts";
import {
  compareWithFacts,
  driftReport,
  isTakeover,
  type NodeObservation,
  type ObservedNode,
  observeNode,
} from "../node/observe-node.ts";
import { LoginTracker } from "../node/refused-key.ts";
import type { RunContext } from "../node/run-context.ts";
import { uncheckedRoles, withRemainingChecks, withSlowChecksOf } from "../node/slow-checks.ts";
import { type CompanionResult, companionRequest, withCompanionResult, withRequiredChecks } from "./companion-visit.ts";
import { applySteps, type ConvergeResult, convergeNode } from "./converge-node.ts";
import { decideRollback } from "./decide-rollback.ts";
import { outcomeWithoutSteps, outputFilter } from "./determine-node-outcome.ts";
import { resumeInterruptedChange, withHealthBeforeInterruption } from "./interrupted-change.ts";
import { asIndependentUnits, type JointVisitPart, jointVisitResult, runJointVisit } from "./joint-visit.ts";
import {
  type ApplyAttemptContext,
  finishedVisitMarker,
  type VisitResult,
  verificationGradeOfVisit,
  visitKind,
} from "./markers.ts";
import { rebootIfNeeded } from "./needed-reboot.ts";
import { type NodeCheck, uncontactedNodeCheck } from "./node-check.ts";
import { savedCopiesOfRun, unreportedCopies } from "./reported-copies.ts";
import {
  confirmOrRollBack,
  forgetRollbacks,
  rollBackAfterLateFailure,
  unattendedRollbackOutcome,
  withFailedReversal,
} from "./rollback.ts";
import { errorSummary } from "./service-failures.ts";
import { uploadMissingPayloads } from "./shipped-payloads.ts";
import { SkippedCommands } from "./skipped-commands.ts";
import { failAfterUnfinishedVisits } from "./unfinished-visits.ts";
import { withUnitConflicts } from "./unit-conflicts.ts";

/** How long a check of a node is recent enough to act on, in milliseconds. */
const FRESH_MS = 60_000;

const NO_ROLES: ReadonlySet<string> = new Set();

export interface VisitsOptions {
  readonly state: DesiredState;
  readonly secrets: SecretValues;
  /** Observed state at the start of the run, which tells which machine each node was. */
  readonly observedState: Pick<ObservedState, "states" | "reports" | "heartbeats">;
  readonly now: Date;
}

/** A successful visit of this run that later waves depend on. */
export interface AppliedVisit {
  readonly target: RolloutTarget;
  readonly attempt: ApplyAttemptContext;
  /** The rollback script that is still on the node, or null if there is none. */
  readonly rollback: UnitRollback | null;
  readonly withheld?: string | undefined;
}

/** A visit whose node has answered the first check. */
interface StartedVisit {
  readonly unit: Unit;
  readonly target: RolloutTarget;
  readonly attempt: ApplyAttemptContext;
  readonly before: ObservedNode;
  readonly check: NodeCheck;
  readonly run: RunContext;
}

export interface CommandFailure {
  readonly message: string;
  /** False if the node could not be read beforehand, so that the command cannot have had an effect. */
  readonly wasSent: boolean;
}

type ChangedNode = ConvergeResult & Required<Pick<ConvergeResult, "saved">> & Pick<VisitResult, "isHealthFailure">;

/**
 * Performs all of a run's reads and changes on nodes. A check reads the whole node, so it serves every unit. A visit
 * applies one unit, and its final observation counts as the next check.
 *
 * Slow checks are the exception. All of them run in the first check of a node and once after each change. In between,
 * a read runs only those of the roles that it serves. No result is ever carried over from an earlier read.
 */
export class Visits {
  readonly skippedCommands = new SkippedCommands();
  readonly #state: DesiredState;
  readonly secrets: SecretValues;
  readonly #nodes: ReadonlyMap<string, Node>;
  readonly #machines: MachineIdIndex;
  readonly #loginTracker = new LoginTracker();
  readonly #commands = new Map<string, Promise<unknown>>();
  readonly #observedState: VisitsOptions["observedState"];
  readonly #statesBefore: ObservedState["states"];
  readonly #now: Date;
  /** The nodes that have answered a check in this run. */
  readonly #answered = new Set<string>();
  readonly #checks = new Map<string, { readonly observation: NodeObservation; readonly at: number }>();
  /**
   * The nodes that this run visits for each one-time unit. They are queried about that unit however long ago it was
   * verified.
   */
  readonly #visited = new Map<string, ReadonlySet<string>>();
  /** Which of a node's units each whole work covers. */
  readonly #askedFor = new WeakMap<NodeWork, string>();
  /** For each node, the units that were applied there and whose rollback scripts are still on it. */
  readonly #rollbacks = new Map<string, ReadonlySet<string>>();

  constructor({ state, secrets, observedState, now }: VisitsOptions) {
    this.#now = now;
    this.#observedState = observedState;
    this.#statesBefore = new Map(observedState.states);
    this.#state = state;
    this.#nodes = new Map(state.nodes.map((node) => [node.name, node]));
    this.secrets = secrets;
    this.#machines = new MachineIdIndex(state, observedState);
  }

  /** Returns separate visits for the same run, in which nodes have other versions of their units. */
  forState(state: DesiredState, secrets: SecretValues, observedState: VisitsOptions["observedState"]): Visits {
    return new Visits({ state, secrets, observedState, now: this.#now });
  }

  /** Discards the latest checks of nodes that something else has changed since. */
  forgetChecks(names: readonly string[]): void {
    for (const name of names) this.#checks.delete(name);
  }

  /**
   * Checks nodes in parallel, each in one round trip. A node that was checked a moment ago is not contacted again.
   * `roles` are those whose slow checks are needed, or null for all.
   */
  async check(
    names: readonly string[],
    run: RunContext,
    roles: ReadonlySet<string> | null = null,
  ): Promise<readonly NodeCheck[]> {
    const stale = names.filter((name) => !this.#isFresh(name, run, roles));
    await inParallel(stale, run.parallel, async (name) => {
      const whole = this.#work(name, null);
      const read = await observeNode(withSlowChecksOf(whole, this.#answered.has(name) ? roles : null), run);
      this.#storeCheck(
        name,
        read.kind === "left" ? read : { ...read, observed: { ...read.observed, work: whole } },
        run,
      );
    });
    const others = this.#loginTracker.others(this.#nodes, this.#observedState, run.parallel);
    if (others.length > 0) await this.check(others, run);
    return names.map((name) => this.#latestCheck(name, run));
  }

  /** Checks nodes that are about to be visited for `unit`, and makes sure that the check covers that unit. */
  async checkForUnit(unit: Unit, names: readonly string[], run: RunContext): Promise<readonly NodeCheck[]> {
    if (!unit.repeats) {
      this.#visited.set(unit.id, new Set([...(this.#visited.get(unit.id) ?? []), ...names]));
      for (const name of names) {
        const check = this.#checks.get(name)?.observation;
        const wasAsked =
          check?.kind !== "observed" || check.observed.work.everyRole.some((one) => one.unit === unit.id);
        if (!wasAsked) this.#checks.delete(name);
      }
    }
    return this.check(names, run, rolesToCheck(unit));
  }

  /** Runs the slow checks that the latest checks of these nodes left out. */
  async completeChecks(names: readonly string[], run: RunContext): Promise<void> {
    await inParallel(names, run.parallel, async (name) => {
      const check = this.#checks.get(name);
      if (check?.observation.kind !== "observed" || uncheckedRoles(check.observation.observed).size === 0) return;
      const observation = this.#forAllUnits(await this.#withRemainingChecks(check.observation.observed, run));
      this.#checks.set(name, { ...check, observation });
    });
  }

  /** Uploads the payloads that the unit's checks may need, before the results of those checks are used. */
  async uploadPayloads(unit: Unit, names: readonly string[], run: RunContext): Promise<void> {
    if (unit.independent === true) return;
    await inParallel(names, run.parallel, async (name) => {
      const observed = this.#observedFor(unit, name);
      const again = observed === null ? null : await uploadMissingPayloads(observed, run);
      if (observed === null || again === null || (again.kind === "observed" && again.observed === observed)) return;
      this.#storeCheck(name, again.kind === "left" ? again : this.#forAllUnits(again.observed), run);
    });
  }

  /** Returns the latest check of a node without contacting it. */
  latestCheck(name: string, run: RunContext): NodeCheck {
    return this.#latestCheck(name, run);
  }

  /** Returns whether a visit for this unit would change the node, according to the latest check. */
  hasSteps(unit: Unit, target: RolloutTarget): boolean {
    const observed = this.#observedFor(unit, target.node, visitKind(unit, target, false));
    if (observed === null) return false;
    return observed.entries.length > 0 || observed.release.settled.length > 0 || isTakeover(observed);
  }

  /** Returns what a `begun` marker must hold, so that a later run can judge the visit. An apply needs nothing. */
  noteBeforeVisit(_target: RolloutTarget, _earlier: Marker | undefined): Pick<Marker, "instances"> {
    return {};
  }

  /**
   * Applies a unit to one node, or releases it there, and verifies the result. A failure of the node is returned as an
   * outcome and never thrown.
   */
  async apply(unit: Unit, target: RolloutTarget, attempt: ApplyAttemptContext, run: RunContext): Promise<VisitResult> {
    const [check] = await this.check([target.node], run, rolesToCheck(unit));
    const { isCanary, earlierResults = [] } = attempt;
    const found = this.#observedFor(unit, target.node, { ...visitKind(unit, target, isCanary), earlierResults });
    if (check === undefined || found === null || check.outcome !== null) return notVisited(target.node, check);
    const { earlier } = attempt;
    const { digest } = target;
    const expected = withHealthBeforeInterruption(withHealthExpectation(found, earlier, digest), {
      unit,
      digest,
      earlier,
    });
    const before = withRequiredChecks(expected, attempt.requiredChecks);
    const visit = { unit, target, attempt, before, check, run };
    const rolledBack = rolledBackByNode(visit);
    if (rolledBack !== null) return rolledBack;
    const changed = await this.#change(visit);
    // The change may have broken another role. That is asked last, so that it never delays a confirmation or rollback.
    const { after, isUnreachable } = changed;
    if (after === null || after === before || isUnreachable) return this.#finishVisit(visit, changed);
    return this.#finishVisit(visit, { ...changed, after: await this.#withRemainingChecks(after, run) });
  }

  /** Sends the steps, reboots the node if that is needed, and rolls back if the result fails verification. */
  async #change({ unit, target, attempt, before, run }: StartedVisit): Promise<ChangedNode> {
    const { earlier, othersFollow } = attempt;
    const wholeBefore = this.#checks.get(target.node)?.observation;
    const rotatesSecret = before.entries.some(({ item }) => isSecretChange(item));
    const policy = { unit, digest: target.digest, earlier, rotatesSecret, health: before.work.health };
    let withheld: string | undefined;
    const applied = await convergeNode(before, run, (steps, facts) => {
      if (steps.length > 0) withheld ??= whyWithheld(steps, facts, policy) ?? undefined;
      return [planRollback(steps, facts, policy)];
    });
    const wasUnfinished = earlier?.digest === target.digest && earlier.result !== "converged";
    const resumed = await resumeInterruptedChange(before, applied, policy, run);
    const rebooted = await rebootIfNeeded(resumed, unit, wasUnfinished, run);
    const redact = (text: string): string => run.secrets.redact(text);
    const judged = unit.repeats
      ? rebooted
      : withUnitConflicts(rebooted, wholeBefore, (after) => this.#forAllUnits(after), redact);
    const decided = await this.#withCompanion(decideRollback({ ...judged, withheld }, policy), attempt, run);
    const isHealthFailure = companionRequest(decided, run) !== null;
    const ended = await confirmOrRollBack(before, decided, unit, othersFollow, run);
    const settled = visitKind(unit, target, false)?.undoes ? withFailedReversal(ended) : ended;
    // If the answer to the steps was lost, a later observation still lists the copies.
    const laterCopies =
      settled.after === null || !applied.acted ? [] : savedCopiesOfRun(settled.after.facts, run.runId);
    return {
      ...settled,
      isHealthFailure,
      saved: [...unreportedCopies(before.facts, earlier), ...(applied.saved ?? laterCopies)],
    };
  }

  /** Lets another due role of the node cure the health checks that a change has broken, and judges the change again. */
  async #withCompanion(
    ended: ConvergeResult,
    { applyCompanion }: ApplyAttemptContext,
    run: RunContext,
  ): Promise<ConvergeResult> {
    const request = companionRequest(ended, run);
    if (applyCompanion === undefined || request === null || ended.after === null) return ended;
    const { work } = ended.after;
    this.keepAsCheck(await this.#withRemainingChecks(ended.after, run), run);
    const applying: Promise<CompanionResult | null> = applyCompanion(request);
    const result = await applying;
    if (result === null) return ended;
    await this.check([work.node.name], run, work.only);
    const now = this.#observed(work.node.name, new Set());
    return withCompanionResult(
      ended,
      result,
      now && compareWithFacts(work, now.facts, now.startedAt, now.finishedAt),
      run,
    );
  }

  /** Keeps the final observation as the node's latest check, and turns the outcome into a marker and reports. */
  #finishVisit(visit: StartedVisit, changed: ChangedNode): VisitResult {
    const { outcome, after, rollbacks, isUnreachable, saved, withheld, isHealthFailure = false } = changed;
    const { unit, target, attempt, before, check, run } = visit;
    const isOpen = OUTCOMES[outcome.outcome].open;
    this.#checks.delete(target.node);
    run.progress.event({ kind: "finished", node: target.node, outcome: outcome.outcome });
    this.skippedCommands.noteVisit(before, changed);
    const first = this.skippedCommands.removeFrom(driftReport(before, run, { dryRun: false, stage: "before" }));
    if (after === null) {
      const holdsOthers = attempt.othersFollow && isOpen;
      const end = holdsOthers
        ? failAfterUnfinishedVisits(outcome, attempt.marker, before, { unit, target, run })
        : null;
      // The report from before the node stopped answering still counts for its other units.
      return { outcome, marker: null, newReport: check.newReport, saved, drift: [first], ...end };
    }
    const last = this.#forAllUnits(after);
    if (!isUnreachable) this.#storeCheck(target.node, last, run);
    const [rollback = null] = rollbacks;
    this.#keepRollback(unit, target.node, { outcome, rollback });
    const grade = verificationGradeOfVisit(before, target, attempt);
    return {
      outcome,
      marker: isOpen ? null : finishedVisitMarker({ unit, target, attempt, grade, after, outcome, run }),
      newReport: buildNodeReport(last.observed, run.secrets),
      rollback,
      withheld,
      isHealthFailure,
      saved,
      drift: [first, driftReport(after, run, { dryRun: false, stage: "after" })],
      isUnhealthy: after.entries.some(({ resource }) => isHealthCheck(resource.spec)),
    };
  }

  /**
   * Applies several new units to a node in one round trip, and returns the result of each. Returns null if the units
   * may affect each other, so that each needs its own visit.
   */
  async applyTogether(
    parts: readonly JointVisitPart[],
    name: string,
    run: RunContext,
  ): Promise<ReadonlyMap<JointVisitPart, VisitResult> | null> {
    const [check] = await this.check([name], run, rolesToCheck(...parts.map(({ unit }) => unit)));
    const found = this.#observed(name, new Set(parts.map(({ unit }) => ownerOf(unit.id))));
    if (check === undefined || found === null || check.outcome !== null)
      return new Map(parts.map((part) => [part, notVisited(name, check)]));
    const isInterrupted = ({ unit, attempt }: JointVisitPart): boolean =>
      attempt.earlier?.result === "begun" && storedAttempts(found.facts, unit.id).length > 0;
    if (parts.some(isInterrupted)) return null;
    const before = asIndependentUnits(withHealthExpectation(found));
    if (before === null) return null;
    const { after, ends } = await runJointVisit(before, parts, run);
    for (const { part, outcome } of ends)
      run.progress.event({ kind: "finished", node: name, outcome: outcome.outcome, unit: part.unit.id });
    this.#checks.delete(name);
    const last = after === null ? null : this.#forAllUnits(after);
    if (last !== null && !ends.some(({ isUnreachable }) => isUnreachable)) this.#storeCheck(name, last, run);
    const whole = { before, newReport: last === null ? check.newReport : buildNodeReport(last.observed, run.secrets) };
    const done = new Map(ends.map((end) => [end.part, jointVisitResult(end, whole, run)]));
    for (const [{ unit }, end] of done) this.#keepRollback(unit, name, end);
    return done;
  }

  /**
   * Checks the nodes of earlier visits again, rolls back those that have failed since, and returns their results. Nodes
   * in `alreadyRead` were just checked for another unit.
   */
  async recheckAndRollBack(
    unit: Unit,
    applied: readonly AppliedVisit[],
    run: RunContext,
    alreadyRead: Set<string>,
  ): Promise<readonly VisitResult[]> {
    for (const { target } of applied) {
      if (!alreadyRead.has(target.node)) this.#checks.delete(target.node);
      alreadyRead.add(target.node);
    }
    const checks = await this.check(
      applied.map(({ target }) => target.node),
      run,
      rolesToCheck(unit),
    );
    const read = applied.map(
      async ({ target, attempt, rollback, withheld }, index): Promise<readonly VisitResult[]> => {
        const found = this.#observedFor(unit, target.node);
        if (checks[index]?.outcome !== null || found === null) return [];
        const now = outcomeWithoutSteps(found, run);
        if (now.outcome === "converged") return [];
        const died = { ...now, message: `it was applied, and failed soon after: ${now.message}` };
        const { outcome, after } = await rollBackAfterLateFailure(died, found, { unit, rollback, withheld }, run);
        const last = after ?? found;
        const marker = finishedVisitMarker({ unit, target, attempt, grade: "transition", after: last, outcome, run });
        const whole = this.#forAllUnits(await this.#withRemainingChecks(last, run));
        this.#storeCheck(target.node, whole, run);
        const drift = [driftReport(last, run, { dryRun: false, stage: "after" })];
        return [{ outcome, marker, newReport: buildNodeReport(whole.observed, run.secrets), drift }];
      },
    );
    return (await Promise.all(read)).flat();
  }

  /** Whether a change of these units may interrupt anything there. A service that starts for the first time does not. */
  interrupts(units: readonly Unit[], name: string): boolean {
    return units.some((unit) => {
      const observed = unit.repeats && unit.reboot === "never" ? this.#observedFor(unit, name) : null;
      if (
        observed === null ||
        observed.entries.some(({ role, release }) => release !== undefined || role.name !== ownerOf(unit.id))
      )
        return true;
      const services = observed.work.roles.flatMap(({ resources }) =>
        resources.flatMap(({ spec }) => resourceType(spec.type).unit?.(spec) ?? []),
      );
      return services.some((service) => observed.facts.units.get(unitKey(service))?.activeState !== "inactive");
    });
  }

  /**
   * Returns whether a node can take traffic for the role: no change is running, the health checks pass, and no service
   * is down.
   */
  async isServing(name: string, role: string, run: RunContext): Promise<boolean> {
    await this.check([name], run, NO_ROLES);
    const observed = this.#observed(name, new Set([role]));
    if (observed === null || observed.facts.busy) return false;
    // After a rollback the node lacks what only the new version has, checks included.
    const applied =
      this.#observedState.states.get(name)?.markers.find(({ unit }) => unit === unitOfOwner(role))?.proved?.resources ??
      [];
    return !observed.entries.some(
      ({ resource: { spec }, item }) =>
        applied.some(({ id }) => id === spec.id) && (isHealthCheck(spec) || item.observed?.active === false),
    );
  }

  /**
   * Runs a command that belongs to no resource, one at a time on each node. Returns why it failed, or null if it
   * succeeded.
   */
  runOn(name: string, what: string, text: string, run: RunContext): Promise<CommandFailure | null> {
    const result = Promise.resolve(this.#commands.get(name)).then(async () => {
      this.#checks.delete(name);
      const [check] = await this.check([name], run, NO_ROLES);
      const observed = this.#observed(name, NO_ROLES);
      if (observed === null || check?.outcome)
        return { message: check?.outcome?.message ?? "it could not be read", wasSent: false };
      const done = await applySteps(
        { ...observed, work: withSlowChecksOf(observed.work, NO_ROLES) },
        [{ role: what, resource: what, needs: [], operations: [{ do: "run-command", run: text, creates: null }] }],
        run,
      );
      if (done.kind === "failure") return { message: done.message, wasSent: true };
      this.#storeCheck(name, this.#forAllUnits(done.after), run);
      const failed = done.results.find(({ state }) => state !== "done");
      if (failed === undefined) return null;
      const message = errorSummary([failed.detail], outputFilter(observed, run.secrets.redact)) || "it failed";
      return { message, wasSent: true };
    });
    this.#commands.set(name, result);
    return result;
  }

  /** Deletes the rollback scripts of successful visits at the end of a run, when nothing can use them any more. */
  async forgetRollbacks(run: RunContext): Promise<void> {
    await inParallel([...this.#rollbacks], run.parallel, async ([node, units]) => {
      this.#rollbacks.delete(node);
      await forgetRollbacks(this.#work(node, null).target, [...units], run);
    });
  }

  /** Returns the latest observation of a node, compared with these roles only. */
  protected observedWith(name: string, roles: readonly string[]): ObservedNode | null {
    return this.#observed(name, new Set(roles));
  }

  /** Keeps an observation as the node's latest check. */
  protected keepAsCheck(observed: ObservedNode, run: RunContext): void {
    this.#storeCheck(observed.work.node.name, this.#forAllUnits(observed), run);
  }

  #keepRollback({ id }: Unit, node: string, { outcome, rollback }: Pick<VisitResult, "outcome" | "rollback">): void {
    if (outcome.outcome === "converged" && (rollback ?? null) !== null)
      this.#rollbacks.set(node, new Set([...(this.#rollbacks.get(node) ?? []), id]));
  }

  #isFresh(name: string, run: RunContext, roles: ReadonlySet<string> | null): boolean {
    const check = this.#checks.get(name);
    if (check === undefined || run.clock.now().getTime() - check.at > FRESH_MS) return false;
    const { observation } = check;
    return (
      observation.kind === "left" || ![...uncheckedRoles(observation.observed)].some((one) => roles?.has(one) ?? true)
    );
  }

  async #withRemainingChecks(observed: ObservedNode, run: RunContext): Promise<ObservedNode> {
    if (uncheckedRoles(observed).size === 0) return observed;
    return withRemainingChecks(observed, this.#work(observed.work.node.name, null), run);
  }

  #storeCheck(name: string, observation: NodeObservation, run: RunContext): void {
    this.#checks.set(name, { observation, at: run.clock.now().getTime() });
    this.#loginTracker.heard(name, observation.kind === "left" ? observation.outcome : null);
    if (observation.kind === "left") return;
    this.#answered.add(name);
    this.#machines.seen(name, observation.observed.facts.identity.machineId);
  }

  #latestCheck(name: string, run: RunContext): NodeCheck {
    const observation = this.#checks.get(name)?.observation;
    if (observation === undefined) return uncontactedNodeCheck(name);
    if (observation.kind === "left") return { ...uncontactedNodeCheck(name), outcome: observation.outcome };
    const { observed } = observation;
    const { machineId } = observed.facts.identity;
    const others = this.#machines.othersOf(name, run.transport);
    return {
      node: name,
      machineId,
      outcome: others.length > 0 ? duplicateMachineOutcome(name, others) : null,
      newReport: buildNodeReport(observed, run.secrets),
      drift: driftReport(observed, run, { dryRun: false, stage: "before" }),
    };
  }

  /** Returns the latest observation of a node, compared with one unit only. */
  #observedFor(unit: Unit, name: string, visit: VisitOptions | null = null): ObservedNode | null {
    const observed = this.#observed(name, new Set([ownerOf(unit.id)]), visit);
    return observed && { ...observed, work: withSlowChecksOf(observed.work, rolesToCheck(unit)) };
  }

  #observed(name: string, only: ReadonlySet<string>, visit: VisitOptions | null = null): ObservedNode | null {
    const observation = this.#checks.get(name)?.observation;
    if (observation?.kind !== "observed") return null;
    const { facts, startedAt, finishedAt } = observation.observed;
    const work = this.#work(name, only);
    return compareWithFacts(visit === null ? work : workForVisit(work, visit), facts, startedAt, finishedAt);
  }

  /** Compares an observation that was made for one unit with all of the node's units. */
  #forAllUnits({ work, facts, startedAt, finishedAt }: ObservedNode): Extract<NodeObservation, { kind: "observed" }> {
    const observed = compareWithFacts(this.#work(work.node.name, null), facts, startedAt, finishedAt);
    return { kind: "observed", observed };
  }

  /**
   * Describes the work on a node. Steps are limited to the roles in `only`, but the node is always queried about all of
   * them.
   */
  #work(name: string, only: ReadonlySet<string> | null): NodeWork {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} is not a node of this fleet`);
    const markers = this.#observedState.states.get(name)?.markers;
    const isAsked = (one: Assignment) => {
      if (this.#visited.get(one.unit)?.has(name)) return true;
      const proved = markers?.find(({ unit }) => unit === one.unit)?.proved ?? null;
      return proved?.digest !== one.digest || isWithinRecheckPeriod(one, proved.at, this.#now);
    };
    const asked = assignmentsOf(node, this.#state).map(isAsked).join();
    // Building the work binds and queries every resource, so that of the last check is reused.
    const last = this.#checks.get(name)?.observation;
    const isCurrent = last?.kind === "observed" && this.#askedFor.get(last.observed.work) === asked;
    const whole = isCurrent ? last.observed.work : this.#wholeWork(node, isAsked);
    this.#askedFor.set(whole, asked);
    return only === null ? whole : narrowToRoles(whole, only);
  }

  #wholeWork(node: Node, isAsked: (one: Assignment) => boolean): NodeWork {
    const work = nodeWork(this.#state, node, null, this.secrets, isAsked);
    const queries = mergeQueries([work.queries, { ...NO_QUERIES, probes: [STORED_ATTEMPTS] }]);
    return { ...work, queries, releasesDroppedRoles: true, markers: this.#statesBefore.get(node.name)?.markers ?? [] };
  }
}

/** Returns the roles whose slow checks a visit needs. A one-time unit needs all, because it fails if it breaks another. */
function rolesToCheck(...units: readonly Unit[]): ReadonlySet<string> | null {
  return units.every(({ repeats }) => repeats) ? new Set(units.map(({ id }) => ownerOf(id))) : null;
}

export function notVisited(node: string, check: NodeCheck | undefined): VisitResult {
  return { outcome: check?.outcome ?? uncontactedNodeCheck(node).outcome, marker: null, newReport: null, drift: [] };
}

/** Returns the failure of an earlier visit that the node has since rolled back by itself, or null if there was none. */
function rolledBackByNode({ unit, target, attempt, before, check, run }: StartedVisit): VisitResult | null {
  const outcome = unattendedRollbackOutcome(unit, target.digest, before, attempt.earlier, run);
  if (outcome === null) return null;
  const ended = { unit, target, attempt, grade: "transition", after: before, outcome, run } as const;
  return {
    outcome,
    marker: OUTCOMES[outcome.outcome].open ? null : finishedVisitMarker(ended),
    newReport: check.newReport,
    saved: unreportedCopies(before.facts, attempt.earlier),
    drift: [driftReport(before, run, { dryRun: false })],
  };
}
