import { join } from "node:path";
import { armor, Decrypter } from "age-encryption";
import { managedSecret, secretFile } from "../../model/secret/managed-secret.ts";
import { MAX_SECRET_BYTES } from "../../model/secret/secret.ts";
import { AGE_KEY_HINT, readAgeKeys } from "./age-keys.ts";
import { type SecretSource, type SourceProblem, secretProblem } from "./contract.ts";
import { decodeSecretText } from "./secret-text.ts";
import { isInsideDirectory, locateSecretFile, readSmallFile } from "./small-file.ts";

export interface AgeSourceOptions {
  /** The root directory of the fleet repository. */
  readonly root: string;
  /** The environment that provides the age identity. */
  readonly environment: NodeJS.ProcessEnv;
}

/** The maximum size of an encrypted file in bytes, which allows for armor and many recipients. */
const MAX_FILE_BYTES = 1024 * 1024;

/** `secret set` stores a newline after the value. */
const MAX_DECRYPTED_BYTES = MAX_SECRET_BYTES + 1;

/**
 * Resolves `age:PATH` secrets from committed age files, armored or binary. Without a key the secret counts as absent,
 * but a missing file is an error.
 */
export function ageSource({ root, environment }: AgeSourceOptions): SecretSource {
  return async (written, _reach, committed) => {
    const managed = managedSecret(`age:${written}`);
    const target = managed === null ? written : secretFile(managed.name);
    const what = `the file ${target}`;
    const content = committed ?? (await encryptedFile(root, target, what));
    if (!(content instanceof Uint8Array)) return content;

    const keys = await readAgeKeys(environment);
    if (keys.kind === "problem") return keys;
    if (keys.kind === "none") {
      return { kind: "absent", why: `${what} is encrypted, and ROLLCALL_AGE_KEY is not set here` };
    }

    const decrypter = decrypterFor(keys.identities);
    if (decrypter === null)
      return secretProblem("no-key", "an age identity of ROLLCALL_AGE_KEY is damaged", AGE_KEY_HINT);

    const opened = await open(content, decrypter);
    return opened instanceof Uint8Array
      ? decodeSecretText(opened, what, MAX_DECRYPTED_BYTES)
      : secretProblem(opened.code, `${what} ${opened.message}`, opened.hint);
  };
}

type Failure = Pick<SourceProblem, "code" | "message" | "hint">;

/** Decrypts an age file. The library's error messages are discarded because they can quote a plaintext secret. */
async function open(content: Uint8Array, decrypter: Decrypter): Promise<Uint8Array | Failure> {
  const file = dearmored(content);
  if (file === null || !hasAgeHeader(file)) return NOT_ENCRYPTED;

  try {
    await decrypter.decryptHeader(file);
  } catch {
    return WRONG_KEY;
  }

  try {
    return await decrypter.decrypt(file);
  } catch {
    return DAMAGED;
  }
}

const NOT_ENCRYPTED: Failure = {
  code: "not-encrypted",
  message: "is not encrypted with age",
  hint: "If it is the plain secret, rotate it: it is in the git history now. Then encrypt it.",
};
const WRONG_KEY: Failure = {
  code: "undecryptable",
  message: "cannot be decrypted with the identities here, or its header is damaged",
  hint: "List this key in roster/secrets/recipients (`age-keygen -y` prints it), and run `rollcall secret rekey` with a key that can read the file.",
};
const DAMAGED: Failure = {
  code: "undecryptable",
  message: "is damaged",
  hint: "Encrypt it again; .gitattributes must say that *.age files are binary.",
};

async function encryptedFile(root: string, target: string, what: string): Promise<Uint8Array | SourceProblem> {
  const found = await locateSecretFile(join(root, target), what);
  if (found.kind === "problem") return found;
  if (found.kind === "missing") {
    return secretProblem(
      "no-such-file",
      `${what} is not in the repository`,
      `\`age -r RECIPIENT -o ${target}\` writes it.`,
    );
  }

  if (!(await isInsideDirectory(found.path, root))) {
    return secretProblem(
      "outside-repository",
      `${what} is a link that points outside the repository`,
      "Commit the file itself.",
    );
  }

  const content = await readSmallFile(found.path, what, MAX_FILE_BYTES);
  if (!(content instanceof Uint8Array) || content.length <= MAX_FILE_BYTES) return content;

  return secretProblem(
    "too-large",
    `${what} has more than ${MAX_FILE_BYTES} bytes`,
    "Keep one secret in one small file.",
  );
}

/** Creates a decrypter, or returns null if an identity is malformed. */
function decrypterFor(identities: readonly string[]): Decrypter | null {
  const decrypter = new Decrypter();
  try {
    for (const identity of identities) decrypter.addIdentity(identity);
    return decrypter;
  } catch {
    return null;
  }
}

/** Removes ASCII armor if there is any. Returns null if the armor is invalid. */
function dearmored(content: Uint8Array): Uint8Array | null {
  const text = new TextDecoder("latin1").decode(content);
  if (!text.trimStart().startsWith("-----BEGIN AGE ENCRYPTED FILE-----")) return content;
  try {
    return armor.decode(text);
  } catch {
    return null;
  }
}

function hasAgeHeader(file: Uint8Array): boolean {
  return new TextDecoder("latin1").decode(file.subarray(0, 22)) === "age-encryption.org/v1\n";
}
