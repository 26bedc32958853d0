import { describe, expect, it } from "vitest";
import { gitObservedStore } from "../../../../src/adapters/observed/git-store.ts";
import { createFleetContext } from "../../../../src/cli/fleet.ts";
import type { ObservedState } from "../../../../src/observed/observed-state.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { rollbacksByUnit } from "../../../../src/plan/rollback/rollback-log.ts";
import { foldRollout } from "../../../../src/plan/rollout/fold-rollout.ts";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";
import { isAtLeast, RELEASE_COMMITS, type ReleaseVersion } from "../../../compatibility/releases/fixture.ts";
import { emptyDirectory } from "../../../support/git-remote/bare-remote.ts";
import { held, movedClock, put, record, type Store, storeIn } from "../../adapters/observed/stores.ts";

/** The store verifies no signatures, because the keys of the releases are gone. */
function convertingStore({ directory }: ClonedFleet): Store {
  const { convertObserved: convert } = createFleetContext(directory);
  return gitObservedStore(directory, { branch: "observed", clock: movedClock("2030-01-01"), convert });
}

function open(version: ReleaseVersion): { readonly fleet: ClonedFleet; readonly store: Store } {
  const fleet = new ClonedFleet(RELEASE_COMMITS[version]);
  return { fleet, store: convertingStore(fleet) };
}

async function stateIn(store: Store, then?: Date): Promise<ObservedState> {
  const { observed, live } = await store.read(then);
  return readObservedState(observed, live);
}

function markerOf({ states }: ObservedState, node: string, unit: string) {
  return states.get(node)?.markers.find((marker) => marker.unit === unit);
}

function eventsOf({ rollouts }: ObservedState, unit = "") {
  return [...rollouts].flatMap(([id, events]) => (id.startsWith(unit) ? events : []));
}

function factsOf({ states, reports, heartbeats, rollouts, freezes, reconciled, dataLedger, damaged }: ObservedState) {
  return { states, reports, heartbeats, rollouts, freezes, reconciled, dataLedger, damaged };
}

it.each(Object.keys(RELEASE_COMMITS) as ReleaseVersion[])(
  "the state of release %s is converted whole",
  async (version) => {
    const { fleet, store } = open(version);
    const before = fleet.remote.refs();
    const state = await stateIn(store);
    expect([state.damaged, state.states.size, state.reports.size, state.heartbeats.size]).toEqual([[], 3, 3, 3]);
    expect(fleet.remote.refs()).toEqual(before);

    // History keeps every event that says something.
    const lines = fleet.remote.git("grep", "-h", '"seq":', "observed", "--", "*.jsonl").trim().split("\n");
    const events = eventsOf(state);
    expect(events).toHaveLength(lines.filter((line) => !line.includes('"rollback-continued"')).length);
    expect(events).toContainEqual(
      expect.objectContaining({ event: "secrets-rotated", node: "n2", secrets: ["age:password"] }),
    );
    const copy = /^before overwriting, saved .* as \/var\/lib\/rollcall\/saved\/[\w-]+\/srv\/shared\.conf$/;
    const remarks = events.filter(
      (event) => event.event === "remark" && event.kind === "saved" && copy.test(event.message),
    );
    expect(remarks).toHaveLength(isAtLeast(version, "0.3.0") ? 3 : 0);

    // A failed release has left n3 out of service. Before 0.8.0, only the logs knew which release that was.
    const failed = markerOf(state, "n3", "role:drained");
    expect(failed?.drained).toEqual([
      { role: "drained", is_out: true, hosts: [], has_failed: false, former_names: [] },
    ]);
    expect(failed?.record).toMatchObject({
      present: { digest: failed?.digest },
      extent: isAtLeast(version, "0.8.0") ? "whole" : "unknown",
      writers: [{ unit: "role:drained", code: isAtLeast(version, "0.8.0") ? { data: "commands" } : null }],
    });
    const roles = [...state.states.values()].flatMap(({ markers }) =>
      markers.filter(({ unit }) => unit.startsWith("role:")),
    );
    expect(roles.filter((marker) => marker.record === undefined)).toEqual([]);

    const causesOf = (unit: string) =>
      eventsOf(state, unit).flatMap((event) => (event.event === "node-failed" ? [event.cause] : []));
    expect(causesOf("role:drained@")).toEqual([{ kind: "other" }]);
    if (version === "0.7.0") expect(causesOf("role:converted@")).toEqual([{ kind: "other", isForwardOnly: true }]);
    // The message alone would say the same as that of 0.7.0.
    if (isAtLeast(version, "0.8.0")) expect(causesOf("role:converted@")).toEqual([{ kind: "other" }]);

    const paused = [...state.rollouts.values()].map(foldRollout).filter((rollout) => rollout?.hold);
    expect(paused).toMatchObject([{ unit: "role:paused", hold: { signal: "pause" } }]);
    const freezes = (state.freezes ?? []).map(({ event }) => event);
    expect(freezes).toEqual(isAtLeast(version, "0.4.0") ? ["freeze", "unfreeze", "freeze"] : []);
    if (isAtLeast(version, "0.5.0")) {
      const [rollback] = rollbacksByUnit(state).get("role:held") ?? [];
      const pin = rollback?.request.pins.find(({ from }) => from !== null);
      expect(rollback).toMatchObject({
        endedBy: null,
        span: { target: pin?.to.commit, releases: [pin?.from?.commit] },
      });
    }
  },
);

describe("the conversion of a branch", () => {
  const tip = (fleet: ClonedFleet, branch: string): string => fleet.remote.git("rev-parse", branch).trim();

  it("causes no commit by itself, and is stored whole with the next one", async () => {
    const { fleet, store } = open("0.9.0");
    const old = tip(fleet, "observed");
    const converted = factsOf(await stateIn(store));

    const sameText = (files) => new Map([["fleet.json", files.read("fleet.json")]]);
    expect(await record(store, sameText)).toMatchObject({ kind: "unchanged" });
    expect(tip(fleet, "observed")).toBe(old);

    await record(store, put({ "board.md": "new" }));
    expect(tip(fleet, "observed^")).toBe(old);
    const paths = fleet.remote.git("ls-tree", "-r", "--name-only", "observed").trim().split("\n");
    const others = paths.filter((path) => !/^nodes\/.*\/(state|report)\.json$|^rollouts\/.*\.jsonl$/.test(path));
    expect(others).toEqual(["board.md", "data.json", "fleet.json", "freezes.jsonl", "metrics.prom"]);

    // A run may be killed here, with only one branch converted.
    expect(fleet.remote.file("observed-live", "heartbeats.json")).not.toContain('"v":8');
    expect(factsOf(await stateIn(convertingStore(fleet)))).toEqual(converted);

    await store.publish(put({ note: "new" }));
    expect(factsOf(await stateIn(storeIn(fleet.directory)))).toEqual(converted);
  });

  it("leaves earlier commits readable, by time and by id", async () => {
    const { fleet, store } = open("0.7.0");
    const old = tip(fleet, "observed");
    const { states, rollouts } = await stateIn(store);
    await record(store, put({ "board.md": "new" }));

    expect(await stateIn(store, new Date("2029-01-01"))).toMatchObject({ commit: old, states, rollouts, damaged: [] });
    const files = await createFleetContext(fleet.directory).commits.observed(old);
    expect(readObservedState(files, files).states).toEqual(states);
  });

  it("takes a role's record from the logs before a compaction deletes them", async () => {
    const { fleet, store } = open("0.7.0");
    const { states } = await stateIn(store);

    const dropLogs = (files) =>
      new Map(files.paths.filter((path) => path.startsWith("rollouts/")).map((path) => [path, null]));
    await store.reroot(dropLogs, { message: "compact", lock: await held(store, "r1") });
    expect(await stateIn(storeIn(fleet.directory))).toMatchObject({ states, rollouts: new Map() });
    expect(fleet.remote.git("rev-list", "--count", "observed").trim()).toBe("1");
  });

  it("fetches the commits that it needs into a shallow clone", async () => {
    const fleet = new ClonedFleet(RELEASE_COMMITS["0.3.0"]);
    fleet.git("commit", "-qm", "update the action", "--allow-empty");
    fleet.git("push", "-q");
    fleet.directory = emptyDirectory();
    fleet.git("clone", "-q", "--depth=1", `file://${fleet.remote.path}`, ".");

    const { reconciled } = await stateIn(convertingStore(fleet));
    expect(fleet.git("rev-list", "origin/main")).toContain(reconciled?.commit);
  });

  it("also covers an older file that is restored from the history later", async () => {
    const { fleet, store } = open("0.7.0");
    const path = "nodes/87/n3/state.json";
    const older = fleet.remote.file("observed", path);
    const { states } = await stateIn(store);
    await record(store, put({ [path]: "{" }));

    await record(storeIn(fleet.directory), put({ [path]: older }));
    const restored = await stateIn(store);

    // Only the first conversion adds keys and groups, which it reads from the fleet's commits.
    const withoutAccess = (all: typeof states) =>
      JSON.parse(JSON.stringify([...all], (key, value) => (key === "access" ? undefined : value)));
    expect([withoutAccess(restored.states), restored.damaged]).toEqual([withoutAccess(states), []]);
  });
});
