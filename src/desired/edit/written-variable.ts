import { stableJson } from "../../kit/stable-json.ts";
import { textContent } from "../../model/text-content.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../model/yaml/values.ts";

/** A variable's value as YAML on one line, and as the parser returns it before types are inferred. */
export interface WrittenVariable {
  readonly yaml: string;
  readonly value: YamlValue;
}

const WORD = /^[\w./~+-]+$/;
const ENCLOSED = /^(\[.*\]|\{.*\}|".*"|'.*')$/;

/**
 * Returns how to write what a person typed as a variable's value. A word, a list, a map and quoted text stay as typed,
 * because added quotes would change their type and silence `ambiguous-value`. Anything else is text.
 */
export function formatVariable(name: string, typed: string): WrittenVariable {
  const text = { yaml: JSON.stringify(typed), value: typed };
  if (!WORD.test(typed) && !ENCLOSED.test(typed)) return text;

  // The node's file may have its variables in either style.
  const entry = `${JSON.stringify(name)}: ${typed}`;
  const inLines = readVariable(name, `vars:\n  ${entry}\n`);
  const inBraces = readVariable(name, `vars: { ${entry} }\n`);
  const isReadable = inLines !== undefined && inBraces !== undefined && stableJson(inLines) === stableJson(inBraces);
  return isReadable ? { yaml: typed, value: inLines } : text;
}

function readVariable(name: string, yaml: string): YamlValue | undefined {
  const { source, diagnostics } = readYaml("node.yaml", textContent(yaml));
  return diagnostics.length === 0 ? Object(source?.value.vars)[name] : undefined;
}
