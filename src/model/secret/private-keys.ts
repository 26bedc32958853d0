import { sha256Hex } from "../../kit/digest.ts";

const PRIVATE_KEY =
  /(-----BEGIN [A-Z0-9 ]*PRIVATE KEY[A-Z ]*-----\r?\n(?:[ \t]*[\w-]+: .*\r?\n)*(?:\r?\n)?)((?:[ \t]*[A-Za-z0-9+/=]+\r?\n)+)/g;

/**
 * Hides the bodies of PEM private keys in a text. Only base64 lines are hidden, so that a forged header cannot hide a
 * script from a reviewer.
 */
export function withoutPrivateKeys(text: string): string {
  return text.replace(
    PRIVATE_KEY,
    (_, header: string, body: string) => `${header}<private key ${sha256Hex(body).slice(0, 4)}, not shown>\n`,
  );
}
