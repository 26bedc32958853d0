import { loadDesired } from "../../../src/desired/load-desired.ts";
import { runRender } from "../../../src/features/roster/nodes/render-node.ts";
import { textFiles } from "../desired/text-files.ts";

export const VARIABLES = `vars:
  ratio: 0.25
  big: 10.5
  two: 2.5
  ver: 1.10
  zero: 0.0
  proxy: null
  tilde: ~
  blank:
  flag: yes
  tls: True
  debug: no
  quoted: "null"
  label: "20.04"
  many: 1_000
  alias: "{{ big }}"
  computed: "{{ 3 / 2 }}"
  real: "{{ 1.5 | number }}"
  nothing: "{{ none }}"
  sizes: [10.25, 9.75]
  sites: [{ name: a, ssl: on, weight: 11.5 }, { name: b, ssl: off, weight: 3.5 }]
  workers: "6"
  padded: 08
`;

export function fleet(text, { version = 1, generation = 1, mem = 8, resource = "", nodes = ["n1"] } = {}) {
  return textFiles({
    "roster/fleet.yaml": `version: 3\ngeneration: ${generation}\n${VARIABLES}  mem: ${mem}\n`,
    ...Object.fromEntries(
      nodes.map((name) => [
        `roster/nodes/${name}.yaml`,
        `name: ${name}\nclass: web\naddress: ${name}.invalid\nroles: [web]\nvars: { share: 0.75 }\n`,
      ]),
    ),
    "host-roles/web.yaml": `role: web\nversion: ${version}\ndescription: Test.
resources: [{ type: file, path: /etc/a, source: a.j2, template: true, ${resource} }]\n`,
    "host-roles/web/files/a.j2": text,
  });
}

export const problems = (files) =>
  loadDesired(files).diagnostics.filter(({ code }) => /^(ambiguous|template)-/.test(code));
export const content = (files) => runRender(files, "n1", "web").document.roles[0].resources[0]?.content;
