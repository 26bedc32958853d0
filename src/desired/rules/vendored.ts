import type { Diagnostic } from "../../kit/diagnostic.ts";
import { storedFiles } from "../current-files.ts";
import { problemAt } from "../problem-at.ts";
import { localChangeProblem } from "../vendor/vendor-edits.ts";
import { readVendorFile } from "../vendor/vendor-file.ts";
import { vendoredStatus } from "../vendor/vendored-content.ts";
import type { ValidationRule } from "./rule.ts";

/** Validates roster/vendor.yaml, and warns about vendored files that differ from what it records. */
export const checkVendoredFiles: ValidationRule = (draft) => {
  const files = storedFiles(draft.files);
  const { entries, source, diagnostics } = readVendorFile(files);
  const warnings = entries.flatMap((entry): Diagnostic[] => {
    const status = vendoredStatus(entry, files);
    if (source === null || status === "unchanged" || status === "not-fetched") return [];
    const problem = { ...localChangeProblem(entry, status), severity: "warning" } as const;
    return [problemAt(source, [entry.section, entry.name], "key", problem)];
  });
  return [...diagnostics, ...warnings];
};
