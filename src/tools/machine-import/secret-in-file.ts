import { secretInText } from "../../model/secret/secret-in-text.ts";
import { findSuspectedSecretLine, isSecretName } from "../../model/secret/suspected-secrets.ts";
import { splitWords } from "./command-words.ts";
import { findPasswordArguments } from "./password-arguments.ts";

const MAX_LINE_LENGTH = 4096;

/** Returns where a file seems to hold a secret, or null. */
export function findSecretInFile(path: string, text: string): string | null {
  const secret = secretInText(text);
  if (secret !== null) return `line ${secret.line}: ${secret.reason}`;
  const line = findSuspectedSecretLine(text) ?? findPasswordArgumentLine(text);
  if (line !== null) return `line ${line}`;
  return isSecretName(path.slice(path.lastIndexOf("/") + 1)) ? "by its name" : null;
}

/** A command may be a JSON list, as in a Dockerfile. Long options are judged with the other settings. */
function findPasswordArgumentLine(text: string): number | null {
  const index = text.split("\n").findIndex((line) => {
    const command = line.slice(0, MAX_LINE_LENGTH).replace(/[[\]]|(?<="),/g, " ");
    const passwords = findPasswordArguments(splitWords({ text: command, start: 0 }));
    return passwords.some(({ name, text: value }) => !name.startsWith("-") && !/^[$%<{]/.test(value));
  });
  return index === -1 ? null : index + 1;
}
