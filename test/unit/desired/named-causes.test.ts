import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { runValidate } from "../../../src/workspace/validate.ts";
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

const jobs = (resources, more = "") =>
  textFiles({
    "roster/fleet.yaml": `version: 3\ngeneration: ${more === "" ? 1 : 2}\nvars: { format: '\\%F' }\n`,
    "roster/nodes/n1.yaml": "name: n1\nclass: web\naddress: n1.invalid\nroles: [jobs]\n",
    "host-roles/jobs.yaml": `role: jobs\nversion: ${more === "" ? 1 : 2}\ndescription: Test.${more}
resources: ${JSON.stringify(resources)}\n`,
  });
const job = (more) => ({ type: "cron", name: "a", schedule: "@daily", run: "date", ...more });

it.each([
  ["a variable of 1,100 bytes", job({ env: { LIST: "x".repeat(1100) } }), "cron ignores a job"],
  ["a quoted value with an escaped percent sign", job({ run: "echo {{ format | quote }}" }), "loses its backslash"],
])(
  "a cron job with %s is a warning where it is merged, and an error in a change",
  async (_title, resource, message) => {
    const files = jobs([resource], " New.");
    const severities = async (base) => {
      const repository = { workingTree: async () => files, at: async () => base };
      const { document } = await runValidate({ repository, signatures: null }, { base: "main" });
      return document.diagnostics.filter((one) => one.message.includes(message)).map(({ severity }) => severity);
    };
    expect(await severities(files)).toEqual(["warning"]);
    expect(await severities(jobs([job()]))).toEqual(["error"]);
  },
);

it.each([
  [
    "an undeclared subdirectory",
    [],
    ["purge keeps /etc/app/sub with all its entries, because a path in it is declared"],
  ],
  ["a declared subdirectory", [{ type: "directory", path: "/etc/app/sub" }], []],
])("purge above a file in %s warns only if entries would stay unnoticed", (_title, between, expected) => {
  const resources = [
    { type: "directory", path: "/etc/app", purge: "true" },
    ...between,
    { type: "file", path: "/etc/app/sub/a", content: "" },
  ];
  expect(loadDesired(jobs(resources)).diagnostics.map(({ message }) => message)).toEqual(expected);
});

it.each([
  ["/etc/cron.d/rollcall-a", job()],
  ["/opt/tool", { type: "download", path: "/opt/tool", url: "file:/srv/tool", sha256: "a".repeat(64) }],
  ["/home/ana/.ssh/authorized_keys", { type: "user", name: "ana", authorized_keys: [] }],
])("a line in %s conflicts with the resource that writes that file", (path, owner) => {
  const { diagnostics } = loadDesired(jobs([owner, { type: "line", path, line: "B=2" }]));
  expect(diagnostics).toMatchObject([{ code: "conflicting-resources", isErrorIfNew: true }]);
});
