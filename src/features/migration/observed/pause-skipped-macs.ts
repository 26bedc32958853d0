import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import { laterOf } from "../../../kit/compare-text.ts";
import type { RolloutEvent, RolloutEventBody } from "../../../model/observed/rollout-event.ts";
import { rolloutId } from "../../../model/unit.ts";
import { appendEvents } from "../../../observed/append-events.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { foldRollout } from "../../../plan/rollout/fold-rollout.ts";
import type { ObservedFiles, ObservedWrites } from "../../../ports/observed-store.ts";
import type { Unit, UnitTarget } from "../../../units/contract.ts";
import { unitsOf } from "../../../units/index.ts";
import type { LastRun } from "./last-run.ts";

const RUN_ID = "conversion";
const ACTOR = "rollcall";
const REASON = "rollcall 0.1.0 left out the macOS nodes; resume runs the parcel there";

/** Release 0.1.0 ran no parcel on macOS. Each parcel that it left out gets a paused round, so that a person decides. */
export async function pauseSkippedMacs(
  files: ObservedFiles,
  observedState: ObservedState,
  lastRun: LastRun,
  commits: EarlierCommits,
): Promise<ObservedWrites> {
  const state = await commits.load(lastRun.commit, "");
  if (state === null || !state.nodes.some(({ os }) => os === "macos")) return new Map();

  // A clock would give every reading another conversion.
  const times = [...observedState.rollouts.values()].flat().map((event) => event.at);
  const stamp = { at: times.reduce(laterOf, new Date(0).toISOString()), run_id: RUN_ID, actor: ACTOR };

  const parcels = unitsOf(state, observedState).filter(({ kind }) => kind === "command");
  return new Map(
    parcels.flatMap((unit) => {
      const log = observedState.rollouts.get(rolloutId(unit.id, unit.digest)) ?? [];
      const macs = listSkippedMacs(unit, log, observedState);
      const events = macs.length === 0 ? [] : pausedRound(unit, macs, log, lastRun);
      const stamped = events.map((event) => ({ ...event, ...stamp }));
      return [...appendEvents(files, unit.id, unit.digest, RUN_ID, stamped)];
    }),
  );
}

function listSkippedMacs(unit: Unit, log: readonly RolloutEvent[], { states }: ObservedState): readonly UnitTarget[] {
  const rollout = foldRollout(log);
  if (rollout?.hold) return [];

  const first = log.find((event) => event.event === "created");
  const isUnsupported = (node: string): boolean =>
    first?.left_out.some((other) => other.node === node && other.reason === "unsupported-os") === true;
  // A parcel for macOS nodes alone has no log.
  const isLeftOut = (node: string): boolean => rollout === null || (isUnsupported(node) && !rollout.nodes.has(node));
  const hasMarker = (node: string): boolean =>
    states.get(node)?.markers.some((marker) => marker.unit === unit.id) === true;

  return unit.targets.filter(({ node, os }) => os === "macos" && isLeftOut(node) && !hasMarker(node));
}

function pausedRound(
  unit: Unit,
  macs: readonly UnitTarget[],
  log: readonly RolloutEvent[],
  { commit, generation }: LastRun,
): readonly RolloutEventBody[] {
  const created: RolloutEventBody = {
    event: "created",
    unit: unit.id,
    digest: unit.digest,
    round: (foldRollout(log)?.round ?? 0) + 1,
    generation,
    commit,
    created_by: ACTOR,
    strategy: unit.strategy,
    targets: macs.map(({ node, action, digest }) => ({ node, action, digest })),
    waves: macs.map(({ node }) => [node]),
    reasons: { canary: "", second_canary: { missing: false, why: "" }, warnings: [] },
    left_out: [],
  };
  return [created, { event: "signal", signal: "pause", nodes: [], reason: REASON, accept_already_true: false }];
}
