import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { abbreviateList } from "../../kit/text.ts";
import {
  changesOnlyRules,
  type DeclaredHashes,
  type RollbackPin,
  RULES,
} from "../../model/observed/rollback-events.ts";
import type { RolloutEventBody } from "../../model/observed/rollout-event.ts";
import { ownerOf } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Hold } from "../waves/hold.ts";
import { hashDeclared } from "./changed-resources.ts";
import { type LoggedRollback, rollbacksByUnit } from "./rollback-log.ts";

/** The last rollback of a role, as it stands under one desired state. */
export interface RoleRollback extends LoggedRollback {
  /** Whether main still has the change that was rolled back, so that its version may reach no node. */
  readonly isHolding: boolean;
  /** The pins, by the names that their nodes have now. `rollout start` removes them, and a merge does not. */
  readonly pins: ReadonlyMap<string, RollbackPin>;
  readonly declaredNow: DeclaredHashes;
  /** Whether the release is the last edit of the role's own files, which `revert UNIT` undoes. */
  readonly isLastEdit: boolean;
  /** All requests of the role, newest first. */
  readonly history: readonly LoggedRollback[];
}

export function roleRollbacks(state: DesiredState, observedState: ObservedState): ReadonlyMap<string, RoleRollback> {
  const found = [...rollbacksByUnit(observedState).values()].flatMap((history) =>
    history[0] === undefined ? [] : { ...evaluate(history[0], state), history },
  );
  return new Map(found.map((one) => [one.unit, one]));
}

function evaluate(logged: LoggedRollback, state: DesiredState): Omit<RoleRollback, "history"> {
  const { unit, request, declared, endedBy } = logged;
  const pins = byCurrentName(endedBy === "operator" ? [] : request.pins, state.nodes);
  const role = state.roles.get(ownerOf(unit));
  const isLastEdit = request.pins.every(
    ({ from, to }) => from === null || (from.unit_digest === role?.digest && to.unit_digest !== role.digest),
  );
  const unchanged = { ...logged, pins, isLastEdit, declaredNow: declared, isHolding: endedBy === null };
  if (endedBy !== null || role?.nodeDigests !== undefined) return unchanged;
  const assigned = state.nodes.filter(({ name }) => assignmentIn(state, unit, name) !== undefined);
  const nodes = assigned.filter(({ name }) => pins.get(name)?.from);
  // Neither a role that cannot be rendered, nor one whose nodes were all replaced, shows a correction.
  if (nodes.some(({ name }) => role?.byNode?.get(name)?.rendering?.blockedBy)) return unchanged;
  if (nodes.length === 0) return { ...unchanged, isHolding: assigned.length > 0 };
  const before = byCurrentName(declared, nodes);
  const declaredNow = hashDeclared(state, unit, nodes, request.changed);
  const isRestored = (pin: RollbackPin | undefined, node: string): boolean =>
    pin !== undefined &&
    assignmentIn(state, unit, node)?.digest === pin.to.digest &&
    !(changesOnlyRules(pin) && request.changed.includes(RULES));
  // A resource also changes when a peer joins. Only an edit of the role or of its variables can be a correction.
  const isCorrected = ({ node, resources, inputs }: DeclaredHashes[number]): boolean =>
    isRestored(pins.get(node), node) ||
    (before.has(node) && before.get(node)?.resources !== resources && before.get(node)?.inputs !== inputs);
  // A node whose version is corrected keeps its old hashes, so that the others can follow in a later merge.
  const remembered = declaredNow.map((one) => (isCorrected(one) && before.get(one.node)) || one);
  return { ...unchanged, declaredNow: remembered, isHolding: !declaredNow.every(isCorrected) };
}

function byCurrentName<Entry extends { readonly node: string }>(
  entries: readonly Entry[],
  nodes: readonly Node[],
): ReadonlyMap<string, Entry> {
  const byName = new Map(entries.map((entry) => [entry.node, entry]));
  return new Map(
    nodes.flatMap(({ name, aliases }) => {
      const [entry] = [name, ...aliases].flatMap((one) => byName.get(one) ?? []);
      return entry === undefined ? [] : [[name, entry] as const];
    }),
  );
}

/** Returns what a run of this commit logs about the hold, or null if the commit leaves it as it is. */
export function eventAfterMerge(rollback: RoleRollback, commit: string): RolloutEventBody | null {
  const { endedBy, isHolding, declared, declaredNow } = rollback;
  if (endedBy !== null) return null;
  if (!isHolding) return { event: "rollback-ended", commit, reason: null };
  return stableJson(declared) === stableJson(declaredNow)
    ? null
    : { event: "rollback-continued", declared: declaredNow };
}

export function describeRoleRollback({ request: { actor, reason, pull_request } }: LoggedRollback): string {
  return `${pull_request === null ? "" : `#${pull_request} was `}rolled back by ${actor}: ${reason}`;
}

export function rollbackHold(rollback: RoleRollback): Hold {
  const changed = abbreviateList(rollback.request.changed) || "it back";
  return {
    kind: "rolled-back",
    state: "rolled_back",
    detail: `${describeRoleRollback(rollback)}; held until a merge changes ${changed}`,
    advice: [
      rollback.isLastEdit && rollback.request.pull_request === null
        ? { do: "revert", unit: rollback.unit }
        : { do: "revert-commit" },
      { do: "start", unit: rollback.unit, after: " to release it again" },
    ],
  };
}
