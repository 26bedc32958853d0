import { expect, it } from "vitest";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { BACKUP, RecurringDesk } from "../../../support/units/recurring-desk.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3", "n4"];
const PATCH = { kind: "patch", apply: undefined, verify: undefined, rollback: undefined };
const failing = (...nodes) =>
  nodes.map((node) => ({
    node,
    fault: "effect-fails",
    step: 0,
    operation: 0,
    code: "package-failed",
    detail: "broken",
  }));

async function dueRound() {
  const desk = new RecurringDesk({ manifest: PATCH, names: NAMES });
  await desk.runAt();
  desk.nowMs += 86_400_000;
  return desk;
}

/** Runs `reconcile`, and returns the nodes that were sent the patch. */
async function patchedBy(desk, faults) {
  const before = desk.sent.length;
  desk.faults = faults;
  await desk.reconcile();
  return desk.sent.slice(before).flatMap(({ node, steps }) => (steps.length > 0 ? node : []));
}

it.each([
  ["its canary", ["n1"], NAMES],
  ["too many later nodes", ["n2", "n3"], NAMES.slice(1)],
])("the retry of a patch that failed on %s risks no other node", async (_title, failed, broken) => {
  const desk = await dueRound();
  await patchedBy(desk, failing(...broken));
  await desk.signal("retry", BACKUP);
  expect(await patchedBy(desk, failing(...broken))).toEqual(failed);
  await desk.signal("retry", BACKUP);
  expect(await patchedBy(desk, [])).toEqual(broken);
});

it("a canary that a patch has cut off holds the others after a retry, until it is skipped", async () => {
  const desk = await dueRound();
  const gone = [{ node: "n1", fault: "unreachable" }];
  await patchedBy(desk, [{ node: "n1", fault: "link-lost", at: "end", orphan: "dies" }]);
  await patchedBy(desk, gone);
  await desk.signal("retry", BACKUP);
  expect(await patchedBy(desk, gone)).toEqual([]);
  expect((await desk.board()).text.replace(/\s+/g, " ")).toContain(`rollcall rollout skip ${BACKUP} n1`);
  await desk.signal("skip", BACKUP, { nodes: ["n1"], reason: "dead" });
  expect(await patchedBy(desk, gone)).toEqual(NAMES.slice(1));
});

it("`apply` retries a failed repair while another node still needs the same repair", async () => {
  const resources = [{ type: "file", path: "/etc/x", content: "declared" }];
  const desk = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "", { resources }));
  await desk.reconcile();
  for (const name of ["n1", "n2"]) putFile(desk.nodes.get(name), "/etc/x", "edited");
  await desk.audit();
  desk.faults = failing("n2");
  expect((await desk.apply({ nodes: ["n2"] })).exit).toBe(1);
  desk.faults = [];
  expect(await desk.apply({ nodes: ["n1", "n2"] })).toMatchObject({ exit: 0 });
});

it("a node that is back in service is drained again for the reboot that an earlier attempt left undone", async () => {
  const desk = await dueRound();
  const role = JSON.parse(desk.files["host-roles/web.yaml"]);
  desk.commit({
    "host-roles/web.yaml": JSON.stringify({ ...role, version: "2", drain: { out: "lb out", in: "lb in" } }),
  });
  await desk.apply({ unit: "role:web" });
  desk.nodes.get("n1").rebootRequired = true;
  // The first change is the drain, the second the patch, and the third the reboot.
  await patchedBy(desk, [{ ...failing("n1")[0], code: "reboot-inhibited", on: { kind: "change", nth: 2 } }]);
  desk.faults = [];
  const before = desk.sent.length;
  await desk.apply({ unit: BACKUP, nodes: ["n1"] });
  const sent = JSON.stringify(
    desk.sent.slice(before).flatMap(({ steps }) => steps.map(({ operations }) => operations)),
  );
  expect(sent.match(/lb out|lb in|reboot|patch-packages/g)).toEqual(["lb out", "reboot", "lb in"]);
});

it("a node that missed a round is not called gone just because no run has contacted it since", async () => {
  const desk = await dueRound();
  desk.nowMs += 6 * 86_400_000;
  await patchedBy(desk, [{ node: "n2", fault: "unreachable" }]);
  desk.faults = [];
  const text = (await desk.reconcile()).text.replace(/\s+/g, " ");
  expect(text).toContain(`missed the round; once it is back: rollcall apply --unit ${BACKUP} n2`);
  expect(text).not.toContain("node down");
});
