import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { roleNamesOf } from "../../desired/roles/roles-of.ts";
import { addToGroup } from "../../kit/add-to-group.ts";
import { cached } from "../../kit/cached.ts";
import { asStack, findStack } from "../../resources/compose/find-stack.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf, comparedAssignmentsOf } from "../../units/index.ts";

/** Says how to end a stack that runs on a node without a role. */
export function adviseOnUndeclaredStack(name: string, directory: string, node: Node, state: DesiredState): string {
  const entry = `{ type: compose, name: ${name}, path: ${JSON.stringify(directory)}, state: absent }`;
  const role = chooseRemovingRole(name, node, state);
  const place = role === undefined ? `a new role of ${node.name}` : `the resources of role ${role}`;

  const declares = ({ resources }: Assignment): boolean => resources.some(({ spec }) => asStack(spec)?.name === name);
  const observer = comparedAssignmentsOf(node, state).find(declares);
  const remark =
    observer === undefined ? "" : `; its entry in role ${observer.name} does nothing, because that role only observes`;
  return `declare it again with state: stopped, or add ${entry} to ${place}, which removes its containers; its data stays in both cases${remark}`;
}

/** Returns the enforced role of the node that the fewest nodes have, of those whose other nodes do not need the stack. */
function chooseRemovingRole(stack: string, node: Node, state: DesiredState): string | undefined {
  const { nodesByRole, neededBy } = cached(indexes, state, () => indexRoles(state));
  const nodesOf = (role: string): readonly Node[] => nodesByRole.get(role) ?? [];
  const needsStack = (other: Node): boolean =>
    comparedAssignmentsOf(other, state).some(({ resources }) => findStack(resources, stack) !== undefined);

  return assignmentsOf(node, state)
    .map(({ name }) => name)
    .filter((role) => nodesByRole.has(role))
    .toSorted((a, b) => nodesOf(a).length - nodesOf(b).length)
    .find((role) => !cached(neededBy, `${role} ${stack}`, () => nodesOf(role).some(needsStack)));
}

interface RoleIndex {
  readonly nodesByRole: ReadonlyMap<string, readonly Node[]>;
  /** Whether some node of a role needs a stack, by the names of both. */
  readonly neededBy: Map<string, boolean>;
}

const indexes = new WeakMap<DesiredState, RoleIndex>();

function indexRoles({ nodes, roles }: DesiredState): RoleIndex {
  const nodesByRole = new Map<string, Node[]>();
  for (const node of nodes) for (const role of roleNamesOf(node, roles)) addToGroup(nodesByRole, role, node);
  return { nodesByRole, neededBy: new Map() };
}
