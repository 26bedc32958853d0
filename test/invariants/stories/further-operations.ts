import { runCheck } from "../../../src/features/audit/check.ts";
import { runBoard } from "../../../src/features/board/board.ts";
import { runPlan } from "../../../src/features/plans/plan.ts";
import { runApply } from "../../../src/features/rollouts/apply/apply.ts";
import { runRolloutStatus } from "../../../src/features/rollouts/status/rollout-read.ts";
import { MemoryRefs } from "../../../src/simulation/adapters/observed/memory-refs.ts";
import { memorySimulator } from "../../../src/simulation/adapters/simulator.ts";
import { advanceTime } from "../../../src/simulation/passing-time.ts";
import { WHOLE_FLEET } from "../../../src/workspace/selectors.ts";
import type { Operation } from "../laws/operations.ts";
import { unitOf } from "../laws/world/declared.ts";
import { editNode, renameNode } from "../laws/world/merges.ts";
import type { World } from "../laws/world/world.ts";

/** Operations that only stories use, in addition to those of the invariant search. */
const FURTHER: readonly (readonly [RegExp, (world: World, nodes: readonly string[]) => Promise<unknown> | unknown])[] =
  [
    [
      /^apply a branch without (\w+) on (\w+)$/,
      (world, [left = "", node = ""]) => {
        const nodes = Object.fromEntries(Object.entries(world.declared.nodes).filter(([name]) => name !== left));
        return world.applyUnmerged(node, { ...world.declared, nodes });
      },
    ],
    [/^apply$/, (world) => world.apply([])],
    [/^apply (\w+) alone$/, (world, [unit = ""]) => applied(world, { unit: unitOf(world.declared, unit) })],
    [/^apply((?: \w+)+)$/, (world, nodes) => world.apply(nodes)],
    [/^rename (\w+) to (\w+)$/, (world, [one = "", other = ""]) => renameNode(world, one, other)],
    [/^take back the rename of (\w+) to (\w+)$/, (world, [one = "", other = ""]) => renameNode(world, other, one, [])],
    [/^readdress (\w+)$/, (world, [node = ""]) => editNode(world, node, { address: `192.0.2.${++world.count + 100}` })],
    [/^retry (\w+) on (\w+)$/, (world, [unit = "", node = ""]) => world.signal("retry", unit, [node])],
    [/^dry run$/, (world) => applied(world, { dryRun: true })],
    [
      /^reconcile within (\d+) minutes$/,
      (world, [minutes]) => world.reconcile(null, { budgetMs: Number(minutes) * 60_000 }),
    ],
    [
      /^reconcile with the lock taken over$/,
      (world) => world.reconcile(null, { takeOverLock: true, reason: "it is dead" }),
    ],
    [
      /^(\d+) minutes pass$/,
      (world, [minutes]) => {
        world.nowMs += Number(minutes) * 60_000;
      },
    ],
    [
      /^interrupt$/,
      (world) => {
        world.isInterrupted = true;
      },
    ],
    [
      /^refuse push (\d+) and later$/,
      (world, [push]) => {
        world.refusedFrom = Number(push);
      },
    ],
    [/^board$/, (world) => world.ask((ports) => runBoard(ports, { unit: null, markdown: false, page: null }))],
    [/^check$/, (world) => world.ask((ports) => runCheck(ports, { ...WHOLE_FLEET, diff: false }))],
    [
      /^status of (\w+)$/,
      (world, [unit = ""]) => world.ask((ports) => runRolloutStatus(ports, unitOf(world.declared, unit))),
    ],
    [
      /^plan$/,
      (world) =>
        world.ask((ports) =>
          runPlan(
            {
              ...ports,
              history: { commit: async () => undefined },
              signatures: null,
              simulator: memorySimulator,
              open: null,
            },
            { base: null, scheduleMs: null },
            { diff: false },
          ),
        ),
    ],
    // A full disk makes every unit's writes fail.
    [
      /^fill the disk of((?: \w+)+)$/,
      (world, nodes) => world.onMachines(nodes, ({ readOnly }) => readOnly.add("/srv")),
    ],
    [/^empty the disk of((?: \w+)+)$/, (world, nodes) => world.onMachines(nodes, ({ readOnly }) => readOnly.clear())],
    [
      /^the service of (\w+) lives for (\d+) hours$/,
      (world, [node = "", hours]) =>
        world.onMachines([node], ({ crashing }) =>
          crashing.set("app.service", { afterMs: Number(hours) * 3_600_000, says: "no config" }),
        ),
    ],
    [
      /^an hour passes on((?: \w+)+)$/,
      (world, nodes) => world.onMachines(nodes, (machine) => advanceTime(machine, 3_600_000)),
    ],
    [/^(\w+) is the machine of (\w+)$/, (world, [one = "", other = ""]) => world.answerAs(one, other)],
    [/^forget the record$/, ({ refs }) => Object.assign(refs, new MemoryRefs())],
  ];

function applied(world: World, more: Partial<Parameters<typeof runApply>[2]>) {
  const options = { ...WHOLE_FLEET, dryRun: false, diff: false, allowUnmerged: false, reason: null, ...more };
  return world.ask(({ repository, open, store, signatures }) =>
    runApply(repository, open, options, { store, signatures, actor: "o" }),
  );
}

export function furtherOperation(name: string): Pick<Operation, "run"> | undefined {
  for (const [pattern, run] of FURTHER) {
    const words = (pattern.exec(name) ?? []).slice(1).flatMap((part) => part.trim().split(" "));
    if (pattern.test(name)) return { run: async (world) => (await run(world, words)) !== null };
  }
  return undefined;
}
