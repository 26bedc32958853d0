import { type DesiredState, isRendered, type Node } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { sha256Hex } from "../../kit/digest.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { type ResourceText, textWithoutSecretRevisions } from "../../units/node-digest.ts";
import { roleOnNode } from "../../units/role.ts";
import { rulesKey } from "../waves/role-versions.ts";

export interface RenderedResource extends ResourceText {
  readonly resource: DeclaredResource;
}

/** What one commit declares of a role for one node, as text that the rotation of a secret does not change. */
export interface Rendering {
  /** The resources by id, in their order. */
  readonly resources: ReadonlyMap<string, RenderedResource>;
  /** The keys of the role that belong to no resource, such as `drain`. */
  readonly rules: string;
  /** Is equal for equal renderings. */
  readonly key: string;
}

/** Nodes with equal resources share one assignment. */
const renderings = new WeakMap<Assignment, Rendering>();

/** Returns undefined if the state does not give the role to the node under any of its names, or cannot render it. */
export function renderingOf(state: DesiredState, unit: string, current: Node): Rendering | undefined {
  const node = [current.name, ...current.aliases].map((name) => nodeIn(state, name)).find(Boolean);
  const assignment = node && assignmentIn(state, unit, node.name);
  const role = assignment && state.roles.get(assignment.name);
  if (!node || !assignment || !role || !isRendered(roleOnNode(role, node))) return undefined;

  return cached(renderings, assignment, () => {
    const resources = assignment.resources.map((resource) => ({
      resource,
      ...textWithoutSecretRevisions(resource),
    }));

    const rules = `${rulesKey(role)} ${assignment.onRelease}`;
    return {
      resources: new Map(resources.map((resource) => [resource.resource.spec.id, resource])),
      rules,
      key: sha256Hex([rules, ...resources.flatMap(({ text, binary }) => [text, binary])].join("\0")),
    };
  });
}

/** Returns whether two states declare the same for these nodes. A node that one of them lacks does not count. */
export function renderAlike(
  states: readonly [DesiredState | null, DesiredState | null],
  unit: string,
  nodes: readonly Node[],
): boolean {
  const pairs = nodes.map((node) => states.map((state) => state && renderingOf(state, unit, node)?.key));
  const shared = pairs.filter((keys) => keys.every(Boolean));
  return shared.length > 0 && shared.every(([one, other]) => one === other);
}
