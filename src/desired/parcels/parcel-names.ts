import type { Diagnostic } from "../../kit/diagnostic.ts";
import { formatCommand } from "../../model/next-step.ts";
import { parseUnit, type UnitId, unitId } from "../../model/unit.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import { TARGET_GATES } from "../../registration/index.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import { expandRoles } from "../expansion/expand-roles.ts";
import { type ProblemText, problemAt } from "../problem-at.ts";
import { findClosestName } from "../schema/nearest.ts";
import { checkGroupComponents } from "./group-fit.ts";
import type { Parcel } from "./parcel.ts";
import { resolveParcelTargets } from "./targets.ts";
import { checkUpgradeAgainstFleet } from "./upgrade-fit.ts";

/** Checks that the targets, canary and other units that a parcel refers to exist. */
export function checkParcelReferences(entry: DraftEntry<Parcel>, draft: FleetDraft): readonly Diagnostic[] {
  const facts = resolveParcelTargets(entry.value, draft);
  const targets = TARGET_GATES.flatMap(({ name, check }) =>
    check(facts).map(({ at: path, ...text }) => at(entry, path, { code: name, ...text })),
  );

  return [
    ...targets,
    ...unknownUnits(entry, draft),
    ...checkAfterCycle(entry, draft),
    ...(entry.value.change.kind === "upgrade" ? checkUpgradeAgainstFleet(entry, draft, expandRoles(draft)) : []),
    ...checkGroupComponents(entry, draft),
  ];
}

function at({ source, value }: DraftEntry<Parcel>, path: YamlPath, problem: ProblemText): Diagnostic {
  // An upgrade has no `targets` key, so the problem is reported at `profile`.
  const written = value.change.kind === "upgrade" && path[0] === "targets" ? ["profile"] : path;
  return problemAt(source, written, "value", problem);
}

/** Reports unknown units in a parcel's `after` and `supersedes` lists. */
function unknownUnits(entry: DraftEntry<Parcel>, { names }: FleetDraft) {
  const parcels = [...names.parcels].filter((id) => id !== entry.stem).map((id) => unitId("parcel", id));
  const units: readonly string[] = [...[...names.roles].map((role) => unitId("role", role)), ...parcels];
  const find = (key: string, index: number, unit: UnitId, written: string, known: readonly string[]) => {
    if (known.includes(unit) || parseUnit(unit)?.kind === "agent") return [];
    const near = findClosestName(unit, known);
    const shown = near !== undefined && written !== unit ? parseUnit(near)?.name : near;
    const hint = shown === undefined ? `Correct the name, or remove it from \`${key}\`.` : `Did you mean ${shown}?`;
    return [at(entry, [key, index], { code: "unknown-unit", message: `there is no other unit named ${unit}`, hint })];
  };

  return [
    ...entry.value.after.flatMap((unit, index) => find("after", index, unit as UnitId, unit, units)),
    ...entry.value.supersedes.flatMap((id, index) => find("supersedes", index, unitId("parcel", id), id, parcels)),
  ];
}

/** Reports drafts in a parcel's `after` list. Drafts are never applied, so the parcel would wait forever. */
export function checkDraftDependencies(entry: DraftEntry<Parcel>, { parcels }: FleetDraft): readonly Diagnostic[] {
  return entry.value.after.flatMap((unit, index) => {
    const other = parcels.find(({ stem }) => unitId("parcel", stem) === unit);
    if (other === undefined || other.value.registration !== null) return [];
    const text = {
      message: `${unit} is a draft`,
      hint: `Register it first: ${formatCommand("parcel register", other.stem)}.`,
    };
    return [at(entry, ["after", index], { code: "after-draft", ...text })];
  });
}

/** Reports cycles in `after`, which would make the parcels wait for each other forever. */
function checkAfterCycle(entry: DraftEntry<Parcel>, { parcels }: FleetDraft) {
  const afterOf = new Map<string, readonly string[]>(
    parcels.map(({ stem, value }) => [unitId("parcel", stem), value.after]),
  );
  const own = unitId("parcel", entry.stem);

  return entry.value.after.flatMap((first, index) => {
    const reached = new Set([first]);
    for (const unit of reached) for (const next of afterOf.get(unit) ?? []) reached.add(next);
    if (first === own || !reached.has(own)) return [];

    const message = `${first} waits for this parcel too`;
    return [
      at(entry, ["after", index], {
        code: "after-cycle",
        message,
        hint: "Remove one dependency of the cycle from `after`.",
      }),
    ];
  });
}
