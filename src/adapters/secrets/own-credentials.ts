import { readFile } from "node:fs/promises";
import { type SourceProblem, secretProblem } from "./contract.ts";

/** `VALUES` lists the variables that hold a controller credential, and `FILES` those that name a file with one. */
const VALUES = [
  "ROLLCALL_SSH_KEY",
  "ROLLCALL_AGE_KEY",
  "ROLLCALL_SIGNING_KEY",
  "ROLLCALL_PARCEL_KEY",
  "GITHUB_TOKEN",
  "GH_TOKEN",
  "ROLLCALL_ID_TOKEN",
  "ACTIONS_ID_TOKEN_REQUEST_TOKEN",
];
const FILES = ["GITHUB_TOKEN_FILE", "ROLLCALL_SSH_KEY_FILE", "ROLLCALL_AGE_KEY_FILE", "ROLLCALL_SIGNING_KEY_FILE"];

/**
 * Returns a predicate that detects the controller's own credentials by value, so that no copy of one is ever sent to a
 * node.
 */
export function ownCredentialDetector(environment: NodeJS.ProcessEnv): (value: string) => Promise<boolean> {
  let known: Promise<ReadonlySet<string>> | undefined;
  return async (value) => {
    known ??= readAll(environment);
    return (await known).has(plain(value));
  };
}

async function readAll(environment: NodeJS.ProcessEnv): Promise<ReadonlySet<string>> {
  // An unreadable file is ignored here, because the code that needs it reports the error.
  const files = FILES.map((name) => (environment[name] ? readFile(environment[name], "utf8").catch(() => "") : ""));
  const texts = [...VALUES.map((name) => environment[name] ?? ""), ...(await Promise.all(files))];
  return new Set(texts.map(plain).filter((text) => text !== ""));
}

function plain(text: string): string {
  return text.replaceAll("\r", "").trim();
}

export function ownCredentialProblem(reference: string): SourceProblem {
  const hint = "Name another secret: with this one a node could act as the controller.";
  return secretProblem("own-credential", `${reference} is a credential of rollcall itself`, hint);
}
