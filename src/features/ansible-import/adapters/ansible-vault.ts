import { createDecipheriv, createHmac, pbkdf2Sync } from "node:crypto";
import { readFileSync } from "node:fs";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { VaultNames, VaultReader } from "../ansible-source.ts";

const ENVELOPE = /^\s*\$ANSIBLE_VAULT;1\.[12];AES256\b[^\n]*\n([\da-f\s]+)$/;
const PAYLOAD = /^([\da-f]+)\n([\da-f]{64})\n((?:[\da-f]{32})+)$/;

/** Returns a reader that decrypts Ansible Vault files with any of the passwords. Only `namesIn` sees the plaintext. */
export function vaultReader(
  passwordFiles: readonly string[],
  namesIn: (text: string) => VaultNames | null,
): VaultReader {
  const passwords = passwordFiles.map(readPassword);
  return (path, text) => (passwords.length === 0 ? null : namesIn(decrypt(path, text, passwords)));
}

/** Reads a password file and trims ASCII whitespace, as Ansible does. */
function readPassword(path: string): Buffer {
  try {
    return Buffer.from(readFileSync(path, "latin1").replace(/^[\t-\r ]+|[\t-\r ]+$/g, ""), "latin1");
  } catch (error) {
    throw new ExpectedError(`cannot read the vault password from ${path} (${(error as NodeJS.ErrnoException).code})`, {
      code: "inventory-unread",
      hint: "give --vault-password-file a file that contains the password",
      cause: error,
    });
  }
}

function decrypt(path: string, text: string, passwords: readonly Buffer[]): string {
  const payload = Buffer.from(ENVELOPE.exec(text)?.[1]?.replace(/\s/g, "") ?? "", "hex").toString();
  const [salt, signature, data] = (PAYLOAD.exec(payload) ?? []).slice(1).map((part) => Buffer.from(part, "hex"));
  if (salt === undefined || signature === undefined || data === undefined)
    throw new ExpectedError(`${path} is damaged, or is not in vault format 1.1 or 1.2`, {
      code: "inventory-unread",
      hint: "check the file with ansible-vault view",
    });

  for (const password of passwords) {
    const keys = pbkdf2Sync(password, salt, 10_000, 80, "sha256");
    if (!createHmac("sha256", keys.subarray(32, 64)).update(data).digest().equals(signature)) continue;
    const padded = createDecipheriv("aes-256-ctr", keys.subarray(0, 32), keys.subarray(64)).update(data);
    return new TextDecoder().decode(padded.subarray(0, padded.length - (padded.at(-1) ?? 0)));
  }

  throw new ExpectedError(`the vault password is wrong for ${path}`, {
    code: "inventory-unread",
    hint: "give --vault-password-file once for each password; the file is read and never run, so pass the output of a script",
  });
}
