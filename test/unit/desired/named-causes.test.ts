import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { FLEET, textFiles } from "../../support/desired/text-files.ts";
import { fleet } from "../../support/templates/ambiguous-fleet.ts";

const diagnose = (files) => loadDesired(textFiles({ "roster/fleet.yaml": FLEET, ...files })).diagnostics;
const lines = (count, line) => Array.from({ length: count }, (_, index) => line(index)).join("");
const pair = (index) => `  a${index}: &a${index} x\n  b${index}: *a${index}\n`;

it.each([
  ["one anchor with 1,001 aliases", `  a: &a x\n${lines(1001, (index) => `  b${index}: *a\n`)}`, []],
  ["1,000 anchors that are each used once", lines(1000, pair), []],
  ["1,001 anchors", lines(1001, pair), ["the file has more than 1000 anchors"]],
  ["20,001 aliases", `  a: &a x\n  b: [${"*a , ".repeat(20_001)}]\n`, ["the file has more than 20000 aliases"]],
])("a file with %s is refused only above a limit, which is named", (_title, variables, expected) => {
  const found = diagnose({ "roster/fleet.yaml": `${FLEET}\nvars:\n${variables}` });
  expect(found.filter(({ severity }) => severity === "error").map(({ message }) => message)).toEqual(expected);
});

it.each([
  ["$PATH:/opt/bin", [{ severity: "warning", message: expect.stringContaining("does not expand $PATH") }]],
  ["/usr/bin:/opt/bin", []],
])("a cron job with PATH=%s gets a warning only if it refers to a variable", (value, expected) => {
  const found = diagnose({
    "host-roles/jobs.yaml": `role: jobs\nversion: 1\ndescription: Test.
resources: [{ type: cron, name: a, schedule: "@daily", run: date, env: { PATH: "${value}" } }]\n`,
  });
  expect(found.filter(({ key }) => key.endsWith("env.PATH"))).toMatchObject(expected);
});

it.each(["include", "extends"])("a template that names itself in %s is reported without an internal name", (tag) => {
  const [error] = loadDesired(fleet(`{% ${tag} "a.j2" %}`)).diagnostics.filter(({ severity }) => severity === "error");
  expect(error.file).toBe("host-roles/web/files/a.j2");
  expect(error.message).not.toMatch(/t[\da-f]{24}/);
});
