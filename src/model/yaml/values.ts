import { isAlias, isMap, isScalar, isSeq, Scalar, type YAMLMap } from "yaml";
import type { YamlPath } from "./place.ts";

/** A parsed YAML value. Every scalar is a string, and maps have no prototype. */
export type YamlValue = string | readonly YamlValue[] | { readonly [key: string]: YamlValue };

export interface ValueFinding {
  readonly code:
    | "complex-key"
    | "cut-by-comment"
    | "duplicate-key"
    | "reserved-key"
    | "unquoted-mode"
    | "yaml-merge-key";
  readonly path: YamlPath;
  readonly offset: number;
}

/** The keys whose values are shell commands, where YAML syntax such as ` #` can silently change the command. */
const SHELL_KEYS = new Set(["apply", "command", "rollback", "run", "verify"]);

/**
 * Converts a YAML syntax tree to plain values, and reports constructs that the library accepts but fleet files forbid.
 */
export function yamlTreeToValue(root: unknown): { value: YamlValue; findings: readonly ValueFinding[] } {
  const findings: ValueFinding[] = [];
  const value = convert(root, [], findings);
  return { value, findings };
}

function convert(node: unknown, path: YamlPath, findings: ValueFinding[]): YamlValue {
  if (isScalar(node)) return convertScalar(node, path, findings);
  if (isSeq(node)) return node.items.map((item, index) => convert(item, [...path, index], findings));
  if (isMap(node)) return convertMap(node, path, findings);
  // A null node is a key without a value, as in `{ a }`. An unresolved alias is reported separately.
  if (node === null || isAlias(node)) return "";
  throw new Error("a YAML tree held neither scalar, list, map nor alias");
}

function convertScalar(scalar: Scalar, path: YamlPath, findings: ValueFinding[]): string {
  const value = String(scalar.value);
  const key = path.at(-1);
  const plain = scalar.type === Scalar.PLAIN;
  const offset = scalar.range?.[0] ?? 0;
  if (plain && key === "mode" && /^(0o[0-7]|[1-7])[0-7]{2,3}$/.test(value))
    findings.push({ code: "unquoted-mode", path, offset });

  if (plain && scalar.comment && typeof key === "string" && SHELL_KEYS.has(key)) {
    findings.push({ code: "cut-by-comment", path, offset });
  }
  return value;
}

function convertMap(map: YAMLMap, path: YamlPath, findings: ValueFinding[]): YamlValue {
  const value: Record<string, YamlValue> = Object.create(null);
  for (const pair of map.items) {
    const offset = (pair.key as { range?: [number, number, number] } | null)?.range?.[0] ?? 0;
    if (!isScalar(pair.key)) {
      findings.push({ code: "complex-key", path, offset });
      continue;
    }

    const key = String(pair.key.value);
    const at = [...path, key];
    if (key === "__proto__") findings.push({ code: "reserved-key", path: at, offset });
    else if (key === "<<" && pair.key.type === Scalar.PLAIN)
      findings.push({ code: "yaml-merge-key", path: at, offset });
    else if (key in value) findings.push({ code: "duplicate-key", path: at, offset });
    else value[key] = convert(pair.value, at, findings);
  }
  return value;
}
