import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import { EXIT } from "../../../output/result.ts";
import type { ReconciledUnit } from "../../../plan/fleet/unit-after.ts";
import type { OpenLeftover } from "../../../plan/leftovers/open-leftovers.ts";

type Statuses = ReadonlySet<ReconciledUnit["standing"]>;

const UNFINISHED: Statuses = new Set(["due", "waiting", "by-hand", "paused", "canceled", "rolled-back", "failed"]);

/** A unit with one of these statuses fails the run if no node has it, however well other units did. */
const NOT_REACHED: Statuses = new Set(["silent", "down", "unsupported", "not-qualified"]);

/** A machine answered, but it is not the declared node or belongs to another fleet. That is a failure, not an outage. */
const WRONG_MACHINE = new Set(["foreign-fleet", "identity-mismatch", "duplicate-machine", "host-key-changed"]);

/**
 * Returns 0 if everything that is due is applied, 4 if only unreachable nodes are missing, and 1 otherwise. A run that applied nothing
 * anywhere fails even if unreachable nodes are the only cause.
 */
export function reconcileExitCode(result: ReconcileResult & { readonly leftovers?: readonly OpenLeftover[] }): number {
  const { stopped, units, silent, outcomes, repairs, witnesses, leftovers = [] } = result;
  if (witnesses.some(({ result, after }) => result !== "cured" && after.length > 0)) return EXIT.failed;
  if (leftovers.length > 0) return EXIT.failed;
  if (stopped !== null || units.some(({ standing }) => UNFINISHED.has(standing))) return EXIT.failed;
  if (units.some(({ stranded = [] }) => stranded.length > 0)) return EXIT.failed;
  // A new machine that cannot get its stage's version shows no failure on the board, where it only waits.
  if (repairs.some(({ outcome }) => outcome === "not-converged")) return EXIT.failed;
  if (outcomes.some(({ outcome }) => WRONG_MACHINE.has(outcome))) return EXIT.failed;
  if (units.some(({ standing, applied }) => NOT_REACHED.has(standing) && applied === 0)) return EXIT.failed;
  if (silent.length === 0 && !units.some(({ standing }) => standing === "silent")) return EXIT.ok;
  return units.some(({ applied }) => applied > 0) ? EXIT.notObserved : EXIT.failed;
}
