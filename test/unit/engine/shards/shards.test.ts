import { describe, expect, it, onTestFinished, vi } from "vitest";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { reconcile } from "../../../../src/engine/run/reconcile.ts";
import { RunRecorder } from "../../../../src/engine/run/run-recorder.ts";
import { WaveResults } from "../../../../src/engine/run/wave-results.ts";
import {
  type CollectedShardResults,
  collectShards,
  type ShardAssignment,
} from "../../../../src/engine/shards/collect.ts";
import { partitionIntoShards } from "../../../../src/engine/shards/placement.ts";
import type { Shard, WaveShardSet } from "../../../../src/engine/shards/sharded-wave.ts";
import { Visits } from "../../../../src/engine/visit/visits.ts";
import { packAsJson, unpackFromJson } from "../../../../src/features/github/plan/packed.ts";
import { applyShard } from "../../../../src/features/github/shards/apply-shard.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { type ShardSubmission, shardSubmissionSchema } from "../../../../src/model/observed/shard-submission.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../src/observed/observed-state.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import type { UnitTarget } from "../../../../src/units/contract.ts";
import { assignmentsOf, unitsOf } from "../../../../src/units/index.ts";
import { node, textFiles } from "../../../support/desired/text-files.ts";
import { portrait } from "../../../support/simulation/fixture.ts";
import { parcelFiles } from "../../../support/units/parcel-files.ts";
import { desiredFleet, file, type RunSettings, World } from "../run/reconcile-world.ts";

const NAMES = Array.from({ length: 12 }, (_, index) => `n${String(index + 1).padStart(2, "0")}`);
const SECRETS = { "env:TOKEN": "a secret" };

const fleetOf = (more: object = {}, resources: readonly object[] = [file("/etc/site", "one\n")]): DesiredState =>
  desiredFleet({
    nodes: Object.fromEntries(
      NAMES.map((name, index) => [name, { address: `192.0.2.${index + 1}`, roles: ["site"], ...more }]),
    ),
    roles: { site: { resources } },
  });

/** Runs a wave's shard jobs one after the other. `change` may alter a shard's result before it is collected. */
async function inShards(
  world: World,
  state: DesiredState,
  { size = 3, change = (submission) => submission, interrupts, ...settings }: RunSettings & InShards = {},
) {
  const waves: WaveShardSet[] = [];
  const runId = `run-of-${world.refs.observed.commits.length}`;
  const shards = { size, take: (wave: WaveShardSet) => void waves.push(wave) };
  const first = await world.reconcile(state, { ...settings, runId, shards, leaves: true });
  const [wave] = waves;
  if (wave === undefined) throw new Error("nothing was handed out");
  const { epoch } = world.refs.lock ?? { epoch: 0 };
  const submissions: (ShardSubmission | null)[] = [];
  for (const [index, shard] of wave.shards.entries()) {
    const lock = {
      runId,
      epoch,
      keep: async () => ({ lost: null }),
      confirm: async () => false,
      leave: async () => false,
      release: async () => {},
    };
    const run = {
      runId,
      lock,
      secrets: world.secrets,
      clock: world.clock,
      parallel: shard.parallel,
      transport: new MemoryTransport(world.nodes, settings.faults ?? []),
      progress: { event: () => {}, end: () => {} },
    };
    const deadline = new Date(world.nowMs + 3_000_000);
    const handed = unpackFromJson(packAsJson(shard)) as Shard;
    const given = { run, secrets: world.secrets, deadline, interrupted: () => index === interrupts };
    const { submission } = await applyShard(handed, given);
    const told = await change(JSON.parse(JSON.stringify(submission)), index);
    submissions.push(told === null ? null : shardSubmissionSchema.parse(told));
  }
  const begun = world.observedState;
  const handed: ShardAssignment = {
    run_id: runId,
    epoch,
    unit: wave.unit,
    digest: wave.digest,
    shards: wave.shards.map(({ nodes }) => nodes),
  };
  return { wave, first, begun, ...(await end(world, state, handed, submissions)) };
}

interface InShards {
  readonly size?: number;
  /** The index of a shard that is interrupted before it starts. */
  readonly interrupts?: number;
  readonly change?: (submission: ShardSubmission, index: number) => unknown;
}

async function end(
  world: World,
  state: DesiredState,
  handed: ShardAssignment,
  submissions: readonly (ShardSubmission | null)[],
) {
  const store = new MemoryStore(world.refs, world.clock);
  const answer = await store.lock({ holder: "the last", runId: handed.run_id, leaseMs: 600_000, takeOver: null });
  if (answer.kind === "refused") throw new Error(answer.message);
  const shared = { runId: handed.run_id, clock: world.clock, secrets: world.secrets, lock: answer.lock };
  const recorder = await RunRecorder.open(store, { ...shared, actor: "octocat", nodes: state.nodes, isMain: true });
  const collected: CollectedShardResults = collectShards(handed, submissions, { recorder, epoch: answer.lock.epoch });
  const visits = new Visits({
    state,
    secrets: world.secrets,
    observedState: recorder.observedState,
    now: world.clock.now(),
  });
  const request = { state, commit: "c".repeat(40), actor: "octocat", recorder, visits, budgetMs: null };
  const transport = new MemoryTransport(world.nodes, []);
  const run = { ...shared, transport, parallel: 3, progress: { event: () => {}, end: () => {} } };
  const all = { ...request, marksReconciled: true, missingSecrets: new Set<string>(), done: collected.visits };
  const result = await reconcile(all, run);
  await answer.lock.release();
  return { collected, result };
}

describe("a wave that is split into shard jobs", () => {
  it("holds a patch with only_tested to the versions of a staging node that is in no shard", async () => {
    const steps = {
      kind: "patch",
      only_tested: true,
      risk: "safe",
      apply: undefined,
      verify: undefined,
      rollback: undefined,
    };
    const stages = [{ name: "staging", match: ["n01"] }, { name: "production" }];
    const { state } = loadDesired(
      textFiles({
        ...Object.fromEntries(NAMES.map((name) => [`roster/nodes/${name}.yaml`, node(name)])),
        ...parcelFiles({ steps, targets: NAMES }),
        "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "2", signatures: "off", stages }),
      }),
    );
    const world = new World(NAMES);
    world.node("n01").packages.set("app", { name: "app", version: "2", status: "installed", provides: [] });
    const change = vi.spyOn(MemoryTransport.prototype, "change");
    onTestFinished(() => change.mockRestore());
    const { wave } = await inShards(world, state);
    const sharded = wave.shards.flatMap(({ nodes }) => nodes);
    const requests = change.mock.calls.filter(([{ name }]) => sharded.includes(name));
    expect(requests.length).toBeGreaterThan(3);
    for (const [, request] of requests) expect(JSON.stringify(request.steps)).toContain('"tested":"app=2"');
  });

  it("submits only the fields of an outcome that the collecting job accepts", async () => {
    const { record } = WaveResults.prototype;
    const spy = vi.spyOn(WaveResults.prototype, "record").mockImplementation(function (name, result) {
      record.call(this, name, { ...result, outcome: { ...result.outcome, unhealthyUnit: "role:site" } });
    });
    onTestFinished(() => spy.mockRestore());

    const { wave, collected } = await inShards(new World(NAMES), fleetOf());
    expect(collected.visits).toHaveLength(wave.shards.flatMap(({ nodes }) => nodes).length);
  });

  it("is still dispatched after a pause and resume during the canary wave", async () => {
    const world = new World(NAMES, SECRETS);
    let isSaid = false;
    const beforeChange = async () => {
      if (isSaid) return;
      isSaid = true;
      for (const signal of ["pause", "resume"] as const)
        await world.signal("role:site", {
          event: "signal",
          signal,
          nodes: [],
          reason: null,
          accept_already_true: false,
        });
    };
    const { wave } = await inShards(world, fleetOf(), { beforeChange });
    expect(wave.shards.flatMap(({ nodes }) => nodes)).toHaveLength(11);
  });

  it("reaches the same state as a single process", async () => {
    const state = fleetOf();
    const [one, many] = [new World(NAMES, SECRETS), new World(NAMES, SECRETS)];
    await one.reconcile(state);
    const { wave, begun, result, collected } = await inShards(many, state);
    expect(wave.shards.length).toBeGreaterThan(2);
    expect(wave.shards.flatMap(({ nodes }) => nodes)).toHaveLength(11);
    const open = [...begun.states.values()].filter(({ markers }) => markers[0]?.result === "begun");
    expect(open).toHaveLength(11);
    expect(collected).toMatchObject({ unknown: [], refused: [] });
    expect(result.units).toMatchObject([{ standing: "applied", applied: 12 }]);
    const told = ({ observedState }: World) =>
      [...observedState.states.values()].map(({ node, markers }) => [node, markers.map(short)]);
    const short = ({ result: end, digest, proved, failures }: (typeof open)[0]["markers"][0]) => [
      ...[end, digest, failures],
      ...[proved?.grade, proved?.spec, proved?.resources],
    ];
    expect(told(many)).toEqual(told(one));
    expect(many.rollout("role:site")).toMatchObject({ state: "completed", wave: one.rollout("role:site").wave });
    for (const name of NAMES) expect(portrait(many.node(name))).toEqual(portrait(one.node(name)));
  });

  it("leaves a shard's nodes unfinished when its result is lost, and the next run completes them", async () => {
    const state = fleetOf();
    const world = new World(NAMES, SECRETS);
    const { wave, collected, result } = await inShards(world, state, {
      change: (submission, index) => (index === 0 ? null : submission),
    });
    const lost = [...(wave.shards[0]?.nodes ?? [])].sort();
    expect(lost.length).toBeGreaterThan(0);
    expect(collected).toMatchObject({ unknown: lost, refused: ["shard 1: it left no result that can be read"] });
    const begun = [...world.observedState.states.values()].filter(({ markers }) => markers[0]?.result === "begun");
    expect(begun.map(({ node }) => node).sort()).toEqual(lost);
    expect(result.units).toMatchObject([{ standing: "due", applied: 12 - lost.length }]);
    const next = await world.reconcile(state);
    expect(next.result.units).toMatchObject([{ standing: "applied", applied: 12 }]);
    expect(next.result.outcomes.map(({ node }) => node).sort()).toEqual(lost);
  });

  it("returns an interrupted shard's unstarted nodes to pending", async () => {
    const state = fleetOf();
    const world = new World(NAMES, SECRETS);
    const { wave, collected } = await inShards(world, state, { interrupts: 1 });
    const left = [...(wave.shards[1]?.nodes ?? [])].sort();
    expect(collected.unknown).toEqual([]);
    const { nodes } = world.rollout("role:site");
    expect([...nodes.values()].flatMap(({ node, state: is }) => (is === "pending" ? node : [])).sort()).toEqual(left);
    expect([...world.observedState.states.values()].some(({ markers }) => markers[0]?.result === "begun")).toBe(false);
    const next = await world.reconcile(state);
    expect(next.result.units).toMatchObject([{ standing: "applied", applied: 12 }]);
  });

  it("accepts a shard's result only for its own nodes and its own run", async () => {
    const state = fleetOf();
    const world = new World(NAMES, SECRETS);
    let other: ShardSubmission["nodes"] = [];
    const { collected, wave } = await inShards(world, state, {
      change: (submission, index) => {
        if (index === 0) {
          other = submission.nodes;
          return { ...submission, epoch: submission.epoch + 1 };
        }
        if (index === 1) return { ...submission, nodes: [...submission.nodes, ...other] };
        return index === 2 ? { ...submission, nodes: submission.nodes.slice(1) } : submission;
      },
    });
    expect(collected.refused).toEqual([
      "shard 1: its result is of another run",
      expect.stringMatching(/^shard 2: its result is about what it was not given: n/),
      expect.stringMatching(/^shard 3: its result lacks n/),
    ]);
    const [first, second, third] = wave.shards.map(({ nodes }) => nodes);
    expect(collected.unknown).toEqual([...(first ?? []), ...(second ?? []), third?.[0]].sort());
  });

  it("keeps the other nodes' results when one node's result is invalid", async () => {
    const state = fleetOf();
    const world = new World(NAMES, SECRETS);
    let hostile = "";
    const { collected } = await inShards(world, state, {
      change: (submission, index) => {
        const [first, ...others] = submission.nodes;
        if (index !== 0 || first?.look == null) return submission;
        hostile = first.node;
        const report = { ...first.look.report, versions: { edge: "9".repeat(1000) } };
        return { ...submission, nodes: [{ ...first, look: { ...first.look, report } }, ...others] };
      },
    });
    expect(collected.unknown).toEqual([hostile]);
    expect(world.rollout("role:site").nodes.size).toBe(12);
  });

  it("is recorded correctly when a secret's value equals the role's name", async () => {
    const state = fleetOf();
    const world = new World(NAMES, { "env:TOKEN": "site", "env:OTHER": "converged" });
    const { collected, result } = await inShards(world, state);
    expect(collected).toMatchObject({ unknown: [], refused: [] });
    expect(result.units).toMatchObject([{ standing: "applied", applied: 12 }]);
  });

  it("has its results discarded when another run took the lock in the meantime", async () => {
    const state = fleetOf();
    const world = new World(NAMES, SECRETS);
    const { collected } = await inShards(world, state, {
      change: async (submission) => {
        world.nowMs += 7_200_000;
        await world.reconcile(state);
        return submission;
      },
    });
    expect(collected.refused[0]).toBe("shard 1: another run had the fleet's lock meanwhile");
    expect(world.rollout("role:site").state).toBe("completed");
  });

  it("stops after one node per shard when a change fails everywhere", async () => {
    const state = fleetOf();
    const failing = {
      fault: "effect-fails",
      step: 0,
      operation: 0,
      code: "disk-full",
      detail: "no",
      done: false,
    } as const;
    const faults = NAMES.slice(1).map((node) => ({ node, ...failing }));
    const world = new World(NAMES, SECRETS);
    const { wave, result } = await inShards(world, state, { faults });
    const harmed = result.outcomes.filter(({ outcome }) => outcome === "rolled-back");
    expect(harmed).toHaveLength(wave.shards.length);
    expect(result.units).toMatchObject([{ standing: "failed", applied: 1 }]);
  });
});

it("the desired state round-trips through packing for shards, for roles, parcels and agents", async () => {
  const { state } = loadDesired(await gitRepository("test/fixtures/sample-fleet").workingTree());
  if (state === null) throw new Error("this repository's own fleet is not valid");
  const there = unpackFromJson(packAsJson(state)) as DesiredState;
  const told = (one: DesiredState) => [
    unitsOf(one, EMPTY_OBSERVED_STATE),
    one.nodes.map((node) => assignmentsOf(node, one)),
  ];
  expect(new Set(unitsOf(state, EMPTY_OBSERVED_STATE).map(({ kind }) => kind))).toEqual(
    new Set(["role", "command", "patch", "upgrade", "agent"]),
  );
  expect(sha256Hex(packAsJson(told(there)))).toBe(sha256Hex(packAsJson(told(state))));
});

describe("the assignment of nodes to shards", () => {
  const targets = (count: number, ofClass = "server"): UnitTarget[] =>
    Array.from({ length: count }, (_, index) => ({
      node: `${ofClass}-${index}`,
      class: ofClass,
      os: "linux",
      action: "converge",
      digest: "d",
    }));
  const settings = { size: 100, parallel: 50, interrupts: false };

  it("stays stable when other nodes are removed", () => {
    const all = targets(1000);
    const placeOf = (parts: ReturnType<typeof partitionIntoShards>) =>
      new Map(parts.flatMap((part, index) => part.map(({ node }) => [node, index] as const)));
    const [before, after] = [
      placeOf(partitionIntoShards(all, settings)),
      placeOf(partitionIntoShards(all.slice(30), settings)),
    ];
    expect(new Set(before.values()).size).toBe(10);
    for (const [node, place] of after) expect(before.get(node)).toBe(place);
  });

  it("keeps a small node class in one shard, so that at most a quarter of it changes at once", () => {
    const few = partitionIntoShards([...targets(1000), ...targets(5, "db")], { ...settings, interrupts: true });
    expect(few.filter((part) => part.some((target) => target.class === "db"))).toHaveLength(1);
    expect(few.filter((part) => part.some((target) => target.class === "server")).length).toBeGreaterThan(5);
  });

  it("creates no more shards than the parallel limit", () => {
    expect(partitionIntoShards(targets(1000), { ...settings, parallel: 3 }).length).toBe(3);
  });
});
