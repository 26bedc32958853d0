import * as z from "zod";
import { duration } from "../../model/scalar.ts";
import type { ResourceType } from "../../resources/resource-type.ts";
import { adaptSchemaForEditors } from "./json-schemas.ts";

/** The documentation of one key of a resource or fleet file. */
export interface ResourceField {
  readonly key: string;
  /** A human-readable type, such as `text`, `true or false` or `list of text`. */
  readonly kind: string;
  /** The default value as YAML text, or null if there is no default. */
  readonly fallback: string | null;
  readonly required: boolean | "unless-absent";
  readonly meaning: string;
}

interface Property {
  readonly type?: string;
  readonly pattern?: string;
  readonly oneOf?: readonly Property[];
  readonly anyOf?: readonly Property[];
  readonly properties?: Readonly<Record<string, Property>>;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly description?: string;
  readonly readOnly?: boolean;
  readonly items?: Property;
}

const OPTIONS = { io: "input", target: "draft-7", override: adaptSchemaForEditors } as const;

/** Lists the keys of a resource type for documentation, in schema order and without `type`. */
export function resourceFields(type: Pick<ResourceType, "schema" | "docs">): readonly ResourceField[] {
  const { properties = {}, required = [] } = z.toJSONSchema(type.schema, OPTIONS);
  return Object.entries(properties as Record<string, Property>)
    .filter(([key]) => key !== "type")
    .map(([key, property]) =>
      fieldOf(key, property, type.docs.requiredUnlessAbsent?.includes(key) ? "unless-absent" : required.includes(key)),
    );
}

/** Lists the keys of a fleet file for documentation, including documented nested keys such as `waves.canary`. */
export function fileFields(schema: z.ZodType): readonly ResourceField[] {
  const { properties = {}, required = [] } = z.toJSONSchema(schema, OPTIONS) as Property;
  return Object.entries(properties).flatMap(([key, property]) => {
    if (property.readOnly === true) return [];

    const isOptional = !required.includes(key) || property.anyOf !== undefined;
    const inner = mapsIn(property).flatMap((map) =>
      Object.entries(map.properties ?? {}).map(([child, value]) =>
        fieldOf(`${key}.${child}`, value, !isOptional && (map.required ?? []).includes(child)),
      ),
    );

    const isMap = property.properties !== undefined;
    const own = isMap && property.description === undefined ? [] : [fieldOf(key, property, required.includes(key))];
    const shown = inner.filter(({ meaning }) => !isMap || meaning !== "");
    const nested = Object.entries(property.properties ?? {}).flatMap(([child, value]) =>
      itemFields(`${key}.${child}`, value),
    );
    const rows = [...shown, ...nested].sort((a, b) => rank(shown, a) - rank(shown, b));
    return [...own, ...rows, ...itemFields(key, property)];
  });
}

/** Places the keys of a list's items directly after the list itself. */
function rank(siblings: readonly ResourceField[], { key }: ResourceField): number {
  return siblings.findIndex((sibling) => sibling.key === key.split("[]")[0]);
}

/** Lists the documented keys of the maps in a list, such as `stages[].soak`. Agents have a table of their own. */
function itemFields(key: string, { items }: Property): readonly ResourceField[] {
  if (key === "agents") return [];
  return Object.entries(items?.properties ?? {})
    .filter(([, value]) => value.description !== undefined)
    .map(([child, value]) => fieldOf(`${key}[].${child}`, value, items?.required?.includes(child) === true));
}

function mapsIn(property: Property): readonly Property[] {
  return property.properties === undefined ? (property.anyOf ?? []).flatMap(mapsIn) : [property];
}

function fieldOf(key: string, property: Property, required: ResourceField["required"]): ResourceField {
  const fallback = property.default === undefined ? null : written(property.default);
  return { key, kind: kindOf(property), fallback, required, meaning: property.description ?? "" };
}

function kindOf(property: Property): string {
  if (property.type === "boolean") return "true or false";
  if (property.const !== undefined) return String(property.const);
  if (property.enum !== undefined)
    return property.enum
      .map((value) => `\`${value}\``)
      .join(", ")
      .replace(/, (?=[^,]*$)/, " or ");

  if (property.type === "integer" || property.type === "number") return property.type;
  if (property.pattern !== undefined && property.pattern === duration.meta()?.pattern) return "duration";
  if (property.pattern?.startsWith("^\\/")) return "absolute path";

  const variants = property.anyOf ?? property.oneOf;
  if (variants !== undefined) {
    const kinds = variants.map((property) => (mapsIn(property).length > 0 ? "map" : kindOf(property)));
    return [...new Set(kinds)].join(" or ");
  }

  if (property.properties !== undefined) return `map (${keysOf(property)})`;
  if (property.items?.properties !== undefined) return `list of maps (${keysOf(property.items)})`;
  if (property.type === "array") return `list of ${kindOf(property.items ?? {})}`;
  return property.type === "object" ? "map" : "text";
}

function keysOf({ properties = {} }: Property): string {
  return Object.keys(properties)
    .map((key) => `\`${key}\``)
    .join(", ");
}

function written(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}
