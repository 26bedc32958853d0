import { isFinalOutcome, OUTCOMES } from "../../model/node/node-outcome.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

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
  /** A node whose rollout was canceled before it was reached counts as failed. One that did not answer stays open. */
  readonly result: "verified" | "failed" | "open";
}

type Planned = Omit<Attempt, "runId" | "at" | "result">;

/** Returns what the logs of a unit have tried, by generation. The attempts of one commit are in the order of their log. */
export function attemptsOf(rollouts: ObservedState["rollouts"], unit: string): readonly Attempt[] {
  const attempts = [...rollouts]
    .filter(([id]) => id.startsWith(`${unit}@`))
    .flatMap(([, events]) => attemptsIn(events));
  return attempts.sort((a, b) => a.generation - b.generation);
}

function attemptsIn(events: readonly RolloutEvent[]): readonly Attempt[] {
  const planned = new Map<string, Planned>();
  let waiting = new Set<string>();
  const found = new Map<string, Attempt>();
  const machines = new Map<string, string | undefined>();

  const note = (node: string, result: Attempt["result"], event: RolloutEvent): void => {
    const { run_id: runId, at } = event;
    const version = planned.get(node);
    if (version === undefined) return;

    // A version can still fail on a node after its wave, so the last event of a visit decides.
    found.set(`${node} ${runId} ${version.commit}`, { ...version, runId, at, result, machine: machines.get(node) });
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
  return created.targets
    .filter(({ action }) => action === "converge")
    .map(({ node, digest }) => ({
      node,
      commit,
      generation,
      unitDigest,
      digest,
      ...(moved.has(node) && { hasMoved: true as const }),
    }));
}
