import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import { mergeQueries, NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { EarlierSecrets } from "../../model/secret/earlier-secrets.ts";
import { historyQueries } from "../../plan/drift/secret-history.ts";
import type { Binding, Declared, SecretValues, VisitKind } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { bindResource, secretRefsOf } from "../../resources/marked-secrets.ts";
import { nodeScope } from "../../templates/node-scope.ts";
import type { Assignment, Conduct } from "../../units/contract.ts";
import { assignmentsOf, declarationsOf } from "../../units/index.ts";
import { versionChecks } from "../../units/services.ts";

/** One node and what it should be: what a run needs to know of it. */
export interface NodeWork {
  readonly node: Node;
  readonly target: NodeTarget;
  /** Which fleet is to act on it. */
  readonly fleet: DesiredState["fleet"]["identity"];
  /** In apply order, those that the run is about. */
  readonly roles: readonly Assignment[];
  /** Other enforced roles with services, which may have to be restarted for what these roles change (dependent-restarts.ts). */
  readonly beside: readonly Assignment[];
  /** All roles of the node, as declared. */
  readonly everyRole: readonly Assignment[];
  /** All manifests of the repository, and the names that the run is about (null: all): for what was released. */
  readonly manifests: ReadonlyMap<string, Conduct>;
  readonly only: ReadonlySet<string> | null;
  /** Stands in for the manifests of deleted roles, whose `on_release` the first release did not record on the node. */
  readonly removeOnRelease?: readonly string[] | undefined;
  /** Also when the node has none of these roles any more: to let go of what they left there. Left out: it is skipped then. */
  readonly letsGo?: boolean;
  readonly queries: NodeQueries;
  /** Some of its resources hold secrets. */
  readonly confidential: boolean;
  /** The run lacks a secret of this node, and so could not redact it from what the node's programs print. */
  readonly lacksSecret: boolean;
  readonly earlierSecrets?: EarlierSecrets | undefined;
  /** The node's results before this run. Absent if the command does not read observed state. */
  readonly markers?: readonly Marker[];
  readonly exposedSecrets: DesiredState["exposedSecrets"];
  /** Set for a change. Without it, only the health checks of `roles` count, and all of them must pass. */
  readonly health?: HealthExpectation;
}

/** Which health checks of a node decide about a change. The sets contain ids of checks. */
export interface HealthExpectation {
  /** Checks of any enforced role that passed before the change, and so must pass after it and after its rollback. */
  readonly passed: ReadonlySet<string>;
  /** Unchanged checks of the changed role that already failed. The change is not their cause, so it stays. */
  readonly tolerated: ReadonlySet<string>;
}

/** False for a disabled or retired node, which no command contacts. */
export function isActive({ node }: Pick<NodeWork, "node">): boolean {
  return node.inactive === undefined;
}

/** Names of the roles that no commit has changed since they were applied to the node; undefined if that is not known. */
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

/** Roles of which steps may be taken. */
export function rolesAtWork({ roles, beside }: Pick<NodeWork, "roles" | "beside">): readonly Assignment[] {
  return beside.length === 0 ? roles : [...roles, ...beside];
}

/** `only`: names of roles to look at; null for all of the node's. `isAsked`: whether the node is asked for a unit at all. */
export function nodeWork(
  state: DesiredState,
  node: Node,
  only: ReadonlySet<string> | null,
  secrets: SecretValues,
  isAsked: (one: Assignment) => boolean = () => true,
): NodeWork {
  const everyRole = assignmentsOf(node, state).filter((one) => !one.isRefused && isAsked(one) && runsOn(one, node));
  const roles = everyRole.map((role) => bind(role, { secrets, scope: nodeScope(node) }));
  // All of the node is asked about: one answer serves every role, and costs no process more.
  const queries = roles.flatMap((role) =>
    role.resources.map(({ spec }) => resourceType(spec.type).queries(spec, secrets)),
  );
  const whole = {
    node,
    target: nodeTarget(state, node),
    fleet: state.fleet.identity,
    roles,
    beside: [],
    everyRole,
    only: null,
    manifests: declarationsOf(state),
    lacksSecret: roles.some(({ resources }) =>
      resources.flatMap(secretRefsOf).some((reference) => secrets.valueOf(reference) === null),
    ),
    earlierSecrets: secrets.earlier,
    exposedSecrets: state.exposedSecrets,
    removeOnRelease: state.fleet.removeOnRelease,
    queries: mergeQueries([
      ...queries,
      secretQueries(roles, false),
      { ...NO_QUERIES, checks: versionChecks(node, state) },
    ]),
    confidential: isConfidential(roles),
  };
  return only === null ? whole : workOn(whole, only);
}

/** A Mac is contacted only for command parcels, and not for those that it declines or that were done by hand. */
function runsOn({ unit, resources }: Assignment, { os, claims, declines }: Node): boolean {
  if (os !== "macos") return true;
  return (
    resources.some(({ spec }) => resourceType(spec.type).runsOnMacos) &&
    ![...claims, ...declines].some((one) => one.unit === unit)
  );
}

/** Of the work on all roles of a node that on some of them. */
export function workOn(whole: NodeWork, only: ReadonlySet<string>): NodeWork {
  const roles = whole.roles.filter(({ name }) => only.has(name));
  const isApart = (role: Assignment) => role.independent === true && roles.every(({ independent }) => independent);
  const others = whole.roles.filter((role) => !roles.includes(role) && !isApart(role));
  const beside = others.filter((role) => role.mode === "enforce" && hasServices(role));
  return { ...whole, roles, beside, only, confidential: isConfidential(roles) };
}

function isConfidential(roles: readonly Assignment[]): boolean {
  return roles.some(({ resources }) => resources.some((resource) => secretRefsOf(resource).length > 0));
}

/**
 * Keeps the secrets in files from being sent back. An edit is computed from the whole file, so the files of `line`
 * and `block` are read that way only by a run that changes nothing.
 */
export function secretQueries(roles: readonly Conduct[], isReadOnly: boolean): NodeQueries {
  const all = roles.flatMap((role) => role.resources);
  const pathOf = ({ spec }: Declared): string => resourceType(spec.type).shownPath?.(spec) ?? spec.id;
  const paths = new Set(all.filter((resource) => secretRefsOf(resource).length > 0).map(pathOf));
  if (paths.size === 0) return NO_QUERIES;
  const resources = all.filter((resource) => paths.has(pathOf(resource)));
  const secretTexts = resources.flatMap((resource) => {
    const { editsPath, secretText } = resourceType(resource.spec.type);
    return (editsPath && !isReadOnly ? null : secretText?.(resource)) ?? [];
  });
  return mergeQueries([{ ...NO_QUERIES, secretTexts }, ...resources.map(historyQueries)]);
}

/** The same, as one visit means it. */
export function workForVisit(work: NodeWork, visit: VisitKind): NodeWork {
  const roles = work.roles.map((role) => ({
    ...role,
    resources: role.resources.map((resource) => {
      const spec = resourceType(resource.spec.type).forVisit?.(resource.spec, visit);
      return spec === undefined ? resource : { ...resource, spec };
    }),
  }));
  return { ...work, roles };
}

function hasServices({ resources }: Assignment): boolean {
  return resources.some(({ spec }) => resourceType(spec.type).unit !== undefined);
}

function bind(role: Assignment, binding: Binding): Assignment {
  const resources = role.resources.map((resource) => bindResource(resource, binding));
  return { ...role, resources };
}

/** How a node is reached, jump hosts and all. */
export function nodeTarget(state: DesiredState, node: Node): NodeTarget {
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
