import type { Standing } from "../../model/document/unit-standing.ts";
import type { Paint } from "../text/colour.ts";

/** What each standing is called, wherever it is told. */
export const STANDING_WORDS: Readonly<Record<Standing, string>> = {
  applied: "applied",
  observed: "only observed",
  "no-targets": "no targets left",
  claimed: "claimed",
  due: "due",
  "out-of-hours": "outside rollout.hours",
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

export function standingColour(standing: Standing, paint: Paint): Paint["bold"] {
  if (standing === "applied") return paint.green;
  if (standing === "failed") return paint.red;
  return standing === "observed" || standing === "no-targets" ? paint.dim : paint.yellow;
}
