import type { YamlValue } from "../../model/yaml/values.ts";
import { containsSecret, secretMark, secretMisuseError, secretReferences } from "../../templates/jinja/secret-marks.ts";
import type { TemplateValue } from "../../templates/jinja/value.ts";
import { isList, isMap, mapValues } from "../../templates/jinja/value.ts";
import { typedKeysOf } from "../roles/written-keys.ts";
import { childOrigin, expansionErrorAt, type SourceOrigin } from "./expansion-error.ts";

/** The resource keys that may contain secrets, because their values only reach a file or a process environment. */
const TEXT_KEYS = new Set(["content", "line"]);
const ENVIRONMENT_KEYS = new Set(["vars", "env", "registries", "password"]);
const COMMAND_MAP_KEYS = new Set(["verify"]);

/**
 * Converts a rendered value to the all-strings form of parsed YAML, which the schemas expect. `keys` is its path within
 * the resource.
 */
export function toSchemaInput(value: TemplateValue, origin: SourceOrigin, keys: readonly string[] = []): YamlValue {
  if (isList(value))
    return value.map((item, index) => toSchemaInput(item, childOrigin(origin, index), [...keys, String(index)]));
  if (isMap(value)) {
    // A value of `None` omits the key, like Ansible's `omit`.
    const entries = Object.entries(value).filter(([, member]) => member !== null);
    if (entries.some(([key]) => containsSecret(key))) throw expansionErrorAt(origin, secretMisuseError("a key"));
    const typed = keys.length === 0 ? typedKeysOf(value) : [];
    return mapValues(Object.fromEntries(entries), (member, key) =>
      typed.includes(key)
        ? asTyped(member, childOrigin(origin, key))
        : toSchemaInput(member, childOrigin(origin, key), [...keys, key]),
    );
  }

  const text = String(value ?? "");
  const [reference] = secretReferences(text);
  const [key = "this value"] = keys;
  if (reference === undefined || TEXT_KEYS.has(key) || isInNestedEnvironment(keys)) return text;
  if (!ENVIRONMENT_KEYS.has(key)) throw expansionErrorAt(origin, secretMisuseError(`used in ${key}`));
  return text === secretMark(reference) ? { secret_ref: reference } : text;
}

/** A map of commands gives each its own environment, at `KEY.NAME.env.VARIABLE`. */
function isInNestedEnvironment([key = "", , part, variable]: readonly string[]): boolean {
  return COMMAND_MAP_KEYS.has(key) && part === "env" && variable !== undefined;
}

/** A typed value is passed on as it is. Its secrets stay marks, which may not be in a key. */
function asTyped(value: TemplateValue, origin: SourceOrigin): YamlValue {
  if (hasSecretKey(value)) throw expansionErrorAt(origin, secretMisuseError("a key"));
  return value as YamlValue;
}

function hasSecretKey(value: TemplateValue): boolean {
  if (typeof value !== "object" || value === null || !containsSecret(value)) return false;
  return Object.entries(value).some(([key, member]) => containsSecret(key) || hasSecretKey(member));
}
