import * as z from "zod";
import { FORMAT_1 } from "./format-1.ts";
import { FORMAT_2 } from "./format-2.ts";
import { FORMAT_3 } from "./format-3.ts";
import { FORMAT_4 } from "./format-4.ts";
import { FORMAT_5 } from "./format-5.ts";
import { FORMAT_6 } from "./format-6.ts";
import { FORMAT_7 } from "./format-7.ts";
import { NEWEST_FORMAT } from "./newest-format.ts";

/** The frozen descriptions of the released formats, starting with format 1. */
export const RELEASED_FORMATS = [FORMAT_1, FORMAT_2, FORMAT_3, FORMAT_4, FORMAT_5, FORMAT_6, FORMAT_7] as const;

/** The `v` field of a stored document. */
export const formatVersion = z.int().min(1).max(NEWEST_FORMAT);

export const UPDATE_HINT = "update rollcall everywhere it writes this record";

/**
 * Returns the oldest format that can hold a document. Writing it keeps older builds working until the fleet uses a
 * newer feature.
 */
export function formatNeededBy(kind: keyof typeof FORMAT_1, document: object): number {
  const index = RELEASED_FORMATS.findIndex((format) => {
    const fits = (value: unknown): boolean => format[kind].safeParse(value).success;
    // A key whose value is undefined is never written, so it must not count.
    return fits(document) || fits(JSON.parse(JSON.stringify(document)));
  });
  return index === -1 ? NEWEST_FORMAT : index + 1;
}

/** Returns the format that a document declares. Format 1 has no `v` in events or in the files on nodes. */
export function declaredFormat(document: unknown): number {
  const isMarked = typeof document === "object" && document !== null && "v" in document;
  return isMarked && typeof document.v === "number" ? document.v : 1;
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
  if (format > NEWEST_FORMAT) return `it is of version ${format}, this rollcall reads up to version ${NEWEST_FORMAT}`;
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
