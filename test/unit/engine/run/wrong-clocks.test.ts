import { describe, expect, it } from "vitest";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { NO_FILES } from "../../../../src/ports/no-files.ts";
import { snapshotBranch } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { file, Staged } from "./staged-fleet.ts";

const MINUTE = 60_000;
const WEB = "role:web";
const site = (fleet, text) => fleet.role([file("/etc/site", text)], { on_release: "remove" });
const texts = (fleet) => ["s", "p1"].map((name) => fleet.text(name, "/etc/site"));

async function withFastClock({ desk }, job) {
  desk.nowMs += 5 * MINUTE;
  await job();
  desk.nowMs -= 5 * MINUTE;
}

describe("after a job whose clock was five minutes ahead", () => {
  it.each([
    ["a change", (fleet) => site(fleet, "two"), "two"],
    ["the removal of a role", (fleet) => fleet.nodeFiles({ roles: [] }), null],
  ])("%s still waits for its soak", async (_, edit, inStaging) => {
    const fleet = new Staged({ stages: [{ name: "staging", match: ["s"], soak: "30m" }, { name: "production" }] });
    await fleet.stage(site(fleet, "one"));
    fleet.desk.nowMs += 60 * MINUTE;
    await withFastClock(fleet, () => fleet.desk.reconcile());
    await fleet.stage(edit(fleet));
    expect(texts(fleet)).toEqual([inStaging, "one"]);
    fleet.desk.nowMs += 60 * MINUTE;
    await fleet.desk.reconcile();
    expect(texts(fleet)).toEqual([inStaging, inStaging]);
  });

  it("its approval does not release a change again that was rolled back", async () => {
    const fleet = new Staged();
    const { desk } = fleet;
    await fleet.release(site(fleet, "one"));
    await fleet.stage(site(fleet, "two"));
    await withFastClock(fleet, () => desk.signal("promote", WEB));
    await desk.reconcile();
    expect(await desk.rollBack(WEB)).toMatchObject({ exit: 0 });
    expect(await desk.signal("start", WEB)).toMatchObject({ exit: 0 });
    await desk.reconcile();
    expect(texts(fleet)).toEqual(["two", "one"]);
  });

  it("what an audit finds is still repaired", async () => {
    const fleet = new Staged({ stages: undefined });
    await withFastClock(fleet, () => fleet.stage(site(fleet, "one")));
    fleet.install("p1");
    await fleet.desk.audit();
    await fleet.desk.reconcile();
    expect(texts(fleet)).toEqual(["one", "one"]);
  });

  it("a node that answers again no longer counts as unreachable", async () => {
    const fleet = new Staged({ stages: undefined });
    fleet.desk.faults = [{ node: "p1", fault: "unreachable" }];
    await withFastClock(fleet, () => fleet.stage(site(fleet, "one")));
    fleet.desk.faults = [];
    await fleet.desk.reconcile();
    const { heartbeats } = readObservedState(NO_FILES, snapshotBranch(fleet.desk.refs.live));
    expect(heartbeats.get("p1")).toMatchObject({ failing_since: null });
  });
});
