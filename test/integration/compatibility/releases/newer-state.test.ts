import { expect, it } from "vitest";
import type { Board } from "../../../../src/model/document/board.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { eventLines, reconciledText } from "../../../../src/observed/stored-files.ts";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";
import { bareRemote, fleetCheckout } from "../../../support/git-remote/bare-remote.ts";
import { held, put, record, storeIn } from "../../adapters/observed/stores.ts";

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

it("the first event that format 1 cannot hold moves fleet.json and the lock to format 2 permanently", async () => {
  const remote = bareRemote();
  const store = storeIn(fleetCheckout(remote));
  const formats = (): readonly unknown[] =>
    [remote.file("observed", "fleet.json"), remote.git("log", "--format=%B", "observed-lock")].map(
      (text) => JSON.parse(text ?? "{}").v,
    );
  const created = (reason: "claimed" | "disabled"): string =>
    eventLines([
      {
        event: "created",
        seq: 1,
        at: "2026-01-01T00:00:00Z",
        run_id: "r1",
        actor: "t",
        unit: "role:web",
        digest: "a".repeat(64),
        round: 1,
        generation: 1,
        commit: null,
        created_by: "t",
        strategy: "safe",
        targets: [],
        waves: [],
        reasons: { canary: "", second_canary: { missing: false, why: "" }, warnings: [] },
        left_out: [{ node: "n1", reason, detail: "" }],
      },
    ]);
  const path = "rollouts/role/web/aaaaaaaaaaaa/r1.jsonl";
  const lock = await held(store, "r1");
  await record(store, put({ [path]: created("claimed") }), lock);
  expect(formats()).toEqual([undefined, 1]);
  await record(store, put({ [path]: created("disabled") }), lock);
  expect(formats()).toEqual([2, 2]);
  const { observed, live } = await store.read();
  expect(readObservedState(observed, live)).toMatchObject({ damaged: [], reconciled: null });

  await lock.release();
  const fleet = reconciledText({ v: 1, generation: 1, commit: "e".repeat(40), missing_secrets: [] });
  await record(store, put({ [path]: null, "fleet.json": fleet }), await held(store, "r2"));
  expect(formats()).toEqual([2, 2]);
});

it("the observed state store neither replaces nor deletes a file from a newer rollcall", async () => {
  const store = storeIn(fleetCheckout(bareRemote()));
  await store.publish(put({ "heartbeats.json": '{"v":1,"nodes":{},"later":1}' }));
  for (const text of ['{"v":1,"nodes":{}}', null])
    expect(await store.publish(put({ "heartbeats.json": text }))).toMatchObject({ code: "record-newer" });
});

it("a fleet.yaml or workflow from a newer release is refused with a request to update rollcall", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  const write = ["workflows", "--write", "--action", `owner/rollcall@${"a".repeat(40)}`];
  fleet.rollcall(...write);
  fleet.edit(".github/workflows/audit.yml", /rollcall \S+/, "rollcall 99.0.0");
  expect(fleet.rollcall(...write)).toEqual({ code: 2, said: expect.stringContaining("update rollcall") });
  expect(fleet.read(".github/workflows/audit.yml")).toContain("99.0.0");
  fleet.edit("roster/fleet.yaml", "version: 2", "version: 3");
  expect(fleet.rollcall("validate")).toEqual({ code: 1, said: expect.stringContaining("update rollcall") });
});
