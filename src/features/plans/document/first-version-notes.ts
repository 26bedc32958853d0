import type { DesiredState } from "../../../desired/desired-state.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { verifiedProof } from "../../../plan/stages/carried-change.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { resourceType } from "../../../resources/index.ts";
import { declaredPath, isCreatedOnly } from "../../../resources/paths/declared-path.ts";
import { assignmentsOf } from "../../../units/index.ts";

interface States {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly observedState: ObservedState;
}

/** Names the edits of files that a role only creates. They make no item, because no node that has the file gets them. */
export function firstVersionNotes({ unit, cells }: UnitPlan, { state, baseState, observedState }: States): string[] {
  if (unit.kind !== "role" || baseState === null) return [];
  const name = cells.find(
    ({ node, state }) => state === "pending" && verifiedProof(observedState, unit.id, node),
  )?.node;
  if (name === undefined) return [];

  const resourcesIn = (fleet: DesiredState): readonly DeclaredResource[] => {
    const node = fleet.nodes.find((candidate) => candidate.name === name);
    return (node && assignmentsOf(node, fleet).find((role) => role.unit === unit.id)?.resources) ?? [];
  };
  const createdOnly = resourcesIn(state).filter(({ spec }) => isCreatedOnly(spec));
  if (createdOnly.length === 0) return [];

  const before = new Map(resourcesIn(baseState).map((resource) => [declaredPath(resource), sourceOf(resource)]));
  const edited = createdOnly.filter((resource) => {
    const earlier = before.get(declaredPath(resource));
    return earlier !== undefined && earlier !== sourceOf(resource);
  });
  if (edited.length === 0) return [];

  const paths = abbreviateList(edited.flatMap((resource) => declaredPath(resource) ?? []));
  return [`the role only creates ${paths}, so this edit reaches no node that has the file`];
}

function sourceOf(resource: DeclaredResource): string {
  const effects = resourceType(resource.spec.type)
    .writes(resource)
    .map(({ effect }) => effect);
  return resource.content?.sha256 ?? stableJson(effects);
}
