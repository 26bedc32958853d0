import { mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { ReconcileResult } from "../../../../src/engine/run/reconcile-result.ts";
import type { ShardAssignment } from "../../../../src/engine/shards/collect.ts";
import type { Shard } from "../../../../src/engine/shards/sharded-wave.ts";
import { readJobArtifact } from "../../../../src/features/github/adapters/job-artifacts.ts";
import { workflowRun } from "../../../../src/features/github/adapters/workflow-run.ts";
import { parseShardResult, writeShardInputs } from "../../../../src/features/github/shards/shard-files.ts";
import { WaveJobs } from "../../../../src/features/github/shards/wave-jobs.ts";
import type { NodeOutcome } from "../../../../src/model/node/node-outcome.ts";

/** Writes two shards of a wave to a directory, as the previous job would. */
async function handed() {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-handed-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const outputs = new Map<string, string>();
  const run = {
    ...workflowRun({ directory, quiet: true }),
    output: async (name: string, value: string) => void outputs.set(name, value),
  };
  const shards = ["n1", "n2"].map((node) => ({ nodes: [node] }) as unknown as Shard);
  const wave = { unit: "role:site", digest: "d", shards };
  await writeShardInputs(run, wave, { runId: "r", epoch: 3 }, new Date("2026-12-24T02:00:00Z"));
  const names = JSON.parse(`["${outputs.get("shard_names")}"]`) as string[];
  return { directory, run, names, wave: outputs.get("wave") ?? "" };
}

it("a shard job rejects a handed-over file that is missing or was swapped for another", async () => {
  const { directory, names, wave } = await handed();
  const [one = "", other = ""] = names;
  expect(JSON.parse(await readJobArtifact(directory, wave))).toMatchObject({
    run_id: "r",
    epoch: 3,
    shards: [["n1"], ["n2"]],
  });
  expect(await readJobArtifact(directory, one)).toContain('"n1"');
  renameSync(join(directory, `${other}.json`), join(directory, `${one}.json`));
  await expect(readJobArtifact(directory, one)).rejects.toMatchObject({ code: "not-handed-over" });
  await expect(readJobArtifact(directory, other)).rejects.toMatchObject({ code: "not-handed-over" });
  expect(readdirSync(directory)).toHaveLength(2);
});

it("claimIn returns null for a missing or malformed shard result", () => {
  for (const text of [null, "", "{", "{}", '{ "v": 1, "run_id": "r" }']) expect(parseShardResult(text)).toBeNull();
});

it.each([
  ["rolled-back", "due", 1],
  ["converged", "applied", 0],
  // Every run retries an unreachable node, so a follow-up run would loop forever.
  ["unreachable", "due", 0],
  ["converged", "due", 0, true],
] as [NodeOutcome["outcome"], string, number, boolean?][])(
  "a sharded wave that ends %s with its unit %s dispatches %i follow-up runs (cancelled: %s)",
  async (outcome, standing, runs, cancelled = false) => {
    const started: string[] = [];
    const forge = { dispatch: async (name: string) => started.push(name) && { kind: "ok", value: { run: null } } };
    const ports = {
      run: workflowRun({ directory: tmpdir(), quiet: true }),
      repository: { main: async () => null },
      forge,
    };
    const wave = { handed: {} as ShardAssignment, submissions: [] };
    const jobs = new WaveJobs(ports as unknown as ConstructorParameters<typeof WaveJobs>[0], { wave, cancelled });
    const visits = [{ unit: "role:a", outcome: { node: "n1", outcome, message: "" }, reports: [] }];
    jobs.options.ending?.ended({ visits, unknown: [], refused: [] });
    await jobs.next({ units: [{ standing }] } as unknown as ReconcileResult);
    expect(started).toHaveLength(runs);
  },
);
