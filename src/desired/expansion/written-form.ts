import { containsSecret, secretMark, secretMisuse, secretReferences } from "../../templates/jinja/secret-marks.ts";
import type { Value } from "../../templates/jinja/value.ts";
import { isList, isMap, mapValues } from "../../templates/jinja/value.ts";
import type { YamlValue } from "../yaml/values.ts";
import { below, errorAt, type SourceOrigin } from "./expansion-error.ts";

/** The keys whose text ends up in a file or an environment, and nowhere else. */
const TEXT_KEYS = new Set(["content", "line"]);
const ENVIRONMENT_KEYS = new Set(["vars", "env"]);

/** A rendered value as a person would have written it, for the schemas. `keys` lead from the resource to it. */
export function writtenForm(value: Value, origin: SourceOrigin, keys: readonly string[] = []): YamlValue {
  if (isList(value))
    return value.map((item, index) => writtenForm(item, below(origin, index), [...keys, String(index)]));
  if (isMap(value)) {
    // None leaves a key out, like Ansible's `omit`.
    const entries = Object.entries(value).filter(([, member]) => member !== null);
    if (entries.some(([key]) => containsSecret(key))) throw errorAt(origin, secretMisuse("a key"));
    return mapValues(Object.fromEntries(entries), (member, key) =>
      writtenForm(member, below(origin, key), [...keys, key]),
    );
  }
  const text = String(value ?? "");
  const [reference] = secretReferences(text);
  const [key = "this value"] = keys;
  if (reference === undefined || TEXT_KEYS.has(key)) return text;
  if (!ENVIRONMENT_KEYS.has(key)) throw errorAt(origin, secretMisuse(`used in ${key}`));
  return text === secretMark(reference) ? { secret_ref: reference } : text;
}
