import { inParallel } from "../../kit/in-parallel.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { ownerOf } from "../../model/unit.ts";
import { noteLostResources } from "../../plan/isolation/lost-resources.ts";
import type { VisitOptions } from "../../resources/capabilities/parcel.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { Unit } from "../../units/contract.ts";
import { isIndependentAgent, isParcel } from "../../units/unit-predicates.ts";
import { withMissingBackup } from "../node/ask-repository.ts";
import { withHealthExpectation, withToleratedChecks } from "../node/health-expectation.ts";
import { buildNodeReport } from "../node/node-report.ts";
import { isTakeover, type NodeObservation, type ObservedNode } from "../node/observe-node.ts";
import { withWayToOutput } from "../node/program-output.ts";
import type { RunContext } from "../node/run-context.ts";
import { type ChangedNode, NodeChange } from "./change-node.ts";
import type { CheckedFleet } from "./check-cache.ts";
import { CheckCache, rolesToCheck } from "./check-cache.ts";
import { asCompanion } from "./companion-visit.ts";
import { attemptsAtChange } from "./decide-rollback.ts";
import { withHealthBeforeInterruption } from "./interrupted-change.ts";
import { selectJointGroup } from "./joint-group.ts";
import { type JointVisitPart, ofUnit, runJointVisit } from "./joint-visit.ts";
import { keepValidations } from "./keep-validations.ts";
import { KeptStacks } from "./kept-stacks.ts";
import type { AppliedVisit, LateCheckScope } from "./late-failures.ts";
import { rollBackLateFailures, rollBackVisit } from "./late-failures.ts";
import {
  type ApplyAttemptContext,
  isResumed,
  isUnfinishedAttempt,
  type VisitResult,
  visitKind,
  withPreviousVersion,
} from "./markers.ts";
import { type NodeCheckResult, uncontactedNodeCheck } from "./node-check.ts";
import type { CommandFailure, ServedRole } from "./node-commands.ts";
import { isServing, runNodeCommand } from "./node-commands.ts";
import { prepareVisit } from "./prepare-visit.ts";
import { forgetRollbacks } from "./rollback.ts";
import { SelfCheckRecords } from "./self-check-records.ts";
import { uploadMissingPayloads } from "./shipped-payloads.ts";
import { findLostResources, type StartedVisit } from "./side-effects.ts";
import { SkippedCommands } from "./skipped-commands.ts";
import { StartedServices } from "./started-services.ts";
import { buildVisitResult, NO_EFFECTS } from "./visit-result.ts";

type CheckedVisit = StartedVisit & { readonly check: NodeCheckResult };

/** Performs a run's changes on nodes. A visit applies one unit, and its final observation counts as the next check. */
export class Visits {
  readonly skippedCommands = new SkippedCommands();
  readonly checks: CheckCache;
  readonly selfChecks: SelfCheckRecords;
  readonly #keptStacks: KeptStacks;
  readonly #started = new StartedServices();
  readonly #commands = new Map<string, Promise<unknown>>();
  /** For each node, the units that were applied there and whose rollback scripts are still on it. */
  readonly #rollbacks = new Map<string, ReadonlySet<string>>();

  constructor(fleet: CheckedFleet, checks = new CheckCache(fleet)) {
    this.checks = checks;
    this.#keptStacks = new KeptStacks(checks);
    this.selfChecks = new SelfCheckRecords(fleet, checks);
  }

  /** Returns separate visits for the same run, in which nodes have other versions of their units. */
  forState(options: Omit<CheckedFleet, "now">): Visits {
    return new Visits({ ...options, now: this.checks.now });
  }

  /** Returns the check with which a unit's visit would begin. Its data waits there if the backup has not been installed by now. */
  requireBackup(unit: Unit, check: NodeCheckResult, run: RunContext): NodeCheckResult {
    const known = this.checks.observation(check.node);
    if (known?.kind !== "observed") return check;

    const facts = withMissingBackup(unit, known.observed.work, known.observed.facts);
    if (facts === null) return check;
    this.checks.keep({ ...known.observed, facts }, run);
    return this.checks.latest(check.node, run);
  }

  /** Uploads the payloads that the unit's checks may need, before the results of those checks are used. */
  async uploadPayloads(unit: Unit, names: readonly string[], run: RunContext): Promise<void> {
    if (isIndependentAgent(unit)) return;
    await inParallel(names, run.parallel, async (name) => {
      const observed = this.checks.observedFor(unit, name);
      if (observed === null) return;

      const again = await uploadMissingPayloads(observed, run);
      const isUnchanged = again === null || (again.kind === "observed" && again.observed === observed);
      if (isUnchanged) return;
      this.checks.store(name, again.kind === "left" ? again : this.checks.forAllUnits(again.observed), run);
    });
  }

  /** Returns whether a visit for this unit would change the node, if only by a reboot that an `earlier` visit left undone. */
  hasSteps(unit: Unit, target: RolloutTarget, earlier: Marker | undefined): boolean {
    const observed = this.checks.observedFor(unit, target.node, visitKind(unit, target, false));
    if (observed === null) return false;
    if (mayReboot(unit, observed) && isUnfinishedAttempt(earlier, target.digest)) return true;
    return observed.entries.length > 0 || observed.release.settled.length > 0 || isTakeover(observed);
  }

  /** Returns whether an earlier run has stored this change's rollback on the node, or has left nothing to do but to judge it. */
  hasBegun(unit: Unit, target: RolloutTarget, earlier: Marker | undefined): boolean {
    const observed = this.checks.observedFor(unit, target.node, visitKind(unit, target, false));
    if (observed === null) return false;

    // A later visit, such as a restore, may have left that rollback behind.
    const isLatest = earlier?.digest === target.digest;
    if (isLatest && attemptsAtChange(observed, { unit, digest: target.digest, earlier }).length > 0) return true;
    return !mayReboot(unit, observed) && observed.entries.every(({ resource }) => isHealthCheck(resource.spec));
  }

  /** Returns what a `begun` marker must hold, so that a later run can judge the visit. */
  noteBeforeVisit(target: RolloutTarget, earlier: Marker | undefined): Pick<Marker, "instances" | "lost"> {
    return noteLostResources([], earlier, target.digest);
  }

  /** Does what can fail before the node is drained or changed. Returns the failed result, or null if the visit can go on. */
  async prepare(unit: Unit, { node }: RolloutTarget, run: RunContext): Promise<VisitResult | null> {
    if (isParcel(unit)) return null;

    const [check] = await this.checks.check([node], run, rolesToCheck(unit));
    const observed = check?.outcome === null ? this.checks.observedFor(unit, node) : null;
    if (observed === null) return null;

    const { failure, after } = await prepareVisit(observed, run);
    if (after !== null) this.checks.keep(after, run);
    if (failure === null) return null;

    if (after === null) this.checks.forget([node]);
    run.progress.event({ kind: "finished", node, outcome: failure.outcome });
    return { outcome: withWayToOutput(failure, unit.id, observed.work), marker: null, newReport: null, drift: [] };
  }

  /**
   * Applies a unit to one prepared node, or releases it there, and verifies the result. A failure of the node is returned
   * as an outcome and never thrown.
   */
  async apply(unit: Unit, target: RolloutTarget, attempt: ApplyAttemptContext, run: RunContext): Promise<VisitResult> {
    const [check] = await this.checks.check([target.node], run, rolesToCheck(unit));
    const wholeBefore = this.checks.observation(target.node);
    const found = this.checks.observedFor(unit, target.node, visitOptions(unit, target, attempt, wholeBefore));
    if (check === undefined || found === null || check.outcome !== null) return notVisited(target.node, check);

    const { earlier, neighbors } = attempt;
    const { digest } = target;
    const change = { unit, digest, earlier };
    const expected = withHealthBeforeInterruption(withHealthExpectation(found, earlier, digest), change);
    const awaitingCure = this.checks.awaitingCure.get(target.node);
    const checked = asCompanion(withToleratedChecks(expected, awaitingCure), attempt.asCompanion);

    // An earlier attempt may have broken another role, even if no step is left for this one.
    const hasChanges = checked.entries.some(({ finding }) => finding.verb !== "noop");
    const mayBreak = hasChanges || earlier?.result === "begun" || isUnfinishedAttempt(earlier, digest);
    const isolated = {
      ...change,
      neighbors,
      awaitingCure,
      ...(!isParcel(unit) && { followsStart: this.#started.precede(unit, target.node) }),
    };
    const isolation = mayBreak ? await this.checks.isolate(checked, isolated, run) : null;
    const before = isolation?.before ?? checked;

    const visit = { unit, target, attempt, before, isolation, check, run };
    const changed = await new NodeChange(visit, this.checks, this.#started).run();
    const { after, isUnreachable } = changed;
    if (after !== null && !isParcel(unit) && changed.outcome.outcome === "converged") await keepValidations(after, run);

    // The slow checks of other roles run last, so that they never delay a confirmation or rollback.
    if (after === null || after === before || isUnreachable) return this.#finishVisit(visit, changed);
    return this.#finishVisit(visit, { ...changed, after: await this.checks.withRemainingChecks(after, run) });
  }

  /** Keeps the final observation as the node's latest check, and turns the outcome into a marker and reports. */
  #finishVisit(visit: CheckedVisit, changed: ChangedNode): VisitResult {
    const { after, outcome, isUnreachable, isHealthFailure = false } = changed;
    const { unit, target, before, isolation, check, run } = visit;
    run.progress.event({ kind: "finished", node: target.node, outcome: outcome.outcome });
    this.skippedCommands.noteVisit(before, changed);

    const newReport = this.#keepCheck(check, after, isUnreachable === true, run);
    const effects =
      after === null
        ? NO_EFFECTS
        : { lost: findLostResources(isolation, after), stopped: isolation?.findStopped(after) };
    const result = buildVisitResult(visit, { ...changed, ...effects }, newReport);
    const drift = result.drift.map((report) => this.skippedCommands.removeFrom(report));
    if (after === null) return { ...result, drift };

    this.#noteVisit({ unit, target }, before, after, result);
    const marker = result.marker && withPreviousVersion(result.marker, visit);
    return { ...result, marker, drift, isHealthFailure, isolation };
  }

  /** Returns the node's latest report. If the node has stopped answering, that of the first check still counts for its other units. */
  #keepCheck(
    first: NodeCheckResult,
    after: ObservedNode | null,
    isUnreachable: boolean,
    run: RunContext,
  ): VisitResult["newReport"] {
    this.checks.forget([first.node]);
    if (after === null) return first.newReport;

    const last = this.checks.forAllUnits(after);
    if (!isUnreachable) this.checks.store(first.node, last, run);

    // A node that waits for a cure must not count against `max_unavailable`, or the cure could not continue.
    const awaitingCure = this.checks.awaitingCure.get(first.node);
    const entries = last.observed.entries.filter(({ resource }) => !awaitingCure?.has(resource.spec.id));
    return buildNodeReport(awaitingCure ? { ...last.observed, entries } : last.observed, run.secrets);
  }

  /** Notes what the rest of the run must know about a finished visit. */
  #noteVisit(
    { unit, target }: Pick<StartedVisit, "unit" | "target">,
    before: ObservedNode,
    after: ObservedNode,
    { outcome, rollback = null }: VisitResult,
  ): void {
    const { node } = target;
    const isConverged = outcome.outcome === "converged";
    const isReleased = target.action === "release" && isConverged;

    this.#started.note(unit, node, before.facts, after.facts);
    const kindOfRelease = isParcel(unit) ? "restored" : "released";
    this.selfChecks.noteVisit(after, unit.id, isReleased ? kindOfRelease : null);

    if (isConverged && rollback !== null)
      this.#rollbacks.set(node, new Set([...(this.#rollbacks.get(node) ?? []), unit.id]));
  }

  /**
   * Applies the first of these new units to a node in one visit, as many as cannot affect each other, and returns their
   * results. Returns null if the first needs its own visit.
   */
  async applyTogether(
    candidates: readonly JointVisitPart[],
    name: string,
    run: RunContext,
  ): Promise<ReadonlyMap<JointVisitPart, VisitResult> | null> {
    const [check] = await this.checks.check([name], run, rolesToCheck(...candidates.map(({ unit }) => unit)));
    if (check === undefined || check.outcome !== null)
      return new Map(candidates.map((part) => [part, notVisited(name, check)]));

    const roles = candidates.map(({ unit }) => ownerOf(unit.id));
    const group = selectJointGroup(candidates, name, this.checks, await this.#keptStacks.find(name, roles, run));
    if (group === null) return null;

    const { first, parts, before } = group;
    const { earlier, neighbors } = first.attempt;
    const others = parts.slice(1).map(({ unit }) => unit);
    const isolated = { unit: first.unit, others, digest: first.target.digest, earlier, neighbors };
    const { after, ends } = await runJointVisit(await this.checks.isolate(before, isolated, run), parts, run);

    for (const { part, outcome } of ends)
      run.progress.event({ kind: "finished", node: name, outcome: outcome.outcome, unit: part.unit.id });
    const isConverged = ends.every(({ outcome }) => outcome.outcome === "converged");
    if (after !== null && isConverged) await keepValidations(after, run);

    const isUnreachable = ends.some((end) => end.isUnreachable);
    const newReport = this.#keepCheck(check, after, isUnreachable, run);
    const done = new Map<JointVisitPart, VisitResult>();
    for (const end of ends) {
      const { part } = end;
      const result = buildVisitResult({ ...part, before: ofUnit(before, part.unit), run }, end, newReport);
      if (after !== null) this.#noteVisit(part, before, after, result);
      done.set(part, result);
    }
    return done;
  }

  /** Returns the results of those earlier visits that have failed since. */
  async recheckAndRollBack(unit: Unit, recheck: LateCheckScope, run: RunContext): Promise<readonly VisitResult[]> {
    const results = await rollBackLateFailures(unit, recheck, this.checks, run);
    for (const { outcome } of results)
      if (outcome.outcome === "rolled-back") this.selfChecks.noteLateRollback(outcome.node, unit.id);
    return results;
  }

  /** Rolls back an earlier visit of this run, because of a failure elsewhere. */
  async rollBack(unit: Unit, visit: AppliedVisit, failure: NodeOutcome, run: RunContext): Promise<VisitResult> {
    const result = await rollBackVisit(visit, failure, { unit, cache: this.checks, run });
    if (result.outcome.outcome === "rolled-back") this.selfChecks.noteLateRollback(failure.node, unit.id);
    return result;
  }

  /** Whether a change of these units may interrupt anything there. A service that starts for the first time does not. */
  interrupts(units: readonly Unit[], name: string): boolean {
    return units.some((unit) => {
      const observed = !isParcel(unit) && unit.reboot === "never" ? this.checks.observedFor(unit, name) : null;
      if (observed === null) return true;

      const changesOnlyItself = observed.entries.every(
        ({ role, release }) => release === undefined && role.name === ownerOf(unit.id),
      );
      if (!changesOnlyItself) return true;

      const services = observed.work.roles.flatMap(declaredServices);
      return services.some((service) => !service.state(observed.facts)?.isInactive);
    });
  }

  /** Returns whether a node can take traffic for the role. */
  isServing(name: string, served: ServedRole, run: RunContext): Promise<boolean> {
    return isServing(name, served, this.checks, run);
  }

  /** Runs a command that belongs to no resource, one at a time on each node. Returns why it failed, or null. */
  runOn(name: string, what: string, text: string, run: RunContext): Promise<CommandFailure | null> {
    const previous = Promise.resolve(this.#commands.get(name));
    const result = previous.then(() => runNodeCommand(name, { what, text }, this.checks, run));
    this.#commands.set(name, result);
    return result;
  }

  /** Leaves the rollback script of a visit on its node for a later run. */
  keepRollback(node: string, unit: string): void {
    const others = new Set(this.#rollbacks.get(node)).difference(new Set([unit]));
    if (others.size === 0) this.#rollbacks.delete(node);
    else this.#rollbacks.set(node, others);
  }

  /** Deletes the rollback scripts of successful visits at the end of a run, when nothing can use them any more. */
  async forgetRollbacks(run: RunContext): Promise<void> {
    await inParallel([...this.#rollbacks], run.parallel, async ([node, units]) => {
      this.#rollbacks.delete(node);
      await forgetRollbacks(this.checks.targetOf(node), [...units], run);
    });
  }
}

function mayReboot({ reboot }: Unit, { facts }: ObservedNode): boolean {
  return reboot !== "never" && facts.identity.rebootRequired;
}

export function notVisited(node: string, check: NodeCheckResult | undefined): VisitResult {
  return { outcome: check?.outcome ?? uncontactedNodeCheck(node).outcome, marker: null, newReport: null, drift: [] };
}

function visitOptions(
  unit: Unit,
  target: RolloutTarget,
  attempt: ApplyAttemptContext,
  whole: NodeObservation | undefined,
): VisitOptions {
  const { earlier } = attempt;
  const isSameMachine = whole?.kind === "observed" && earlier?.machine_id === whole.observed.facts.identity.machineId;
  return {
    ...visitKind(unit, target, attempt.isCanary),
    earlierResults: attempt.earlierResults ?? [],
    isResumed: isResumed(attempt, target),
    hasChanged: isSameMachine && earlier.result !== "released" && earlier.proved?.grade === "transition",
    isRepair: isSameMachine && earlier.result !== "released" && earlier.proved?.digest === target.digest,
  };
}
