import { baseName } from "../../../kit/paths.ts";
import { secretFormReason } from "../../../model/secret/secret-in-text.ts";
import { isSecretName } from "../../../model/secret/secret-names.ts";
import { findPasswords, type Reading } from "./find-passwords.ts";
import { splitWords, type Word } from "./words.ts";

/** Programs read logins from these files, in formats that do not name them. */
const LOGIN_FILE = /^([._](netrc|pgpass|git-credentials)|userlist\.txt)$/;
const PROGRAM = /\.([cm]?[jt]sx?|py|rb|php|go|rs|java|kt|cs|c|h|cpp|lua|pl|ex|vue|html?|css)$/;
const DOCUMENT = /\.(md|rst)$/;
/** A unit's description, or a comment that has more words than a disabled setting. A cron line also starts with `*`. */
const PROSE = /^Description=|^\s*(#|;|\/\/|\/\*|\*(?![\s/]*[\d*]))(?!\s*(export )?[^\s=]+(\s*=\s*|\s+)\S+\s*$)/;
const KEY_BLOCK = /PRIVATE KEY( BLOCK)?-----|AGE-SECRET-KEY-|OpenVPN Static key|\$apr1\$|\$argon2/;
const PUBLIC_BLOCK = /-----BEGIN (CERTIFICATE|[A-Z ]*PUBLIC KEY|DH PARAMETERS)[^-]*-----[^-]*/g;
/** A password may start with any character, so the first one alone does not make a word a placeholder. */
const PLACEHOLDERS = [
  // A default, as in `${X:-value}`, is a value.
  /^\\?\$+(\{(?!\w+:?-[^$}])|\(|([A-Z_][A-Z\d_]*|[A-Za-z_]+|\d)($|[-\s./:,;)}"'\\@&|$[]))/,
  /^(%[({]|%[a-z]\b|%[\w.():]+%|@[{(])/,
  /^<([%?<]|[\w .-]+(>|$))/,
  /^\{([{%$"']|[\w.:/]+($|\}(?![\w$+/])))/,
];
/** Such as `read(…)`, `[a]` or `process.env.X`. Within quotes, these are text. */
const CODE = /^(`|[\w.$:>-]*[([](["'$]|(.*[([)\],;])?$)|(process\.env|os\.environ|self|settings)\.)/;
/** A name and its value that are apart: in two fields, as in `name="a" value="b"`, or on two lines. */
const SEPARATED_SETTINGS = [
  /\b(?:name|key)["']?[:=>] ?["']?([\w.-]{1,100})["']?(?:<\/\w+>)?[\s,]{1,100}[<"']?value["']?[:=>] ?("[^"\n]*"|[^\s<]+)/gi,
  /(?<![\w./-])([\w.-]{1,100})(?:: [>|][+-]?|>)\r?\n[ \t]*([^\s<].*)/g,
];

/** Returns where a file seems to hold a secret, or null. */
export function findSecretInFile(path: string, text: string): string | null {
  const name = baseName(path);
  const lines = text.replace(PUBLIC_BLOCK, (block) => block.replace(/./g, "")).split(/(?<!\\\r?)\n/);
  const kind = PROGRAM.test(name) ? "program" : DOCUMENT.test(name) ? "prose" : "settings";

  let number = 1;
  for (const line of lines) {
    const at = findSecretInLine(line, kind);
    if (at !== null) return `line ${number + countLineEnds(line.slice(0, at))}`;
    number += countLineEnds(line) + 1;
  }

  const separated = SEPARATED_SETTINGS.flatMap((shape) => [...text.matchAll(shape)]).find(
    ([, label = "", value]) => isSecretName(label) && findSecretInLine(`${label}: ${value}`, kind) !== null,
  );
  if (separated !== undefined) return `line ${1 + countLineEnds(text.slice(0, separated.index))}`;
  return isSecretName(name) || LOGIN_FILE.test(name) ? "by its name" : null;
}

/** Returns the offset of something that seems to be a secret, or null. The line may be continued with backslashes. */
export function findSecretInLine(line: string, kind: Reading["kind"] = "settings"): number | null {
  const parts = line.split(/[\s"'=,;<>()[\]{}/]+/);
  if (KEY_BLOCK.test(line) || parts.some((part) => secretFormReason(part) !== null)) return 0;
  const reading: Reading = { isReference, kind: kind === "settings" && PROSE.test(line) ? "prose" : kind };
  return findPasswords(splitWords({ text: line, start: 0 }), reading)[0]?.start ?? null;
}

function isReference({ text, isQuoted }: Word): boolean {
  return PLACEHOLDERS.some((shape) => shape.test(text)) || (isQuoted !== true && CODE.test(text));
}

function countLineEnds(text: string): number {
  return text.split("\n").length - 1;
}
