import { binaryText, bytesOf } from "../kit/base64.ts";
import { isFileContent } from "./file-content.ts";
import { byteContent } from "./text-content.ts";

/** Serializes plain values, maps and file contents as JSON, for another process of the same rollcall version. */
export function packed(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) => {
    if (inner instanceof Map) return { $map: [...inner] };
    if (isFileContent(inner)) return { $bytes: btoa(binaryText(inner.bytes())) };
    return isLikeOurs(inner) ? { $object: Object.entries(inner) } : inner;
  });
}

/** Returns whether an object has a key that this format reserves, so that it must be escaped. */
function isLikeOurs(value: unknown): value is object {
  return typeof value === "object" && value !== null && WORDS.some((word) => word in value);
}

const WORDS = ["$map", "$bytes", "$object"] as const;

/** Parses the output of {@link packed}. It does no validation, so the text must be trusted. */
export function unpacked(text: string): unknown {
  return JSON.parse(text, (_key, inner: unknown) => {
    if (typeof inner !== "object" || inner === null) return inner;
    if ("$map" in inner) return new Map(inner.$map as [unknown, unknown][]);
    if ("$object" in inner) return Object.fromEntries(inner.$object as [string, unknown][]);
    return "$bytes" in inner ? byteContent(bytesOf(inner.$bytes as string) ?? new Uint8Array()) : inner;
  });
}
