import { type Schema, Validator } from "@cfworker/json-schema";
import type { YamlPath } from "../../model/yaml/place.ts";
import { containsSecret } from "../../templates/jinja/secret-marks.ts";
import { isList, isMap, type TemplateValue, type TemplateValueMap } from "../../templates/jinja/value.ts";
import { OWN_FORMATS } from "./formats.ts";
import type { Subschema, ValueSchema } from "./value-schema.ts";

/** A part of a value, and the schema that applies to it. */
interface Subject {
  readonly value: TemplateValue;
  readonly schema: ValueSchema;
  readonly path: YamlPath;
  readonly part: "key" | "value";
  /** The innermost schema with a description, which tells the user what to write. */
  readonly described: ValueSchema | undefined;
}

export interface Violation extends Subject {
  /** The keyword of `schema` that the value does not satisfy. */
  readonly keyword: string;
}

/** A secret's content is unknown until it is sent to a node. */
const CONTENT_KEYWORDS: ReadonlySet<string> = new Set(["enum", "const", "pattern", "format", "minLength", "maxLength"]);

/**
 * Returns the innermost parts of a value that violate a schema. The validator interprets schemas instead of compiling
 * them, so nothing from the repository becomes code. Patterns can take any time, which the caller must limit.
 */
export function findViolations(value: TemplateValue, schema: ValueSchema): readonly Violation[] {
  return violationsOf({ value, schema, path: [], part: "value", described: undefined }, schema);
}

/** A validator indexes its schema, which costs more than a check. */
const validators = new WeakMap<ValueSchema, Validator>();

function isValid(value: TemplateValue, schema: Subschema): boolean {
  if (typeof schema === "boolean") return schema;
  const validator = validators.get(schema) ?? new Validator(schema as Schema, { formats: OWN_FORMATS });
  validators.set(schema, validator);
  return validator.validate(value).valid;
}

function violationsOf(outer: Subject, schema: Subschema = true): readonly Violation[] {
  const { value } = outer;
  if (isValid(value, schema)) return [];
  if (typeof schema === "boolean") return [{ ...outer, keyword: "not" }];
  const subject = { ...outer, schema, described: schema.description === undefined ? outer.described : schema };
  if (!hasType(value, schema)) return [{ ...subject, keyword: "type" }];
  return [
    ...(isMap(value) ? violationsOfMembers(subject, value) : []),
    ...Object.keys(schema).flatMap((keyword) => violationsOfKeyword(subject, keyword)),
  ];
}

function hasType(value: TemplateValue, { type }: ValueSchema): boolean {
  return type === undefined || isValid(value, { type });
}

function violationsOfKeyword(subject: Subject, keyword: string): readonly Violation[] {
  const { value, schema, path } = subject;
  const isSecret = typeof value === "string" && containsSecret(value);
  if (keyword === "if")
    return isSecret ? [] : violationsOf(subject, isValid(value, schema.if ?? true) ? schema.then : schema.else);
  if (isValid(value, { [keyword]: schema[keyword] })) return [];

  switch (keyword) {
    case "properties":
    case "patternProperties":
    case "additionalProperties":
    case "propertyNames":
      return [];
    case "items":
      return (isList(value) ? value : []).flatMap((item, index) =>
        violationsOf({ ...subject, value: item, path: [...path, index] }, schema.items),
      );
    case "allOf":
      return (schema.allOf ?? []).flatMap((part) => violationsOf(subject, part));
    case "anyOf":
    case "oneOf":
      return violationsOfAlternatives(subject, keyword);
    case "not":
      return isSecret ? [] : [{ ...subject, keyword }];
    default:
      return CONTENT_KEYWORDS.has(keyword) && containsSecret(value) ? [] : [{ ...subject, keyword }];
  }
}

function violationsOfMembers(subject: Subject, map: TemplateValueMap): readonly Violation[] {
  const { properties = {}, patternProperties = {}, additionalProperties, propertyNames } = subject.schema;
  return Object.entries(map).flatMap(([key, value]) => {
    const path = [...subject.path, key];
    const atKey: Subject = { ...subject, value: key, path, part: "key" };
    const declared = [
      ...(Object.hasOwn(properties, key) ? [properties[key]] : []),
      ...Object.entries(patternProperties).flatMap(([pattern, schema]) => (isValid(key, { pattern }) ? [schema] : [])),
    ];
    if (declared.length === 0 && additionalProperties === false) return { ...atKey, keyword: "additionalProperties" };

    const schemas = declared.length === 0 ? [additionalProperties] : declared;
    return [
      ...violationsOf(atKey, propertyNames),
      ...schemas.flatMap((schema) => violationsOf({ ...subject, value, path }, schema)),
    ];
  });
}

/** If only one alternative takes a value of this type, the user meant that one. */
function violationsOfAlternatives(subject: Subject, keyword: "anyOf" | "oneOf"): readonly Violation[] {
  const results = (subject.schema[keyword] ?? []).map((schema) => violationsOf(subject, schema));
  if (results.some((found) => found.length === 0))
    return containsSecret(subject.value) ? [] : [{ ...subject, keyword }];
  const isOtherType = (violation: Violation): boolean =>
    violation.keyword === "type" && violation.path.length === subject.path.length;
  const [meant, ...others] = results.filter((found) => !found.some(isOtherType));
  if (meant !== undefined) return others.length === 0 ? meant : [{ ...subject, keyword: "anyOf" }];
  const type = results.flatMap((found) => found.find(isOtherType)?.schema.type ?? []);
  return [{ ...subject, schema: { type }, keyword: "type" }];
}
