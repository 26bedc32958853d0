import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { node, role, textFiles } from "../../support/desired/text-files.ts";

const MIB = 2 ** 20;

/** Loads a fleet with one large file, which must not be read. It may be hashed only if that is cheap. */
function load(version: number, resource: string, name: string, size: number, keys = "", others = {}) {
  const path = `host-roles/web/files/${name}`;
  const files = textFiles({
    "roster/fleet.yaml": `version: ${version}\ngeneration: 1\n`,
    "roster/nodes/n1.yaml": node("n1", "roles: [web]\n"),
    "host-roles/web.yaml": role("web", keys, ` [${resource}]`),
    ...others,
    [path]: "",
  });
  const refuse = (what: string): never => expect.unreachable(`${name} was ${what}`);
  const large = {
    size,
    range: (_offset, length) => new Uint8Array(Math.min(length, 1024)),
    bytes: () => refuse("read"),
    get sha256() {
      return size > 1024 * MIB ? refuse("hashed") : "0".repeat(64);
    },
  };
  const { state, diagnostics } = loadDesired({
    ...files,
    read: (wanted) => (wanted === path ? large : files.read(wanted)),
  });
  return [state, diagnostics.filter(({ file }) => file === path).map(({ code }) => code)];
}

it.each([
  [3, ""],
  [2, ""],
  [2, "syntax: jinja\n"],
])("in version %i with %j, a source of 5,000 MiB is refused by its size alone", (version, keys) => {
  const resource = "{ type: file, path: /srv/dump, source: dump }";
  expect(load(version, resource, "dump", 5000 * MIB, keys)).toEqual([null, ["limit-exceeded"]]);
});

it("a Compose file of 4 MiB is refused by its size alone", () => {
  const resource = "{ type: compose, name: shop, source: shop }";
  expect(load(3, resource, "shop/compose.yaml", 4 * MIB)).toEqual([null, ["file-too-large"]]);
});

it.each([
  ["an env_file", "services: { app: { image: app:1, restart: always, env_file: vars } }"],
  ["the env_file of an include", "include: [{ path: other.yaml, env_file: vars }]"],
])("%s of 900 MiB is refused by its size alone", (_, compose) => {
  const others = {
    "host-roles/web/files/shop/compose.yaml": compose,
    "host-roles/web/files/shop/other.yaml": "services: { app: { image: app:1, restart: always } }",
  };
  const resource = "{ type: compose, name: shop, source: shop }";
  expect(load(3, resource, "shop/vars", 900 * MIB, "", others)).toEqual([null, ["file-too-large"]]);
});

it("a large file whose name ends like a unit's is not searched for secrets", () => {
  const resource = "{ type: file, path: /opt/app/image.target, source: image }";
  expect(load(3, resource, "image", 900 * MIB)).toEqual([expect.anything(), []]);
});
