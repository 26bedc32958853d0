import type { Baseline } from "../model/node/baseline.ts";
import type { MemoryNode } from "./memory-node.ts";

/** Simulates `rc_store_baseline`. A simulated node has no listening addresses, and no containers outside its stacks. */
export function storeBaseline(node: MemoryNode, { name, id, notes }: Baseline): void {
  const now = [...node.runtime].flatMap(([key, { subState }]) => (subState === "running" ? key : []));
  const stored = node.baselines.get(name);
  node.baselines.set(name, { id, notes, running: stored?.id === id ? stored.running : now });
}

export function listStoppedUnits({ baselines, runtime }: MemoryNode, name: string): readonly string[] {
  return (baselines.get(name)?.running ?? []).filter((key) => {
    const state = runtime.get(key)?.activeState ?? "inactive";
    return state === "inactive" || state === "failed";
  });
}
