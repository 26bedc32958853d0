import type { Declared } from "../resources/contract.ts";
import { secretReferences, shownSecrets } from "../templates/jinja/secret-marks.ts";

/**
 * Records the secrets used in a resource's fields or rendered `text`. A file with a secret gets mode 0600 unless it
 * declares a mode.
 */
export function withSecretMarks(declared: Declared, text: string, statesMode: boolean): Declared {
  const marked = secretReferences(JSON.stringify(declared.spec) + text);
  if (marked.length === 0) return declared;
  const isPrivate = !statesMode && "mode" in declared.spec && declared.content !== null;
  return {
    ...declared,
    marked,
    spec: { ...declared.spec, id: shownSecrets(declared.spec.id), ...(isPrivate ? { mode: "0600" } : {}) },
  };
}
