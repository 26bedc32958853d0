import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import type { Paint } from "../../output/text/colour.ts";

/** The human-readable label of each unit status. */
export const STATUS_LABELS: Readonly<Record<UnitStatusCode, string>> = {
  applied: "applied",
  observed: "only observed",
  "no-targets": "no targets left",
  scheduled: "scheduled",
  claimed: "claimed",
  due: "due",
  "out-of-hours": "outside its time window",
  waiting: "waiting",
  "by-hand": "needs a person",
  staged: "between stages",
  paused: "paused",
  canceled: "canceled",
  "rolled-back": "rolled back",
  failed: "failed",
  drift: "changed on the node",
  silent: "no answer",
  down: "marked down",
  unsupported: "unsupported system",
  "not-qualified": "does not qualify",
};

export function statusColour(standing: UnitStatusCode, paint: Paint): Paint["bold"] {
  if (standing === "applied") return paint.green;
  if (standing === "failed") return paint.red;
  return ["observed", "no-targets", "scheduled"].includes(standing) ? paint.dim : paint.yellow;
}

export const UNKNOWN_RESULT = "result unknown";

interface LabeledStatus {
  readonly standing: UnitStatusCode;
  readonly awaitsData?: boolean | undefined;
  readonly isUnknown?: boolean | undefined;
}

/** A unit that waits for data or for a result counts as failed, so that a person is told, but nothing need have gone wrong. */
export function labelStatus({ standing, awaitsData, isUnknown }: LabeledStatus): string {
  if (standing === "failed" && isUnknown) return UNKNOWN_RESULT;
  return standing === "failed" && awaitsData ? "waiting for data" : STATUS_LABELS[standing];
}
