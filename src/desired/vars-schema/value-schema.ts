import type { TemplateValue } from "../../templates/jinja/value.ts";

export type ValueType = "string" | "integer" | "number" | "boolean" | "array" | "object" | "null";

/** The part of JSON Schema 2020-12 that `vars_schema` accepts. Keywords that only the validator reads are not listed. */
export interface ValueSchema {
  readonly [keyword: string]: unknown;
  readonly description?: string;
  readonly examples?: readonly TemplateValue[];
  readonly type?: ValueType | readonly ValueType[];
  readonly enum?: readonly TemplateValue[];
  readonly items?: Subschema;
  readonly properties?: Readonly<Record<string, Subschema>>;
  readonly patternProperties?: Readonly<Record<string, Subschema>>;
  readonly additionalProperties?: Subschema;
  readonly propertyNames?: Subschema;
  readonly required?: readonly string[];
  readonly dependentRequired?: Readonly<Record<string, readonly string[]>>;
  readonly allOf?: readonly Subschema[];
  readonly anyOf?: readonly Subschema[];
  readonly oneOf?: readonly Subschema[];
  readonly not?: Subschema;
  readonly if?: Subschema;
  readonly then?: Subschema;
  readonly else?: Subschema;
}

export type Subschema = ValueSchema | boolean;

/** The schema of each variable of a role, by name. A change of one with `access` is a trust change. */
export type VarsSchema = Readonly<Record<string, ValueSchema & { readonly access?: boolean }>>;
