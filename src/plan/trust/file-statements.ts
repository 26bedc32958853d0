import { decodeBase64 } from "../../kit/base64.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { type OpenPgpKey, readOpenPgpKeys } from "../../kit/openpgp-keys.ts";
import { parseAuthorizedKey } from "../../kit/ssh/authorized-key.ts";
import { fingerprint, readPublicKey } from "../../kit/ssh/public-key.ts";
import type { FileTrustCode } from "../../model/document/trust-change.ts";
import type { FileContent } from "../../model/file-content.ts";

/** One rule, key or attribute of a file that grants access. */
export interface Statement {
  /** What a reviewer reads. */
  readonly text: string;
  /** What is compared, which includes whatever `text` abbreviates. It is never shown. */
  readonly exact: string;
}

export function statement(text: string, exact = text): Statement {
  return { text, exact };
}

/** Larger files are programs or data rather than rules, and are identified by their checksum. */
const MAX_READ_BYTES = 4 * 1024 * 1024;

/** Lists what a file says: its keys by fingerprint, and its other lines without comments. */
export function contentStatements(content: FileContent, code: FileTrustCode): readonly Statement[] {
  const opaque = [statement(`${content.size} bytes with sha256:${content.sha256}`)];
  if (code === "setuid" || content.size > MAX_READ_BYTES) return opaque;

  const bytes = content.bytes();
  const keys = readOpenPgpKeys(bytes);
  if (keys !== null) return keyStatements(keys, content.sha256);

  // The programs that read rules also accept a file with a stray zero byte, so only a program's header hides the lines.
  const text = new TextDecoder().decode(bytes);
  const isProgram = text.startsWith("\x7fELF") && code === "pam";
  return isProgram || (code === "package-source" && text.slice(8, 12) === "KBXf")
    ? opaque
    : lineStatements(text.split(/\r?\n/), code);
}

export function lineStatements(written: readonly string[], code: FileTrustCode): readonly Statement[] {
  const lines = written.map((line) => line.replace(/^[ \t]+|[ \t]+$/g, ""));
  const statements: Statement[] = [];
  for (let index = 0; index < lines.length; index += 1) {
    const line = lines[index] ?? "";
    const armored = line.startsWith("-----BEGIN ") ? readArmor(lines.slice(index)) : null;
    if (armored !== null) {
      statements.push(...armored.statements);
      index += armored.length - 1;
    } else if (!isComment(line, code) || lines[index - 1]?.endsWith("\\")) {
      statements.push(statement(withKeyFingerprint(line).replace(/[ \t]+/g, " "), line));
    }
  }
  return statements;
}

/** In sudoers, `#include` and a user id such as `#1000` only resemble comments. polkit's rules are JavaScript. */
function isComment(line: string, code: FileTrustCode): boolean {
  if (line === "") return true;
  if (!line.startsWith("#") || /\\$|[\r\0]/.test(line) || code === "polkit") return false;
  return !/^#(include|-?\d)/.test(line);
}

function withKeyFingerprint(line: string): string {
  const written = parseAuthorizedKey(line);
  const key = written === null ? undefined : readPublicKey(written.base64);
  return written === null || key === undefined ? line : line.replace(written.base64, fingerprint(key));
}

/** A lone dot is an empty line of a key that is embedded in an apt source. */
const ARMOR_HEADER = /^((Version|Comment|Charset|Hash|Proc-Type|DEK-Info): [^=]*|\.|=[\w+/]{4}|)$/;
const BASE64_LINE = /^[A-Za-z0-9+/]+={0,2}$/;

/** Summarizes an armored block. A block with any other line is not one, so that armor cannot hide a rule. */
function readArmor(lines: readonly string[]): { readonly statements: Statement[]; readonly length: number } | null {
  const label = /^-----BEGIN ([A-Z0-9 ]+)-----$/.exec(lines[0] ?? "")?.[1];
  const end = lines.indexOf(`-----END ${label}-----`);
  const body = lines.slice(1, end).filter((line) => !ARMOR_HEADER.test(line));
  if (label === undefined || end < 0 || !body.every((line) => BASE64_LINE.test(line))) return null;

  const exact = sha256Hex(lines.slice(0, end).join("\n"));
  if (label.includes("PRIVATE")) return { statements: [statement("a private key", exact)], length: end + 1 };

  const bytes = decodeBase64(body.join(""));
  if (bytes === undefined) return null;

  const keys = readOpenPgpKeys(bytes);
  if (keys !== null) return { statements: keyStatements(keys, exact), length: end + 1 };

  const text = `${label.startsWith("PGP") ? "unreadable " : ""}${label.toLowerCase()} sha256:${sha256Hex(bytes)}`;
  return { statements: [statement(text, exact)], length: end + 1 };
}

function keyStatements(keys: readonly OpenPgpKey[], exact: string): Statement[] {
  return keys.map(({ fingerprint: primary, userId, subkeys }) => {
    const name = userId === "" ? "" : ` (${userId.replaceAll("\n", " ")})`;
    const others = subkeys.length === 0 ? "" : `, subkeys ${subkeys.join(" ")}`;
    return statement(`OpenPGP key ${primary}${name}${others}`, `${primary} ${exact}`);
  });
}

const URL_PASSWORD = /(?<=\w:\/\/[^\s/:@]*:)[\w%.~+=-]+(?=@)/g;

/** The forms of passwords in shadow files and in the settings of apt, dnf, PAM modules and directory clients. */
const PASSWORD_SETTINGS: readonly RegExp[] = [
  /(?<=^[^\s:]+:!*)\$\w+\$[^\s:]+/g,
  /(?<=(?:^|\s)(?:proxy_password|password|bindpw|\w+_authtok|secret)\s*=\s*)(?!<secret )[^\s,]+/g,
  /(?<=(?:^|\slogin\s+\S+\s+)(?:password|bindpw)\s+)(?!<secret )\S+(?=$|\s+(?:machine|login)\s)/g,
];

/**
 * Masks the passwords that were committed in plain text, so that a plan does not spread them to comments and logs.
 * Rules and commands have no password settings, and a word in them that resembles one must stay visible.
 */
export function maskPasswords(text: string, exposed: readonly string[], code: FileTrustCode | null): string {
  const hasSettings = code === "package-source" || code === "system-trust" || code === "pam";
  const forms = [...exposed, URL_PASSWORD, ...(hasSettings ? PASSWORD_SETTINGS : [])];
  return forms.reduce<string>((masked, form) => masked.replaceAll(form, "<hidden>"), text);
}
