import type { YamlPath } from "../../model/yaml/place.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import { isList, isMap, mapValues, type TemplateValue } from "../../templates/jinja/value.ts";
import { problemAt } from "../problem-at.ts";
import type { ValidationResult } from "../schema/check.ts";
import { inferScalarTypes } from "../schema/variables.ts";
import { describeViolation } from "./describe-violation.ts";
import { findViolations, type Violation } from "./find-violations.ts";
import { FORMAT_NAMES } from "./formats.ts";
import type { Subschema, ValueSchema, VarsSchema } from "./value-schema.ts";

const KEY = "vars_schema";
const BOUNDS = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"];
const COUNTS = ["minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties"];
const SUBSCHEMAS = ["items", "contains", "additionalProperties", "propertyNames", "not", "if", "then", "else"];
const SUBSCHEMA_LISTS = ["allOf", "anyOf", "oneOf"];
const SUBSCHEMA_MAPS = ["properties", "patternProperties"];

/** Reads the `vars_schema` of a role. Unlike in JSON Schema, an unknown keyword is an error, because it checks nothing. */
export function readVarsSchema(source: YamlSource): ValidationResult<VarsSchema> {
  const written = withDecimalBounds(inferScalarTypes(source.value[KEY] ?? {}, source, [KEY]));
  const diagnostics = findSchemaViolations(written).map((violation) =>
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

/** Checks one level of a schema at a time, because the validator cannot index a schema that contains itself. */
function findSchemaViolations(written: TemplateValue): readonly Violation[] {
  const nested = createMetaSchema();
  const outermost = { ...nested, properties: { ...nested.properties, access: { type: "boolean" } } } as const;
  const check = (schema: TemplateValue, meta: ValueSchema, path: YamlPath): readonly Violation[] => [
    ...findViolations(schema, meta).map((violation) => ({ ...violation, path: [...path, ...violation.path] })),
    ...listSubschemas(schema).flatMap(([place, part]) => check(part, nested, [...path, ...place])),
  ];
  return Object.entries(isMap(written) ? written : {}).flatMap(([name, schema]) => check(schema, outermost, [name]));
}

function listSubschemas(schema: TemplateValue): (readonly [YamlPath, TemplateValue])[] {
  return Object.entries(isMap(schema) ? schema : {}).flatMap(([keyword, value]): [YamlPath, TemplateValue][] => {
    if (SUBSCHEMA_LISTS.includes(keyword) && isList(value)) return value.map((part, index) => [[keyword, index], part]);
    if (SUBSCHEMA_MAPS.includes(keyword) && isMap(value))
      return Object.entries(value).map(([key, part]) => [[keyword, key], part]);
    return SUBSCHEMAS.includes(keyword) ? [[[keyword], value]] : [];
  });
}

/** Returns the schema of a schema's own keywords. */
function createMetaSchema(): ValueSchema {
  const keywords: Record<string, Subschema> = {};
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
  allow(["format"], { enum: FORMAT_NAMES });
  allow(BOUNDS, { type: "number" });

  allow(COUNTS, { type: "integer", minimum: 0 });
  allow(["uniqueItems"], { type: "boolean" });
  allow(SUBSCHEMAS, true);
  allow(SUBSCHEMA_LISTS, { type: "array", minItems: 1 });
  allow(["properties"], { type: "object" });
  allow(["patternProperties"], { type: "object", propertyNames: pattern });
  allow(["required"], keys);
  allow(["dependentRequired"], { type: "object", additionalProperties: keys });

  const patternProperties = {
    "^(\\$ref|\\$defs|definitions)$": refused("Share a schema with a YAML anchor: &port, and then *port"),
    "^default$": refused("Write defaults in the role's vars"),
  };
  return { type: ["object", "boolean"], properties: keywords, patternProperties, additionalProperties: false };
}
