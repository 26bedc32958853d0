import { marked } from "marked";
import { expect, it } from "vitest";
import { planComment } from "../../../../../src/features/plans/comment/plan-comment.ts";
import { readRehearsalMark } from "../../../../../src/features/plans/comment/rehearsal-comment.ts";
import { documentOf, FRAME, storyOf } from "../../../../support/features/plans/plan-comment-story.ts";

const document = await documentOf(storyOf("plan-comment/role-on-three-nodes"));
const passed = (lines) => ({
  phases: ["base", "change", "reboot"].map((phase) => ({ phase, result: "passed" })),
  machines: 3,
  left_out: 0,
  lines,
});

it("text from a rehearsal stays text in the plan comment, and is read back unchanged", () => {
  const rehearsal = passed(["```", "````\n# evil", "</details><img src=evil>", "--> [evil](https://evil.test) @evil"]);
  const comment = planComment(document, { ...FRAME, rehearsal }, 60_000);
  const outsideCode = marked.lexer(comment).filter(({ type, raw }) => type !== "code" && raw.includes("evil"));
  expect(outsideCode.map(({ raw }) => raw.trim())).toEqual([expect.stringMatching(/^<!-- rehearsal [^<>\n]* -->$/)]);
  expect(comment).toContain("**Rehearsal:** ✅ passed on 3 machines: change, reboot.");
  expect(readRehearsalMark(comment)).toEqual(rehearsal);
  expect(readRehearsalMark(`${comment}\n<sub>footer</sub>\n`)).toBeNull();
});

it("a rehearsal gives up its details and then its line, and never shortens the plan", () => {
  const plan = planComment(document, FRAME, 60_000);
  const frame = { ...FRAME, rehearsal: passed(Array(16).fill("x".repeat(500))) };
  const tight = planComment(document, frame, plan.length + 600);
  expect(tight).toContain("**Rehearsal:**");
  expect(tight.replace(/\n(\*\*Rehearsal:|<!-- rehearsal).*\n/g, "")).toBe(plan);
  expect(planComment(document, frame, plan.length)).toBe(plan);
});
