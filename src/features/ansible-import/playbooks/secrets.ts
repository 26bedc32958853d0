import { cached } from "../../../kit/cached.ts";
import { baseName } from "../../../kit/paths.ts";
import { quoteArgument } from "../../../model/next-step.ts";
import { isSecretName } from "../../../model/secret/secret-names.ts";
import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { VAULTED_VALUE } from "../inventory/inventory.ts";
import { isPublicText } from "../public-texts.ts";
import { isSuspectedSecret } from "../suspected-secrets.ts";
import type { SecretReport } from "./findings.ts";
import type { AnsibleTask } from "./task.ts";
import { availableName, containsJinja, isAnsibleTrue } from "./values.ts";

const SECRET_LOOKUP =
  /^\s*\{\{\s*lookup\(\s*["'][\w.]*(password|passwordstore|ssm|secret|vault|onepassword|bitwarden)["']/;

/** A value that is encrypted or looks like a secret. */
export interface FoundSecret {
  readonly path: readonly string[];
  /** The last key of the path that is no index. */
  readonly name: string;
  readonly value: TemplateValue;
}

/**
 * Recursively replaces values that may be secrets. `path` is the value's key path, and its last key is the value's
 * name.
 */
export function replaceSecrets(
  value: TemplateValue,
  path: readonly string[],
  replace: (secret: FoundSecret) => TemplateValue,
): TemplateValue {
  const keys = path.filter((key) => !/^\d+$/.test(key));
  const name = keys.at(-1) ?? "";
  if (value === VAULTED_VALUE) return replace({ path, name, value });
  if (isList(value)) return value.map((item, index) => replaceSecrets(item, [...path, String(index)], replace));
  if (isMap(value))
    return "secret_ref" in value
      ? value
      : mapValues(value, (item, key) => replaceSecrets(item, [...path, key], replace));
  if (value === null || typeof value === "boolean") return value;

  const text = String(value);
  const container = keys.slice(0, -1).findLast(isSecretName);
  const isFetched = SECRET_LOOKUP.test(text) || (isSecretName(name) && /\blookup\(/.test(text));
  const fullName = container === undefined ? name : `${container}_${name}`;
  return isFetched || isSuspectedSecret(fullName, text, keys) ? replace({ path, name, value }) : value;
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

/** Returns the argument with the fixed text that a confidential task writes or runs, unless that text is public. */
export function confidentialArgument(task: AnsibleTask, names: readonly string[]): FoundSecret | undefined {
  const isFixedText = (value: TemplateValue): boolean => !containsJinja(value) && !isPublicText(String(value ?? ""));
  const given = names.map((name) => ({ path: [name], name, value: task.args[name] ?? null }));
  return isConfidential(task) ? given.find(({ value }) => isFixedText(value)) : undefined;
}

/** Spells the flags that settle these places. */
export function notSecretFlags(places: readonly string[]): string {
  return places.map((place) => `--not-secret ${quoteArgument(place)}`).join(" ");
}

/** Returns the sentence that ends the advice for a suspected secret. */
export function ifNoSecret(places: readonly string[]): string {
  return places.length === 0 ? "" : `If it is no secret, import with ${notSecretFlags(places)}`;
}

/** Assigns a unique name to each secret that the user must set after the import. */
export class SecretNames {
  readonly #bySource = new Map<string, SecretReport>();
  readonly #names = new Set<string>();

  get all(): readonly SecretReport[] {
    return [...this.#bySource.values()];
  }

  /** Returns the arguments of `--not-secret` for the secret that a reference names. */
  settlementsOf({ secret_ref: reference }: TemplateValueMap): readonly string[] {
    return this.all.find(({ name }) => `age:${name}` === reference)?.notSecret ?? [];
  }

  reference(wanted: string, source: string, notSecret: readonly string[] = []): TemplateValueMap {
    const { name } = cached(this.#bySource, source, () => {
      const plain = wanted
        .replace(/[^\w-]+/g, "_")
        .slice(-56)
        .replace(/^[_-]+/, "");
      const free = availableName(plain || "secret", (candidate) => !this.#names.has(candidate));
      return { name: free, source, notSecret };
    });
    this.#names.add(name);
    return { secret_ref: `age:${name}` };
  }
}
