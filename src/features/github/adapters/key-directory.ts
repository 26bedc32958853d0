import { existsSync } from "node:fs";
import { link, mkdir, open, readdir, readFile, realpath, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join, sep } from "node:path";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { workTreeOf } from "../../../adapters/git/git-directory.ts";
import { tryGit } from "../../../adapters/git/git-process.ts";
import { readAgeKeyFile } from "../../../adapters/secrets/age-cipher.ts";
import { controllerPublicKeys, newKeyPair } from "../../../adapters/ssh/keys/private-keys.ts";
import { ExpectedError, RefusedError } from "../../../kit/expected-error.ts";
import type { CiKey, KeyDirectory, KeyKind } from "../bootstrap/bootstrap-ports.ts";

/** Ends the name of a file with the public half of a key that this machine has stored on GitHub. */
const NOTE = ".stored";

type KeyPair = Pick<CiKey, "private" | "public">;

/** Opens the directory `path` for CI's keys, without creating it. It refuses one that the fleet's repository could commit. */
export async function openKeyDirectory(path: string, fleetDirectory: string): Promise<KeyDirectory> {
  const real = await resolveLinks(path);
  const isInClone = `${real}${sep}`.startsWith(`${await realpath(workTreeOf(fleetDirectory))}${sep}`);
  if (isInClone && (await tryGit(fleetDirectory, "check-ignore", join(real, "ssh.key"))) === undefined)
    throw new RefusedError({
      code: "key",
      message: `CI's keys belong in ${path}, which is in the repository, where they could be committed`,
      hint: "let git ignore that directory, or move the fleet",
    });

  return {
    async read(kind) {
      const file = join(path, `${kind}.key`);
      const isSaved = existsSync(file);
      return { kind, file, isSaved, ...(isSaved ? await readPair(kind, file) : await createPair(kind)) };
    },
    save: (key) =>
      saveKey(key).catch((cause: NodeJS.ErrnoException) => {
        const hint = `make ${path} writable, and run only one such command at a time`;
        throw new ExpectedError(`${key.file} cannot be written: ${cause.code}`, {
          code: "file-unwritable",
          hint,
          cause,
        });
      }),
    async remove({ file }) {
      await rm(stagingFileOf(file), { force: true });
      await rm(file, { force: true });
    },
    noteStoring: (key) => writeFile(noteFileOf(key), key.public, { flush: true }),
    hasStored: async (key) => existsSync(noteFileOf(key)) && (await readFile(noteFileOf(key), "utf8")) === key.public,
    async list() {
      const names = existsSync(path) ? await readdir(path) : [];
      return names
        .filter((name) => !name.endsWith(NOTE))
        .sort()
        .map((name) => join(path, name));
    },
  };
}

function noteFileOf({ file, kind }: CiKey): string {
  return join(dirname(file), kind + NOTE);
}

async function resolveLinks(path: string): Promise<string> {
  return existsSync(path) ? realpath(path) : join(await resolveLinks(dirname(path)), basename(path));
}

async function createPair(kind: KeyKind): Promise<KeyPair> {
  if (kind === "age") {
    const identity = await generateX25519Identity();
    return { private: `${identity}\n`, public: await identityToRecipient(identity) };
  }
  const pair = newKeyPair("rollcall-ci");
  return { private: pair.private, public: pair.public.split(" ", 2).join(" ") };
}

async function readPair(kind: KeyKind, file: string): Promise<KeyPair> {
  const publicKeys =
    kind === "age"
      ? (await readAgeKeyFile(file))?.recipients
      : await controllerPublicKeys({ ROLLCALL_SSH_KEY_FILE: file });
  const [publicKey] = publicKeys === undefined || "message" in publicKeys ? [] : publicKeys;
  if (publicKey !== undefined) return { private: await readFile(file, "utf8"), public: publicKey };

  throw new RefusedError({
    code: "key",
    message: `${file} is not a readable private key without a passphrase`,
    hint: "restore it; if you delete it instead, a new key is made unless GitHub has that secret",
  });
}

/** The name is fixed, so that the next attempt overwrites what an interrupted one has left. */
function stagingFileOf(file: string): string {
  return `${file}.new`;
}

/** The file appears whole or not at all, and a link, unlike a rename, never replaces one. */
async function saveKey({ file, private: text }: CiKey): Promise<void> {
  const staged = stagingFileOf(file);
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await rm(staged, { force: true });

  const handle = await open(staged, "wx", 0o600);
  try {
    await handle.writeFile(text);
    await handle.sync();
    await link(staged, file);
  } finally {
    await handle.close();
    await rm(staged, { force: true });
  }

  const parent = await open(dirname(file), "r");
  await parent.sync().finally(() => parent.close());
}
