import * as fc from "fast-check";
import { afterEach, expect, it, vi } from "vitest";
import { TemplateRenderer } from "../../../src/desired/expansion/renderer.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { contentText, textContent } from "../../../src/model/text-content.ts";
import { assignmentsOf } from "../../../src/units/index.ts";

afterEach(() => vi.restoreAllMocks());

const role = (name: string, more = "") =>
  `role: ${name}\nversion: 1\ndescription: Test.\nvars: { size: 1 }\nresources:\n  - { type: file, path: /etc/${name}, source: conf, template: true }\n${more}`;
const node = (name: string, more = "") =>
  `name: ${name}\nclass: server\naddress: ${name}.example.org\nroles: [a, b]\n${more}`;
const fleet = (generation: number, more = "") => `version: 3\ngeneration: ${generation}\n${more}`;

const BASE = {
  "roster/fleet.yaml": fleet(1),
  "roster/nodes/n1.yaml": node("n1"),
  "roster/nodes/n2.yaml": node("n2"),
  "host-roles/a.yaml": role("a"),
  "host-roles/a/files/conf": "{{ node.name }} {{ size * 2 }} {% include 'part' %}",
  "host-roles/a/files/part": "one",
  "host-roles/b.yaml": role("b"),
  "host-roles/b/files/conf": "{{ nodes('all') | map(attribute='address') | join(' ') }} {{ node.labels }} {{ size }}",
};

const EDITS = [
  { "roster/fleet.yaml": fleet(2) },
  { "roster/fleet.yaml": fleet(1, "vars: { size: 2 }\n") },
  { "roster/nodes/n1.yaml": node("n1", "vars: { size: 1.5 }\n") },
  { "roster/nodes/n1.yaml": node("n1", 'vars: { size: "1.5" }\n') },
  { "roster/nodes/n2.yaml": node("n2", "labels: { rack: r1 }\n") },
  { "roster/nodes/n3.yaml": node("n3") },
  { "roster/groups/all.yaml": "match: [all]\nvars: { size: 3 }\n" },
  { "host-roles/a.yaml": role("a", "  - { type: directory, path: /srv/a }\n") },
  { "host-roles/a/files/part": "two" },
  { "host-roles/a/files/unused": "" },
  { "host-roles/b/files/conf": "{{ missing }}" },
];

/** Loads files. Those with the same text share their content within `contents`, as two commits of a repository do. */
function load(texts: Readonly<Record<string, string>>, contents = new Map()) {
  const read = (path: string) => {
    const key = `${path} ${texts[path]}`;
    if (path in texts && !contents.has(key)) contents.set(key, { ...textContent(texts[path]) });
    return contents.get(key);
  };
  const { state, diagnostics } = loadDesired({ origin: "test", paths: Object.keys(texts).sort(), read });
  const rendered = state?.nodes.flatMap((one) =>
    assignmentsOf(one, state).map(({ digest, resources }) => [
      digest,
      resources.map(({ content }) => content && contentText(content)),
    ]),
  );
  return { diagnostics, rendered };
}

it("a fleet loads the same after other versions of it as on its own", async () => {
  await fc.assert(
    fc.property(fc.array(fc.subarray(EDITS, { maxLength: 2 }), { minLength: 2, maxLength: 4 }), (versions) => {
      const contents = new Map();
      for (const edits of versions) {
        const texts = Object.assign({}, BASE, ...edits);
        expect(load(texts, contents)).toEqual(load(texts));
      }
    }),
    { numRuns: 30 },
  );
});

it("the second version of a fleet renders only the role that has changed", () => {
  const contents = new Map();
  load(BASE, contents);
  const compile = vi.spyOn(TemplateRenderer.prototype, "content");
  load({ ...BASE, "roster/fleet.yaml": fleet(2), "host-roles/a/files/part": "two" }, contents);
  expect(new Set(compile.mock.calls.map(([, , name]) => name))).toEqual(new Set(["a"]));
});
