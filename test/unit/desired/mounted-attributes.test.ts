import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { specForDigest } from "../../../src/desired/roles/digest-form.ts";
import { withKeptAttributes } from "../../../src/resources/paths/part-attributes.ts";
import { assignmentsOf } from "../../../src/units/index.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";

const ALL = ["owner", "group", "mode"];
const UPLOADS = { type: "directory", path: "/srv/shop/uploads", mode: "0750" };

/** Returns the specs of the shop's paths, by their names in its directory. Another role declares the uploads too. */
function load(volumes: string[]) {
  const role = (name, resources) => JSON.stringify({ role: name, version: 1, description: "A role.", resources });
  const env = { KEY: { secret_ref: "env:KEY" } };
  const stack = { type: "compose", name: "shop", source: "shop", env, owners: { "data/seed": "root:root" } };
  const { state, diagnostics } = loadDesired(
    textFiles({
      "roster/fleet.yaml": "{ version: 3, generation: 1, secrets: { env: [KEY] } }",
      "roster/nodes/n1.yaml": "{ name: n1, class: a, address: n1.example.org, roles: [shop, other] }",
      "host-roles/shop.yaml": role("shop", [UPLOADS, { type: "file", path: `${UPLOADS.path}/a`, content: "a" }, stack]),
      "host-roles/other.yaml": role("other", [UPLOADS]),
      "host-roles/shop/files/shop/compose.yaml": JSON.stringify({ services: { app: { image: "app:1", volumes } } }),
      "host-roles/shop/files/shop/data/seed": "seed",
    }),
  );
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);

  const resources = assignmentsOf(state.nodes[0], state).flatMap((assignment) => assignment.resources);
  const paths = resources.filter(({ role, spec }) => role === "shop" && spec.path !== undefined);
  return new Map(paths.map(({ spec }) => [spec.path.slice("/srv/shop/".length), spec]));
}

describe("a role with a stack", () => {
  it.each([
    [["./data:/data"], { data: ALL, "data/seed": ["mode"] }],
    [["./uploads:/uploads"], { uploads: ["owner", "group"], "uploads/a": ALL }],
    [["./.env:/app/.env"], { ".env": ["owner", "group"] }],
    [["./data:/data:ro", "./up:/up", "/anonymous"], {}],
  ])("the mounts %j leave %j to the application", (volumes, expected) => {
    const preserved = [...load(volumes)].map(([name, spec]) => [name, spec.preserve]);
    expect(Object.fromEntries(preserved)).toEqual(expected);
  });

  it("what a mount preserves is in no digest, so an upgrade starts no rollout", () => {
    const hashed = (volume: string) => [...load([volume]).values()].map(specForDigest);
    expect(hashed(".:/app")).toEqual(hashed(".:/app:ro"));
  });
});

it("a script below a writable mount gets the executable bit from git, and keeps the rest", () => {
  const seed = load(["./data:/data"]).get("data/seed");
  const script = { ...seed, derived: { ...seed.derived, isExecutable: true } };
  const facts = {
    owned: { resources: [{ removal: { path: seed.path } }] },
    paths: new Map([[seed.path, { found: { type: "file", mode: "0640" } }]]),
  };
  expect(withKeptAttributes(script, facts)).toMatchObject({ mode: "0750", preserve: undefined });
});

it("recurse leaves a declared file below a writable mount alone, as it does elsewhere", async () => {
  const resources = [
    { type: "directory", path: "/opt/data", parents: true, recurse: true, file_mode: "0660" },
    { type: "file", path: "/opt/data/settings", content: "a" },
    { type: "compose", name: "shop", source: "shop" },
  ];
  const compose = { services: { app: { image: "app:1", restart: "always", volumes: ["/opt/data:/data"] } } };
  const desk = new FleetDesk(["n1"], {
    ...fleetFiles(["n1"], 1, "", { resources }),
    "host-roles/web/files/shop/compose.yaml": JSON.stringify(compose),
  });

  const { exit, text } = await desk.reconcile();
  expect(exit, text).toBe(0);

  // A node in memory does not apply attributes to a tree.
  expect(JSON.stringify(desk.sent).match(/"except":\[.*?\]/g)).toEqual(['"except":["/opt/data/settings"]']);
});
