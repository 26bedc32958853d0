import { sha256Hex } from "../kit/digest.ts";
import type { FileContent } from "./file-content.ts";

/** Encodes a string as UTF-8 file content. */
export function textContent(text: string): FileContent {
  return byteContent(new TextEncoder().encode(text));
}

/** Decodes file content as UTF-8. Invalid bytes become replacement characters. */
export function contentText(content: FileContent): string {
  return new TextDecoder().decode(content.bytes());
}

/** Wraps bytes as file content. The hash is computed on first use. */
export function byteContent(bytes: Uint8Array): FileContent {
  let sha256: string | undefined;
  return {
    get sha256() {
      sha256 ??= sha256Hex(bytes);
      return sha256;
    },
    size: bytes.length,
    bytes: () => bytes,
  };
}
