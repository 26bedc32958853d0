const EMPTY_DOCUMENT = /^(---\s*)?(\{\s*\}|\[\s*\]|null|~)?$/;

const SSH_PUBLIC_KEY = /^(ssh|ecdsa|sk)-\S+ AAAA[A-Za-z0-9+/=]+( [^=:]*)?$/;
const AGE_RECIPIENT = /^age1[a-z0-9]{58}$/;
const SSH_FINGERPRINT = /^(SHA256:[A-Za-z0-9+/]{43}|MD5(:[0-9a-f]{2}){16})$/;
const PUBLIC_BLOCK =
  /^-----BEGIN ((?:RSA )?PUBLIC KEY|CERTIFICATE|PGP PUBLIC KEY BLOCK)-----\s(?:(?:Version|Comment): .*\s)*[A-Za-z0-9+/=\s]*-----END \1-----$/gm;

/** Captures the commands. A rule for a single host needs a tag, or `export TOKEN=/abc` would be one. */
const SUDO_RULE =
  /^[%+]?[\w.@,-]+\s+(?:ALL|[\w.,-]+(?=.*PASSWD:))\s*=\s*(?:\([\w%:,\s.-]*\)\s*)?(?:(?:NO)?(?:PASSWD|SETENV|EXEC):\s*)*(.+)$/;
const SUDO_DEFAULTS = /^Defaults([:@>][%\w.,-]+)?\s+(!?\w+(=-?\d+)?(\s*,\s*)?)+$/;
/** Another program's argument may be a password, so only these programs may have words after them. */
const SUDO_COMMAND =
  /^(ALL|!?\/[\w/.*-]+( \*)?|!?\/[\w/]*\/(systemctl|service|journalctl|supervisorctl|apt|apt-get)( [\w@.*-]+)+)$/;

/** Returns whether a text is an empty document, or has only sudo rules, public keys and fingerprints. */
export function isPublicText(written: string): boolean {
  const text = written.trim();
  if (EMPTY_DOCUMENT.test(text)) return true;

  const outsideBlocks = text.replace(PUBLIC_BLOCK, "");
  const lines = outsideBlocks.split("\n").map((line) => line.trim());
  const statements = lines.filter((line) => line !== "" && !/^#( |$)/.test(line));

  // Comments alone prove nothing, because a password may start with #.
  const hasContent = statements.length > 0 || outsideBlocks !== text;
  return hasContent && statements.every(isPublicLine);
}

function isPublicLine(line: string): boolean {
  if ([SSH_PUBLIC_KEY, AGE_RECIPIENT, SSH_FINGERPRINT, SUDO_DEFAULTS].some((form) => form.test(line))) return true;

  const commands = SUDO_RULE.exec(line)?.[1]?.split(/\s*,\s*/);
  return commands?.every((command) => SUDO_COMMAND.test(command)) === true;
}

/** Any other image may show a secret, such as a QR code. `text` is the file's content. */
export function isIcon(path: string, text: string): boolean {
  const isNamed = /\.ico$|(^|\/)(favicon|apple-touch-icon)[\w-]*\.png$/.test(path);
  return isNamed && (text.startsWith("\0\0\x01\0") || text.startsWith("PNG\r\n", 1));
}

const KEY_SETTING = /^key(_?id)?$|(^|[_-])(signing|recv)[_-]keys?(_?id)?$/;
const OF_OPENPGP = /gpg|pgp|keyserver|keyring|fingerprint|signer|(?<![a-z])(apt|yum|rpm|pacman)[_-](key|repo|source)/i;
const OF_SECRET = /api|auth|secret|licen[cs]e|hmac|crypt|token|pass|private|access|session/i;

/**
 * Returns whether a setting names an OpenPGP key. A token can have the same form, so `context`, the text or the keys
 * around the setting, must speak of OpenPGP or of signed packages, and not of a secret.
 */
export function isOpenPgpFingerprint(name: string, value: string, context: string): boolean {
  if (!KEY_SETTING.test(name) || OF_SECRET.test(`${name} ${context}`)) return false;
  return /^(0x)?([0-9a-f]{16}|[0-9a-f]{40})$/i.test(value) && OF_OPENPGP.test(`${name} ${context}`);
}
