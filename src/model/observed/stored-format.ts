import * as z from "zod";

/** The format in which rollcall stores everything, in git and on nodes. */
export const STORED_FORMAT = 8;

/** The `v` field of a stored document. */
export const formatVersion = z.literal(STORED_FORMAT);

export const UPDATE_HINT = "update rollcall everywhere it writes this record";

/** Returns the format that a document declares, or 0 if it declares none. */
function declaredFormat(document: unknown): number {
  const isMarked = typeof document === "object" && document !== null && "v" in document;
  return isMarked && typeof document.v === "number" ? document.v : 0;
}

interface SchemaIssue {
  readonly code?: string;
  readonly path: readonly PropertyKey[];
  readonly keys?: readonly string[];
}

/**
 * Returns why a document must come from a newer build, or null if it is valid or merely corrupt. It is newer if it
 * declares a higher format, or if unknown keys and values are its only `issues`.
 */
export function newerFormatReason(document: unknown, issues: readonly SchemaIssue[] = []): string | null {
  const format = declaredFormat(document);
  if (format > STORED_FORMAT) return `it is of version ${format}, this rollcall reads up to version ${STORED_FORMAT}`;
  const isUnknown = ({ code, path }: SchemaIssue): boolean =>
    code === "unrecognized_keys" || (code === "invalid_value" && typeof valueAt(document, path) === "string");
  const [first] = issues;
  if (first === undefined || !issues.every(isUnknown)) return null;
  const field = [...first.path, ...(first.keys ?? []).slice(0, 1)].map(String).join(".").slice(0, 100);
  return `this rollcall does not know the ${first.keys === undefined ? "value of" : "field"} ${field}`;
}

function valueAt(document: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce((value, key) => (value as Record<PropertyKey, unknown> | undefined)?.[key], document);
}
