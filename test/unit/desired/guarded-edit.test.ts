import { describe, expect, it } from "vitest";
import { type EditGuard, type EditRequest, guardedEdit } from "../../../src/desired/edit/guarded-edit.ts";
import { parseNodeChanges } from "../../../src/desired/edit/node-change.ts";
import { addNode, removeNode, renameNode, setNode } from "../../../src/desired/edit/node-edits.ts";
import type { DesiredFiles } from "../../../src/ports/desired-files.ts";
import { FLEET, node, role, textFiles } from "../../support/desired/text-files.ts";

const FLEET_TEXT = `# The fleet.\n"version" : 2\nfleet: { id: 0123456789abcdef }\n\ngeneration:   '42'   # raised by every change\nobserved_branch: observed\n`;
const files = {
  "roster/fleet.yaml": FLEET_TEXT,
  "roster/nodes/a.yaml": node("a"),
  "roster/nodes/b.yaml": node("b", "jump: a\n"),
  "host-roles/web.yaml": role("web"),
};
const FRESH = "7c1f0a3b5d7e9f10";
const NOTHING = () => ({ writes: [] });
type Edit = (files: DesiredFiles) => EditRequest;

function run(edit: Edit, guard: Partial<EditGuard> = {}, more: Record<string, string> = {}) {
  const { diagnostics, ...rest } = guardedEdit(
    textFiles({ ...files, ...more }),
    { generation: 42, above: null, ...guard },
    edit,
    FRESH,
  );
  return { ...rest, codes: diagnostics.map(({ code }) => code), diagnostics };
}

function set(name: string, ...words: string[]): Edit {
  return setNode(name, changes(words));
}

function changes(words: readonly string[]) {
  const parsed = parseNodeChanges(words);
  if ("code" in parsed) throw new Error(parsed.message);
  return parsed;
}

describe("generation bump", () => {
  it("changes only the number in fleet.yaml and keeps all other formatting", () => {
    const { writes, generation, ok } = run(NOTHING);
    expect([ok, generation]).toEqual([true, 43]);
    expect(writes).toEqual([{ path: "roster/fleet.yaml", text: FLEET_TEXT.replace("42", "43") }]);
  });

  // fleet-state/2.generation-required
  it("works without an expected generation, and goes above the base's generation", () => {
    expect(run(NOTHING, { generation: null }).generation).toBe(43);
    expect(run(NOTHING, { above: 57 }).generation).toBe(58);
    expect(run(NOTHING, { above: 3 }).generation).toBe(43);
  });

  it("refuses a generation that is written as a block scalar", () => {
    const { codes } = run(NOTHING, {}, { "roster/fleet.yaml": "version: 3\ngeneration: >-\n  42\n" });
    expect(codes).toEqual(["edit-not-possible"]);
  });

  it("reports missing-key when fleet.yaml has no generation", () => {
    expect(run(NOTHING, {}, { "roster/fleet.yaml": "version: 3\n" })).toMatchObject({
      ok: false,
      codes: ["missing-key"],
    });
  });
});

describe("guardedEdit", () => {
  // fleet-state/2.generation-stale
  it("writes nothing when the caller's generation is stale", () => {
    const stale = run(set("a", "class=desktop"), { generation: 41 });
    expect(stale).toMatchObject({ ok: false, generation: 42, writes: [], codes: ["stale-generation"] });
    expect(stale.diagnostics[0]).toMatchObject({
      line: 5,
      column: 15,
      hint: expect.stringContaining("--generation 42"),
    });
  });

  it("writes the incremented generation before the edited file", () => {
    const { ok, generation, writes } = run(set("a", "class=desktop"));
    expect([ok, generation]).toEqual([true, 43]);
    expect(writes).toEqual([
      { path: "roster/fleet.yaml", text: FLEET_TEXT.replace("42", "43") },
      { path: "roster/nodes/a.yaml", text: node("a").replace("server", "desktop") },
    ]);
  });

  // fleet-state/2.generation-unchanged
  it("does not increment the generation when the edit changes nothing", () => {
    expect(run(set("a", "class=server", "jump="))).toMatchObject({ ok: true, generation: 42, writes: [] });
  });

  it("refuses an edit that would make the fleet invalid, and returns the diagnostics", () => {
    const wrong = run(set("a", "roles+=wbe", "port=0"));
    expect(wrong).toMatchObject({ ok: false, generation: 42, writes: [], codes: ["invalid-value"] });
    expect(run(set("a", "roles+=wbe"))).toMatchObject({ ok: false, writes: [], codes: ["unknown-role"] });
    expect(run(addNode("c", changes(["class=server"])))).toMatchObject({ writes: [], codes: ["missing-key"] });
  });

  it("allows an edit of an already invalid fleet if it adds no new error", () => {
    const broken = { "roster/nodes/c.yaml": "name: x\n", "roster/nodes/d.yaml": node("d", "roles: [gone]\n") };
    expect(run(removeNode("c"), {}, broken)).toMatchObject({ ok: true, generation: 43 });
    expect(run(set("d", "roles-=gone"), {}, broken)).toMatchObject({ ok: true, generation: 43 });
    expect(run(set("d", "roles+=lost"), {}, broken)).toMatchObject({ ok: false, codes: ["unknown-role"] });
  });
});

describe("editing the roster's nodes", () => {
  it("add creates a node file, and refuses an existing or invalid name", () => {
    const words = changes(["class=server", "address=c.example.org"]);
    expect(run(addNode("c", words)).writes.map(({ path }) => path)).toEqual([
      "roster/fleet.yaml",
      "roster/nodes/c.yaml",
    ]);
    expect(run(addNode("a", words))).toMatchObject({ ok: false, codes: ["node-exists"] });
    expect(run(addNode("../../etc/x", words))).toMatchObject({ ok: false, codes: ["invalid-name"] });
    expect(run(addNode("C", words))).toMatchObject({ ok: false, codes: ["invalid-name"] });
  });

  it("set and remove refuse an unknown node and suggest the closest name", () => {
    expect(run(set("aa", "class=x"))).toMatchObject({ ok: false, codes: ["unknown-node"] });
    expect(run(removeNode("aa")).diagnostics[0]?.hint).toBe("Did you mean a?");
  });

  it("rename updates jump references and keeps the old name as an alias", () => {
    const { writes, ok } = run(renameNode("a", "c"));
    expect([ok, writes.slice(1)]).toEqual([
      true,
      [
        { path: "roster/nodes/c.yaml", text: node("a", "aliases: [a]\n").replace("name: a", "name: c") },
        { path: "roster/nodes/b.yaml", text: node("b", "jump: c\n") },
        { path: "roster/nodes/a.yaml", text: null },
      ],
    ]);
    expect(run(renameNode("a", "b"))).toMatchObject({ ok: false, codes: ["node-exists"] });
    expect(run(renameNode("x", "y"))).toMatchObject({ ok: false, codes: ["unknown-node"] });
  });

  it("remove deletes a node, unless another node uses it as its jump host", () => {
    expect(run(removeNode("b")).writes[1]).toEqual({ path: "roster/nodes/b.yaml", text: null });
    const used = run(removeNode("a"));
    expect(used).toMatchObject({ ok: false, writes: [], codes: ["node-in-use"] });
    expect(used.diagnostics[0]).toMatchObject({ file: "roster/nodes/b.yaml", line: 4, column: 7, key: "jump" });
  });
});

describe("the fleet id in fleet.yaml", () => {
  const fleetAfter = (edit: Edit, text: string) => run(edit, {}, { "roster/fleet.yaml": text }).writes[0]?.text;

  it("is added by the first roster edit, but not by generation bump", () => {
    expect(fleetAfter(set("a", "user=ops"), FLEET)).toBe(`version: 3\nfleet: { id: "${FRESH}" }\ngeneration: 43\n`);
    expect(fleetAfter(NOTHING, FLEET)).toBe("version: 3\ngeneration: 43\n");
  });

  it("is kept when an edit restores an older fleet.yaml without one", () => {
    const revert = () => ({ writes: [{ path: "roster/fleet.yaml", text: `${FLEET}observed_branch: seen\n` }] });
    const named = `version: 3\nfleet: { id: 0123456789abcdef, home: acme/fleet }\ngeneration: 42\n`;
    expect(fleetAfter(revert, named)).toBe(
      'version: 3\nfleet: { id: "0123456789abcdef", home: acme/fleet }\ngeneration: 43\nobserved_branch: seen\n',
    );
  });
});
