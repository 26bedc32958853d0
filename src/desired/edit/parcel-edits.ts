import { formatCommand } from "../../model/next-step.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { readDraft } from "../draft.ts";
import { FLEET_FILE, fileKind, parcelDirectory, parcelManifestPath, registrationFile } from "../layout.ts";
import { newCommandManifest, newGroupManifest, newPatchManifest, newUpgradeManifest } from "../parcels/starter.ts";
import type { ProblemText } from "../problem-at.ts";
import { didYouMean } from "../schema/nearest.ts";
import { parcelId } from "../schema/parcel.ts";
import type { EditRequest } from "./guarded-edit.ts";
import { refuseEdit } from "./node-edits.ts";
import type { Authorship } from "./node-statements.ts";
import { putRecord } from "./yaml-records.ts";

/** The kind of draft that `parcel new` creates: a command, a patch round, converted files, an upgrade or a group. */
export type DraftKind =
  | { readonly kind: "command" | "patch" }
  | { readonly kind: "converted"; readonly writes: readonly FileWrite[] }
  | { readonly kind: "group"; readonly upgrades: readonly string[] }
  /** A null `profile` selects the fleet's only profile. */
  | { readonly kind: "upgrade"; readonly profile: string | null };

/** Returns the edit for `parcel new`, which creates a draft parcel. */
export function newParcel(id: string, draft: DraftKind = { kind: "command" }): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const path = parcelManifestPath(id);
    if (!parcelId.safeParse(id).success) {
      const hint = "Use 2 to 64 letters, digits, dots, dashes or underscores, such as 2026-11-timeout-30.";
      return refuseEdit(path, { code: "invalid-name", message: `${JSON.stringify(id)} cannot be a parcel's id`, hint });
    }

    if (files.paths.some((path) => path.startsWith(parcelDirectory(id)))) {
      const hint = "Choose another id: a parcel happens once.";
      return refuseEdit(path, { code: "parcel-exists", message: `there is already a parcel ${id}`, hint });
    }
    if (draft.kind === "converted") return { writes: draft.writes };
    if (draft.kind === "patch") return { writes: [{ path, text: newPatchManifest(id) }] };
    if (draft.kind === "group") return groupDraft(id, draft.upgrades, files);
    if (draft.kind === "upgrade") return upgradeDraft(id, draft.profile, files);

    return { writes: [{ path, text: newCommandManifest(id, readDraft(files).nodes[0]?.stem ?? "all") }] };
  };
}

function upgradeDraft(id: string, asked: string | null, files: DesiredFiles): EditRequest {
  const path = parcelManifestPath(id);
  const draft = readDraft(files);
  const profiles = [...draft.names.profiles].sort();
  const profile = asked ?? (profiles.length === 1 ? profiles[0] : undefined);
  const found = draft.profiles.find(({ stem }) => stem === profile);
  if (profile !== undefined && found !== undefined)
    return { writes: [{ path, text: newUpgradeManifest(id, profile, found.value) }] };

  const message = profile === undefined ? "an upgrade needs a profile" : `there is no profile ${profile}`;
  const hint =
    profiles.length === 0
      ? "Describe the service in roster/profiles/NAME.yaml. For an example, see rollcall manual upgrades."
      : `Add --profile ${profiles.join(" or --profile ")}.`;
  return refuseEdit(path, { code: "unknown-profile", message, hint });
}

function groupDraft(id: string, asked: readonly string[], files: DesiredFiles): EditRequest {
  const path = parcelManifestPath(id);
  const known = readDraft(files).parcels.flatMap(({ stem, value: { change } }) =>
    change.kind === "upgrade" ? [{ id: stem, profile: change.profile, version: change.version }] : [],
  );
  const upgrades = asked.flatMap((name) => known.find((upgrade) => upgrade.id === name) ?? []);
  const unknown = asked.find((name) => !known.some((upgrade) => upgrade.id === name));
  if (unknown === undefined && upgrades.length > 0) return { writes: [{ path, text: newGroupManifest(id, upgrades) }] };

  const message = unknown === undefined ? "a group needs its upgrades" : `there is no upgrade ${unknown}`;
  const usage = "Register the upgrades, and name them in their order: --upgrades server-2.0 client-2.0.";
  const names = known.map((upgrade) => upgrade.id);
  const hint = unknown === undefined ? usage : didYouMean(unknown, names, usage);
  return refuseEdit(path, { code: "unknown-upgrade", message, hint });
}

/** Returns the edit for `parcel withdraw`. Nodes that have the parcel keep it, but no run applies it to others. */
export function withdrawParcel(
  id: string,
  withdrawal: { readonly reason: string } & Authorship,
): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const path = parcelManifestPath(id);
    if (files.read(path) === undefined) return refuseEdit(path, unknownParcelProblem(id, files));
    if (files.read(registrationFile(id)) === undefined) {
      const hint = `Delete the directory ${parcelDirectory(id)} instead.`;
      return refuseEdit(path, {
        code: "unregistered",
        message: `the parcel ${id} is a draft: no run applies it before it is registered`,
        hint,
      });
    }

    const fleet = new TextDecoder().decode(files.read(FLEET_FILE)?.bytes() ?? new Uint8Array());
    const { reason, by, at } = withdrawal;
    const text = putRecord(fleet, { key: "withdrawn", id: "parcel" }, { parcel: id, reason, by, at }, []);
    if (text !== null) return { writes: [{ path: FLEET_FILE, text }] };

    const hint = "Write withdrawn: as a list with one record a line.";
    return refuseEdit(FLEET_FILE, {
      code: "edit-not-possible",
      message: "cannot edit `withdrawn` and keep its formatting",
      hint,
    });
  };
}

export function unknownParcelProblem(id: string, files: DesiredFiles): ProblemText {
  const parcels = files.paths.map(fileKind).flatMap((file) => (file.kind === "parcel" ? file.name : []));
  const hint = didYouMean(id, parcels, `Begin it with: ${formatCommand("parcel new", id)}`);
  return { code: "unknown-parcel", message: `there is no parcel ${id}`, hint };
}
