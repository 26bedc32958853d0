import type { DesiredState, IgnoredDrift, Node } from "../../desired/desired-state.ts";
import type { Baseline } from "../../model/node/baseline.ts";
import type { CrashWatch } from "../../model/node/crash-watch.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import type { HealthWait } from "../../model/node/node-operation.ts";
import { mergeQueries, NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { EarlierSecrets } from "../../model/secret/earlier-secrets.ts";
import { historyQueries } from "../../plan/drift/secret-history.ts";
import { accessFileQueries, isAccessPath } from "../../plan/leftovers/access-files.ts";
import type { VisitOptions } from "../../resources/capabilities/parcel.ts";
import { listenerQueries } from "../../resources/closed-ports.ts";
import type { DeclaredResource, ResourceBinding, SecretValues } from "../../resources/contract.ts";
import { isServiceType } from "../../resources/declared-services.ts";
import { requirementQueries } from "../../resources/in-force/find-unmet.ts";
import { resourceType } from "../../resources/index.ts";
import { bindResource, secretRefsOf } from "../../resources/marked-secrets.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { ApplicableUnit, Assignment, BoundAssignment } from "../../units/contract.ts";
import { comparedAssignmentsOf, comparedDeclarationsOf } from "../../units/index.ts";
import { withDataContext } from "../../units/node-data.ts";
import { listSecretUsers } from "../../units/secret-users.ts";
import { versionChecks } from "../../units/services.ts";

/** A node and its desired configuration, with everything a run needs to check or change it. */
export interface NodeWork {
  readonly node: Node;
  readonly target: NodeTarget;
  /** The identity of the fleet that acts on the node. */
  readonly fleet: DesiredState["fleet"]["identity"];
  /** The roles selected for this run, in apply order. */
  readonly roles: readonly BoundAssignment[];
  /** Other enforced roles whose services may need a restart when the selected roles change. */
  readonly dependentRoles: readonly BoundAssignment[];
  /** All roles assigned to the node, selected or not. Their secrets are not filled in. */
  readonly everyRole: readonly Assignment[];
  /**
   * All manifests in the repository, used to decide what happens to released resources. `only` names the selected
   * roles, or is null for all.
   */
  readonly manifests: ReadonlyMap<string, ApplicableUnit>;
  readonly only: ReadonlySet<string> | null;
  readonly deletedRole?: DesiredState["deletedRole"];
  /**
   * Whether to visit the node even if it no longer has a selected role, in order to release that role's resources. By
   * default it is skipped.
   */
  readonly releasesDroppedRoles?: boolean;
  readonly queries: NodeQueries;
  /** The role of each slow check, by the check's key. It also lists those that `queries` leaves out. */
  readonly slowChecks: ReadonlyMap<string, string>;
  /** Whether any selected resource contains a secret. */
  readonly confidential: boolean;
  /** Whether the run lacks one of the node's secrets, and so cannot redact it from program output. */
  readonly lacksSecret: boolean;
  readonly earlierSecrets?: EarlierSecrets | undefined;
  /** The node's results before this run. Absent if the command does not read observed state. */
  readonly markers?: readonly Marker[];
  /**
   * Roles that the node is known to have in this version, for a command without current `markers`. Its copy of observed
   * state may be outdated, so nothing is known about the other roles.
   */
  readonly knownApplied?: ReadonlySet<string> | undefined;
  readonly exposedSecrets: DesiredState["exposedSecrets"];
  /** The data that the node has, although main no longer gives it to the node. */
  readonly leftData?: readonly string[] | undefined;
  /** The node's entries in `drift.ignore`. They affect its reports, and never its steps. */
  readonly ignoredDrift: readonly IgnoredDrift[];
  /**
   * The health checks that must pass after a change. If absent, all health checks of `roles` must pass, and no others.
   */
  readonly health?: HealthExpectation;
  /** The services whose failure ends the waits of a visit. */
  readonly crashWatch?: CrashWatch;
  /** When to leave out the wait after the steps, because another role follows. */
  readonly deferral?: HealthWait["deferral"];
  /** The wait that an earlier role of the same change has left out, and that this visit's wait has to cover. */
  readonly inheritedWait?: HealthWait;
  /** Further units under which the logs of a failure are saved, such as the earlier roles of the same change. */
  readonly followed?: readonly string[];
  /** What each request of a visit stores on the node before its steps. */
  readonly baseline?: Baseline;
}

/** The ids of the health checks that decide whether a change to a node succeeded. */
export interface HealthExpectation {
  /** Checks of any enforced role that passed before the change, and so must pass after it and after its rollback. */
  readonly passed: ReadonlySet<string>;
  /** Unchanged checks of the changed role that were already failing. Their failure does not cause a rollback. */
  readonly tolerated: ReadonlySet<string>;
  /** The keys of the changed roles' services that were up before the change, and so must be up after its rollback. */
  readonly running?: ReadonlySet<string>;
  /** Checks that an earlier role of the same change has broken. They must pass after this one, but not after its rollback. */
  readonly required?: ReadonlySet<string>;
}

/** Returns false for a disabled or retired node, which no command contacts. */
export function isActive({ node }: Pick<NodeWork, "node">): boolean {
  return node.inactive === undefined;
}

/**
 * Returns the names of the roles that have not changed in git since they were applied to the node, or undefined if that
 * is unknown.
 */
export function appliedRoles({ everyRole, markers }: NodeWork): ReadonlySet<string> | undefined {
  if (markers === undefined) return undefined;
  const proofs = new Map(
    markers.filter(({ result }) => result !== "released").map(({ unit, proved }) => [unit, proved]),
  );
  const applied = everyRole.filter(({ unit, digest, unitDigest }) => {
    const proof = proofs.get(unit);
    return proof?.digest === digest || proof?.unit_digest === unitDigest;
  });
  return new Set(applied.map(({ name }) => name));
}

/** Returns the roles that may contribute steps: the selected roles, and other roles whose services may restart. */
export function affectedRoles({
  roles,
  dependentRoles,
}: Pick<NodeWork, "roles" | "dependentRoles">): readonly BoundAssignment[] {
  return dependentRoles.length === 0 ? roles : [...roles, ...dependentRoles];
}

/**
 * Collects what a run needs for one node. `only` names the selected roles, or is null for all. `isAsked` filters the
 * units assigned to the node.
 */
export function nodeWork(
  state: DesiredState,
  node: Node,
  only: ReadonlySet<string> | null,
  secrets: SecretValues,
  isAsked: (assignment: Assignment) => boolean = () => true,
): NodeWork {
  const assigned = comparedAssignmentsOf(node, state).filter(
    (assignment) => !assignment.isRefused && isAsked(assignment) && runsOn(assignment, node),
  );
  const everyRole = withDataContext(assigned, node, state);
  const usersOfSecret: ResourceBinding["usersOfSecret"] = (reference) => listSecretUsers(reference, state);
  const roles = everyRole.map((role) => bind(role, { secrets, usersOfSecret, node: role.node ?? node }));

  // Query the resources of all roles, because a single round trip then serves every rollout at no extra cost.
  const slowChecks = new Map<string, string>();
  const queries = roles.flatMap((role) =>
    role.resources.map((resource) => {
      const own = resourceType(resource.spec.type).queries(resource.spec, secrets, resource);
      for (const { key, isSlow } of own.checks) if (isSlow) slowChecks.set(key, role.name);
      return own;
    }),
  );

  const whole = {
    node,
    target: nodeTarget(state, node),
    fleet: state.fleet.identity,
    roles,
    dependentRoles: [],
    everyRole,
    only: null,
    manifests: comparedDeclarationsOf(state),
    lacksSecret: roles.some(({ resources }) =>
      resources.flatMap(secretRefsOf).some((reference) => secrets.valueOf(reference) === null),
    ),
    earlierSecrets: secrets.earlier,
    exposedSecrets: state.exposedSecrets,
    leftData: state.leftData?.get(node.name),
    ignoredDrift: state.fleet.drift.ignore.filter(({ host }) => host === node.name),
    deletedRole: state.deletedRole,
    queries: mergeQueries([
      ...queries,
      ...accessQueries(roles),
      secretQueries(roles, false),
      { ...NO_QUERIES, checks: versionChecks(node, state) },
      { ...NO_QUERIES, probes: roles.flatMap(({ resources }) => resources.flatMap(listenerQueries)) },
      { ...NO_QUERIES, probes: roles.flatMap(({ resources }) => requirementQueries(resources)) },
    ]),
    slowChecks,
    confidential: isConfidential(roles),
  };
  return only === null ? whole : narrowToRoles(whole, only);
}

/** A Mac is contacted only for command parcels, and not for those that it declines or that were done by hand. */
function runsOn({ unit, resources }: Assignment, { os, claims, declines }: Node): boolean {
  if (os !== "macos") return true;
  return (
    resources.some(({ spec }) => resourceType(spec.type).parcel?.runsOnMacos) &&
    ![...claims, ...declines].some((exception) => exception.unit === unit)
  );
}

/** Narrows the work for a node to the named roles. */
export function narrowToRoles(whole: NodeWork, only: ReadonlySet<string>): NodeWork {
  const roles = whole.roles.filter(({ name }) => only.has(name));
  const isApart = (role: Assignment) => role.independent === true && roles.every(({ independent }) => independent);
  const others = whole.roles.filter((role) => !roles.includes(role) && !isApart(role));
  const beside = others.filter((role) => role.mode === "enforce" && hasServices(role));
  return { ...whole, roles, dependentRoles: beside, only, confidential: isConfidential(roles) };
}

/** A rollback has to know whose access a file grants. One with a secret is not read for that. */
function accessQueries(roles: readonly Assignment[]): readonly NodeQueries[] {
  const resources = roles.flatMap((role) => role.resources).filter((one) => isAccessPath(declaredPath(one) ?? ""));
  const secretPaths = new Set(resources.filter((resource) => secretRefsOf(resource).length > 0).map(declaredPath));
  return resources.filter((resource) => !secretPaths.has(declaredPath(resource))).map(accessFileQueries);
}

function isConfidential(roles: readonly Assignment[]): boolean {
  return roles.some(({ resources }) => resources.some((resource) => secretRefsOf(resource).length > 0));
}

/**
 * Builds queries that read files without sending their secrets back to the controller. Edits by `line` and `block` need
 * the whole file, so those files are read this way only in read-only runs.
 */
export function secretQueries(roles: readonly ApplicableUnit[], isReadOnly: boolean): NodeQueries {
  const all = roles.flatMap((role) => role.resources);
  const pathOf = ({ spec }: DeclaredResource): string => resourceType(spec.type).diff?.path(spec) ?? spec.id;
  const paths = new Set(all.filter((resource) => secretRefsOf(resource).length > 0).map(pathOf));
  if (paths.size === 0) return NO_QUERIES;

  const resources = all.filter((resource) => paths.has(pathOf(resource)));
  const secretTexts = resources.flatMap((resource) => {
    const { edits, diff } = resourceType(resource.spec.type);
    return (edits && !isReadOnly ? null : diff?.secretText?.(resource)) ?? [];
  });
  return mergeQueries([{ ...NO_QUERIES, secretTexts }, ...resources.map(historyQueries)]);
}

/** Adapts each resource's spec to the kind of visit. */
export function workForVisit(work: NodeWork, visit: VisitOptions): NodeWork {
  const roles = work.roles.map((role) => ({
    ...role,
    resources: role.resources.map((resource) => {
      const spec = resourceType(resource.spec.type).parcel?.forVisit?.(resource.spec, visit);
      return spec === undefined ? resource : { ...resource, spec };
    }),
  }));
  return { ...work, roles };
}

function hasServices({ resources }: Assignment): boolean {
  return resources.some(({ spec }) => isServiceType(spec.type));
}

function bind(role: Assignment, binding: ResourceBinding): BoundAssignment {
  const resources = role.resources.map((resource) => bindResource(resource, binding));
  return { ...role, resources };
}

/** Returns the connection settings of a node, including its chain of jump hosts. */
export function nodeTarget(state: Pick<DesiredState, "nodes" | "fleet">, node: Node): NodeTarget {
  const jump = node.jump === null ? undefined : state.nodes.find((other) => other.name === node.jump);
  return {
    name: node.name,
    os: node.os,
    address: node.address,
    port: node.port,
    user: node.user,
    become: node.become,
    transport: node.transport,
    jump: jump === undefined ? null : nodeTarget(state, jump),
    connectTimeoutMs: state.fleet.defaults.connectTimeoutMs,
    stepTimeoutMs: state.fleet.defaults.stepTimeoutMs,
    visitTimeoutMs: state.fleet.defaults.visitTimeoutMs,
  };
}
