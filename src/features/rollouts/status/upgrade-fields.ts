import type { DesiredState } from "../../../desired/desired-state.ts";
import type { RolloutDocument } from "../../../model/document/rollout-document.ts";
import { parseUnit, unitId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { baseArtifactsOf, type UpgradeParcel, upgradesByProfile } from "../../../units/earlier-upgrades.ts";

type Version = Omit<NonNullable<RolloutDocument["upgrade"]>, "profile" | "binary_name">;

/** Adds to the document of an upgrade what it installs, and what each node ran before. */
export function withUpgradeFields(
  document: RolloutDocument,
  state: DesiredState | null,
  { states, reports }: ObservedState,
): RolloutDocument {
  const change = state?.parcels.get(parseUnit(document.unit)?.name ?? "")?.change;
  if (state === null || change?.kind !== "upgrade") return document;

  const history = upgradesByProfile(state).get(change.profile) ?? [];
  const place = history.findIndex(({ id }) => unitId("parcel", id) === document.unit);
  const own = history[place];
  if (own === undefined) return document;

  const previousOn = (node: string): Version | null => {
    const markers = states.get(node)?.markers ?? [];
    const isApplied = ({ id }: UpgradeParcel): boolean =>
      markers.some(({ unit, result }) => unit === unitId("parcel", id) && result === "converged");
    const earlier = history.slice(0, place).findLast(isApplied);
    if (earlier !== undefined) return versionOf(earlier, state);

    const recorded = markers.find(({ unit }) => unit === document.unit)?.previous_version;
    const version = recorded ?? (isApplied(own) ? undefined : reports.get(node)?.versions?.[change.profile]);
    return version === undefined ? null : { version, artifacts: [] };
  };
  const withChecksum = (node: string, previous: Version | null): (Version & { checksum?: string }) | null => {
    const sum = states.get(node)?.markers.find(({ unit }) => unit === document.unit)?.previous_checksum;
    return previous === null || sum === undefined ? previous : { ...previous, checksum: `sha256:${sum}` };
  };
  return {
    ...document,
    upgrade: { profile: change.profile, binary_name: change.program, ...versionOf(own, state) },
    nodes: document.nodes.map((node) => ({ ...node, previous: withChecksum(node.node, previousOn(node.node)) })),
  };
}

function versionOf(parcel: UpgradeParcel, state: DesiredState): Version {
  const { change } = parcel;
  const artifacts = baseArtifactsOf(parcel, change, state) ?? change.artifacts;
  return {
    version: change.version,
    artifacts: artifacts.map(({ architecture, url, sha256 }) => ({ architecture, url, checksum: `sha256:${sha256}` })),
  };
}
