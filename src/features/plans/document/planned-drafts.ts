import type { DesiredState } from "../../../desired/desired-state.ts";
import type { FleetDraft } from "../../../desired/draft.ts";
import { gateFacts } from "../../../desired/parcels/gate-facts.ts";
import type { Parcel } from "../../../desired/parcels/parcel.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { unitId } from "../../../model/unit.ts";
import { resourceType } from "../../../resources/index.ts";
import { commandParcelResources } from "../../../units/command-parcel.ts";
import { describeUpgrade } from "../../../units/upgrade-parcel.ts";

type PlannedDraft = NonNullable<PlanDocument["drafts"]>[number];

/** Describes the drafts of a change, so that their review need not wait for their registration. */
export function plannedDrafts(draft: FleetDraft, base: DesiredState | undefined): Pick<PlanDocument, "drafts"> {
  const drafts = draft.parcels
    .map(({ value }) => value)
    .filter(({ id, digest, registration }) => registration === null && base?.parcels.get(id)?.digest !== digest)
    .map((parcel) => ({
      unit: unitId("parcel", parcel.id),
      title: parcel.title,
      targets: gateFacts(parcel, draft).targets.map(({ name }) => name),
      notes: notesOf(parcel),
      runs: runsOf(parcel),
    }));
  return base === undefined || drafts.length === 0 ? {} : { drafts };
}

function notesOf({ change }: Parcel): PlannedDraft["notes"] {
  switch (change.kind) {
    case "upgrade":
      return [
        ...describeUpgrade(change),
        ...change.configs.map(({ path, template }) => `writes ${path} from ${template}`),
        ...(change.migration === "breaking" ? ["its migration is breaking"] : []),
      ];
    case "group":
      return [`${change.components.map(({ upgrade }) => upgrade).join(", then ")}; failure_policy ${change.policy}`];
    case "patch":
      return ["installs package updates"];
    case "command":
      return [];
  }
}

function runsOf(parcel: Parcel): PlannedDraft["runs"] {
  if (parcel.change.kind !== "command") return [];
  const resources = commandParcelResources(parcel, parcel.change, null);
  return resources.flatMap(({ spec }) => resourceType(spec.type).scripts?.runs(spec) ?? []);
}
