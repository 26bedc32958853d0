import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { once } from "../../kit/cached.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { RepositoryAnswer } from "../../model/data/snapshot.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import { mergeQueries, NO_QUERIES } from "../../model/node/node-query.ts";
import { ownerOf } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { STORED_ATTEMPTS } from "../../plan/drift/stored-attempts.ts";
import { driftIgnoreMatcher } from "../../plan/status/ignored-drift.ts";
import { withUpgradePaths } from "../../plan/upgrades/recorded-paths.ts";
import type { VisitOptions } from "../../resources/capabilities/parcel.ts";
import type { SecretValues } from "../../resources/contract.ts";
import { STORED_BASELINES } from "../../shell/baseline/baseline.ts";
import { RELEASE_RECORDS } from "../../shell/release-record.ts";
import { KEPT_VALIDATIONS } from "../../shell/services/kept-validations.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { comparedAssignmentsOf, isWithinRecheckPeriod } from "../../units/index.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { type IsolatedVisit, Isolation } from "../isolation/isolation.ts";
import { needsRepositoryAnswer, withKnownAnswer } from "../node/ask-repository.ts";
import { MachineIdIndex } from "../node/machine-ids.ts";
import { buildNodeReport } from "../node/node-report.ts";
import { type NodeWork, narrowToRoles, nodeWork, workForVisit } from "../node/node-work.ts";
import { duplicateMachineOutcome } from "../node/observe-fleet.ts";
import {
  compareWithFacts,
  driftReport,
  type NodeObservation,
  type ObservedNode,
  observeNode,
} from "../node/observe-node.ts";
import { LoginTracker } from "../node/refused-key.ts";
import type { RunContext } from "../node/run-context.ts";
import { uncheckedRoles, withRemainingChecks, withSlowChecksOf } from "../node/slow-checks.ts";
import { type NodeCheckResult, uncontactedNodeCheck } from "./node-check.ts";

/** How long a check of a node is recent enough to act on, in milliseconds. */
const FRESH_MS = 60_000;

export interface CheckedFleet {
  readonly state: DesiredState;
  readonly secrets: SecretValues;
  /** Observed state at the start of the run, which tells which machine each node was. */
  readonly observedState: Pick<ObservedState, "states" | "reports" | "heartbeats">;
  readonly now: Date;
}

/**
 * Performs a run's reads of nodes, and caches the latest one of each. A check reads the whole node, so it serves every
 * unit.
 *
 * Slow checks are the exception. All of them run in the first check of a node and once after each change. In between,
 * a read runs only those of the roles that it serves. No result is ever carried over from an earlier read.
 */
export class CheckCache {
  #state: DesiredState;
  readonly secrets: SecretValues;
  readonly #nodes: ReadonlyMap<string, Node>;
  readonly #machines: MachineIdIndex;
  readonly #loginTracker = new LoginTracker();
  readonly #observedState: CheckedFleet["observedState"];
  readonly #statesBefore: ObservedState["states"];
  readonly now: Date;
  /** The ids of each node's health checks that are expected to fail until another role has followed. Only witnesses judge them. */
  awaitingCure: ReadonlyMap<string, ReadonlySet<string>> = new Map();
  /** The nodes that have answered a check in this run. */
  readonly #answered = new Set<string>();
  readonly #checks = new Map<string, { readonly observation: NodeObservation; readonly at: number }>();
  /**
   * The nodes that this run visits for each one-time unit. They are queried about that unit however long ago it was
   * verified.
   */
  readonly #visited = new Map<string, ReadonlySet<string>>();
  /** A repository is asked once, so that its answer cannot change during a visit. */
  readonly #repositories = new Map<string, RepositoryAnswer>();
  readonly #assignments = new Map<string, readonly Assignment[]>();
  /** Building a node's work binds and queries every resource, so it is reused while it covers the same units. */
  readonly #works = new Map<string, { readonly asked: string; readonly work: NodeWork }>();

  constructor({ state, secrets, observedState, now }: CheckedFleet) {
    this.now = now;
    this.#observedState = observedState;
    this.#statesBefore = new Map(observedState.states);
    this.#state = state;
    this.#nodes = new Map(state.nodes.map((node) => [node.name, node]));
    this.secrets = secrets;
    this.#machines = new MachineIdIndex(state, observedState);
  }

  /**
   * Compares each node with the upgrade that is next on its path now. Returns the nodes whose latest check was made for
   * another one, and has been discarded.
   */
  followUpgradePaths(observedState: ObservedState): readonly string[] {
    const before = this.#state;
    const state = withUpgradePaths(this.#state, observedState);
    if (state === before) return [];

    this.#state = state;
    this.#assignments.clear();
    this.#works.clear();

    const keyOf = ({ upgradePaths }: DesiredState, name: string): string =>
      JSON.stringify(
        (upgradePaths?.nodes.get(name) ?? []).flatMap(({ steps, previous, install }) =>
          [steps[0], previous, install].filter(Boolean),
        ),
      );

    const moved = [...this.#checks].flatMap(([name, { observation }]) =>
      observation.kind === "observed" && keyOf(before, name) !== keyOf(state, name) ? name : [],
    );
    this.forget(moved);
    return moved;
  }

  /** Discards the latest checks of nodes that something else has changed since. */
  forget(names: readonly string[]): void {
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
  ): Promise<readonly NodeCheckResult[]> {
    const stale = names.filter((name) => !this.#isFresh(name, run, roles));
    await inParallel(stale, run.parallel, async (name) => {
      const whole = this.#work(name, null);
      const work = withSlowChecksOf(whole, this.#answered.has(name) ? roles : null);
      const read = await observeNode(work, run, this.#repositories.get(name));
      this.store(name, read.kind === "left" ? read : { ...read, observed: { ...read.observed, work: whole } }, run);
    });

    const others = this.#loginTracker.others(this.#nodes, this.#observedState, run.parallel);
    if (others.length > 0) await this.check(others, run);
    return names.map((name) => this.latest(name, run));
  }

  /** Checks nodes that are about to be visited for `unit`, and makes sure that the check covers that unit. */
  async checkForUnit(unit: Unit, names: readonly string[], run: RunContext): Promise<readonly NodeCheckResult[]> {
    if (isParcel(unit)) {
      this.#visited.set(unit.id, new Set([...(this.#visited.get(unit.id) ?? []), ...names]));
      for (const name of names) {
        const check = this.#checks.get(name)?.observation;
        const wasAsked =
          check?.kind !== "observed" || check.observed.work.everyRole.some((assignment) => assignment.unit === unit.id);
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
      const observation = this.forAllUnits(await this.withRemainingChecks(check.observation.observed, run));
      this.#checks.set(name, { ...check, observation });
    });
  }

  /** Returns the latest observation of a node, compared with all of its units. */
  observation(name: string): NodeObservation | undefined {
    return this.#checks.get(name)?.observation;
  }

  /** Keeps an observation that was made for some units as the node's latest check. */
  keep(observed: ObservedNode, run: RunContext): void {
    this.store(observed.work.node.name, this.forAllUnits(observed), run);
  }

  /** Keeps another cache's observation, if a check would ask the node the same. */
  reuse(observed: ObservedNode, run: RunContext): void {
    const { queries } = this.#work(observed.work.node.name, null);
    if (stableJson(queries) === stableJson(observed.work.queries)) this.keep(observed, run);
  }

  /** Notes what works on a node before a visit. */
  isolate(before: ObservedNode, visit: Omit<IsolatedVisit, "whole" | "ignores">, run: RunContext): Promise<Isolation> {
    const ignores = driftIgnoreMatcher(this.#state.fleet.drift.ignore, this.now);
    return Isolation.begin(before, { ...visit, whole: this.#work(before.work.node.name, null), ignores }, run);
  }

  targetOf(name: string): NodeTarget {
    return this.#work(name, null).target;
  }

  #isFresh(name: string, run: RunContext, roles: ReadonlySet<string> | null): boolean {
    const check = this.#checks.get(name);
    if (check === undefined || run.clock.now().getTime() - check.at > FRESH_MS) return false;
    const { observation } = check;
    if (observation.kind === "left") return true;

    const { observed } = observation;
    const lacksChecks = [...uncheckedRoles(observed)].some((role) => roles?.has(role) ?? true);
    return !lacksChecks && !needsRepositoryAnswer(observed.work, observed.facts);
  }

  async withRemainingChecks(observed: ObservedNode, run: RunContext): Promise<ObservedNode> {
    if (uncheckedRoles(observed).size === 0) return observed;
    return withRemainingChecks(observed, this.#work(observed.work.node.name, null), run);
  }

  store(name: string, observation: NodeObservation, run: RunContext): void {
    this.#checks.set(name, { observation, at: run.clock.now().getTime() });
    this.#loginTracker.heard(name, observation.kind === "left" ? observation.outcome : null);
    if (observation.kind === "left") return;
    const { repository } = observation.observed.facts;
    if (repository !== undefined) this.#repositories.set(name, repository);
    this.#answered.add(name);
    this.#machines.seen(name, observation.observed.facts.identity.machineId);
  }

  /** Returns the latest check of a node without contacting it. */
  latest(name: string, run: RunContext): NodeCheckResult {
    const observation = this.#checks.get(name)?.observation;
    if (observation === undefined) return uncontactedNodeCheck(name);
    if (observation.kind === "left") return { ...uncontactedNodeCheck(name), outcome: observation.outcome };

    const { observed } = observation;
    const { machineId } = observed.facts.identity;
    const others = this.#machines.othersOf(name, run.transport);

    // Each report covers all roles of the node, and most callers read neither.
    const newReport = once(() => buildNodeReport(observed, run.secrets));
    const drift = once(() => driftReport(observed, run, { dryRun: false, stage: "before" }));
    return {
      node: name,
      machineId,
      outcome: others.length > 0 ? duplicateMachineOutcome(name, others) : null,
      get newReport() {
        return newReport();
      },
      get drift() {
        return drift();
      },
    };
  }

  /** Returns the latest observation of a node, compared with one unit only. */
  observedFor(unit: Unit, name: string, visit: VisitOptions | null = null): ObservedNode | null {
    const observed = this.observed(name, new Set([ownerOf(unit.id)]), visit);
    return observed && { ...observed, work: withSlowChecksOf(observed.work, rolesToCheck(unit)) };
  }

  /** Returns the latest observation of a node, compared with these roles only. */
  observed(name: string, only: ReadonlySet<string>, visit: VisitOptions | null = null): ObservedNode | null {
    const observation = this.#checks.get(name)?.observation;
    if (observation?.kind !== "observed") return null;
    const { facts, startedAt, finishedAt } = observation.observed;
    const work = this.#work(name, only);
    return compareWithFacts(visit === null ? work : workForVisit(work, visit), facts, startedAt, finishedAt);
  }

  /** Compares an observation that was made for one unit with all of the node's units. */
  forAllUnits({ work, facts, startedAt, finishedAt }: ObservedNode): Extract<NodeObservation, { kind: "observed" }> {
    const answered = withKnownAnswer(facts, this.#repositories.get(work.node.name));
    const observed = compareWithFacts(this.#work(work.node.name, null), answered, startedAt, finishedAt);
    return { kind: "observed", observed };
  }

  /**
   * Describes the work on a node. Steps are limited to the roles in `only`, but the node is always queried about all of
   * them.
   */
  #work(name: string, only: ReadonlySet<string> | null): NodeWork {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} is not a node of this fleet`);

    const proofs = new Map(this.#observedState.states.get(name)?.markers.map(({ unit, proved }) => [unit, proved]));
    const isAsked = (assignment: Assignment) => {
      if (this.#visited.get(assignment.unit)?.has(name)) return true;
      const proved = proofs.get(assignment.unit) ?? null;
      return proved?.digest !== assignment.digest || isWithinRecheckPeriod(assignment, proved.at, this.now);
    };

    const assignments = this.#assignments.get(name) ?? comparedAssignmentsOf(node, this.#state);
    this.#assignments.set(name, assignments);

    const asked = assignments.map(isAsked).join();
    const last = this.#works.get(name);
    const whole = last?.asked === asked ? last.work : this.#wholeWork(node, isAsked);
    this.#works.set(name, { asked, work: whole });
    return only === null ? whole : narrowToRoles(whole, only);
  }

  #wholeWork(node: Node, isAsked: (assignment: Assignment) => boolean): NodeWork {
    const work = nodeWork(this.#state, node, null, this.secrets, isAsked);
    const queries = mergeQueries([
      work.queries,
      { ...NO_QUERIES, probes: [RELEASE_RECORDS, STORED_ATTEMPTS, STORED_BASELINES, KEPT_VALIDATIONS] },
    ]);
    return { ...work, queries, releasesDroppedRoles: true, markers: this.#statesBefore.get(node.name)?.markers ?? [] };
  }
}

/** Returns the roles whose slow checks a visit needs. A one-time unit needs all, because it fails if it breaks another. */
export function rolesToCheck(...units: readonly Unit[]): ReadonlySet<string> | null {
  return units.some(isParcel) ? null : new Set(units.map(({ id }) => ownerOf(id)));
}
