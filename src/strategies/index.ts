import type { StrategyName } from "../model/observed/rollout-event.ts";
import { allAtOnce } from "./all-at-once.ts";
import { canaryFirst } from "./canary-first.ts";
import type { Strategy } from "./contract.ts";
import { rolling } from "./rolling.ts";
import { safe } from "./safe.ts";
import { waves } from "./waves.ts";

/** The catalogue of strategies. `.github/CONTRIBUTING.md` has the steps for a new one. */
const BY_NAME = { waves, safe, rolling, canary: canaryFirst, all_at_once: allAtOnce } as const satisfies Record<
  StrategyName,
  Strategy
>;

export const STRATEGIES: readonly Strategy[] = Object.values(BY_NAME);

export function strategy(name: StrategyName): Strategy {
  return BY_NAME[name];
}
