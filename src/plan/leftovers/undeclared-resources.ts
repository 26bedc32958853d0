import type { DesiredState } from "../../desired/desired-state.ts";
import { answerOf } from "../../desired/leftover-answers.ts";
import { once } from "../../kit/cached.ts";
import type { ResourceOnNode } from "../../model/node/owned-resource.ts";
import { resourceName } from "../../model/node/resource-name.ts";
import { entryOfProof } from "../../model/observed/marker.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";
import { isAccessFile } from "./access-files.ts";
import { cautionOf, isInertResource } from "./cautions.ts";
import { classifyOwnedResources } from "./classify-entries.ts";
import { isExpectedToGo, keepsLeftovers } from "./open-leftovers.ts";

/** A resource that was last verified on a node, and that a desired state no longer declares there. */
export interface UndeclaredResource extends ResourceOnNode {
  readonly role: string;
  readonly id: string;
  /** Whether the usual rules remove it, or withdraw its access. */
  readonly isExpectedToGo: boolean;
  /** Whether it raises a question that git does not answer. */
  readonly isAsked: boolean;
}

/** Lists what `state` stops declaring of the roles that the nodes have, in the order in which it was applied. */
export function findUndeclaredResources(
  state: DesiredState,
  { states }: Pick<ObservedState, "states">,
  isSelected: (unit: string) => boolean,
): readonly UndeclaredResource[] {
  return state.nodes.flatMap((node) => {
    // The classification indexes these once for each list.
    const assignments = once(() => comparedAssignmentsOf(node, state));
    return (states.get(node.name)?.markers ?? []).flatMap(({ unit, result, proved }) => {
      if (parseUnit(unit)?.kind !== "role" || !isSelected(unit) || result === "released" || proved === null) return [];

      // What rollcall has neither created nor can remove, such as a health check, leaves nothing behind.
      const role = ownerOf(unit);
      const listed = proved.resources
        .filter(({ removal, origin }) => removal !== null || origin === "added")
        .map((resource) => entryOfProof(resource, role));

      return classifyOwnedResources(listed, assignments()).released.map(({ owned, gone, isPurged }) => {
        const isAccess = gone !== null && isAccessFile(gone);
        const needsAnswer =
          gone !== null && cautionOf(gone) !== undefined && answerOf(node, role, owned.id) === undefined;
        const goes = isPurged === true || isAccess || (isExpectedToGo(owned, unit, node, state) && !needsAnswer);
        const isAnswered = answerOf(node, role, owned.id) !== undefined || keepsLeftovers(role, state);
        return {
          node: node.name,
          resource: resourceName(owned, owned.removal),
          role,
          id: owned.id,
          isExpectedToGo: goes,
          isAsked: !goes && !isInertResource(owned) && !isAnswered,
        };
      });
    });
  });
}
