import { expect, it } from "vitest";
import type { WaveShardSet } from "../../../../src/engine/shards/sharded-wave.ts";
import { packAsJson, unpackFromJson } from "../../../../src/features/github/plan/packed.ts";
import { runShard } from "../../../../src/features/github/shards/shard.ts";
import { writeShardInputs } from "../../../../src/features/github/shards/shard-files.ts";
import { NO_FILES } from "../../../../src/ports/no-files.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { desiredFleet, file, World } from "../run/reconcile-world.ts";

const NAMES = ["n1", "n2", "n3", "n4"];
const fleet = (content: string) =>
  desiredFleet({
    nodes: Object.fromEntries(NAMES.map((name, at) => [name, { address: `192.0.2.${at + 1}`, roles: ["site"] }])),
    roles: { site: { risk: "safe", resources: [file("/etc/site", content)] } },
  });

it("a shard job that starts during a freeze, or after its run has ended, changes nothing", async () => {
  const world = new World(NAMES);
  const waves: WaveShardSet[] = [];
  const shards = { size: 2, take: (wave: WaveShardSet) => void waves.push(wave) };
  await world.reconcile(fleet("good\n"));
  await world.reconcile(fleet("bad\n"), { runId: "bad-run", shards, leaves: true });
  const [wave] = waves;
  const { lock } = world.refs;
  if (wave === undefined || lock === null) throw new Error("nothing was handed out");
  const texts: string[] = [];
  const keep = {
    document: async (_: string, text: unknown) => void texts.push(text as string),
    output: async () => {},
  };
  const until = new Date(world.nowMs + 3_600_000);
  await writeShardInputs(keep, wave, { runId: "bad-run", epoch: lock.epoch }, until);
  const contents = () =>
    NAMES.map((name) => {
      const entry = world.node(name).files.get("/etc/site");
      return entry?.type === "file" ? new TextDecoder().decode(entry.content.bytes()) : null;
    });
  const job = (text = "", observed = NO_FILES) =>
    runShard(
      {
        run: { document: async () => {} },
        readObserved: async () => observed,
        interrupted: () => false,
        isLockHeld: async (_branch, own) => {
          const now = world.refs.lock;
          const isOwn = now?.holder != null && now.run_id === own.runId && now.epoch === own.epoch;
          return isOwn ? { kind: "held" } : { kind: "lost", by: now?.holder ?? "nobody" };
        },
        open: (parallel) => ({
          runId: "job",
          secrets: world.secrets,
          clock: world.clock,
          parallel,
          transport: new MemoryTransport(world.nodes, []),
          progress: { event: () => {}, end: () => {} },
        }),
      },
      text,
    );
  const freeze = {
    v: 8,
    event: "freeze",
    at: "2026-11-30T10:00:00Z",
    actor: "alice",
    reason: "sale",
    until: null,
    except: [],
  };
  const before = contents();
  const frozen = await job(texts[0], { commit: null, paths: ["freezes.jsonl"], read: () => JSON.stringify(freeze) });
  expect([contents(), frozen.text()]).toEqual([
    before,
    "No node was started, because the fleet is frozen by alice: sale\n",
  ]);
  expect(await job(texts[0])).toMatchObject({ exitCode: 0 });
  expect(new Set(contents())).toEqual(new Set(["bad\n", "good\n"]));
  // The other job was lost, and an operator reverts the change from a workstation.
  await world.reconcile(fleet("good\n"), { takeOver: "the change was bad" });
  expect(new Set(contents())).toEqual(new Set(["good\n"]));
  expect(await job(texts[1])).toMatchObject({ exitCode: 2, document: { error: { code: "not-handed-over" } } });
  expect(new Set(contents())).toEqual(new Set(["good\n"]));
});

it("packed shard data round-trips even when user keys look like the format's own tags", () => {
  const value = { removal: { $map: "x" }, other: { $bytes: "y", more: new Map([["a", { $object: [1] }]]) } };
  expect(unpackFromJson(packAsJson(value))).toEqual(value);
});
