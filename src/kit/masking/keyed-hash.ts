import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";

/** The size in bytes of the random hash key that each run generates. */
export const HASH_KEY_SIZE = 32;

/**
 * Returns a truncated HMAC-SHA-256 of a secret that is safe to show in reports. Equal values match within a run, and
 * the key is discarded, so even short secrets cannot be guessed.
 */
export function keyedHash(key: Uint8Array, value: string): string {
  if (key.length !== HASH_KEY_SIZE) throw new Error(`a hash key has ${HASH_KEY_SIZE} bytes, not ${key.length}`);
  return `hmac:${bytesToHex(hmac(sha256, key, new TextEncoder().encode(value)).subarray(0, 16))}`;
}
