import { type NodeOutcome, OUTCOMES } from "../../../model/node/node-outcome.ts";
import { EXIT } from "../../../output/result.ts";

/**
 * Returns the exit code of `apply`. It is "refused" only if every bad outcome is a refusal, and skipping all nodes
 * counts as a failure.
 */
export function applyExitCode(outcomes: readonly NodeOutcome[]): number {
  if (outcomes.length > 0 && outcomes.every(({ outcome }) => outcome === "skipped")) return EXIT.failed;
  const bad = outcomes.filter(({ outcome }) => !OUTCOMES[outcome].good);
  if (bad.length === 0) return EXIT.ok;
  return bad.every(({ outcome }) => REFUSALS.has(outcome)) ? EXIT.refused : EXIT.failed;
}

const REFUSALS = new Set(["foreign-fleet", "identity-mismatch", "duplicate-machine"]);
