import type { EditRequest } from "../../desired/edit/guarded-edit.ts";
import { fileDiagnostic } from "../../desired/problem-at.ts";
import { RefusedError } from "../../kit/expected-error.ts";
import { withoutByteOrderMark } from "../../kit/text.ts";
import { formatCommand } from "../../model/next-step.ts";
import { SECRET_NAME, secretFile } from "../../model/secret/managed-secret.ts";
import { MAX_SECRET_BYTES } from "../../model/secret/secret.ts";
import type { CommandResult } from "../../output/result.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { evaluateAssignments, parseDotenv } from "../../resources/compose/project/dotenv.ts";
import { SOPS_VALUE } from "../../resources/compose/project/text-problems.ts";
import { editCommandResult, runEdit } from "../../workspace/edit-result.ts";
import { recipientsOf, type SecretPorts } from "./secret.ts";

interface ImportOptions {
  readonly prefix: string;
  readonly generation: number | null;
}

interface ImportedVariable {
  readonly name: string;
  readonly value: string;
  /** Null for an empty value, which a secret cannot hold. */
  readonly secret: string | null;
}

/** Runs `secret import`, which stores all values of a `.env` file or none, and needs no private key. */
export async function runSecretImport(
  { repository, editor, cipher }: SecretPorts,
  readInput: () => Promise<string>,
  { prefix, generation }: ImportOptions,
): Promise<CommandResult> {
  if (!SECRET_NAME.test(prefix))
    throw invalidInput("a prefix has only letters, digits, _ and -", "use the stack's name");

  const recipients = recipientsOf(await repository.workingTree());
  const variables = nameSecrets(readVariables(withoutByteOrderMark(await readInput())), prefix);

  const writes = await Promise.all(
    variables
      .filter((variable): variable is ImportedVariable & { secret: string } => variable.secret !== null)
      .map(async ({ secret, value }) => ({ path: secretFile(secret), text: await cipher.encrypt(value, recipients) })),
  );
  if (writes.length === 0) throw invalidInput("the input has no value", "check the command that prints it");

  const edit = (files: DesiredFiles): EditRequest => {
    const taken = writes.filter(({ path }) => files.read(path) !== undefined);
    return taken.length === 0 ? { writes } : { diagnostics: taken.map(({ path }) => fileDiagnostic(path, EXISTS)) };
  };
  return runEdit(editor, { generation }, edit, (outcome) => {
    const result = editCommandResult(outcome);
    if (!outcome.ok) return result;

    const lines = variables.map(
      ({ name, secret }) => `  ${name}: ${secret === null ? '""' : `{ secret_ref: "age:${secret}" }`}`,
    );
    return {
      ...result,
      document: { ...(result.document as object), variables: variables.map(({ name, secret }) => ({ name, secret })) },
      text: (paint) => ["Add this to the stack:", "", "env:", ...lines, "", result.text(paint)].join("\n"),
    };
  });
}

const EXISTS = {
  code: "invalid-value",
  message: "this secret exists already, so nothing was stored",
  hint: `Choose another --prefix, or replace one value with ${formatCommand("secret set", "NAME")}.`,
};

/** Errors name only lines, because any word of a misread file can be part of a secret. */
function readVariables(text: string): ReadonlyMap<string, string> {
  if (SOPS_VALUE.test(text))
    throw invalidInput("the input is still encrypted with sops", "pipe in the output of sops -d FILE");

  const dotenv = parseDotenv(text);
  if (typeof dotenv === "number") throw unreadableLine(dotenv);

  const lineAt = (offset: number): number => text.slice(0, offset).split("\n").length;
  // Compose also accepts a colon, and so would read nested YAML as variables.
  const unassigned = dotenv.entries.find(({ name, start, quote }) => {
    const before = text.slice(0, start - (quote ?? "").length);
    return !before.trimEnd().endsWith("=") || !/^[A-Za-z_]\w*$/.test(name);
  });
  if (unassigned !== undefined) throw unreadableLine(lineAt(unassigned.start));

  const assignments = evaluateAssignments(text, dotenv, () => undefined);
  for (const { start, text: value, missing, isMalformed } of assignments) {
    if (isMalformed || missing.length > 0)
      throw invalidInput(
        `line ${lineAt(start)} has a $ that names no variable of the lines before it`,
        "write the value that the container has now, in single quotes",
      );

    // Reading a secret strips its final line end, and would take a CR for part of that.
    if (new TextEncoder().encode(value).length > MAX_SECRET_BYTES || /\0|\r$/.test(value))
      throw invalidInput(
        `the value in line ${lineAt(start)} is too long, has a NUL, or ends with a CR`,
        "leave it out",
      );
  }
  return new Map(assignments.map((assignment) => [assignment.name, assignment.text]));
}

function nameSecrets(values: ReadonlyMap<string, string>, prefix: string): readonly ImportedVariable[] {
  const taken = new Set<string>();
  return [...values].map(([name, value]) => {
    if (value === "") return { name, value, secret: null };

    // Some file systems ignore case, so HTTP_PROXY and http_proxy are told apart by a number.
    const base = `${prefix}_${name.toLowerCase()}`;
    let secret = base;
    for (let number = 2; taken.has(secret); number++) secret = `${base}_${number}`;

    if (!SECRET_NAME.test(secret))
      throw invalidInput(
        `${name} is too long`,
        `leave it out, and store it with ${formatCommand("secret set", "NAME")}`,
      );
    taken.add(secret);
    return { name, value, secret };
  });
}

function unreadableLine(line: number): RefusedError {
  return invalidInput(
    `line ${line} is not NAME=value`,
    "pipe in the text of a .env file; for YAML, give sops --output-type dotenv",
  );
}

function invalidInput(reason: string, hint: string): RefusedError {
  return new RefusedError({ code: "invalid-value", message: `nothing was stored, because ${reason}`, hint });
}
