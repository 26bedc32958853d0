import { expect, it } from "vitest";
import { requestAuthorOf } from "../../../../../src/features/github/comments/requested-command.ts";

it.each([
  ["github-actions[bot]", "7 12 ann", "ann"],
  ["github-actions[bot]", null, "github-actions[bot]"],
  ["mallory", "7 12 ann", "mallory"],
])("a workflow run started by %s with answer_to %j is attributed to %s", (actor, answerTo, speaker) => {
  expect(requestAuthorOf({ actor, answerTo })).toBe(speaker);
});
