import { describe, expect, it } from "vitest";
import { planSummary } from "../../../../../src/features/github/plan/plan-summary.ts";
import { planComment } from "../../../../../src/features/plans/comment/plan-comment.ts";
import { FORGE_BODY_LIMIT } from "../../../../../src/model/github/forge.ts";
import { documentOf, FRAME, largeStory, storyOf } from "../../../../support/features/plans/plan-comment-story.ts";

describe("the plan comment for a thousand nodes", () => {
  it("is shortened to GitHub's limit, but keeps the totals and the removals", async () => {
    const document = await documentOf(largeStory(1000));
    expect(planComment(document, FRAME, 10_000_000).length).toBeGreaterThan(FORGE_BODY_LIMIT);
    const text = planComment(document, FRAME, FORGE_BODY_LIMIT);
    expect(text).toContain("Shortened to fit");
    expect(text.length).toBeLessThanOrEqual(FORGE_BODY_LIMIT);
    expect(planSummary(document, FRAME, [])).toContain("1250 to change · 20 to remove");
    const least = planComment(document, FRAME, 4000);
    expect(least).toContain("**Removes** `file:/etc/old.conf` of role `old` on 20 nodes");
    expect(least).toContain("1250 to change · 20 to remove");
  });
});

it("a shortened plan comment cuts a diff at a hunk boundary", async () => {
  const document = await documentOf(storyOf("plan-comment/role-on-three-nodes"));
  const hunk = (name: string) =>
    `@@ -1,0 +1,40 @@\n${Array.from({ length: 40 }, (_all, at) => `+${name} ${at}\n`).join("")}`;
  const diff = `--- /etc/a\n+++ /etc/a\n${hunk("first")}${hunk("second")}`;
  const content = { status: "text", diff } as const;
  const items = <Item extends { readonly content: unknown }>(all: readonly Item[]) =>
    all.map((item) => (item.content === null ? item : { ...item, content }));
  const parts = document.parts.map((work) => ({ ...work, items: items(work.items) }));
  const whole = planComment({ ...document, parts }, FRAME, 1_000_000);
  expect(whole).toContain("second 39");
  const short = planComment({ ...document, parts }, FRAME, whole.length - 1);
  expect(short).toContain("+first 39\n```");
  expect(short).not.toContain("+second");
  expect(short).toContain("41 more lines in the full plan.");
});
