import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { TimeWindow } from "../../kit/hours.ts";
import { roundSlips, type ScheduleSlip, zoneSlips } from "../../kit/schedule-slips.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import type { DraftEntry } from "../draft.ts";
import { endedParcels } from "../parcels/ended-parcels.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** Reports schedules and time zones that do not mean what they seem to. A mistake is refused unless it is already merged. */
export const checkSchedules: ValidationRule = (draft) => {
  const { fleet, roles, parcels } = draft;
  const ended = endedParcels(draft);
  return [
    ...(fleet === null ? [] : checkHours(fleet, fleet.value.rollout.hours)),
    ...roles.flatMap((entry) => checkHours(entry, entry.value.rollout.hours ?? null)),
    ...parcels.flatMap((entry) => {
      const { fields = null, zone = "UTC" } = entry.value.repeat ?? {};
      if (ended.has(entry.stem)) return [];

      const replace =
        entry.value.registration === null ? "" : ` Do that in a new parcel with \`supersedes: [${entry.stem}]\`.`;
      const slips = {
        repeat: fields === null ? [] : [...zoneSlips(zone), ...roundSlips(fields)],
        window: windowSlips(entry.value.window, fields === null ? null : zone),
      };

      return Object.entries(slips).flatMap(([key, found]) =>
        found.map((slip) => diagnose(entry, [key], { ...slip, hint: slip.hint + replace })),
      );
    }),
  ];
};

function windowSlips(window: TimeWindow | undefined, scheduleZone: string | null): readonly ScheduleSlip[] {
  if (window === undefined) return [];
  const ambiguous = zoneSlips(window.zone);
  if (ambiguous.length > 0 || scheduleZone === null || scheduleZone === window.zone) return ambiguous;
  const message = `the window is in ${window.zone} and \`repeat\` in ${scheduleZone}, so a round may miss its window`;
  return [{ message, hint: "Give both the same time zone.", isMistake: false }];
}

function checkHours(entry: DraftEntry<unknown>, hours: TimeWindow | null): readonly Diagnostic[] {
  return hours === null ? [] : zoneSlips(hours.zone).map((slip) => diagnose(entry, ["rollout", "hours"], slip));
}

function diagnose(entry: DraftEntry<unknown>, path: YamlPath, { message, hint, isMistake }: ScheduleSlip): Diagnostic {
  const refusal = isMistake ? ({ isErrorIfNew: true, about: `${path.join(".")} ${message}` } as const) : {};
  return diagnosticAtEntry(entry, path, {
    code: "misleading-schedule",
    severity: "warning",
    message,
    hint,
    ...refusal,
  });
}
