import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readDraft } from "../../../../src/desired/draft.ts";
import { parseNodeChanges } from "../../../../src/desired/edit/node-change.ts";
import { setNode } from "../../../../src/desired/edit/node-edits.ts";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { setValue } from "../../../../src/features/releases/set-value.ts";
import { FLEET, textFiles } from "../../../support/desired/text-files.ts";

const NODE = "name: a\nclass: server\naddress: a\nroles: [web]\n";

function fleet(roleVariables: string, nodeLines = "", more = {}) {
  return textFiles({
    "roster/fleet.yaml": FLEET,
    "roster/nodes/a.yaml": NODE + nodeLines,
    "host-roles/web.yaml": `role: web\nversion: 1\ndescription: Web.\nvars: { ${roleVariables} }\nresources:\n  - { type: file, path: /etc/web, content: "{{ v }}" }\n`,
    ...more,
  });
}

function afterSet(nodeLines: string, name: string, typed: string) {
  const files = fleet("v: x", nodeLines);
  const { writes } = setNode("a", parseNodeChanges([`vars.${name}=${typed}`]))(files);
  return readDraft(overlayWrites(files, writes)).nodes[0].value.vars[name];
}

describe.each(["", 'vars: { v: "4", w: 1 }\n', "vars:\n  v: '4' # note\n"])("node set on a node with %j", (lines) => {
  it.each([
    ["6", 6],
    ["4", 4],
    ["0", 0],
    ["-1", -1],
    ["false", false],
    ["[80, 443]", [80, 443]],
    ['{ files: 1024, name: "7" }', { files: 1024, name: "7" }],
    ['"6"', "6"],
    ["'[::1]'", "[::1]"],
    ['""', ""],
  ])("gives %s the value %j", (typed, value) => {
    expect(afterSet(lines, "v", typed)).toEqual(value);
  });

  it.each(["1.10", "0644", "1e10", "no", "null", "-", "a, b", "[::1]:80", "[a] # [b]", "{{ w }}", '"a", b: "c"', "*x"])(
    "keeps %s as text",
    (typed) => {
      expect(afterSet(lines, "v", typed)).toBe(typed);
    },
  );

  it("writes any value into a file that loads", async () => {
    const typed = fc.string({ minLength: 1, unit: fc.constantFrom(..."[]{}\"',:#&*!-? a1") });
    await fc.assert(fc.property(typed, (value) => afterSet(lines, "v", value) !== undefined));
  });
});

it.each([
  ["4", "6", 6],
  ["true", "false", false],
  ['"4"', "6", "6"],
  ["v1", "1234567", "1234567"],
  ["1234567", "1e10", "1e10"],
  ["1234567", "0123456", "0123456"],
])("a release that replaces %s with %s gives the value %j", (old, value, expected) => {
  const files = fleet(`v: ${old}`);
  const write = setValue(files, { role: "web", stacks: [], name: "v", value });
  expect(readDraft(overlayWrites(files, [write])).roles[0].value.vars.v).toBe(expected);
});

describe("quoted text that overrides a variable", () => {
  const warnings = (files) => loadDesired(files).diagnostics.filter(({ code }) => code === "quoted-override");

  it.each([
    ["4", '"6"', 1],
    ["true", "'false'", 1],
    ["true", '"no"', 1],
    ["4", "6", 0],
    ["4", '"auto"', 0],
    ['"4"', '"6"', 0],
    ["{ port: 5432 }", '{ port: "6432" }', 1],
    ["{ a: [{ tls: true }] }", '{ a: [{ tls: "no" }] }', 1],
    ["{ port: 5432 }", '{ name: "6432" }', 0],
    ["[80]", '"80,443"', 1],
    ["[]", '"[80]"', 1],
    ["{ a: 1 }", '"{ a: 2 }"', 1],
    ["[80]", "[80, 443]", 0],
    ["[80]", "all", 0],
    ["[80]", '"{{ [1, 2] }}"', 0],
    ["a", '"a,b"', 0],
    ['{ secret_ref: "env:PW" }', '"a,b"', 0],
    ["[80]", '"[80]\\n"', 1],
  ])("the default %s and the node's %s get %i warnings", (inRole, inNode, count) => {
    expect(warnings(fleet(`v: ${inRole}`, `vars: { v: ${inNode} }\n`))).toHaveLength(count);
  });

  it("is reported for a list that node set got without brackets", () => {
    const files = fleet("v: [80]", "vars:\n  v: 80,443\n");
    expect(warnings(files)).toMatchObject([{ message: expect.stringContaining("overrides a list") }]);
  });

  it("stays text, and is reported in the group that has it", () => {
    const files = fleet("v: 4", "", { "roster/groups/g.yaml": 'nodes: [a]\nvars: { v: "6" }\n' });
    expect(readDraft(files).groups[0].value.vars.v).toBe("6");
    expect(warnings(files)).toMatchObject([
      { severity: "warning", file: "roster/groups/g.yaml", message: expect.stringContaining("host-roles/web.yaml") },
    ]);
  });
});
