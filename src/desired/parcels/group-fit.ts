import type { Diagnostic } from "../../kit/diagnostic.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { ProblemText } from "../problem-at.ts";
import { diagnosticAtEntry } from "../rules/rule.ts";
import type { Parcel, UpgradeGroupChange } from "./parcel.ts";

/** Validates a group parcel against the upgrade parcels that it lists. */
export function checkGroupComponents(
  entry: DraftEntry<Parcel>,
  { parcels, fleet }: Pick<FleetDraft, "parcels" | "fleet">,
): readonly Diagnostic[] {
  const { change } = entry.value;
  if (change.kind !== "group") return [];
  const withdrawn = new Set(fleet?.value.withdrawn.map(({ parcel }) => parcel));
  const inForce = parcels.filter(({ stem, value }) => value.registration !== null && !withdrawn.has(stem));
  return change.components.flatMap(({ name, version, upgrade }, index) => {
    const other = parcels.find(({ stem }) => stem === upgrade)?.value;
    const problem = fitProblem(other, { name, version, upgrade }) ?? inAnother(entry, upgrade, inForce);
    return problem === null ? [] : diagnosticAtEntry(entry, ["component_order", index, "upgrade"], problem);
  });
}

function inAnother({ stem }: DraftEntry<Parcel>, upgrade: string, parcels: FleetDraft["parcels"]): ProblemText | null {
  const other = parcels.find(
    ({ stem: id, value: { change } }) => id !== stem && change.kind === "group" && isPartOf(change, upgrade),
  );
  if (other === undefined) return null;
  const message = `${upgrade} is part of the group ${other.stem} already`;
  const hint = `Remove the upgrade from this group, or withdraw the other group: ${formatCommand("parcel withdraw", other.stem, "--reason", "…")}.`;
  return { code: "component-order", message, hint };
}

function isPartOf({ components }: UpgradeGroupChange, upgrade: string): boolean {
  return components.some((component) => component.upgrade === upgrade);
}

function fitProblem(
  parcel: Parcel | undefined,
  { name, version, upgrade }: UpgradeGroupChange["components"][number],
): ProblemText | null {
  if (parcel?.change.kind !== "upgrade")
    return {
      code: "unknown-upgrade",
      message: `there is no upgrade ${upgrade}`,
      hint: `Create the upgrade first: ${formatCommand("parcel new", upgrade, "--kind", "upgrade")}.`,
    };

  if (parcel.registration === null)
    return {
      code: "unregistered-upgrade",
      message: `the upgrade ${upgrade} is not registered`,
      hint: `Register it first: ${formatCommand("parcel register", upgrade)}.`,
    };
  if (parcel.change.version === version) return null;

  const message = `${upgrade} installs ${parcel.change.version}, but desired_versions has ${name} ${version}`;
  return { code: "other-version", message, hint: "Make the two versions match." };
}

/** Returns the profiles of a group's upgrades. The nodes with these profiles are the group's targets. */
export function groupProfiles({ components }: UpgradeGroupChange, parcels: FleetDraft["parcels"]): readonly string[] {
  const names = new Set(components.map(({ upgrade }) => upgrade));
  return parcels.flatMap(({ stem, value: { change } }) =>
    names.has(stem) && change.kind === "upgrade" ? [change.profile] : [],
  );
}
