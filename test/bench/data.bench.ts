// Measures backups and restores of a shop with five stores, against restic by hand, and what a stall costs its clients.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { sh } from "../slow/compose/support/docker-node.ts";
import { installCondaPackages } from "../slow/conda-packages.ts";
import { DataFleet, SCRIPT, shopRole, shopStack } from "../slow/data/support/data-fleet.ts";
import { trapRestic } from "../slow/data/support/notes.ts";
import { Orders } from "../slow/data/support/orders.ts";
import { askShop } from "../slow/data/support/writer.ts";
import { BENCH_TIMEOUT_MS, median, RUNS } from "./measured-fleet.ts";

DataFleet.usesCheapKeys = false;

const SIZES = (process.env.BENCH_MEGABYTES ?? "100,1000").split(",").map(Number);
const PATHS = "/srv/shop/uploads /var/lib/docker/volumes/shop_*/_data";
const COMPOSE = "docker compose -p shop";

const ROUTED = `    labels: { traefik.enable: "true", traefik.http.routers.shop.rule: "PathPrefix(\`/\`)" }
    healthcheck: { test: "wget -qO /dev/null 127.0.0.1:8000/cgi-bin/index.cgi", interval: 3s, timeout: 2s, retries: 3 }
    ports:`;

async function seconds(act: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await act();
  return (performance.now() - start) / 1000;
}

async function measure(data: DataFleet): Promise<Record<string, number>> {
  const [node] = data.nodes;
  const onNode = async (script: string) => expect((await node.exec(script, { timeoutMs: 900_000 })).code).toBe(0);
  const byHand = `${SCRIPT} restic backup -q --tag hand ${PATHS}`;
  const busy = (act) => data.writer.during([node.address], () => seconds(act));
  const backupByHand = await busy(() =>
    onNode(`${byHand} || [ $? = 3 ] && ${COMPOSE} pause && ${byHand} && ${COMPOSE} unpause`),
  );
  const backup = await busy(() => data.run(0, "backup", "role:shop"));
  const stall = data.writer.slowestMs / 1000;
  const [snapshot] = /[0-9a-f]{64}/.exec(await sh(node, "cat /var/lib/rollcall/data/compose:shop/saved"));
  const restoreByHand = await seconds(() =>
    onNode(`${COMPOSE} stop && ${byHand} && find ${PATHS} -mindepth 1 -delete &&
${SCRIPT} restic restore -q ${snapshot} --target / && sync && cd /srv/shop && ${COMPOSE} up -d --wait && ${byHand}`),
  );
  const restore = await seconds(() =>
    data.run(0, "restore", "role:shop", "n1", "--snapshot", snapshot, "--reason", "bench"),
  );
  return { backup, backupByHand, stall, restore, restoreByHand };
}

/** Returns how many requests fail behind Traefik, if the stall lasts this much longer than it needs to. */
async function lossesBehindTraefik(data: DataFleet, extraMs: number): Promise<string> {
  const { writer, nodes } = data;
  const [failed, acknowledged] = [writer.failed.size, writer.acknowledged.length];
  const trap = await trapRestic(nodes[0], "*stall.service backup *");
  let others = 0;
  await writer.during([`${nodes[0].address}:81`], async () => {
    const backup = data.run(0, "backup", "role:shop");
    await trap.reached();
    const asked = [];
    for (const end = Date.now() + extraMs; Date.now() < end; await pause(500))
      asked.push(askShop(`${nodes[0].address}:81`, "").catch(() => others++));
    await trap.release();
    await Promise.all([backup, ...asked]);
  });
  const orders = writer.failed.size - failed;
  return `${orders} of ${orders + writer.acknowledged.length - acknowledged} orders, and ${others} of ${extraMs / 500} other requests`;
}

test("backups, restores and stalls", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const prefix = await installCondaPackages(["traefik=3.7.1"]);
  const data = await DataFleet.start("bench-data", 1);
  const [node] = data.nodes;
  try {
    const stack = shopStack().replace("    ports:", ROUTED);
    data.commit(
      { "host-roles/shop.yaml": shopRole(), "host-roles/shop/files/shop/compose.yaml": stack },
      { n1: ["backup", "shop"] },
    );
    await data.run(0, "reconcile");
    let size = 0;
    for (const megabytes of SIZES) {
      for (; size < megabytes; size += 50) await askShop(node.address, "ballast=50");
      await data.run(0, "backup", "role:shop");
      await sh(node, `${SCRIPT} restic backup -q --tag hand ${PATHS} || :`);
      const runs = [];
      for (let run = 0; run < RUNS; run++) runs.push(await measure(data));
      const figures = Object.keys(runs[0]).map(
        (name) => `${name} ${median(runs.map((one) => one[name])).toFixed(1)} s`,
      );
      console.log(`${megabytes} MB: ${figures.join(", ")}`);
      // With more data, the longer stall could exceed `max_stall`.
      if (megabytes !== 100) continue;
      copyFileSync(`${prefix}/bin/traefik`, `${node.root}/usr/local/bin/traefik`);
      const options =
        "--entrypoints.web.address=:81 --providers.docker.exposedbydefault=false --global.checknewversion=false";
      await sh(
        node,
        `systemd-run -q traefik ${options}; until curl -sf 127.0.0.1:81/cgi-bin/index.cgi; do sleep 0.2; done`,
      );
      for (const extraMs of [0, 20_000])
        console.log(`Traefik, ${extraMs / 1000} s more: ${await lossesBehindTraefik(data, extraMs)}`);
      await sh(node, "rm /usr/local/sbin/restic");
    }
  } finally {
    await data.stop();
  }
});

/** Returns the longest time in seconds between two acknowledged orders while a command runs. */
async function outageOf(orders: Orders, code: number, words = ["reconcile"]): Promise<number> {
  const { writer, node, data } = orders;
  let [count, last, longest] = [writer.acknowledged.length, performance.now(), 0];
  const watch = setInterval(() => {
    if (writer.acknowledged.length === count) return;
    longest = Math.max(longest, performance.now() - last);
    [count, last] = [writer.acknowledged.length, performance.now()];
  }, 20);
  await writer.during([node.address], () => data.run(code, ...words)).finally(() => clearInterval(watch));
  return longest / 1000;
}

/** Lets the node reach its repository only with this round-trip time. */
async function delayRepository({ vault, nodes }: DataFleet, roundTripMs: number): Promise<void> {
  const script = fileURLToPath(new URL("delay-proxy.mjs", import.meta.url));
  const network = `--net=${vault.root.replace(/root$/, "ns/net")}`;
  const proxy = spawn("nsenter", [network, process.execPath, script, String(roundTripMs), "2222", "22"]);
  onTestFinished(() => void proxy.kill());

  await once(proxy.stdout, "data");
  await sh(nodes[0], "echo 'Port 2222' >>/root/.ssh/config");
}

/** A backup reads the files of the last minute twice. */
const ADD_UPLOADS = `cd /srv/orders/ledger
for n in $(seq 200); do mkdir -p uploads/$n; head -c 10M /dev/urandom | split -b 104858 - uploads/$n/; done
sleep 60`;

test("releases whose data goes back", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const orders = await Orders.start("bench-releases", { hasDefaultWaits: true });
  onTestFinished(() => orders.data.stop(), BENCH_TIMEOUT_MS);

  let version = 1;
  const release =
    (fault: string, options = {}) =>
    async () => {
      await orders.merge(`${++version}${fault}`, { hasDefaultWaits: true, ...options });
      return outageOf(orders, fault === "" ? 0 : 1);
    };
  const command =
    (...words: string[]) =>
    () =>
      outageOf(orders, 0, [...words, "--reason", "bench"]);
  const report = async (name: string, measureOnce: () => Promise<number>) => {
    const runs = [];
    for (let run = 0; run < RUNS; run++) runs.push(await measureOnce());
    console.log(`${name}: ${median(runs).toFixed(1)} s`);
  };
  const restore = command("restore", "role:orders", "n1", "--snapshot", "latest");

  await sh(
    orders.node,
    `docker exec orders-db-1 psql -U postgres -c "create table ballast as select (select string_agg(md5(random()::text || n + m), '')
from generate_series(1, 30) m) from generate_series(1, 100000) n" -c checkpoint`,
  );
  await orders.data.run(0, "backup", "role:orders");
  await report("a restart", command("restart", "role:orders"));
  await report("a restore", restore);
  await report("a good release without the key", release("", { keys: "" }));
  await report("a good release", release(""));
  await report("a crash at the start", release("-crash", { migrates: "start" }));
  await report("a job that crashes", release("-crash"));

  await sh(orders.node, ADD_UPLOADS, 600_000);
  await orders.data.run(0, "backup", "role:orders");
  await report("a job that crashes, beside the uploads", release("-crash"));

  await delayRepository(orders.data, 30);
  await report("a job that crashes, beside the uploads, 30 ms away", release("-crash"));
  await report("a restore, beside the uploads, 30 ms away", restore);
});
