import { execFile } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { FleetRepository, MAIN } from "../fleet/command-line.ts";
import { startFleet } from "../fleet/fleet.ts";
import type { FleetNode } from "../fleet/fleet-node.ts";
import { BENCH_TIMEOUT_MS, median, RUNS } from "./measured-fleet.ts";

const MEGABYTES = Number(process.env.BENCH_FILE_MB ?? 100);
const ROLE = "role: big\nversion: 1\ndescription: Big.\nresources:\n  - { type: file, path: /srv/big, source: big }\n";

/** Prints the highest sum of resident KiB over all processes of the node, sampled until /run/done exists. */
const SAMPLE_NODE = `until [ -e /run/done ]; do
  cat /proc/[0-9]*/status 2>/dev/null | awk '/^VmRSS/ { sum += $2 } END { print sum }'
  sleep 0.05
done | sort -n | tail -n 1`;

/** Ships the file to a new node, and returns the peak memory in KiB of each command and of the node. */
async function measure(fleet, repository) {
  const node = fleet.nodes[0] as FleetNode;
  // One random start in five has a CRLF, for which git reads the whole file.
  const content = randomBytes(MEGABYTES * 1_000_000).fill(0, 0, 16 * 1024);
  repository.writeFleet({ big: ROLE });
  repository.write({ "host-roles/big/files/big": content });
  // A clone has the file in a pack, not as a loose object.
  repository.git("config", "core.bigFileThreshold", "1m");
  repository.commit();
  repository.git("config", "--unset", "core.bigFileThreshold");

  const sampled = node.exec(SAMPLE_NODE, { timeoutMs: 900_000 });
  const env = { ...process.env, ROLLCALL_SSH_KEY_FILE: fleet.keyFile };
  const peaks = {};
  for (const command of ["validate", "plan", "reconcile", "board"]) {
    const words = ["-f", "%M", process.execPath, MAIN, "-C", repository.directory, command];
    const { stderr } = await promisify(execFile)("/usr/bin/time", words, { env });
    peaks[command] = Number(stderr.trim().split("\n").at(-1));
  }
  await node.exec("touch /run/done");
  expect((await node.exec("sha256sum </srv/big")).stdout).toContain(createHash("sha256").update(content).digest("hex"));
  return { ...peaks, node: Number((await sampled).stdout) };
}

test(`memory that shipping a ${MEGABYTES} MB file takes`, { timeout: BENCH_TIMEOUT_MS }, async () => {
  const runs = [];
  for (let run = 0; run < RUNS; run++) {
    const fleet = await startFleet({ id: "large-file-bench", nodes: 1, light: true });
    const repository = new FleetRepository(fleet);
    try {
      runs.push(await measure(fleet, repository));
    } finally {
      repository.remove();
      await fleet.stop();
    }
  }
  for (const name of Object.keys(runs[0]))
    console.log(`${name}: ${(median(runs.map((one) => one[name])) / 1024).toFixed(0)} MB`);
});
