import type { Diagnostic } from "../../kit/diagnostic.ts";
import { abbreviateList } from "../../kit/text.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { STEP_GATES } from "../../registration/index.ts";
import type { FleetDraft } from "../draft.ts";
import { registrationFile } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";
import { gateFacts } from "./gate-facts.ts";
import { runRegistrationChecks } from "./registration-checks.ts";

/**
 * Checks that each new registration.yaml matches what `register` would write, since the file is unsigned and editable.
 * It must not add targets or hide a bypassed check.
 */
export function validateNewRegistrations(base: DesiredFiles, draft: FleetDraft): readonly Diagnostic[] {
  return draft.parcels.flatMap(({ stem, source, value }) => {
    const { registration, risk } = value;
    const file = registrationFile(stem);
    if (registration === null || base.read(file) !== undefined) return [];

    const facts = gateFacts(value, draft);
    const named = new Set(registration.escapes.map(({ gate }) => gate));
    const allowed = STEP_GATES.flatMap(({ name, overrideFlag: flag }) =>
      flag !== null && named.has(name) ? [flag] : [],
    );
    const { findings } = runRegistrationChecks({ source, facts, risk }, { allowed, reason: "", by: "" });

    const meant = new Set(facts.targets.map(({ name }) => name));
    const others = registration.targets.filter((name) => !meant.has(name));
    if (others.length === 0) return findings;

    const message = `the parcel ${stem} is registered for ${abbreviateList(others, 5)}, which its targets do not select`;
    return [
      ...findings,
      fileDiagnostic(file, {
        code: "registration-targets",
        message,
        hint: `Run: ${formatCommand("parcel register", stem)}`,
      }),
    ];
  });
}
