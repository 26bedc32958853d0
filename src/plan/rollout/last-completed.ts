import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";

export interface CompletedRollout {
  readonly digest: string;
  readonly generation: number;
  readonly commit: string;
  /** RFC 3339. */
  readonly at: string;
  /** It asked the same of nodes as `current` does. */
  readonly isSame: boolean;
}

type Created = Extract<RolloutEvent, { event: "created" }>;

/**
 * The newest completed rollout of a unit that had another digest than `current`, and, where `current` itself was rolled out,
 * came before it: where `revert` of a unit goes back to (DESIGN §3.1). One that asked for the same counts only where there is no
 * other. null: the record knows of none.
 */
export function lastCompletedBefore(
  rollouts: ReadonlyMap<string, readonly RolloutEvent[]>,
  unit: string,
  current: string | null,
): CompletedRollout | null {
  const isOwn = (one: RolloutEvent) => one.event === "created" && one.unit === unit;
  const own = [...rollouts.values()].filter((events) => events.some(isOwn));
  const created = own.flat().filter((one): one is Created => one.event === "created" && one.digest === current);
  const limit = Math.min(...created.map(({ generation }) => generation));
  const asked = new Map(created.flatMap(({ targets }) => targets.map(({ node, digest }) => [node, digest])));
  const completed = own.flatMap((events) => completedRound(events, asked) ?? []);
  const before = completed.filter(({ digest, generation }) => digest !== current && generation <= limit);
  before.sort((a, b) => b.generation - a.generation || (a.at < b.at ? 1 : -1));
  return before.find(({ isSame }) => !isSame) ?? before[0] ?? null;
}

/** Whether all nodes that were to have this very version once had it. */
export function wasCompleted(
  rollouts: ReadonlyMap<string, readonly RolloutEvent[]>,
  unit: string,
  digest: string,
): boolean {
  return completedRound(rollouts.get(rolloutId(unit, digest)) ?? [], new Map()) !== null;
}

/** The first time that all nodes had it, and only what was merged. */
function completedRound(events: readonly RolloutEvent[], asked: ReadonlyMap<string, string>): CompletedRollout | null {
  let begin: Created | null = null;
  for (const event of events) {
    if (event.event === "created") begin = event;
    if (event.event !== "completed" || begin === null || begin.commit === null) continue;
    const { digest, generation, commit, targets } = begin;
    // To be released everywhere is no state to go back to.
    if (!targets.some(({ action }) => action === "converge")) continue;
    const shared = targets.filter(({ node }) => asked.has(node));
    const isSame = shared.length > 0 && shared.every((target) => target.digest === asked.get(target.node));
    return { digest, generation, commit, at: event.at, isSame };
  }
  return null;
}
