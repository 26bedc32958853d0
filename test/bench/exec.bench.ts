// Wall time of one short command on ten real nodes. test/bench/README.md has the method.

import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { FleetRepository, fleetFile } from "../fleet/command-line.ts";
import { startFleet } from "../fleet/fleet.ts";
import { runProcess } from "../fleet/run-process.ts";
import { median, RUNS } from "./measured-fleet.ts";
import { sshOptions } from "./tools/peer.ts";

const NODES = Number(process.env.BENCH_NODES ?? 10);

function ansibleRun(fleet, repository) {
  const hosts = fleet.nodes.map(({ name, address, port }) => `${name} ansible_host=${address} ansible_port=${port}\n`);
  repository.write({ ".git/hosts": hosts.join("") });
  const env = { ...process.env, HOME: repository.directory, ANSIBLE_SSH_ARGS: sshOptions(fleet).join(" ") };
  const inventory = ["-i", `${repository.directory}/.git/hosts`];
  return runProcess("ansible", [...inventory, "-u", "ops", "-f", "50", "-m", "raw", "-a", "uptime", "all"], {
    env,
    timeoutMs: 120_000,
  });
}

test("time of exec, parallel ssh and ansible -m raw", { timeout: 1_200_000 }, async () => {
  const fleet = await startFleet({ id: "bench-exec", nodes: NODES });
  const repository = new FleetRepository(fleet);
  repository.writeFleet({});
  repository.write({ "roster/fleet.yaml": fleetFile().replace(" 10s", " 30s") });
  const hasAnsible = spawnSync("ansible", ["--version"], { stdio: "ignore" }).status === 0;
  const tools = {
    "rollcall exec": () => [repository.start("/dev/null", "exec", "--all", "--", "uptime").ended],
    "Parallel ssh": () =>
      fleet.nodes.map(({ address, port }) =>
        runProcess("ssh", [...sshOptions(fleet), "-p", String(port), `ops@${address}`, "uptime"], {
          timeoutMs: 60_000,
        }),
      ),
    ...(hasAnsible && { "ansible -m raw": () => [ansibleRun(fleet, repository)] }),
  };
  try {
    const measured = Object.entries(tools).map(([name, start]) => ({ name, start, times: [] }));
    // The tools take turns, so that other work on the machine slows them alike.
    for (let run = 0; run < RUNS; run++)
      for (const { start, times } of measured) {
        const began = performance.now();
        for (const { code, stdout, stderr } of await Promise.all(start()))
          expect({ code, stdout }, stderr).toEqual({ code: 0, stdout: expect.stringContaining("load average") });
        times.push((performance.now() - began) / 1000);
      }
    for (const { name, times } of measured) console.log(`| ${name} | ${median(times).toFixed(2)} s |`);
  } finally {
    repository.remove();
    await fleet.stop();
  }
});
