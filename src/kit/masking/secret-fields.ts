/** The end of a name that says that its value is a password, as in `DB_PASSWORD`, `apiKey` or `PASSWORD_2`. */
const PASSWORD_NAME =
  "(?:password(?:_(?!file|path|ur[il])[a-z]{1,20})?|pass(?:wd|phrase)?|pwd?|secret|token|key|pin|psk|salt)(?:_?\\d{1,3})?";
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
  /:(?!\/\/)([^\s:"']{1,512})@/g,
  // `USER:PASSWORD`, and a line of .pgpass. A number there is a port.
  /^[\w.*@-]+:(?:[\w.*-]+:)*(?!\d+$)([^\s:/@]+)$/g,
];

const NAME = /^[-\s{["']*(?:export )?[A-Za-z_][\w.-]{0,80}["']?\s*[=:]\s*/;
/** A comment, a section's heading, a tag, or the first or last line of a key. */
const FRAME = /^(?:[#;[<]|\/\/|-----)/;
const SWITCH = /^(?:true|false|null|none)$/i;
const PATH_OR_HOST = /^\/[a-z]+\/|:\/\/|\.[a-z]{2,}(?:[:/]|$)/;
const PASSPHRASE = /^(?=.{16})[\p{L}\p{N}]+(?:[ _-][\p{L}\p{N}]+){2,}$/u;

/** Splits a secret into lines, also at the `\n` of a key inside JSON. It leaves out those that are only a name. */
export function listLines(secret: string): string[] {
  const lines = new Set([...secret.split(/[\r\n]+/), ...secret.split(/[\r\n]+|\\n/)].map((line) => line.trim()));
  return [...lines].filter((line) => !/^(?:[A-Z_]+|[a-z_]+)[=:]$/.test(line));
}

/** Lists the fields of a line that are passwords because of their place. They may be short, or ordinary words. */
export function listPasswords(line: string): string[] {
  return PASSWORD_PLACES.flatMap((place) => [...line.matchAll(place)])
    .flatMap(([, ...groups]) => groups.filter((group) => group !== undefined))
    .filter((password) => !SWITCH.test(password));
}

/** Lists the fields of a line in which words are secret too: its passwords, a passphrase, and a value without a name. */
export function listSecretWording(line: string, isOnlyLine: boolean): string[] {
  const value = line.replace(NAME, "");
  const unquoted = value.replace(/^["']|["'],?$/g, "");
  const isBare = value === line && (isOnlyLine || !(FRAME.test(line) || /\s/.test(line)));
  const whole = isBare || PASSPHRASE.test(unquoted) ? [unquoted] : [];
  return [...listPasswords(line), ...whole].filter((field) => !PATH_OR_HOST.test(field));
}
