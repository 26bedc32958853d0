import { decodeBase64, toBinaryString } from "../base64.ts";

/** One line of an authorized_keys file. */
export interface AuthorizedKey {
  readonly options: readonly string[];
  readonly type: string;
  readonly base64: string;
  readonly comment: string;
}

const LINE = /^(?!#)(?:((?:[^\s"]|"(?:\\.|[^"\\])*")+)\s+)??((?:sk-)?(?:ssh|ecdsa)-[\w@.-]+)\s+(\S+)\s*(.*)$/;

export function parseAuthorizedKey(line: string): AuthorizedKey | null {
  const [, options = "", type, base64, comment = ""] = LINE.exec(line.trim()) ?? [];
  if (type === undefined || base64 === undefined) return null;
  return { options: options.match(/(?:[^,"]|"(?:\\.|[^"\\])*")+/g) ?? [], type, base64, comment };
}

/** Returns whether a text has a key's type and the start of its data anywhere, as a comment does that has swallowed a line. */
export function containsKey(text: string): boolean {
  return /(ssh|ecdsa)-[\w@.-]{1,60}\s+AAAA[A-Za-z0-9+/]{16}/.test(text);
}

export function formatAuthorizedKey({ options, type, base64, comment }: AuthorizedKey): string {
  return [options.join(","), type, base64, comment].filter((part) => part !== "").join(" ");
}

/** The number of length-prefixed fields in each key type's wire format, including the type name. */
const FIELD_COUNTS: readonly (readonly [RegExp, number])[] = [
  [/^(ssh-rsa|ecdsa-|sk-ssh-)/, 3],
  [/^sk-ecdsa-/, 4],
  [/^ssh-dss/, 5],
];

/** Returns false if the key is truncated, has trailing bytes, or does not match its declared type. */
export function isCompleteKey(line: string): boolean {
  const key = parseAuthorizedKey(line);
  let rest = key === null ? undefined : decodeBase64(key.base64);
  if (key === null || rest === undefined) return false;

  const fields: string[] = [];
  while (rest.length >= 4) {
    const end: number = 4 + new DataView(rest.buffer, rest.byteOffset).getUint32(0);
    if (end > rest.length) return false;
    fields.push(toBinaryString(rest.subarray(4, end)));
    rest = rest.subarray(end);
  }

  const expected = FIELD_COUNTS.find(([type]) => type.test(key.type))?.[1] ?? 2;
  return rest.length === 0 && fields[0] === key.type && fields.length === expected;
}
