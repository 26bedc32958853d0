// Programs in containers that repeat a prompt. The node's Docker has its default log, which has no limit.
import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet } from "./support/data-fleet.ts";

const MIB = 2 ** 20;
const SOURCE = "host-roles/shop/files/shop";
const RECORD = "/var/lib/rollcall/stack-shop";
const print = (mebibytes: number): string => `yes ${"Continue?".repeat(100)} | head -c ${mebibytes * MIB}; echo`;

let data: DataFleet;
let node: FleetNode;

const bytesOnDisk = async (path: string): Promise<number> => Number(await sh(node, `du -B1 ${path} | cut -f 1`));

function commitStack(keys: object, services: object = {}, files: Readonly<Record<string, string>> = {}): void {
  const app = {
    image: `${REGISTRY}/app:1`,
    restart: "always",
    volumes: ["tables:/tables"],
    healthcheck: { test: "true", interval: "30s", start_interval: "500ms", start_period: "60s" },
  };
  const stack = { type: "compose", name: "shop", source: "shop", holds_data: [], ...keys };
  data.commit(
    {
      "host-roles/shop.yaml": JSON.stringify({ resources: [stack] }),
      [`${SOURCE}/compose.yaml`]: JSON.stringify({
        services: { app, ...services },
        volumes: { tables: {} },
      }),
      ...files,
    },
    { n1: ["backup", "shop"] },
  );
}

beforeAll(async () => {
  data = await DataFleet.start("bounded-output", 1);
  [node] = data.nodes;
  await data.registry.pushApp("1");
});
afterAll(() => data?.stop());

it("a dump, its load and a data_check keep the end of their output, and their status", async () => {
  const dump = `{ ${print(4)}; echo dumped; } >&2; cat /tables/rows`;
  const load = `${print(4)}; cat >/tables/rows`;
  commitStack({
    data: { tables: { service: "app", dump, load } },
    data_check: { app: `${print(4)}; echo checked; grep -q first /tables/rows` },
  });
  await data.run(0, "reconcile");
  await sh(node, "docker exec shop-app-1 sh -c 'echo first >/tables/rows'");

  await data.run(0, "backup", "role:shop");
  expect(await sh(node, "tail -n 1 /var/lib/rollcall/backup/dump-output")).toBe("dumped");
  expect(await bytesOnDisk("/var/lib/rollcall/backup/dump-output")).toBeLessThan(MIB);

  await data.run(0, "backup", "role:shop", "--drill");
  for (const name of ["dump-output", "check-output"])
    expect(await bytesOnDisk(`/var/lib/rollcall/backup/${name}`)).toBeLessThan(MIB);

  await sh(node, "docker exec shop-app-1 mv /tables/rows /tables/other");
  expect(await data.run(1, "backup", "role:shop")).toContain("the dump of app failed");
});

it("a job's log keeps its end, which the result quotes", async () => {
  const migrate = { image: `${REGISTRY}/app:1`, command: ["sh", "-c", `${print(64)}; echo gave up; exit 1`] };
  commitStack({ jobs: ["migrate"] }, { migrate });
  expect(await data.run(1, "reconcile")).toContain("gave up");

  const log = await sh(node, "docker inspect -f '{{.LogPath}}' shop-migrate-1");
  await expect.poll(() => bytesOnDisk(log), { timeout: 60_000 }).toBeLessThan(17 * MIB);
  await expect.poll(async () => (await node.exec("pgrep -f '[t]rimmer '")).code, { timeout: 60_000 }).toBe(1);
});

it("a reload's log keeps its end, which the result quotes", async () => {
  const run = ["sh", "-c", `! grep -q noisy /conf/mode || { ${print(16)}; echo cannot load; exit 1; }`];
  const proxy = { image: `${REGISTRY}/app:1`, restart: "always", volumes: ["./conf:/conf:ro"] };
  const commitMode = (mode: string): void =>
    commitStack({ reload_with: { proxy: { run } } }, { proxy }, { [`${SOURCE}/conf/mode`]: mode });
  commitMode("quiet");
  await data.run(0, "reconcile");

  // The node deletes the log, so a second name keeps it.
  await sh(node, `touch ${RECORD}.log; ln ${RECORD}.log /var/lib/reload-log`);
  commitMode("noisy");
  expect(await data.run(1, "reconcile")).toMatch(/the reload of proxy failed with status 1.*cannot load/);
  expect(await sh(node, "tail -n 1 /var/lib/reload-log")).toBe("cannot load");
  expect(await bytesOnDisk("/var/lib/reload-log")).toBeLessThan(2.1 * MIB);
});

it("a build's log keeps its end, which the result quotes", async () => {
  // BuildKit passes on only 200 KiB a second of each instruction, so it takes many of them.
  const noise = `RUN ${print(1)}\n`.repeat(20);
  const dockerfile = `FROM ${REGISTRY}/app:1\n${noise}RUN echo cannot compile; exit 1\n`;
  commitStack(
    { build: ["built"] },
    { built: { build: "built", restart: "always" } },
    { [`${SOURCE}/built/Dockerfile`]: dockerfile },
  );

  const linked = sh(node, `until ln ${RECORD}.build/log /var/lib/build-log 2>/dev/null; do sleep 0.1; done`, 600_000);
  expect(await data.run(1, "reconcile")).toMatch(/the build of built failed.*cannot compile/);
  await linked;
  expect(await sh(node, "grep -c Continue /var/lib/build-log")).not.toBe("0");
  expect(await bytesOnDisk("/var/lib/build-log")).toBeLessThan(2.1 * MIB);
});
