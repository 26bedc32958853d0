import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import type { PlannedSchedule } from "../../../model/document/planned-schedule.ts";
import { code, joinPhrases, list, nodeNames, phrase } from "../../../output/text/phrase.ts";
import type { Danger } from "./dangers.ts";
import { unitNames } from "./effects.ts";

/** A recurring parcel is a danger, because this plan is the only review that its rounds get. */
export function scheduleDanger(schedule: PlannedSchedule): Danger {
  const { unit, title, repeat, next, is_new, nodes, updates, reboots, restarts, autoremove, payload } = schedule;
  const [first] = next;
  const facts = [
    first === undefined
      ? phrase`whenever someone starts a round`
      : phrase`at ${code(repeat)}, next on ${formatTimestamp(first)}`,
    ...(schedule.window === undefined ? [] : [phrase`nodes start only ${code(schedule.window)}`]),
    ...(updates === null ? [] : [phrase`installs ${updates} updates`]),
    ...(autoremove ? [phrase`removes ${autoremove === "all" ? "unneeded packages" : "old kernels"}`] : []),
    ...(restarts ? [phrase`may restart services`] : []),
    ...(reboots ? [phrase`may reboot`] : []),
    ...(payload.length === 0 ? [] : [phrase`ships ${list(payload.map(code))}`]),
  ];

  const place = nodes.length === 0 ? [] : phrase`${is_new ? "" : " now also"} on ${nodeNames(nodes)}`;
  return {
    label: "Recurs without further review",
    text: phrase`${unitNames([unit])} (${title})${place}: ${joinPhrases(facts, "; ")}`,
    decisions: [],
  };
}
