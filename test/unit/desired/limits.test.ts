import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import type { FileContent } from "../../../src/model/file-content.ts";
import { FLEET, node, role, textFiles } from "../../support/desired/text-files.ts";

const MIB = 1024 * 1024;
const PATH = "host-roles/web/files/www/big";

/** Validates a role that ships one file, which cannot be loaded as a whole. */
function shipping(size: number, keys = "source: www/big"): readonly object[] {
  const files = textFiles({
    "roster/fleet.yaml": FLEET,
    "roster/nodes/n1.yaml": node("n1", "roles: [web]\n"),
    "host-roles/web.yaml": role("web", "", `\n  - { type: file, path: /srv/big, ${keys} }`),
    [PATH]: "",
  });
  const content: FileContent = {
    sha256: "0".repeat(64),
    size,
    range: (_offset, length) => new Uint8Array(length),
    bytes: () => expect.unreachable("the file was loaded into memory"),
  };
  const { diagnostics } = loadDesired({ ...files, read: (path) => (path === PATH ? content : files.read(path)) });
  return diagnostics.filter(({ severity }) => severity === "error");
}

it("validation accepts a 1 GiB source file, and rejects a larger one with its name and the limit", () => {
  expect(shipping(1024 * MIB)).toEqual([]);
  expect(shipping(1024 * MIB + 1)).toMatchObject([
    { file: PATH, message: "the file has 1025 MiB, and the limit is 1024 MiB" },
  ]);
});

it("validation rejects an oversized template without loading it", () => {
  expect(shipping(257 * MIB, "source: www/big, template: true")).toMatchObject([
    { file: "host-roles/web.yaml", code: "template-limit" },
  ]);
});

it("validation reports a file's source that is a directory", () => {
  expect(shipping(1, "source: www")).toMatchObject([{ message: expect.stringContaining("www is a directory") }]);
});

it("the limit on resources per node counts all of the node's roles together", () => {
  const directories = (name: string, length: number): string =>
    role(
      name,
      "",
      Array.from({ length }, (_, index) => `\n  - { type: directory, path: /srv/${name}${index} }`).join(""),
    );
  const files = textFiles({
    "roster/fleet.yaml": FLEET,
    "roster/nodes/both.yaml": node("both", "roles: [a, b]\n"),
    "roster/nodes/one.yaml": node("one", "roles: [a]\n"),
    "host-roles/a.yaml": directories("a", 10_000),
    "host-roles/b.yaml": directories("b", 1),
  });
  expect(loadDesired(files).diagnostics).toMatchObject([{ file: "roster/nodes/both.yaml", code: "limit-exceeded" }]);
});

const jinjaRole = (name: string, resources: readonly object[]) => ({
  [`host-roles/${name}.yaml`]: JSON.stringify({
    role: name,
    version: 1,
    description: "Test.",
    resources,
  }),
});
const loop = (directory: string, items: number, content = "") => ({
  type: "file",
  path: `/srv/${directory}/{{ item }}`,
  for_each: `{{ range(${items}) | list }}`,
  template: true,
  content,
});
const diagnosticsOf = (roles: Readonly<Record<string, string>>) => {
  const names = Object.keys(roles).map((path) => /\/(\w+)\.yaml/.exec(path)[1]);
  const files = { "roster/fleet.yaml": FLEET, "roster/nodes/one.yaml": node("one", `roles: [${names}]\n`), ...roles };
  return loadDesired(textFiles(files)).diagnostics;
};

it("the items of loops count towards the limit on resources, in one role and across roles", () => {
  const full = [loop("a", 5000), loop("b", 5000)];
  const oneMore = { type: "directory", path: "/srv/more" };
  expect(diagnosticsOf(jinjaRole("a", [...full, oneMore]))).toMatchObject([
    { file: "host-roles/a.yaml", code: "limit-exceeded", message: expect.stringContaining("directory:/srv/more") },
  ]);
  expect(diagnosticsOf({ ...jinjaRole("a", full), ...jinjaRole("b", [oneMore]) })).toMatchObject([
    { file: "roster/nodes/one.yaml", code: "limit-exceeded", message: expect.stringContaining("10001 resources") },
  ]);
});

it("a loop of slow templates is stopped with an error that names the resource", () => {
  const slow = "{{ item }}{% for a in range(200) %}{% for b in range(200) %}{% endfor %}{% endfor %}";
  expect(diagnosticsOf(jinjaRole("a", [loop("slow", 5000, slow)]))).toMatchObject([
    { code: "template-limit", message: expect.stringContaining("file:/srv/slow/{{ item }} takes more than 2 seconds") },
  ]);
});
