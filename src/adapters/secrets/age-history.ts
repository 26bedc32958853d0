import { SECRETS_DIRECTORY } from "../../model/secret/managed-secret.ts";
import { tryGit } from "../git/git-process.ts";
import { objectReaderFor } from "../git/object-reader.ts";
import type { AgeSourceOptions } from "./age.ts";

/**
 * The maximum number of old revisions to decrypt, since each costs a key exchange. Nodes that hold an older value show
 * no output.
 */
const MAX_REVISIONS = 200;

/**
 * Returns earlier values of encrypted secrets from the history of `commits`, newest first. Revisions that are missing
 * or cannot be decrypted are skipped.
 */
export async function earlierAgeValues(options: AgeSourceOptions, commits: readonly string[]): Promise<string[]> {
  const { ROLLCALL_AGE_KEY: key, ROLLCALL_AGE_KEY_FILE: keyFile } = options.environment;
  const blobs = key || keyFile ? await replacedBlobs(options.root, commits) : [];
  if (blobs.length === 0) return [];

  const decrypt = (await import("./age.ts")).ageSource(options);
  const values = new Set<string>();
  for (const blob of blobs) {
    const object = await objectReaderFor(options.root).ask("contents", blob);
    const found = object && (await decrypt(`${SECRETS_DIRECTORY}${blob}.age`, { env: [], folder: null }, object.bytes));
    if (found?.kind === "value") values.add(found.value);
  }
  return [...values];
}

async function replacedBlobs(root: string, commits: readonly string[]): Promise<readonly string[]> {
  const format = ["--raw", "--no-abbrev", "--no-renames", "--diff-filter=MD"];
  const paths = ["--", "*.age"];
  const uncommitted = await tryGit(root, "diff-index", ...format, "HEAD", ...paths);
  const history = ["--format=", "--first-parent", "-m", "--no-show-signature", `--max-count=${MAX_REVISIONS}`];
  const committed = await tryGit(root, "log", ...history, ...format, ...commits, ...paths);
  const changes = `${uncommitted ?? ""}\n${committed ?? ""}`.matchAll(/^:\d+ \d+ ([0-9a-f]+) /gm);
  return [...new Set(Array.from(changes, ([, blob = ""]) => blob))].slice(0, MAX_REVISIONS);
}
