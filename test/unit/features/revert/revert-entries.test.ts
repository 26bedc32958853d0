import { expect, it } from "vitest";
import { parse } from "yaml";
import { revertEntries } from "../../../../src/features/revert/edit/revert-entries.ts";

const block = (path: string, content: string) => `  - type: file\n    path: ${path}\n    content: ${content}\n`;
const flow = (path: string, content: string) => `{ type: file, path: ${path}, content: ${content} }`;
const line = (text: string) => `  - { type: line, path: /hosts, line: ${text} }\n`;
const indented = (text: string, spaces: number) => text.replace(/^ {2}/gm, " ".repeat(spaces));
const manifest = (entries: string) => `role: web\nresources:\n${entries}`;
const revert = (...versions: string[]) => revertEntries(...versions.map(manifest));

const [GOOD, BAD, SCALAR] = [block("/a", "good"), block("/a", "bad"), block("/a", "|\n      good")];
const [USERS, FEWER] = [block("/users", "ana eve"), block("/users", "ana")];
const [OTHER, LINES] = [block("/b", "needed"), line("one") + line("two")];

it.each([
  ["less indentation", SCALAR + USERS, BAD + USERS, indented(BAD + FEWER, 0), SCALAR + FEWER],
  ["more indentation", SCALAR + USERS, BAD + USERS, indented(BAD + FEWER, 4), SCALAR + FEWER],
  ["a flow list", GOOD + USERS, BAD + USERS, `  [${flow("/a", "bad")}, ${flow("/users", "ana")}]\n`, GOOD + FEWER],
  ["a comment after it", SCALAR + USERS, BAD + USERS, `  - ${flow("/a", "bad")} # why\n${FEWER}`, SCALAR + FEWER],
  ["lines that share a path", GOOD + LINES + USERS, BAD + LINES + USERS, BAD + LINES + FEWER, GOOD + LINES + FEWER],
  ["a removed first entry", OTHER + GOOD + USERS, GOOD + USERS, GOOD + FEWER, OTHER + GOOD + FEWER],
  ["a removed last entry", USERS + OTHER, USERS, indented(FEWER, 4), FEWER + OTHER],
  ["a removal in a flow list", OTHER + USERS, USERS, `  [${flow("/users", "ana")}]\n`, OTHER + FEWER],
  ["an added entry", USERS, BAD + USERS, BAD + FEWER, FEWER],
])("restores only what the change touched, with %s", (_, before, after, now, expected) => {
  expect(parse(revert(before, after, now).text)).toEqual(parse(manifest(expected)));
});

it("names the entries whose later changes it undoes", () => {
  expect(revert(GOOD + USERS, BAD + FEWER, block("/a", "worse") + FEWER).overwritten).toEqual(["file /a"]);
});

it.each([
  ["the entry has been renamed", GOOD, BAD, block("/c", "bad")],
  ["the change reordered entries", GOOD + USERS, USERS + GOOD, FEWER + GOOD],
  ["it changed the second of two lines with one path", LINES, line("one") + line("bad"), line("1") + line("bad")],
])("does not guess if %s", (_, before, after, now) => {
  expect(revert(before, after, now)).toBeNull();
});
