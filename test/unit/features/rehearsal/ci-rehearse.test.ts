import { expect, it } from "vitest";
import { runCiRehearse } from "../../../../src/features/rehearsal/ci-rehearse.ts";
import { readWorkflowEvent } from "../../../../src/model/github/workflow-event.ts";
import { parseRehearsalSummary } from "../../../../src/model/rehearsal/summary.ts";
import { refused } from "../../../../src/output/result.ts";
import { WrittenRun } from "../../../support/github/written-run.ts";

const [BASE, HEAD, MERGE] = ["a", "b", "c"].map((digit) => digit.repeat(40));

async function job(result) {
  const side = (sha, ref) => ({ sha, ref, repo: { full_name: "acme/fleet" } });
  const pull_request = { number: 7, state: "open", head: side(HEAD, "topic"), base: side(BASE, "main") };
  const run = new WrittenRun();
  const ports = {
    event: readWorkflowEvent("pull_request", { action: "opened", number: 7, pull_request }),
    run,
    history: { commit: async () => ({ id: MERGE, firstParent: BASE }) },
  };
  const { exitCode } = await runCiRehearse(ports, async (base) => {
    expect(base).toBe(BASE);
    return result;
  });
  return { exitCode, run, summary: parseRehearsalSummary(JSON.stringify(run.documents.get("rehearsal.json"))) };
}

it("ci rehearse fails with the change, and leaves a result within the limits however much went wrong", async () => {
  const problems = Array.from({ length: 500 }, (_, n) => ({ node: "a", unit: null, message: `${n} `.repeat(900) }));
  const phases = [{ phase: "change", result: "failed", seconds: 1, problems }];
  const report = { result: "failed", machines: ["a"], alike: 0, leftOut: ["b"], phases, notes: ["b was left out."] };
  const { exitCode, summary } = await job({ exitCode: 1, report });
  expect([exitCode, summary.left_out, summary.lines.at(-1)]).toEqual([1, 1, "b was left out."]);
});

it("ci rehearse only warns if the rehearsal is inconclusive, and says why", async () => {
  const { exitCode, run, summary } = await job(refused({ code: "no-container-engine", message: "m", hint: "h" }, 4));
  expect([exitCode, run.annotations[0].level]).toEqual([0, "warning"]);
  expect(summary.lines).toEqual([expect.stringContaining("no-container-engine")]);
});
