import { expect, it } from "vitest";
import { parseCommentCommand } from "../../../../src/commands/ci/comment/comment-command.ts";
import { markdownAdvice } from "../../../../src/render/github/comment-advice.ts";
import { printedCommands } from "../../cli/printed-commands.ts";

/** These files write the advice for every state in which a rollout, an audit or a run waits or has failed. */
const ADVISERS =
  /^src\/(plan\/(status|fleet|rollout|groups|stages|deployed)\/|engine\/audit\/|commands\/(ci\/merge\/merge-notifications|keep\/|rollout\/(promote|rollout-signal|missing-state))|adapters\/observed\/lock-state)/;

/** These are prose, placeholders for a whole command, prefixes that code compares, or advice after an edit of the working tree. */
const NOT_ADVICE = /^(rollout \uE000|wrote|everywhere|cannot|if a newer|plan$|apply $)/;

it("every command that rollcall advises becomes a valid comment, or an instruction for GitHub's pages", () => {
  const advised = printedCommands().filter(({ where, text }) => ADVISERS.test(where) && !NOT_ADVICE.test(text));
  const wrong = advised.flatMap(({ where, text }) => {
    const shown = markdownAdvice(`rollcall ${text.replaceAll("\uE000", "1")}`);
    const comments = [...shown.matchAll(/`(\/rollcall [^`]*)`/g)].map(([, comment = ""]) =>
      parseCommentCommand(comment),
    );
    const isValid = comments.every((command) => command?.kind !== "unclear") && !/(?<!\/)rollcall [a-z]/.test(shown);
    return isValid ? [] : [`${where}: ${shown}`];
  });
  expect(advised.length).toBeGreaterThan(50);
  expect(wrong).toEqual([]);
});

it.each([
  ["rollcall apply --unit role:web web-01", "`/rollcall apply role:web web-01`"],
  ['rollcall parcel withdraw fix --reason "…"', '`/rollcall revert parcel:fix --reason "…"`'],
  ["when it is back: rollcall node up web-01 --generation 7", "when it is back: `/rollcall up web-01`"],
  ["fix it, or rollcall revert COMMIT. Or wait", "fix it, or `/rollcall revert` on the merged pull request. Or wait"],
  ["<b>@team</b> rollcall reconcile", "\\<b\\>@\u200bteam\\</b\\> `/rollcall reconcile`"],
])("the advice %j is shown as %j", (advice, shown) => expect(markdownAdvice(advice)).toBe(shown));
