import { describe, expect, it } from "vitest";
import { parseRehearsalSummary } from "../../../../../src/model/rehearsal/summary.ts";
import { CHANGE, edge, PullRequestTrial } from "./pull-request-trial.ts";

const FAILED = {
  phases: [
    { phase: "base", result: "passed" },
    { phase: "reboot", result: "failed" },
  ],
  machines: 2,
  left_out: 7,
  lines: ["reboot: role:edge on web-01: edge.service differs: inactive"],
};
const LINE =
  "**Rehearsal:** ❌ failed on 2 machines: the change does not survive a reboot. It left out 7 changed nodes.";

function report(trial, { head }, rehearsal, full_name = "acme/fleet") {
  const workflow_run = { head_sha: head, head_branch: "topic", head_repository: { full_name } };
  return trial.job({ name: "workflow_run", payload: { workflow_run } }, { checkout: "main", fromRun: true, rehearsal });
}

describe("the result of a rehearsal in the plan comment", () => {
  it("follows the cause, survives a new plan of the same commit, and goes with the next commit", async () => {
    const trial = await PullRequestTrial.begin();
    const first = trial.propose(CHANGE);
    await trial.own(first);
    const [plan] = trial.comments();
    await report(trial, first, FAILED);
    const [comment, ...others] = trial.comments();
    expect(others).toEqual([]);
    const [above] = comment.split(LINE);
    expect(above).toContain("-one\n+two");
    expect(plan).toContain(above.slice(above.indexOf("###")));
    expect(comment).toContain(FAILED.lines[0]);
    expect(comment).not.toContain("last plan");

    trial.commit({ "README.md": "Main has moved.\n" }, "another change");
    await trial.own(trial.merged(first));
    expect(trial.comments()[0]).not.toBe(comment);
    expect(trial.comments()[0]).toContain(LINE);

    const second = trial.propose({ ...CHANGE, "host-roles/edge.yaml": edge(2, "three") });
    await trial.own(second);
    expect(trial.comments()[0]).not.toContain("Rehearsal");
    const [comparison] = /^\*\*Changed since the last plan.*$/m.exec(trial.comments()[0]);
    expect((await report(trial, first, FAILED)).text).toContain("nothing to do");
    await report(trial, second, FAILED);
    expect(trial.comments()[0]).toContain(LINE);
    expect(trial.comments()[0]).toContain(comparison);
  });

  it("is posted with the plan of a fork that has no comment yet", async () => {
    const trial = await PullRequestTrial.begin();
    await report(trial, trial.propose(CHANGE, { fork: true }), FAILED, "mallory/fleet");
    expect(trial.comments()).toEqual([expect.stringContaining(LINE)]);
    expect(trial.comments()[0]).toContain("1 unit on 3 of 3 nodes");
  });

  it.each([
    ["no file", null],
    ["text that is not JSON", "passed"],
    ["an unknown result", JSON.stringify({ ...FAILED, phases: [{ phase: "base", result: "[x](https://evil)" }] })],
    ["a count that is text", JSON.stringify({ ...FAILED, machines: "@everyone" })],
    ["too many lines", JSON.stringify({ ...FAILED, lines: Array(17).fill("x") })],
    ["too long a line", JSON.stringify({ ...FAILED, lines: ["x".repeat(501)] })],
    ["too large a file", JSON.stringify({ ...FAILED, padding: "x".repeat(70_000) })],
  ])("is not read from %s", (_what, text) => {
    expect(parseRehearsalSummary(text)).toBeNull();
  });
});
