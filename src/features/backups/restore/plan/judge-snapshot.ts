import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import { withHistoryOfMove } from "../../../../engine/releases/code-history.ts";
import type { FleetHistory } from "../../../../engine/releases/fleet-history.ts";
import { COMMANDS } from "../../../../model/node/release-record.ts";
import { moveTo } from "../../../../plan/record/fleet-moves.ts";
import { type Judgment, judgeMove, type Move } from "../../../../plan/record/judge-move.ts";
import { writersInSnapshot } from "../../../../plan/record/release-on.ts";
import { codeOfRole } from "../../../../plan/record/role-code.ts";
import { assignmentIn } from "../../../../units/assignment-in.ts";
import type { RoleData } from "../../../../units/node-data.ts";

/** Asks the judge whether a release may start on a snapshot. Returns null if that has no record of the role. */
export async function judgeSnapshot(
  node: string,
  { role, set }: Pick<RoleData, "role" | "set">,
  records: readonly string[],
  fleet: FleetHistory,
): Promise<Judgment | null> {
  const { unit } = role;
  const data = isWrittenByCommands({ role, set }) ? COMMANDS : set.name;
  const saved = writersInSnapshot(unit, records)?.filter(({ code }) => code === null || code.data === data);
  if (saved === undefined) return null;

  const move: Move = {
    node,
    unit,
    saved,
    code: codeOfRole(role),
    generation: fleet.state.fleet.generation,
    purpose: "return",
  };
  return judgeMove(move, await withHistoryOfMove(move, fleet));
}

/** A directory has no code of its own. */
export function isWrittenByCommands({ role, set }: Pick<RoleData, "role" | "set">): boolean {
  return !codeOfRole(role).some(({ data }) => data === set.name);
}

/** Asks the judge about the commands that have run on a node. They may have converted more than a restore brings back. */
export async function judgeCommands(
  role: RoleData["role"],
  observed: ObservedNode,
  fleet: FleetHistory,
): Promise<Judgment> {
  const move = moveTo(declaredRole(role, observed), observed.work.node.name, "restore", fleet.state);
  return judgeMove(move, await withHistoryOfMove(move, fleet), observed.facts);
}

/** Returns a role as it was before its secrets were filled in. */
export function declaredRole(role: RoleData["role"], { work }: ObservedNode): RoleData["role"] {
  return work.everyRole.find(({ unit }) => unit === role.unit) ?? role;
}

/** Asks the judge whether main's release may start on the data that a node has now. */
export async function mayStartMain(unit: string, { work, facts }: ObservedNode, fleet: FleetHistory): Promise<boolean> {
  const role = assignmentIn(fleet.state, unit, work.node.name);
  if (role === undefined) return true;

  const move = moveTo(role, work.node.name, "rollout", fleet.state);
  return judgeMove(move, await withHistoryOfMove(move, fleet), facts).verdict === "allowed";
}

/** Asks the judge whether an earlier release, as declared, may start on the data that a node has now. */
export async function judgePresentData(
  role: RoleData["role"],
  observed: ObservedNode,
  fleet: FleetHistory,
): Promise<Judgment> {
  const move = { ...moveTo(role, observed.work.node.name, "return", fleet.state), generation: 0 };
  return judgeMove(move, await withHistoryOfMove(move, fleet), observed.facts);
}
