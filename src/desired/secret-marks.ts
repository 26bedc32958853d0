import type { DeclaredResource } from "../resources/contract.ts";
import { asFile } from "../resources/file/file-spec.ts";
import { displaySecretMarks, secretReferences } from "../templates/jinja/secret-marks.ts";

/**
 * Records the secrets used in a resource's fields or rendered `text`. A file with a secret gets mode 0600 unless it
 * declares a mode.
 */
export function withSecretMarks(declared: DeclaredResource, text: string, statesMode: boolean): DeclaredResource {
  const marked = secretReferences(JSON.stringify(declared.spec) + text);
  if (marked.length === 0) return declared;
  const isPrivate = !statesMode && asFile(declared.spec) !== undefined && declared.content !== null;
  return {
    ...declared,
    marked,
    spec: { ...declared.spec, id: displaySecretMarks(declared.spec.id), ...(isPrivate ? { mode: "0600" } : {}) },
  };
}
