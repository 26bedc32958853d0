import type { DesiredState } from "../../desired/desired-state.ts";
import type { EditGuard } from "../../desired/edit/guarded-edit.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { RefusedError } from "../../kit/expected-error.ts";
import { formatCommand } from "../../model/next-step.ts";
import {
  managedSecret,
  RECIPIENTS_FILE,
  recipientsIn,
  revisionOf,
  SECRET_NAME,
  secretFile,
  secretNames,
  withoutRevision,
} from "../../model/secret/managed-secret.ts";
import { formatRekeyedSecrets, REKEYED_FILE, readRekeyedSecrets } from "../../model/secret/rekeyed-secrets.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { CommandResult } from "../../output/result.ts";
import { EXIT } from "../../output/result.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { SecretCipher } from "../../ports/secret-cipher.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { quote } from "../../shell/text.ts";
import { comparedDeclarationsOf } from "../../units/index.ts";
import { editCommandResult, runEdit } from "../../workspace/edit-result.ts";
import { loadState } from "../../workspace/load-state.ts";
import type { Ports } from "../../workspace/ports.ts";

export interface SecretPorts extends Pick<Ports, "repository" | "editor"> {
  readonly cipher: SecretCipher;
}

/**
 * Runs `secret keygen`, which writes a private key outside the repository and adds its public key to the recipients.
 */
export async function runSecretKeygen(
  { repository, editor, cipher }: SecretPorts,
  output: string | null,
  guard: EditGuard,
): Promise<CommandResult> {
  // A refusal must leave no key behind, which would stop the next attempt.
  await editor.refuseIgnored?.([RECIPIENTS_FILE]);
  const { file, recipient } = await cipher.generateKey(output);
  const hasSecrets = secretNames((await repository.workingTree()).paths).length > 0;
  const next = hasSecrets
    ? [`${formatCommand("secret rekey")}, with a key that can already read the secrets`]
    : [`export ROLLCALL_AGE_KEY_FILE=${quote(file)}`, formatCommand("secret set", "NAME")];

  const result = await runEdit(
    editor,
    guard,
    (files) => ({ writes: [addRecipient(files, recipient)] }),
    (outcome) => editCommandResult(outcome, next),
  );

  const note = `private key: ${escapeUnprintable(file)} (keep a copy: secrets cannot be read without one)\n`;
  return {
    ...result,
    document: { ...(result.document as object), key_file: file, recipient },
    text: (paint) => note + result.text(paint),
  };
}

export function addRecipient(files: DesiredFiles, recipient: string): FileWrite {
  return { path: RECIPIENTS_FILE, text: `${recipientsText(files).trimEnd()}\n${recipient}\n` };
}

/** Runs `secret set`, which encrypts a value for the recipients and needs no private key. */
export async function runSecretSet(
  { repository, editor, cipher }: SecretPorts,
  name: string,
  readValue: () => Promise<string>,
  guard: EditGuard,
): Promise<CommandResult> {
  if (!SECRET_NAME.test(name))
    throw new RefusedError({
      code: "invalid-value",
      message: "a secret's name has only letters, digits, _ and -",
      hint: "give the name as the argument, and the value on standard input",
    });

  const recipients = recipientsOf(await repository.workingTree());
  const text = await cipher.encrypt(await readValue(), recipients);
  const result = await runEdit(editor, guard, () => ({ writes: [{ path: secretFile(name), text }] }));
  return result.exitCode === EXIT.ok
    ? { ...result, text: (paint) => `${result.text(paint)}refer to it as { secret_ref: "age:${name}" }\n` }
    : result;
}

/** Every run decrypts the revisions that are listed, and only a node that is far behind has an older one. */
const MAX_EARLIER_REVISIONS = 5;

/**
 * Runs `secret rekey`, which re-encrypts every secret for the current recipients. Nothing is written unless all can be
 * decrypted.
 */
export async function runSecretRekey(
  { repository, editor, cipher }: SecretPorts,
  guard: EditGuard,
): Promise<CommandResult> {
  const writes = await rekeySecrets(cipher, await repository.workingTree());
  return runEdit(editor, guard, () => ({ writes }));
}

/** Returns the writes that encrypt every secret again, for the recipients in `files`. */
export async function rekeySecrets(cipher: SecretCipher, files: DesiredFiles): Promise<readonly FileWrite[]> {
  const recipients = recipientsOf(files);
  const known = readRekeyedSecrets({ get: (path) => files.read(path) });
  const secrets = await Promise.all(
    secretNames(files.paths).map(async (name) => {
      const text = await cipher.encrypt(await cipher.decrypt(name), recipients);
      const replaced = revisionOf(files.read(secretFile(name))?.sha256 ?? "");
      const earlier = [replaced, ...(known.get(name)?.earlier ?? [])].slice(0, MAX_EARLIER_REVISIONS);
      return { name, text, revision: revisionOf(sha256Hex(text)), earlier };
    }),
  );

  const writes = secrets.map(({ name, text }) => ({ path: secretFile(name), text }));
  const record = secrets.length === 0 ? [] : [{ path: REKEYED_FILE, text: formatRekeyedSecrets(secrets) }];
  return [...writes, ...record];
}

/** Runs `secret list`, which shows each secret's revision and the units that use it. It needs no key. */
export async function runSecretList({ repository }: Pick<Ports, "repository">): Promise<CommandResult> {
  const files = await repository.workingTree();
  const state = loadState(files);
  if ("exitCode" in state) return state;

  const uses = secretUses(state);
  const all = new Set([
    ...secretNames(files.paths).map((name) => `age:${name}`),
    ...uses.flatMap(({ references }) => references),
  ]);

  const secrets = [...all].sort().map((reference) => {
    const content = files.read(secretFile(managedSecret(reference)?.name ?? ""));
    return {
      reference,
      revision: content === undefined ? null : revisionOf(content.sha256),
      used_by: uses.filter(({ references }) => references.includes(reference)).map(({ unit }) => unit),
    };
  });

  const width = Math.max(0, ...secrets.map(({ reference }) => reference.length));
  const lines = secrets.map(
    ({ reference, revision, used_by }) =>
      `${reference.padEnd(width)}  ${(revision ?? "external").padEnd(12)}  ${used_by.join(", ") || "unused"}\n`,
  );
  return { exitCode: EXIT.ok, document: { secrets }, text: () => lines.join("") || "no secrets\n" };
}

/** Lists the references to secrets in each unit, without revisions. */
export function secretUses(
  state: DesiredState,
): readonly { readonly unit: string; readonly references: readonly string[] }[] {
  return [...comparedDeclarationsOf(state).values()].map(({ name, resources }) => ({
    unit: unitOfOwner(name),
    references: resources.flatMap(secretRefsOf).map(withoutRevision),
  }));
}

function recipientsText(files: DesiredFiles): string {
  const content = files.read(RECIPIENTS_FILE);
  return content === undefined
    ? "# The age public keys that can read the secrets. After a change, run: rollcall secret rekey"
    : new TextDecoder().decode(content.bytes());
}

export function listRecipients(files: DesiredFiles): readonly string[] {
  return recipientsIn(recipientsText(files));
}

export function recipientsOf(files: DesiredFiles): readonly string[] {
  const recipients = listRecipients(files);
  if (recipients.length === 0)
    throw new RefusedError({
      code: "no-key",
      message: `${RECIPIENTS_FILE} has no public key`,
      hint: `run ${formatCommand("secret keygen")}`,
    });
  return recipients;
}
