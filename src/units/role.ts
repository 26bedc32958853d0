import { type DesiredState, type Fleet, isRendered, type Node, type Role } from "../desired/desired-state.ts";
import { readDraft, readRoleEntry } from "../desired/draft.ts";
import { findDeletedRoles, restoredRole, withoutRole } from "../desired/edit/revert-role.ts";
import { roleFilesDirectory, roleManifestPath } from "../desired/layout.ts";
import { withoutResources } from "../desired/roles/assemble-role.ts";
import { roleContentDigest, roleDigest } from "../desired/roles/role-digest.ts";
import { BASE_ROLE, roleNamesOf, rolesOf } from "../desired/roles/roles-of.ts";
import { withRestoredRecords } from "../desired/vendor/vendor-edits.ts";
import { addToGroup } from "../kit/add-to-group.ts";
import { sha256Hex } from "../kit/digest.ts";
import { formatCommand, recommendCommand } from "../model/next-step.ts";
import { ownerOf, unitId } from "../model/unit.ts";
import type { ConvertedTarget } from "../ports/file-converter.ts";
import { backupSettingsOf } from "../resources/backup/backup-spec.ts";
import { isStoppedStack } from "../resources/compose/find-stack.ts";
import type { DeclaredResource } from "../resources/contract.ts";
import { hasRepository } from "../resources/data/data-set.ts";
import { isServiceType, startedServices } from "../resources/declared-services.ts";
import { isHealthCheck } from "../resources/health-check.ts";
import { resourceType } from "../resources/index.ts";
import { secretRefsOf } from "../resources/marked-secrets.ts";
import type { Assignment, RoleUnit, UnitKind, UnitReverter, UnitTarget } from "./contract.ts";
import { digestWithContents, digestWithoutNodeIdentity, roleNodeDigest } from "./node-digest.ts";
import { unitTarget } from "./unit-target.ts";

/**
 * Reverts a role's manifest and files. A deleted role is restored without nodes; an operator decides which get it back.
 */
const EARLIER_ROLE: UnitReverter = {
  files: (name) => [roleManifestPath(name), roleFilesDirectory(name)],
  digest(name, files) {
    const role = readRoleEntry(files, name).value?.value;
    return role === undefined ? null : roleDigest(role);
  },
  content(name, files) {
    const role = readRoleEntry(files, name).value?.value;
    return role === undefined ? null : roleContentDigest(role);
  },
  nodes: (name, files) => readDraft(files).nodes.flatMap(({ stem, value }) => (value.roles.includes(name) ? stem : [])),
  restored(name, then, now) {
    if (then.read(roleManifestPath(name)) === undefined) return withoutRole(name, now);

    const { names } = readDraft(now);
    const had = readDraft(then).nodes.filter(({ stem, value }) => value.roles.includes(name) && names.nodes.has(stem));
    const retired = findDeletedRoles(name, then, now);
    const alsoDue = had.flatMap(({ stem, value }) => {
      const roles = retired.filter((role) => value.roles.includes(role)).map((role) => `roles+=${role}`);
      return roles.length === 0 ? [] : [formatCommand("node set", stem, ...roles)];
    });

    const writes = [...new Set([...retired, name])].flatMap((role) => restoredRole(role, then, now));
    return { kind: "writes", writes: withRestoredRecords(writes, then, now), alsoDue };
  },
};

export const ROLE_KIND: UnitKind = {
  name: "role",
  releases: true,
  base: BASE_ROLE,
  earlier: EARLIER_ROLE,
  units: roleUnits,
  declarations: ({ roles }) =>
    [...roles.values()].map((role) => (isRendered(role) ? role : { ...role, resources: [] })),
  assignments: (node, state) =>
    rolesOf(node, state).map((role) => assignment(roleOnNode(role, node), node, state.fleet)),
};

/** Caches assignments by digest, since even a large fleet has few distinct ones. */
const assigned = new WeakMap<Role, Map<string, Assignment>>();

function assignment(role: Role, node: Node, { rollout }: Fleet): Assignment {
  const known = assigned.get(role) ?? new Map<string, Assignment>();
  assigned.set(role, known);

  const digest = roleNodeDigest(role, node);
  const healthWaitMs = role.rollout.healthWaitMs ?? rollout.healthWaitMs;
  const healthTimeoutMs = role.rollout.healthTimeoutMs ?? rollout.healthTimeoutMs;
  const hasOwnTimeout = role.rollout.healthTimeoutMs !== undefined || rollout.hasOwnTimeout === true;
  const key = `${digest} ${healthWaitMs} ${healthTimeoutMs} ${hasOwnTimeout}`;

  const made = known.get(key) ?? {
    ...newAssignment(role, digest, healthWaitMs, healthTimeoutMs),
    hasOwnTimeout,
    anonymousDigest: digestWithoutNodeIdentity(role, node),
  };
  known.set(key, made);
  return made;
}

function newAssignment(role: Role, digest: string, healthWaitMs: number, healthTimeoutMs: number): Assignment {
  return {
    name: role.name,
    // A role whose resources are unknown is only observed, so nothing of it is changed or removed.
    mode: isRendered(role) ? role.mode : "observe",
    requires: role.requires,
    onRelease: role.onRelease,
    loops: role.loops,
    resources: [...factsGuard(role), ...withoutIdleChecks(role.resources ?? [])],
    unit: unitId("role", role.name),
    unitDigest: role.digest,
    digest,
    registeredAt: null,
    isRefused: false,
    healthWaitMs,
    healthTimeoutMs,
  };
}

/** Returns whether a role has a stopped stack, and starts nothing else. */
export function isStoppedRole({ resources }: Pick<Assignment, "resources">): boolean {
  return resources.some(isStoppedStack) && startedServices({ resources }).length === 0;
}

/** Health checks can only fail while all that their role runs is a stopped stack. */
function withoutIdleChecks(resources: readonly DeclaredResource[]): readonly DeclaredResource[] {
  return isStoppedRole({ resources }) ? resources.filter(({ spec }) => !isHealthCheck(spec)) : resources;
}

/** Returns the role units in run order: `host` first, each role after those it requires, and otherwise by name. */
function roleUnits(state: DesiredState): RoleUnit[] {
  const having = nodesByRole(state);
  const ordered = inOrder(state.roles, [...state.roles.keys()].sort());
  const backups = ordered.filter(declaresRepository);

  return ordered.map((role): RoleUnit => {
    const nodes = having.get(role.name) ?? [];
    const targets = nodes.map((node) => targetOf(roleOnNode(role, node), node));
    const unit = unitOf(role, specOf(role, nodes), targets, state.fleet);

    const followed = backups.filter((backup) => followsBackup(role, backup, state.roles));
    return followed.length === 0 ? unit : { ...unit, followsBackups: followed.map(({ name }) => unitId("role", name)) };
  });
}

function specOf(role: Role, nodes: readonly Node[]): string {
  const targets = nodes.map((node): ConvertedTarget => {
    const own = roleOnNode(role, node);
    return { node, digest: roleNodeDigest(own, node), digestWith: (replaced) => digestWithContents(own, replaced) };
  });
  if (role.converted !== undefined) return role.converted.specOf(targets);

  // Values may be swapped between nodes, so the spec of a role that reads any includes which node gets which result.
  const asked = targets.map(({ node, digest }) => (role.byNode === undefined ? digest : `${node.name}=${digest}`));
  return sha256Hex([...new Set(asked)].sort().join(" "));
}

/** Returns whether a role has or needs data that the backup's role does not need. */
function followsBackup(role: Role, backup: Role, roles: DesiredState["roles"]): boolean {
  const needed = inOrder(roles, [backup.name]);
  return inOrder(roles, [role.name]).some((earlier) => !needed.includes(earlier) && mayHoldData(earlier));
}

function declaresRepository({ resources = [] }: Role): boolean {
  return resources.some(({ spec }) => hasRepository(backupSettingsOf(spec)));
}

function mayHoldData({ resources = [] }: Role): boolean {
  return resources.some((resource) => resourceType(resource.spec.type).data?.setOf(resource));
}

function targetOf(role: Role, node: Node): UnitTarget {
  const target = unitTarget(node, "converge", roleNodeDigest(role, node));
  if (role.rendering === undefined) return target;

  const { cohort, blockedBy } = role.rendering;
  return {
    ...target,
    cohort,
    ...(blockedBy === null
      ? {}
      : { blocked: { detail: blockedBy, advice: [recommendCommand("node facts", "--write")] } }),
  };
}

/** Returns a resource that verifies on the node the facts that the role was rendered with. */
function factsGuard({ name, rendering }: Role): readonly DeclaredResource[] {
  const spec = { type: "facts", id: "facts:roster", stated: rendering?.facts ?? {} } as const;
  return Object.keys(spec.stated).length === 0 ? [] : [{ role: name, spec, content: null }];
}

function unitOf(role: Role, spec: string, targets: readonly UnitTarget[], { rollout, defaults }: Fleet): RoleUnit {
  const { after, firstInstall, canary = null, concurrent = false, parallel, hours, failureThreshold } = role.rollout;
  return {
    id: unitId("role", role.name),
    kind: "role",
    title: role.description.trim().replace(/\s+/g, " "),
    version: role.version,
    digest: role.digest,
    spec,
    secrets: secretsOf(role),
    enforced: role.mode === "enforce",
    risk: role.risk,
    strategy: role.risk === "safe" ? "safe" : "waves",
    policy: {
      ...(after && { after }),
      ...(firstInstall && { firstInstall }),
      canary,
      concurrent,
      failureThreshold: failureThreshold ?? rollout.failureThreshold,
    },
    pace: {
      parallel: parallel ?? rollout.parallel,
      hours: hours ?? rollout.hours,
      interrupts: mayInterruptServices(role),
    },
    rollback: null,
    notes: [],
    ...verifiabilityOf(role),
    reboot: role.reboot,
    onFailure: role.rollout.onFailure ?? rollout.onFailure,
    confirmWaitMs: defaults.confirmWaitMs,
    targets,
    requires: role.requires.map((name) => unitId("role", name)),
  };
}

function verifiabilityOf({ resources = [] }: Role): Pick<RoleUnit, "verifiability"> {
  const doubtful = resources.filter(({ spec }) => resourceType(spec.type).unverified !== undefined);
  if (doubtful.length === 0) return {};
  const doubts = doubtful.flatMap((resource) => resourceType(resource.spec.type).unverified?.predict(resource) ?? []);
  return { verifiability: { doubt: [...new Set(doubts)].join("; ") || null } };
}

function secretsOf({ resources = [] }: Role): readonly string[] {
  return [...new Set(resources.flatMap(secretRefsOf))].sort();
}

/** Returns whether applying a role may briefly interrupt a node's services. */
function mayInterruptServices({ resources = [], reboot }: Role): boolean {
  return (
    reboot !== "never" ||
    resources.some(({ spec }) => isServiceType(spec.type) || resourceType(spec.type).sideEffects?.areUnknown)
  );
}

function nodesByRole(state: DesiredState): ReadonlyMap<string, readonly Node[]> {
  const having = new Map<string, Node[]>();
  for (const node of state.nodes) {
    for (const role of roleNamesOf(node, state.roles)) addToGroup(having, role, node);
  }
  return having;
}

function inOrder(roles: ReadonlyMap<string, Role>, names: readonly string[]): Role[] {
  const ordered = new Map<string, Role>();
  const begun = new Set<string>();
  const visit = (name: string): void => {
    const role = roles.get(name);
    if (role === undefined || begun.has(name)) return;
    begun.add(name);
    for (const required of [...role.requires, ...(role.rollout.after ?? []).map(ownerOf)].sort()) visit(required);
    ordered.set(name, role);
  };

  visit(BASE_ROLE);
  for (const name of names) visit(name);
  return [...ordered.values()];
}

/** Returns a role as it is rendered for one node. Nodes with the same resources share one object. */
export function roleOnNode(role: Role, node: Node): Role {
  return role.byNode === undefined ? role : (role.byNode.get(node.name) ?? withoutResources(role));
}
