import { type DesiredState, isRendered, type Node } from "../../desired/desired-state.ts";
import { declaredAssets } from "../../plan/leftovers/declared-assets.ts";
import { assetsOf } from "../../resources/assets.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";

/**
 * Returns what a rollback must not remove from a node, although `assignment` lacks it. `original` is the same commit with
 * its own nodes, so a fault in combining it with today's nodes cannot uninstall anything. A node that lacked the role then
 * keeps what any node had. Returns null if the commit does not tell.
 */
export function findSparedResources(
  assignment: Assignment,
  node: Node,
  original: DesiredState | null,
): readonly DeclaredResource[] | null {
  const role = original?.roles.get(assignment.name);
  if (!original || role === undefined || !isRendered(role)) return null;

  const own = [node.name, ...node.aliases].map((name) => assignmentIn(original, assignment.unit, name)).find(Boolean);
  const earlier = own?.mode === "enforce" ? own.resources : role.resources;
  const assets = declaredAssets([assignment]);
  return earlier.filter(
    (resource) =>
      isDeclaredPresent(resource) && assetsOf(resource).length > 0 && assets.declaredBy(resource) === undefined,
  );
}
