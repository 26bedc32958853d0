import * as z from "zod";
import type { FactName, Facts } from "../../model/node/declared-facts.ts";
import { positiveInteger, text } from "../../model/scalar.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import type { TemplateValue, TemplateValueMap } from "../../templates/jinja/value.ts";
import { isList, isMap, mapValues } from "../../templates/jinja/value.ts";
import type { VarsSchema } from "../vars-schema/value-schema.ts";
import type { ValidationResult } from "./check.ts";

const variableName = z.string().regex(/^[A-Za-z_][A-Za-z0-9_]*$/, "must hold only letters, digits and _");

/** The schema of `vars` in a role, fleet.yaml, a group or a node. */
export const variablesSchema = z
  .record(variableName, z.unknown())
  .transform((written) => written as TemplateValueMap)
  .prefault({});

/** The outline of a role's `vars_schema`. `readVarsSchema` checks its keywords. */
export const varsSchemaOutline = z
  .record(variableName, z.record(z.string(), z.unknown()))
  .transform((written) => written as VarsSchema);

export const declaredFactsSchema = z
  .strictObject({
    os_family: text.describe("`debian`, `redhat`, `suse`, or the distribution itself."),
    distribution: text.describe("`ID` of /etc/os-release, such as `ubuntu`."),
    release: text.describe("`VERSION_ID` of /etc/os-release, as text."),
    codename: text.describe("`VERSION_CODENAME` of /etc/os-release."),
    architecture: text.describe("As `uname -m` prints it."),
    hostname: text.describe("The host name up to its first dot."),
    fqdn: text.describe("The fully qualified host name."),
    ipv4: text.describe("The IPv4 address of the default route, or the first global one."),
    ipv6: text.describe("The same for IPv6."),
    cpus: positiveInteger.describe("The number of processors."),
    memory_mb: positiveInteger.describe("Total memory in MiB."),
  } satisfies Record<FactName, z.ZodType>)
  .partial()
  .transform((written) => written as Facts)
  .prefault({})
  .describe("What templates may know about the machine. `rollcall node facts --write` fills them in.");

/** Converts unquoted `true`, `false` and decimal integers to booleans and numbers. All other scalars stay strings. */
export function inferScalarTypes(value: TemplateValue, source: YamlSource, path: YamlPath): TemplateValue {
  if (isList(value)) return value.map((item, index) => inferScalarTypes(item, source, [...path, index]));
  if (isMap(value)) return mapValues(value, (item, key) => inferScalarTypes(item, source, [...path, key]));
  if (typeof value !== "string" || !isTypedWord(value)) return value;
  return isQuotedScalar(value, source, path) ? value : (JSON.parse(value) as TemplateValue);
}

/** Returns whether a variable with this value is a number or a boolean when it has no quotes. */
export function isTypedWord(value: string): boolean {
  return /^(true|false|0|-?[1-9]\d{0,14})$/.test(value);
}

export function isQuotedScalar(value: string, source: YamlSource, path: YamlPath): boolean {
  // Locating a value parses the file again, so first rule out quoting with a cheap text search.
  if (![`"${value}"`, `'${value}'`, "|-", ">-"].some((mark) => source.text.includes(mark))) return false;
  const { line, column } = source.locate(path, "value");
  return /["'|>]/.test(source.text.split("\n", line).at(-1)?.[column - 1] ?? "");
}

export function withTypedVariables<File extends { readonly vars: TemplateValueMap }>(
  checked: ValidationResult<File>,
  source: YamlSource,
): ValidationResult<File> {
  const { value } = checked;
  if (value === null || source.value.vars === undefined) return checked;
  return { ...checked, value: { ...value, vars: inferScalarTypes(value.vars, source, ["vars"]) } };
}
