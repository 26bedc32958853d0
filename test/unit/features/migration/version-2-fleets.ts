// biome-ignore-all lint/suspicious/noTemplateCurlyInString: The shell has the same syntax for its variables

import * as fc from "fast-check";
import { Document, Scalar, visit } from "yaml";
import { textContent } from "../../../../src/model/text-content.ts";
import { readYaml } from "../../../../src/model/yaml/read-yaml.ts";

/** Text that some template language reads as a tag, or that Jinja would not keep byte for byte. */
const LITERALS = [
  ...["{%", "%}", "{#", "#}", "${#a}", "{", "}", "}}", "$", "%{%d}t", "{% if a %}", "#jinja2: x\n", "\\", "\\n"],
  ...[
    "\r\n",
    "\r",
    "\n",
    "\n\n",
    " ",
    "  ",
    "\t",
    "'",
    '"',
    "a",
    "é",
    "\u{1f600}",
    "\ue003",
    "\ufeff",
    ": ",
    " #",
    "- ",
  ],
];
const BRACES = ["{{", "{{ pw }}", "{{.Names}}", "{{ $labels.job }}", "{{node}}", "{{{"];

/** A variable's value as YAML, and as a simple template prints it. */
const VALUES = [
  ...["true", "false", "8", "1.50", "0644", "yes", "True", "null", "~", "text"].map((word) => [word, word]),
  ['"true"', "true"],
  ['""', ""],
  ['"a\\\\b \\"c\\""', 'a\\b "c"'],
];
const JINJA_VALUES = [
  ['"{{ pw }}"', "{{ pw }}"],
  ['"{{.Name}} \\r"', "{{.Name}} \r"],
];
const VARIABLES = ["port", "items", "class"];

const NODES = ["n1", "n2"];

/** A piece of a template: how it is written, and what it gives on a node. */
interface Piece {
  readonly written: string;
  text(node: string, values: Record<string, string>): string;
}

const fixed = (written: string, text = written): Piece => ({ written, text: () => text });

const simpleTag = fc.oneof(
  fc
    .constantFrom(...VARIABLES)
    .map((name) => ({ written: `{{ node.vars.${name} }}`, text: (_, values) => values[name] })),
  fc.constant({ written: "{{node.name}}", text: (node) => node }),
  fc.constant({ written: "{{\tnode.address }}", text: (node) => `${node}.example.org` }),
  fc.constant(fixed("{{ node.labels.rack-1.a }}", "r1")),
  fc.constantFrom("{{", "}}", "{%", "a\\n", "\\", "it's", "").map((text) => fixed(`{{ "${text}" }}`, text)),
);

/** In a simple template, `{{` always starts a tag, so the pieces must not form one. */
const simpleTemplate = fc
  .array(
    fc.oneof(
      fc.constantFrom(...LITERALS).map((text) => fixed(text)),
      simpleTag,
    ),
    { maxLength: 8 },
  )
  .filter(
    (pieces) => !pieces.some(({ written }, at) => written.endsWith("{") && pieces[at + 1]?.written.startsWith("{")),
  );

const jinjaTemplate = fc.array(
  fc.constantFrom(
    fixed("a\n"),
    fixed("${# a comment #}", "$"),
    fixed("${#a} and ${#b} #}", "$"),
    fixed("{% raw %}${#a} #}{% endraw %}.", "${#a} #}."),
    fixed("{{ '${#' }}", "${#"),
    fixed("{% for vars in [1] %}{{ vars }}{% endfor %}.", "1."),
    { written: "{{ node.name }}", text: (node) => node },
  ),
  { maxLength: 5 },
);

const literal = fc
  .array(fc.constantFrom(...LITERALS, ...BRACES), { maxLength: 6 })
  .map((texts) => texts.map((text) => fixed(text)));

const PLACES = ["inline", "source", "source.j2"] as const;
const file = (template) =>
  fc.record({
    place: fc.constantFrom(...PLACES),
    only: fc.constantFrom(undefined, undefined, ["n1"]),
    isShippedTwice: fc.boolean(),
    body: fc.oneof(
      fc.record({ isTemplate: fc.constant(true), pieces: template }),
      fc.record({ isTemplate: fc.constantFrom(undefined, false), pieces: literal }),
    ),
  });

const STYLES = [Scalar.PLAIN, Scalar.QUOTE_DOUBLE, Scalar.QUOTE_SINGLE, Scalar.BLOCK_LITERAL];

/** Generates fleets of version 2, each with the text that every file and command must have on every node. */
export function version2Fleets({ hasJinjaValues = false } = {}) {
  const values = fc.tuple(...VARIABLES.map(() => fc.constantFrom(...VALUES, ...(hasJinjaValues ? JINJA_VALUES : []))));
  return fc
    .record({
      values: fc.tuple(values, values),
      plain: fc.array(file(simpleTemplate), { maxLength: 3 }),
      jinja: fc.array(file(jinjaTemplate), { maxLength: 2 }),
      word: literal,
      style: fc.constantFrom(...STYLES),
      isFlow: fc.boolean(),
    })
    .map(({ values: ofNodes, plain, jinja, word, style, isFlow }) => {
      const files = { "roster/fleet.yaml": "version: 2 # the fleet\ngeneration: 1\nfleet: { id: 0123456789abcdef }\n" };
      const expected = Object.fromEntries(NODES.map((node) => [node, {}]));
      const valuesOf = (node: string) =>
        Object.fromEntries(VARIABLES.map((name, at) => [name, ofNodes[NODES.indexOf(node)][at][1]]));
      for (const [index, node] of NODES.entries()) {
        const vars = VARIABLES.map((name, at) => `  ${name}: ${ofNodes[index][at][0]}\n`).join("");
        files[`roster/nodes/${node}.yaml`] =
          `name: ${node}\nclass: server\naddress: ${node}.example.org\nroles: [plain, jinja]\nlabels: { rack-1.a: r1 }\nvars:\n${vars}`;
      }

      const entriesOf = (role: string, declared) =>
        declared.flatMap(({ place, only, isShippedTwice, body: { isTemplate, pieces } }, index) => {
          const path = `/etc/${role}-${index}`;
          const written = pieces.map((piece) => piece.written).join("");
          for (const node of only ?? NODES)
            expected[node][path] = pieces.map(({ text }) => text(node, valuesOf(node))).join("");
          if (place === "inline") return { type: "file", path, only, template: isTemplate, content: written };

          const source = `${index}-${place}`;
          files[`host-roles/${role}/files/${source}`] = written;
          const entry = { type: "file", path, only, source, template: isTemplate };
          if (!isShippedTwice || role === "jinja") return entry;

          for (const node of NODES) expected[node][`${path}.copy`] = written;
          return [entry, { type: "file", path: `${path}.copy`, source }];
        });

      const value = word.map((piece) => piece.written).join("");
      for (const node of NODES) expected[node].command = value;
      const command = { type: "command", id: "c", run: "touch /a", creates: "/a", env: { A: value } };
      let isReadAsMeant = true;
      const manifest = (keys) => {
        const document = new Document({ version: 1, ...keys });
        document.commentBefore = " A comment.";
        visit(document, {
          Map(_key, map, above) {
            map.flow = isFlow && above.length > 1;
          },
          Pair(_key, pair) {
            if (/^(content|A)$/.test(pair.key.value)) pair.value.type = style;
          },
        });
        const text = document.toString();
        const read = readYaml("role.yaml", textContent(text)).source?.value.resources ?? [];
        const textsOf = (entries) => JSON.stringify(entries.map(({ content, env }) => [content, env]));
        // Some styles cannot hold some texts, such as a block of only spaces.
        isReadAsMeant &&= textsOf(read) === textsOf(keys.resources);
        return text;
      };

      files["host-roles/plain.yaml"] = manifest({ role: "plain", resources: [...entriesOf("plain", plain), command] });
      files["host-roles/jinja.yaml"] = manifest({
        role: "jinja",
        syntax: "jinja",
        resources: entriesOf("jinja", jinja),
      });
      return { files, expected, isReadAsMeant };
    })
    .filter(({ isReadAsMeant }) => isReadAsMeant);
}
