import { readFileSync } from "node:fs";
import { marked } from "marked";
import { expect, it } from "vitest";
import { planComment } from "../../../../../src/features/plans/comment/plan-comment.ts";
import { markdownText } from "../../../../../src/output/markdown/markdown-text.ts";
import { documentOf, FRAME } from "../../../../support/features/plans/plan-comment-story.ts";
import { readScenario } from "../../../../support/features/plans/plan-scenario.ts";

async function commentWith(resource: object): Promise<string> {
  const story = readFileSync("test/fixtures/scenarios/plan/content-and-restart.txt", "utf8");
  const edited = story.replace("--- plan", () => `  - ${JSON.stringify(resource)}\n--- plan`);
  return planComment(await documentOf(readScenario(edited)), FRAME);
}

it.each([
  ["**Removes** everything undeclared in `directory:/srv/data`", { type: "directory", path: "/srv/data", purge: true }],
  [
    "**Removes** `directory:/srv/data` (with all that it contains)",
    { type: "directory", path: "/srv/data", purge: true, state: "absent" },
  ],
  ["**Removes** `package:db` (purge)", { type: "package", name: "db", purge: true, state: "absent" }],
  ["(role `edge`)\n- `cron:backup` as root: `dump`", { type: "cron", name: "backup", schedule: "@daily", run: "dump" }],
])("the plan comment shows without a fold: %s", async (expected, resource) => {
  const [top] = (await commentWith(resource)).split("<details>");
  expect(top).toContain(expected);
});

it.each([
  ["line:/etc/a ^(a|b)=", { type: "line", path: "/etc/a", match: "^(a|b)=", line: "a=1" }],
  ["→ /a|`b`|&lt;i&gt; @octocat :x:", { type: "link", path: "/srv/link", target: "/a|`b`|<i> @octocat :x:" }],
])("the plan comment renders %s as code in one table cell", async (expected, resource) => {
  expect(marked.parse(await commentWith(resource))).toContain(`<code>${expected}</code></td>`);
});

it("markdownText prevents emoji shortcodes in addresses, and leaves times and unit ids unchanged", () => {
  const text = markdownText("root:x:0 fd00::a:b:100:1 :white_circle: 10:05:22 role:web: due");
  expect(text.replaceAll("\u200b", "^")).toBe("root:^x:0 fd00::^a:^b:^100:1 :^white\\_circle: 10:05:22 role:web: due");
});
