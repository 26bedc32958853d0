import type { DesiredState, HoldCheck, Node } from "../../desired/desired-state.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { NextStep } from "../../model/next-step.ts";
import { discarding } from "../../model/next-step.ts";
import type { RoleChange, RollbackPin } from "../../model/observed/rollback-events.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { adviseRevertOfHeld } from "../record/return-advice.ts";
import type { Hold } from "../waves/hold.ts";
import { type LoggedRollback, rollbacksByUnit } from "./rollback-log.ts";

/** The last rollback of a role, as it stands under one desired state. */
export interface RoleRollback
  extends LoggedRollback,
    Pick<HoldCheck, "remains" | "editedSince" | "heirs" | "isUncompared"> {
  /** Whether main may still have what was rolled back, so that its version may reach no node. */
  readonly isHolding: boolean;
  /** The pins, by the names that their nodes have now. `rollout start` removes them, and a merge does not. */
  readonly pins: ReadonlyMap<string, RollbackPin>;
  /** All requests of the role, newest first. */
  readonly history: readonly LoggedRollback[];
}

export function roleRollbacks(state: DesiredState, observedState: ObservedState): ReadonlyMap<string, RoleRollback> {
  const found = [...rollbacksByUnit(observedState).values()].flatMap((history) =>
    history[0] === undefined ? [] : { ...evaluate(history[0], state), history },
  );
  return new Map(found.map((rollback) => [rollback.unit, rollback]));
}

function evaluate(logged: LoggedRollback, state: DesiredState): Omit<RoleRollback, "history"> {
  const { unit, request, endedBy } = logged;
  const pins = pinsByCurrentName(logged, state.nodes);

  // A request that arrives during a run has not been compared with main, and holds.
  const lastCheck = state.holdChecks?.get(unit);
  const check = lastCheck?.number === request.number ? lastCheck : undefined;
  const { remains = [], editedSince = [], heirs = [], isUncompared = false } = check ?? {};
  const isHolding = endedBy === null && check?.isCorrected !== true;
  return { ...logged, pins, remains, editedSince, heirs, isUncompared, isHolding };
}

export function pinsByCurrentName(
  { request, endedBy }: LoggedRollback,
  nodes: readonly Node[],
): ReadonlyMap<string, RollbackPin> {
  const pins = endedBy === "operator" ? [] : request.pins;
  const byName = new Map(pins.map((pin) => [pin.node, pin]));
  return new Map(
    nodes.flatMap(({ name, aliases }) => {
      const [pin] = [name, ...aliases].flatMap((alias) => byName.get(alias) ?? []);
      return pin === undefined ? [] : [[name, pin] as const];
    }),
  );
}

/** Returns the changes that the last request has undone, and the requests before it that returned to the same release. */
export function rolledBackChanges({ span, history }: RoleRollback): readonly RoleChange[] {
  return history.flatMap((rollback) => (rollback.span.target === span.target ? rollback.span.changes : []));
}

/** Names changes for people, as in `#5, #6`, `commit 0123456789ab` or `5 commits up to 0123456789ab`. The newest is last. */
export function nameChanges(changes: readonly RoleChange[]): string {
  const names = changes.map(({ commit, pull_request: number }) =>
    number === null ? `commit ${commit.slice(0, 12)}` : `#${number}`,
  );
  const distinct = [...new Set(names)];
  if (distinct.length > MAX_COMMITS && changes.every(({ pull_request }) => pull_request === null))
    return `${distinct.length} commits up to ${changes.at(-1)?.commit.slice(0, 12)}`;
  return abbreviateList(distinct, MAX_NAMED);
}

const MAX_NAMED = 12;
const MAX_COMMITS = 3;

export function describeRoleRollback({ request: { actor, reason, pull_request } }: LoggedRollback): string {
  return `${pull_request === null ? "" : `#${pull_request} was `}rolled back by ${actor}: ${reason}`;
}

export function describeHold({ span, request }: LoggedRollback): string {
  return `Held by the rollback of ${nameChanges(span.changes)} (${request.reason})`;
}

export const UNCOMPARED = "main cannot be compared with the rolled-back commits, as after a force-push";

export function rollbackHold(rollback: RoleRollback): Hold {
  const { unit, span, remains, editedSince = [], isUncompared } = rollback;
  const name = nameChanges(span.changes);
  const difference = isUncompared ? UNCOMPARED : `main differs from the earlier release in ${abbreviateList(remains)}`;
  const cause = remains.length === 0 ? "" : `; ${difference}`;

  // Each step gives up something: the rollback, or main's change. Nobody can tell whether a later edit cures the fault.
  const edited = abbreviateList(editedSince);
  const start = (effect: string): NextStep => ({ do: "start", unit, ...discarding(effect) });
  const advice =
    editedSince.length === 0
      ? [adviseRevertOfHeld(unit, name), start(`only if main is correct: releases what is left of ${name}`)]
      : [
          start(`only if the later change of ${edited} cures the fault: releases it, and what is left of ${name}`),
          {
            ...adviseRevertOfHeld(unit, `${name}, and may undo later changes of ${edited}`),
            before: "if the fault remains, ",
          },
        ];

  return {
    kind: "rolled-back",
    state: "rolled_back",
    detail: describeHold(rollback) + cause,
    advice,
  };
}
