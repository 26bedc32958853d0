import * as z from "zod";
import { RefusedError } from "../../../kit/expected-error.ts";
import { parseJson } from "../../../kit/parse-json.ts";
import { decodeUtf8 } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { contentText, textContent } from "../../../model/text-content.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import { type DesiredFiles, findListedPaths } from "../../../ports/desired-files.ts";

/**
 * Files are replaced one by one, and a half-converted fleet means something else. So all writes go into this file
 * first. The fleet is invalid while it exists, because rollcall knows no such file.
 */
export const JOURNAL_FILE = "roster/migration-in-progress.yaml";

const journalSchema = z.array(
  z.strictObject({ path: z.string(), text: z.string(), before: z.string().optional(), isReferenced: z.boolean() }),
);

export function writeJournal(files: DesiredFiles, writes: readonly FileWrite[]): FileWrite {
  const entries = writes.map(({ path, text, isReferenced = false }) => ({
    path,
    text: text instanceof Uint8Array ? decodeUtf8(text) : text,
    before: hashAt(files, path),
    isReferenced,
  }));
  return { path: JOURNAL_FILE, text: `${JSON.stringify(entries, null, 1)}\n`, mayBeIgnored: true };
}

/** Returns the writes of the journal that are still due. It refuses to overwrite an edit that was made since. */
export function readJournal(files: DesiredFiles): readonly FileWrite[] {
  const content = files.read(JOURNAL_FILE);
  const { data: entries } = journalSchema.safeParse(parseJson(content && contentText(content)));
  if (entries === undefined) throw interrupted(`${JOURNAL_FILE} is damaged`);

  const due = entries.filter(({ path, text }) => hashAt(files, path) !== textContent(text).sha256);
  const edited = due.find(({ path, before }) => hashAt(files, path) !== before);
  if (edited !== undefined) throw interrupted(`${edited.path} has changed since the migration was interrupted`);
  return due.map(({ path, text, isReferenced }) => ({ path, text, isReferenced }));
}

/** A write names a referenced file by its real path. */
function hashAt(files: DesiredFiles, path: string): string | undefined {
  const [listed = path] = findListedPaths(files, path);
  return files.read(listed)?.sha256;
}

function interrupted(message: string): RefusedError {
  const hint = `restore the fleet's files as they were before the migration, delete ${JOURNAL_FILE}, and run: ${formatCommand("migrate")}`;
  return new RefusedError({ code: "migration-blocked", message, hint });
}
