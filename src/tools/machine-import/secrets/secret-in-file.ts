import { secretFormReason } from "../../../model/secret/secret-in-text.ts";
import { isSecretName } from "../../../model/secret/secret-names.ts";
import { findPasswords } from "./find-passwords.ts";
import { splitWords } from "./words.ts";

/** Programs read logins from these files, in formats that do not name them. */
const LOGIN_FILE = /^[._](netrc|pgpass|git-credentials)$/;
const PROGRAM = /\.([cm]?[jt]sx?|py|rb|php|go|rs|java|kt|cs|c|h|cpp|lua|pl|ex|vue|html?|css|md)$/;
/** A comment that has more words than a disabled setting. */
const PROSE = /^\s*(#|;|\/\/|\/?\*)(?!\s*(export )?[^\s=]+(\s*=\s*|\s+)\S+\s*$)/;
const KEY_BLOCK = /PRIVATE KEY( BLOCK)?-----|AGE-SECRET-KEY-|OpenVPN Static key|\$apr1\$|\$argon2/;
const PUBLIC_BLOCK = /-----BEGIN (CERTIFICATE|[A-Z ]*PUBLIC KEY|DH PARAMETERS)[^-]*-----[^-]*/g;
/** Such as `$x`, `{{ x }}`, `<x>`, `read(…)` or `process.env.X`. A default, as in `${X:-value}`, is a value. */
const REFERENCE = /^(\\?\$(?!\{\w+:?-[^$}])|[%<`{[(]|@[{(]|[\w.$:>-]+[([]|(process\.env|os\.environ|self|settings)\.)/;

/** Returns where a file seems to hold a secret, or null. */
export function findSecretInFile(path: string, text: string): string | null {
  const name = path.slice(path.lastIndexOf("/") + 1);
  const lines = text.replace(PUBLIC_BLOCK, (block) => block.replace(/./g, "")).split(/(?<!\\\r?)\n/);
  let number = 1;
  for (const line of lines) {
    const at = findSecretInLine(line, !PROGRAM.test(name));
    if (at !== null) return `line ${number + countLineEnds(line.slice(0, at))}`;
    number += countLineEnds(line) + 1;
  }
  return isSecretName(name) || LOGIN_FILE.test(name) ? "by its name" : null;
}

/** Returns the offset of something that seems to be a secret, or null. The line may be continued with backslashes. */
export function findSecretInLine(line: string, hasBareValues = true): number | null {
  const parts = line.split(/[\s"'=,;<>()[\]{}/]+/);
  if (KEY_BLOCK.test(line) || parts.some((part) => secretFormReason(part) !== null)) return 0;
  const reading = { isReference, hasBareValues: hasBareValues && !PROSE.test(line) };
  return findPasswords(splitWords({ text: line, start: 0 }), reading)[0]?.start ?? null;
}

function isReference(text: string): boolean {
  return REFERENCE.test(text);
}

function countLineEnds(text: string): number {
  return text.split("\n").length - 1;
}
