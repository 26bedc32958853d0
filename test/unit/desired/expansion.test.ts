// biome-ignore-all lint/suspicious/noTemplateCurlyInString: The shell has the same syntax for its variables
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { runVars } from "../../../src/features/roster/nodes/node-variables.ts";
import { runRender } from "../../../src/features/roster/nodes/render-node.ts";
import { assignmentsOf } from "../../../src/units/index.ts";
import { textFiles } from "../../support/desired/text-files.ts";

const role = (body) => `role: web\nversion: 1\ndescription: Test.\n${body}\n`;
const node = (name, more = "") => `name: ${name}\nclass: web\naddress: ${name}.invalid\n${more}\n`;
const TEMPLATE = "resources: [{ type: file, path: /etc/a, source: a.j2, template: true }]";

function fleet(body, more = {}) {
  return textFiles({
    "roster/fleet.yaml":
      "version: 3\ngeneration: 1\nsecrets: { env: [TOKEN] }\nvars: { b: fleet, c: fleet, d: fleet, token: { secret_ref: 'env:TOKEN' } }\n",
    "roster/groups/web.yaml":
      "match: [class:web]\nroles: [web]\nvars: { c: group, d: group }\nfacts: { os_family: debian }\n",
    "roster/nodes/n1.yaml": node("n1", "labels: { env: production }\nvars: { d: node }"),
    "roster/nodes/n2.yaml": node("n2"),
    "host-roles/web.yaml": role(body),
    ...more,
  });
}

function resources(files, name = "n1") {
  const { document } = runRender(files, name, "web");
  return document.roles?.[0].resources ?? document.diagnostics;
}
const templated = (text, head = "", more = {}) =>
  fleet(`${head}\n${TEMPLATE}`, { "host-roles/web/files/a.j2": text, ...more });
const problems = (files) =>
  loadDesired(files).diagnostics.map(({ code, file, line, message }) => `${code} ${file}:${line} ${message}`);

it.each([
  ["{{ a }} {{ b }} {{ vars.c }} {{ node.vars.d }}", "vars: { a: role, b: role }", "role fleet group node"],
  [
    "{{ all }}",
    "vars: { all: [1, '1', true, \"true\", 1.10, 0644, NO, -3] }",
    "[1, '1', True, 'true', '1.10', '0644', 'NO', -3]",
  ],
  [
    "{{ x.n + 1 }} {{ x.url }}",
    "vars: { x: { n: '{{ y * 2 }}', url: 'http://{{ node.address }}' }, y: 4, unused: '{{ typo }}' }",
    "9 http://n1.invalid",
  ],
  [
    "{% for n in nodes('role:web') %}{{ n.name }}={{ n.vars.d }},{{ n.vars.token is defined }} {% endfor %}",
    "",
    "n1=node,False n2=group,False ",
  ],
  [
    "{{ peers | map(attribute='name') | join }}",
    `vars: { peers: "{{ nodes('group:web', 'label:env=production') }}" }`,
    "n1",
  ],
  ["{{ facts.os_family }} {{ facts.cpus | default(1) }} {{ node.groups }}", "", "debian 1 ['web']"],
  ["key={{ token }}", "", "key=<secret env:TOKEN>"],
])("a role's Jinja template resolves the variables in %s", (text, head, content) =>
  expect(resources(templated(text, head))).toMatchObject([{ content }]),
);

it("for_each and when expand resources, and an id refers to all of its instances", () => {
  const found = resources(
    fleet(`vars: { sites: [{ name: a, tls: true }, { name: b, tls: false }, { name: c, tls: true }] }
resources:
  - { type: file, id: sites, for_each: "{{ sites }}", when: item.tls, path: "/etc/{{ item.name }}", content: "{{ kept }}", template: false }
  - { type: file, id: never, for_each: "{{ other }}", when: other is defined, path: /etc/never, content: "" }
  - { type: directory, for_each: { x: "0700" }, path: "/srv/{{ item.key }}", mode: "{{ item.value }}", owner: "{{ none }}" }
  - { type: file, path: /etc/key, content: { secret_ref: "env:TOKEN" } }
  - { type: env, path: /etc/env, vars: { T: "{{ token }}" } }
  - { type: systemd_unit, name: a.service, state: started, reload_on: [sites, never] }`),
  );
  expect(found).toMatchObject([
    { id: "file:/etc/a", content: "{{ kept }}" },
    { id: "file:/etc/c" },
    { path: "/srv/x", mode: "0700", owner: "root" },
    { mode: "0600", content: "<secret env:TOKEN>" },
    { vars: { T: { secret_ref: "env:TOKEN" } } },
    { reload_on: ["file:/etc/a", "file:/etc/c"] },
  ]);
});

const RIVAL = { "roster/groups/z.yaml": "nodes: [n1]\nvars: { c: rival, d: rival }\n" };
const DOUBLING = Array.from({ length: 40 }, (_, n) => `v${n + 1}: ["{{ v${n} }}", "{{ v${n} }}"]`).join(", ");

it.each([
  [
    /^undefined-variable host-roles\/web\/files\/a.j2:2 workrs is not defined \(for n1, n2\)/,
    templated("\n{{ workrs }}"),
  ],
  [/^undefined-variable host-roles\/web.yaml:4 typo /, templated("{{ x }}", "vars: { x: '{{ typo }}' }")],
  [/^undefined-variable \S+ node.labels.env .*\(for n2\)/, templated("{{ node.labels.env }}")],
  [/^variable-cycle host-roles\/web.yaml:4 .*x → y → x/, templated("{{ x }}", "vars: { x: '{{ y }}', y: '{{ x }}' }")],
  [/^template-limit host-roles\/web.yaml:4 /, templated("{{ v40 }}", `vars: { v0: ${"x".repeat(1000)}, ${DOUBLING} }`)],
  [/^missing-fact \S+:1 .*facts.cpus/, templated("{{ facts.cpus }}")],
  [/^unknown-target .*no role wbe/, templated("{{ nodes('role:wbe') }}")],
  [/^group-conflict roster\/groups\/z.yaml:2 .* set c differently for n1$/, templated("", "", RIVAL)],
  [
    /^template-type \S+:4 for_each needs a list/,
    fleet("resources: [{ type: package, name: '{{ item }}', for_each: names }]"),
  ],
  [/^template-type .*"no" is tested/, fleet("vars: { x: no }\nresources: [{ type: package, name: git, when: x }]")],
  [/^invalid-value \S+:4 .*\(for n1, n2\)/, fleet("resources: [{ type: directory, path: '{{ b }}' }]")],
  [/^unknown-key /, fleet("resources: [{ type: directory, path: '{{ b }}', mod: x, when: false }]")],
  [
    /^duplicate-id /,
    fleet("resources: [{ type: directory, path: /node }, { type: directory, path: '/{{ d }}', owner: ana }]"),
  ],
  [/^secret-misuse .*used in run/, fleet("resources: [{ type: command, run: 'echo {{ token }}', creates: /x }]")],
  [/^secret-not-listed /, templated("{{ x }}", "vars: { x: { secret_ref: 'env:OTHER' } }")],
  [/^health-unprovable /, fleet("health: ['echo {{ b }}']\nresources: []")],
  [
    /^conflicting-resources .*n1 has both/,
    templated("{{ d }}", "", {
      "host-roles/host.yaml":
        "role: host\nversion: 1\ndescription: x\nresources: [{ type: file, path: /etc/a, content: group }]",
    }),
  ],
])("an invalid Jinja role produces exactly one diagnostic: %s", (expected, files) =>
  expect(problems(files)).toEqual([expect.stringMatching(expected)]),
);

it.each([
  ["{ type: service, name: nginx }", "write type: systemd_unit"],
  ["{ type: ansible.builtin.copy }", "write type: file"],
  ["{ type: package, name: [git, curl] }", "write names:"],
  ["{ type: package, name: git, loop: [a] }", "write for_each"],
  ["{ type: link, path: /a, src: /b }", "write target"],
  ["{ type: directory, path: '/{{ inventory_hostname }}' }", "node.name"],
  ["{ type: directory, path: '/{{ ansible_facts.hostname }}' }", "facts.NAME"],
])("validation hints at rollcall's syntax for the Ansible-style resource %s", (resource, hint) => {
  const { diagnostics } = loadDesired(fleet(`resources: [${resource}]`));
  expect(diagnostics).toMatchObject([{ hint: expect.stringContaining(hint) }]);
});

it.each([
  ["content: '{{ own }}'", "value"],
  ["content: '{{ own }}', template: false", "{{ own }}"],
  ["source: a.j2", "value"],
  ["source: '{{ name }}'", "value"],
  ["source: a.j2, template: false", "{{ own }}"],
  ["source: a.txt", "{{ own }}"],
  ["source: a.txt, template: true", "value"],
  ["content: '${#a} {{ own }} ${#b} #}{# gone #}'", "${#a} value ${#b} #}"],
  ["content: '${#a}'", "${#a}"],
  ["content: '{% for node in [1, 2] %}{{ node }}{% endfor %}'", "12"],
])("a file with %s gets %j", (keys, content) => {
  const shipped = { "host-roles/web/files/a.j2": "{{ own }}", "host-roles/web/files/a.txt": "{{ own }}" };
  const files = fleet(`vars: { own: value, name: a.j2 }\nresources: [{ type: file, path: /a, ${keys} }]`, shipped);
  expect(resources(files)).toMatchObject([{ content }]);
});

it.each(["node", "vars"])("printing the whole of %s is an error", (name) => {
  const files = fleet(`resources: [{ type: file, path: /a, content: "legend: {{${name}}}" }]`);
  expect(problems(files)).toEqual([expect.stringMatching(/^template-type .*whole node, or all variables/)]);
});

it("the group with the higher priority sets a variable, and vars shows where the value comes from", () => {
  const files = templated("{{ c }}", "", { "roster/groups/a.yaml": "nodes: [n1]\npriority: 1\nvars: { c: rival }\n" });
  expect(resources(files)).toMatchObject([{ content: "rival" }]);
  expect(runVars(files, "n1").document.vars.filter(({ name }) => name === "c")).toMatchObject([
    {
      value: "rival",
      file: "roster/groups/a.yaml",
      line: 3,
      replaces: [{ file: "roster/groups/web.yaml" }, { file: "roster/fleet.yaml" }],
    },
  ]);
});

it("a role's digest for a node changes exactly when its rendered resources, health or on_release change", async () => {
  const word = fc.constantFrom("x", "y");
  const fields = {
    tls: fc.boolean(),
    cert: word,
    probe: word,
    unused: word,
    sites: fc.subarray(["a", "b"]),
    release: fc.constantFrom("keep", "remove"),
    isOnNode: fc.boolean(),
  };
  const digestOf = ({ release, isOnNode, ...values }) => {
    const vars = `vars: ${JSON.stringify(values)}`;
    const body = `${isOnNode ? "" : vars}\non_release: ${release}\nhealth: ["test -e /{{ probe }}"]
resources: [{ type: file, for_each: "{{ sites }}", path: "/{{ item }}", template: true, content: "{% if tls %}{{ cert }}{% endif %}" }]`;
    const first = node("n1", "vars: { tls: false, probe: z, sites: [a] }");
    const { state } = loadDesired(
      fleet(body, { "roster/nodes/n1.yaml": first, "roster/nodes/n2.yaml": node("n2", isOnNode ? vars : "") }),
    );
    return assignmentsOf(state.nodes[1], state)[0].digest;
  };
  const result = ({ tls, cert, probe, sites, release }) =>
    JSON.stringify([sites.map((site) => [site, tls && cert]), probe, release]);
  await fc.assert(
    fc.property(fc.record(fields), fc.record(fields), fc.constantFrom(...Object.keys(fields)), (before, other, key) => {
      const after = { ...before, [key]: other[key] };
      expect(digestOf(before) === digestOf(after)).toBe(result(before) === result(after));
    }),
    { numRuns: 150 },
  );
});

it.each([
  ["true, true", 1],
  ["true, false", 0],
  ["false, true", 0],
])("a resource with when: [%s] is kept only if every condition holds", (conditions, count) => {
  const files = fleet(`resources: [{ type: file, path: /etc/a, content: a, when: [${conditions}] }]`);
  expect([problems(files), resources(files).length]).toEqual([[], count]);
});
