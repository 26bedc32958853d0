import { expect, it } from "vitest";
import type { Board } from "../../../../src/model/document/board.ts";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";
import { bareRemote, fleetCheckout } from "../../../support/git-remote/bare-remote.ts";
import { held, put, storeIn } from "../../adapters/observed/stores.ts";

it.each([
  ["a field in a node's state", "observed", /state\.json/, /"failures"/, '"later": 1, $&'],
  ["a resource type", "observed", /state\.json/, /"type": "file"/, '"type": "teleporter"'],
  ["an event of a newer format", "observed", /jsonl/, /"signal":"pause"/, '$&,"v":99'],
  ["newer heartbeats", "observed-live", /heartbeats/, /"v":1/, '"v":99'],
])(
  "observed state with %s from a newer rollcall stops every run and is not modified",
  (_what, branch, name, from, to) => {
    const fleet = new ClonedFleet("c8a4ab4a");
    fleet.editStored(branch, name, from, to);
    const before = fleet.remote.git("rev-parse", "observed", "observed-live");
    const refusal = { code: 2, said: expect.stringContaining("update rollcall") };
    for (const command of ["reconcile", "audit"]) expect(fleet.rollcall(command), command).toEqual(refusal);
    fleet.edit("host-roles/extra.yaml", "one", "two");
    expect(fleet.rollcall("apply", "--allow-unmerged", "--reason", "urgent")).toEqual(refusal);
    expect(fleet.remote.git("rev-parse", "observed", "observed-live")).toBe(before);
  },
);

it("a pause event with an unknown field still blocks its unit's next version, and no other unit", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  fleet.editStored("observed", /jsonl/, /"signal":"pause"/, '$&,"later":1');
  for (const role of ["paused", "extra"]) fleet.edit(`host-roles/${role}.yaml`, /content: \w+/, "content: next");
  fleet.rollcall("generation", "bump");
  fleet.push();
  const next = (fleet.json("board") as Board).units.map((one) => [one.unit, one.next.kind]);
  expect(Object.fromEntries(next)).toMatchObject({ "role:paused": "stopped", "role:extra": "start" });
});

it("the lock is taken in the current format, whichever format it had", async () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  const format = (): unknown => JSON.parse(fleet.remote.git("log", "--format=%B", "observed-lock")).v;
  expect(format()).toBe(1);

  await held(storeIn(fleet.directory), "r1");
  expect(format()).toBe(8);
});

it.each([
  ["heartbeats.json", '{"v":8,"nodes":{},"later":1}'],
  ["stacks.json", '{"v":9,"nodes":{}}'],
])("the observed state store neither replaces nor deletes a %s from a newer rollcall", async (path, newer) => {
  const store = storeIn(fleetCheckout(bareRemote()));
  await store.publish(put({ [path]: newer }));
  for (const text of ['{"v":8,"nodes":{}}', null])
    expect(await store.publish(put({ [path]: text }))).toMatchObject({ code: "record-newer" });
});

it("a fleet.yaml or workflow from a newer release is refused with a request to update rollcall", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  const write = ["workflows", "--write", "--action", `owner/rollcall@${"a".repeat(40)}`];
  fleet.rollcall(...write);
  fleet.edit(".github/workflows/audit.yml", /rollcall \S+/, "rollcall 99.0.0");
  expect(fleet.rollcall(...write)).toEqual({ code: 2, said: expect.stringContaining("update rollcall") });
  expect(fleet.read(".github/workflows/audit.yml")).toContain("99.0.0");
  fleet.edit("roster/fleet.yaml", "version: 2", "version: 4");
  expect(fleet.rollcall("validate")).toEqual({ code: 1, said: expect.stringContaining("update rollcall") });
});
