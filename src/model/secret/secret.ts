/** The maximum size of a secret in bytes, which is Linux's limit for one environment variable (MAX_ARG_STRLEN). */
export const MAX_SECRET_BYTES = 128 * 1024;

/**
 * Implements the `inline-secret` rule: returns why a value looks like a secret from its name or form, or null. Paths,
 * URLs without a password, empty values and booleans never count, as in `TOKEN_FILE: /run/token`.
 */
export function secretReason(name: string, value: string): string | null {
  const form = FORMS.find(({ pattern }) => pattern.test(value));
  if (form !== undefined) return `the value is ${form.what}`;
  const word = SECRET_WORD.exec(name)?.[2];
  if (word === undefined || HARMLESS_VALUE.test(value) || isOrdinarySetting(name, value)) return null;
  return `its name contains ${word}`;
}

/** Returns whether the name of an environment variable says that its value is a secret. */
export function isSecretName(name: string): boolean {
  return SECRET_WORD.test(name);
}

/**
 * Returns whether a name only sounds like a secret. The value matters too, because `PROXY_PASS` may also be a proxy's
 * password.
 */
export function isOrdinarySetting(name: string, value: string): boolean {
  return ORDINARY_SETTINGS.some((setting) => setting.name.test(name) && setting.value.test(value));
}

const ORDINARY_SETTINGS = [
  { name: /(^|_)(FASTCGI|UWSGI|SCGI|GRPC)_PASS(_\d+)?$/i, value: /^[^@]*$/ },
  {
    name: /(^|_)(PROXY|MEMCACHED)_PASS(_\d+)?$/i,
    value:
      /^(([a-z]+:\/\/|unix:|\/)[^@]*|[\w.:[\]-]+:\d+(\/\S*)?|\$[a-z_]+|[a-z][a-z\d-]*(\.[a-z\d-]+)*\.[a-z]+|[a-z_-]*(backend|upstream)[a-z_-]*)$/,
  },
  // These words state a policy, as in `update_password: on_create` and `fetch_credentials: same-origin`.
  {
    name: /./,
    value:
      /^(always|never|on_create|on_new_username|auto|ask|prompt|required|optional|enabled|disabled|null|omit|include|same-origin)$/i,
  },
] as const;

const SECRET_WORD =
  /(^|_)(PASSWORD|PASSWD|PASSPHRASE|PASS|PWD|SECRET|TOKEN|CREDENTIALS?|(?:API|ACCESS|PRIVATE|SECRET|SIGNING|ENCRYPTION)_?KEY)(_[0-9]+|_VALUE)?$/i;

const HARMLESS_VALUE = /^(|true|false|yes|no|on|off|none|[0-9]{1,5}|\/\S*|\.{1,2}\/[\w./-]+|https?:\/\/[^\s@]*)$/i;

const FORMS = [
  { what: "a private key", pattern: /-----BEGIN [A-Z ]*PRIVATE KEY-----/ },
  { what: "a GitHub token", pattern: /\b(gh[opsur]_[A-Za-z0-9]{36,}|github_pat_[A-Za-z0-9_]{50,})/ },
  { what: "an AWS access key", pattern: /\b(AKIA|ASIA)[A-Z0-9]{16}\b/ },
  { what: "a Slack token", pattern: /\bxox[abprs]-[A-Za-z0-9-]{10,}/ },
  { what: "a URL with a password", pattern: /^[a-z][a-z0-9+.-]*:\/\/[^\s:@/]+:[^\s@/]+@/i },
] as const;
