import type { ClosedAddress } from "../../model/node/baseline.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { isDown } from "../../plan/isolation/faults.ts";
import { compareWithFacts, type ObservedNode, withoutChanges } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps } from "../visit/converge-node.ts";
import { waitFor } from "../visit/waits.ts";
import type { Isolation } from "./isolation.ts";

/** What worked before a visit, and does not in this observation. */
export interface Damage {
  readonly after: ObservedNode;
  readonly broken: readonly DriftEntry[];
  readonly closed: readonly ClosedAddress[];
}

/** The pause between two readings doubles up to the maximum. */
const FIRST_PAUSE_MS = 1000;
const MAX_PAUSE_MS = 10_000;

type Filter = (entry: DriftEntry) => boolean;

export function findDamage(isolation: Isolation, after: ObservedNode, counts: Filter = () => true): Damage {
  return { after, broken: isolation.findBroken(after).filter(counts), closed: isolation.findClosedAddresses(after) };
}

/**
 * Reads the node until nothing is damaged or `health_timeout` has passed, because a false alarm would roll back a good
 * change. A service that comes back has to last for its `health_wait`. An undamaged node is not contacted.
 */
export async function confirmDamage(
  isolation: Isolation,
  first: ObservedNode,
  run: RunContext,
  counts?: Filter,
): Promise<Damage> {
  const startedMs = run.clock.now().getTime();
  let damage = findDamage(isolation, first, counts);
  let waitedMs = 0;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
    const { after, broken, closed } = damage;
    const rolesOf = (entries: readonly DriftEntry[]): Isolation["guarded"] =>
      isolation.guarded.filter((role) => entries.some((entry) => entry.role === role));
    const concerned = closed.length > 0 ? isolation.guarded : rolesOf(broken);
    const timeoutMs = Math.max(0, ...concerned.map(({ healthTimeoutMs }) => healthTimeoutMs ?? FIRST_PAUSE_MS));
    const leftMs = timeoutMs - Math.max(waitedMs, run.clock.now().getTime() - startedMs);
    if (leftMs <= 0) return damage;
    const down = rolesOf(broken.filter((entry) => isDown(entry, after.facts)));
    const waitMs = Math.max(Math.min(pauseMs, leftMs), ...down.map(({ healthWaitMs }) => healthWaitMs));
    const waited = await applySteps(withoutChanges(after), [], run, waitFor(waitMs));
    if (waited.kind === "failure") return damage;
    const { facts, startedAt, finishedAt } = waited.after;
    damage = findDamage(isolation, compareWithFacts(first.work, facts, startedAt, finishedAt), counts);
    waitedMs += waitMs;
  }
}
