import { describe, expect, it } from "vitest";
import type { CommandResult } from "../../../../src/output/result.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { fleetOf } from "../../../invariants/laws/world/declared.ts";
import { moveRole } from "../../../invariants/laws/world/merges.ts";
import { World } from "../../../invariants/laws/world/world.ts";
import { run } from "../../../invariants/stories/story.ts";

const DIRECTORY = { type: "directory", path: "/srv/site" };
const INDEX = { type: "file", path: "/srv/site/index", content: "hello\n" };
const SEED = { type: "command", id: "seed", run: "seed", creates: "/srv/seeded", idempotent: "false", reason: "why" };
const NOTE = { type: "file", path: "/etc/note", content: "x" };

type Role = Parameters<typeof fleetOf>[1] & {};

/**
 * Returns one node that lacks everything in its role `a`. `acted` lists each operation's path or, failing that, its
 * kind.
 */
function desk(resources: readonly object[], more: object = {}) {
  const manifest = { role: "NAME", version: "VERSION", description: "Test.", resources };
  const always = { "roster/nodes/NODE.yaml": { roles: ["NAME"], ...more }, "host-roles/NAME.yaml": manifest };
  const world = new World(fleetOf("n1 | a", { unit: "role:NAME", says: { always } } as unknown as Role));
  const journal: NonNullable<MemoryNode["journal"]> = [];
  world.onMachines(["n1"], (machine) => {
    machine.journal = journal;
  });
  const answer = async (verb: string) => {
    await run(world, verb);
    const { exitCode: exit, document } = (world.told as { result: CommandResult }).result;
    return { exit, document: document as { readonly outcomes: readonly object[] } };
  };
  return {
    world,
    check: () => answer("check"),
    dryRun: () => answer("dry run"),
    apply: () => answer("apply"),
    acted: () => journal.map(({ operation }) => ("path" in operation ? operation.path : operation.do)),
  };
}
const reportsOf = ({ document }: { readonly document: object }) =>
  (document as { reports: { items: { resource: { id: string }; discovered_at: string }[] }[] }).reports;
const idsOf = (answer: { readonly document: object }) =>
  reportsOf(answer).map(({ items }) => items.map(({ resource }) => resource.id));

describe("a drift report", () => {
  // host-state/4.envelope, host-state/4.reference, host-state/4.dry-run-flag
  it("contains the run id, host, timestamps and dry-run flag", async () => {
    const one = desk([NOTE]);
    const [report] = reportsOf(await one.check());
    expect(report).toEqual({
      drift_report_id: "run-11/n1",
      run_id: "run-11",
      host: "n1",
      started_at: "2026-12-01T11:00:00.000Z",
      finished_at: "2026-12-01T11:00:00.000Z",
      dry_run: true,
      items: [expect.anything()],
      stats: { by_severity: { drift: 1 }, by_verb: { write: 1 }, by_resource_type: { file: 1 } },
    });
    expect(reportsOf(await one.dryRun())).toMatchObject([{ dry_run: true }]);
    expect(reportsOf(await one.apply())).toMatchObject([{ dry_run: false }, { dry_run: false }]);
  });

  // host-state/4.host, host-state/4.role, host-state/4.declared, host-state/4.idempotent-field, host-state/4.discovered-at
  it("has items with the host, role, declared state and idempotent flag", async () => {
    const items = reportsOf(await desk([NOTE, SEED]).check())[0]?.items;
    const whose = { host: "n1", role: "a", discovered_at: "2026-12-01T11:00:00.000Z" };
    const rest = { mode: "0644", owner: "root", group: "root", state: "present" };
    expect(items).toMatchObject([
      { ...whose, declared: { ...NOTE, ...rest }, idempotent: true },
      { ...whose, declared: { ...SEED, idempotent: false }, idempotent: false },
    ]);
  });

  // host-state/3.deterministic, host-state/0.shared-representation
  it("is identical for repeated checks and a dry run of the same node", async () => {
    const one = desk([DIRECTORY, INDEX, SEED]);
    const looks = [await one.check(), await one.check(), await one.dryRun()];
    const [first, ...others] = looks.map((look) =>
      reportsOf(look).map(({ items }) => items.map((item) => ({ ...item, discovered_at: null }))),
    );
    expect(first?.[0]).toHaveLength(3);
    for (const other of others) expect(other).toEqual(first);
  });
});

describe("applying a role to one node", () => {
  // host-state/2.order, host-state/4.apply-order
  it.each([
    ["as written", [DIRECTORY, INDEX, NOTE]],
    ["and otherwise when written otherwise", [NOTE, DIRECTORY, INDEX]],
  ])("applies resources in manifest order (%s)", async (_what, resources) => {
    const one = desk(resources);
    const answer = await one.apply();
    expect([answer.exit, idsOf(answer)]).toEqual([0, [resources.map(({ type, path }) => `${type}:${path}`), []]]);
    expect(one.acted()).toEqual(resources.map(({ path }) => path));
  });

  // host-state/4.dry-run-acts-not
  it("changes nothing and exits 1 in a dry run", async () => {
    const one = desk([NOTE]);
    expect((await one.dryRun()).exit).toBe(1);
    expect(one.acted()).toEqual([]);
  });

  // rollout-model/7.apply-0-applied, rollout-model/7.apply-0-already, rollout-model/5.twice
  it("exits 0, and exits 0 again without a change when repeated", async () => {
    const one = desk([NOTE]);
    expect((await one.apply()).exit).toBe(0);
    expect([(await one.apply()).exit, one.acted()]).toEqual([0, ["/etc/note"]]);
  });

  // host-state/8.add-role
  it("happens in the next reconcile after the role is added to the node's file", async () => {
    const one = desk([NOTE]);
    moveRole(one.world, "n1", "a");
    await one.world.reconcile();
    expect(one.acted()).toEqual([]);
    moveRole(one.world, "n1", "a");
    await one.world.reconcile();
    expect(one.acted()).toEqual(["/etc/note"]);
  });

  // rollout-model/7.apply-2-identity
  it("exits 2 and changes nothing when the machine id differs from the roster's", async () => {
    const one = desk([NOTE], { machine_id: "0".repeat(64) });
    const answer = await one.apply();
    expect([answer.exit, answer.document.outcomes]).toMatchObject([2, [{ outcome: "identity-mismatch" }]]);
    expect(one.acted()).toEqual([]);
  });
});
