import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { refuseNewInput } from "../../../src/workspace/refuse-new-input.ts";
import { runValidate } from "../../../src/workspace/validate.ts";
import { content, fleet, problems } from "../../support/templates/ambiguous-fleet.ts";

it.each([
  ["mem * ratio", "ratio"],
  ["(mem * ratio) | int", "ratio"],
  ["two + two", "two"],
  ["label * 2", "label"],
  ["many * 2", "many"],
  ["alias * 2", "big"],
  ["computed * 2", "computed"],
  ["vars.two * 2", "two"],
  ["nodes('all')[0].vars.share * 2", "share"],
  ["big > two", "big"],
  ["two == 2.5", "two"],
  ["two in [1, 2.5]", "two"],
  ["flag == true", "flag"],
  ["debug != false", "debug"],
  ["flag == tls", "flag"],
  ["tls is true", "tls"],
  ["tls is sameas true", "tls"],
  ["flag | int", "flag"],
  ["1 if proxy else 2", "proxy"],
  ["not tilde", "tilde"],
  ["1 if zero else 2", "zero"],
  ["proxy is none", "proxy"],
  ["blank is none", "blank"],
  ["proxy == none", "proxy"],
  ["proxy | default('x', true) | length", "proxy"],
  ["tilde", "tilde"],
  ["two is number", "two"],
  ["sizes | max", "sizes.0"],
  ["sizes | min", "sizes.0"],
  ["sizes | sort", "sizes.0"],
  ["sites | sort(attribute='weight') | length", "sites.0.weight"],
  ["sites | selectattr('ssl') | list | length", "sites.1.ssl"],
  ["sites | selectattr('ssl', 'eq', true) | list | length", "sites.0.ssl"],
  ["{'a': tls} | to_json", "tls"],
])("{{ %s }} gives a warning that names %s and its place", (expression, name) => {
  const [first] = problems(fleet(`\n{{ ${expression} }}`));
  expect(first).toMatchObject({
    code: "ambiguous-value",
    severity: "warning",
    file: "host-roles/web/files/a.j2",
    line: 2,
  });
  expect(first.message).toMatch(new RegExp(`^${name} \\(roster/[\\w/]+.yaml:\\d+\\) is the text`));
});

it.each([
  ["two + 1", "two", "| float"],
  ["10 / two", "two", "| float"],
  ["-two", "two", "| float"],
  ["two > 1", "two", "| float"],
  ["two | round", "two", "| float"],
  ["sizes | sum", "sizes.0", "| float"],
  ["1 if debug else 2", "debug", "Write false"],
])("{{ %s }} is an error that names %s and the fix", (expression, name, fix) =>
  expect(problems(fleet(`{{ ${expression} }}`))).toMatchObject([
    {
      severity: "error",
      message: expect.stringContaining(`${name} (roster/fleet.yaml:`),
      hint: expect.stringContaining(fix),
    },
  ]),
);

it.each([
  ["{{ ver }} {{ flag }} {{ tls }} {{ quoted }}{{ blank }}", "1.10 yes True null"],
  ["{{ 'v' + ver }} {{ ver ~ two }} {{ ver.split('.')[1] }} {{ ver | replace('.', '') }}", "v1.10 1.102.5 10 110"],
  [
    "{{ ver == '1.10' }} {{ ver == '1.1' }} {{ ver is version('1.9', '>') }} {{ flag == 'yes' }}",
    "True False True True",
  ],
  ["{{ mem * ratio | float }} {{ sizes | map('float') | max }} {{ two | int }}", "2.0 10.25 2"],
  ["{{ real }} {{ real * 2 }} {{ real > 1 }} {{ real is float }}", "1.5 3.0 True True"],
  ["{{ 1 if flag else 2 }} {{ debug | bool }} {{ debug == true }} {{ nothing is none }}", "1 False False True"],
  ["{{ 1 if quoted else 2 }} {{ label | to_json }} {{ blank | default('x', true) }}", '1 "20.04" x'],
])("%s gives the value that was meant, without a warning", (text, expected) => {
  expect(problems(fleet(text))).toEqual([]);
  expect(content(fleet(text))).toBe(expected);
});

it.each([
  ["when: tls == true", "tls"],
  ["when: tilde", "tilde"],
  ['for_each: [{ n: 4.5 }], when: "item.n == 4.5"', "for_each.0.n"],
  ['for_each: "{{ sites }}", when: "item.ssl == true"', "sites.0.ssl"],
  ['owner: "{{ proxy }}"', "proxy"],
])("a resource with %s gives a warning that names %s", (resource, name) =>
  expect(problems(fleet("", { resource }))).toMatchObject([
    { code: "ambiguous-value", file: "host-roles/web.yaml", message: expect.stringContaining(`${name} (`) },
  ]),
);

const WRONG = "{{ mem * ratio }}";

it("a misread value renders as it did in 0.2.0, so that an upgrade changes no node", () =>
  expect(content(fleet(`${WRONG} {{ computed * 2 }} {{ flag == true }}`, { mem: 2 }))).toBe("0.250.25 1.51.5 False"));

it.each([
  ["nothing else changes", WRONG, {}, "warning"],
  ["a node joins", WRONG, { nodes: ["n1", "n2"] }, "warning"],
  ["an operand changes", WRONG, { mem: 16 }, "error"],
  ["the role changes", WRONG, { version: 2 }, "error"],
  ["the use is new", "{{ mem }}", { version: 2 }, "error"],
])("when %s, validate and the merge treat a misread value as expected", async (_title, before, change, severity) => {
  const [base, files] = [fleet(before), fleet(WRONG, { generation: 2, ...change })];
  const repository = { workingTree: async () => files, at: async () => base };
  const { exitCode, document } = await runValidate({ repository, signatures: null }, { base: "main" });
  expect(document.diagnostics.filter(({ code }) => code === "ambiguous-value")).toMatchObject([{ severity }]);
  expect(exitCode).toBe(severity === "error" ? 1 : 0);
  const observedState = { reconciled: { commit: "a".repeat(40) }, states: new Map() };
  const refusal = await refuseNewInput(repository, loadDesired(files).state, observedState);
  expect(refusal?.code).toBe(severity === "error" ? "ambiguous-value" : undefined);
});

it.each([
  ["workers * 2", 'workers (roster/fleet.yaml:24) is the text "6", not a number, and is multiplied'],
  ["2 * workers + 1", 'workers (roster/fleet.yaml:24) is the text "6"'],
  ["mem * 2 * padded", 'padded (roster/fleet.yaml:25) is the text "08"'],
  ["'a:80'.split(':')[1] * 2", 'the text "80" is not a number, and is multiplied'],
])("{{ %s }} names the text of digits that it multiplies", (expression, message) =>
  expect(problems(fleet(`{{ ${expression} }}`))).toMatchObject([
    { message: expect.stringContaining(message), hint: expect.stringContaining("| int") },
  ]),
);

it("text that a template means to repeat, and digits that it converts or joins, get no warning", () => {
  const files = fleet("{{ '0' * 3 }} {{ '-' * mem }} {{ workers | int * 2 }} {{ workers + padded }}");
  expect([problems(files), content(files)]).toEqual([[], "000 -------- 12 608"]);
});
