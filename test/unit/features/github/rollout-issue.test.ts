import { expect, it } from "vitest";
import { rolloutIssue } from "../../../../src/features/github/merge/merge-issues.ts";

it.each([
  { standing: "paused", marks: [", done", ", current or next", ", later"] },
  { standing: "applied", marks: [", done", ", done", ", done"] },
  { standing: "rolled-back", marks: ["", "", ""] },
  { standing: "canceled", marks: ["", "", ""] },
])("the issue of a rollout that is $standing marks its waves as $marks", ({ standing, marks }) => {
  const lists = { steps: [], signals: [], failed: [], escapes: [], wavesOf: [["a"], ["b"], ["c"]] };
  const view = { id: "parcel:tz@0", title: "", start: null, run: null, detail: "", standing, wave: 2, ...lists };
  const lines = rolloutIssue(view).body.matchAll(/^- wave \d(.*):/gm);
  expect(Array.from(lines, ([, mark]) => mark)).toEqual(marks);
});
