import { roleFilesDirectory } from "../../desired/layout.ts";
import type { DriftReport } from "../../model/node/drift-report.ts";
import { type DesiredFiles, referencedPathOf } from "../../ports/desired-files.ts";
import { resourceType } from "../../resources/index.ts";
import type { JsonObject } from "./fields.ts";

/** Returns the real path of a resource's `source`, if that is a referenced file. */
export function findReferencedSource(files: DesiredFiles, role: string, source: unknown): string | undefined {
  return typeof source === "string" ? referencedPathOf(files, roleFilesDirectory(role) + source) : undefined;
}

/** Drift items are a stored format, so the real paths of their sources are listed beside them. */
export function referencedFilesJson(reports: readonly DriftReport[], files: DesiredFiles): JsonObject {
  const entries = reports
    .flatMap(({ items }) => items)
    .filter(({ resource }) => resourceType(resource.type).content?.source !== undefined)
    .map(({ role, declared }) => ({
      role,
      source: declared.source,
      path: findReferencedSource(files, role, declared.source),
    }))
    .filter(({ path }) => path !== undefined);

  const distinct = new Map(entries.map((entry) => [`${entry.role} ${entry.source}`, entry]));
  return distinct.size === 0 ? {} : { referenced_files: [...distinct.values()] };
}
