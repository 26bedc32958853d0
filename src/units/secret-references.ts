import type { DesiredState } from "../desired/desired-state.ts";
import { secretRefsOf } from "../resources/marked-secrets.ts";
import { comparedDeclarationsOf } from "./index.ts";

/** Lists the secrets that a fleet's units use. Of an invalid fleet, none are known. */
export function listSecretReferences(state: DesiredState | null): readonly string[] {
  const units = state === null ? [] : [...comparedDeclarationsOf(state).values()];
  return units.flatMap(({ resources }) => resources.flatMap(secretRefsOf));
}
