import type { Diagnostic } from "../../kit/diagnostic.ts";
import { type Advice, formatAdvice, withdrawStep } from "../../model/next-step.ts";
import { unitId } from "../../model/unit.ts";
import type { GateFinding } from "../../registration/contract.ts";
import { RECURRING_GATES } from "../../registration/index.ts";
import type { FleetDraft } from "../draft.ts";
import { diagnosticAtEntry, type ValidationRule } from "../rules/rule.ts";
import { gateFacts } from "./gate-facts.ts";
import type { Parcel } from "./parcel.ts";

/** Adds to a recurring parcel what depends on the current roster: its targets, and whether a round may start. */
export function withRecurrence(parcel: Parcel, draft: FleetDraft): Parcel {
  if (parcel.repeat === undefined || parcel.registration === null) return parcel;
  const { targets, findings } = evaluate(parcel, draft);
  const [first] = findings;
  const obstacle = first === undefined ? null : { detail: first.message, advice: replacementAdvice(parcel) };
  return { ...parcel, recurrence: { schedule: parcel.repeat, targets, obstacle, round: null } };
}

/** Warns about recurring parcels that the current roster keeps from starting a round. */
export const checkRecurringParcels: ValidationRule = (draft) => {
  const withdrawn = new Set(draft.fleet?.value.withdrawn.map(({ parcel }) => parcel));
  const active = draft.parcels.filter(({ stem, value }) => value.registration !== null && !withdrawn.has(stem));
  const superseded = new Set(active.flatMap(({ value }) => value.supersedes));
  return active
    .filter(({ stem, value }) => value.repeat !== undefined && !superseded.has(stem))
    .flatMap((entry) =>
      evaluate(entry.value, draft).findings.map(
        ({ at, message }): Diagnostic =>
          diagnosticAtEntry(entry, at, {
            code: "round-blocked",
            severity: "warning",
            message: `no further round of ${entry.stem} starts: ${message}`,
            hint: `Correct the roster, or ${formatAdvice(replacementAdvice(entry.value))}`,
          }),
      ),
    );
};

function evaluate(
  parcel: Parcel,
  draft: FleetDraft,
): { readonly targets: readonly string[]; readonly findings: readonly GateFinding[] } {
  const facts = gateFacts(parcel, draft);
  const overridden = new Set(parcel.registration?.escapes.map(({ gate }) => gate));
  const findings = RECURRING_GATES.filter(
    ({ name, overrideFlag }) => overrideFlag === null || !overridden.has(name),
  ).flatMap(({ check }) => check(facts));
  return { targets: facts.targets.map(({ name }) => name), findings };
}

function replacementAdvice({ id }: Parcel): Advice {
  return [
    { do: "follow", text: `replace it with a parcel that has \`supersedes: [${id}]\`` },
    withdrawStep(unitId("parcel", id)),
  ];
}
