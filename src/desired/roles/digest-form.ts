import * as z from "zod";
import { stableJson } from "../../kit/stable-json.ts";
import type { DeclaredResource, ResourceSpec } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { writtenAttributesOf } from "../../resources/paths/omitted-attributes.ts";
import { partAttributesOf } from "../../resources/paths/part-attributes.ts";
import { withWrittenPreserve } from "../../resources/paths/preserved-attributes.ts";

/** Keeps the keys that a conversion has dropped in the digest of a resource, so that its nodes stay applied. */
export function withDroppedKeys(declared: DeclaredResource, droppedKeys: object | undefined): DeclaredResource {
  return droppedKeys === undefined ? declared : { ...declared, spec: { ...declared.spec, derived: { droppedKeys } } };
}

/** Returns a resource's declaration in the form that is hashed into digests. */
export function specForDigest(whole: ResourceSpec): Readonly<Record<string, unknown>> {
  const { derived, ...spec } = withWrittenPreserve(whole);
  const { alwaysHashed = [], schema } = resourceType(spec.type);
  const fields = { ...omitDefaultsForDigest(alwaysHashed, schema, spec), ...Object(derived).droppedKeys };
  const stated = writtenAttributesOf(whole)?.statedDefaults ?? [];
  if (stated.length > 0) return { ...fields, stated };
  return partAttributesOf(whole)?.isBitTracked ? { ...fields, executable: true } : fields;
}

/**
 * Drops keys that have their default value, unless they are in `alwaysHashed`. Otherwise a release that adds a key
 * would change the digests of unchanged files, roll out every role again and invalidate claims.
 */
export function omitDefaultsForDigest(
  alwaysHashed: readonly string[],
  schema: z.ZodType,
  value: object,
): Readonly<Record<string, unknown>> {
  const defaults = laterDefaults(alwaysHashed, schema);
  return Object.fromEntries(
    Object.entries(value).filter(([key, field]) => !defaults.has(key) || defaults.get(key) !== stableJson(field)),
  );
}

const defaultsCache = new WeakMap<z.ZodType, ReadonlyMap<string, string>>();

function laterDefaults(alwaysHashed: readonly string[], schema: z.ZodType): ReadonlyMap<string, string> {
  const cached = defaultsCache.get(schema);
  if (cached !== undefined) return cached;
  const defaults = new Map<string, string>();
  for (const [key, field] of Object.entries(shapeOf(schema))) {
    const { data } = z.safeParse(field, undefined);
    if (data !== undefined && !alwaysHashed.includes(key)) defaults.set(key, stableJson(data));
  }
  defaultsCache.set(schema, defaults);
  return defaults;
}

/** Returns the keys of a schema, each with its own schema. */
export function shapeOf(schema: z.core.$ZodType): z.ZodRawShape {
  if (schema instanceof z.ZodPipe) return { ...shapeOf(schema.in), ...shapeOf(schema.out) };
  return schema instanceof z.ZodObject ? schema.shape : {};
}
