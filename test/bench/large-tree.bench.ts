// Measures the controller while it changes one file of a large tree on a real node. test/bench/README.md has the method.
import { expect, onTestFinished, test } from "vitest";
import { FleetRepository, MAIN } from "../fleet/command-line.ts";
import { startFleet } from "../fleet/fleet.ts";
import { BENCH_TIMEOUT_MS, medianUsage, RUNS, usageOf } from "./measured-fleet.ts";

const FILES = 5000;
const pathOf = (index: number) => `d${index % 50}/f${index}.html`;
const sourceOf = (index: number) => `host-roles/site/files/tree/${pathOf(index)}`;

test(`one changed file in a tree of ${FILES}`, { timeout: BENCH_TIMEOUT_MS }, async () => {
  const fleet = await startFleet({ id: "large-tree-bench", nodes: 1, light: true });
  const repository = new FleetRepository(fleet);
  onTestFinished(async () => {
    repository.remove();
    await fleet.stop();
  }, BENCH_TIMEOUT_MS);
  const environment = { ROLLCALL_SSH_KEY_FILE: fleet.keyFile };
  const run = (command: string) => usageOf(MAIN, repository.directory, [command], { environment });
  const resources = [{ type: "directory", path: "/srv/site", source: "tree", purge: true }];
  repository.writeFleet({ site: JSON.stringify({ role: "site", description: "A tree.", resources }) });
  repository.write({ "roster/fleet.yaml": "version: 3\ngeneration: 1\ncounters: derived\ndefaults: { user: ops }\n" });
  repository.write(Object.fromEntries(Array.from({ length: FILES }, (_, index) => [sourceOf(index), `${index}\n`])));
  repository.commit();
  await run("reconcile");

  const usages = { plan: [], reconcile: [], check: [] };
  for (let index = 0; index < RUNS; index++) {
    repository.write({ [sourceOf(index)]: "changed\n" });
    repository.commit();
    for (const [command, list] of Object.entries(usages)) list.push(await run(command));
    expect((await fleet.nodes[0].exec(`cat /srv/site/${pathOf(index)}`)).stdout).toBe("changed\n");
  }
  for (const [command, list] of Object.entries(usages)) {
    const { cpu, memory } = medianUsage(list);
    console.log(`| \`${command}\` | ${cpu.toFixed(1)} s | ${memory.toFixed(0)} MB |`);
  }
});
