import { describe, expect, it } from "vitest";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { unpackSimulatedPackage } from "../../../../src/simulation/packages/packages.ts";
import { REPOSITORY } from "../../../support/simulation/fixture.ts";
import { run } from "../../engine/run-in-memory.ts";
import { NODE, smallFleet } from "../../engine/small-fleet.ts";

const UNIT = "/etc/systemd/system/app.service";
const TEXT = "[Service]\nExecStart=/bin/app\n[Install]\nWantedBy=multi-user.target\n";
const tool = (version: string) => REPOSITORY.find((one) => one.name === "tool" && one.version === version);

function install(web: MemoryNode, version: string): void {
  const found = tool(version);
  if (found === undefined) throw new Error("no such package");
  unpackSimulatedPackage(web, found);
}

/**
 * Applies the resource and a new file to a prepared node, and returns the ids that the node lists as managed, apart
 * from that file.
 */
async function recorded(resource: object, prepare: (web: MemoryNode) => void): Promise<readonly string[]> {
  const web = debianNode({ name: NODE, repository: REPOSITORY, users: ["app"] });
  prepare(web);
  const resources = [resource, { type: "file", path: "/srv/new", content: "x" }];
  const { outcomes } = await run("apply", smallFleet({ app: { resources } }), new Map([[NODE, web]]));
  expect(outcomes).toEqual(["converged"]);
  return web.owned
    .filter(({ origin }) => origin === "added")
    .map(({ id }) => id)
    .filter((id) => id !== "file:/srv/new");
}

describe("the node's list of resources that rollcall created", () => {
  const file = { type: "file", path: "/etc/a", content: "x" };
  const env = { type: "env", path: "/etc/env", vars: { A: "1" } };
  const directory = { type: "directory", path: "/etc/app", mode: "0700" };
  const pinned = { type: "package", name: "tool", version: "1.10" };
  const unit = { type: "systemd_unit", name: "app.service", state: "started", enabled: "true" };
  const command = { type: "command", run: "make it", creates: "/var/it" };

  it.each([
    ["a file", file],
    ["an environment file", env],
    ["a directory", directory],
    ["a package", pinned],
    ["a command that ran", command],
  ])("includes a newly created resource: %s", async (_what, resource) => {
    expect(await recorded(resource, () => {})).toHaveLength(1);
  });

  const stood: readonly [string, object, (web: MemoryNode) => void][] = [
    ["a file as declared", file, (web) => putFile(web, "/etc/a", "x")],
    ["a file with other content", file, (web) => putFile(web, "/etc/a", "y")],
    ["an environment file with other values", env, (web) => putFile(web, "/etc/env", "A=2\n")],
    ["a directory with another mode", directory, (web) => putFile(web, "/etc/app/theirs", "")],
    ["a package in another version", pinned, (web) => install(web, "1.2")],
    ["a service that was down", unit, (web) => putFile(web, UNIT, TEXT)],
    ["what a command would have made", command, (web) => putFile(web, "/var/it", "")],
  ];
  it.each(stood)("excludes what existed before: %s", async (_what, resource, prepare) => {
    expect(await recorded(resource, prepare)).toEqual([]);
  });

  it("includes a service whose unit file rollcall created, even if the service is declared later", async () => {
    const fleet = new Map([[NODE, debianNode({ name: NODE })]]);
    const unitFile = { type: "file", path: UNIT, content: TEXT };
    await run("apply", smallFleet({ app: { resources: [unitFile] } }), fleet);
    await run("apply", smallFleet({ app: { resources: [unitFile, unit] } }), fleet);
    expect(fleet.get(NODE)?.owned.map(({ id }) => id)).toEqual([`file:${UNIT}`, "systemd_unit:app.service"]);
  });

  it("keeps a file that was deleted by hand and created again", async () => {
    const web = debianNode({ name: NODE });
    const state = smallFleet({ app: { resources: [file] } });
    for (let again = 0; again < 2; again++) {
      await run("apply", state, new Map([[NODE, web]]));
      expect(web.owned.map(({ id }) => id)).toEqual(["file:/etc/a"]);
      web.files.remove("/etc/a");
    }
  });
});
