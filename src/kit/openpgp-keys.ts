import { sha1 } from "@noble/hashes/legacy.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, concatBytes } from "@noble/hashes/utils.js";

export interface OpenPgpKey {
  /** The fingerprint of the primary key, as gpg prints it. */
  readonly fingerprint: string;
  /** The first user ID. It is whatever the key's author chose, and proves nothing. */
  readonly userId: string;
  readonly subkeys: readonly string[];
}

interface Packet {
  readonly tag: number;
  readonly body: Uint8Array;
}

const PUBLIC_KEY = 6;
const USER_ID = 13;
const PUBLIC_SUBKEY = 14;

/** Lists the public keys in a binary OpenPGP keyring. Returns null unless all of it can be read. */
export function readOpenPgpKeys(bytes: Uint8Array): readonly OpenPgpKey[] | null {
  const packets = readPackets(bytes);
  if (packets?.[0]?.tag !== PUBLIC_KEY) return null;

  const keys: { fingerprint: string; userId: string; subkeys: string[] }[] = [];
  for (const { tag, body } of packets) {
    const current = keys.at(-1);
    if (tag === USER_ID && current?.userId === "") current.userId = new TextDecoder().decode(body);
    if (tag !== PUBLIC_KEY && tag !== PUBLIC_SUBKEY) continue;
    const fingerprint = fingerprintOf(body);
    if (fingerprint === null) return null;
    if (tag === PUBLIC_KEY) keys.push({ fingerprint, userId: "", subkeys: [] });
    else current?.subkeys.push(fingerprint);
  }
  return keys;
}

function fingerprintOf(body: Uint8Array): string | null {
  const [version] = body;
  const length = Uint8Array.of(body.length >>> 24, body.length >>> 16, body.length >>> 8, body.length);
  if (version === 4) return bytesToHex(sha1(concatBytes(Uint8Array.of(0x99), length.subarray(2), body))).toUpperCase();
  if (version !== 5 && version !== 6) return null;
  return bytesToHex(sha256(concatBytes(Uint8Array.of(version === 5 ? 0x9a : 0x9b), length, body))).toUpperCase();
}

function readPackets(bytes: Uint8Array): readonly Packet[] | null {
  const packets: Packet[] = [];
  let rest = bytes;
  while (rest.length > 0) {
    const header = readHeader(rest);
    if (header === null || header.size + header.length > rest.length) return null;
    packets.push({ tag: header.tag, body: rest.subarray(header.size, header.size + header.length) });
    rest = rest.subarray(header.size + header.length);
  }
  return packets;
}

/** Reads a packet header in the old or the new format. Keys never have a partial or an open length. */
function readHeader(
  bytes: Uint8Array,
): { readonly tag: number; readonly size: number; readonly length: number } | null {
  const [first = 0, second = 0, third = 0] = bytes;
  const numberAt = (start: number, count: number): number =>
    bytes.subarray(start, start + count).reduce((sum, byte) => sum * 256 + byte, 0);
  if (first < 0x80) return null;
  if (first < 0xc0) {
    const count = [1, 2, 4][first & 3];
    return count === undefined ? null : { tag: (first >> 2) & 15, size: 1 + count, length: numberAt(1, count) };
  }

  const tag = first & 63;
  if (second < 192) return { tag, size: 2, length: second };
  if (second < 224) return { tag, size: 3, length: (second - 192) * 256 + third + 192 };
  return second === 255 ? { tag, size: 6, length: numberAt(2, 4) } : null;
}
