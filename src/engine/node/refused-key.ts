import type { Node } from "../../desired/desired-state.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import type { NodeOutcome, OutcomeCode } from "../../model/node/node-outcome.ts";
import type { ObservedState } from "../../observed/observed-state.ts";

/** Outcomes that occur before the SSH key is offered to the node. */
const BEFORE_LOGIN: ReadonlySet<OutcomeCode> = new Set([
  ...(["unreachable", "timed-out", "host-key-unknown", "host-key-changed"] as const),
  ...(["unsupported-os", "skipped"] as const),
]);

/**
 * Aborts the run if several nodes reject its SSH key and none accepts it. The key is then at fault, so nothing is
 * recorded about the nodes. A single rejection may just mean that the node lost its authorized_keys.
 */
export function assertSshKeyAccepted(outcomes: readonly NodeOutcome[]): void {
  const shown = outcomes.filter(({ outcome }) => !BEFORE_LOGIN.has(outcome));
  const [first] = shown;
  if (first === undefined || shown.length < 2 || shown.some(({ outcome }) => outcome !== "auth-failed")) return;

  throw new ExpectedError(
    `${shown.length} nodes refuse the SSH key of this run, and none accepts it. ${first.message}`,
    {
      code: "ssh-key-refused",
      hint: "set ROLLCALL_SSH_KEY_FILE, or in a workflow the secret ROLLCALL_SSH_KEY, to the SSH private key for the nodes",
    },
  );
}

/** The number of rejections, with no successful login, that proves the SSH key is wrong. */
const MAX_REFUSALS = 10;

/** Tracks login results during a run, to tell a wrong SSH key apart from a problem with one node. */
export class LoginTracker {
  readonly #outcomes = new Map<string, NodeOutcome>();
  #hasLoggedIn = false;

  /** Records a login result. `outcome` is null if the login succeeded. */
  heard(node: string, outcome: NodeOutcome | null): void {
    if (outcome === null) this.#hasLoggedIn = true;
    else this.#outcomes.set(node, outcome);
  }

  /** Returns more nodes to try before a rejected login is blamed on the node. Throws if the key is evidently wrong. */
  others(
    nodes: ReadonlyMap<string, Node>,
    { heartbeats }: Pick<ObservedState, "heartbeats">,
    max: number,
  ): readonly string[] {
    const outcomes = [...this.#outcomes.values()];
    const refusals = outcomes.filter(({ outcome }) => outcome === "auth-failed").length;
    if (this.#hasLoggedIn || refusals === 0) return [];

    // A node that was unreachable last time is unlikely to help test the key.
    const isUnreachable = (name: string) => (heartbeats.get(name)?.failing_since ?? null) !== null;
    const left = [...nodes.values()].filter(
      ({ name, down }) => down === null && !this.#outcomes.has(name) && !isUnreachable(name),
    );
    if (left.length > 0 && refusals < MAX_REFUSALS) return left.slice(0, max).map(({ name }) => name);

    assertSshKeyAccepted(outcomes);
    return [];
  }
}
