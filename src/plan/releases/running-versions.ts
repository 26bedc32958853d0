import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { stayedDigest } from "../data/converted-data.ts";
import type { Surroundings } from "../deployed/deployed-version.ts";
import { keptDigest } from "../drift/kept-changes.ts";
import { rollbacksByUnit, surroundingsOf } from "../rollback/rollback-log.ts";
import { wasRolledBack } from "../rollout/rolled-back-visits.ts";
import { attemptsOf } from "./attempts.ts";

/** The version of a role that a node runs, or was getting when its last visit ended. */
export interface RunningVersion {
  readonly node: Node;
  readonly marker: Marker;
  readonly commit: string;
  readonly unitDigest: string;
  readonly digest: string;
  readonly surroundings: Surroundings;
}

/** Reads from the markers which merged version of a role each node has. */
export function runningVersions(
  unit: string,
  { nodes }: DesiredState,
  observedState: ObservedState,
): readonly RunningVersion[] {
  const attempts = new Map(
    attemptsOf(observedState.rollouts, unit).map((one) => [`${one.node} ${one.runId} ${one.digest}`, one]),
  );
  const rollbacks = rollbacksByUnit(observedState).get(unit) ?? [];
  return nodes.flatMap((node) => {
    const marker = observedState.states.get(node.name)?.markers.find((one) => one.unit === unit);
    if (marker === undefined || marker.result === "released") return [];
    const { proved, digest, run_id } = marker;
    const names = [node.name, ...node.aliases];
    const isUnfinished = digest !== proved?.digest && !names.some((one) => wasRolledBack(one, marker, observedState));
    const attempt = isUnfinished ? names.map((one) => attempts.get(`${one} ${run_id} ${digest}`)).find(Boolean) : null;
    const stayed = stayedDigest(marker) ?? keptDigest(marker);
    const version =
      attempt ??
      (stayed ? [...attempts.values()].findLast((one) => one.digest === stayed && names.includes(one.node)) : null) ??
      (proved?.commit ? { ...proved, commit: proved.commit, unitDigest: proved.unit_digest } : null);
    if (version === null) return [];
    const { commit, unitDigest } = version;
    const surroundings = surroundingsOf(version, rollbacks) ?? { secrets: commit };
    return { node, marker, commit, unitDigest, digest: version.digest, surroundings };
  });
}
