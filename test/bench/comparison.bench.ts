// Wall time of the same work with several tools on the same real nodes. docs/benchmarks.md has the method.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startFleet } from "../fleet/fleet.ts";
import { serviceResources } from "../fleet/resources/two-services.ts";
import { listBuilds } from "./builds.ts";
import { withLatency } from "./latency.ts";
import { LOGIN, median, RUNS } from "./measured-fleet.ts";
import { ansibleTools } from "./tools/ansible.ts";
import { pyinfraTools } from "./tools/pyinfra.ts";
import { rollcallTools } from "./tools/rollcall.ts";
import { scriptTool } from "./tools/script.ts";

const NODES = Number(process.env.BENCH_NODES ?? 10);
const SERVICES = Array.from({ length: Number(process.env.BENCH_ROLES ?? 2) }, (_, index) => `app${index + 1}`);
const LATENCY_MS = Number(process.env.BENCH_LATENCY_MS ?? 0);
const TOOLS = new RegExp(process.env.BENCH_TOOLS ?? "");
const CONFIG = "/etc/app1/ports";

/** The resources of each service. A change of `ports` restarts the first service. */
function workload(ports) {
  const resourcesOf = (name) =>
    serviceResources(name).map((one) => (one.path === CONFIG ? { ...one, content: ports } : one));
  return Object.fromEntries(SERVICES.map((name) => [name, resourcesOf(name)]));
}

function cpuOfChildren() {
  // proc(5): the 16th and 17th field are the hundredths that finished children took.
  const [user, system] = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /, "")
    .split(" ")
    .slice(13, 15);
  return (Number(user) + Number(system)) / 100;
}

async function cpuOfNodes(nodes) {
  const stats = await Promise.all(nodes.map((node) => node.exec("cat /sys/fs/cgroup/cpu.stat")));
  return stats.reduce((sum, { stdout }) => sum + Number(/usage_usec (\d+)/.exec(stdout)[1]), 0) / 1e6;
}

/** Returns the seconds of each of `MEASURES`. */
async function secondsOn(nodes, work) {
  const [onNodes, here, start] = [await cpuOfNodes(nodes), cpuOfChildren(), performance.now()];
  await work();
  return [(performance.now() - start) / 1000, cpuOfChildren() - here, (await cpuOfNodes(nodes)) - onNodes];
}

const MEASURES = ["wall", "controller's CPU", "nodes' CPU"];
const medians = (rows) => rows[0].map((_, column) => median(rows.map((row) => row[column])));

/** Times the three runs, and checks on the nodes after each one that the tool did the work. */
async function measure(tool, nodes) {
  const everywhere = (command) => Promise.all(nodes.map(async (node) => (await node.exec(command)).stdout));
  const seconds = (work) => secondsOn(nodes, work);
  const processes = () => everywhere("systemctl show -p MainPID app1");
  const paths = SERVICES.flatMap(serviceResources).flatMap(({ path }) => path ?? []);
  await everywhere(
    `systemctl disable --now ${SERVICES.join(" ")}; rm -rf ${paths.join(" ")} /var/lib/rollcall; systemctl daemon-reload`,
  );

  const first = await seconds(tool.prepare(workload("1\n")));
  expect(await everywhere(`systemctl is-active ${SERVICES.join(" ")}`)).toEqual(
    nodes.map(() => "active\n".repeat(SERVICES.length)),
  );
  const started = await processes();

  const change = await seconds(tool.prepare(workload("2\n"), { service: "app1", path: CONFIG }));
  expect(await everywhere(`cat ${CONFIG}`)).toEqual(nodes.map(() => "2\n"));
  const restarted = await processes();
  expect(restarted.filter((process, index) => process === started[index])).toEqual([]);

  const checks = [await seconds(tool.check)];
  while (checks[0][0] < 5 && checks.length < 5) checks.push(await seconds(tool.check));
  expect(await processes()).toEqual(restarted);
  return [first, change, medians(checks)].flat();
}

test("time of rollcall, pyinfra, Ansible and a shell script for a first apply, a change and a check", {
  timeout: 7_200_000,
}, async () => {
  const direct = await startFleet({ id: "bench", nodes: NODES, extraPackages: ["python3"] });
  const directory = mkdtempSync(join(tmpdir(), "rollcall-bench-"));
  const fleet = LATENCY_MS === 0 ? direct : await withLatency(direct, LATENCY_MS, directory);
  const tools = [
    scriptTool(fleet),
    ...rollcallTools(fleet, listBuilds(directory)),
    ...pyinfraTools(fleet, directory),
    ...ansibleTools(fleet, directory),
  ];
  try {
    console.log(
      `| ${NODES} nodes, ${SERVICES.length} roles, ${LATENCY_MS} ms, as ${LOGIN} | First apply | Change with restart | No change |`,
    );
    const runs = new Map(tools.filter(({ name }) => TOOLS.test(name)).map((tool) => [tool, []]));
    // The tools take turns, so that other work on the machine slows them alike.
    for (let run = 0; run < RUNS; run++) for (const [tool, own] of runs) own.push(await measure(tool, direct.nodes));
    for (const [index, what] of MEASURES.entries())
      for (const [{ name }, own] of runs) {
        const times = medians(own).filter((_, column) => column % MEASURES.length === index);
        console.log(`| ${name}, ${what} | ${times.map((time) => `${time.toFixed(2)} s`).join(" | ")} |`);
      }
  } finally {
    for (const tool of tools) tool.remove?.();
    await fleet.stop();
    rmSync(directory, { recursive: true, force: true });
  }
});
