import type * as z from "zod";
import { mapValues } from "../../templates/jinja/value.ts";

type JsonSchema = z.core.JSONSchema.JSONSchema;

const EXPRESSION: JsonSchema = { type: "string", pattern: "\\{[{%]" };
const SECRET: JsonSchema = { type: "object", properties: { secret_ref: { type: "string" } }, required: ["secret_ref"] };

/**
 * Extends the JSON Schema of a role for Jinja: any field may be an expression, and resources accept the keys in
 * `expansion`.
 */
export function withJinjaForms(role: JsonSchema, expansion: JsonSchema): JsonSchema {
  const { resources, health } = role.properties as { resources: JsonSchema; health: JsonSchema };
  const { oneOf = [] } = resources.items as JsonSchema;
  const types = oneOf.map((type) => ({
    ...type,
    properties: { ...expansion.properties, ...relaxed(type).properties },
  }));

  return {
    ...role,
    properties: { ...role.properties, health: relaxed(health), resources: { ...resources, items: { oneOf: types } } },
  };
}

function relaxed(schema: JsonSchema): JsonSchema {
  const { properties, items, anyOf } = schema;
  return {
    ...schema,
    ...(properties && { properties: mapValues(properties, (field, key) => orExpression(field as JsonSchema, key)) }),
    ...(items && { items: orExpression(items as JsonSchema, "") }),
    ...(anyOf && { anyOf: anyOf.map(relaxed) }),
  };
}

function orExpression(field: JsonSchema, key: string): JsonSchema {
  if (key === "type" || key === "only" || key === "template") return field;
  const { description, default: fallback, ...form } = field;
  return {
    ...(description && { description }),
    default: fallback,
    anyOf: [relaxed(form), key === "content" ? SECRET : EXPRESSION],
  };
}
