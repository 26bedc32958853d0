import type { GitRefusal } from "../../../adapters/git/git-remote.ts";
import { objectReaderFor } from "../../../adapters/git/object-reader.ts";
import { buildCommits, type NewCommit } from "../../../adapters/observed/build-commits.ts";
import { CommitFiles } from "../../../adapters/observed/commit-files.ts";
import { isKnownDead } from "../../../adapters/observed/holder-process.ts";
import {
  describeLockHolder,
  epochOf,
  lockCommit,
  type ObservedLock,
  readLock,
} from "../../../adapters/observed/lock-commit.ts";
import {
  OBSERVED_REFS,
  type ObservedRefs,
  type RefNames,
  type RefTips,
  refNames,
} from "../../../adapters/observed/observed-refs.ts";
import { observedRefs } from "../../../adapters/observed/remote-refs.ts";
import type { SignedBranches } from "../../../adapters/observed/signed-branches.ts";
import { ExpectedError, RefusedError } from "../../../kit/expected-error.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { STORED_FORMAT } from "../../../model/observed/stored-format.ts";
import type { ObservedFiles, ObservedWrites } from "../../../ports/observed-store.ts";
import type { ObservedBranches } from "../first-layout/convert-state.ts";
import { BACKUP_PREFIX, MIGRATION_RECORD } from "../first-layout/legacy-format.ts";

const BACKUP: RefNames = {
  observed: `${BACKUP_PREFIX}/observed`,
  live: `${BACKUP_PREFIX}/observed-live`,
  lock: `${BACKUP_PREFIX}/lock`,
};
const LEGACY_LOCK = "refs/rollcall/lock";

/** The observed, live and lock refs, with their tips at the time of the fetch. */
interface RefSet {
  readonly refs: ObservedRefs;
  readonly tips: RefTips;
  readonly lock: ObservedLock;
}

export interface StoredState extends ObservedBranches<ObservedFiles> {
  readonly directory: string;
  readonly current: RefSet;
  /** The same branches, combined with the first release's lock ref. */
  readonly legacy: RefSet;
}

export async function fetchStoredState(directory: string, branch: string): Promise<StoredState> {
  const legacy = await fetchSet(directory, { ...refNames(branch), lock: LEGACY_LOCK });
  const current = await fetchSet(directory, refNames(branch));
  const observed = await new CommitFiles(directory).at(current.tips.observed);
  const live = await new CommitFiles(directory).at(current.tips.live);
  return { directory, current, legacy, observed, live };
}

/** Refuses while a run of either release holds its lock. */
export function requireIdle({ current, legacy }: StoredState, now: Date): void {
  for (const { lock } of [legacy, current]) {
    if (lock.kind !== "record" || lock.record.holder === null || isKnownDead(lock.record.process)) continue;
    if (Date.parse(lock.record.expires_at) <= now.getTime()) continue;
    const message = `${describeLockHolder(lock)} holds the fleet lock until ${lock.record.expires_at}`;
    throw new RefusedError({
      code: "locked",
      message,
      hint: `wait for that run to end, then run: ${formatCommand("migrate")}`,
    });
  }
}

/**
 * Saves the old refs, closes the old lock, and then switches both branches and the new lock in one atomic push. The state stays
 * unconverted until that push, so an interrupted migration simply starts again.
 */
export async function storeConverted(
  stored: StoredState,
  writes: ObservedBranches<ObservedWrites>,
  signed: SignedBranches,
  now: Date,
): Promise<void> {
  const { directory, current, legacy } = stored;
  const message = `chore(observed): migrate to format ${STORED_FORMAT}\n${await signed.trailers(null)}`;
  // The old audit takes no lock, so it can publish reports after the migration. Converting those must not replace the backup.
  const earlier = stored.observed.read(MIGRATION_RECORD);
  const record = { v: STORED_FORMAT, observed: current.tips.observed, live: current.tips.live };
  const observedWrites = new Map([...writes.observed, [MIGRATION_RECORD, earlier ?? `${stableJson(record, 1)}\n`]]);
  const liveTree =
    current.tips.live === null
      ? undefined
      : await objectReaderFor(directory).ask("info", `${current.tips.live}^{tree}`);
  const built = await buildCommits(directory, [
    { message, at: now, parent: current.tips.observed, tree: "parent", writes: observedWrites },
    { message, at: now, parent: null, tree: liveTree?.id ?? "empty", writes: writes.live },
    // Nodes refuse an epoch below the last one that they saw.
    freeLock(Math.max(epochOf(legacy.lock), epochOf(current.lock)) + 1, now),
  ]);
  if (built.kind === "failed") throw trouble(built);
  const [observed = "", live = "", lock = ""] = built.ids;
  const sign = async (commit: string): Promise<string> => {
    const answer = await signed.signed(commit);
    if (typeof answer !== "string") throw trouble(answer);
    return answer;
  };
  const converted = { observed: await sign(observed), live: await sign(live), lock };

  // The first release refuses a lock of any later format.
  const isClosed = legacy.lock.kind === "record" && legacy.lock.record.v > 1;
  if (earlier === undefined)
    await move(await fetchSet(directory, BACKUP), { ...current.tips, lock: isClosed ? null : legacy.tips.lock });
  if (!isClosed) await move(legacy, { observed: null, live: null, lock });
  await move(current, converted);
}

function freeLock(epoch: number, now: Date): NewCommit {
  const at = now.toISOString();
  return lockCommit(
    { v: STORED_FORMAT, epoch, holder: null, run_id: "migrate", taken_at: at, expires_at: at, taken_over: null },
    now,
  );
}

async function fetchSet(directory: string, names: RefNames): Promise<RefSet> {
  const refs = observedRefs(directory, names);
  const answer = await refs.fetch();
  if (answer.kind === "failed") throw trouble(answer);
  return { refs, tips: answer.tips, lock: await readLock(directory, answer.tips.lock) };
}

/** Atomically moves each ref for which `to` has a commit, and fails if any has changed since the fetch. */
async function move({ refs, tips }: RefSet, to: RefTips): Promise<void> {
  const answer = await refs.swap(
    OBSERVED_REFS.flatMap((ref) => (to[ref] === null ? [] : { ref, from: tips[ref], to: to[ref] })),
  );
  if (answer.kind === "failed") throw trouble(answer);

  if (answer.kind === "raced")
    throw new RefusedError({
      code: "race-lost",
      message: "another run wrote observed state during the migration",
      hint: `run ${formatCommand("migrate")} again`,
    });
}

function trouble({ code, message, hint }: GitRefusal): ExpectedError {
  return new ExpectedError(message, { code, hint: `${hint}; then run: ${formatCommand("migrate")}` });
}
