import * as z from "zod";
import { parseJson } from "../../kit/parse-json.ts";
import type { FileContent } from "../../model/file-content.ts";
import { commitId } from "../../model/recorded-scalar.ts";
import { ReleaseError } from "../../model/release-error.ts";
import type { Repository } from "../../ports/repository.ts";

/** The directory is no desired state, so `revert` leaves it alone, and no node gets it. */
const DIRECTORY = ".releases";

/** The body of each commit that `release` has merged. A person who merges the same pull request does not write it. */
export const MERGED_BY_RELEASE = "Merged-without-review: true";

const recordSchema = z.object({
  role: z.string(),
  application: z.string(),
  commit: commitId,
  title: z.string(),
  /** The digest of its values and files. */
  digest: z.string(),
  /** What it sets, because separate jobs may release separate images of one repository. */
  parts: z.array(z.string()),
  /** The role's last rollback when the pull request was opened. Only a person merges a change of this. */
  rollback: z.string().nullable(),
  copied: z.array(z.string()),
});

/** The last build of an application that was merged for a role. */
export type BuildRecord = z.output<typeof recordSchema>;

type RecordReader = Pick<Repository, "readCommitted">;

export function buildRecordPath({ role, application }: Pick<BuildRecord, "role" | "application">): string {
  return `${DIRECTORY}/${role}/${application}.json`;
}

/** Reads the valid records of a commit, by their paths. */
export async function readBuildRecords(
  repository: RecordReader,
  commit: string,
): Promise<ReadonlyMap<string, BuildRecord>> {
  const records = new Map<string, BuildRecord>();
  for (const [path, content] of (await repository.readCommitted?.(commit, DIRECTORY)) ?? []) {
    const record = parseRecord(content);
    if (record !== undefined) records.set(path, record);
  }
  return records;
}

/** Reads one record. A damaged one is refused, because any build would count as the first. */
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
      hint: "restore it from git, or delete it to accept any build as the next one",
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

export function isSameBuild(build: Pick<BuildRecord, "commit" | "digest">, other: BuildRecord | undefined): boolean {
  return build.commit === other?.commit && build.digest === other.digest;
}

function parseRecord(content: FileContent): BuildRecord | undefined {
  return recordSchema.safeParse(parseJson(new TextDecoder().decode(content.bytes()))).data;
}
