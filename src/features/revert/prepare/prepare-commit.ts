import type { LoggedRollback } from "../../../plan/rollback/rollback-log.ts";
import { type DesiredFiles, realPathOf, referencedPathOf } from "../../../ports/desired-files.ts";
import type { RangeFiles } from "../edit/revert-commit.ts";
import { forUndoing } from "../in-language-of.ts";
import type { GitPorts } from "./git-ports.ts";
import {
  type RevertRefusal,
  refuseConflicts,
  refuseEmptyCommit,
  refuseShallowClone,
  refuseUnknownName,
} from "./refusals.ts";
import { type RevertWrites, revertRange } from "./revert-range.ts";

export interface RevertSource {
  readonly commit: string;
  readonly why: string;
  /** The subject for the suggested commit message. */
  readonly subject: string;
  /** True if this is the repository's first commit, so there is no earlier state. */
  readonly isFirst?: true;
}

/** The writes of a prepared revert, and a description of the state that it restores. */
export interface PreparedRevert extends RevertWrites {
  readonly from: RevertSource;
  /** Further commands that are needed to complete the revert. */
  readonly alsoDue?: readonly string[];
  /** Whether it undoes nothing but one change that was named. Only then may it restore access. */
  readonly isExact: boolean;
  /** The rollbacks whose releases it undoes. */
  readonly rollbacks?: readonly LoggedRollback[];
}

export async function prepareCommitRevert(
  ports: GitPorts,
  now: DesiredFiles,
  ref: string,
): Promise<PreparedRevert | RevertRefusal> {
  const commit = await ports.history.commit(ref);
  if (commit === undefined) return refuseUnknownName(ref, now);
  const ends = await readRange(ports, { before: commit.firstParent, after: commit.id });
  return "code" in ends ? ends : prepareRangeRevert(ports, now, ends, commit.id);
}

/** The commits after `before` up to `after`. `before` is null for the first commit. */
export interface CommitRange {
  readonly before: string | null;
  readonly after: string;
}

export async function readRange({ repository }: GitPorts, range: CommitRange): Promise<RangeFiles | RevertRefusal> {
  const after = await repository.at(range.after);
  const before = range.before === null ? NO_FILES : await repository.at(range.before);
  return after === undefined || before === undefined
    ? refuseShallowClone(range.before ?? range.after)
    : { before: forUndoing(before, after), after };
}

export async function prepareRangeRevert(
  { history }: GitPorts,
  now: DesiredFiles,
  range: RangeFiles,
  commit: string,
  returnTo: string | null = null,
): Promise<PreparedRevert | RevertRefusal> {
  const reverted = await revertRange(history, now, range, returnTo);
  if (reverted === null) return refuseEmptyCommit(commit);
  if ("conflicts" in reverted)
    return refuseConflicts(
      reverted.conflicts.map(({ path, why }) => ({
        path: referencedPathOf(now, path) ?? realPathOf(range.after, path),
        why,
      })),
    );

  const isExact = reverted.returning === undefined && !reverted.overwritten?.length;
  return { ...reverted, from: sourceUndoing(commit), isExact };
}

export function sourceUndoing(commit: string): RevertSource {
  const short = commit.slice(0, 12);
  return { commit, why: `undoes commit ${short}`, subject: `undo ${short}` };
}

export const NO_FILES: DesiredFiles = {
  origin: "before the first commit",
  paths: [],
  read: () => undefined,
  converter: undefined,
};
