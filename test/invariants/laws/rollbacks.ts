import { runRollbackCommand } from "../../../src/features/rollback/rollback.ts";
import { rollbacksByUnit } from "../../../src/plan/rollback/rollback-log.ts";
import type { Operation } from "./operations.ts";
import type { Declared } from "./world/declared.ts";
import { historyOf } from "./world/repository.ts";
import type { World } from "./world/world.ts";

const ORDER = {
  units: ["role:a"],
  reason: "wrong",
  to: null,
  stage: null,
  without: [],
  allowsIrreversible: true,
  dryRun: false,
};

const lastRequest = (world: World) => rollbacksByUnit(world.observedState).get("role:a")?.[0];

/** Rolls back the role a, and returns whether that was recorded. */
export async function rollBack(world: World, death = null, order = {}): Promise<boolean> {
  const { text } = world.declared.roles.a ?? {};
  const isReleased = [...world.nodes.keys()].some((node) => world.text(node, "a") === text);
  const before = lastRequest(world);
  const options = { ...ORDER, ...order, actor: "o", holder: "o" };
  const earlier = world.rolledBack;
  world.rolledBack = earlier ?? "an earlier version";
  await world.ask(
    (ports) => runRollbackCommand({ ...ports, history: historyOf(world.history), interrupted: () => false }, options),
    death,
  );
  const isRecorded = lastRequest(world)?.request.number !== before?.request.number;
  if (!isRecorded) world.rolledBack = earlier;
  else if (isReleased && before === undefined) world.rolledBack = text;
  return isRecorded;
}

export function rollbackOperations({ nodes }: Declared): readonly Operation[] {
  const last = Object.keys(nodes).at(-1);
  const deaths = [0, 1].flatMap((nth) => ["begin", "end"].map((at) => ({ node: "n1", nth, at, orphan: "dies" })));
  return [
    { kind: "rollbacks", name: "roll back a", run: (world) => rollBack(world) },
    ...deaths.map((death) => ({
      kind: "killed-rollbacks",
      name: `roll back a killed at the ${death.at} of request ${death.nth}`,
      run: (world) => rollBack(world, death),
    })),
    {
      kind: "rollbacks",
      name: "roll back a during a run",
      run: async (world) => {
        let isRecorded = false;
        world.meanwhile.set(last, async () => {
          isRecorded = await rollBack(world);
        });
        await world.reconcile();
        return isRecorded;
      },
    },
  ];
}

/** Checks after an undisturbed run that no node has the version which was rolled back and which main still declares. */
export function survivingReleases(world: World): string[] {
  const { rolledBack, declared, nodes, off } = world;
  if (rolledBack !== declared.roles.a?.text || off.size > 0) return [];
  return [...nodes.keys()].flatMap((node) =>
    world.text(node, "a") === rolledBack ? `${node} has ${rolledBack}, which was rolled back` : [],
  );
}

export function rollbackKey(world: World): unknown {
  const last = lastRequest(world);
  return last && [world.rolledBack, last.endedBy, last.request.pins.map(({ from, to }) => [from?.digest, to.digest])];
}
