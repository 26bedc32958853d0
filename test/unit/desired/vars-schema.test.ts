import { Ajv } from "ajv";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { findViolations } from "../../../src/desired/vars-schema/find-violations.ts";
import { FORMAT_NAMES } from "../../../src/desired/vars-schema/formats.ts";
import { roleNodeDigest } from "../../../src/units/node-digest.ts";
import { textFiles } from "../../support/desired/text-files.ts";

const SECRET = "{ secret_ref: 'env:TOKEN' }";
const PORTS = "{ type: array, items: { type: [integer, string], pattern: '^[0-9-]+$', maximum: 65535 } }";
const DATABASE = "{ properties: { name: { type: string }, owner: {} }, required: [name], additionalProperties: false }";

function load(schema, { role = "", fleet = "", group = "", node = "", content = "x" } = {}) {
  const vars = (text) => (text === "" ? "" : `vars:\n  ${text}\n`);
  return loadDesired(
    textFiles({
      "roster/fleet.yaml": `${vars(fleet)}version: 3\ngeneration: 1\nsecrets: { env: [TOKEN] }\n`,
      "roster/groups/web.yaml": `${vars(group)}match: [class:web]\nroles: [web]\nfacts: { cpus: 2 }\n`,
      "roster/nodes/n1.yaml": `${vars(node)}name: n1\nclass: web\naddress: n1.invalid\n`,
      "roster/nodes/n2.yaml": "name: n2\nclass: web\naddress: n2.invalid\n",
      "host-roles/web.yaml": [
        `${vars(role)}${schema === null ? "" : `vars_schema: { setting: ${schema} }`}`,
        `role: web\nversion: 1\ndescription: Test.`,
        `resources: [{ type: file, path: /etc/a, template: true, content: "${content}" }]\n`,
      ].join("\n"),
    }),
  );
}
const places = ({ diagnostics }) => diagnostics.map(({ code, file, line }) => `${code} ${file}:${line}`);
const texts = ({ diagnostics }) => diagnostics.map(({ message, hint }) => `${message.split(" (for")[0]}. ${hint}`);

it.each([
  [PORTS, "443", "setting must be a list, not a number. Write a list as"],
  [PORTS, "[80, 80/tcp]", "setting[1] must match ^[0-9-]+$. See vars_schema in host-roles/web.yaml."],
  [PORTS, '["80\\n"]', "setting[0] must match"],
  [PORTS, "[[80, 443]]", "setting[0] must be a whole number or text, not a list"],
  [PORTS, '"{{ [facts.cpus * 40000] }}"', "setting[0] must be at most 65535"],
  [PORTS, SECRET, "must be a list, not a secret"],
  [DATABASE, "{ name: a, ower: shop }", "the key setting.ower is unknown. Did you mean owner?"],
  [DATABASE, "{ name: a, constructor: b }", "is unknown. Valid keys: name, owner."],
  [DATABASE, `{ owner: ${SECRET} }`, "setting needs name"],
  [DATABASE, "{ name: 7 }", "setting.name must be text, not a number. Put it in quotes."],
  [`{ anyOf: [{ type: string }, ${PORTS}] }`, "[x]", "setting[0] must match"],
  [`{ anyOf: [{ type: string }, ${PORTS}] }`, "{}", "must be text or a list, not a map"],
  [
    "{ anyOf: [{ format: ipv4 }, { format: ipv6 }], description: An address, examples: ['::1'] }",
    "'10.0.0.7 # office'",
    'has none of the allowed forms. An address. For example: "::1".',
  ],
  ["{ enum: [tcp, udp] }", "TCP", 'must be one of "tcp", "udp". Did you mean tcp?'],
  ["{ type: boolean }", "yes", "Write true or false"],
  ["{ type: integer }", "'80'", "without quotes"],
  ["{ type: number }", "0.25", "| number"],
  ["{ minimum: 0.5 }", "'{{ 0.25 | number }}'", "must be at least 0.5"],
  ["{ propertyNames: { maxLength: 1 } }", "{ ab: 1 }", "the key setting.ab must have at most 1 character."],
  ["{ dependentRequired: { protocol: [port] } }", "{ protocol: tcp }", "setting needs port"],
])("the schema %s refuses %s with one error", (schema, value, text) => {
  const loaded = load(schema, { node: `setting: ${value}` });
  expect(texts(loaded)).toEqual([expect.stringContaining(text)]);
  expect(places(loaded)).toEqual(["invalid-variable roster/nodes/n1.yaml:2"]);
  expect(loaded.state).toBeNull();
});

it.each([
  [PORTS, "[80, 6000-6100, '{{ facts.cpus }}']"],
  [PORTS, `[${SECRET}]`],
  [PORTS, "'{{ undefined_and_never_read }}'"],
  ["{ oneOf: [{ type: integer }, { type: string, maxLength: 3, not: { pattern: ':' } }] }", SECRET],
  ["{ properties: { a: &port { type: integer }, b: *port } }", "{ a: 1, b: 2 }"],
  ["{ enum: [1, '2'] }", "'2'"],
])("the schema %s accepts %s", (schema, value) => {
  expect(texts(load(schema, { node: `setting: ${value}` }))).toEqual([]);
});

it.each([
  ["role", "host-roles/web.yaml"],
  ["fleet", "roster/fleet.yaml"],
  ["group", "roster/groups/web.yaml"],
])("a wrong item in the %s is reported once at its line, without the template's error", (layer, file) => {
  const loaded = load(PORTS, { [layer]: "setting:\n  - 80\n  - http", content: "{{ setting[1] + 1 }}" });
  expect(places(loaded)).toEqual([`invalid-variable ${file}:4`]);
});

it("a value that names another variable is reported where that one is set", () => {
  const loaded = load(PORTS, { role: "setting: '{{ ports }}'", group: "ports:\n  - 80\n  - http" });
  expect(places(loaded)).toEqual(["invalid-variable roster/groups/web.yaml:4"]);
});

it.each([
  ["{ type: strng }", "Did you mean string?"],
  ["{ items: { patern: a } }", "Did you mean pattern?"],
  ["{ items: { access: true } }", "vars_schema.setting.items.access is unknown"],
  ["{ access: yes }", "Write true or false"],
  ["{ pattern: '(' }", "must be a valid regex"],
  ["{ patternProperties: { 'a\\-': {} } }", "must be a valid regex"],
  ["{ format: cidr }", "must be one of"],
  ["{ items: { $ref: 'https://schemas.invalid/a.json' } }", "YAML anchor"],
  ["{ default: 1 }", "Write defaults in the role's vars"],
  ["{ pattern: '^(a+)+$' }", "takes more than a second"],
])("the schema %s is an error in the role", (schema, text) => {
  const loaded = load(schema, { group: `setting: ${"a".repeat(60)}-{{ node.name }}` });
  expect(texts(loaded)).toEqual([expect.stringContaining(text)]);
  expect(places(loaded)).toEqual(["invalid-vars-schema host-roles/web.yaml:1"]);
});

it("a similar name is a warning, unless a role or another variable uses it", () => {
  const loaded = load(PORTS, { node: "settings: [80]\n  unrelated: 1" });
  expect(texts(loaded)).toEqual(["no role uses the variable settings. Did you mean setting, of the role web?"]);
  expect(loaded.state).not.toBeNull();
  expect(texts(load(PORTS, { group: "settings: [80]", content: "{{ settings }}" }))).toEqual([]);
  expect(texts(load(PORTS, { group: "settings: [80]", node: "setting: '{{ settings }}'" }))).toEqual([]);
});

it("adding a schema changes no node's digest, and neither cohorts nor required facts", () => {
  const summarize = (schema) => {
    const { state } = load(schema, { node: "setting: ['{{ facts.cpus }}']", content: "{{ node.class }}" });
    return state.nodes.map((node) => {
      const role = state.roles.get("web").byNode.get(node.name);
      return [roleNodeDigest(role, node), role.rendering.cohort, role.rendering.facts];
    });
  };
  expect(summarize(PORTS)).toEqual(summarize(null));
});

it("a generated value has a violation exactly if Ajv refuses it", async () => {
  const key = fc.constantFrom("a", "b", "ab");
  const { schema, value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom("a", "bb", 1, 5, true, null),
      fc.array(tie("value"), { maxLength: 2 }),
      fc.dictionary(key, tie("value"), { maxKeys: 2, noNullPrototype: true }),
    ),
    keyword: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(
        ["type", "string"],
        ["type", "object"],
        ["minimum", 2],
        ["pattern", "b"],
        ["required", ["a"]],
        ["additionalProperties", false],
      ),
      fc.tuple(
        fc.constantFrom("items", "additionalProperties", "propertyNames", "not", "if", "then", "else"),
        tie("schema"),
      ),
      fc.tuple(fc.constantFrom("allOf", "anyOf", "oneOf"), fc.tuple(tie("schema"), tie("schema"))),
      fc.tuple(fc.constantFrom("properties", "patternProperties"), fc.dictionary(key, tie("schema"), { maxKeys: 2 })),
    ),
    schema: fc.array(tie("keyword"), { minLength: 1, maxLength: 3 }).map(Object.fromEntries),
  }));
  const ajv = new Ajv({ strict: false, validateSchema: false });
  await fc.assert(
    fc.property(schema, fc.array(value, { minLength: 10 }), (one, values) => {
      const accepts = ajv.compile(one);
      expect(values.filter((item) => findViolations(item, one).length === 0)).toEqual(
        values.filter((item) => accepts(item)),
      );
    }),
  );
});

it.each([
  ["db--1.internal", true],
  ["xn--a.example", true],
  ["db-.internal", false],
  ["db..internal", false],
  [`${"a".repeat(64)}.internal`, false],
])("the format hostname judges %s as valid: %s", (name, isValid) => {
  expect(findViolations(name, { format: "hostname" })).toHaveLength(isValid ? 0 : 1);
});

it.each(FORMAT_NAMES)("the validator knows the format %s, and so refuses something", (format) => {
  expect(findViolations("( \\{", { format })).toHaveLength(1);
});
