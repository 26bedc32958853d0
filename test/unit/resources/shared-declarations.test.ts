import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { textFiles } from "../../support/desired/text-files.ts";

/** Returns the validation errors of a node that has one role for each resource. */
function errors(...resources: readonly object[]): string {
  const vars = { token: { secret_ref: "env:T" } };
  const roles = resources.map((one, at) => ({
    role: `r${at}`,
    version: "1",
    description: "x",
    vars,
    resources: [one],
  }));
  const files = textFiles({
    "roster/fleet.yaml": "version: 3\ngeneration: 1\nsecrets: { env: [T] }\n",
    "roster/nodes/n1.yaml": `name: n1\nclass: web\naddress: n1.invalid\nroles: [${roles.map(({ role }) => role)}]\n`,
    "host-roles/r0/files/page": "<html>",
    ...Object.fromEntries(roles.map((one) => [`host-roles/${one.role}.yaml`, JSON.stringify(one)])),
  });
  return loadDesired(files)
    .diagnostics.flatMap(({ severity, message }) => (severity === "error" ? message : []))
    .join("\n");
}

const curl = { type: "package", name: "curl" };

it.each([
  [curl, { version: "1", hold: true, recommends: false }],
  [{ ...curl, state: "absent" }, { purge: true }],
  [{ type: "group", name: "app" }, { system: true }],
  [{ type: "link", path: "/a", target: "b" }, { force: true }],
  [{ type: "directory", path: "/a" }, { parents: true }],
  [
    { type: "line", path: "/a", line: "x" },
    { create: true, after: "y" },
  ],
])("the resource %j may be declared again in another role with %j", (resource, more) => {
  expect(errors(resource, { ...resource, ...more })).toBe("");
});

it.each([
  [curl, { state: "absent" }],
  [{ ...curl, version: "1" }, { version: "2" }],
  [{ ...curl, hold: false }, { hold: true }],
  [{ type: "group", name: "app" }, { gid: 500 }],
  [{ type: "link", path: "/a", target: "b" }, { target: "c" }],
  [{ type: "directory", path: "/a" }, { mode: "0700" }],
  [{ type: "line", path: "/a", match: "^x", line: "x1" }, { line: "x2" }],
  [
    { type: "line", path: "/a", match: "^x", line: "x1" },
    { match: "^x.", line: "x2" },
  ],
])("the resource %j conflicts with a copy in another role that sets %j", (resource, more) => {
  expect(errors(resource, { ...resource, ...more })).toMatch(/declared differently|would replace/);
});

it.each([
  [{ type: "line", path: "/a", line: "x={{ token }}" }, "needs match"],
  [{ type: "package_repository", name: "v", url: "file:/a", source: "page" }, "not an OpenPGP public key"],
  [{ type: "command", run: "x", env: { A: "1" }, unless: 'test -n "$A"' }, "cannot be a check"],
])("validation rejects the resource %j", (resource, message) => {
  expect(errors(resource)).toContain(message);
});

it("a command's unless check may use the variables in its env", () => {
  const env = { FILE: "/srv/a", T: { secret_ref: "env:T" } };
  expect(errors({ type: "command", run: "x", env, unless: 'test -n "$T" && test -s "$FILE"' })).toBe("");
});
