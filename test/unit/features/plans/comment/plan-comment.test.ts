import { describe, expect, it } from "vitest";
import { decisionKey } from "../../../../../src/features/plans/comment/decisions.ts";
import type { PlanCommentContext } from "../../../../../src/features/plans/comment/frame.ts";
import { planComment } from "../../../../../src/features/plans/comment/plan-comment.ts";
import { diffPlans } from "../../../../../src/features/plans/document/plan-diff.ts";
import type { PlanDocument } from "../../../../../src/model/document/plan-document.ts";
import { FORGE_BODY_LIMIT } from "../../../../../src/model/github/forge.ts";
import type { RolloutEventBody } from "../../../../../src/model/observed/rollout-event.ts";
import { documentOf, expectGolden, FRAME, storyOf } from "../../../../support/features/plans/plan-comment-story.ts";
import { begin, created, fail, wave } from "../../../../support/plan/rollout/rollout-log.ts";

const ESCAPED: readonly RolloutEventBody[] = [
  created([["web-01"], ["web-02", "web-03"]], {
    unit: "role:api",
    generation: 42,
    reasons: {
      canary: "web-01: of the majority class headless-server on linux (3 of 3)",
      second_canary: { missing: true, why: "all 3 targets are headless-server on linux" },
      warnings: [],
    },
  }),
  wave(1),
  begin("web-01"),
  fail("web-01"),
  { event: "escape", gate: "unrecorded", reason: "the fix is urgent" },
];

const FORK =
  "The change comes from a fork: its files were read as data by the default branch's code, without keys and secrets.";

const withConflict = (document: PlanDocument): PlanDocument => ({
  ...document,
  units: document.units.map((unit) => ({
    ...unit,
    conflicts:
      unit.unit === "role:edge"
        ? [{ with: "pull request 12, “edge: @octocat's IPv6”", why: "it changes role edge too" }]
        : [],
  })),
});

const STORIES: readonly (readonly [string, () => Promise<readonly [PlanDocument, Partial<PlanCommentContext>]>])[] = [
  ["nothing-to-do", async () => [await documentOf(storyOf("plan/nothing-changes")), {}]],
  ["role-on-three-nodes", async () => [await documentOf(storyOf("plan-comment/role-on-three-nodes")), {}]],
  ["stack-image", async () => [await documentOf(storyOf("plan-comment/stack-image")), {}]],
  ["removal", async () => [await documentOf(storyOf("plan/released-removed")), {}]],
  [
    "escape-and-no-second-canary",
    async () => [await documentOf(storyOf("plan-comment/escape-and-one-class"), ESCAPED), {}],
  ],
  ["stale-generation", async () => [await documentOf(storyOf("plan/stale-generation")), {}]],
  ["invalid", async () => [await documentOf(storyOf("plan/invalid")), {}]],
  ["never-observed-and-down", async () => [await documentOf(storyOf("plan/down-silent-never")), {}]],
  ["changed-on-a-node", async () => [await documentOf(storyOf("plan/changed-by-hand")), {}]],
  ["first-plan", async () => [await documentOf(storyOf("plan/first-plan")), { mark: null }]],
  ["role-leaves-a-node", async () => [await documentOf(storyOf("plan/role-leaves")), {}]],
  ["several-units", async () => [withConflict(await documentOf(storyOf("plan-comment/several-units"))), {}]],
  ["hostile-text", async () => [await documentOf(storyOf("plan-comment/hostile-text")), {}]],
  ["fork", async () => [await documentOf(storyOf("plan/content-and-restart")), { notes: [FORK] }]],
  [
    "changed-since-the-last-plan",
    async () => {
      const before = await documentOf(storyOf("plan/content-and-restart"));
      const after = await documentOf(storyOf("plan/changed-by-hand"));
      const look = {
        kind: "moved" as const,
        head: { from: "a".repeat(40), to: "e".repeat(40) },
        base: { from: "c".repeat(40), to: "c".repeat(40) },
        observed: { from: "b".repeat(40), to: "c".repeat(40) },
        moved: diffPlans(before, after),
        seen: new Set(before.decisions.map(decisionKey)),
      };
      return [after, { previous: look }];
    },
  ],
];

describe("the plan comment", () => {
  it.each(STORIES)("matches its golden file in the scenario %s", async (name, tell) => {
    const [document, frame] = await tell();
    const text = planComment(document, { ...FRAME, ...frame }, FORGE_BODY_LIMIT);
    expectGolden(name, text);
    expect(text.length).toBeLessThanOrEqual(FORGE_BODY_LIMIT);
  });
});

it("the plan comment shows a multi-line rollback command as a code block", async () => {
  const document = await documentOf(storyOf("plan-comment/role-on-three-nodes"));
  const units = document.units.map((unit) => ({ ...unit, rollback: { ...unit.rollback, how: "cd /srv\nrm flag\n" } }));
  expect(planComment({ ...document, units }, FRAME)).toContain("\n  ```sh\n  cd /srv\n  rm flag\n  ```\n");
});

it("the plan comment installs a stack that an audit has found missing on a new node, and calls that no manual change", async () => {
  const story = storyOf("plan-comment/stack-image");
  const { states, reports } = story.observedState;
  const stack = { type: "compose", id: "compose:shop", name: "shop" };
  const action_to_apply = { verb: "install", params: { reasons: ["new-service"] } };
  const item = { host: "web-03", role: "shop", resource: stack, declared: stack, observed: null, action_to_apply };
  states.set("web-03", { ...states.get("web-03"), markers: [] });
  reports.set("web-03", { ...reports.get("web-03"), against: {}, items: [{ ...item, severity: "drift" }] });
  const text = planComment(await documentOf(story), FRAME, FORGE_BODY_LIMIT);
  expect(text).not.toContain("manual");
  expect(text).toContain("shop on `web-03`: `app` created from app:1.5");
});
