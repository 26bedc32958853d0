import { expect, it } from "vitest";
import { isCronSchedule } from "../../../src/resources/cron/schedule.ts";
import { resourceType } from "../../../src/resources/index.ts";
import { caseContext, caseFacts, declare } from "../../support/resources/resource-case.ts";

/** The file after the edit, or the reason for refusing it. */
function edited(keys: object, text: string): string | undefined {
  const declared = { path: "/f", ...keys };
  const resource = declare(declared);
  const type = resourceType(resource.spec.type);
  const facts = caseFacts({ paths: { "/f": {} }, texts: { "/f": text } });
  const finding = type.compare(resource, facts, caseContext({ name: "", declared }, resource));
  if (finding === null) return text;
  if (finding.verb === "noop") return finding.reasons[0];
  const write = type
    .actions(resource, finding, facts)[0]
    ?.operations.find((operation) => operation.do === "write-file");
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(write?.content.bytes());
}

const managed = "# BEGIN rollcall other\na\n# END rollcall other\n";
const block = { type: "block", name: "b", marker: "{mark}", content: "x" };

it.each([
  [{ type: "line", line: "x" }, "a", "a\nx\n"],
  [{ type: "line", line: "x" }, "a\r\n", "a\r\nx\r\n"],
  [{ type: "line", line: "x", after: "a" }, "a\na\nb", "a\na\nx\nb"],
  [{ type: "line", line: "x", before: "none" }, "a\n", "a\nx\n"],
  [{ type: "line", line: "$& \\1", match: "(?i)^(A)" }, "a\n", "$& \\1\n"],
  [{ type: "line", match: "a", state: "absent" }, "a\nb\na\n", "b\n"],
  [block, "BEGIN\nold\nEND\nrest", "BEGIN\nx\nEND\nrest"],
  [block, "  BEGIN\n  old\n  END \n", "BEGIN\nx\nEND\n"],
  [{ type: "line", line: "a=2", match: "^a=" }, "\ufeffa=1\r\n", "\ufeffa=2\r\n"],
  [{ type: "line", line: "a", state: "absent" }, "\ufeffa\nb\n", "\ufeffb\n"],
  [{ ...block, before: "^" }, "\ufeffa\n", "\ufeffBEGIN\nx\nEND\na\n"],
  [{ type: "line", line: "x", match: "a", occurrence: "last" }, "a\na\n", "a\nx\n"],
  [{ type: "line", line: "x", match: "a", occurrence: "first" }, "a\na\n", "x\na\n"],
  [{ type: "line", line: "x", before: "a", occurrence: "last" }, "a\na\n", "a\nx\na\n"],
  [{ type: "line", line: "x", after: "a", occurrence: "first" }, "a\na\n", "a\nx\na\n"],
  [{ type: "line", line: "x", after: "^a" }, `${managed}z\n`, `${managed}x\nz\n`],
  [{ type: "line", line: "x", before: "^a" }, `z\n${managed}`, `z\nx\n${managed}`],
  [{ type: "line", line: "x", before: "^z" }, `${managed}z\n`, `${managed}x\nz\n`],
  [{ type: "line", line: "x", before: "^", occurrence: "last" }, "a\nb\n", "x\na\nb\n"],
  [{ type: "line", line: "a1", match: "a", occurrence: "last", state: "absent" }, "a0\na1\n", "a0\n"],
])("the file edit %j turns %j into %j, and is idempotent", (keys, before, after) => {
  expect([edited(keys, before), edited(keys, after)]).toEqual([after, after]);
});

it.each(["BEGIN\na\n", "END\nBEGIN\n", "BEGIN\nEND\nBEGIN\nEND\n"])(
  "a block edit refuses the broken markers in %j",
  (text) => {
    expect(edited(block, text)).toBe("broken-markers");
  },
);

it("a block edit refuses a UTF-16 file", () => {
  expect(edited(block, "a\0\n\0")).toBe("not-text");
});

it.each([{ before: "BOF" }, { after: "EOF" }])("a block edit rejects Ansible's special position %j", (keys) => {
  expect(() => edited({ ...block, ...keys }, "")).toThrow("of the file");
});

it("isCronSchedule rejects schedules that cron would ignore", () => {
  const valid = ["*/5 0-6/2 1,15 jan mon-fri", "@reboot"];
  const invalid = ["60 * * * *", "* * 0 * *", "* * * *", "* * * * fry", "*/0 * * * *", "@often"];
  expect([...valid, ...invalid].filter(isCronSchedule)).toEqual(valid);
});
