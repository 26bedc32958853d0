import { expect, test } from "vitest";
import { refused } from "../../../../src/output/result.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { alignColumns } from "../../../../src/output/text/columns.ts";
import { escapeUnprintable, terminalSafeJson } from "../../../../src/output/text/printable.ts";

test("visible escapes control characters, escape sequences and bidi controls", () => {
  expect(escapeUnprintable("a\u001b[31mred\u001b[0m\r\n\tb\u0000\u009b\u202e")).toBe(
    "a\\x1b[31mred\\x1b[0m\\r\\n\\tb\\x00\\x9b\\u202e",
  );
  expect(escapeUnprintable("a\u061cb")).toBe("a\\u061cb");
  expect(escapeUnprintable("/etc/größe 日本")).toBe("/etc/größe 日本");
});

test.each([
  ["without a shape", "/etc/cron.d/\u200bjob", "/etc/cron.d/\\u200bjob"],
  ["in a tag", "a\u{e0041}b", "a\\u{e0041}b"],
  ["that is a blank and is none", "rm\u00a0-rf", "rm\\xa0-rf"],
  ["of another script", "/etc/p\u0430sswd", "/etc/p\\u0430sswd"],
  ["all of another script", "/\u0435\u0441/x", "/\\u0435\\u0441/x"],
  ["that passes for a slash", "a\u2215b", "a\\u2215b"],
])("visible escapes a deceptive Unicode character: %s", (_what, text, shown) =>
  expect(escapeUnprintable(text)).toBe(shown),
);

test("visible leaves ordinary non-English text unchanged", () => {
  for (const text of ["für die Grüße – „gut“ …", "сервер базы данных", "ο διακομιστής", "サーバー", "web 日本"])
    expect(escapeUnprintable(text)).toBe(text);
});

test("visibleJson escapes terminal control characters without changing the parsed value", () => {
  const document = { message: "\u009b31mred\u202e\u061c\u007f\u001b[0m größe" };
  const text = terminalSafeJson(document);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what must not be there
  expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u061c\u202e]/);
  expect(text).toContain("größe");
  expect(JSON.parse(text)).toEqual(document);
});

test("a refusal escapes control characters in a git hook's message", () => {
  const { text } = refused({ code: "push-declined", message: "no\u001b[2J", hint: "ask\u009b\nthem" }, 2);
  expect(text(PLAIN)).toBe("error push-declined: no\\x1b[2J\n  ask\\x9b\nthem\n");
});

test("columns aligns all but the last cell, and keeps rows with fewer cells", () => {
  expect(alignColumns([["a", "bb", "c"], ["aaa", "b", "dd"], ["x"]], "  ")).toEqual([
    "  a    bb  c",
    "  aaa  b   dd",
    "  x",
  ]);
});
