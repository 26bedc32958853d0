import { isOrdinarySetting, secretReason } from "../../model/secret/secret.ts";
import { secretInText } from "../../model/secret/secret-in-text.ts";
import { isSecretName, mayNameSecret, toSnakeCase } from "../../model/secret/secret-names.ts";
import { isOpenPgpFingerprint, isPublicText } from "./public-texts.ts";

const SWITCH = /^(|true|false|yes|no|on|off|none|null|present|absent|[01]|[!*]{1,2})$/i;
const PUBLIC_KEY = /(^|\s)(ssh|ecdsa|sk)-\S+ AAAA|^-----BEGIN (PGP PUBLIC|PUBLIC|CERTIFICATE)/;
const SYSTEM_PATH = /^\/(etc|var|run|usr|opt|srv|home|root)\//;
const WEB_ADDRESS = /^https?:\/\//;
/** How documentation spells the credentials of a URL. */
const EXAMPLE_LOGIN = /:\/\/user(name)?:(secret|pass(word)?)@/i;
/** A value that a program computes, such as `$x`, `{x}`, `read(…)` or `process.env.X`. */
const CODE =
  /^["']?([$@][{(]|\$\w|[%<`]|[{[|>=\\]-?$|\{[a-z_]+\}\)?$)|^[\w.]*[([]|^(process\.env|os\.environ|self|settings)\.\w+$/;
/** The placeholder for a Jinja expression, whose value is checked for secrets where it is defined. */
const EXPRESSION = "$_";

function looksRandom(value: string): boolean {
  return (value.match(/[A-Za-z0-9+]{16,}/g) ?? []).some((run) => /\d/.test(run) && /[a-z]/i.test(run));
}

function isSecretAddress(name: string, address: string): boolean {
  return /hook|dsn/i.test(name + address) || (isSecretName(name) && looksRandom(address));
}

/** Replaces each Jinja expression with its literal default if it has one, and otherwise with a placeholder. */
function withoutJinja(text: string): string {
  return text
    .replace(/\{\{.*?\}\}/g, (tag) => /(?:\b(?:default|d)\(|^\{\{)\s*["']([^"']+)["']/.exec(tag)?.[1] ?? EXPRESSION)
    .replace(/\{%(?![-+\s]*set\s+\w+\s*=\s*["']).*?%\}/g, EXPRESSION);
}

/** Returns whether a variable's value may be a secret and must stay out of the repository. `outer` has the keys above it. */
export function isSuspectedSecret(name: string, written: string, outer: readonly string[] = []): boolean {
  if (findSuspectedSecretLine(written) !== null) return true;
  if (isPublicText(written) || isOpenPgpFingerprint(name, written, outer.join(" "))) return false;

  const value = withoutJinja(written).replaceAll(EXPRESSION, "").trim();
  if (SWITCH.test(value) || PUBLIC_KEY.test(value) || SYSTEM_PATH.test(value)) return false;
  if (WEB_ADDRESS.test(value)) return isSecretAddress(name, value);
  if (isOrdinarySetting(toSnakeCase(name), value)) return false;
  if (isSecretName(name)) return true;
  if (name === "key") return looksRandom(value);

  return (
    mayNameSecret(name) && value === written.trim() && (looksRandom(value) || /(key|pin|cookie|auth|seed)$/i.test(name))
  );
}

/** Returns the 1-based number of the first line that seems to contain a secret, or null if there is none. */
export function findSuspectedSecretLine(text: string): number | null {
  return findSuspectedSecretLines(text)[0] ?? null;
}

const JINJA_TAG = /\{[{%](?:(?!\{[{%]).){0,4096}?[}%]\}/gs;
const QUOTED_OR_VALUE = /("[^"\n]*"|'[^'\n]*')|(?<=[:=] ?)[a-z_][\w.]*/gi;

/** In a tag of several lines, a value without quotes is code, although its line alone does not show that. */
function withoutCodeValues(text: string): string {
  return text.replace(JINJA_TAG, (tag) =>
    tag.includes("\n") ? tag.replace(QUOTED_OR_VALUE, (_value, quoted?: string) => quoted ?? EXPRESSION) : tag,
  );
}

/** The number of lines above a setting that may say what it is for. */
const CONTEXT_LINES = 4;

export function findSuspectedSecretLines(text: string): readonly number[] {
  const lines = withoutCodeValues(text)
    .split("\n")
    .map((line) => withoutJinja(line.slice(0, 4096)));
  const members = namedMembers(lines);
  return lines.flatMap((line, index) => {
    const context = lines.slice(Math.max(0, index - CONTEXT_LINES), index + 1);
    const isSuspected = [line, ...(members[index] ?? [])].some((setting) => isSuspectedLine(setting, context));
    return isSuspected ? index + 1 : [];
  });
}

/** Matches a bracket that opens a collection under a name, a quoted text, or any other bracket. */
const COLLECTION_PART =
  /(?<![\w.-])(?:\[?["'])?([\w.-]+)["'\]]*\s*(?:=>|[:=])\s*(?:(?:array|dict)\s*)?[([{]|"([^"]*)"|'([^']*)'|[([{}\])]/g;

/**
 * Returns for each line the random texts in a collection that is named like a secret, such as `$api_keys = array(…)`.
 * Each is spelled as a setting of that name.
 */
function namedMembers(lines: readonly string[]): readonly (readonly string[])[] {
  const open: (string | undefined)[] = [];
  return lines.map((line) =>
    [...line.matchAll(COLLECTION_PART)].flatMap(([part, name, double, single]) => {
      const outer = open.at(-1);
      const text = double ?? single;
      if (text !== undefined)
        return outer !== undefined && /^\S+$/.test(text) && looksRandom(text) ? `${outer} = "${text}"` : [];

      const isNamed = name !== undefined && (isSecretName(name) || mayNameSecret(name));
      if (/[([{]$/.test(part)) open.push(isNamed ? name : outer);
      else open.pop();
      return [];
    }),
  );
}

const SETTINGS = [
  /(?<![\w./!-])([\w.-]+)["'\]]*\s*(?:=>|[:=])\s*(?=(["']?[^\s"',;]*))/g,
  /^\s*([\w.-]+)\s+(["']?[^\s"';=]+)["']?;?\s*$/g,
  /\s--([\w-]+) (["']?[^\s"'-][^\s"']*)/g,
  /\(\s*["'](\w+)["']\s*,\s*(["'][^"']*)/g,
  /<(\w+)>([^<]+)</g,
  /\b(PASSWORD|Bearer) (["']?[^\s"']+)["']/g,
];

/** `rest` is the line from the value on, and `context` ends with the whole line. */
function isPublicSetting(name: string, value: string, rest: string, context: readonly string[]): boolean {
  const isSudoTag = name === "NOPASSWD" || (/^(no)?passwd$/i.test(name) && value === "ALL");
  // This is a line of nsswitch.conf.
  const isNameService = name === "passwd" && /^(files|compat)$/.test(value);
  if (isSudoTag || isNameService || /^(ask|prompt)$/.test(value)) return true;

  const texts = [context.at(-1) ?? "", rest.replace(/^(["'])(.*)\1,?\s*$/, "$2"), rest.replace(/;\s*$/, "")];
  return texts.some(isPublicText) || isOpenPgpFingerprint(name, value, context.join("\n"));
}

function isSuspectedLine(line: string, context: readonly string[]): boolean {
  if (
    /PRIVATE KEY( BLOCK)?-----|AGE-SECRET-KEY-|OpenVPN Static key|\$apr1\$|\$argon2|hooks\.slack\.com\/services\/\w|\w:[^\s$|]+\s*\|\s*chpasswd|\s-u ["']?\w+:[^\s$]+["']? .*https?:|IDENTIFIED BY '[^$]|\b(mysql\w*\s.*-p|sshpass -p ?)["']?\w{4}(?<!-p(ass|ort|rot).)/i.test(
      line,
    )
  )
    return true;

  const words = line
    .split(/[\s"'=,;<>()[\]{}]+/)
    .filter((word) => word.length > 12 && !/:\$\w*@/.test(word) && !EXAMPLE_LOGIN.test(word));
  if (words.some((word) => (/\$\w{1,2}\$|^eyJ/.test(word) ? secretInText(word) : secretReason("", word)) !== null))
    return true;

  const isComment = /^\s*(#|;|\/\/|\*)/.test(line);
  return SETTINGS.flatMap((pattern) => [...line.matchAll(pattern)]).some(({ 1: name = "", 2: quoted = "", index }) => {
    const value = quoted.replace(/^["']/, "");
    const isCode = CODE.test(quoted) || value.includes(EXPRESSION);
    if (isCode || SWITCH.test(value) || SYSTEM_PATH.test(value)) return false;
    if (!isSecretName(name) && name !== "key" && !mayNameSecret(name)) return false;
    if (isPublicSetting(name, value, line.slice(line.indexOf(quoted, index + name.length)), context)) return false;

    if (WEB_ADDRESS.test(value) && /ur[il]$|endpoint$/i.test(name))
      return isSecretName(name) && isSecretAddress(name, value);
    if (isSecretName(name)) return !isComment || (/\d/.test(value) && /[a-z]/i.test(value));
    return looksRandom(value);
  });
}
