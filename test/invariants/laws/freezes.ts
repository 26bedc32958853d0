import { runFreeze, runUnfreeze } from "../../../src/features/rollouts/freeze/freeze.ts";
import type { Operation } from "./operations.ts";
import type { World } from "./world/world.ts";

export const FREEZE_OPERATIONS: readonly Operation[] = [
  { kind: "freezes", name: "freeze", run: async (world) => !world.isFrozen && (await freeze(world)) },
  { kind: "freezes", name: "unfreeze", run: async (world) => world.isFrozen && (await unfreeze(world)) },
];

export async function freeze(world: World, except: readonly string[] = []): Promise<boolean> {
  const { exitCode } = await runFreeze(world.operatorPorts(), { reason: "holidays", by: "o", until: null, except });
  world.isFrozen = exitCode === 0 && except.length === 0;
  return exitCode === 0;
}

export async function unfreeze(world: World): Promise<boolean> {
  const { exitCode } = await runUnfreeze(world.operatorPorts(), { reason: null, by: "o" });
  world.isFrozen = false;
  return exitCode === 0;
}

/** During a freeze, a node may only be put back in service, or finish a change that had reached it. */
export function changesDuringFreeze({ isFrozen, inProgress }: World, node: string, { steps }): string[] {
  const isChange = steps.some(({ role }) => !role.startsWith("drain in"));
  return isFrozen && isChange && !inProgress.has(node) ? [`${node} was changed during a freeze`] : [];
}
