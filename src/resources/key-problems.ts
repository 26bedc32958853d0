import { stableJson } from "../kit/stable-json.ts";
import { secretReason } from "../model/secret/secret.ts";
import { containsSecret } from "../templates/jinja/secret-marks.ts";
import { commonKeys } from "./common-keys.ts";
import type { ResourceProblem, ResourceSpec } from "./contract.ts";
import { resourceError } from "./paths/path-problems.ts";

/** Reports each of `keys` that is missing, unless the resource has `state: absent`. */
export function requiredWhenPresent<R extends { readonly state: string }>(
  spec: R,
  ...keys: readonly (keyof R & string)[]
): readonly ResourceProblem[] {
  const missing = spec.state === "absent" ? [] : keys.filter((key) => spec[key] === undefined);
  return missing.map((key) => resourceError("missing-key", key, `${key} is missing`, `add ${key}:`));
}

export function exclusiveKeyProblems(values: Readonly<Record<string, unknown>>): readonly ResourceProblem[] {
  const [first, ...others] = Object.keys(values).filter((key) => values[key] !== undefined);
  return others.map((key) =>
    resourceError("invalid-value", key, `${first} and ${key} exclude each other`, "remove one of the two"),
  );
}

/** Reports the variables under `key` whose plaintext values look like secrets. */
export function inlineSecretProblems(
  key: string,
  variables: Readonly<Record<string, unknown>>,
): readonly ResourceProblem[] {
  return Object.entries(variables).flatMap(([name, value]) => {
    const reason = typeof value === "string" ? (containsSecret(value) ? null : secretReason(name, value)) : null;
    if (reason === null) return [];
    const hint = `write { secret_ref: "env:${name}" }, and rotate the secret: it is in the git history now`;
    return resourceError("inline-secret", `${key}.${name}`, `${name} looks like a secret: ${reason}`, hint);
  });
}

/**
 * Returns whether two declarations agree on every key that both set, ignoring the common keys and those in `merged`.
 */
export function haveSameValuesExcept<R extends ResourceSpec>(
  item: R,
  other: R,
  ...merged: readonly (keyof R)[]
): boolean {
  return (Object.keys(item) as (keyof R)[])
    .filter(
      (key) =>
        !(key in commonKeys) &&
        key !== "derived" &&
        !merged.includes(key) &&
        item[key] !== undefined &&
        other[key] !== undefined,
    )
    .every((key) => stableJson(item[key]) === stableJson(other[key]));
}
