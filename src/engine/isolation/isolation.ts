import type { Baseline, ClosedAddress } from "../../model/node/baseline.ts";
import type { CrashWatch } from "../../model/node/crash-watch.ts";
import { mergeQueries, NO_QUERIES } from "../../model/node/node-query.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { ownerOf, parseUnit, unitOfOwner } from "../../model/unit.ts";
import { isSecretChange } from "../../observed/recorded-items.ts";
import { compareNode, type DriftEntry } from "../../plan/drift/drift.ts";
import { faultsNotedAs, planBaseline, REVOKES_ACCESS } from "../../plan/isolation/baseline-notes.ts";
import { earlierFaultsOf, faultsOf, faultsOfHalted } from "../../plan/isolation/faults.ts";
import { revokesAccess } from "../../plan/isolation/revokes-access.ts";
import type { DriftIgnoreMatcher } from "../../plan/status/ignored-drift.ts";
import { assetsOf } from "../../resources/assets.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { type DeclaredService, declaredServices, startedServices } from "../../resources/declared-services.ts";
import { resourceType } from "../../resources/index.ts";
import {
  baselineLossesQuery,
  readClosedAddresses,
  readHaltedServices,
  readStoppedProcesses,
  readStoredBaseline,
} from "../../shell/baseline/baseline.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { isIndependentAgent } from "../../units/unit-predicates.ts";
import { planListenerRecords } from "../node/closed-ports.ts";
import type { NodeWork } from "../node/node-work.ts";
import { type ObservedNode, observeNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { planCrashWatch, planSharedWatch } from "./crash-watch.ts";
import { type IsolationPolicy, isolationPolicyOf } from "./isolation-policy.ts";
import { findDeployedRoles, type Neighbors } from "./neighbors.ts";

export interface IsolatedVisit {
  readonly unit: Unit;
  /** The other units of a joint visit. */
  readonly others?: readonly Unit[];
  readonly digest: string;
  /** The result of the unit's previous visit to the node. */
  readonly earlier: Marker | undefined;
  readonly neighbors: Neighbors | undefined;
  /** The node with all of its units. */
  readonly whole: NodeWork;
  readonly ignores: DriftIgnoreMatcher;
  /** The ids of the health checks that only the witnesses judge. */
  readonly awaitingCure?: ReadonlySet<string> | undefined;
  /**
   * Whether the run has started something that services may be waiting for. It is missing if no crash may end the visit's
   * waits, as when several roles share them.
   */
  readonly followsStart?: boolean;
}

/** Knows what worked on a node before a visit, and finds what no longer does. It serves visits of every purpose. */
export class Isolation {
  /** The node before the visit. Requests that start from it store the baseline, and read what the comparison needs. */
  readonly before: ObservedNode;
  readonly baseline: Baseline;
  readonly unit: Unit;
  readonly revokesAccess: boolean;
  readonly #policy: IsolationPolicy;
  readonly #visit: IsolatedVisit;
  readonly #guarded: readonly Assignment[];
  readonly #tolerated: ReadonlySet<string>;
  /** The roles that need a secret's new value. */
  readonly #rotating: ReadonlySet<string>;

  /** The node is read again only if a waiting change drops something that the deployed version declares. */
  static async begin(before: ObservedNode, visit: IsolatedVisit, run: RunContext): Promise<Isolation> {
    const { unit, others = [], whole, neighbors } = visit;
    const { changesUnit, guardsParcels } = isolationPolicyOf(unit);
    const changed = [...[unit, ...others].map(({ id }) => id), ...(before.work.followed ?? [])];
    const own = new Set(changesUnit ? changed.map(ownerOf) : []);
    const { roles, queries } = await findDeployedRoles(before, whole, own, neighbors);

    const isGuarded = (assignment: Assignment): boolean => isKeptInPlace(assignment) && !own.has(assignment.name);
    const rest = guardsParcels ? whole.roles.filter(isGuarded) : [];
    const again =
      queries === null ? null : await observeNode({ ...before.work, queries }, run, before.facts.repository);
    return new Isolation(again?.kind === "observed" ? again.observed : before, [...roles, ...rest], visit, run);
  }

  private constructor(before: ObservedNode, guarded: readonly Assignment[], visit: IsolatedVisit, run: RunContext) {
    const { unit, digest, earlier } = visit;
    const { work, facts, startedAt } = before;
    this.unit = unit;
    this.#policy = isolationPolicyOf(unit);
    this.#visit = visit;
    this.#guarded = guarded;

    const found = this.compare(before);
    this.#rotating = new Set(found.flatMap(({ role, item }) => (isSecretChange(item) ? role.name : [])));

    const faults = found.map((entry) => ({ entry, faults: earlierFaultsOf(entry, facts) }));
    const { baselineName: name, answersForBoot, changesUnit } = this.#policy;
    const { bootId } = facts.identity;
    const attempt = { digest, earlier, runId: run.runId, bootId, startedAt, answersForBoot };

    const revokes = changesUnit && before.entries.some(revokesAccess);
    const unrelated = found.flatMap((entry) => (this.#isVerifiedSince(entry) ? earlierFaultsOf(entry, facts) : []));
    const notes = planBaseline(faults, readStoredBaseline(name, facts), { ...attempt, revokes, unrelated });
    this.revokesAccess = notes.notes.includes(REVOKES_ACCESS);
    const listeners = this.#policy.restartsServices ? planListenerRecords(before) : [];
    this.baseline = { ...notes, name, listsAddresses: answersForBoot, listeners };
    this.#tolerated = faultsNotedAs("tolerated", notes);

    const queries = mergeQueries([work.queries, { ...NO_QUERIES, probes: [baselineLossesQuery(name)] }]);
    const watch = this.#planWatch(before);
    const isolated = { ...work, queries, baseline: this.baseline, ...(watch && { crashWatch: watch }) };
    this.before = work.node.os === "linux" ? { ...before, work: isolated } : before;
  }

  #planWatch(before: ObservedNode): CrashWatch | null {
    const { unit, others, followsStart } = this.#visit;
    if (others !== undefined) return isIndependentAgent(unit) ? null : planSharedWatch(before);
    return followsStart === undefined ? null : planCrashWatch(before, this.#servicesAtStake(), followsStart);
  }

  /** Returns the services of other roles that the visit would be blamed for. */
  #servicesAtStake(): readonly DeclaredService[] {
    const { whole, ignores } = this.#visit;
    const roles = this.guarded.filter((role) => !this.isDue({ role }));
    const isJudged = ({ spec }: DeclaredResource): boolean =>
      ignores(whole.node.name, { resource: { type: spec.type, id: spec.id } }) === undefined;
    return roles.flatMap(({ resources }) => startedServices({ resources: resources.filter(isJudged) }));
  }

  /** Returns whether the resource's role was verified after the unit's previous visit, as it is by a rollback. */
  #isVerifiedSince({ role }: DriftEntry): boolean {
    const { neighbors, earlier } = this.#visit;
    const proof = neighbors?.markers().find(({ unit }) => unit === unitOfOwner(role.name))?.proved;
    return Date.parse(proof?.at ?? "") > Date.parse(earlier?.at ?? "");
  }

  /** The units that the visit answers for. A role that has got its new version meanwhile was judged by its own visit. */
  get guarded(): readonly Assignment[] {
    const markers = this.#visit.neighbors?.markers() ?? [];
    const isReplaced = ({ unit, digest }: Assignment): boolean =>
      markers.some((marker) => marker.unit === unit && (marker.proved?.digest ?? digest) !== digest);
    return this.#guarded.filter((role) => !isReplaced(role));
  }

  /**
   * Compares the node with the guarded units. Each resource is judged by itself, without the restarts that others cause,
   * and no finding delivers a secret's new value.
   */
  compare({ work, facts, finishedAt }: ObservedNode): readonly DriftEntry[] {
    const { guarded } = this;
    const earlier = guarded.filter((role) => !this.#visit.whole.roles.includes(role));
    const compared = {
      host: work.node.name,
      facts,
      at: finishedAt,
      everyRole: [...work.everyRole, ...earlier],
      appliedRoles: new Set(guarded.map(({ name }) => name)),
    };

    const observing = guarded.map((role) => ({ ...role, mode: "observe", isPinned: true }) as const);
    const byName = new Map(guarded.map((role) => [role.name, role]));
    return compareNode(observing, compared)
      .entries.filter((entry) => this.#isJudged(entry))
      .map((entry) => ({ ...entry, role: byName.get(entry.role.name) ?? entry.role }));
  }

  /** The visit of a role does not run the slow checks of others until it is confirmed. */
  #isJudged({ resource, item }: DriftEntry): boolean {
    const { whole, ignores, awaitingCure } = this.#visit;
    if (awaitingCure?.has(resource.spec.id)) return false;
    if (this.#policy.appliesRole && resourceType(resource.spec.type).sideEffects?.areUnknown) return false;
    return ignores(whole.node.name, item) === undefined;
  }

  /** Returns the resources that have a fault which they did not have before, and which no one else has caused. */
  findBroken(after: ObservedNode): readonly DriftEntry[] {
    const { facts } = after;
    const entries = this.compare(after);
    const halted = readHaltedServices(this.baseline, facts);
    const excused = new Set([...this.#tolerated, ...faultsOfHalted(entries, halted, facts)]);
    return entries.filter(
      (entry) => this.#policy.faultsOf(entry, facts).some((fault) => !excused.has(fault)) && !this.#isPlanned(entry),
    );
  }

  /** Returns the resources that a killed attempt at another version has broken. */
  findOrphaned(after: ObservedNode): readonly DriftEntry[] {
    const orphaned = faultsNotedAs("orphaned", this.baseline);
    if (orphaned.size === 0) return [];
    return this.compare(after).filter((entry) => faultsOf(entry, after.facts).some((fault) => orphaned.has(fault)));
  }

  /** Returns whether the resource moves to the visited role, or is removed by it, as the plan has shown. */
  #isPlanned({ role, resource }: DriftEntry): boolean {
    if (!this.#policy.appliesRole || this.#visit.whole.roles.some((assignment) => assignment === role)) return false;
    const assets = assetsOf(resource);
    const declares = ({ resources }: Assignment): boolean =>
      resources.some((resource) => assetsOf(resource).some((asset) => assets.includes(asset)));
    const { roles, everyRole } = this.before.work;
    return (
      roles.some(declares) && !everyRole.some((assignment) => assignment.name === role.name && declares(assignment))
    );
  }

  /** Returns whether this run still applies a change of the resource's role. Without a planner, any waiting change may be due. */
  isDue({ role }: Pick<DriftEntry, "role">): boolean {
    const { neighbors, whole } = this.#visit;
    if (!this.#policy.appliesRole) return false;
    const waits = !whole.roles.some((assignment) => assignment === role) || this.#rotating.has(role.name);
    return waits && (neighbors?.isDue(unitOfOwner(role.name)) ?? true);
  }

  /** Returns whether the resource's role still declares it on main. */
  isStillDeclared({ role, resource }: DriftEntry): boolean {
    const main = this.#visit.whole.roles.find(({ name }) => name === role.name);
    return main?.resources.some(({ spec }) => spec.id === resource.spec.id) === true;
  }

  /** Returns the addresses that the guarded services, or their parts, no longer listen on. */
  findClosedAddresses({ work, facts }: ObservedNode): readonly ClosedAddress[] {
    if (!this.baseline.listsAddresses || !this.#isStored(facts)) return [];
    const isJudged = ({ spec }: Assignment["resources"][number]): boolean =>
      this.#visit.ignores(work.node.name, { resource: { type: spec.type, id: spec.id } }) === undefined;
    const resources = this.guarded.flatMap((role) => role.resources.filter(isJudged));
    const keys = startedServices({ resources }).map(({ key }) => key);
    const units = unitNames(keys, facts);
    return readClosedAddresses(this.baseline.name, facts).filter(({ unit }) => units.has(unit));
  }

  /** Names the services and containers that have stopped although no unit declares or removes them, and the closed addresses. */
  findStopped({ work, facts }: ObservedNode): readonly string[] {
    const { name } = this.baseline;
    if (!this.#isStored(facts)) return [];

    const removed = this.before.entries.flatMap(({ resource, finding }) => (finding.verb === "noop" ? [] : resource));
    const services = [...work.roles, ...this.#guarded, { resources: removed }].flatMap(declaredServices);
    const keys = services.map(({ key }) => key);
    const units = new Set([...unitNames(keys, this.before.facts), ...unitNames(keys, facts)]);

    const processes = readStoppedProcesses(name, facts);
    const stopped = (this.#policy.hasOwnRules ? [] : processes).filter(
      (process) => !units.has(process.name) && !services.some(({ stack }) => stack?.name === process.stack),
    );
    const closed = readClosedAddresses(name, facts).filter(
      ({ unit, isAssigned }) => !(units.has(unit) && isAssigned) && !processes.some((process) => process.name === unit),
    );
    return [...stopped.map((process) => process.name), ...closed.map(({ unit, address }) => `${unit} on ${address}`)];
  }

  /** The node still has an older baseline if no request of this visit has run. */
  #isStored(facts: ObservedNode["facts"]): boolean {
    return readStoredBaseline(this.baseline.name, facts)?.id === this.baseline.id;
  }
}

/**
 * Agents and upgraded services must stay as they are. What a finished command or patch verified may end for any reason,
 * such as new data, so it is no evidence against a later change.
 */
function isKeptInPlace({ unit, resources }: Assignment): boolean {
  const kind = parseUnit(unit)?.kind;
  return (
    kind === "agent" || (kind === "parcel" && resources.some(({ spec }) => resourceType(spec.type).parcel?.profile))
  );
}

/** Adds the real names of aliases, and the parts of units that group others. */
function unitNames(keys: readonly string[], { units }: ObservedNode["facts"]): ReadonlySet<string> {
  return new Set(keys.flatMap((key) => [key, units.get(key)?.id ?? key, ...(units.get(key)?.parts ?? [])]));
}
