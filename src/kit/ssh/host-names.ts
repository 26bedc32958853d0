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

/**
 * Replaces all keys of some hosts in a known_hosts text. Each key is `TYPE BASE64`, and a host with an empty list is
 * removed. Revocations, CA lines and patterns are kept.
 */
export function replaceHostKeys(text: string, keys: ReadonlyMap<string, readonly string[]>): string {
  const rest = renameKnownHosts(text, new Map([...keys.keys()].map((name) => [name, null])));
  const lineEnd = text.includes("\r\n") ? "\r\n" : "\n";
  const added = [...keys].flatMap(([name, own]) => own.map((key) => `${name} ${key}${lineEnd}`)).join("");
  if (added === "") return rest;
  const before = rest.trimEnd();
  return before === "" ? added : before + lineEnd + added;
}

/** Renames hosts in a known_hosts text. A host whose new name is null loses its keys. */
export function renameKnownHosts(text: string, newNames: ReadonlyMap<string, string | null>): string {
  const kept = text.split("\n").flatMap((line) => {
    const [read] = knownHostsLines(line.trimEnd());
    if (read === undefined || read.marker !== null) return [line];

    const names = read.names.startsWith("|")
      ? [...newNames.keys()].filter((name) => isHashOf(read.names, name))
      : read.names.split(",");
    if (!names.some((name) => newNames.has(name.toLowerCase()))) return [line];

    const others = names.flatMap((name) =>
      newNames.has(name.toLowerCase()) ? (newNames.get(name.toLowerCase()) ?? []) : name,
    );
    return others.length === 0 ? [] : [line.replace(read.names, () => others.join(","))];
  });
  return kept.join("\n");
}
