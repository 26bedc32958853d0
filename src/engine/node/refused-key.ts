import type { Node } from "../../desired/desired-state.ts";
import { Trouble } from "../../kit/expected-error.ts";
import type { NodeOutcome, OutcomeCode } from "../../model/node/node-outcome.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** No key was shown to the node. */
const BEFORE_LOGIN: ReadonlySet<OutcomeCode> = new Set([
  ...(["unreachable", "timed-out", "host-key-unknown", "host-key-changed"] as const),
  ...(["unsupported-os", "skipped"] as const),
]);

/**
 * Ends the run where several nodes refuse its key and none accepts it: that is no news of nodes, and nothing of it is recorded. A node
 * that refuses it alone may have lost its authorized_keys.
 */
export function keyMustOpenSome(outcomes: readonly NodeOutcome[]): void {
  const shown = outcomes.filter(({ outcome }) => !BEFORE_LOGIN.has(outcome));
  const [first] = shown;
  if (first === undefined || shown.length < 2 || shown.some(({ outcome }) => outcome !== "auth-failed")) return;
  throw new Trouble(`${shown.length} nodes refuse the SSH key of this run, and none accepts it. ${first.message}`, {
    code: "ssh-key-refused",
    hint: "set ROLLCALL_SSH_KEY_FILE, or in a workflow the secret ROLLCALL_SSH_KEY, to the key that opens the nodes",
  });
}

/** So many refusals, and nobody who accepts it, are no chance. */
const ENOUGH = 10;

/** What became of the logins of a run that reads node after node: a refusal is held against the answers of others first. */
export class KeyTrial {
  readonly #outcomes = new Map<string, NodeOutcome>();
  #isOpen = false;

  /** `outcome`: null: it answered. */
  heard(node: string, outcome: NodeOutcome | null): void {
    if (outcome === null) this.#isOpen = true;
    else this.#outcomes.set(node, outcome);
  }

  /** Whom to read as well, before a refusal counts as a node's. */
  others(
    nodes: ReadonlyMap<string, Node>,
    { heartbeats }: Pick<ObservedState, "heartbeats">,
    max: number,
  ): readonly string[] {
    const outcomes = [...this.#outcomes.values()];
    const refusals = outcomes.filter(({ outcome }) => outcome === "auth-failed").length;
    if (this.#isOpen || refusals === 0) return [];
    // Who did not answer the last time will hardly tell.
    const isUnreachable = (name: string) => (heartbeats.get(name)?.failing_since ?? null) !== null;
    const left = [...nodes.values()].filter(
      ({ name, down }) => down === null && !this.#outcomes.has(name) && !isUnreachable(name),
    );
    if (left.length > 0 && refusals < ENOUGH) return left.slice(0, max).map(({ name }) => name);
    keyMustOpenSome(outcomes);
    return [];
  }
}
