import { readFile } from "node:fs/promises";
import { type SourceProblem, secretProblem } from "./contract.ts";

export type AgeKeys =
  { readonly kind: "keys"; readonly identities: readonly string[] } | { readonly kind: "none" } | SourceProblem;

export const AGE_KEY_HINT = "`age-keygen` writes such a file: lines that begin with AGE-SECRET-KEY-1, and comments.";

/** Reads age identities from both `ROLLCALL_AGE_KEY` and `ROLLCALL_AGE_KEY_FILE`. */
export async function readAgeKeys(environment: NodeJS.ProcessEnv): Promise<AgeKeys> {
  const { ROLLCALL_AGE_KEY: text = "", ROLLCALL_AGE_KEY_FILE: file = "" } = environment;
  const written = [{ source: "ROLLCALL_AGE_KEY", text }];
  if (file !== "") {
    try {
      written.push({ source: "ROLLCALL_AGE_KEY_FILE", text: await readFile(file, "utf8") });
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code ?? String(error);
      return secretProblem("no-key", `ROLLCALL_AGE_KEY_FILE ${file} cannot be read: ${code}`, AGE_KEY_HINT);
    }
  }

  const identities: string[] = [];
  for (const { source, text: lines } of written) {
    const found = identitiesIn(lines);
    if (found === null)
      return secretProblem("no-key", `${source} holds a line that is not an age identity`, AGE_KEY_HINT);
    identities.push(...found);
  }
  if (identities.length > 0) return { kind: "keys", identities };

  return file === ""
    ? { kind: "none" }
    : secretProblem("no-key", `ROLLCALL_AGE_KEY_FILE ${file} holds no identity`, AGE_KEY_HINT);
}

/** Parses age identities case-insensitively. Returns null if a line is neither an identity nor a comment. */
function identitiesIn(text: string): string[] | null {
  const lines = text.split("\n").map((line) => line.trim());
  const written = lines.filter((line) => line !== "" && !line.startsWith("#")).map((line) => line.toUpperCase());
  return written.every((line) => /^AGE-SECRET-KEY-(PQ-)?1[A-Z0-9]+$/.test(line)) ? written : null;
}
