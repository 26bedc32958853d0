import { cached } from "../kit/cached.ts";
import { type Diagnostic, ERROR_IF_NEW } from "../kit/diagnostic.ts";
import { abbreviateList } from "../kit/text.ts";
import type { FileContent } from "../model/file-content.ts";
import { formatCommand } from "../model/next-step.ts";
import {
  RECIPIENTS_FILE,
  recipientsIn,
  revisionOf,
  SECRETS_DIRECTORY,
  secretFile,
  secretNames,
} from "../model/secret/managed-secret.ts";
import { readRekeyedSecrets } from "../model/secret/rekeyed-secrets.ts";
import { fingerprintOf, formatReaders, readSecretReaders, type SecretReaders } from "../model/secret/secret-readers.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { DesiredState } from "./desired-state.ts";
import { fileDiagnostic } from "./problem-at.ts";
import type { ValidationRule } from "./rules/rule.ts";

type SecretFiles = DesiredState["secretFiles"];

const REKEY = `Run ${formatCommand("secret rekey")} with a key that can read them.`;

export function secretFilesOf(files: DesiredFiles): SecretFiles {
  return new Map(
    files.paths.filter((path) => path.startsWith(SECRETS_DIRECTORY)).map((path) => [path, files.read(path)]),
  );
}

export function listReaders(files: SecretFiles): readonly string[] {
  return recipientsIn(new TextDecoder().decode(files.get(RECIPIENTS_FILE)?.bytes() ?? new Uint8Array()));
}

/** Checks that each secret is encrypted for the listed keys. Two branches can each be right, and their merge wrong. */
export const checkSecretReaders: ValidationRule = (draft) => {
  const files = secretFilesOf(draft.files);
  const names = listMisencrypted(files);
  if (names.length === 0 || !files.has(RECIPIENTS_FILE)) return [];

  const about = formatReaders(listReaders(files));
  return [{ ...describeOtherReaders(names), ...ERROR_IF_NEW, about, occurrences: names.length }];
};

/** Checks what only the base shows: a file that does not name its readers, and the values that a removed key has seen. */
export function checkChangedReaders(
  baseFiles: DesiredFiles,
  headFiles: DesiredFiles,
  listReferences: () => readonly string[],
): readonly Diagnostic[] {
  const base = secretFilesOf(baseFiles);
  const head = secretFilesOf(headFiles);
  const removed = new Set(listReaders(base)).difference(new Set(listReaders(head)));
  if (removed.size === 0) return [];

  const reported = listMisencrypted(head);
  const unnamed = listUnchanged(base, head).filter((name) => !readersOf(head, name)?.fingerprints);
  // With another number of keys, such a file has been reported already.
  const stale = unnamed.filter((name) => !reported.includes(name) && !fitsOnlyHead(name, base, head));
  if (stale.length > 0) return [describeOtherReaders(stale)];

  // `secret rekey` leaves the files alone that roles name by their paths.
  const paths = [...new Set(listReferences())].flatMap((reference) => /^age:(.+\.age)$/.exec(reference)?.[1] ?? []);
  const foreign = paths.filter((path) => {
    const content = headFiles.read(path);
    return content !== undefined && content.sha256 === baseFiles.read(path)?.sha256;
  });
  if (foreign.length > 0) return [describeForeignFiles(foreign)];

  const unrotated = [...readRekeyedSecrets(head).values()]
    .filter(({ name, earlier }) => earlier.includes(revisionOf(base.get(secretFile(name))?.sha256 ?? "")))
    .map(({ name }) => name);
  if (unrotated.length === 0) return [];

  return [
    fileDiagnostic(RECIPIENTS_FILE, {
      code: "secret-not-rotated",
      severity: "warning",
      message: `a removed key still decrypts the values of ${abbreviateList(unrotated)} from git's history`,
      hint: `Give each a new value, with ${formatCommand("secret set", "NAME")}.`,
    }),
  ];
}

/** Lists the keys that a change takes off the list, although they decrypt a secret that it still has. */
export function listRemainingReaders(base: SecretFiles, head: SecretFiles): readonly string[] {
  const listed = new Set(listReaders(head));
  const removed = listReaders(base).filter((key) => !listed.has(key));
  if (removed.length === 0) return [];

  const doubtful = [
    ...listUnchanged(base, head).filter((name) => !fitsOnlyHead(name, base, head)),
    ...listMisencrypted(head),
  ];
  return removed.filter((key) =>
    doubtful.some((name) => readersOf(head, name)?.fingerprints?.has(fingerprintOf(key)) ?? true),
  );
}

/** Returns whether a key that is not listed decrypts a secret, as after one branch has removed the key and another has set it. */
export function hasUnlistedReader(files: SecretFiles, name: string): boolean {
  const listed = new Set(listReaders(files).map(fingerprintOf));
  const readers = files.has(RECIPIENTS_FILE) ? readersOf(files, name) : null;
  return readers?.fingerprints?.isSubsetOf(listed) === false;
}

/** The change may take a key off the list for which a file was never encrypted. */
function fitsOnlyHead(name: string, base: SecretFiles, head: SecretFiles): boolean {
  const readers = readersOf(head, name);
  return readers === null || (fits(readers, listReaders(head)) && !fits(readers, listReaders(base)));
}

function listUnchanged(base: SecretFiles, head: SecretFiles): readonly string[] {
  return secretNames(head.keys()).filter(
    (name) => base.get(secretFile(name))?.sha256 === head.get(secretFile(name))?.sha256,
  );
}

function listMisencrypted(files: SecretFiles): readonly string[] {
  const recipients = listReaders(files);
  return secretNames(files.keys()).filter((name) => {
    const readers = readersOf(files, name);
    return readers !== null && !fits(readers, recipients);
  });
}

function fits({ count, fingerprints }: SecretReaders, recipients: readonly string[]): boolean {
  const listed = new Set(recipients.map(fingerprintOf));
  if (fingerprints === null) return count === recipients.length || count === listed.size;
  return listed.symmetricDifference(fingerprints).size === 0;
}

const parsed = new WeakMap<FileContent, SecretReaders | null>();

function readersOf(files: SecretFiles, name: string): SecretReaders | null {
  const content = files.get(secretFile(name));
  return content === undefined ? null : cached(parsed, content, () => readSecretReaders(content));
}

function describeOtherReaders(names: readonly string[]): Diagnostic {
  const message = `${abbreviateList(names)} ${names.length === 1 ? "is" : "are"} encrypted for other keys than this file lists`;
  return fileDiagnostic(RECIPIENTS_FILE, { code: "secret-readers", message, hint: REKEY });
}

function describeForeignFiles(paths: readonly string[]): Diagnostic {
  return fileDiagnostic(RECIPIENTS_FILE, {
    code: "secret-readers",
    message: `a removed key may still decrypt ${abbreviateList(paths)}`,
    hint: `Encrypt each again with age -R ${RECIPIENTS_FILE}, or store its value with ${formatCommand("secret set", "NAME")}.`,
  });
}
