import { gitObservedStore } from "../../../src/adapters/observed/git-store.ts";
import { systemClock } from "../../../src/adapters/system/system-clock.ts";
import { readObservedState } from "../../../src/observed/read-observed-state.ts";
import { foldRollout } from "../../../src/plan/rollout/fold-rollout.ts";
import { parseStoredRecord } from "../../../src/shell/release-record.ts";
import type { Snapshot } from "../snapshot.ts";
import type { RolloutFleet } from "./rollout-fleet.ts";

/**
 * The final state of the nodes and of observed state, without the times and run ids that depend on how it was reached.
 */
export interface End {
  /** By node, then by path. */
  readonly nodes: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly releases: readonly object[];
  readonly record: object;
}

/** The paths whose names or contents differ for each run. */
const OF_RUNS = /^\/var\/lib\/rollcall\/(fence$|last$|written$|release-app$|baseline-.*\.(notes|steps)$|runs\/)/;

/** Captures every path that the nodes have written, the markers, the newest rollout and the lock. */
export class RolloutEnd {
  readonly #world: RolloutFleet;

  constructor(world: RolloutFleet) {
    this.#world = world;
  }

  async seen(): Promise<End> {
    const snapshots = await this.#world.snapshots();
    const nodes = Object.entries(snapshots).map(([name, one]) => [name, portrait(one)] as const);
    return { nodes: Object.fromEntries(nodes), releases: await this.#releases(), record: await this.#record() };
  }

  /** Reads each node's own record, without its commits. */
  async #releases(): Promise<readonly object[]> {
    const texts = await this.#world.exec("sed 's/^/app /' /var/lib/rollcall/release-app");
    return texts.map((text) => {
      const { present, extent, writers } = parseStoredRecord("app", text.split("\n")).record;
      return { digest: present.digest, extent, code: writers.map(({ code }) => code) };
    });
  }

  async #record(): Promise<object> {
    const store = gitObservedStore(this.#world.repository.directory, { branch: "observed", clock: systemClock });
    const { observed, live } = await store.read();
    const { states, reports, rollouts, damaged, reconciled } = readObservedState(observed, live);
    const folded = [...rollouts.values()].flatMap((events) => foldRollout(events) ?? []);
    const newest = folded.sort((a, b) => a.generation - b.generation).at(-1);
    const markers = [...states].map(([node, { markers: own }]) => [
      node,
      own.map(({ unit, result, digest, proved, machine_id }) => ({
        unit,
        result,
        digest,
        grade: proved?.grade,
        resources: proved?.resources,
        machine_id,
      })),
    ]);
    const lock = JSON.parse(this.#world.remote.message("refs/heads/observed-lock"));
    return {
      markers: markers.sort(),
      items: [...reports].map(([node, { items }]) => [node, items]).sort(),
      rollout: {
        state: newest?.state,
        round: newest?.round,
        waves: newest?.waves,
        ignored: newest?.ignored,
        nodes: [...(newest?.nodes.values() ?? [])].map(({ node, state, grade }) => ({ node, state, grade })),
      },
      superseded: folded.filter(({ state }) => state !== "completed").map(({ state }) => state),
      isReconciled: reconciled?.generation === newest?.generation,
      damaged,
      lockedBy: lock.holder,
    };
  }
}

function portrait(seen: Snapshot): Readonly<Record<string, string>> {
  const kept = [...seen].filter(([path]) => !OF_RUNS.test(path));
  const lines = kept.map(([path, { type, mode, uid, gid, sha256 = "", target = "" }]) => [
    path,
    `${type} ${mode.toString(8)} ${uid}:${gid} ${sha256}${target}`,
  ]);
  return Object.fromEntries(lines.sort());
}
