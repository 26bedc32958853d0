import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FleetRepository, fleetFile } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";

/**
 * Only one fleet may manage a node. These tests use two repositories that list the same machine, and a copy of one of
 * them.
 */
const [OURS, THEIRS] = ["a".repeat(32), "b".repeat(32)];
const role = (path: string) =>
  `role: motd\nversion: 1\ndescription: Test.\non_release: remove\nresources:\n  - { type: file, path: ${path}, content: "x\\n" }\n`;

let fleet: Fleet;
let node: FleetNode;
let ours: FleetRepository;
let theirs: FleetRepository;

beforeAll(async () => {
  fleet = await startFleet({ id: "two-fleets", nodes: 1 });
  node = fleet.nodes[0] as FleetNode;
  [ours, theirs] = [new FleetRepository(fleet), new FleetRepository(fleet)];
  declare(ours, OURS, "/etc/ours");
  declare(theirs, THEIRS, "/etc/theirs");
});
afterAll(async () => {
  ours?.remove();
  theirs?.remove();
  await fleet?.stop();
});

function declare(repository: FleetRepository, id: string, path: string, home = ""): void {
  repository.writeFleet({ motd: role(path) });
  repository.write({
    "roster/fleet.yaml": `${fleetFile()}fleet: { id: ${id}${home === "" ? "" : `, home: ${home}`} }\n`,
  });
  repository.commit();
}

const files = async () => (await node.exec("ls -d /etc/ours* /etc/theirs* 2>/dev/null")).stdout.trim().split("\n");

describe("a node listed in two fleet repositories", () => {
  test("belongs to the first that applies, and refuses check, apply and reconcile from the other", async () => {
    expect(await ours.rollcall("apply")).toMatchObject({ code: 0 });
    const state = await node.exec("cat /var/lib/rollcall/fence /var/lib/rollcall/owned");
    expect(state.stdout).toContain(OURS);
    const told = { stdout: expect.stringContaining(`managed by fleet ${OURS} since`) };
    expect(await theirs.rollcall("check")).toMatchObject({ code: 4, ...told });
    expect(await theirs.rollcall("apply")).toMatchObject({ code: 2, ...told });
    expect(await theirs.rollcall("reconcile")).toMatchObject({ code: 1, ...told });
    const board = await theirs.rollcall("board");
    expect(board.stdout.replace(/\s+/g, " ")).toMatch(/foreign-fleet: managed by fleet .*node adopt/);
    expect(await files()).toEqual(["/etc/ours"]);
    expect(await node.exec("cat /var/lib/rollcall/fence /var/lib/rollcall/owned")).toEqual(state);
  });

  test("moves to the other fleet once node adopt is merged, and keeps its existing files", async () => {
    const adopt = await theirs.rollcall("node", "adopt", node.name, "--reason", "moved here");
    expect(adopt).toMatchObject({ code: 0 });
    expect((await theirs.rollcall("plan")).stdout).toMatch(/Taken over from another fleet.*"moved here"/);
    theirs.commit();
    expect(await theirs.rollcall("reconcile")).toMatchObject({ code: 0 });
    expect(await files()).toEqual(["/etc/ours", "/etc/theirs"]);
    const remove = `rollcall node adopt ${node.name} --remove`;
    expect(await theirs.rollcall("check")).toMatchObject({ code: 0, stdout: expect.stringContaining(remove) });
    expect((await theirs.rollcall("plan")).stdout).not.toContain("Taken over");
    expect(await theirs.rollcall("node", "adopt", node.name, "--remove")).toMatchObject({ code: 0 });
    theirs.commit();
    expect((await theirs.rollcall("check")).stdout).not.toContain("adopt");
    expect(await ours.rollcall("apply")).toMatchObject({ code: 2, stdout: expect.stringContaining(THEIRS) });
  });
});

test("a copied repository contacts no node until fleet identity --new gives it its own id", async () => {
  declare(theirs, THEIRS, "/etc/theirs2", "acme/fleet");
  theirs.git("remote", "add", "origin", "git@github.com:Acme/fleet.git");
  expect(await theirs.rollcall("check")).toMatchObject({ code: 1 });
  theirs.git("remote", "set-url", "origin", "https://github.com/octocat/fleet");
  const copied = { code: 2, stdout: expect.stringMatching(/copied-fleet.*acme\/fleet.*octocat\/fleet/) };
  const before = await node.exec("journalctl -u ssh --no-pager | grep -c Accepted");
  expect(Number(before.stdout)).toBeGreaterThan(0);
  for (const verb of [["check"], ["apply", "--dry-run"], ["audit"], ["plan", "--live"]])
    expect(await theirs.rollcall(...verb), verb.join(" ")).toMatchObject(copied);
  expect(await node.exec("journalctl -u ssh --no-pager | grep -c Accepted")).toEqual(before);
  expect(await theirs.rollcall("fleet", "identity", "--new")).toMatchObject({ code: 0 });
  const text = readFileSync(`${theirs.directory}/roster/fleet.yaml`, "utf8");
  expect(text).toMatch(/fleet: \{ id: "?[0-9a-f]{32}"?, home: octocat\/fleet \}/);
  expect(text).not.toContain(THEIRS);
  expect(await theirs.rollcall("check")).toMatchObject({ code: 4, stdout: expect.stringContaining("foreign-fleet") });
});
