import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { ownerOf } from "../../model/unit.ts";
import { resourcesAfterCheckpoint } from "../../plan/drift/checkpoint.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { planSteps } from "../../plan/drift/steps.ts";
import { isStoppingError } from "../../plan/drift/stops.ts";
import { storedAttempts } from "../../plan/drift/stored-attempts.ts";
import { revokesAccess } from "../../plan/isolation/revokes-access.ts";
import { assetsOf } from "../../resources/assets.ts";
import { isStack } from "../../resources/compose/find-stack.ts";
import { isFirstStart } from "../../resources/compose/release/stack-actions.ts";
import { plansToKeepContainers } from "../../resources/compose/release/takeover-question.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import { resourceType } from "../../resources/index.ts";
import type { Assignment } from "../../units/contract.ts";
import { withSharedHealthExpectation } from "../node/health-expectation.ts";
import { affectedRoles } from "../node/node-work.ts";
import { compareWithFacts, type ObservedNode } from "../node/observe-node.ts";
import type { CheckCache } from "./check-cache.ts";
import type { JointVisitPart } from "./joint-visit.ts";

/**
 * Operations without side effects. Packages and commands are excluded because they may change what another unit manages
 * or rolls back.
 */
const PLAIN: ReadonlySet<string> = new Set([
  ...["write-file", "make-directory", "make-parent", "note-pending", "clear-pending"],
  ...["reload-daemon", "enable-unit", "start-unit", "restart-unit"],
]);

const MAX_VISIT_MS = 24 * 3_600_000;

/** The units that share a visit, and the node compared with them. */
interface JointGroup {
  readonly first: JointVisitPart;
  readonly parts: readonly JointVisitPart[];
  readonly before: ObservedNode;
}

/**
 * Selects the first of these units that can share a visit, by the node's latest check. Returns null if those are fewer
 * than two. `kept` names the stacks whose takeover replaces no container.
 */
export function selectJointGroup(
  parts: readonly JointVisitPart[],
  node: string,
  checks: CheckCache,
  kept: ReadonlySet<string>,
): JointGroup | null {
  const [first] = parts;
  if (first === undefined || parts.length < 2) return null;
  // The first two often decide, and are much cheaper to compare than all.
  if (parts.length > 2 && selectJointGroup(parts.slice(0, 2), node, checks, kept) === null) return null;

  const observed = observeInOrder(parts, node, checks);
  if (observed === null) return null;

  const interrupted = parts.findIndex(
    ({ unit, attempt }) => attempt.earlier?.result === "begun" && storedAttempts(observed.facts, unit.id).length > 0,
  );
  const count = interrupted === -1 ? countIndependentUnits(observed, kept) : interrupted;
  if (count < parts.length) return selectJointGroup(parts.slice(0, count), node, checks, kept);

  const changes = parts.map(({ attempt, target }) => ({ earlier: attempt.earlier, digest: target.digest }));
  return { first, parts, before: asJointVisit(withSharedHealthExpectation(observed, changes), kept) };
}

/** The node's file may list its roles in another order than the run has. */
function observeInOrder(parts: readonly JointVisitPart[], node: string, checks: CheckCache): ObservedNode | null {
  const names = parts.map(({ unit }) => ownerOf(unit.id));
  const observed = checks.observed(node, new Set(names));
  if (observed === null) return null;

  const { work, facts, startedAt, finishedAt } = observed;
  const roles = work.roles.toSorted((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
  const isInOrder = roles.every((role, index) => role === work.roles[index]);
  return isInOrder ? observed : compareWithFacts({ ...work, roles }, facts, startedAt, finishedAt);
}

/** Returns how many of the observed units, counted from the first, cannot affect each other. */
function countIndependentUnits(observed: ObservedNode, kept: ReadonlySet<string>): number {
  const { entries, work } = observed;
  const revoking = entries.filter(revokesAccess).map(({ role }) => role.name);
  const affecting = work.roles.every(({ independent }) => independent === true)
    ? []
    : listAffectingRoles(observed, kept);

  // A step in a role that is not applied, such as a restart, may be caused by any of them.
  const places = [...revoking, ...affecting].map((name) => work.roles.findIndex((role) => role.name === name));
  return Math.max(0, Math.min(work.roles.length, ...places));
}

/** Lists the roles that have side effects, or whose steps depend on what an earlier one of them does. */
function listAffectingRoles(observed: ObservedNode, kept: ReadonlySet<string>): readonly string[] {
  const { entries, facts, work } = observed;
  const harmless = listHarmlessStacks(observed, kept);
  const units = new Map(work.roles.map((role) => [role.name, unitsOf(role)]));

  const isIndependent = (step: Step): boolean => {
    const { role, resource, needs, operations, confirm } = step;
    const own = units.get(role);
    if (own === undefined || confirm === true || needs.some((name) => name !== role && units.has(name))) return false;

    const isHarmless = harmless.some((entry) => entry.role.name === role && entry.resource.spec.id === resource);
    return isHarmless || operations.every((operation) => isPlain(operation, own));
  };
  const steps = planSteps(entries, affectedRoles(work), facts).steps.filter((step) => !isIndependent(step));

  // An earlier role may bring what a blocked one lacks.
  const blocked = entries.filter(isStoppingError).map(({ role }) => role.name);
  const deferred = harmless.length === 0 ? [] : resourcesAfterCheckpoint(entries, work.roles);
  return [...[...steps, ...deferred].map(({ role }) => role), ...blocked, ...listSharingRoles(observed)];
}

/** Lists the changes of stacks that take no container down: first starts, and takeovers that keep all. */
function listHarmlessStacks({ entries, facts }: ObservedNode, kept: ReadonlySet<string>): readonly DriftEntry[] {
  return entries.filter(({ resource, finding }) => {
    if (!isStack(resource)) return false;

    const { spec } = resource;
    return isFirstStart(spec, finding, facts) || (kept.has(spec.name) && plansToKeepContainers(spec, finding, facts));
  });
}

/** Returns whether an operation has no side effects, and touches only its role's own `units` and stacks. */
function isPlain(operation: NodeOperation, units: ReadonlySet<string>): boolean {
  const isOwn = !("unit" in operation) || units.has(unitKey(operation.unit));
  return isOwn && PLAIN.has(operation.do === "own" ? operation.name : operation.do);
}

function unitsOf(role: Assignment): ReadonlySet<string> {
  const queried = role.resources.flatMap(({ spec }) => resourceType(spec.type).queries(spec).units.map(unitKey));
  return new Set([...queried, ...declaredServices(role).map(({ key }) => key)]);
}

/** Lists the roles that declare something which an earlier one declares too, unless the node has it already. */
function listSharingRoles({ entries, work }: ObservedNode): readonly string[] {
  const changing = new Set(entries.flatMap(({ resource }) => assetsOf(resource)));
  const declared = new Set<string>();

  const sharing: string[] = [];
  for (const { name, resources } of work.roles) {
    const own = resources.flatMap(assetsOf).filter((asset) => changing.has(asset));
    if (own.some((asset) => declared.has(asset))) sharing.push(name);
    for (const asset of own) declared.add(asset);
  }
  return sharing;
}

/**
 * Prepares the node for one visit of independent units. Their steps are interleaved, unless they have stacks. Those go
 * one after the other, because one may need another without saying so, and each has the time of a whole visit.
 */
function asJointVisit(observed: ObservedNode, kept: ReadonlySet<string>): ObservedNode {
  const { work, facts, startedAt, finishedAt } = observed;
  if (work.roles.every(({ independent }) => independent === true)) return observed;

  if (listHarmlessStacks(observed, kept).length > 0) {
    const single = work.target.visitTimeoutMs;
    const visitTimeoutMs = Math.max(single, Math.min(single * work.roles.length, MAX_VISIT_MS));
    return { ...observed, work: { ...work, target: { ...work.target, visitTimeoutMs } } };
  }

  const roles = work.roles.map((role) => ({ ...role, independent: true as const }));
  return compareWithFacts({ ...work, roles }, facts, startedAt, finishedAt);
}
