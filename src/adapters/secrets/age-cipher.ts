import { mkdir, realpath, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { basename, dirname, join, resolve, sep } from "node:path";
import { armor, Encrypter, generateX25519Identity, identityToRecipient, type Recipient, Stanza } from "age-encryption";
import { RefusedError } from "../../kit/expected-error.ts";
import { RECIPIENTS_FILE } from "../../model/secret/managed-secret.ts";
import { formatReaders, READERS_STANZA } from "../../model/secret/secret-readers.ts";
import type { SecretCipher } from "../../ports/secret-cipher.ts";
import { workTreeOf } from "../git/git-directory.ts";
import type { AgeSourceOptions } from "./age.ts";
import { ageSource } from "./age.ts";
import { readAgeKeys } from "./age-keys.ts";
import { generateValue } from "./generate-value.ts";

const POST_QUANTUM = /^age1(tag)?pq1/;

export function ageCipher(options: AgeSourceOptions): SecretCipher {
  return {
    async generateKey(named) {
      // A post-quantum key could not join the readers that a fleet has.
      const identity = await generateX25519Identity();
      const recipient = await identityToRecipient(identity);
      const file = resolve(named ?? join(homedir(), ".config", "rollcall", `${basename(options.root)}.agekey`));
      // Errors repeat no argument, because a misplaced secret could be one.
      const refuse = (problem: string): never => {
        const message = `${named === null ? file : "the file of --output"} ${problem}`;
        throw new RefusedError({
          code: "no-key",
          message,
          hint: "name a new file outside the repository with --output",
        });
      };
      const refuseWrite = ({ code }: NodeJS.ErrnoException): never =>
        refuse(code === "EEXIST" ? "exists already" : `cannot be written: ${code}`);
      await mkdir(dirname(file), { recursive: true, mode: 0o700 }).catch(refuseWrite);

      // A home directory can be a repository too, and the default must still work there.
      const repository = named === null ? options.root : workTreeOf(options.root);
      if (`${await realpath(dirname(file))}${sep}`.startsWith(`${await realpath(repository)}${sep}`))
        refuse("is in the repository, where it could be committed");

      await writeFile(file, `# public key: ${recipient}\n${identity}\n`, { mode: 0o600, flag: "wx" }).catch(
        refuseWrite,
      );
      return { file, recipient };
    },
    generateValue,
    async encrypt(value, recipients) {
      const encrypter = new Encrypter();
      const wrong = recipients.findIndex((recipient) => !added(encrypter, recipient));
      if (wrong !== -1)
        throw new RefusedError({
          code: "no-key",
          message: `key ${wrong + 1} of ${RECIPIENTS_FILE} is not an age public key`,
          hint: "each line is a comment or begins with age1",
        });

      const classic = recipients.filter((recipient) => !POST_QUANTUM.test(recipient));
      if (classic.length > 0 && classic.length < recipients.length)
        throw new RefusedError({
          code: "no-key",
          message: `${RECIPIENTS_FILE} has both post-quantum and classic keys, which age does not mix`,
          hint: "replace the keys of one kind",
        });

      appendStanza(encrypter, new Stanza([READERS_STANZA], new TextEncoder().encode(formatReaders(recipients))));

      // A newline is appended because reading a secret strips one.
      return armor.encode(await encrypter.encrypt(`${value}\n`));
    },
    async decrypt(name) {
      const found = await ageSource(options)(name, { env: [], folder: null });
      if (found.kind === "value") return found.value;
      throw new RefusedError(
        found.kind === "problem"
          ? found
          : { code: "no-key", message: found.why, hint: "set ROLLCALL_AGE_KEY_FILE to a key that can read it" },
      );
    },
  };
}

/** Returns the identities in a key file and their public halves, or null if it has none or a damaged one. */
export async function readAgeKeyFile(
  file: string,
): Promise<{ readonly text: string; readonly recipients: readonly string[] } | null> {
  const keys = await readAgeKeys({ ROLLCALL_AGE_KEY_FILE: file });
  if (keys.kind !== "keys") return null;
  const recipients = await Promise.all(keys.identities.map((key) => identityToRecipient(key))).catch(() => null);
  return recipients && { text: `${keys.identities.join("\n")}\n`, recipients };
}

function added(encrypter: Encrypter, recipient: string): boolean {
  try {
    encrypter.addRecipient(recipient);
    return true;
  } catch {
    return false;
  }
}

/** The library would take a stanza that comes alone for a post-quantum key, so the last key brings it along. */
function appendStanza(encrypter: Encrypter, stanza: Stanza): void {
  const last = (encrypter as unknown as { readonly recipients: Recipient[] }).recipients.pop();
  if (last !== undefined)
    encrypter.addRecipient({ wrapFileKey: async (key) => [...(await last.wrapFileKey(key)), stanza] });
}
