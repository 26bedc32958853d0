import { type PublicKey, readPublicKey } from "./public-key.ts";

/** One parsed line of an OpenSSH known_hosts file. */
export interface KnownHostsLine {
  readonly marker: "revoked" | "cert-authority" | null;
  /** Comma-separated host patterns, or one hashed name. */
  readonly names: string;
  readonly key: PublicKey;
}

/** Formats a known_hosts line in canonical form, so that `ssh` receives exactly what reviewers are shown. */
export function formatKnownHostsLine({ marker, names, key }: KnownHostsLine): string {
  return `${marker === null ? "" : `@${marker} `}${names} ${key.type} ${key.base64}\n`;
}

/**
 * Parses a known_hosts file. It skips malformed lines, as OpenSSH does, and lines with ambiguous non-ASCII characters.
 */
export function knownHostsLines(text: string): readonly KnownHostsLine[] {
  return text.split(/\r?\n/).flatMap((written) => parseLine(written) ?? []);
}

function parseLine(line: string): KnownHostsLine | undefined {
  const words = line.replace(/^[ \t]+/, "").split(/[ \t]+/);
  if (words[0] === "" || words[0]?.startsWith("#")) return undefined;
  const marker = words[0]?.startsWith("@") ? words.shift()?.slice(1) : null;
  if (marker !== null && marker !== "revoked" && marker !== "cert-authority") return undefined;
  const [names = "", , base64 = ""] = words;
  const key = /^[!-~]+ [!-~]+$/.test(`${names} ${base64}`) ? readPublicKey(base64) : undefined;
  return key === undefined ? undefined : { marker, names, key };
}
