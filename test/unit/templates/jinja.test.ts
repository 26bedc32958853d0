import { expect, it } from "vitest";
import { insertSecrets } from "../../../src/templates/jinja/functions/index.ts";
import { displaySecretMarks, secretMark } from "../../../src/templates/jinja/secret-marks.ts";
import { render, TEMPLATES, VALUES } from "../../support/templates/jinja-cases.ts";

function failureOf(text, values) {
  try {
    return render(text, values);
  } catch ({ code, place, message }) {
    return { code, line: place?.line, message };
  }
}

// Rendered bytes are part of digests. If an upgrade of the engine changes one, it would change users' nodes.
it("Jinja templates render the same bytes as in the golden file", async () => {
  const lines = TEMPLATES.map((text) => `${JSON.stringify(text)}\n  ${JSON.stringify(failureOf(text))}\n`);
  await expect(lines.join("")).toMatchFileSnapshot("jinja.golden");
});

it.each([
  ["{% set p = 80 %}{% for s in sites %}{% if s.tls %}{% set p = 443 %}{% endif %}{{ p }} {% endfor %}", "443 80 "],
  ["{% set p = 1 %}{% set text %}{% set p = 2 %}{% endset %}{{ p }}", "1"],
  ["{% set p = 1 %}{% macro next() %}{% set p = p + 1 %}{{ p }}{% endmacro %}{{ next() }}{{ next() }}", "22"],
  ["{% with (a, b) = (1, 2), c = port == 8080 %}{{ a }}{{ b }}{{ c }}{% endwith %}", "12True"],
  ["{{ ['b', 'C'] | max }}", "C"],
  ["{{ ['b', 'A', 'a'] | sort(reverse=true) | join }}", "bAa"],
  ["{{ [1, 2, 3, 4, 5][3:0:-1] }}.", "[4, 3, 2]."],
  ["{{ [{'n': 'a', 'p': 1}, {'n': 'b', 'p': 1}] | sort(attribute='p', reverse=true) | join(attribute='n') }}", "ab"],
  ["{{ 'a b'.islower() }} {{ 'über'.find('e') }}", "True 2"],
])("%s gives %j, as in Jinja2", (text, rendered) => {
  expect(render(text)).toBe(rendered);
});

it("a variable that is named like a function of the engine is undefined until it is set", () => {
  const text = "{{ debug | default(0) }}{{ lipsum | default(0) }}{{ randrange | default(0) }}";
  expect(render(text, {})).toBe("000");
});

it("a loop may append thousands of lines to a text, although the engine counts each copy", () => {
  const loop = `{% for i in range(3000) %}{% set ns.text = ns.text ~ "${"x".repeat(60)}" %}{% endfor %}`;
  expect(render(`{% set ns = namespace(text="") %}${loop}{{ ns.text }}`)).toHaveLength(180_000);
});

it.each([
  "{{ typo }}",
  "{{ typo == 'prod' }}",
  "{{ 'a' ~ typo }}",
  "{{ typo | join }}",
  "{{ typo | int }}",
  "{{ typo | length }}",
  "{{ 1 in typo }}",
  "{{ [typo] }}",
  "{{ limits.typo }}",
  "{{ limits[typo] | default(1) }}",
  "{{ other | default(typo) }}",
  "{{ typo is string }}",
  "{{ typo.split() }}",
  "{% if typo %}{% endif %}",
  "{% if tls and not typo %}{% endif %}",
  "{% for x in typo %}{% endfor %}",
  "{{ sites | map(attribute='typo') | list }}",
  "{{ sites | selectattr('typo') | list }}",
  "{{ sites | sort(attribute='typo') }}",
  "{{ sites[0].constructor.typo }}",
])("Jinja reports the undefined name and its line in %s", (text) => {
  expect(failureOf(`{{ name\n}}\n${text}`)).toEqual({
    code: "undefined-variable",
    line: 3,
    message: expect.stringContaining("typo"),
  });
});

it.each([
  ["{% if 'no' %}{% endif %}", "template-type"],
  ["{{ 'false' | ternary(1, 2) }}", "template-type"],
  ["{{ version > 1 }}", "template-type"],
  ["{{ name + port }}", "template-type"],
  ["{{ port / 0 }}", "template-type"],
  ["{% for x in name %}{% endfor %}", "template-type"],
  ["{% for x in nothing %}{% endfor %}", "template-type"],
  ["{{ words | random }}", "template-syntax"],
  ["{{ words | map('random') | list }}", "template-type"],
  ["{% filter random %}abc{% endfilter %}", "template-type"],
  ["{{ randrange(9) }}", "template-syntax"],
  ["{% for x in words %}{% break %}{% endfor %}", "template-syntax"],
  ["{{ lookup('env', 'HOME') }}", "template-syntax"],
  ["{% include 'missing.j2' %}", "template-syntax"],
  ["{% if tls %}", "template-syntax"],
  ["{{ name", "template-syntax"],
  ["{% for a in range(9999) %}{% for b in range(9999) %}{% endfor %}{% endfor %}", "template-limit"],
  ["{% set n = namespace(s='x') %}{% for a in range(40) %}{% set n.s = n.s ~ n.s %}{% endfor %}", "template-limit"],
  ["{% macro f() %}{{ f() }}{% endmacro %}{{ f() }}", "template-limit"],
  ["{{ ('a' * 60 ~ '!') is match('(a+)+$') }}", "template-limit"],
  ["{{ ('a' * 99999) | replace('a', 'b' * 99999) }}", "template-limit"],
])("Jinja rejects %s, and still renders afterwards", (text, code) => {
  expect(failureOf(text)).toMatchObject({ code });
  expect(render("{{ name }}")).toBe("shop");
});

it("Jinja does not leak variables from one rendering to the next", () => {
  expect([VALUES, {}].map((values) => render("{{ name | default('none') }}", values))).toEqual(["shop", "none"]);
});

const SECRET = { token: secretMark("env:TOKEN") };

it.each([
  "token",
  "token | quote",
  "token | to_json",
  "{'t': token} | to_nice_json",
  "token | urlencode",
  "('u:' ~ token) | b64encode",
  "token | b64encode | b64decode",
  "token | trim | indent(2, first=true)",
  "[token, 1] | join(':')",
])("Jinja evaluates %s correctly when the secret is inserted later", (expression) => {
  const value = ' it\'s\n"é" $& ';
  const marked = render(`{{ ${expression} }}`, SECRET);
  expect(displaySecretMarks(marked)).toContain("<secret env:TOKEN>");
  expect(insertSecrets(marked, () => value)).toBe(render(`{{ ${expression} }}`, { token: value }));
});

it.each([
  "1 if token",
  "token == 'x'",
  "token | length",
  "token | upper",
  "token[:3]",
  "token | md5",
  "token.strip()",
  "token is match('a')",
  "[token] | map('lower') | join",
])("Jinja rejects the expression %s on a secret", (expression) => {
  expect(failureOf(`{{ ${expression} }}`, SECRET)).toMatchObject({ code: "secret-misuse" });
});
