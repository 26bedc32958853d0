import type { DesiredState } from "../../../desired/desired-state.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { NO_FACTS } from "../../../model/node/no-facts.ts";
import type { ResourceOnNode } from "../../../model/node/owned-resource.ts";
import { ownerOf, unitId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { isRemovedByRollback } from "../../../plan/rollback/additions.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { asStack, isStack } from "../../../resources/compose/find-stack.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { resourceType } from "../../../resources/index.ts";
import { assignmentIn, nodeIn } from "../../../units/assignment-in.ts";
import type { Assignment } from "../../../units/contract.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";
import { createRemovalRole, prependRemovals, type RemovalEntry } from "../edit/revert-removals.ts";
import { findUndeclaredResources, nameOnNode, staysOnNode, type UndeclaredResource } from "./undeclared-resources.ts";

/** The writes of a revert, and what becomes of the resources that the reverted change added. */
export interface RevertWithRemovals {
  readonly writes: readonly FileWrite[];
  readonly removed: readonly ResourceOnNode[];
  readonly staying: readonly ResourceOnNode[];
}

interface States {
  readonly current: DesiredState;
  readonly reverted: DesiredState;
}

interface Addition extends UndeclaredResource {
  readonly resource: DeclaredResource;
  /** Its place in the order in which the node's resources are applied. */
  readonly position: number;
}

/**
 * Extends a revert so that it declares additions absent, but only on the nodes on which rollcall created them. A node
 * that never got them, or was rolled back, therefore keeps exactly its earlier version.
 */
export function withRemovedAdditions(
  now: DesiredFiles,
  given: readonly FileWrite[],
  observedState: ObservedState,
): RevertWithRemovals {
  const current = loadDesired(now).state;
  const reverted = loadDesired(overlayWrites(now, given)).state;
  if (current === null || reverted === null) return { writes: given, removed: [], staying: [] };

  const states = { current, reverted };
  const additions = findAdditions(states, observedState);
  const removed = new Set(additions.filter((addition) => !staysOnNode(addition)));
  const foreign = additions.filter(({ fate }) => fate === null);
  const takesForeignFile = (stack: Addition): boolean => foreign.some((file) => goesWith(file, stack));
  const removable = additions.filter(
    (addition) => !removed.has(addition) && mayRemove(addition, states) && !takesForeignFile(addition),
  );

  // All roles that leave their nodes share one new role of removals.
  const byRole = Map.groupBy(removable, (addition) => (keepsRole(addition, states) ? addition.unit : ""));

  let writes = given;
  for (const group of byRole.values()) {
    const added = declareAbsent(overlayWrites(now, writes), group, states);
    if (added === null) continue;

    const all = [...writes.filter(({ path }) => !added.some((write) => write.path === path)), ...added];
    // A vendored role, for example, must not be edited. Its additions then stay, and are named.
    if (loadDesired(overlayWrites(now, all)).state === null) continue;

    writes = all;
    for (const addition of group) removed.add(addition);
  }

  return {
    writes,
    removed: [...removed].map(nameOnNode),
    staying: additions.filter((addition) => !removed.has(addition)).map(nameOnNode),
  };
}

function assignmentsOn(state: DesiredState, name: string): readonly Assignment[] {
  const node = nodeIn(state, name);
  return node === undefined ? [] : comparedAssignmentsOf(node, state);
}

function resourcesOn(state: DesiredState, name: string): readonly DeclaredResource[] {
  return assignmentsOn(state, name).flatMap(({ resources }) => resources);
}

function findAdditions({ current, reverted }: States, observedState: ObservedState): readonly Addition[] {
  const units = [...current.roles.keys()].map((role) => unitId("role", role));
  return findUndeclaredResources(reverted, observedState, units).flatMap((undeclaredResource) => {
    const all = resourcesOn(current, undeclaredResource.node);
    const position = all.findIndex(
      ({ role, spec }) => role === undeclaredResource.owned.role && spec.id === undeclaredResource.owned.id,
    );
    const resource = all[position];
    return resource === undefined ? [] : { ...undeclaredResource, resource, position };
  });
}

function keepsRole({ unit, node }: Addition, { reverted }: States): boolean {
  return assignmentIn(reverted, unit, node) !== undefined;
}

function stackDirectory({ spec }: DeclaredResource): string | null {
  return asStack(spec)?.directory ?? null;
}

/** A stack that is declared absent removes its own `.env`. */
function goesWith(file: Addition, stack: Addition): boolean {
  const directory = stackDirectory(stack.resource);
  return directory !== null && file.node === stack.node && file.owned.removal?.path === `${directory}/.env`;
}

function mayRemove(addition: Addition, states: States): boolean {
  const { fate, resource, owned, node } = addition;
  const { current, reverted } = states;
  const type = resourceType(resource.spec.type);
  // Only the node can tell whether a directory holds data.
  if (fate === null || type.provides?.kind === "directory" || !isRemovedByRollback(resource)) return false;

  // An id can have moved to a path that the node has not got yet, and text that looks like a template would be expanded.
  const keys = Object.entries(type.removal(resource.spec) ?? {});
  if (keys.some(([key, value]) => owned.removal?.[key] !== value || /\{[{%#]/.test(value))) return false;
  if (keepsRole(addition, states)) return reverted.roles.get(owned.role)?.mode === "enforce";

  // A role of removals would neither drain the node nor wait until a replacement works.
  const isReplaced = assignmentsOn(reverted, node).some(({ unit }) => assignmentIn(current, unit, node) === undefined);
  return !isReplaced && !current.roles.get(owned.role)?.drain;
}

/** The additions either belong to one role that stays on their nodes, or to roles that leave them. */
function declareAbsent(
  files: DesiredFiles,
  additions: readonly Addition[],
  states: States,
): readonly FileWrite[] | null {
  const [first] = additions;
  if (first === undefined) return null;

  const role = ownerOf(first.unit);
  if (keepsRole(first, states)) {
    const targets = states.reverted.nodes.filter(({ name }) => assignmentIn(states.reverted, first.unit, name));
    return prependRemovals(files, role, removalEntries(additions, targets.length, states));
  }

  const nodes = [...new Set(additions.map(({ node }) => node))];
  return createRemovalRole(files, `remove-${role}`, removalEntries(additions, nodes.length, states), nodes);
}

/** Returns one entry for each resource, last applied first. One that is not for all `targets` names its nodes. */
function removalEntries(additions: readonly Addition[], targets: number, states: States): readonly RemovalEntry[] {
  const stacks = additions.filter((addition) => stackDirectory(addition.resource) !== null);
  const entries = additions
    .filter((addition) => !stacks.some((stack) => goesWith(addition, stack)))
    .toSorted((a, b) => b.position - a.position)
    .map((addition) => ({ node: addition.node, entry: removalEntry(addition, states) }));

  const byContent = Map.groupBy(entries, ({ entry }) => JSON.stringify(entry));
  return [...byContent.values()].map((alike) => {
    const nodes = [...new Set(alike.map(({ node }) => node))].sort();
    return { ...alike[0]?.entry, only: nodes.length === targets ? [] : nodes };
  });
}

/** A service that watched the resource, and that remains, has to learn of its removal. */
function removalEntry({ resource, node }: Addition, { current, reverted }: States): RemovalEntry {
  const { spec } = resource;
  const all = resourcesOn(current, node);
  const remaining = resourcesOn(reverted, node);
  const triggers = all.flatMap((entry) => {
    const type = resourceType(entry.spec.type);
    if (type.triggers === undefined || isStack(entry)) return [];

    const ofSameRole = all.filter(({ role }) => role === entry.role);
    const trigger = type.triggers.causedBy(entry, resource, NO_FACTS, ofSameRole);
    const isSystemUnit = trigger?.unit.user === null;
    const remains = remaining.some((other) => other.spec.id === entry.spec.id);
    return isSystemUnit ? { ...trigger, remains } : [];
  });

  const isRemovedToo = (name: string): boolean => triggers.some(({ unit, remains }) => unit.name === name && !remains);
  const unitsTo = (how: "restart" | "reload"): readonly string[] => {
    const names = [
      ...(spec[`${how}s`] ?? []),
      ...triggers.filter((trigger) => trigger.how === how).map((trigger) => trigger.unit.name),
    ];
    return [...new Set(names)].filter((name) => !isRemovedToo(name));
  };

  const directory = stackDirectory(resource);
  const removal = resourceType(spec.type).removal(spec);
  return {
    type: spec.type,
    ...(removal !== "stays" && removal),
    ...(directory !== null && { path: directory }),
    restarts: unitsTo("restart"),
    reloads: unitsTo("reload"),
  };
}
