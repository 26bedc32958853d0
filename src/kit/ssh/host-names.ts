import { hmac } from "@noble/hashes/hmac.js";
import { sha1 } from "@noble/hashes/legacy.js";
import { knownHostsLines } from "./known-hosts-line.ts";

/** Formats an address and port as a known_hosts name, such as `[host]:2222`. */
export function knownHostName(address: string, port: number): string {
  const plain = address.toLowerCase();
  return port === 22 ? plain : `[${plain}]:${port}`;
}

/** Returns true if a hashed known_hosts name, `|1|salt|hash`, is the HMAC-SHA1 of `name`. */
export function isHashOf(hashed: string, name: string): boolean {
  const [, , salt, hash] = hashed.split("|");
  if (salt === undefined || hash === undefined) return false;
  try {
    const key = Uint8Array.from(atob(salt), (character) => character.charCodeAt(0));
    return btoa(String.fromCharCode(...hmac(sha1, key, new TextEncoder().encode(name)))) === hash;
  } catch {
    return false;
  }
}

/** Replaces all of a host's keys in a known_hosts text with `key`. Revocations, CA lines and patterns are kept. */
export function replaceHostKey(text: string, name: string, key: string): string {
  const before = renameKnownHost(text, name, null).replace(/\n*$/, "");
  return `${before}${before === "" ? "" : "\n"}${name} ${key}\n`;
}

/** Renames a host in a known_hosts text, or removes its keys if `to` is null. */
export function renameKnownHost(text: string, from: string, to: string | null): string {
  const kept = text.split("\n").flatMap((line) => {
    const [read] = knownHostsLines(line);
    if (read === undefined || read.marker !== null) return [line];
    const isHashed = read.names.startsWith("|") && isHashOf(read.names, from);
    const names = isHashed ? [from] : read.names.split(",");
    const others = names.flatMap((one) => (one.toLowerCase() === from ? (to ?? []) : one));
    if (!isHashed && others.join() === names.join()) return [line];
    return others.length === 0 ? [] : [line.replace(read.names, () => others.join(","))];
  });
  return kept.join("\n");
}
