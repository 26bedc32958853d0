import type { ClosedAddress } from "../../model/node/baseline.ts";
import { type CrashWatch, withoutOwnServices } from "../../model/node/crash-watch.ts";
import { STABLE_AFTER_MS } from "../../model/node/node-facts.ts";
import { runningInvocations } from "../../model/node/watched-processes.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { isDown, isRecovering } from "../../plan/isolation/faults.ts";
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
/** The pause between two readings of a service that has to stay up. */
const RECOVERY_PAUSE_MS = 5000;

type Filter = (entry: DriftEntry) => boolean;

export function findDamage(isolation: Isolation, after: ObservedNode, counts: Filter = () => true): Damage {
  return { after, broken: isolation.findBroken(after).filter(counts), closed: isolation.findClosedAddresses(after) };
}

/**
 * Reads the node until nothing is damaged or `health_timeout` has passed, because a false alarm would roll back a good
 * change. A service that comes back has to last for its `health_wait`, and one that has failed for good ends the wait. An
 * undamaged node is not contacted.
 */
export async function confirmDamage(
  isolation: Isolation,
  first: ObservedNode,
  run: RunContext,
  counts?: Filter,
  watchOf: (watch: CrashWatch) => CrashWatch = withoutOwnServices,
): Promise<Damage> {
  const { crashWatch, inheritedWait } = isolation.before.work;
  const known = inheritedWait?.known ?? runningInvocations(isolation.before.facts);
  const watching = crashWatch && { known, watch: watchOf(crashWatch) };
  const startedMs = run.clock.now().getTime();

  const readAfter = async (waitMs: number, { after }: Damage): Promise<Damage | null> => {
    const waited = await applySteps(withoutChanges(after), [], run, waitFor(waitMs, watching));
    if (waited.kind === "failure") return null;
    const { facts, startedAt, finishedAt } = waited.after;
    return findDamage(isolation, compareWithFacts(first.work, facts, startedAt, finishedAt), counts);
  };

  let damage = findDamage(isolation, first, counts);
  let waitedMs = 0;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
    const { after, broken, closed } = damage;
    if (after.facts.endedWait !== undefined && broken.some((entry) => isDown(entry, after.facts))) return damage;

    const rolesOf = (entries: readonly DriftEntry[]): Isolation["guarded"] =>
      isolation.guarded.filter((role) => entries.some((entry) => entry.role === role));
    const concerned = closed.length > 0 ? isolation.guarded : rolesOf(broken);
    const timeoutMs = Math.max(0, ...concerned.map(({ healthTimeoutMs }) => healthTimeoutMs ?? FIRST_PAUSE_MS));
    const leftMs = timeoutMs - Math.max(waitedMs, run.clock.now().getTime() - startedMs);
    if (leftMs <= 0) return awaitRecovery(damage, first, readAfter);

    const down = rolesOf(broken.filter((entry) => isDown(entry, after.facts)));
    const waitMs = Math.max(Math.min(pauseMs, leftMs), ...down.map(({ healthWaitMs }) => healthWaitMs));
    const next = await readAfter(waitMs, damage);
    if (next === null) return damage;

    damage = next;
    waitedMs += waitMs;
  }
}

/** A crash counts until the service is stable, which may take longer than `health_timeout`. Another crash ends the wait. */
async function awaitRecovery(
  found: Damage,
  first: ObservedNode,
  readAfter: (waitMs: number, last: Damage) => Promise<Damage | null>,
): Promise<Damage> {
  let damage = found;
  for (let waitedMs = 0; waitedMs <= STABLE_AFTER_MS; waitedMs += RECOVERY_PAUSE_MS) {
    const { after, broken, closed } = damage;
    const mayRecover = broken.every((entry) => isRecovering(entry, first.facts, after.facts));
    if (broken.length === 0 || closed.length > 0 || !mayRecover) return damage;
    const next = await readAfter(RECOVERY_PAUSE_MS, damage);
    if (next === null) return damage;
    damage = next;
  }
  return damage;
}
