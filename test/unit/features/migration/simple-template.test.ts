import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  nodeScope,
  renderRegistered,
  renderSimpleTemplate,
} from "../../../../src/features/migration/fleet-files/render-simple-template.ts";
import { expectLinearGrowth } from "../../../support/linear-growth.ts";

const node = {
  name: "web-01",
  address: "203.0.113.10",
  class: "headless-server",
  os: "linux",
  labels: { region: "eu", "topology.zone-1": "b" },
  vars: { workers: "4", motto: `<b>"R&D" {{ node.name }}</b> $& $1`, empty: "" },
};
const scope = nodeScope(node);
const renderBytes = (content: Uint8Array) =>
  renderRegistered({ bytes: () => content }, { node, profile: {}, layers: [] });
const rendered = (text: string) => ({ text });
const bytes = (...parts: (string | number)[]) =>
  Uint8Array.from(parts.flatMap((part) => (typeof part === "string" ? [...new TextEncoder().encode(part)] : [part])));

describe("renderSimpleTemplate", () => {
  it.each([
    [
      "every name of a node",
      "{{ node.name }} {{node.address}} {{\tnode.class }} {{ node.os}}",
      "web-01 203.0.113.10 headless-server linux",
    ],
    ["labels, dots and dashes in them too", "{{ node.labels.region }}/{{ node.labels.topology.zone-1 }}", "eu/b"],
    [
      "a value as it is: not escaped, not rendered again",
      "{{ node.vars.motto }}",
      `<b>"R&D" {{ node.name }}</b> $& $1`,
    ],
    ["an empty value", "[{{ node.vars.empty }}]", "[]"],
    ["literal delimiters", `{{ "{{" }} .State {{ '}}' }} {{ "{{ $labels.job }}" }}`, "{{ .State }} {{ $labels.job }}"],
    ["a literal that looks like a name", `{{ "node.name" }}`, "node.name"],
    ["single braces and closing ones on their own", `{ } }} {node.name} $\{x} %}`, `{ } }} {node.name} $\{x} %}`],
    ["tags side by side", "{{node.os}}{{node.os}}", "linuxlinux"],
    ["line ends, no last newline", "a\r\n{{ node.os }}\r\n\n\tb", "a\r\nlinux\r\n\n\tb"],
    ["nothing", "", ""],
  ])("renders %s", (_what, text, expected) => {
    expect(renderSimpleTemplate(text, scope)).toEqual(rendered(expected));
    expect(renderBytes(bytes(text))).toEqual(rendered(expected));
  });

  it("preserves a byte-order mark and NUL bytes", () => {
    expect(renderBytes(bytes(0xef, 0xbb, 0xbf, "a\0{{ node.os }}"))).toEqual(rendered("\ufeffa\0linux"));
  });

  it.each([
    ["a misspelt one", "a\r\n  é{{ node.vars.wrokers }}", 2, 4, "node.vars.wrokers"],
    ["an unknown group", "{{ workers }}", 1, 1, "workers"],
    ["a group itself", "{{ node.vars }}", 1, 1, "node.vars"],
    ["a prototype's key", "{{ node.vars.constructor }}", 1, 1, "node.vars.constructor"],
    ["the prototype", "{{ __proto__ }}", 1, 1, "__proto__"],
    ["a property of a text", "{{ node.name.length }}", 1, 1, "node.name.length"],
  ])("reports an undefined variable with its position and a hint: %s", (_what, text, line, column, name) => {
    expect(renderSimpleTemplate(text, scope)).toEqual({
      problems: [
        {
          code: "undefined-variable",
          line,
          column,
          message: `the variable ${name} is not defined`,
          variable: name,
          hint: expect.stringContaining("node.name"),
        },
      ],
    });
  });

  it.each([
    ["{{ }}", "malformed-tag"],
    ["{{{ node.name }}}", "malformed-tag"],
    ["{{ node.name | upper }}", "malformed-tag"],
    ["{{ node['name'] }}", "malformed-tag"],
    ["{{#if node.name}}", "malformed-tag"],
    ["{{ `whoami` }}", "malformed-tag"],
    ["{{ 'it's' }}", "malformed-tag"],
    ["{{ node.name }", "unclosed-tag"],
    ["{{ node.name\n}}", "unclosed-tag"],
    ["{{", "unclosed-tag"],
  ])("refuses %j as %s", (text, code) => {
    expect(renderSimpleTemplate(`ok\n ${text}`, scope)).toMatchObject({
      problems: [{ code, line: 2, column: 2 }],
    });
  });

  it("reports all problems at once", () => {
    const text = "{{ a }}{{ node.os }}{{ b }}\n{{ | }} {{ c\n{{ a }}";
    const answer = renderSimpleTemplate(text, scope);
    expect(answer.problems.map(({ code, line, column }) => [code, line, column])).toEqual([
      ["malformed-tag", 2, 1],
      ["unclosed-tag", 2, 9],
      ["undefined-variable", 1, 1],
      ["undefined-variable", 1, 21],
      ["undefined-variable", 3, 1],
    ]);
  });

  it.each([
    ["a byte that begins nothing", bytes("ab\n", 0xff, "x")],
    ["Latin-1", bytes("caf", 0xe9, " {{ node.os }}")],
    ["a character cut off", bytes("\u{1f600}\n", 0xf0, 0x9f)],
    ["a real replacement character before", bytes("\ufffd", 0x80)],
    ["a surrogate", bytes("x", 0xed, 0xa0, 0x80)],
  ])("rejects invalid UTF-8: %s", (_what, content) => {
    expect(renderBytes(content)).toMatchObject({
      problems: [{ code: "not-text", hint: expect.stringContaining("Save it as UTF-8") }],
    });
  });

  it.each([
    ["{{", "problems"],
    ['{{ "', "problems"],
    ["{{ a", "problems"],
    ["{{ a }", "problems"],
    ["{{ | }}", "problems"],
    ["{{\t", "problems"],
    ["}}", "text"],
    ["{{ 'a\n", "problems"],
  ])("takes linear time for a long repetition of %j", (piece, kind) => {
    expectLinearGrowth(50_000, (size) => {
      const text = piece.repeat(size);
      return () => expect(Object.keys(renderSimpleTemplate(text, scope))).toEqual([kind]);
    });
  });

  it("reproduces any text whose opening braces are quoted", async () => {
    const piece = fc.string({ unit: fc.constantFrom("{", "}", '"', "a", ".", "\n", "\r", "é", "\u{1f600}", " ") });
    await fc.assert(
      fc.property(fc.array(piece), (pieces) => {
        const text = pieces.join("|");
        const escaped = text.replaceAll("{", `{{ "{" }}`);
        expect(renderSimpleTemplate(escaped, new Map())).toEqual(rendered(text));
        expect(renderBytes(bytes(escaped))).toEqual(rendered(text));
      }),
    );
  });

  it("substitutes arbitrary variable values unchanged", async () => {
    const value = fc.string({ unit: "binary" });
    await fc.assert(
      fc.property(fc.dictionary(fc.stringMatching(/^[A-Za-z_][A-Za-z0-9_]{0,8}$/), value), (vars) => {
        const own = nodeScope({ name: "n", address: "a", class: "c", os: "linux", labels: {}, vars });
        const names = Object.keys(vars);
        const text = names.map((name) => `${name}={{ node.vars.${name} }}\n`).join("");
        expect(renderSimpleTemplate(text, own)).toEqual(
          rendered(names.map((name) => `${name}=${vars[name]}\n`).join("")),
        );
      }),
    );
  });
});
