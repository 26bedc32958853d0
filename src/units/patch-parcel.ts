import type { DesiredState, Fleet, Node } from "../desired/desired-state.ts";
import type { Parcel, Patch } from "../desired/parcels/parcel.ts";
import { stageOf } from "../desired/stage-of.ts";
import { resourceProvides } from "../resources/index.ts";
import type { PatchSpec } from "../resources/patch/patch-spec.ts";
import type { ParcelKindSettings } from "./command-parcel.ts";
import { ROLE_KIND } from "./role.ts";

export function patchUnit({ risk, canary, concurrent, change }: Parcel, { rollout }: Fleet): ParcelKindSettings {
  const onlyTested = change.kind === "patch" && change.onlyTested;
  return {
    ...(onlyTested && { onlyTested }),
    provable: true,
    byHand: null,
    mustFailFirst: false,
    strategy: risk === "safe" ? "safe" : "waves",
    policy: { canary, concurrent, failureThreshold: rollout.failureThreshold },
    pace: { parallel: rollout.parallel, hours: rollout.hours, interrupts: true },
    rollback: "none: updates are not undone; each node records the versions that changed",
    notes: [],
    recovery: null,
    reversible: false,
    onFailure: "print",
  };
}

export function patchSpec(
  { id, digest }: Parcel,
  { updates, exclude, timeoutMs, onlyTested }: Patch,
  node: Node | null,
  state: DesiredState,
): PatchSpec {
  const pinned = node === null ? [] : pinnedPackages(node, state);
  const { stages } = state.fleet;
  const stage = node === null ? 0 : stageOf(node, stages, state.roles);
  return {
    type: "patch",
    id: `patch:${id}`,
    receipt: `patches/${id}-${digest.slice(0, 12)}`,
    updates,
    exclude: [...new Set([...exclude, ...pinned])],
    timeoutMs,
    ...(onlyTested && { onlyTested: { hasEarlierStage: stage > 0, hasLaterStage: stage < stages.length - 1 } }),
  };
}

/** Returns the packages whose version a role pins, since updating them would only create drift. */
function pinnedPackages(node: Node, state: DesiredState): readonly string[] {
  const specs = ROLE_KIND.assignments(node, state).flatMap(({ resources }) => resources.map(({ spec }) => spec));
  return specs.flatMap((spec) =>
    resourceProvides(spec, "package") && "name" in spec && "version" in spec && spec.version !== "present"
      ? [String(spec.name).replace(/:.*/, "")]
      : [],
  );
}
