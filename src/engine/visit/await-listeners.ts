import { withCause } from "../../model/node/failure-cause.ts";
import { isReturningRole } from "../../units/unit-predicates.ts";
import { listSilencedServices, type SilencedService } from "../node/closed-ports.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { waitAndJudge } from "./judge-again.ts";
import { isUnfinishedAttempt } from "./markers.ts";
import type { StartedVisit } from "./side-effects.ts";
import { waitFor } from "./waits.ts";

/** The pause between two readings doubles up to the maximum. */
const FIRST_PAUSE_MS = 1000;
const MAX_PAUSE_MS = 5000;

/** Fails an otherwise good change if a service has stopped listening, and has not begun again within `health_timeout`. */
export async function awaitListeners(changed: ConvergeResult, visit: StartedVisit): Promise<ConvergeResult> {
  const { unit, target, attempt, before } = visit;
  if (attempt.acceptsSilence || isReturningRole(unit)) return changed;

  // An unfinished attempt at this change may be why a service was silent before the visit.
  const earlier = isUnfinishedAttempt(attempt.earlier, target.digest) ? null : before.facts;
  const findSilenced = ({ outcome, after }: ConvergeResult): readonly SilencedService[] =>
    outcome.outcome === "converged" && after !== null ? listSilencedServices(after, earlier) : [];

  let ended = changed;
  let waitedMs = 0;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
    const silenced = findSilenced(ended);
    if (silenced.length === 0) return ended;

    const timeoutMs = Math.max(...silenced.map((service) => service.timeoutMs));
    const { healthWait } = waitFor(Math.min(pauseMs, timeoutMs - waitedMs));
    if (healthWait === undefined || healthWait.ms <= 0) return withSilence(ended, silenced, timeoutMs);

    ended = await waitAndJudge(ended, healthWait, visit);
    waitedMs += healthWait.ms;
  }
}

function withSilence(ended: ConvergeResult, silenced: readonly SilencedService[], timeoutMs: number): ConvergeResult {
  const what = silenced.map(({ message }) => message).join("; ");
  const message = `${what}; rollcall waited for its health_timeout of ${timeoutMs / 1000}s`;
  const failure = { node: ended.outcome.node, outcome: "not-converged", message } as const;
  return { ...ended, outcome: withCause(failure, { kind: "not-listening" }) };
}
