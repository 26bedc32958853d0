import type { Node, Role } from "../../desired/desired-state.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { Drain } from "../../model/observed/drain.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { ownerOf, unitOfOwner } from "../../model/unit.ts";
import type { DrainedNode } from "../../plan/waves/availability.ts";
import { Availability } from "../../plan/waves/availability.ts";
import { hasFailedReboot } from "../../plan/waves/drain-record.ts";
import type { RoleVersions } from "../../plan/waves/role-versions.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";
import { isStoppedRole } from "../../units/role.ts";
import { loadDeployedFleet } from "../deployed/deployed-fleet.ts";
import { visitsForDeployedFleet } from "../deployed/deployed-visits.ts";
import type { Visits } from "../visit/visits.ts";
import { type FailedDrain, runDrainCommand } from "./drains.ts";
import type { DrainContext, DrainOwner, FinishedVisit } from "./rollout-run.ts";
/** What became of a node's drain for one role. */
export interface PutBack {
  readonly drained: DrainedNode;
  /** Why `in` failed, or null if the node is back in service. */
  readonly failure: FailedDrain | null;
  /** Why `in` failed on a host that no longer drains the node. That does not keep the node recorded as drained. */
  readonly ignored?: FailedDrain | undefined;
  /** Whether no later run tries again. */
  readonly isLast: boolean;
}

/**
 * Puts a drained node back in service for each role that is healthy on it, and returns those attempts. The node stays
 * recorded as drained for unhealthy roles, and for each load balancer where `in` failed or was skipped.
 */
export async function putBackNode(name: string, context: DrainContext): Promise<readonly PutBack[]> {
  const { recorder, run, state } = context;
  const node = state.nodes.find((candidate) => candidate.name === name);
  if (node === undefined) return [];

  const availability = new Availability(state, recorder.observedState, run.clock.now());
  const attempts: PutBack[] = [];
  const remaining = new Map<string, readonly Drain[]>();
  for (const drained of availability.drainsOf(node)) {
    const { role } = drained;
    const hasLeft = hasLeftRole(drained, availability.versions);
    const versions = hasLeft ? [] : versionsToTry(drained, availability.versions, context);
    if (versions.length === 0) {
      attempts.push(...withoutCommand(drained, hasLeft));
      remaining.set(role, []);
      continue;
    }

    if (drained.wasDown && context.owner.awaitsCatchUp(name)) continue;

    // A stopped role stays out without holding other nodes up. Its start drains the node again, and puts it back.
    const condition = await judgeRole(node, drained.servedRole, context);
    if (condition === "stopped") remaining.set(role, []);
    if (condition !== "healthy") continue;

    const { failed, failure, ignored, hasRun } = await runFirstThatWorks(
      versions,
      { node, drained, availability },
      context,
    );
    const isLast = !canBeCorrected(drained, availability.versions);
    if (hasRun) attempts.push({ drained, failure, ignored, isLast });

    remaining.set(role, isLast ? [] : remainingDrains(drained, { failed, failure }));
  }

  recordRemainingDrains(name, remaining, context);
  return attempts;
}

function remainingDrains(
  { node, role, idleHosts, formerNames }: DrainedNode,
  { failed, failure }: Pick<Attempt, "failed" | "failure">,
): readonly Drain[] {
  const hosts = [...failed, ...idleHosts].filter((host) => host !== node);
  const hasFailed = failure !== null;
  const isOver = !hasFailed && hosts.length === 0;
  return isOver
    ? []
    : [{ role, is_out: hasFailed, hosts: [...new Set(hosts)], has_failed: hasFailed, former_names: [...formerNames] }];
}

/** Replaces the drains of these roles in all markers of a node. */
function recordRemainingDrains(
  name: string,
  remaining: ReadonlyMap<string, readonly Drain[]>,
  { recorder }: DrainContext,
): void {
  for (const { drained = [], ...marker } of recorder.observedState.states.get(name)?.markers ?? []) {
    const left = drained.flatMap((drain) => remaining.get(drain.role) ?? drain);
    if (stableJson(left) !== stableJson(drained))
      recorder.mark(name, left.length === 0 ? marker : { ...marker, drained: left });
  }
}

/** A node that has released the role rightly stays out. */
function hasLeftRole({ node, role, servedRole }: DrainedNode, versions: RoleVersions): boolean {
  const isReleased = servedRole === role && versions.markerOf(role, node)?.result === "released";
  return isReleased && !versions.isOnlyForgotten(role, node);
}

function withoutCommand(drained: DrainedNode, hasLeft: boolean): readonly PutBack[] {
  const { node, role, isOut } = drained;
  if (!isOut || hasLeft) return [];

  const cause = { kind: "drain", direction: "in", role, host: node } as const;
  return [{ drained, failure: { message: `${node} is still out of service`, wasSent: false, cause }, isLast: true }];
}

/**
 * Returns the versions whose `in` may put the node back, starting with the one that took it out. That of a failed change
 * may need a file which the rollback has removed.
 */
function versionsToTry(
  { node, role, servedRole, markers }: DrainedNode,
  versions: RoleVersions,
  { owner }: DrainContext,
): readonly Role[] {
  const isDrainedByOwnChange = markers.some(({ unit }) => unit === unitOfOwner(role));
  const candidates = [
    isDrainedByOwnChange ? versions.attempted(role, node) : undefined,
    versions.running(role, node),
    versions.verified(role, node),
    versions.running(servedRole, node),
    owner.versionsAtStart.get(node)?.get(role),
  ].filter((version): version is Role => version?.drain !== undefined);

  const byDrain = new Map(candidates.map((version) => [stableJson(version.drain), version]));
  return [...byDrain.values()];
}

/** A role that no longer drains gets one attempt, because no commit could correct its `in`. */
function canBeCorrected({ node, servedRole }: DrainedNode, versions: RoleVersions): boolean {
  if (versions.markerOf(servedRole, node)?.result === "released") return false;
  return (versions.running(servedRole, node)?.drain ?? versions.attempted(servedRole, node)?.drain) !== undefined;
}

/** Returns the versions that can put the drained nodes back, by node and role. A change of this run may remove their `drain`. */
export function versionsOfDrainedNodes({ drainedNodes, versions }: Availability): DrainOwner["versionsAtStart"] {
  const drainingVersion = (role: string, node: string): Role | undefined =>
    [versions.running(role, node), versions.verified(role, node)].find((version) => version?.drain);

  const byNode = [...Map.groupBy(drainedNodes, ({ node }) => node)];
  return new Map(
    byNode.map(([node, own]) => [node, new Map(own.map(({ role }) => [role, drainingVersion(role, node)]))]),
  );
}

interface Attempt extends Pick<PutBack, "ignored"> {
  /** The hosts on which `in` failed, and the first failure. */
  readonly failed: readonly string[];
  readonly failure: FailedDrain | null;
  readonly hasRun: boolean;
}

interface PutBackTarget {
  readonly node: Node;
  readonly drained: DrainedNode;
  readonly availability: Availability;
}

/** Tries the `in` of each version until one works. If none does, it returns the first attempt. */
async function runFirstThatWorks(
  versions: readonly Role[],
  { node, drained, availability }: PutBackTarget,
  context: DrainContext,
): Promise<Attempt> {
  const recorded = drained.hosts.filter((host) => !drained.idleHosts.includes(host));
  let first: Attempt | undefined;
  for (const role of versions) {
    const declared = availability.hosts(role, node.name);
    const hosts = [...new Set([...declared, ...recorded])];
    const runIn = (name: string): Promise<readonly (FailedDrain | null)[]> =>
      Promise.all(hosts.map((host) => runDrainCommand({ role, host, node: { ...node, name } }, "in", context)));

    // A load balancer may have forgotten a former name, so only the present one decides.
    for (const name of drained.formerNames) await runIn(name);
    const results = await runIn(node.name);

    // A host that `drain.on` no longer selects is still told, but it must not keep the node out for good.
    const failures = results.map((result, index) => (index < declared.length ? result : null));
    const failure = failures.find((drain) => drain !== null) ?? null;
    const attempt = { failed: hosts.filter((_, index) => failures[index] !== null), failure, hasRun: drained.isOut };
    if (failure === null) return { ...attempt, ignored: results.find((result) => result !== null) };
    first ??= { ...attempt, hasRun: true };
  }
  return first ?? { failed: [], failure: null, hasRun: false };
}

/** A node that waits for a change is judged by the services and health checks of the version that it runs. */
async function judgeRole(
  node: Node,
  role: string,
  context: DrainContext,
): Promise<"healthy" | "unhealthy" | "stopped"> {
  const { state, recorder, visits, run } = context;
  const marker = recorder.markerOn(node.name, unitOfOwner(role));
  const declared = comparedAssignmentsOf(node, state).find(({ name }) => name === role);
  const isWaiting = marker?.proved && marker.proved.digest !== declared?.digest;

  const deployed = isWaiting ? await visitsOfDeployedVersion(node.name, marker, context) : null;
  const judge = deployed ?? visits;
  const isExact = hasFailedReboot(recorder.observedState, node.name);
  if (!(await judge.isServing(node.name, { role, marker, isExact }, run))) return "unhealthy";

  const observed = judge.checks.observed(node.name, new Set([role]));
  const isDeclaredStopped = observed?.work.roles.some((own) => own.name === role && isStoppedRole(own));
  const isStillRunning = observed?.entries.some(({ finding }) => finding.verb === "stop");
  return isDeclaredStopped && !isStillRunning ? "stopped" : "healthy";
}

async function visitsOfDeployedVersion(
  node: string,
  { unit, proved }: Marker,
  context: DrainContext,
): Promise<Visits | null> {
  const { state, commits, allPlans } = context;
  if (commits === undefined) return null;

  const plans = allPlans();
  const version = plans.find((plan) => plan.unit.id === unit)?.deployed.find((candidate) => candidate.node === node);
  const isWhollyVerified = version?.proof.digest === proved?.digest && version?.condition !== "partial";
  if (!isWhollyVerified) return null;

  const fleet = await loadDeployedFleet(state, plans, new Set([node]), commits);
  return fleet.loaded.some((other) => other.version === version) ? visitsForDeployedFleet(fleet, context) : null;
}

/**
 * Runs `in` for a node that has got a role back, because it was left drained when it released the role. A failure stops
 * nothing: a load balancer that takes its list of servers from the role does not know the node yet.
 */
export async function putBackReturnedNode(
  unit: string,
  name: string,
  context: DrainContext,
): Promise<readonly FinishedVisit[]> {
  const { state, recorder, run } = context;
  const availability = new Availability(state, recorder.observedState, run.clock.now());
  const node = state.nodes.find((candidate) => candidate.name === name);
  const role = availability.versions.running(ownerOf(unit), name);
  if (node === undefined || role?.drain === undefined) return [];

  const hosts = availability.hosts(role, name);
  const results = await Promise.all(hosts.map((host) => runDrainCommand({ role, host, node }, "in", context)));
  const failures = results.filter((failure) => failure !== null);
  return failures.map((failure) => {
    const message = `${failure.message}; check that the load balancer sends requests to ${name}`;
    return { unit, outcome: { node: name, outcome: "converged", message }, reports: [], isRepair: true };
  });
}

/** Reports an attempt. A success is listed under the node's role, and a failure under the unit that `blame` selects. */
export function putBackVisit(
  { drained, failure, ignored, isLast }: PutBack,
  blame: (units: readonly string[]) => string | undefined,
): FinishedVisit {
  const { node, servedRole, markers } = drained;
  const role = unitOfOwner(servedRole);
  if (failure === null) {
    const doubt = `that host no longer drains ${node}, so check that it is not left out of service there`;
    const message = ignored === undefined ? "put back in service" : `${ignored.message}; ${doubt}`;
    return { unit: role, outcome: { node, outcome: "converged", message }, reports: [], isRepair: true };
  }

  const unit = blame(markers.map((marker) => marker.unit)) ?? role;
  if (!isLast)
    return { unit, outcome: { node, outcome: "failed", message: failure.message, cause: failure.cause }, reports: [] };

  const message = `${failure.message}; ${role} no longer drains ${node}, so no run tries again: put it back by hand`;
  return {
    unit,
    outcome: { node, outcome: "not-converged", message, cause: failure.cause },
    reports: [],
    isRepair: true,
  };
}
