import { formatCommand } from "../../model/next-step.ts";
import { registrationFile } from "../layout.ts";
import { diagnosticAtEntry, type ValidationRule } from "../rules/rule.ts";
import { checkParcelReferences } from "./parcel-names.ts";

/**
 * Validates draft parcels. Problems are only warnings until `register`, so a draft blocks nobody. Registered parcels
 * are skipped, because they are immutable while the nodes and roles that they name may be removed.
 */
export const checkDraftParcels: ValidationRule = (draft) => {
  const withdrawn = new Set(draft.fleet?.value.withdrawn.map(({ parcel }) => parcel));
  return draft.parcels
    .filter(({ stem }) => !withdrawn.has(stem) && draft.files.read(registrationFile(stem)) === undefined)
    .flatMap((entry) => [
      diagnosticAtEntry(entry, ["id"], unregistered(entry.stem)),
      ...checkParcelReferences(entry, draft).map((finding) => ({ ...finding, severity: "warning" as const })),
    ]);
};

function unregistered(id: string) {
  const hint = `Run: ${formatCommand("parcel register", id)}`;
  const message = `the parcel ${id} is a draft: it is not registered, and no run applies it`;
  return { code: "unregistered", severity: "warning", message, hint } as const;
}
