import { expect, it } from "vitest";
import { runAudit } from "../../../../src/features/audit/audit.ts";
import { runApply } from "../../../../src/features/rollouts/apply/apply.ts";
import { runReconcile } from "../../../../src/features/rollouts/reconcile/reconcile.ts";
import type { CommandResult } from "../../../../src/output/result.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { WHOLE_FLEET } from "../../../../src/workspace/selectors.ts";
import { settled } from "../../../invariants/laws/search.ts";
import { fleetOf } from "../../../invariants/laws/world/declared.ts";
import { editRole } from "../../../invariants/laws/world/merges.ts";
import type { Doors, World } from "../../../invariants/laws/world/world.ts";

const PLAIN = { takeOverLock: false, mainRewritten: false, reason: null, budgetMs: null, holder: "ci", actor: "ci" };
const APPLY = { ...WHOLE_FLEET, dryRun: false, diff: false, allowUnmerged: false, reason: null };
const VERBS: Readonly<Record<string, (ports: Doors) => Promise<CommandResult>>> = {
  reconcile: (ports) => runReconcile({ ...ports, interrupted: () => false }, PLAIN),
  audit: (ports) => runAudit({ ...ports, recheck: { run: async () => ({ passed: true, message: "" }) } }, WHOLE_FLEET),
  apply: ({ repository, open, ...ports }) => runApply(repository, open, APPLY, { ...ports, actor: "o" }),
};

/** Runs a command while the nodes in `refusing` reject the SSH key. */
function run(world: World, verb: string, refusing: readonly string[], off: readonly string[] = []) {
  return world.ask((ports) => {
    const faults = [
      ...refusing.map((node) => ({ node, fault: "auth-failed" as const })),
      ...off.map((node) => ({ node, fault: "unreachable" as const })),
    ];
    const transport = new MemoryTransport(world.nodes, faults);
    return VERBS[verb]?.({ ...ports, open: (parallel) => ({ ...ports.open(parallel), transport }) }) as never;
  });
}

const knownOf = ({ observedState }: World) => [
  observedState.heartbeats,
  observedState.rollouts,
  observedState.states,
  observedState.reports,
];

it.each(Object.keys(VERBS))(
  "%s fails with ssh-key-refused and records nothing when no node accepts the key",
  async (verb) => {
    const world = await settled(fleetOf("n1 n2 n3 n4 n5 | a"));
    editRole(world, "a", "good");
    const before = knownOf(world);
    await expect(run(world, verb, [...world.nodes.keys()])).rejects.toMatchObject({ code: "ssh-key-refused" });
    expect(knownOf(world)).toEqual(before);
    // The lock must have been released.
    expect((await world.reconcile())?.exitCode).toBe(0);
  },
);

it.each(["reconcile", "audit"])(
  "%s records auth-failed and exits 4 when only one node rejects the SSH key",
  async (verb) => {
    const world = await settled(fleetOf("n1 n2 n3 n4 n5 | a"));
    editRole(world, "a", "good");
    expect((await run(world, verb, ["n1"]))?.exitCode).toBe(4);
    const silent = [...world.observedState.heartbeats].filter(([, { failing_since }]) => failing_since !== null);
    expect(silent).toEqual([["n1", expect.objectContaining({ outcome: "auth-failed" })]]);
  },
);

it("reconcile tries more nodes before blaming the SSH key when the first ones are unreachable", async () => {
  const world = await settled(fleetOf("n1 n2 n3 n4 n5 n6 | a"));
  editRole(world, "a", "good");
  await run(world, "reconcile", ["n1", "n2"], ["n3", "n4", "n5"]);
  expect(world.observedState.heartbeats.get("n1")).toMatchObject({ outcome: "auth-failed" });
});
