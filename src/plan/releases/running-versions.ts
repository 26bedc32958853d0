import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Surroundings } from "../deployed/deployed-version.ts";
import { releaseOn } from "../record/release-on.ts";
import { rollbacksByUnit, surroundingsOf } from "../rollback/rollback-log.ts";

/** The version of a role that a node runs, or was getting when its last visit ended. */
export interface RunningVersion {
  readonly node: Node;
  readonly marker: Marker;
  readonly commit: string;
  readonly unitDigest: string;
  readonly digest: string;
  readonly surroundings: Surroundings;
  /** False if the node may have only a part of it, or something else. */
  readonly isCertain: boolean;
}

/** Returns the merged version of a role that each node has. The verified one stands in for an unmerged change. */
export function runningVersions(
  unit: string,
  { nodes }: DesiredState,
  observedState: ObservedState,
): readonly RunningVersion[] {
  const rollbacks = rollbacksByUnit(observedState).get(unit) ?? [];
  return nodes.flatMap((node) => {
    const marker = observedState.states.get(node.name)?.markers.find((candidate) => candidate.unit === unit);
    if (marker === undefined || marker.result === "released") return [];

    const { present, extent } = releaseOn(node.name, unit, observedState);
    const isUnverified = present?.commit != null && present.digest !== marker.proved?.digest;
    const version = isUnverified ? present : marker.proved;
    if (!version?.commit) return [];

    const { commit, digest, unit_digest: unitDigest } = version;
    const surroundings = surroundingsOf(version, rollbacks) ?? { secrets: commit };
    const machine = observedState.reports.get(node.name)?.machine_id ?? marker.machine_id;
    const isSameMachine = marker.machine_id === null || marker.machine_id === machine;
    const isCertain = isSameMachine && extent === "whole" && present?.digest === digest;
    return { node, marker, commit, unitDigest, digest, surroundings, isCertain };
  });
}
