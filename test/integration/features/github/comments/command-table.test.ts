import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { COMMAND_ROWS } from "../../../../../src/features/github/comments/comment-command.ts";

it("docs/reference/comments.md contains the same command table as /rollcall help", () => {
  const rows = COMMAND_ROWS.map(({ usage, does }) => `| \`/rollcall ${usage}\` | ${does} |`);
  expect(readFileSync("docs/reference/comments.md", "utf8")).toContain(rows.join("\n"));
});
