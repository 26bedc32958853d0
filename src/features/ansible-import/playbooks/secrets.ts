import { cached } from "../../../kit/cached.ts";
import { baseName } from "../../../kit/paths.ts";
import { isSecretName } from "../../../model/secret/secret-names.ts";
import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { VAULTED_VALUE } from "../inventory/inventory.ts";
import { isSuspectedSecret } from "../suspected-secrets.ts";
import type { SecretReport } from "./findings.ts";
import type { AnsibleTask } from "./task.ts";
import { availableName, isAnsibleTrue } from "./values.ts";

const SECRET_LOOKUP =
  /^\s*\{\{\s*lookup\(\s*["'][\w.]*(password|passwordstore|ssm|secret|vault|onepassword|bitwarden)["']/;

/**
 * Recursively replaces values that may be secrets. `path` is the value's key path, and its last key is the value's
 * name.
 */
export function replaceSecrets(
  value: TemplateValue,
  path: readonly string[],
  replace: (path: readonly string[]) => TemplateValue,
): TemplateValue {
  if (value === VAULTED_VALUE) return replace(path);
  if (isList(value)) return value.map((item, index) => replaceSecrets(item, [...path, String(index)], replace));
  if (isMap(value))
    return "secret_ref" in value
      ? value
      : mapValues(value, (item, key) => replaceSecrets(item, [...path, key], replace));
  if (value === null || typeof value === "boolean") return value;

  const text = String(value);
  const keys = path.filter((key) => !/^\d+$/.test(key));
  const name = keys.at(-1) ?? "";
  const container = keys.slice(0, -1).findLast(isSecretName);
  const isFetched = SECRET_LOOKUP.test(text) || (isSecretName(name) && /\blookup\(/.test(text));
  return isFetched || isSuspectedSecret(container === undefined ? name : `${container}_${name}`, text)
    ? replace(path)
    : value;
}

/**
 * Returns whether a task's content must be treated as a secret, based on `no_log`, a private mode or the destination's
 * name.
 */
export function isConfidential({ written, args }: AnsibleTask): boolean {
  const isPrivate = /^0?[46][04]0$/.test(String(args.mode)) && /^\S*\s*$/.test(String(args.content ?? ""));
  const isNamed = isSecretName(baseName(String(args.dest))) || /\.key$/.test(String(args.dest));
  return (
    isAnsibleTrue(written.no_log) || args.vtype === "password" || (args.content !== undefined && (isPrivate || isNamed))
  );
}

/** Assigns a unique name to each secret that the user must set after the import. */
export class SecretNames {
  readonly #bySource = new Map<string, SecretReport>();
  readonly #names = new Set<string>();

  get all(): readonly SecretReport[] {
    return [...this.#bySource.values()];
  }

  reference(wanted: string, source: string): TemplateValueMap {
    const { name } = cached(this.#bySource, source, () => {
      const plain = wanted
        .replace(/[^\w-]+/g, "_")
        .slice(-56)
        .replace(/^[_-]+/, "");
      return { name: availableName(plain || "secret", (candidate) => !this.#names.has(candidate)), source };
    });
    this.#names.add(name);
    return { secret_ref: `age:${name}` };
  }

  mask(variables: TemplateValueMap, source: string, prefix = ""): TemplateValueMap {
    return mapValues(variables, (value, name) =>
      replaceSecrets(value, [name], (path) =>
        this.reference(prefix + path.join("_"), `${path.join(".")} in ${source}`),
      ),
    );
  }
}
