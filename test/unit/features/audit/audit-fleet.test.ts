import { describe, expect, it } from "vitest";
import { runAudit } from "../../../../src/features/audit/audit.ts";
import { HEARTBEATS_FILE, liveReportPath, nodeStatePath } from "../../../../src/model/observed/observed-layout.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { NO_FILES } from "../../../../src/ports/no-files.ts";
import { snapshotBranch } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import type { StoreFault } from "../../../../src/simulation/adapters/observed/store-faults.ts";
import { WHOLE_FLEET } from "../../../../src/workspace/selectors.ts";
import { BY_HAND } from "../../../invariants/laws/honesty.ts";
import { settled } from "../../../invariants/laws/search.ts";
import { fleetOf, textsOf } from "../../../invariants/laws/world/declared.ts";
import { AGENT } from "../../../invariants/laws/world/kind.ts";
import { editNode } from "../../../invariants/laws/world/merges.ts";
import { MERGED } from "../../../invariants/laws/world/repository.ts";
import type { World } from "../../../invariants/laws/world/world.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

// These tests cover what an audit stores, and storage failures. test/invariants/stories/audit.yaml covers the rest.

const NAMES = ["n1", "n2"];
const HOUR = 3_600_000;

interface Audit {
  readonly faults?: readonly StoreFault[];
  readonly nodes?: readonly string[];
  /** Text to append to the fleet's files, keyed by path. */
  readonly says?: Readonly<Record<string, string>>;
  readonly isMerged?: boolean;
  readonly hasHistory?: boolean;
  readonly passes?: boolean;
  /** Is called after the audit has read the nodes, and before it stores its results. */
  readonly meanwhile?: () => void;
}

async function audit(world: World, more: Audit = {}) {
  const { faults = [], nodes = [], says = {}, isMerged = true, hasHistory = true, passes = false } = more;
  const probes: unknown[] = [];
  const recheck = {
    run: async (probe: unknown) => {
      probes.push(probe);
      return { passed: passes, message: "it said so" };
    },
  };
  const texts = textsOf(world.declared);
  for (const [path, text] of Object.entries(says)) texts[path] += text;
  const files = textFiles(texts);
  const standing = { ...MERGED, merged: isMerged, head: hasHistory ? "a".repeat(40) : null };
  const result = await world.ask((ports) => {
    const repository = { ...ports.repository, workingTree: async () => files, status: async () => standing };
    const store = () => {
      const own = new MemoryStore(world.refs, ports.clock, faults);
      const publish = own.publish.bind(own);
      own.publish = (...request) => {
        more.meanwhile?.();
        return publish(...request);
      };
      return own;
    };
    return runAudit({ ...ports, repository, store, recheck }, { ...WHOLE_FLEET, nodes });
  });
  const document = result?.document as { corrective: { item: { discovered_at: string } }[]; aside: { why: string }[] };
  return { exit: result?.exitCode, text: result?.text(PLAIN) ?? "", probes, ...document };
}

const proved = () => settled(fleetOf("n1 n2 | a"));
const reports = ({ refs }: World) => NAMES.map((name) => refs.live.files.get(liveReportPath(name)));
const heartbeat = (world: World, node: string) => world.observedState.heartbeats.get(node);

describe("storing an audit's results", () => {
  it("writes a heartbeat and a report per node, and a repeated audit changes only timestamps", async () => {
    const world = await proved();
    await audit(world);
    expect([...world.refs.live.files.keys()].sort()).toEqual([HEARTBEATS_FILE, ...NAMES.map(liveReportPath)].sort());
    const at = new Date(world.nowMs).toISOString();
    const rest = { outcome: "converged", message: "", failing_since: null, recheck: null };
    expect(heartbeat(world, "n1")).toEqual({ observed_at: at, attempted_at: at, ...rest });
    const before = reports(world);
    await audit(world);
    expect(reports(world)).toEqual(before);
    expect(heartbeat(world, "n1")?.observed_at).toBe(new Date(world.nowMs).toISOString());
  });

  // host-state/4.discovered-at
  it("keeps the time when drift was first seen and when a node became unreachable", async () => {
    const world = await proved();
    world.write("n2", "a", BY_HAND);
    const first = await audit(world);
    const before = reports(world);
    const again = await audit(world);
    expect([again.corrective[0]?.item.discovered_at, reports(world)]).toEqual([
      first.corrective[0]?.item.discovered_at,
      before,
    ]);
    const seen = new Date(world.nowMs).toISOString();
    world.off = new Set(["n2"]);
    await audit(world);
    const failing = new Date(world.nowMs).toISOString();
    await audit(world);
    expect(heartbeat(world, "n2")).toMatchObject({ observed_at: seen, failing_since: failing });
  });

  it("keeps newer results and those of unselected nodes, and drops those of removed nodes", async () => {
    const world = await proved();
    await audit(world);
    const before = world.refs.live;
    await audit(world);
    const theirs = world.refs.live;
    // This audit begins a minute before the other one, and ends after it.
    Object.assign(world.refs, { live: before });
    world.nowMs -= HOUR + 60_000;
    world.write("n1", "a", BY_HAND);
    await audit(world, { nodes: ["n1"], meanwhile: () => Object.assign(world.refs, { live: theirs }) });
    expect([...world.refs.live.files]).toEqual([...theirs.files]);
    await audit(world, { nodes: ["n1"] });
    expect(NAMES.map((name) => heartbeat(world, name)?.outcome)).toEqual(["drift", "converged"]);
    editNode(world, "n2", { joined: false });
    await audit(world);
    expect([...world.refs.live.files.keys()].sort()).toEqual([HEARTBEATS_FILE, liveReportPath("n1")].sort());
  });

  it("overwrites a result that was stored by a clock running a year ahead", async () => {
    const world = await proved();
    world.nowMs += 365 * 24 * HOUR;
    await audit(world);
    world.nowMs -= 365 * 24 * HOUR;
    world.write("n1", "a", BY_HAND);
    await audit(world);
    expect(heartbeat(world, "n1")).toMatchObject({
      outcome: "drift",
      attempted_at: new Date(world.nowMs).toISOString(),
    });
  });

  it("is not needed to report drift, so audit exits 1 without git history too", async () => {
    const world = await proved();
    world.write("n1", "a", BY_HAND);
    expect((await audit(world, { hasHistory: false })).exit).toBe(1);
  });
});

describe("recording the drift that an audit finds", () => {
  const drift = ({ observedState }: World) =>
    [...observedState.rollouts.values()].flat().flatMap((event) => (event.event === "drift-found" ? [event] : []));

  it.each(["role", "agent"])(
    "takes one commit for all nodes and none while the drift is unchanged (unit kind %s)",
    async (kind) => {
      const world = kind === "agent" ? await settled(fleetOf("n1 n2 | a", AGENT)) : await proved();
      for (const name of NAMES) world.write(name, "a", BY_HAND);
      const { length } = world.refs.observed.commits;
      for (let turn = 0; turn < 3; turn++) await audit(world);
      expect([world.refs.observed.commits.length - length, drift(world).map(({ node }) => node)]).toEqual([1, NAMES]);
      // The stored board must show the drift too.
      expect(world.refs.observed.files.get("board.md")).toContain("changed on the node");
    },
  );

  it("adds no duplicate event when a concurrent audit or apply has already recorded it", async () => {
    const world = await proved();
    world.write("n1", "a", BY_HAND);
    const rivals = { audit: (other: World) => audit(other), apply: (other: World) => other.apply(["n1"]) };
    for (const rival of Object.values(rivals)) {
      const [own, other] = [world.clone(), world.clone()];
      await rival(other);
      await audit(own, { faults: [{ on: "record", fault: "race", writes: other.refs.observed.files }] });
      expect([drift(own), own.refs.observed.files]).toEqual([drift(other), other.refs.observed.files]);
      // An apply also logs its copy of the edit.
      expect(drift(own).filter(({ items }) => items.includes("file:/srv/a"))).toHaveLength(1);
    }
  });

  it("is not undone by an older concurrent audit, or suppressed by a timestamp in the future", async () => {
    const world = await proved();
    const later = world.clone();
    later.write("n1", "a", BY_HAND);
    later.nowMs += 60_000;
    await audit(later);
    world.write("n2", "a", BY_HAND);
    await audit(world, { faults: [{ on: "record", fault: "race", writes: later.refs.observed.files }] });
    expect(drift(world).map(({ node, items }) => [node, items.length])).toEqual([
      ["n1", 1],
      ["n2", 1],
    ]);
    const kept = readObservedState(snapshotBranch(world.refs.observed), NO_FILES).reports;
    expect(NAMES.map((name) => kept.get(name)?.items.length)).toEqual([1, 1]);
    world.nowMs += 365 * 24 * HOUR;
    world.write("n1", "a", world.declared.roles.a?.text ?? "");
    await audit(world);
    world.nowMs -= 365 * 24 * HOUR;
    world.write("n1", "a", BY_HAND);
    await audit(world);
    expect(drift(world).map(({ items }) => items.length)).toEqual([1, 1, 0, 1]);
  });

  it("is capped at 50 events for a flapping node, without affecting other nodes", async () => {
    const world = await proved();
    const declared = world.text("n1", "a") ?? "";
    world.write("n2", "a", BY_HAND);
    for (let turn = 0; turn < 60; turn++) {
      world.write("n1", "a", turn % 2 === 0 ? BY_HAND : declared);
      await audit(world);
    }
    expect(drift(world).filter(({ node }) => node === "n1")).toHaveLength(50);
    expect(drift(world).filter(({ node }) => node === "n2")).toHaveLength(1);
  });
});

describe("audit with unusable observed state", () => {
  it("exits 4 when results cannot be stored, or 3 if it also found drift", async () => {
    const world = await proved();
    const faults: StoreFault[] = [{ on: "publish", fault: "refused", message: "no" }];
    expect((await audit(world, { faults })).exit).toBe(4);
    world.write("n1", "a", BY_HAND);
    expect(await audit(world, { faults })).toMatchObject({
      exit: 3,
      text: expect.stringContaining("nothing was recorded"),
    });
    expect((await audit(world, { faults: [{ on: "read", fault: "refused", message: "no" }] })).exit).toBe(3);
  });

  it("rewrites damaged heartbeats and reports, and exits 4 for a damaged node state", async () => {
    const world = await proved();
    await audit(world);
    const damaged = [HEARTBEATS_FILE, liveReportPath("n1")];
    world.refs.live = {
      ...world.refs.live,
      files: new Map([...world.refs.live.files, ...damaged.map((path) => [path, "{"] as const)]),
    };
    const fixed = await audit(world);
    expect(fixed.exit).toBe(0);
    for (const path of damaged) expect(fixed.text).toContain(path);
    expect(world.observedState.damaged).toEqual([]);
    world.refs.observed = {
      ...world.refs.observed,
      files: new Map([...world.refs.observed.files, [nodeStatePath("n1"), "{"]]),
    };
    expect((await audit(world)).exit).toBe(4);
  });
});

describe("audit with the fleet's drift settings", () => {
  it("reports drift only after alert_after consecutive audits, and resets the count when it is gone", async () => {
    const world = await proved();
    const exit = async (times = 2): Promise<number | undefined> =>
      (await audit(world, { says: { "roster/fleet.yaml": `drift: { alert_after: ${times} }\n` } })).exit;
    world.write("n1", "a", BY_HAND);
    expect([await exit(3), await exit(3), await exit(3)]).toEqual([0, 0, 1]);
    await audit(world, {
      says: { "roster/fleet.yaml": "drift: { alert_after: 2 }\n", "host-roles/a.yaml": "mode: observe\n" },
    });
    expect([await exit(), await exit()]).toEqual([0, 1]);
  });

  it("exits 0 for drift that is ignored until a date, or in a role with mode: observe", async () => {
    const world = await proved();
    world.write("n1", "a", BY_HAND);
    const ignore = 'drift: { ignore: [{ host: n1, resource: "file:/srv/a", reason: moving, until: "2026-12-01" }] }\n';
    const ignored = await audit(world, { says: { "roster/fleet.yaml": ignore } });
    expect([ignored.exit, ignored.aside.map(({ why }) => why)]).toEqual([0, ["ignored"]]);
    world.nowMs += 24 * HOUR;
    const later = await audit(world, { says: { "roster/fleet.yaml": ignore } });
    expect([later.exit, later.text]).toEqual([1, expect.stringContaining("no longer ignored (1)")]);
    const observing = await audit(world, { says: { "host-roles/a.yaml": "mode: observe\n" } });
    expect([observing.exit, observing.aside.map(({ why }) => why)]).toEqual([0, ["observe-mode"]]);
  });

  it("leaves a node that answers marked down if its `recheck` is never", async () => {
    const world = await proved();
    const marked = (recheck: string) => ({
      "roster/nodes/n2.yaml": `down: { reason: maintenance, by: o, since: "${new Date(world.nowMs).toISOString()}", recheck: ${recheck} }\n`,
    });
    const held = await audit(world, { says: marked("never"), passes: true });
    expect([held.probes, held.text.includes("rollcall node up n2")]).toEqual([[], false]);
    expect((await audit(world, { says: marked("reachable") })).text).toContain("rollcall node up n2");
  });

  it("probes a node that is marked down only if its `recheck` setting is merged to main", async () => {
    const world = await proved();
    world.off = new Set(["n2"]);
    const down = 'down: { reason: psu, by: o, since: "2026-12-01T00:00:00Z", recheck: "tcp:443" }\n';
    const says = { "roster/nodes/n2.yaml": down };
    const unmerged = await audit(world, { says, isMerged: false });
    expect([unmerged.probes, unmerged.text]).toEqual([[], expect.stringContaining("not tested")]);
    expect((await audit(world, { says })).probes).toEqual(["tcp:443"]);
    expect(heartbeat(world, "n2")?.recheck).toMatchObject({ passed: false, message: "it said so" });
    expect((await audit(world, { says, passes: true })).text).toContain("rollcall node up n2");
  });
});
