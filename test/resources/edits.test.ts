import { expect, it } from "vitest";
import { isCronSchedule } from "../../src/resources/cron/schedule.ts";
import { resourceType } from "../../src/resources/index.ts";
import { caseContext, caseFacts, declare } from "./resource-case.ts";

/** The file after the edit, or the reason for refusing it. */
function edited(keys: object, text: string): string | undefined {
  const declared = { path: "/f", ...keys };
  const resource = declare(declared);
  const type = resourceType(resource.record.type);
  const facts = caseFacts({ paths: { "/f": {} }, texts: { "/f": text } });
  const finding = type.compare(resource, facts, caseContext({ name: "", declared }, resource));
  if (finding === null) return text;
  if (finding.verb === "noop") return finding.reasons[0];
  const write = type.actions(resource, finding, facts)[0]?.effects.find((effect) => effect.do === "write-file");
  return new TextDecoder().decode(write?.content.bytes());
}

const block = { type: "block", name: "b", marker: "{mark}", content: "x" };

it.each([
  [{ type: "line", line: "x" }, "a", "a\nx\n"],
  [{ type: "line", line: "x" }, "a\r\n", "a\r\nx\r\n"],
  [{ type: "line", line: "x", after: "a" }, "a\na\nb", "a\na\nx\nb"],
  [{ type: "line", line: "x", before: "none" }, "a\n", "a\nx\n"],
  [{ type: "line", line: "$& \\1", match: "(?i)^(A)" }, "a\n", "$& \\1\n"],
  [{ type: "line", match: "a", state: "absent" }, "a\nb\na\n", "b\n"],
  [block, "BEGIN\nold\nEND\nrest", "BEGIN\nx\nEND\nrest"],
])("%j turns %j into %j, once", (keys, before, after) => {
  expect([edited(keys, before), edited(keys, after)]).toEqual([after, after]);
});

it.each(["BEGIN\na\n", "END\nBEGIN\n", "BEGIN\nEND\nBEGIN\nEND\n"])("a block in %j is refused", (text) => {
  expect(edited(block, text)).toBe("broken-markers");
});

it("a schedule that cron would ignore is refused", () => {
  const valid = ["*/5 0-6/2 1,15 jan mon-fri", "@reboot"];
  const invalid = ["60 * * * *", "* * 0 * *", "* * * *", "* * * * fry", "*/0 * * * *", "@often"];
  expect([...valid, ...invalid].filter(isCronSchedule)).toEqual(valid);
});
