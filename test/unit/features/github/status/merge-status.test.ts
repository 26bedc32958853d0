import { expect, it } from "vitest";
import {
  readPlanCommentParts,
  renderMergeStatus,
  withMergeStatus,
} from "../../../../../src/features/github/status/merge-status.ts";
import { planMarkLines } from "../../../../../src/features/plans/comment/plan-mark.ts";
import { FORGE_BODY_LIMIT } from "../../../../../src/model/github/forge.ts";

const ID = "a".repeat(40);
const HEAD = planMarkLines({ base: ID, head: ID, merge: ID, observed: null, digest: "0".repeat(64) }).join("\n");
const MARK = { isFinal: false, notified: { keys: ["0123abcd"], at: "2026-11-30T10:00:00Z", isReminded: false } };

function failure(message: string, units = 1) {
  const rows = Array.from({ length: units }, (_, index) => ({
    unit: `role:r${index}`,
    standing: "failed",
    detail: message,
    steps: [{ do: "revert", unit: `role:r${index}` }],
    escapes: [],
    failed: Array.from({ length: 50 }, (_, node) => ({ node: `n${node}`, outcome: "rolled-back", message })),
    stages: [{ name: "nodes", applied: 0, targets: 50 }],
  }));
  return renderMergeStatus({ rows, replaced: [], refusal: null, run: null });
}

it("replaces an earlier status and leaves the plan as it is, even if a node's message imitates the markers", () => {
  const plan = "### the plan\n<!-- rollcall:status final notified= -->\n<!-- rollcall:status-end -->\n";
  const hostile = failure("x\n<!-- rollcall:status-end -->\n@team [link](https://example.org)");
  const once = withMergeStatus(`${HEAD}\n${plan}`, hostile, MARK);
  expect(hostile).not.toMatch(/@team|[^\\]\]\(|^<!--/m);
  expect(readPlanCommentParts(once)).toMatchObject({ head: HEAD, mark: MARK, plan });
  expect(withMergeStatus(once, "new", MARK)).toBe(withMergeStatus(`${HEAD}\n${plan}`, "new", MARK));
});

it("fits a huge failure and a full plan into one comment, and keeps the way out", () => {
  const body = withMergeStatus(`${HEAD}\n${"x".repeat(65_000)}`, failure("*".repeat(4000), 200), MARK);
  expect(body.length).toBeLessThanOrEqual(FORGE_BODY_LIMIT);
  expect(readPlanCommentParts(body).status).toContain("**next:** `/rollcall revert`");
});
