import { RESOURCE_CATALOGUE } from "../../resources/index.ts";
import type { ResourceType } from "../../resources/resource-type.ts";
import { shapeOf } from "./digest-form.ts";

const DECLARABLE = new Map<unknown, ResourceType>(RESOURCE_CATALOGUE.map((type) => [type.type, type]));

/** Returns the type that an entry of a manifest names, before the entry has been validated. */
export function writtenTypeOf(entry: unknown): ResourceType | undefined {
  return DECLARABLE.get(Object(entry).type);
}

/** The keys of an unrendered entry that are about its content, as the `content` capability names them. */
const CONTENT_KEYS = ["content", "source", "template"] as const;

type ContentKey = (typeof CONTENT_KEYS)[number];

/** Returns the content keys of an unrendered entry, without those to which its type gives a meaning of its own. */
export function contentKeysOf<Value>(entry: Readonly<Record<string, Value>>): Partial<Record<ContentKey, Value>> {
  const type = writtenTypeOf(entry);
  const own = type === undefined || type.content !== undefined ? {} : shapeOf(type.schema);
  const keys = CONTENT_KEYS.filter((key) => key in entry && !(key in own));
  return Object.fromEntries(keys.map((key) => [key, entry[key]]));
}

/** Returns the keys of a written resource whose values keep the types that variables have. */
export function typedKeysOf(written: unknown): readonly string[] {
  return writtenTypeOf(written)?.templating?.typedKeys ?? [];
}

/** Returns whether a `source` is a template unless its entry says otherwise. */
export function isTemplateName(source: unknown): boolean {
  return typeof source === "string" && source.endsWith(".j2");
}
