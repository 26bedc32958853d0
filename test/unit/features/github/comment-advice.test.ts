import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseCommentCommand } from "../../../../src/features/github/comments/comment-command.ts";
import { formatStep } from "../../../../src/model/next-step.ts";
import { markdownAdvice } from "../../../../src/output/markdown/comment-advice.ts";
import { complaintOf } from "../../cli/printed-commands.ts";

const [unit, node, nodes, generation] = ["parcel:fix", "web-01", ["web-01", "web-02"], 7];
const each = (actions, fields = {}) => actions.split(" ").map((action) => ({ do: action, ...fields }));

const STEPS = [
  { do: "roll-back-role", unit: "role:web" },
  { do: "freeze", until: "2027-01-04T08:00:00.000Z", except: ["role:web", "role:db"] },
  ...each("retry resume start pause cancel approve-canary rollback promote", { unit }),
  ...each("force promote cancel rollback", { unit, needsReason: true }),
  ...each("revert withdraw show-status show-history list-nodes apply check audit", { unit }),
  ...each("apply check audit", { nodes }),
  ...each("retry apply", { unit, nodes }),
  ...each("skip", { unit, nodes, needsReason: true }),
  ...each("resume", { unit, acceptsAlreadyTrue: true, needsReason: true }),
  ...each("mark-down mark-up adopt show-node", { node }),
  ...each("mark-up enable decline claim set-machine-id", { node, unit, generation, machineId: "a".repeat(64) }),
  ...each("reconcile audit unfreeze show-board revert-commit create-parcel show-history list-roster"),
  ...["take-over-lock", "main-rewritten", "state-lost"].map((override) => ({ do: "reconcile", override })),
];

const OTHER_STEPS = [{ do: "accept" }, { do: "bump", command: "rollcall generation bump" }];

it("every kind of step that is rendered for comments has an example here", () => {
  const source = readFileSync("src/output/markdown/comment-advice.ts", "utf8");
  const kinds = [...source.matchAll(/case "([\w-]+)":/g)].map(([, kind]) => kind);
  const covered = [...STEPS, ...OTHER_STEPS].map((step) => step.do);
  expect(kinds.filter((kind) => !covered.includes(kind))).toEqual(["follow", "run"]);
});

it("every step is a valid command in a terminal", async () => {
  for (const text of STEPS.map(formatStep)) expect(await complaintOf(text.split(" ").slice(1)), text).toBeNull();
});

it("every step becomes a valid comment, or an instruction for GitHub's pages", () => {
  for (const step of [...STEPS, ...OTHER_STEPS]) {
    const shown = markdownAdvice([step]);
    expect(shown).not.toMatch(/(?<!\/)rollcall [a-z]/);
    for (const [, comment] of shown.matchAll(/`(\/rollcall [^`]*)`/g))
      expect(parseCommentCommand(comment).kind, shown).not.toBe("unclear");
  }
});

it.each([
  [[{ do: "apply", unit: "role:web", nodes: [node] }], "`/rollcall apply role:web web-01`"],
  [[{ do: "withdraw", unit }], '`/rollcall revert parcel:fix --reason "…"`'],
  [[{ do: "mark-up", node, generation, before: "when it is back: " }], "when it is back: `/rollcall up web-01`"],
  [
    [{ do: "reconcile", repair: node }, { do: "revert-commit" }],
    "repair web-01, then `/rollcall reconcile`, or `/rollcall revert` on the merged pull request",
  ],
  [[{ do: "reconcile", before: "<b>@team</b> " }], "\\<b\\>@\u200bteam\\</b\\> `/rollcall reconcile`"],
  ["cron: rollcall audit exited 127", "cron: rollcall audit exited 127"],
])("the advice %j is shown as %j", (advice, shown) => expect(markdownAdvice(advice)).toBe(shown));
