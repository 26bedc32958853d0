import type { Declared } from "../resources/contract.ts";
import { secretReferences, shownSecrets } from "../templates/jinja/secret-marks.ts";

/** Notes the secrets in a resource's fields or in its rendered `text`. A file with one is private unless it states a mode. */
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
