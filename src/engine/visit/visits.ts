import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import type { UnitRollback } from "../../model/node/node-operation.ts";
import { OUTCOMES } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { ownerOf, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { planRollback } from "../../plan/drift/rollback.ts";
import type { SecretValues, VisitKind } from "../../resources/contract.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { isStillRead } from "../../units/index.ts";
import { expectingHealth } from "../node/health-expectation.ts";
import { Machines } from "../node/machine-ids.ts";
import { newReport } from "../node/node-report.ts";
import { type NodeWork, nodeWork, workForVisit } from "../node/node-work.ts";
import { duplicateMachine } from "../node/observe-fleet.ts";
import {
  driftReport,
  isTakeover,
  type NodeObservation,
  type ObservedNode,
  observedNode,
  observeNode,
} from "../node/observe-node.ts";
import { KeyTrial } from "../node/refused-key.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps, convergeNode } from "./converge-node.ts";
import { withoutEnd } from "./endless-visits.ts";
import { asApart, jointVisit, type Part, visitResult } from "./joint-visit.ts";
import { gradeOf, markerOf, type TargetAttempt, type VisitResult, visitKind } from "./markers.ts";
import { afterNeededReboot } from "./needed-reboot.ts";
import { type NodeCheck, unobservedCheck } from "./node-check.ts";
import { outputFilter, verdictAsRead } from "./node-verdict.ts";
import { copiesOfRun, unreportedCopies } from "./reported-copies.ts";
import { forgetRollbacks, rolledBackLate, settledVisit, undoneAlone } from "./rollback.ts";
import { errorSummary } from "./service-failures.ts";
import { withPayloads } from "./shipped-payloads.ts";
import { withUnitConflicts } from "./unit-conflicts.ts";

/** How long a look at a node is good enough to act on, milliseconds. */
const FRESH_MS = 60_000;

interface VisitsOptions {
  readonly state: DesiredState;
  readonly secrets: SecretValues;
  /** As it was when the run began: which machine each node was last. */
  readonly observedState: Pick<ObservedState, "states" | "reports" | "heartbeats">;
  readonly now: Date;
}

/** A visit of this run that applied a unit, for the waves after it to rest on. */
export interface Applied {
  readonly target: RolloutTarget;
  readonly attempt: TargetAttempt;
  /** As it still lies on the node. */
  readonly rollback: UnitRollback | null;
}

/**
 * All that a run reads of nodes and does to them (DESIGN §1). A look is always at the whole node, so that one answers for all
 * units; a visit is for one unit, and its second observation is the next look.
 */
export class Visits {
  readonly #state: DesiredState;
  readonly #secrets: SecretValues;
  readonly #nodes: ReadonlyMap<string, Node>;
  readonly #machines: Machines;
  readonly #key = new KeyTrial();
  readonly #commands = new Map<string, Promise<unknown>>();
  readonly #observedState: VisitsOptions["observedState"];
  readonly #statesBefore: ObservedState["states"];
  readonly #now: Date;
  readonly #checks = new Map<string, { readonly observation: NodeObservation; readonly at: number }>();
  /** Nodes that this run visits for what happened once, by unit: they are asked about it however long ago it was proved. */
  readonly #visited = new Map<string, ReadonlySet<string>>();
  /** By node: units that were applied there, and whose way back still lies there. */
  readonly #rollbacks = new Map<string, ReadonlySet<string>>();

  constructor({ state, secrets, observedState, now }: VisitsOptions) {
    this.#now = now;
    this.#observedState = observedState;
    this.#statesBefore = new Map(observedState.states);
    this.#state = state;
    this.#nodes = new Map(state.nodes.map((node) => [node.name, node]));
    this.#secrets = secrets;
    this.#machines = new Machines(state, observedState);
  }

  /** Reads nodes side by side, each in one round trip; those that were read a moment ago are not asked again. */
  async check(names: readonly string[], run: RunContext): Promise<readonly NodeCheck[]> {
    const stale = names.filter((name) => !this.#isFresh(name, run));
    await inParallel(stale, run.parallel, async (name) => {
      this.#keep(name, await observeNode(this.#work(name, null), run), run);
    });
    const others = this.#key.others(this.#nodes, this.#observedState, run.parallel);
    if (others.length > 0) await this.check(others, run);
    return names.map((name) => this.#checkNode(name, run));
  }

  /** The same, of nodes that are to be visited for this unit. */
  async lookFor(unit: Unit, names: readonly string[], run: RunContext): Promise<readonly NodeCheck[]> {
    if (!unit.repeats) {
      this.#visited.set(unit.id, new Set([...(this.#visited.get(unit.id) ?? []), ...names]));
      for (const name of names) {
        const check = this.#checks.get(name)?.observation;
        const wasAsked =
          check?.kind !== "observed" || check.observed.work.everyRole.some((one) => one.unit === unit.id);
        if (!wasAsked) this.#checks.delete(name);
      }
    }
    return this.check(names, run);
  }

  /** Nodes get what a unit's checks may name, before anything is decided by these. */
  async prepare(unit: Unit, names: readonly string[], run: RunContext): Promise<void> {
    if (unit.independent === true) return;
    await inParallel(names, run.parallel, async (name) => {
      const observed = this.#observedFor(unit, name);
      const again = observed === null ? null : await withPayloads(observed, run);
      if (observed === null || again === null || (again.kind === "observed" && again.observed === observed)) return;
      this.#keep(name, again.kind === "left" ? again : this.#whole(again.observed), run);
    });
  }

  /** How a node was left, without asking it again. */
  lastLook(name: string, run: RunContext): NodeCheck {
    return this.#checkNode(name, run);
  }

  /** Whether a visit for this unit would do something there, as the last look has it. */
  hasSteps(unit: Unit, target: RolloutTarget): boolean {
    const observed = this.#observedFor(unit, target.node, visitKind(unit, target, false));
    if (observed === null) return false;
    return observed.entries.length > 0 || observed.release.settled.length > 0 || isTakeover(observed);
  }

  /** Makes it so, or finds it so, and reads it back; or releases it. Never throws for what a node does. */
  async apply(unit: Unit, target: RolloutTarget, attempt: TargetAttempt, run: RunContext): Promise<VisitResult> {
    const [check] = await this.check([target.node], run);
    const found = this.#observedFor(unit, target.node, visitKind(unit, target, attempt.isCanary));
    const before = found === null ? null : expectingHealth(found, attempt.earlier, target.digest);
    if (check === undefined || before === null || check.outcome !== null)
      return {
        outcome: check?.outcome ?? unobservedCheck(target.node).outcome,
        marker: null,
        newReport: null,
        drift: [],
      };
    const whole = this.#checks.get(target.node)?.observation;
    const { earlier, othersFollow } = attempt;
    const unreported = unreportedCopies(before.facts, earlier);
    const alone = undoneAlone(unit, target.digest, before, earlier, run);
    if (alone !== null) {
      const ended = { unit, target, attempt, grade: "transition", after: before, outcome: alone, run } as const;
      const marker = OUTCOMES[alone.outcome].open ? null : markerOf(ended);
      return {
        outcome: alone,
        marker,
        newReport: check.newReport,
        saved: unreported,
        drift: [driftReport(before, run, { dryRun: false })],
      };
    }
    const policy = { unit, digest: target.digest, earlier };
    const visited = await convergeNode(before, run, (steps, facts) => [planRollback(steps, facts, policy)]);
    const isLeft = earlier?.digest === target.digest && earlier.result !== "converged";
    const converged = await afterNeededReboot(visited, unit, isLeft, run);
    const fought = unit.repeats
      ? converged
      : withUnitConflicts(
          converged,
          whole,
          (after) => this.#whole(after),
          (text) => run.secrets.redact(text),
        );
    const { outcome, after, rollbacks, isSilent } = await settledVisit(before, fought, unit, othersFollow, run);
    const [rollback = null] = rollbacks;
    // A node whose answer was lost may have been read again since.
    const saved = [
      ...unreported,
      ...(visited.saved ?? (after === null || !visited.acted ? [] : copiesOfRun(after.facts, run.runId))),
    ];
    this.#checks.delete(target.node);
    run.progress.event({ kind: "finished", node: target.node, outcome: outcome.outcome });
    const first = driftReport(before, run, { dryRun: false, stage: "before" });
    // What was read before it fell silent counts for the node's other units.
    if (after === null) {
      const holdsOthers = attempt.othersFollow && OUTCOMES[outcome.outcome].open;
      const end = holdsOthers ? withoutEnd(outcome, attempt.marker, before, { unit, target, run }) : null;
      return { outcome, marker: null, newReport: check.newReport, saved, drift: [first], ...end };
    }
    const last = this.#whole(after);
    if (!isSilent) this.#keep(target.node, last, run);
    const second = driftReport(after, run, { dryRun: false, stage: "after" });
    const grade = gradeOf(before, target, attempt);
    this.#keepRollback(unit, target.node, { outcome, rollback });
    const marker = OUTCOMES[outcome.outcome].open
      ? null
      : markerOf({ unit, target, attempt, grade, after, outcome, run });
    return {
      outcome,
      marker,
      newReport: newReport(last.observed, run.secrets),
      rollback,
      saved,
      drift: [first, second],
      isUnhealthy: after.entries.some(({ resource }) => isHealthCheck(resource.spec)),
    };
  }

  /** First applies of several units, in one round trip; how each ended. null: what one does may bear on another, and each takes a visit. */
  async carryOutTogether(
    parts: readonly Part[],
    name: string,
    run: RunContext,
  ): Promise<ReadonlyMap<Part, VisitResult> | null> {
    const [check] = await this.check([name], run);
    const met = this.#observed(name, new Set(parts.map(({ unit }) => ownerOf(unit.id))));
    if (check === undefined || met === null || check.outcome !== null) {
      const left = {
        outcome: check?.outcome ?? unobservedCheck(name).outcome,
        marker: null,
        newReport: null,
        drift: [],
      };
      return new Map(parts.map((part) => [part, left]));
    }
    const before = asApart(expectingHealth(met));
    if (before === null) return null;
    const { after, ends } = await jointVisit(before, parts, run);
    for (const { part, outcome } of ends)
      run.progress.event({ kind: "finished", node: name, outcome: outcome.outcome, unit: part.unit.id });
    this.#checks.delete(name);
    const last = after === null ? null : this.#whole(after);
    if (last !== null && !ends.some(({ isSilent }) => isSilent)) this.#keep(name, last, run);
    const whole = { before, newReport: last === null ? check.newReport : newReport(last.observed, run.secrets) };
    const done = new Map(ends.map((end) => [end.part, visitResult(end, whole, run)]));
    for (const [{ unit }, end] of done) this.#keepRollback(unit, name, end);
    return done;
  }

  /** Reads anew where a unit was applied: a service may die after its health wait. Gives only those that differ now. `alreadyRead`: for another unit, just now. */
  async differing(
    unit: Unit,
    applied: readonly Applied[],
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
    );
    const read = applied.map(async ({ target, attempt, rollback }, index): Promise<readonly VisitResult[]> => {
      const found = this.#observedFor(unit, target.node);
      if (checks[index]?.outcome !== null || found === null) return [];
      const now = verdictAsRead(found, run);
      if (now.outcome === "converged") return [];
      const died = { ...now, message: `it was applied, and failed soon after: ${now.message}` };
      const { outcome, after } = await rolledBackLate(died, found, { unit, rollback }, run);
      const last = after ?? found;
      const marker = markerOf({ unit, target, attempt, grade: "transition", after: last, outcome, run });
      const whole = this.#whole(last);
      this.#keep(target.node, whole, run);
      const drift = [driftReport(last, run, { dryRun: false, stage: "after" })];
      return [{ outcome, marker, newReport: newReport(whole.observed, run.secrets), drift }];
    });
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

  /** No change is running there, the role's health checks pass, and none of its services is down. */
  async isServing(name: string, role: string, run: RunContext): Promise<boolean> {
    await this.check([name], run);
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

  /** Runs a command that belongs to no resource, one at a time on each node. Returns why it failed. */
  runOn(name: string, what: string, text: string, run: RunContext): Promise<string | null> {
    const result = Promise.resolve(this.#commands.get(name)).then(async () => {
      this.#checks.delete(name);
      const [check] = await this.check([name], run);
      const observed = this.#observed(name, new Set());
      if (observed === null || check?.outcome) return check?.outcome?.message ?? "it could not be read";
      const done = await applySteps(
        observed,
        [{ role: what, resource: what, needs: [], operations: [{ do: "run-command", run: text, creates: null }] }],
        run,
      );
      if (done.kind === "failure") return done.message;
      this.#keep(name, this.#whole(done.after), run);
      const failed = done.results.find(({ state }) => state !== "done");
      return failed === undefined
        ? null
        : errorSummary([failed.detail], outputFilter(observed, run.secrets.redact)) || "it failed";
    });
    this.#commands.set(name, result);
    return result;
  }

  /** At the end of a run: nobody takes back what was applied. */
  async forgetRollbacks(run: RunContext): Promise<void> {
    await inParallel([...this.#rollbacks], run.parallel, async ([node, units]) => {
      this.#rollbacks.delete(node);
      await forgetRollbacks(this.#work(node, null).target, [...units], run);
    });
  }

  #keepRollback({ id }: Unit, node: string, { outcome, rollback }: Pick<VisitResult, "outcome" | "rollback">): void {
    if (outcome.outcome === "converged" && (rollback ?? null) !== null)
      this.#rollbacks.set(node, new Set([...(this.#rollbacks.get(node) ?? []), id]));
  }

  #isFresh(name: string, run: RunContext): boolean {
    const check = this.#checks.get(name);
    return check !== undefined && run.clock.now().getTime() - check.at <= FRESH_MS;
  }

  #keep(name: string, observation: NodeObservation, run: RunContext): void {
    this.#checks.set(name, { observation, at: run.clock.now().getTime() });
    this.#key.heard(name, observation.kind === "left" ? observation.outcome : null);
    if (observation.kind === "observed") this.#machines.seen(name, observation.observed.facts.identity.machineId);
  }

  #checkNode(name: string, run: RunContext): NodeCheck {
    const observation = this.#checks.get(name)?.observation;
    if (observation === undefined) return unobservedCheck(name);
    if (observation.kind === "left") return { ...unobservedCheck(name), outcome: observation.outcome };
    const { observed } = observation;
    const { machineId } = observed.facts.identity;
    const others = this.#machines.othersOf(name, run.transport);
    return {
      node: name,
      machineId,
      outcome: others.length > 0 ? duplicateMachine(name, others) : null,
      newReport: newReport(observed, run.secrets),
      drift: driftReport(observed, run, { dryRun: false, stage: "before" }),
    };
  }

  /** The last look, as it concerns one unit. */
  #observedFor(unit: Unit, name: string, visit: VisitKind | null = null): ObservedNode | null {
    return this.#observed(name, new Set([ownerOf(unit.id)]), visit);
  }

  #observed(name: string, only: ReadonlySet<string>, visit: VisitKind | null = null): ObservedNode | null {
    const observation = this.#checks.get(name)?.observation;
    if (observation?.kind !== "observed") return null;
    const { facts, startedAt, finishedAt } = observation.observed;
    const work = this.#work(name, only);
    return observedNode(visit === null ? work : workForVisit(work, visit), facts, startedAt, finishedAt);
  }

  /** What a look for one unit answered, as it concerns all. */
  #whole({ work, facts, startedAt, finishedAt }: ObservedNode): Extract<NodeObservation, { kind: "observed" }> {
    const observed = observedNode(this.#work(work.node.name, null), facts, startedAt, finishedAt);
    return { kind: "observed", observed };
  }

  /** `only`: of which roles steps may be taken; the node is asked about all of them in any case. */
  #work(name: string, only: ReadonlySet<string> | null): NodeWork {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} is not a node of this fleet`);
    const markers = this.#observedState.states.get(name)?.markers;
    const isAsked = (one: Assignment) => {
      if (this.#visited.get(one.unit)?.has(name)) return true;
      const proved = markers?.find(({ unit }) => unit === one.unit)?.proved ?? null;
      return proved?.digest !== one.digest || isStillRead(one, proved.at, this.#now);
    };
    const work = nodeWork(this.#state, node, only, this.#secrets, isAsked);
    return { ...work, letsGo: true, markers: this.#statesBefore.get(name)?.markers ?? [] };
  }
}
