import { expect, it } from "vitest";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putDirectories, putFile } from "../../../../src/simulation/files/file-operations.ts";
import { run } from "../../engine/run-in-memory.ts";
import { NODE, smallFleet } from "../../engine/small-fleet.ts";

/** Applies two roles to a node that has the account `app` and the file /usr/lib/x/kept/data. */
async function applied(removal: object, other: object) {
  const node = debianNode({ name: NODE, users: ["app"] });
  putDirectories(node, "/usr/lib/x/kept");
  putFile(node, "/usr/lib/x/kept/data", "data");
  const state = smallFleet({ first: { resources: [removal] }, second: { resources: [other] } });
  await run("apply", state, new Map([[NODE, node]]));
  return node;
}

const UNRELATED = { type: "directory", path: "/usr/lib/x-other" };
const NEEDING = [
  { type: "user", name: "shop", home: "/usr/lib/x/kept" },
  { type: "user", name: "shop", shell: "/usr/lib/x/kept/data" },
  { type: "link", path: "/usr/lib/current", target: "x/kept" },
  { type: "link", path: "/usr/lib/current", target: "/lib/x/kept" },
];

const purge = { type: "directory", path: "/usr/lib/x", purge: "true" };

for (const removal of [purge, { ...purge, state: "absent" }]) {
  it.each(NEEDING)(`applying ${JSON.stringify(removal)} keeps the files that %j needs`, async (other) => {
    expect((await applied(removal, other)).files.get("/usr/lib/x/kept/data")).toBeDefined();
  });

  it(`applying ${JSON.stringify(removal)} removes files that no other resource needs`, async () => {
    expect((await applied(removal, UNRELATED)).files.get("/usr/lib/x/kept/data")).toBeUndefined();
  });
}

it.each([
  [{ type: "directory", path: "/usr/lib/y", owner: "app" }, true],
  [{ type: "cron", name: "job", schedule: "0 1 * * *", run: "true", user: "app" }, true],
  [{ type: "cron", name: "job", user: "app", state: "absent" }, false],
  [UNRELATED, false],
])("a user declared absent is kept only if another resource needs it (%j, kept: %s)", async (other, stays) => {
  expect((await applied({ type: "user", name: "app", state: "absent" }, other)).users.has("app")).toBe(stays);
});

it.each([
  [{ type: "link", path: "/usr/lib/current", target: "x/kept/data" }, true],
  [{ type: "user", name: "shop", shell: "/usr/lib/x/kept/data" }, true],
  [UNRELATED, false],
])("a file declared absent is kept only if another resource needs it (%j, kept: %s)", async (other, stays) => {
  const node = await applied({ type: "file", path: "/usr/lib/x/kept/data", state: "absent" }, other);
  expect(node.files.get("/usr/lib/x/kept/data") !== undefined).toBe(stays);
});
