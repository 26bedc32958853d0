import { isFinalOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import { decodeFailureCause } from "../../model/observed/failure-cause.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { wasRolledBack } from "../rollout/rolled-back-visits.ts";

/** How many verified releases of a stage are listed, and can be returned to. */
export const MAX_RELEASES = 10;

/** One try to bring a merged version of a unit to one node. */
export interface Attempt {
  /** The name that the node had at the time. */
  readonly node: string;
  readonly commit: string;
  readonly generation: number;
  readonly unitDigest: string;
  readonly digest: string;
  readonly runId: string;
  /** For display only, because the clocks of controllers differ. */
  readonly at: string;
  /** The start of the id of the machine that answered, if it is known. */
  readonly machine?: string | undefined;
  /** Set if the node had changed its stage since the commit. */
  readonly hasMoved?: true;
  /** Set if it failed and may have converted data, so that no rollback of a later attempt has taken it back. */
  readonly hasStayed?: true;
  /** A node whose rollout was canceled before it was reached counts as failed. One that did not answer stays open. */
  readonly result: "verified" | "failed" | "open";
}

type Planned = Omit<Attempt, "runId" | "at" | "result">;

/** Returns what the logs of a unit have tried, by generation. The attempts of one commit are in the order of their log. */
export function attemptsOf(rollouts: ObservedState["rollouts"], unit: string): readonly Attempt[] {
  const attempts = [...rollouts].flatMap(([id, events]) => (id.startsWith(`${unit}@`) ? attemptsIn(events) : []));
  return attempts.sort((a, b) => a.generation - b.generation);
}

/** Returns the latest of the changes that have failed and stayed on a node since its last success. */
export function findStayedAttempt(
  { result, failures }: Marker,
  names: readonly string[],
  all: Iterable<Attempt>,
): Attempt | undefined {
  if (result === "converged" || failures === 0) return undefined;
  const failed = [...all].filter((one) => names.includes(one.node) && one.result === "failed");
  const recent = [...new Set(failed.toReversed().map(({ digest }) => digest))].slice(0, failures);
  return failed.findLast((one) => one.hasStayed && recent.includes(one.digest));
}

/** Returns whether the marker's failure came after another one that has stayed, and may have converted the data. */
export function followsStayedAttempt(
  node: string,
  marker: Marker | undefined,
  { rollouts }: ObservedState,
  aliases: readonly string[] = [],
): boolean {
  if (marker === undefined || marker.failures < 2) return false;
  return findStayedAttempt(marker, [node, ...aliases], attemptsOf(rollouts, marker.unit)) !== undefined;
}

/** A rollback returns only to what ran before its visit, which need not be the verified version. */
export function isBackAtProof(
  node: string,
  marker: Marker,
  observedState: ObservedState,
  aliases: readonly string[] = [],
): boolean {
  return wasRolledBack(node, marker, observedState) && !followsStayedAttempt(node, marker, observedState, aliases);
}

function attemptsIn(events: readonly RolloutEvent[]): readonly Attempt[] {
  const planned = new Map<string, Planned>();
  let waiting = new Set<string>();
  const found = new Map<string, Attempt>();
  const machines = new Map<string, string | undefined>();
  const note = (node: string, result: Attempt["result"], event: RolloutEvent): void => {
    const [{ run_id: runId, at }, version] = [event, planned.get(node)];
    // A version can still fail on a node after its wave, so the last event of a visit decides.
    if (version !== undefined)
      found.set(`${node} ${runId} ${version.commit}`, {
        ...version,
        runId,
        at,
        result,
        machine: machines.get(node),
        ...(hasStayed(event) && { hasStayed: true }),
      });
  };
  for (const event of events) {
    if (event.event === "created") {
      const targets = plannedTargets(event);
      for (const { node } of event.targets) planned.delete(node);
      for (const target of targets) planned.set(target.node, target);
      waiting = new Set(targets.map(({ node }) => node));
    }
    if (event.event === "node-started") machines.set(event.node, event.machine ?? undefined);
    const { nodes, result } = meaningOf(event, waiting);
    for (const node of nodes) note(node, result, event);
    if (event.event === "node-succeeded") waiting.delete(event.node);
  }
  return [...found.values()];
}

function hasStayed(event: RolloutEvent): boolean {
  if (event.event !== "node-failed") return false;
  const { hasOpened = false, isForwardOnly = false } = decodeFailureCause(event.outcome, event.message);
  return hasOpened || (isForwardOnly && event.outcome !== "failed-rollback");
}

/** Returns the nodes that an event speaks of, and what it says about them. `waiting` have not succeeded yet. */
function meaningOf(
  event: RolloutEvent,
  waiting: ReadonlySet<string>,
): { readonly nodes: readonly string[]; readonly result: Attempt["result"] } {
  switch (event.event) {
    case "node-started":
      return { nodes: [event.node], result: "open" };
    case "node-succeeded":
      return { nodes: [event.node], result: "verified" };
    case "node-failed":
      return {
        nodes: isFinalOutcome(event.outcome) && !OUTCOMES[event.outcome].good ? [event.node] : [],
        result: "failed",
      };
    case "completed":
      return { nodes: [...waiting], result: "verified" };
    case "signal":
      return { nodes: event.signal === "cancel" ? [...waiting] : [], result: "failed" };
    default:
      return { nodes: [], result: "open" };
  }
}

function plannedTargets(created: Extract<RolloutEvent, { event: "created" }>): readonly Planned[] {
  const { commit, generation, digest: unitDigest } = created;
  if (commit === null) return [];
  const moved = new Set(created.moved);
  return created.targets.flatMap(({ node, action, digest }) =>
    action === "converge"
      ? { node, commit, generation, unitDigest, digest, ...(moved.has(node) && { hasMoved: true as const }) }
      : [],
  );
}
