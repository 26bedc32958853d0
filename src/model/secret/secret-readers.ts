import { sha256Hex } from "../../kit/digest.ts";
import { type FileContent, firstBytesOf } from "../file-content.ts";

// age does not say for whom a file is encrypted. rollcall therefore adds a stanza of its own to the header, which every
// implementation of age skips. It is part of the file, so no merge can separate the two.

export const READERS_STANZA = "rollcall-readers";

const ARMOR = /^\s*-----BEGIN AGE ENCRYPTED FILE-----([^-]*)/;
const MAX_HEADER_BYTES = 256 * 1024;

export interface SecretReaders {
  /** The number of keys that can decrypt it. */
  readonly count: number;
  /** Their fingerprints, unless another program has encrypted it. */
  readonly fingerprints: ReadonlySet<string> | null;
}

export function fingerprintOf(recipient: string): string {
  return sha256Hex(recipient).slice(0, 16);
}

export function formatReaders(recipients: readonly string[]): string {
  return recipients.map(fingerprintOf).join(" ");
}

/** Reads an encrypted file's header, without a key. Returns null if it has none. */
export function readSecretReaders(content: FileContent): SecretReaders | null {
  const text = new TextDecoder().decode(firstBytesOf(content, MAX_HEADER_BYTES));
  const armored = ARMOR.exec(text)?.[1];
  const file = armored === undefined ? text : decodeBase64(armored);
  const end = file.indexOf("\n--- ");
  if (!file.startsWith("age-encryption.org/v1\n") || end === -1) return null;

  const stanzas = file.slice(0, end).split("\n-> ").slice(1);
  const own = stanzas.find((stanza) => stanza.startsWith(`${READERS_STANZA}\n`));
  // rage adds a stanza without a meaning.
  const keys = stanzas.filter((stanza) => stanza !== own && !/^\S*-grease\s/.test(stanza));
  const listed = own === undefined ? null : decodeBase64(own.slice(READERS_STANZA.length)).split(" ");
  return { count: keys.length, fingerprints: listed && new Set(listed) };
}

function decodeBase64(text: string): string {
  const letters = text.replace(/[^A-Za-z0-9+/]/g, "");
  return atob(letters.length % 4 === 1 ? letters.slice(0, -1) : letters);
}
