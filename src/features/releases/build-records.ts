import * as z from "zod";
import { parseJson } from "../../kit/parse-json.ts";
import type { FileContent } from "../../model/file-content.ts";
import { commitId } from "../../model/recorded-scalar.ts";
import { ReleaseError } from "../../model/release-error.ts";
import type { History } from "../../ports/history.ts";
import type { Repository } from "../../ports/repository.ts";

/** The directory is no desired state, so `revert` leaves it alone, and no node gets it. */
export const RECORDS_DIRECTORY = ".releases";

/** The body of each commit that `release` has merged. A person who merges the same pull request does not write it. */
export const MERGED_BY_RELEASE = "Merged-without-review: true";

const recordSchema = z.object({
  role: z.string(),
  application: z.string(),
  /** The newest commit that changed the application. */
  commit: commitId,
  /** The commit that was built, if later commits changed only the fleet. */
  checkout: commitId.optional(),
  /** Its position among the merged builds, from 1. A record may lack it. */
  sequence: z.int().optional(),
  title: z.string(),
  /** The digest of its values and files. */
  digest: z.string(),
  /** What it sets, because separate jobs may release separate images of one repository. */
  parts: z.array(z.string()),
  /** The role's last rollback when the pull request was opened. Only a person merges a change of this. */
  rollback: z.string().nullable(),
  /** The same for the application's other roles, by their names. */
  other_rollbacks: z.record(z.string(), z.string().nullable()).optional(),
  copied: z.array(z.string()),
});

/** The last build of an application that was merged for a role. */
export type BuildRecord = z.output<typeof recordSchema>;

type RecordReader = Pick<Repository, "readCommitted">;

export function buildRecordPath({ role, application }: Pick<BuildRecord, "role" | "application">): string {
  return `${RECORDS_DIRECTORY}/${role}/${application}.json`;
}

/** Stands for the copied files among the names of a build's values. */
export const FILES_PART = "--files";

export function formatPart(stack: string | null, name: string): string {
  return stack === null ? name : `${stack} ${name}`;
}

export function parsePart(part: string): { readonly stack: string | null; readonly name: string } {
  const space = part.lastIndexOf(" ");
  return { stack: space < 0 ? null : part.slice(0, space), name: part.slice(space + 1) };
}

/** Reads the valid records of a commit, by their paths. */
export async function readBuildRecords(
  repository: RecordReader,
  commit: string,
  below = RECORDS_DIRECTORY,
): Promise<ReadonlyMap<string, BuildRecord>> {
  const records = new Map<string, BuildRecord>();
  for (const [path, content] of (await repository.readCommitted?.(commit, below)) ?? []) {
    const record = parseRecord(content);
    if (record !== undefined) records.set(path, record);
  }
  return records;
}

/** Reads one record. A damaged one is refused, because it says which files a release may replace and delete. */
export async function readBuildRecord(
  repository: RecordReader,
  commit: string,
  path: string,
): Promise<BuildRecord | undefined> {
  const content = (await repository.readCommitted?.(commit, path))?.get(path);
  const record = content && parseRecord(content);
  if (content !== undefined && record === undefined)
    throw new ReleaseError(`${path} in the fleet's repository cannot be read`, {
      code: "release-record",
      hint: "restore it from git, or delete it",
    });
  return record;
}

/** Lists the builds that a commit has brought to main. */
export async function listBuildsOf(repository: RecordReader, commit: string): Promise<readonly BuildRecord[]> {
  const after = [...(await readBuildRecords(repository, commit))];
  if (after.length === 0) return [];

  const before = await readBuildRecords(repository, `${commit}^`);
  return after.filter(([path, record]) => !isSameBuild(record, before.get(path))).map(([, record]) => record);
}

/** Returns the build that `release` has merged with this commit of main, if it has. */
export async function findUnreadBuild(
  { repository, history }: { readonly repository: RecordReader; readonly history: Pick<History, "commit"> },
  commit: string,
): Promise<BuildRecord | undefined> {
  const isMarked = (await history.commit(commit))?.body === MERGED_BY_RELEASE;
  return isMarked ? (await listBuildsOf(repository, commit))[0] : undefined;
}

export function isSameBuild(build: Pick<BuildRecord, "commit" | "digest">, other: BuildRecord | undefined): boolean {
  return build.commit === other?.commit && build.digest === other.digest;
}

function parseRecord(content: FileContent): BuildRecord | undefined {
  return recordSchema.safeParse(parseJson(new TextDecoder().decode(content.bytes()))).data;
}
