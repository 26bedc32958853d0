import { compareText } from "../../kit/compare-text.ts";
import { sha256Hex } from "../../kit/digest.ts";
import type { RolloutEvent, RolloutEventBody } from "../../model/observed/rollout-event.ts";
import type { Unit } from "../../units/contract.ts";
import type { Witness } from "./witness.ts";

// A check that fails before a change does not count. So the rollout records those that do, because its own change may be
// why they fail at the start of the next run.

export type WitnessesEvent = Extract<RolloutEventBody, { event: "witnesses" }>;

function hashOf({ unit, id }: Witness): string {
  return sha256Hex(`${unit} ${id}`).slice(0, 8);
}

export function witnessesEvent({ spec }: Unit, witnesses: readonly Witness[], haveFailed: boolean): WitnessesEvent {
  const byNode = [...Map.groupBy(witnesses, ({ node }) => node)];
  const checks = Object.fromEntries(byNode.map(([node, own]) => [node, own.map(hashOf).sort()]));
  return { event: "witnesses", spec, checks, have_failed: haveFailed };
}

/** Returns the checks that the rollout last recorded, unless its nodes have been given other values since. */
export function lastWitnessesEvent(log: readonly RolloutEvent[], { spec }: Unit): WitnessesEvent | undefined {
  const last = log.findLast((event) => event.event === "witnesses");
  return last?.spec === spec ? last : undefined;
}

/** Returns the checks that counted in a run's waves of a unit, in whichever of its rollouts those were. */
export function listWitnessesEventsOfRun(
  rollouts: ReadonlyMap<string, readonly RolloutEvent[]>,
  { id }: Unit,
  runId: string,
): readonly WitnessesEvent[] {
  return [...rollouts].flatMap(([rollout, log]) => {
    const own = rollout.startsWith(`${id}@`) ? log.filter(({ run_id }) => run_id === runId) : [];
    if (!own.some(({ event }) => event === "wave-started")) return [];

    // A run does not repeat a list that an earlier one has recorded.
    const lastSeq = own.at(-1)?.seq ?? 0;
    return log.filter((event) => event.event === "witnesses").findLast(({ seq }) => seq <= lastSeq) ?? [];
  });
}

export function isRecordedIn({ checks }: WitnessesEvent, witness: Witness): boolean {
  return Object.hasOwn(checks, witness.node) && checks[witness.node]?.includes(hashOf(witness)) === true;
}

/**
 * Returns whether `rollout start --reason` has let the rollout break this check. That lasts until it is complete, or its
 * nodes are given other values.
 */
export function isWaived(log: readonly RolloutEvent[], { spec }: Unit, witness: Witness): boolean {
  const hash = hashOf(witness);
  let hasFailed = false;
  let isAccepted = false;

  for (const event of log) {
    if (event.event === "witnesses")
      hasFailed = event.spec === spec && event.have_failed && Object.values(event.checks).flat().includes(hash);
    if (event.event === "start-requested" && event.reason !== null) isAccepted ||= hasFailed;
    if (event.event === "completed") isAccepted = false;
  }
  return isAccepted;
}

/** What the changes of a unit have left behind that broke a check and stayed, in any of its versions. */
export interface LeftBroken {
  /** The checks that no later wave has seen passing. */
  readonly checks: readonly Witness[];
  /** The nodes that those runs have changed. */
  readonly nodes: ReadonlySet<string>;
}

export function findLeftBroken(
  rollouts: ReadonlyMap<string, readonly RolloutEvent[]>,
  { id }: Unit,
  witnesses: readonly Witness[],
): LeftBroken {
  const events = [...rollouts].flatMap(([rollout, log]) => (rollout.startsWith(`${id}@`) ? log : []));
  const hasStayed = (event: RolloutEvent): boolean =>
    event.event === "node-failed" && event.outcome === "not-converged" && event.cause?.kind === "witness";
  const runs = new Set(events.filter(hasStayed).map(({ run_id }) => run_id));
  if (runs.size === 0) return { checks: [], nodes: new Set() };

  const lists = events.filter((event) => event.event === "witnesses").toSorted((a, b) => compareText(a.at, b.at));
  const checks = witnesses.filter((witness) => {
    const last = lists.findLast((event) => isRecordedIn(event, witness));
    return last?.have_failed === true && runs.has(last.run_id);
  });
  const started = events.filter((event) => event.event === "node-started").filter(({ run_id }) => runs.has(run_id));
  return { checks, nodes: new Set(started.map(({ node }) => node)) };
}
