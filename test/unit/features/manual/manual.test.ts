import { expect, it } from "vitest";
import { readManual } from "../../../../src/features/manual/adapters/read-manual.ts";
import { runManual } from "../../../../src/features/manual/manual.ts";
import type { Match } from "../../../../src/features/manual/search-manual.ts";
import { printedCommands } from "../../cli/printed-commands.ts";

const PAGES = readManual(".");

function manual(...words: string[]) {
  const { exitCode, document } = runManual(PAGES, words);
  return { exitCode, ...(document as { page: string | null; text: string; matches: Match[]; error: object }) };
}

it.each([
  ["secrets", "guides/secrets"],
  ["reference/secrets", "reference/secrets"],
  ["../reference/secrets.md", "reference/secrets"],
  ["docs/guides/github.md", "guides/github"],
  ["resources", "reference/resources/README"],
  ["resources/file", "reference/resources/file"],
  ["../../.github/SECURITY.md", "security"],
  ["CHANGELOG", "changelog"],
])("%s prints the page %s", (word, page) => {
  expect(manual(word)).toMatchObject({ exitCode: 0, page, text: PAGES.get(page) });
});

it("without an argument, the index is printed", () => {
  expect(manual().text).toMatch(/^# Manual\n/);
});

it("a section is printed with its subsections, and a comment in a code block does not end it", () => {
  const page = "# T\n## A b\n```sh\n# comment\n```\n### Inner\nx\n\n## C\ny\n";
  expect(runManual(new Map([["t", page]]), ["t#a-b"]).document).toMatchObject({
    text: "## A b\n```sh\n# comment\n```\n### Inner\nx\n",
  });
});

it("every page that a message names is found", () => {
  const named = printedCommands()
    .filter(({ where }) => where.startsWith("src/"))
    .flatMap(({ text }) =>
      [...`rollcall ${text}`.matchAll(/rollcall manual ([a-z][\w/#-]*)/g)].map(([, page]) => page),
    );
  expect(named.length).toBeGreaterThan(15);
  expect(named.filter((page) => !manual(page).page)).toEqual([]);
});

it.each([
  ["leaked key", "guides/incidents#a-key-has-leaked"],
  ["Maintenance WINDOWS", "guides/rollouts#maintenance-windows"],
])("a search for %s finds %s first, and each result can be printed", (words, page) => {
  const { matches } = manual(...words.split(" "));
  expect(matches[0].page).toBe(page);
  expect(matches.filter((match) => !manual(match.page).page)).toEqual([]);
});

it.each([
  ["secrtes", "guides/secrets, reference/secrets"],
  ["docs/guides/rolling-back.md", "guides/going-back"],
  ["secrets#nope", "#rotation"],
  ["(*", "read the index"],
])("%s is unknown, and the hint has %s", (word, near) => {
  expect(manual(word)).toMatchObject({
    exitCode: 64,
    error: { code: "unknown-page", hint: expect.stringContaining(near) },
  });
});
