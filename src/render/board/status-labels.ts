import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import type { Paint } from "../text/colour.ts";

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

/** A unit that waits for data counts as failed, so that a person is told, but nothing has gone wrong. */
export function labelStatus(standing: UnitStatusCode, awaitsData = false): string {
  return standing === "failed" && awaitsData ? "waiting for data" : STATUS_LABELS[standing];
}
