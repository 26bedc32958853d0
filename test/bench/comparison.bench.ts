// Wall time of the same work with several tools on the same real nodes. docs/benchmarks.md has the method.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startFleet } from "../fleet/fleet.ts";
import { serviceResources } from "../fleet/resources/two-services.ts";
import { beginListingProcesses, endListingProcesses } from "../fleet/started-processes.ts";
import { listBuilds } from "./builds.ts";
import { withLatency } from "./latency.ts";
import { BENCH_TIMEOUT_MS, LOGIN, median, RUNS } from "./measured-fleet.ts";
import { ansibleTools } from "./tools/ansible.ts";
import { bundlewrapTools } from "./tools/bundlewrap.ts";
import { pyinfraTools } from "./tools/pyinfra.ts";
import { rollcallTools } from "./tools/rollcall.ts";
import { scriptTool } from "./tools/script.ts";
import { spotTools } from "./tools/spot.ts";

const SERVICES = Array.from({ length: Number(process.env.BENCH_ROLES ?? 2) }, (_, index) => `app${index + 1}`);
const TOOLS = new RegExp(process.env.BENCH_TOOLS ?? "");
const CONFIG = "/etc/app1/ports";

const { BENCH_NODES, BENCH_LATENCY_MS } = process.env;
const USUAL_CASES = [
  { size: 10, latencyMs: 0, runs: RUNS },
  { size: 10, latencyMs: 80, runs: RUNS },
  { size: 100, latencyMs: 0, runs: 1 },
];
const CASES =
  (BENCH_NODES ?? BENCH_LATENCY_MS)
    ? [{ size: Number(BENCH_NODES ?? 10), latencyMs: Number(BENCH_LATENCY_MS ?? 0), runs: RUNS }]
    : USUAL_CASES;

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

const sum = (values) => values.reduce((total, value) => total + value, 0);

/** Returns the CPU seconds of all nodes so far, and the bytes that they have received. */
async function usageOfNodes(nodes) {
  const stats = await Promise.all(nodes.map((node) => node.exec("cat /sys/fs/cgroup/cpu.stat /proc/net/dev")));
  const total = (pattern) => sum(stats.map(({ stdout }) => Number(pattern.exec(stdout)[1])));
  return { cpu: total(/usage_usec (\d+)/) / 1e6, bytes: total(/eth0: *(\d+)/) };
}

/** Returns the value of each of `MEASURES`. */
async function costOn(nodes, work) {
  await Promise.all(nodes.map(beginListingProcesses));
  const [before, cpuBefore, start] = [await usageOfNodes(nodes), cpuOfChildren(), performance.now()];
  await work();
  const [seconds, cpu] = [(performance.now() - start) / 1000, cpuOfChildren() - cpuBefore];

  const after = await usageOfNodes(nodes);
  const processes = (await Promise.all(nodes.map(endListingProcesses))).flat().length;
  return [
    seconds,
    cpu,
    after.cpu - before.cpu,
    processes / nodes.length,
    (after.bytes - before.bytes) / nodes.length / 1000,
  ];
}

const MEASURES = ["wall s", "controller's CPU s", "nodes' CPU s", "processes on a node", "kB to a node"];
const medians = (rows) => rows[0].map((_, column) => median(rows.map((row) => row[column])));

/** Times the three runs, and checks on the nodes after each one that the tool did the work. */
async function measure(tool, nodes) {
  const everywhere = (command) => Promise.all(nodes.map(async (node) => (await node.exec(command)).stdout));
  const cost = (work) => costOn(nodes, work);
  const processes = () => everywhere("systemctl show -p MainPID app1");
  const paths = SERVICES.flatMap(serviceResources).flatMap(({ path }) => path ?? []);
  await everywhere(
    `systemctl disable --now ${SERVICES.join(" ")}; rm -rf ${paths.join(" ")} /var/lib/rollcall; systemctl daemon-reload`,
  );

  const first = await cost(tool.prepare(workload("1\n")));
  expect(await everywhere(`systemctl is-active ${SERVICES.join(" ")}`)).toEqual(
    nodes.map(() => "active\n".repeat(SERVICES.length)),
  );
  const started = await processes();

  const change = await cost(tool.prepare(workload("2\n"), { service: "app1", path: CONFIG }));
  expect(await everywhere(`cat ${CONFIG}`)).toEqual(nodes.map(() => "2\n"));
  const restarted = await processes();
  expect(restarted.filter((process, index) => process === started[index])).toEqual([]);

  const checks = [await cost(tool.check)];
  while (checks[0][0] < 5 && checks.length < 5) checks.push(await cost(tool.check));
  expect(await processes()).toEqual(restarted);
  return [first, change, medians(checks)].flat();
}

test.each(CASES)(
  "rollcall and its peers on $size nodes, $latencyMs ms away",
  {
    timeout: 3 * BENCH_TIMEOUT_MS,
  },
  async ({ size, latencyMs, runs: count }) => {
    const direct = await startFleet({ id: "bench", nodes: size, extraPackages: ["python3", "file"] });
    const directory = mkdtempSync(join(tmpdir(), "rollcall-bench-"));
    const fleet = latencyMs === 0 ? direct : await withLatency(direct, latencyMs, directory);
    const tools = [
      scriptTool(fleet),
      ...rollcallTools(fleet, listBuilds(directory)),
      ...spotTools(fleet, directory),
      ...pyinfraTools(fleet, directory),
      ...bundlewrapTools(fleet, directory),
      ...ansibleTools(fleet, directory),
    ];
    try {
      console.log(
        `| ${size} nodes, ${SERVICES.length} roles, ${latencyMs} ms, as ${LOGIN} | First apply | Change with restart | No change |`,
      );
      const runs = new Map(tools.filter(({ name }) => TOOLS.test(name)).map((tool) => [tool, []]));
      // The tools take turns, so that other work on the machine slows them alike.
      for (let run = 0; run < count; run++) for (const [tool, own] of runs) own.push(await measure(tool, direct.nodes));
      for (const [index, what] of MEASURES.entries())
        for (const [{ name }, own] of runs) {
          const values = medians(own).filter((_, column) => column % MEASURES.length === index);
          console.log(`| ${name}, ${what} | ${values.map((value) => value.toFixed(2)).join(" | ")} |`);
        }
    } finally {
      for (const tool of tools) tool.remove?.();
      await fleet.stop();
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
