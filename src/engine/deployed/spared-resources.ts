import { type DesiredState, isRendered, type Node } from "../../desired/desired-state.ts";
import { declaredAssets } from "../../plan/drift/ownership.ts";
import { assetsOf } from "../../resources/assets.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";

/**
 * Returns what a rollback must not remove from a node, although `assignment` lacks it. `original` is the same commit with
 * its own nodes, so a fault in combining it with today's nodes cannot uninstall anything. A node that lacked the role then
 * keeps what any node had. So does what another role supplied then, and the role has taken over in a `later` version.
 * Returns null if the commit does not tell.
 */
export function findSparedResources(
  assignment: Assignment,
  node: Node,
  original: DesiredState | null,
  later: readonly Assignment[],
): readonly DeclaredResource[] | null {
  const role = original?.roles.get(assignment.name);
  if (!original || role === undefined || !isRendered(role)) return null;
  const self = [node.name, ...node.aliases].map((name) => nodeIn(original, name)).find(Boolean);
  const own = self && assignmentIn(original, assignment.unit, self.name);
  const hadRole = own?.mode === "enforce";
  const supplied =
    self && hadRole
      ? assignmentsOf(self, original).flatMap(({ resources }) => resources)
      : [...original.roles.values()].flatMap(({ resources = [] }) => resources);
  const [assets, since] = [declaredAssets([assignment]), declaredAssets(later)];
  const takenOver = supplied.flatMap((one) => (isDeclaredPresent(one) && since.declaredBy(one)) || []);
  return [...new Set([...(hadRole ? own.resources : role.resources), ...takenOver])].filter(
    (one) => isDeclaredPresent(one) && assetsOf(one).length > 0 && assets.declaredBy(one) === undefined,
  );
}
