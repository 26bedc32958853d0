import { sha256Hex } from "../../kit/digest.ts";
import { revisionOf, SECRETS_DIRECTORY } from "../../model/secret/managed-secret.ts";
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
  const blobs = (await replacedBlobs(options, commits)).slice(0, MAX_REVISIONS);
  return [...new Set((await decryptBlobs(options, blobs, () => true)).values())];
}

/** Returns the values of some earlier revisions, as far as they are in that history and can be decrypted. */
export async function readAgeRevisions(
  options: AgeSourceOptions,
  commits: readonly string[],
  revisions: ReadonlySet<string>,
): Promise<ReadonlyMap<string, string>> {
  return decryptBlobs(options, await replacedBlobs(options, commits), (revision) => revisions.has(revision));
}

async function decryptBlobs(
  options: AgeSourceOptions,
  blobs: readonly string[],
  isWanted: (revision: string) => boolean,
): Promise<ReadonlyMap<string, string>> {
  const values = new Map<string, string>();
  if (blobs.length === 0) return values;

  const decrypt = (await import("./age.ts")).ageSource(options);
  for (const blob of blobs) {
    const object = await objectReaderFor(options.root).ask("contents", blob);
    const revision = object ? revisionOf(sha256Hex(object.bytes)) : "";
    if (!object || !isWanted(revision)) continue;

    const found = await decrypt(`${SECRETS_DIRECTORY}${blob}.age`, { env: [], folder: null }, object.bytes);
    if (found.kind === "value") values.set(revision, found.value);
  }
  return values;
}

async function replacedBlobs(
  { root, environment }: AgeSourceOptions,
  commits: readonly string[],
): Promise<readonly string[]> {
  if (!environment.ROLLCALL_AGE_KEY && !environment.ROLLCALL_AGE_KEY_FILE) return [];

  const format = ["--raw", "--no-abbrev", "--no-renames", "--diff-filter=MD"];
  const paths = ["--", "*.age"];
  const uncommitted = await tryGit(root, "diff-index", ...format, "HEAD", ...paths);
  const history = ["--format=", "--first-parent", "-m", "--no-show-signature", `--max-count=${MAX_REVISIONS}`];
  const committed = await tryGit(root, "log", ...history, ...format, ...commits, ...paths);
  const changes = `${uncommitted ?? ""}\n${committed ?? ""}`.matchAll(/^:\d+ \d+ ([0-9a-f]+) /gm);
  return [...new Set(Array.from(changes, ([, blob = ""]) => blob))];
}
