import { decodeBase64, toBinaryString } from "../../../kit/base64.ts";
import { isFileContent } from "../../../model/file-content.ts";
import { byteContent } from "../../../model/text-content.ts";

/** Serializes plain values, maps and file contents as JSON, for another process of the same rollcall version. */
export function packAsJson(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) => {
    if (inner instanceof Map) return { $map: [...inner] };
    if (isFileContent(inner)) return { $bytes: btoa(toBinaryString(inner.bytes())) };
    return hasReservedKey(inner) ? { $object: Object.entries(inner) } : inner;
  });
}

/** Returns whether an object has a key that this format reserves, so that it must be escaped. */
function hasReservedKey(value: unknown): value is object {
  return typeof value === "object" && value !== null && RESERVED_KEYS.some((word) => word in value);
}

const RESERVED_KEYS = ["$map", "$bytes", "$object"] as const;

/** Parses the output of {@link packed}. It does no validation, so the text must be trusted. */
export function unpackFromJson(text: string): unknown {
  return JSON.parse(text, (_key, inner: unknown) => {
    if (typeof inner !== "object" || inner === null) return inner;
    if ("$map" in inner) return new Map(inner.$map as [unknown, unknown][]);
    if ("$object" in inner) return Object.fromEntries(inner.$object as [string, unknown][]);
    return "$bytes" in inner ? byteContent(decodeBase64(inner.$bytes as string) ?? new Uint8Array()) : inner;
  });
}
