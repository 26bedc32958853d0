import type { FileContent } from "../file-content.ts";
import { managedSecret, revisionOf, SECRETS_DIRECTORY, secretFile } from "./managed-secret.ts";

// A revision is the hash of the encrypted file, so `secret rekey` changes it. This file says that the value has stayed.
// Plans, which have no key, believe it, and runs check it.

export const REKEYED_FILE = `${SECRETS_DIRECTORY}rekeyed`;

const HEADER = "# Written by rollcall secret rekey: a secret, its revision, and earlier revisions with the same value.";
const LINE = /^([\w-]+)((?: [0-9a-f]{12}){2,})\s*$/gm;

export interface RekeyedSecret {
  readonly name: string;
  readonly revision: string;
  /** Newest first. */
  readonly earlier: readonly string[];
}

type SecretFiles = { get(path: string): FileContent | undefined };

/** Returns the secrets that have got no new value since they were encrypted again, by name. */
export function readRekeyedSecrets(files: SecretFiles): ReadonlyMap<string, RekeyedSecret> {
  const text = new TextDecoder().decode(files.get(REKEYED_FILE)?.bytes() ?? new Uint8Array());
  const secrets = Array.from(text.matchAll(LINE), ([, name = "", revisions = ""]) => {
    const [revision = "", ...earlier] = revisions.trim().split(" ");
    return { name, revision, earlier };
  });

  const isCurrent = ({ name, revision }: RekeyedSecret): boolean =>
    revisionOf(files.get(secretFile(name))?.sha256 ?? "") === revision;
  return new Map(secrets.filter(isCurrent).map((secret) => [secret.name, secret]));
}

export function formatRekeyedSecrets(secrets: readonly RekeyedSecret[]): string {
  const lines = secrets.map(({ name, revision, earlier }) => [name, revision, ...earlier].join(" "));
  return `${[HEADER, ...lines].join("\n")}\n`;
}

/** Returns the present reference to the same value, or the given one if the secret was not encrypted again since. */
export function rekeyedReference(reference: string, rekeyed: ReadonlyMap<string, RekeyedSecret>): string {
  const { name = "", revision = "" } = managedSecret(reference) ?? {};
  const secret = rekeyed.get(name);
  return secret?.earlier.includes(revision) ? `age:${name}@${secret.revision}` : reference;
}
