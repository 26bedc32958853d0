import { expect, it } from "vitest";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2"];

/** Returns a fleet that applied version 1 everywhere, and version 2 while n2 was unreachable. */
async function history(): Promise<FleetDesk> {
  const fleet = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "one\n"));
  await fleet.reconcile();
  fleet.merge(fleetFiles(NAMES, 2, "two\n"));
  fleet.faults = [{ node: "n2", fault: "unreachable" }];
  await fleet.reconcile();
  return fleet;
}

it("log lists events newest first, for the whole fleet, one unit or one node", async () => {
  const fleet = await history();
  const all = (await fleet.log(null)).document.entries as { at: string; node: string | null; what: string }[];
  expect(all.map(({ at }) => at)).toEqual(
    all
      .map(({ at }) => at)
      .toSorted()
      .reverse(),
  );
  expect(all.at(-1)?.what).toMatch(/^started by octocat: n1, n2, generation 1/);
  const ofNode = (await fleet.log("n2")).document.entries as typeof all;
  expect(new Set(ofNode.map(({ node }) => node))).toEqual(new Set(["n2"]));
  expect((await fleet.log("role:web", 2)).document).toMatchObject({ entries: [{}, {}], more: all.length - 2 });
  expect(await fleet.log("n9")).toMatchObject({ exit: 2, document: { error: { code: "unknown-node" } } });
  // A renamed node keeps its history.
  const renamed = { name: "web", aliases: ["n2"], class: "server", address: "n2.example.org", roles: ["web"] };
  fleet.merge({ "roster/nodes/n2.yaml": JSON.stringify(renamed) });
  fleet.files = Object.fromEntries(
    Object.entries(fleet.files).map(([path, text]) => [path.replace("nodes/n2.yaml", "nodes/web.yaml"), text]),
  );
  for (const name of ["web", "n2"]) expect((await fleet.log(name)).document.entries).toEqual(ofNode);
});

it("node show reports each unit's state, and the commit and author that last applied it", async () => {
  const fleet = await history();
  const one = await fleet.node("n1");
  expect(one.document).toMatchObject({
    contact: "ok",
    units: [
      { unit: "role:web", state: "applied", last_applied: { by: "octocat", commit: expect.stringMatching(/^c/) } },
    ],
  });
  expect((await fleet.node("n2")).document).toMatchObject({
    contact: "unreachable",
    units: [{ state: "pending", last_applied: { commit: expect.any(String) } }],
  });
  expect((await fleet.nodeList()).text).toMatch(/^n1 +server +n1\.example\.org +1 of 1 applied +answers/m);
  expect(await fleet.node("n")).toMatchObject({ exit: 2, document: { error: { code: "unknown-node" } } });
});

it("log records a manual change on a node once, and past boards show it as drift", async () => {
  const fleet = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "one\n"));
  await fleet.reconcile();
  const [applied, visited] = [fleet.refs.observed, new Date(fleet.nowMs - 60_000).toISOString()];
  const write = (text: string) => putFile(fleet.nodes.get("n1") as MemoryNode, "/etc/site", text);
  write("by hand\n");
  await fleet.audit();
  const changed = fleet.refs.observed;
  write("by hand again\n");
  await fleet.audit();
  expect(fleet.refs.observed).toBe(changed);
  write("one\n");
  await fleet.audit();
  const { entries } = (await fleet.log("n1")).document as { entries: { what: string; actor: string }[] };
  expect(entries.map(({ actor, what }) => `${actor}: ${what}`)).toEqual([
    "audit: as applied again",
    "audit: found changed on the node: file:/etc/site",
    "octocat: applied",
  ]);
  const then = async (observed: typeof applied) => [
    (await fleet.past(observed, null)).document.units,
    (await fleet.past(observed, "n1")).document,
  ];
  // Audits that find nothing new are not stored, so the last known read is the one that applied the role.
  expect(await then(applied)).toMatchObject([[{ applied: NAMES, oldest_read: visited }], { contact: "not-kept" }]);
  expect(await then(changed)).toMatchObject([
    [{ applied: ["n2"], pending: [{ node: "n1", reason: "proof-lost" }] }],
    {},
  ]);
  expect(await then(fleet.refs.observed)).toMatchObject([[{ applied: NAMES, oldest_read: visited }], { items: [] }]);
});

it("log reports a role that was removed from a node as unassigned, not applied", async () => {
  const fleet = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "one\n"));
  await fleet.reconcile();
  const file = JSON.parse(fleet.files["roster/nodes/n2.yaml"] ?? "");
  fleet.merge({ "roster/nodes/n2.yaml": JSON.stringify({ ...file, roles: [] }) });
  await fleet.reconcile();
  const { entries } = (await fleet.log("role:web")).document as { entries: { node: string | null; what: string }[] };
  const [end, begin] = entries.filter(({ node }) => node === null);
  expect(entries.filter(({ node }) => node === "n2").map(({ what }) => what)).toEqual(["unassigned", "applied"]);
  expect([end?.what, begin?.what]).toEqual([
    "unassigned on all of them",
    expect.stringMatching(/^to be unassigned, started by/),
  ]);
});
