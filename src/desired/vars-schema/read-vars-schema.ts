import { format } from "@cfworker/json-schema";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import { isList, isMap, mapValues, type TemplateValue } from "../../templates/jinja/value.ts";
import { problemAt } from "../problem-at.ts";
import type { ValidationResult } from "../schema/check.ts";
import { inferScalarTypes } from "../schema/variables.ts";
import { describeViolation } from "./describe-violation.ts";
import { findViolations } from "./find-violations.ts";
import type { Subschema, ValueSchema, VarsSchema } from "./value-schema.ts";

const KEY = "vars_schema";
const BOUNDS = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"];
const COUNTS = ["minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties"];
const SUBSCHEMAS = ["items", "contains", "additionalProperties", "propertyNames", "not", "if", "then", "else"];

/** Reads the `vars_schema` of a role. Unlike in JSON Schema, an unknown keyword is an error, because it checks nothing. */
export function readVarsSchema(source: YamlSource): ValidationResult<VarsSchema> {
  const written = withDecimalBounds(inferScalarTypes(source.value[KEY] ?? {}, source, [KEY]));
  const diagnostics = findViolations(written, createMetaSchema()).map((violation) =>
    problemAt(source, [KEY, ...violation.path], violation.part, {
      code: "invalid-vars-schema",
      ...describeViolation(KEY, violation, "The reference of templates lists the keywords of vars_schema."),
    }),
  );
  return { value: diagnostics.length === 0 ? (written as VarsSchema) : null, diagnostics };
}

/** Fleet files have no decimals, but a bound can mean nothing else. */
function withDecimalBounds(value: TemplateValue, key = ""): TemplateValue {
  if (isList(value)) return value.map((item) => withDecimalBounds(item));
  if (isMap(value)) return mapValues(value, withDecimalBounds);
  return BOUNDS.includes(key) && /^-?\d+\.\d+$/.test(String(value)) ? Number(value) : value;
}

function createMetaSchema(): ValueSchema {
  const keywords: Record<string, Subschema> = {};
  const schema: ValueSchema = { type: ["object", "boolean"], properties: keywords, additionalProperties: false };
  const allow = (names: readonly string[], form: Subschema): void => {
    for (const name of names) keywords[name] = form;
  };

  const refused = (description: string): ValueSchema => ({ not: true, description });
  const type: ValueSchema = {
    type: "string",
    enum: ["string", "integer", "number", "boolean", "array", "object", "null"],
  };

  const pattern: ValueSchema = {
    type: "string",
    format: "regex",
    description: "Patterns are JavaScript's, with the flag u",
  };

  const keys: ValueSchema = { type: "array", items: { type: "string" } };
  allow(["type"], { anyOf: [type, { type: "array", items: type, minItems: 1 }] });
  allow(["title", "description", "$comment"], { type: "string" });
  allow(["enum", "examples"], { type: "array", minItems: 1 });
  allow(["const"], true);
  allow(["pattern"], pattern);
  allow(["format"], { enum: Object.keys(format) });
  allow(BOUNDS, { type: "number" });

  allow(COUNTS, { type: "integer", minimum: 0 });
  allow(["uniqueItems"], { type: "boolean" });
  allow(SUBSCHEMAS, schema);
  allow(["allOf", "anyOf", "oneOf"], { type: "array", items: schema, minItems: 1 });
  allow(["properties"], { type: "object", additionalProperties: schema });
  allow(["patternProperties"], { type: "object", additionalProperties: schema, propertyNames: pattern });
  allow(["required"], keys);
  allow(["dependentRequired"], { type: "object", additionalProperties: keys });

  const patternProperties = {
    "^(\\$ref|\\$defs|definitions)$": refused("Share a schema with a YAML anchor: &port, and then *port"),
    "^default$": refused("Write defaults in the role's vars"),
  };
  Object.assign(schema, { patternProperties });
  return { additionalProperties: { ...schema, properties: { ...keywords, access: { type: "boolean" } } } };
}
