import type { Diagnostic } from "../../kit/diagnostic.ts";
import { formatCommand } from "../../model/next-step.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import { problemAt } from "../problem-at.ts";
import type { ValidationResult } from "./check.ts";

type Path = readonly (string | number)[];

export function withNodeDeprecations<Value>(
  checked: ValidationResult<Value>,
  source: YamlSource,
): ValidationResult<Value> {
  const warnings: Diagnostic[] = [];
  const warn = (path: Path, what: string, hint: string): void => {
    warnings.push(warning(source, path, `${what} is deprecated`, hint));
  };
  if ("enabled" in source.value)
    warn(
      ["enabled"],
      "enabled",
      `It still works. To skip a node for a while: ${formatCommand("node down", "NODE", "--reason", "…")}`,
    );

  if ("state" in source.value)
    warn(["state"], "state", `It still works. To retire a node: ${formatCommand("node remove", "NODE")}`);
  for (const claim of itemPaths(source, "claims"))
    if (yamlValueAtPath(source, [...claim, "digest"]) === undefined)
      warn(
        claim,
        "a claim without a digest",
        `It covers every version. To claim the current one: ${formatCommand("node claim", "NODE", "UNIT", "--note", "…")}`,
      );

  return withWarnings(checked, warnings);
}

/** Returns the raw YAML value at a path, or undefined if there is none. */
export function yamlValueAtPath({ value }: Pick<YamlSource, "value">, path: Path): unknown {
  return path.reduce<unknown>((inner, step) => (inner as Record<string | number, unknown> | undefined)?.[step], value);
}

/** The path of each item in a top-level list. */
export function itemPaths({ value }: Pick<YamlSource, "value">, key: string): readonly Path[] {
  const list = value[key];
  return Array.isArray(list) ? list.map((_item, index) => [key, index]) : [];
}

function warning(source: YamlSource, path: Path, message: string, hint: string): Diagnostic {
  return problemAt(source, path, "key", { code: "deprecated", severity: "warning", message, hint });
}

function withWarnings<Value>(
  checked: ValidationResult<Value>,
  warnings: readonly Diagnostic[],
): ValidationResult<Value> {
  return warnings.length === 0 || checked.value === null
    ? checked
    : { ...checked, diagnostics: [...checked.diagnostics, ...warnings] };
}
