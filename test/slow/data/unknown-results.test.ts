// Hides the end of a restore or a closed release from the controller, and then types only what rollcall advises.
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { isDeep, sampled } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet, SCRIPT } from "./support/data-fleet.ts";
import { awaitTrap, installTraps, releaseTrap, setTrap } from "./support/traps.ts";

let data: DataFleet;
let node: FleetNode;
let lastTag = 1;
let lastOrder = 0;

const LEDGER = "/srv/shop/ledger";

/** It calls an order doomed while the data has the file that a restore is meant to remove. */
const SHOP = `#!/bin/sh
if [ -n "$GATEWAY_INTERFACE" ]; then
  echo "$QUERY_STRING" >>/data/orders && sync /data/orders || exit
  printf 'Content-Type: text/plain\\r\\n\\r\\n'
  if [ -e /data/mistake ]; then echo doomed; else echo "kept by $VERSION"; fi
  exit
fi
echo "$VERSION" >/data/schema
case $VERSION in *-crash) exit 1 ;; esac
exec busybox httpd -f -p 8000 -h /www
`;

const shopFiles = (tag: string) => ({
  "host-roles/shop.yaml": `role: shop
description: A shop.
rollout: { health_timeout: 3s }
resources: [{ type: compose, name: shop, source: shop, rollback_data: true, modes: { app.sh: "0755" } }]
`,
  "host-roles/shop/files/shop/app.sh": SHOP,
  "host-roles/shop/files/shop/compose.yaml": `services:
  app:
    image: ${REGISTRY}/stores:${tag}
    restart: always
    init: true
    ports: ["80:8000"]
    volumes: ["./ledger:/data", "./app.sh:/bin/shop:ro"]
    healthcheck: { test: "busybox nc 127.0.0.1 8000 </dev/null", interval: 30s, start_period: 60s, start_interval: 1s }
`,
});

beforeAll(async () => {
  data = await DataFleet.start("data-unknown-results", isDeep ? 2 : 1);
  [node] = data.nodes;
  data.commit(shopFiles("1"), { n1: ["backup", "shop"] });
  await data.run(0, "reconcile");
  await installTraps(node);
});
afterAll(() => data?.stop());

const kept: string[] = [];

async function order(): Promise<string> {
  const number = String(++lastOrder);
  const options = { signal: AbortSignal.timeout(5000), headers: { connection: "close" } };
  const answer = await fetch(`http://${node.address}/cgi-bin/index.cgi?${number}`, options)
    .then((response) => response.text())
    .catch(String);
  if (answer.startsWith("kept")) kept.push(number);
  return answer.trim();
}

const start = (words: readonly string[]) =>
  data.repository.start(join(data.repository.directory, ".git/pid"), ...words);

/** Each fault returns the commands that have run by its end. A killed one prints no advice, so it is repeated at once. */
const FAULTS = {
  "the controller is killed": async (run, words) => {
    run.process.kill("SIGKILL");
    await run.ended;
    const again = start(words);
    await again.says(/waiting for the work of an earlier run/);
    await releaseTrap(node);
    return [await run.ended, await again.ended];
  },
  "the link is cut": async (run) => {
    await node.cut();
    await releaseTrap(node);
    await run.ended;
    await sh(node, "flock /var/lib/rollcall/lock true", 400_000);
    await node.heal();
    return [await run.ended];
  },
  "the node reboots": async (run) => {
    await node.reboot();
    return [await run.ended];
  },
};

async function followAdvice(words: readonly string[], [pattern, nth], fault: string): Promise<string> {
  await setTrap(node, pattern, nth);
  const run = start(words);
  await awaitTrap(node);
  const results = await FAULTS[fault](run, words);

  for (;;) {
    const { code, stdout, stderr } = results.at(-1);
    const story = results.map((result) => result.stdout + result.stderr).join("\n");
    const printed = (stdout + stderr).replace(/\s+/g, " ");
    if (code === 0 || (words[0] === "reconcile" && /rolled (it )?back/.test(printed))) return printed;

    const advice = /(?:next|hint): (?:once it answers: )?rollcall (reconcile|restore .*?--reason)/.exec(printed)?.[1];
    expect([advice, results.length < 3], story).toEqual([expect.any(String), true]);
    await order();
    results.push(await start(advice.replace("--reason", "--reason advised").split(" ")).ended);
  }
}

/** Orders throughout, and expects the live data to have every order that was not doomed. */
async function whileOrdering(act: () => Promise<string>): Promise<string> {
  let isDone = false;
  const ordering = (async () => {
    for (; !isDone; await pause(300)) await order();
  })();
  const printed = await act().finally(() => {
    isDone = true;
  });
  await ordering;

  await expect.poll(order, { timeout: 120_000, interval: 500, message: printed }).toMatch(/^kept/);
  const live = new Set((await sh(node, `cat ${LEDGER}/orders`)).split("\n"));
  expect(
    kept.filter((number) => !live.has(number)),
    printed,
  ).toEqual([]);
  return printed;
}

function casesOf(phases: object, sample: string) {
  const all = Object.keys(phases).flatMap((phase) => Object.keys(FAULTS).map((fault) => [phase, fault]));
  return sampled(all, (words) => words.join(", ") === sample);
}

const RESTORE_PHASES = {
  "the transfer": ["restic restore *", 1],
  "the saving of the present data": ["restic backup *", 2],
  "the swap": ["mv *--backup=numbered */stage/*", 1],
  "the start": ["docker compose* up -d *", 1],
  "the first backup afterwards": ["restic tag *", 1],
};

it.each(casesOf(RESTORE_PHASES, "the swap, the link is cut"))(
  "in %s of a restore, %s: no later order is lost, and the undo has the first data",
  async (phase, fault) => {
    await sh(node, `${SCRIPT} save compose:shop && touch ${LEDGER}/mistake`);
    const words = ["restore", "role:shop", "n1", "--snapshot", "latest", "--reason", "a mistake"];
    const printed = await whileOrdering(() => followAdvice(words, RESTORE_PHASES[phase], fault));

    const undo = /to undo it: .*? --snapshot (\w+)/.exec(printed)?.[1];
    expect(await sh(node, `${SCRIPT} restic ls ${undo}`), printed).toContain("mistake");
    if (printed.includes("may only verify")) expect(await data.run(0, ...words)).toContain("already restored");
  },
);

const RELEASE_PHASES = {
  "the snapshot": ["restic backup *", 2],
  "the closed start": ["docker compose*.closed up -d *app", 1],
  "the opening": ["docker compose* stop", 1],
  "the return of the data": ["restic restore *", 1],
};

it.each(casesOf(RELEASE_PHASES, "the return of the data, the controller is killed"))(
  "in %s of a closed release, %s: the reported version runs on its data, with every order",
  async (phase, fault) => {
    const before = await sh(node, `cat ${LEDGER}/schema`);
    const tag = `${++lastTag}${phase === "the return of the data" ? "-crash" : ""}`;
    await data.registry.pushStores(tag);
    data.commit(shopFiles(tag));
    const printed = await whileOrdering(() => followAdvice(["reconcile"], RELEASE_PHASES[phase], fault));

    // The cut also hides the repository from the node, which then cannot bring the data back alone.
    const needsRestore = tag.endsWith("-crash") && fault === "the link is cut";
    const isBack = needsRestore || /rolled (it )?back/.test(printed);
    expect(await order(), printed).toBe(`kept by ${isBack ? before : tag}`);
    expect(printed.includes("rollcall restore"), printed).toBe(needsRestore);
  },
);

if (isDeep) {
  it.each(["the link is cut", "the controller is killed"])(
    "in the swap of a rollback with data, %s: no later order is lost",
    async (fault) => {
      const before = await sh(node, `cat ${LEDGER}/schema`);
      await data.registry.pushStores(String(++lastTag));
      data.commit(shopFiles(String(lastTag)));
      await data.run(0, "reconcile");
      await sh(node, `touch ${LEDGER}/mistake`);

      const words = ["rollback", "role:shop", "--with-data", "--reason", "a mistake"];
      const printed = await whileOrdering(() => followAdvice(words, RESTORE_PHASES["the swap"], fault));
      const undo = /(?:to undo it|writes back): .*? --snapshot (\w+)/.exec(printed)?.[1];
      expect([await order(), undo], printed).toEqual([`kept by ${before}`, expect.any(String)]);
      expect(await sh(node, `${SCRIPT} restic ls ${undo}`)).toContain("mistake");
    },
  );

  it.each(["the link is cut", "the controller is killed"])(
    "in the swap of a move, %s: no order is lost",
    async (fault) => {
      await data.registry.pushStores(String(++lastTag));
      data.commit(shopFiles(String(lastTag)));
      await data.run(0, "reconcile");

      const source = node;
      node = data.nodes.find((other) => other !== source);
      await installTraps(node);
      data.commit({}, { [source.name]: ["backup"], [node.name]: ["backup", "shop"] });
      await data.run(1, "reconcile");

      const words = ["restore", "role:shop", node.name, "--from", source.name, "--reason", "a move"];
      await whileOrdering(() => followAdvice(words, RESTORE_PHASES["the swap"], fault));
      expect(await sh(source, "docker ps -q")).toBe("");
    },
  );
}
