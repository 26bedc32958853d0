// An unmerged release has migrated the data, and main then changes only a setting.
import { expect, it } from "vitest";
import { packAsJson, unpackFromJson } from "../../../../src/features/github/plan/packed.ts";
import { applyShard } from "../../../../src/features/github/shards/apply-shard.ts";
import { parseShardResult } from "../../../../src/features/github/shards/shard-files.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { newMachine } from "../../../invariants/record-days/shop.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";
import type { FleetDesk } from "../../../support/workspace/fleet-desk.ts";
import { forgetRecords, Shop } from "./changing-shop.ts";

const NAMES = ["n1", "n2", "n3"];
const codesOf = (shop: Shop) => NAMES.map((name) => shop.inspect(name).code);

async function afterTrial(keys: object, earlierReleases = 0): Promise<Shop> {
  const shop = new Shop();
  shop.desk.nodes.set("n3", newMachine("n3"));
  await shop.ship({ nodes: { n1: {}, n2: {}, n3: {} }, keys });
  for (let count = 0; count < earlierReleases; count++) await shop.ship({ setting: `good ${count}` });

  await shop.applyUnmerged({ code: 2 });
  expect(codesOf(shop)).toEqual([2, 2, 2]);
  shop.merge({ setting: "better" });
  return shop;
}

async function expectToWaitForFlag(shop: Shop): Promise<void> {
  const { desk } = shop;
  const { text } = await desk.reconcile();
  expect(codesOf(shop), text).toEqual([2, 2, 2]);
  expect(text).toContain("--allow-irreversible");

  await desk.signal("start", "role:shop", { allowIrreversible: true, reason: "it can use the data" });
  const accepted = await desk.reconcile();
  expect([accepted.exit, codesOf(shop)], accepted.text).toEqual([0, [1, 1, 1]]);
}

async function reconcileInShards(desk: FleetDesk, losesResults = false): Promise<void> {
  const handedOver = [];
  await desk.reconcile(false, { shards: { size: 1, hand: async (...given) => void handedOver.push(...given) } });
  const [{ unit, digest, shards }, { runId, epoch }, deadline] = handedOver;

  const secrets = givenSecrets(desk.secrets);
  const run = {
    runId,
    secrets,
    parallel: 1,
    clock: { now: () => new Date(desk.nowMs) },
    transport: new MemoryTransport(desk.nodes, []),
    progress: { event: () => {}, end: () => {} },
    lock: { runId, epoch, keep: async () => ({ lost: null }), confirm: async () => true },
  };
  const submissions = [];
  for (const shard of unpackFromJson(packAsJson(shards))) {
    const { submission } = await applyShard(shard, { run, secrets, deadline, interrupted: () => false });
    expect(submission.nodes[0].outcome).not.toBeNull();
    submissions.push(losesResults ? null : parseShardResult(JSON.stringify(submission)));
  }

  const handed = { run_id: runId, epoch, unit, digest, shards: shards.map(({ nodes }) => nodes) };
  await desk.reconcile(false, { ending: { handed, submissions, ended: () => {} } });
}

it("a stopped rollout drains no node until it is allowed", async () => {
  const shop = await afterTrial({ drain: { out: "out", in: "in" } });
  const node = shop.desk.nodes.get("n1");
  const { program } = node;
  const commands = [];
  node.program = (machine, run) => {
    if (run.startsWith("export NODE=")) commands.push(run.split("\n")[1]);
    return program(machine, run);
  };

  await shop.desk.reconcile();
  expect(commands).toEqual([]);
  await expectToWaitForFlag(shop);
  expect(commands).toEqual(["out", "in"]);
});

it.each(["nothing", "the results", "the records"])("shard jobs stop a rollout, with %s lost", async (lost) => {
  const shop = await afterTrial({ risk: "safe" });
  if (lost === "the records") await forgetRecords(shop.desk);

  await reconcileInShards(shop.desk, lost === "the results");
  await expectToWaitForFlag(shop);
});

it("shard jobs apply a corrected release", async () => {
  const shop = await afterTrial({ risk: "safe" });
  shop.merge({ code: 3 });

  await reconcileInShards(shop.desk);
  expect(codesOf(shop)).toEqual([3, 3, 3]);
});

it("a rollout stays stopped after a compaction", async () => {
  const shop = await afterTrial({ risk: "safe" }, 12);
  const { desk } = shop;
  await desk.reconcile();

  expect((await desk.compact()).document.rollouts).not.toEqual([]);
  await desk.signal("retry", "role:shop");
  await expectToWaitForFlag(shop);
});

it("a compaction keeps the record of a node whose new name no run has seen", async () => {
  const shop = new Shop();
  const { desk } = shop;
  await shop.ship();
  await shop.applyUnmerged({ code: 2 });
  desk.nodes.set("n2", desk.nodes.get("n1"));
  shop.merge({ nodes: { n2: { aliases: ["n1"], address: "n1.test" } } });

  expect((await desk.compact()).document.paths).toEqual([]);
  const { text } = await desk.reconcile();
  expect(shop.inspect().code, text).toBe(2);
});
