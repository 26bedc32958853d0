/** The end of a name that says that its value is a password, as in `DB_PASSWORD`, `apiKey` or `PASSWORD_2`. */
const PASSWORD_NAME = `(?:${[
  "password(?:_(?!file|path|ur[il]|hash|algo|reset|policy)[a-z]{1,20})?",
  "(?<!by)pass(?:wd|phrase)?",
  "(?<!(?:cache|sort|partition|primary|routing)[_.-]?)key",
  "pwd?|secret|token|pin|psk|salt",
].join("|")})(?:_?\\d{1,3})?`;
/** What follows a name in .env, INI, YAML, JSON, XML, PHP and connection strings. */
const ASSIGNS = String.raw`(?:["']?\s{0,40}(?:=>|[=:>])|["'],)\s{0,40}`;
const VALUE = String.raw`"((?:[^"\\]|\\.){0,512})"|'([^']{0,512})'|([^\s;,&<}"']{1,512})`;

/** Each group of these patterns is a password, whatever it looks like. */
const PASSWORD_PLACES: readonly RegExp[] = [
  new RegExp(`${PASSWORD_NAME}${ASSIGNS}(?:${VALUE})`, "gi"),
  // An unquoted value that fills its line may contain spaces and separators.
  new RegExp(String.raw`^(?:export )?[\w.-]{0,80}${PASSWORD_NAME}\s*[=:]\s*([^"'\s][^=]*)$`, "gi"),
  // `requirepass VALUE`, and the end of a line of .netrc.
  /^(?!#).*pass(?:word)?\s["']?([^\s"'=:;]+)["']?;?$/gi,
  // `USER:PASSWORD@HOST`, in a URL or a DSN.
  /(?<!mailto):(?!\/\/)([^\s:"']{1,512})@/g,
  // `USER:PASSWORD`, and a line of .pgpass. A number there is a port.
  /^[\w.*@-]+:(?:[\w.*-]+:)*(?!\d+$)([^\s:/@]+)$/g,
  // The same under a name, as in `BASIC_AUTH=USER:PASSWORD`.
  /(?:auth|credentials?|login)\s?[=:]\s?["']?[\w.@-]{1,80}[:/](?!\d+$)([^\s:/@"']+)["']?$/gi,
];

const NAME = /^[-\s{["']*(?:export )?[A-Za-z_][\w.-]{0,80}["']?\s*[=:]\s*/;
/** A comment, a section's heading, a tag, or the first or last line of a key. */
const FRAME = /^(?:[#;[<]|\/\/|-----)/;
/** A switch, the path of a file, or the name of another variable. */
const NO_PASSWORD = /^(?:true|false|null|none|(?:en|dis)abled|\/[a-z]+\/[\w./-]+|\$\{\w+\}?)$/i;
/** A name without a value, a literal of JSON, or a ruler. */
const EMPTY_LINE = /^(?:(?:[A-Z_]+|[a-z_]+)[=:]|(?:true|false|null),?|[#;/ ]{0,3}([-=#*~_])\1{3,})$/;
const PATH_OR_HOST = /^\/[a-z]+\/|:\/\/|\.[a-z]{2,}(?:[:/]|$)/;
/** A word with digits, as in `sunshine1`, unless it is a part of a host name or of a path. */
const NUMBERED_WORD = /(?<![\p{L}\p{N}])\p{L}{5,40}\d{1,4}(?![\p{L}\p{N}]|[./]\p{L})/gu;
/** A value with a character that no name, address or path has. */
const WITH_SYMBOLS = /^(?!\$\{|.*:\/\/)(?=.*[!#$%^&*+~|;?()[\]{}<>])[^\s"']+$/;
const PASSPHRASE = /^(?=.{16})[\p{L}\p{N}]+(?:[ _-][\p{L}\p{N}]+){2,}$/u;

/** Splits a secret into lines, also at the `\n` of a key inside JSON. It leaves out those that say nothing. */
export function listLines(secret: string): string[] {
  const lines = new Set([...secret.split(/[\r\n]+/), ...secret.split(/[\r\n]+|\\n/)].map((line) => line.trim()));
  return [...lines].filter((line) => !EMPTY_LINE.test(line));
}

/** Lists the fields of a line that are passwords because of their place. They may be short, or ordinary words. */
export function listPasswords(line: string): string[] {
  return PASSWORD_PLACES.flatMap((place) => [...line.matchAll(place)])
    .flatMap(([, ...groups]) => groups.filter((group) => group !== undefined))
    .filter((password) => !NO_PASSWORD.test(password));
}

/** Lists the fields of a line that are spelled like passwords, although they have words. */
export function listLikelyPasswords(line: string): string[] {
  const value = withoutQuotes(line.replace(NAME, ""));
  return [...(value.match(NUMBERED_WORD) ?? []), ...(WITH_SYMBOLS.test(value) ? [value] : [])];
}

/** Lists the fields of a line in which words are secret too: its passwords, a passphrase, and a value without a name. */
export function listSecretWording(line: string, isOnlyLine: boolean): string[] {
  const value = line.replace(NAME, "");
  const unquoted = withoutQuotes(value);
  const isBare = value === line && (isOnlyLine || !(FRAME.test(line) || /\s/.test(line)));
  const whole = isBare || PASSPHRASE.test(unquoted) ? [unquoted] : [];
  const passwords = listPasswords(line).filter((password) => !password.includes("://"));
  return [...passwords, ...whole.filter((field) => !PATH_OR_HOST.test(field))];
}

function withoutQuotes(value: string): string {
  return value.replace(/^["']|["'],?$/g, "");
}
