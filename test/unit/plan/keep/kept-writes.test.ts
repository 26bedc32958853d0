import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { findResource, keptWrites } from "../../../../src/plan/keep/kept-writes.ts";
import { manualChangeOf, renderedFor } from "../../../../src/plan/keep/manual-change.ts";
import { trustSubjectOf } from "../../../../src/resources/paths/trust-paths.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

const ID = { role: "web", resource: { type: "file", id: "file:/etc/a" } };
const HEAD = "role: web\nversion: 1\ndescription: d\n";
const JINJA = `${HEAD}vars: { port: "80", mode: "0644", names: [a, b] }\n`;
const SOURCED = "resources:\n  - { type: file, path: /etc/a, source: a, template: true }\n";

/** Keeps `/etc/a` from the node `a`, and returns the edited files and what each node would get. With `prepare`, the fleet starts in version 2. */
function keep(manifest, found, source = null, prepare = null) {
  const stored = textFiles({
    "roster/fleet.yaml": `version: ${prepare === null ? 3 : 2}\ngeneration: 1\n`,
    "roster/nodes/a.yaml": "name: a\nclass: web\naddress: 192.0.2.1\nroles: [web]\n",
    "roster/nodes/b.yaml": "name: b\nclass: web\naddress: 192.0.2.2\nroles: [web]\n",
    "host-roles/web.yaml": manifest,
    ...(source !== null && { "host-roles/web/files/a": source }),
  });
  const files = prepare?.(stored) ?? stored;
  const { state, diagnostics } = loadDesired(files);
  expect(state, JSON.stringify(diagnostics)).not.toBeNull();
  const on = (fleet, index) => renderedFor(fleet.nodes[index], findResource(fleet, fleet.nodes[index].name, ID));
  const { spec, content } = on(state, 0);
  const rendered = contentText(content);
  const { content: onNode = rendered, ...attributes } = found;
  const reasons = [...(onNode === rendered ? [] : ["content"]), ...Object.keys(attributes)];
  const item = {
    ...ID,
    declared: spec,
    observed: { ...spec, ...attributes, sha256: sha256Hex(onNode) },
    action_to_apply: { params: { reasons } },
  };
  const texts = onNode === rendered ? null : { rendered, onNode };
  const kept = keptWrites({ files, state, node: state.nodes[0], item, change: manualChangeOf(item), texts });
  if (kept.kind === "refused") return kept;
  const edited = overlayWrites(files, kept.writes);
  const after = loadDesired(edited).state;
  const read = (path) => edited.read(path) && contentText(edited.read(path));
  const [a, b] = [0, 1].map((index) => contentText(on(after, index).content));
  return { ...kept, a, b, manifest: read("host-roles/web.yaml"), source: read("host-roles/web/files/a") };
}

describe.each([
  ["before", (files) => files],
  ["after", (files) => files.converter.rewrite(files, files)],
])("keep in a fleet of version 2 %s its migration", (when, prepare) => {
  const inline = (content) =>
    `${HEAD}resources:\n  - { type: file, path: /etc/a, content: ${JSON.stringify(content)} }\n`;

  it.each([
    ["braces that were literal", inline("{{ a }}\n"), null, "{{ b }}\n", "{{ b }}\n"],
    ["new braces", inline("a\n"), null, "{{ b }} {%\n", "{{ b }} {%\n"],
    ["a template's line", HEAD + SOURCED, "{% {{ node.name }}\n1\n", "{% a\n{{ 2 }}\n", "{% b\n{{ 2 }}\n"],
  ])("keeps %s", (_what, manifest, source, a, b) => {
    expect(keep(manifest, { content: a }, source, prepare)).toMatchObject({ a, b });
  });

  // Jinja drops a carriage return, so the converted template computes each of them.
  it("keeps a line of a template with CRLF, or refuses it once that is computed", () => {
    const kept = keep(HEAD + SOURCED, { content: "a\r\n2\r\n" }, "{{ node.name }}\r\n1\r\n", prepare);
    expect(kept).toMatchObject(when === "before" ? { b: "b\r\n2\r\n" } : { kind: "refused" });
  });
});

describe("the edit that keeps a manual change", () => {
  it("changes only the edited line of a block, and keeps comments and the following keys", () => {
    const role = (version, line, more = "") =>
      `role: web\nversion: ${version}\ndescription: d\nresources:\n  # The site.\n  - type: file\n    path: /etc/a\n    content: | # why\n      one\n      ${line}\n\n    owner: root\n${more}`;
    const kept = keep(role(1, "two"), { content: "one\n2\n", mode: "0755" });
    expect(kept).toMatchObject({ others: ["b"], manifest: role(2, "2", '    mode: "0755"\n') });
  });

  it("edits the entry that applies to the node, and reports that no other node gets it", () => {
    const entries = ["b", "a"].map((name) => `  - { type: file, path: /etc/a, content: ${name}, only: [${name}] }\n`);
    expect(keep(`${HEAD}resources:\n${entries.join("")}`, { content: "new\n" })).toMatchObject({
      a: "new\n",
      b: "b",
      others: [],
    });
  });

  it.each([
    ["a literal line", "host {{ node.name }}\nsize 1\n", "host a\nsize 2\n", "host b\nsize 2\n"],
    ["a line between two computed ones", "{{ node.name }}\n{{ port }}\n", "a\nnew\n80\n", "b\nnew\n80\n"],
    [
      "a line after a loop",
      "{% for n in names %}\n{{ n }}\n{% endfor %}\nend\n",
      "a\nb\nnew\nend\n",
      "a\nb\nnew\nend\n",
    ],
    [
      "text that looks like a template",
      "x\n",
      "x\n{{ node.name }} {% if 1 %} {#c#} {{{\n",
      "x\n{{ node.name }} {% if 1 %} {#c#} {{{\n",
    ],
  ])("takes %s into a Jinja template", (_name, source, content, b) => {
    expect(keep(JINJA + SOURCED, { content }, source)).toMatchObject({ a: content, b });
  });

  it.each([
    ["a computed line", JINJA + SOURCED, { content: "port 81\n" }, "port {{ port }}\n", "template computes"],
    [
      "one turn of a loop",
      JINJA + SOURCED,
      { content: "y\nx\n" },
      "{% for n in names %}\nx\n{% endfor %}\n",
      /template computes|exactly/,
    ],
    [
      "a mode from a variable",
      `${JINJA}resources:\n  - { type: file, path: /etc/a, content: x, mode: "{{ mode }}" }\n`,
      { mode: "0755" },
      null,
      "variable",
    ],
    [
      "an entry that makes several files",
      `${JINJA}resources:\n  - { type: file, for_each: "{{ names }}", path: "/etc/{{ item }}", content: x }\n`,
      { content: "y" },
      null,
      "also change file:/etc/b",
    ],
    [
      "a source that two files share",
      `${HEAD}resources:\n  - { type: file, path: /etc/a, source: a }\n  - { type: file, path: /etc/b, source: a }\n`,
      { content: "y" },
      "x",
      "also change file:/etc/b",
    ],
  ])("is refused for %s", (_name, manifest, found, source, why) => {
    expect(keep(manifest, found, source).why).toMatch(why);
  });

  it("gives every node exactly the kept text, whatever it contains and however the entry is written", async () => {
    const piece = fc.constantFrom(
      "a",
      " ",
      "\n",
      "\t",
      "#",
      ": ",
      "- ",
      '"',
      "'",
      "\\",
      "{{ node.name }}",
      "{%",
      "|",
      "é",
      "\u202e",
      "\r",
      "null",
      "---",
    );
    const entry = fc.constantFrom(
      "  - { type: file, path: /etc/a, content: old }\n",
      "  - type: file\n    content: |\n      old\n    path: /etc/a\n",
      "  - type: file\n    path: /etc/a\n    content: >-\n      old",
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 8 }), entry, fc.constantFrom(HEAD, JINJA), (pieces, written, head) => {
        const content = pieces.join("");
        expect(keep(`${head}resources:\n${written}`, { content })).toMatchObject({ a: content, b: content });
      }),
      { numRuns: 60 },
    );
  });
});

it.each([
  ["/etc/sudoers", "sudo rules"],
  ["/etc/sudoers.d/ops", "sudo rules"],
  ["/home/ann/.ssh/authorized_keys", "SSH keys"],
  ["/etc/keys/authorized_keys.d/ann", "SSH keys"],
  ["/etc/ssh/sshd_config.d/10-x.conf", "the SSH server"],
  ["/etc/systemd/system/ssh.service.d/x.conf", "the SSH server"],
  ["/etc/pam.d/sshd", "PAM"],
  ["/usr/share/polkit-1/rules.d/x.rules", "polkit rules"],
  ["/etc/apt/sources.list.d/x.sources", "package sources"],
  ["/etc/yum.repos.d/x.repo", "package sources"],
  ["/etc/aptitude.conf", null],
  ["/etc/groups-of-app", null],
  ["/etc/nginx/nginx.conf", null],
])("the trust subject of %s is %s", (path, subject) => expect(trustSubjectOf(path)).toBe(subject));
