import { readDraft } from "../../../desired/draft.ts";
import { isLibraryRole } from "../../../desired/vendor/library-files.ts";
import { hashOfTarget } from "../../../desired/vendor/vendored-content.ts";
import type { PlanDocument, PlannedUnit } from "../../../model/document/plan-document.ts";
import { ownerOf } from "../../../model/unit.ts";
import type { TrustSource } from "../../../plan/trust/trust-changes.ts";
import { createValueMask, textOf, variablesByFile } from "./plan-causes.ts";

/** Marks the roles that rollcall itself ships, which a plan summarizes by their variables and dangers. */
export function withLibraryRoles(document: PlanDocument, tip: TrustSource | null, head: TrustSource): PlanDocument {
  const units = document.units.map((unit): PlannedUnit => {
    const name = ownerOf(unit.unit);
    if (unit.kind !== "role" || !isLibraryRole(name, head.files)) return unit;

    // An update replaces commands that the fleet has been running, so it is reviewed like any edit.
    const known = tip?.state.roles.has(name) ? tip : null;
    const target = { section: "roles", name } as const;
    if (known !== null && hashOfTarget(target, known.files) !== hashOfTarget(target, head.files)) return unit;

    const isTrusted = (variable: string): boolean =>
      document.trust.some(({ code, subject }) => code === "variable" && subject === `${variable} (${name})`);
    const variables = passedVariables(name, known, head).filter((variable) => !isTrusted(variable.name));
    return { ...unit, library: { variables } };
  });
  return { ...document, units };
}

/** Lists the role's variables in the files that are new to it. A change in any other file is among the causes. */
function passedVariables(
  role: string,
  known: TrustSource | null,
  { files }: TrustSource,
): NonNullable<PlannedUnit["library"]>["variables"] {
  const draft = readDraft(files);
  const own = draft.roles.find(({ stem }) => stem === role);
  const names = new Set([...Object.keys(own?.value.vars ?? {}), ...Object.keys(own?.value.vars_schema ?? {})]);
  const mask = createValueMask([draft]);

  return [...variablesByFile(draft)]
    .filter(([file]) => file !== own?.source.file && known?.files.read(file) === undefined)
    .flatMap(([file, variables]) =>
      Object.entries(variables)
        .filter(([name]) => names.has(name))
        .map(([name, value]) => ({ name, value: mask(textOf(value)) ?? "", file })),
    );
}
