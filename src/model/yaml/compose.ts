import type { DocumentOptions, ParseOptions, SchemaOptions } from "yaml";

/**
 * The parser options for all fleet files. The failsafe schema keeps every scalar a string. Duplicate keys are checked
 * separately, because the library's check is quadratic (18 s for 20,000 keys).
 */
export const COMPOSE_OPTIONS = {
  schema: "failsafe",
  resolveKnownTags: false,
  merge: false,
  uniqueKeys: false,
  prettyErrors: false,
  strict: true,
  logLevel: "silent",
} as const satisfies ParseOptions & DocumentOptions & SchemaOptions;
