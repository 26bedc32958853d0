import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { FileContent } from "../../model/file-content.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { changedPaths } from "../generation-fence.ts";
import { fileKind, parcelDirectory, parcelManifestPath, registrationFile, signatureFile } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";
import { restoreParcelCommand } from "./read-parcel.ts";

/**
 * Reports changes to parcels that are registered in the base. They are immutable because nodes may have run them. Only
 * the signature may be replaced, since signers change over time.
 */
export function checkParcelsImmutable(base: DesiredFiles, head: DesiredFiles): readonly Diagnostic[] {
  const changed = changedPaths(base, head, "parcels/");
  if (changed.length === 0) return [];

  const registered = base.paths.flatMap((path) => {
    const file = fileKind(path);
    return file.kind === "parcel" && base.read(registrationFile(file.name)) !== undefined ? file.name : [];
  });

  return registered.flatMap((id) => {
    const own = changed.filter((path) => path.startsWith(parcelDirectory(id)) && path !== signatureFile(id));
    if (own.length === 0) return [];
    if (head.read(parcelManifestPath(id)) === undefined) return [deleted(id, base)];
    return own.map((path) => changedFile(id, path, base, head));
  });
}

function restored(id: string, origin: string): string {
  return `Run: ${restoreParcelCommand(id, origin)} && ${formatCommand("generation bump")}`;
}

function deleted(id: string, { origin }: DesiredFiles): Diagnostic {
  return fileDiagnostic(parcelManifestPath(id), {
    code: "parcel-deleted",
    message: `the parcel ${id} is registered in ${origin} and cannot be deleted, only withdrawn`,
    hint: restored(id, origin),
  });
}

function changedFile(id: string, path: string, base: DesiredFiles, head: DesiredFiles): Diagnostic {
  const now = head.read(path);
  const what = now === undefined ? "was deleted" : base.read(path) === undefined ? "was added" : "was changed";
  const problem = fileDiagnostic(path, {
    code: "parcel-immutable",
    message: `${path.slice(parcelDirectory(id).length)} ${what}, but the parcel ${id} is registered in ${base.origin} and is immutable; create a new parcel for further changes`,
    hint: restored(id, base.origin),
  });
  return { ...problem, line: firstChangedLine(base.read(path), now) };
}

function firstChangedLine(before: FileContent | undefined, now: FileContent | undefined): number {
  if (before === undefined || now === undefined) return 1;
  const old = before.bytes();
  const fresh = now.bytes();
  const differs = fresh.findIndex((byte, index) => byte !== old[index]);
  const same = fresh.subarray(0, differs === -1 ? fresh.length : differs);
  return same.filter((byte) => byte === LINE_FEED).length + 1;
}

const LINE_FEED = 10;
