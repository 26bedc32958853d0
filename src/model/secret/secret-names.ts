// Imports write files that nobody has read yet, so these rules suspect more than the `inline-secret` warning does.
const SECRET_WORD =
  /(pass(wd|word|phrase|code)|secret|token|credential|(api|priv|private|auth|access)key)s?\d*(_|$)|(^|_)(db|root|admin|bind|require|user|auth|smtp|store)?(pw|pwd|pass|psk|salt|pepper|creds)\d*(_|$)|^vault_|masterauth|snmp_?community|r[ow]community/;
const POSSIBLE_WORD =
  /(^|_)(keys?|auth|authorization|bearer|seed|cookie|hash|licen[sc]e|webhook|dsn|pin|hmac|otp)\d*(_|$)/;
const PUBLIC_WORD = /(^|_)(pub|public|authorized|gpg|pgp|apt|repo)_|^key$/;
const DESCRIPTION =
  /_(file|filename|path|dir|directory|folder|location|name|user|username|owner|group|mode|type|method|size|length|bits|days|age|ttl|timeout|lifetime|version|port|host|server|enabled|authentication|encryption|algorithm|policy|command|packages?|fingerprint|header|maps|sender|provider|class)$|^(proxy|fastcgi|uwsgi|grpc|scgi)_pass|^server_tokens$|^update_password$/;

export function toSnakeCase(name: string): string {
  return name
    .replace(/([a-z0-9])([A-Z])/g, "$1_$2")
    .replace(/[\W_]+/g, "_")
    .toLowerCase();
}

export function isSecretName(name: string): boolean {
  const words = toSnakeCase(name);
  return SECRET_WORD.test(words) && !DESCRIPTION.test(words);
}

export function mayNameSecret(name: string): boolean {
  const words = toSnakeCase(name);
  return POSSIBLE_WORD.test(words) && !PUBLIC_WORD.test(words) && !DESCRIPTION.test(words);
}
