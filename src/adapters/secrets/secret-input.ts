import { createInterface } from "node:readline/promises";
import { Writable } from "node:stream";
import { RefusedError } from "../../kit/expected-error.ts";
import { MAX_SECRET_BYTES } from "../../model/secret/secret.ts";
import { decodeSecretText } from "./secret-text.ts";

/**
 * Reads a secret from standard input, because an argument would be visible in the shell history and the process list.
 */
export async function readSecretInput(): Promise<string> {
  const bytes = process.stdin.isTTY ? new TextEncoder().encode(await prompt()) : await readBoundedInput();
  const found = decodeSecretText(bytes, "the input");
  // A multi-line value such as a key keeps its final newline. After a single line, the newline comes from `echo` and is
  // dropped.
  if (found.kind === "value") return found.value.includes("\n") ? new TextDecoder().decode(bytes) : found.value;
  throw new RefusedError(
    found.kind === "problem" ? found : { code: "not-text", message: found.why, hint: "type the value, or pipe it in" },
  );
}

/** Reads a file of secrets from standard input. A terminal counts as empty, because it would show what is typed. */
export async function readSecretFileInput(): Promise<string> {
  const found = decodeSecretText(process.stdin.isTTY ? new Uint8Array() : await readBoundedInput(), "the input");
  if (found.kind === "value") return found.value;
  throw new RefusedError(
    found.kind === "problem"
      ? found
      : { code: "not-text", message: found.why, hint: "pipe in the text of a .env file" },
  );
}

/** Stops once there is too much for a secret, because a pipe may never end. */
async function readBoundedInput(): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of process.stdin) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > MAX_SECRET_BYTES) break;
  }
  return Buffer.concat(chunks);
}

async function prompt(): Promise<string> {
  process.stderr.write("value (not shown): ");
  const reader = createInterface({
    input: process.stdin,
    output: new Writable({ write: (_chunk, _encoding, done) => done() }),
    terminal: true,
  });

  try {
    for await (const line of reader) return line;
    return "";
  } finally {
    reader.close();
    process.stderr.write("\n");
  }
}
