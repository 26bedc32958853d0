import { binaryText, bytesOf } from "../kit/base64.ts";
import { isFileContent } from "./file-content.ts";
import { byteContent } from "./text-content.ts";

/** Plain values, maps and file contents as one JSON text, for another process of the same rollcall. */
export function packed(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) => {
    if (inner instanceof Map) return { $map: [...inner] };
    if (isFileContent(inner)) return { $bytes: btoa(binaryText(inner.bytes())) };
    return isLikeOurs(inner) ? { $object: Object.entries(inner) } : inner;
  });
}

/** Its keys are somebody else's, and one of them is a word of this format. */
function isLikeOurs(value: unknown): value is object {
  return typeof value === "object" && value !== null && WORDS.some((word) => word in value);
}

const WORDS = ["$map", "$bytes", "$object"] as const;

/** What {@link packed} was given. Only for a text that is known to be its own. */
export function unpacked(text: string): unknown {
  return JSON.parse(text, (_key, inner: unknown) => {
    if (typeof inner !== "object" || inner === null) return inner;
    if ("$map" in inner) return new Map(inner.$map as [unknown, unknown][]);
    if ("$object" in inner) return Object.fromEntries(inner.$object as [string, unknown][]);
    return "$bytes" in inner ? byteContent(bytesOf(inner.$bytes as string) ?? new Uint8Array()) : inner;
  });
}
