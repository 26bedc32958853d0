import { cached } from "../../kit/cached.ts";
import type { Proof } from "../../model/observed/marker.ts";
import { ownerOf } from "../../model/unit.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { UnitTarget } from "../../units/contract.ts";
import { roleNodeDigest } from "../../units/node-digest.ts";
import { roleOnNode } from "../../units/role.ts";
import { markerOf, type PlanContext } from "../fleet/plan-context.ts";
import { isRemoval } from "./merged-revert.ts";
import { newestFirst, versionHistory } from "./version-history.ts";

const histories = new WeakMap<PlanContext, Map<string, ReturnType<typeof versionHistory>>>();

/** Returns whether main gives a node the version that it ran before, apart from the removals with which a revert begins. */
export function getsPreviousVersion(
  unit: string,
  { node, digest }: Pick<UnitTarget, "node" | "digest">,
  context: PlanContext,
): boolean {
  const current = markerOf(unit, node, context)?.proved;
  if (!current) return false;
  const byUnit = cached(histories, context, () => new Map());
  const history = cached(byUnit, unit, () => versionHistory(context.observedState.rollouts, unit));
  const previous = newestFirst(history.get(node) ?? []).find((one) => one.digest !== current.digest)?.digest;
  return (
    previous !== undefined && (previous === digest || previous === digestAfterRemovals(unit, node, current, context))
  );
}

/** Returns the digest of main's version without its leading removals of what `current` has, or null if it has none. */
function digestAfterRemovals(
  unit: string,
  name: string,
  current: Proof,
  { state }: Pick<PlanContext, "state">,
): string | null {
  const [declared, node] = [state.roles.get(ownerOf(unit)), nodeIn(state, name)];
  if (declared === undefined || node === undefined) return null;
  const role = roleOnNode(declared, node, state);
  const end = role.resources.findIndex(({ spec }) => resourceType(spec.type).removal(spec) !== null);
  // The earlier version may itself begin with removals.
  const last = role.resources.slice(0, Math.max(end, 0)).findLastIndex((one) => removesPartOf(current, one));
  return last < 0 ? null : roleNodeDigest({ ...role, resources: role.resources.slice(last + 1) }, node);
}

function removesPartOf({ resources }: Proof, resource: DeclaredResource): boolean {
  if (!isRemoval(resource)) return false;
  const { spec } = resource;
  const subject = "path" in spec ? spec.path : "name" in spec ? spec.name : null;
  return resources.some(({ removal }) => removal !== null && (removal.path ?? removal.name) === subject);
}
