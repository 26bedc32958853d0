import { describe, expect, it } from "vitest";
import { nodeReportPath, nodeStatePath } from "../../../../src/model/observed/observed-layout.ts";
import {
  liveFiles,
  liveHeartbeats,
  nodeNames,
  observedFiles,
  reportText,
  stateText,
} from "../../../support/adapters/observed/large-record.ts";
import { bareRemote, fleetCheckout } from "../../../support/git-remote/bare-remote.ts";
import { held, movedClock, record, storeIn } from "./stores.ts";

const NODES = nodeNames(1000);

describe("observed state for 1,000 nodes", () => {
  it("does not grow with heartbeats, and grows by seven git objects when one node changes", async () => {
    const remote = bareRemote();
    const directory = fleetCheckout(remote);
    const clock = movedClock();
    const store = storeIn(directory, clock);
    const lock = await held(store, "r1", { leaseMs: 48 * 3_600_000 });
    await record(store, () => observedFiles(NODES), lock);
    await store.publish(() => liveFiles(NODES, clock.now()));
    const reachable = () => remote.git("rev-list", "--all", "--objects").split("\n").length;
    const before = { tip: remote.refs()["refs/heads/observed"], objects: reachable() };

    for (let hour = 0; hour < 3; hour++) {
      clock.minutes(60);
      const answer = await store.publish(() => new Map([["heartbeats.json", liveHeartbeats(NODES, clock.now())]]));
      expect(answer.kind).toBe("recorded");
    }
    const same = await record(store, () => observedFiles(NODES), lock);
    expect(same.kind).toBe("unchanged");
    expect({ tip: remote.refs()["refs/heads/observed"], objects: reachable() }).toEqual(before);

    const [node = ""] = NODES.slice(471);
    const change = new Map([
      [nodeStatePath(node), stateText(node, "2026-12-01T00:00:00Z")],
      [nodeReportPath(node), reportText(node, "of the other network")],
    ]);
    expect((await record(store, () => change, lock)).kind).toBe("recorded");
    const made = remote.git("rev-list", "--objects", "observed", "--not", before.tip ?? "").split("\n");
    // They are one commit, four trees and the two files.
    expect(made).toHaveLength(7);
  });
});
