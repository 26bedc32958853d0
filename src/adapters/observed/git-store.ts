import { ExpectedError } from "../../kit/expected-error.ts";
import { describeNewerFormatFile } from "../../model/observed/format-guard.ts";
import type { LockRecord } from "../../model/observed/lock-record.ts";
import { UPDATE_HINT } from "../../model/observed/stored-format.ts";
import type { Clock } from "../../ports/clock.ts";
import { NO_FILES } from "../../ports/no-files.ts";
import type { ObservedCompaction } from "../../ports/observed-compaction.ts";
import type { ObservedConverter } from "../../ports/observed-converter.ts";
import type {
  HeldLock,
  LockRequest,
  LockResult,
  ObservedFiles,
  ObservedStore,
  ObservedWrites,
  WriteOptions,
  WriteResult,
} from "../../ports/observed-store.ts";
import { newestCommitBefore, oldestCommitOf } from "../git/git-history.ts";
import { parentsOf } from "../git/git-objects.ts";
import type { GitRefusal } from "../git/git-remote.ts";
import { objectReaderFor } from "../git/object-reader.ts";
import { buildCommits, type NewCommit } from "./build-commits.ts";
import { CommitFiles, type ConvertedFiles, dropNoOpWrites } from "./commit-files.ts";
import { GitHeldLock, type LockPorts, releasedLockRecord } from "./held-lock.ts";
import { isKnownDead } from "./holder-process.ts";
import { epochOf, lockCommit, lockHolder, newLock, type ObservedLock, readLock } from "./lock-commit.ts";
import { checkLockAvailability } from "./lock-state.ts";
import { createMutex } from "./mutex.ts";
import { type ObservedRefs, type RefChange, type RefNames, type RefTips, refNames } from "./observed-refs.ts";
import { type ConcurrentRefUpdate, retryOnConcurrentUpdate } from "./push-retry.ts";
import { observedRefs, readFetchedTips } from "./remote-refs.ts";
import { SignedBranches, type StateSigning, UNSIGNED } from "./signed-branches.ts";

export interface GitStoreOptions {
  /** The name of the observed-state branch, from `fleet.observed_branch`. */
  readonly branch: string;
  readonly clock: Clock;
  /** Signs and verifies commits. If omitted, commits are neither signed nor verified. */
  readonly signing?: StateSigning;
  /** Converts what is read. The next commit on a branch stores its conversion, but that alone causes no commit. */
  readonly convert?: ObservedConverter;
  /** Returns the next step after a rule on GitHub has refused a push. It depends on the command. */
  readonly protectedHint?: (() => Promise<string>) | undefined;
}

interface BranchWrite {
  readonly target: Branch;
  readonly edit: (files: ObservedFiles) => ObservedWrites;
  readonly message: string;
  /** The lock to renew in the same push. A write to the live branch ends the run, so it releases the lock instead. */
  readonly lock: HeldLock | null;
  /** True to create a root commit, which discards the branch's history. */
  readonly root: boolean;
  readonly ending?: WriteOptions["ending"];
}

/**
 * Stores observed state in git branches on `origin`, or in the local repository if there is no remote. It never touches
 * the working tree, the index or HEAD.
 */
export function gitObservedStore(
  directory: string,
  { branch, clock, signing = UNSIGNED, convert, protectedHint }: GitStoreOptions,
): ObservedStore & ObservedCompaction {
  const names = refNames(branch);
  const plain = observedRefs(directory, names);
  const refs: ObservedRefs = {
    ...plain,
    async swap(changes) {
      const answer = await plain.swap(changes);
      // Only GitHub has comments that do the same, and it numbers its errors.
      const isProtected =
        answer.kind === "failed" && answer.code === "push-protected" && /\bGH0\d\d\b/.test(answer.message);
      return isProtected && protectedHint ? { ...answer, hint: await protectedHint() } : answer;
    },
  };

  const parts = { observed: new CommitFiles(directory, convert), live: new CommitFiles(directory, convert) };
  const signed = new SignedBranches(directory, signing);
  const ports: StorePorts = { directory, refs, clock, parts, names, signed, alone: createMutex() };
  const write = (branchWrite: BranchWrite) => ports.alone(() => writeBranch(ports, branchWrite));

  return {
    read: (then) => ports.alone(() => (then === undefined ? readBoth(ports) : readAtTime(ports, then))),
    lastFetched: () => ports.alone(() => readLastFetched(ports)),
    record: (edit, { message, lock, ending }) =>
      write({ target: "observed", edit, message, lock, ending, root: false }),
    publish: (edit, ending = null) => write(liveWrite(edit, ending)),
    lock: (request) => ports.alone(() => takeLock(ports, request)),
    objection: () => signed.objection(),
    reroot: (edit, { message, lock }) => write({ target: "observed", edit, message, lock, root: true }),
  };
}

interface StorePorts extends LockPorts {
  readonly parts: Readonly<Record<Branch, CommitFiles>>;
  readonly names: RefNames;
  readonly signed: SignedBranches;
}

type Branch = "observed" | "live";

function liveWrite(edit: BranchWrite["edit"], lock: HeldLock | null): BranchWrite {
  return { target: "live", edit, message: "observe: heartbeats", lock, root: true };
}

async function readBoth(ports: StorePorts): ReturnType<ObservedStore["read"]> {
  const fetched = await ports.refs.fetch();
  if (fetched.kind === "failed") throw new ExpectedError(fetched.message, fetched);

  const { tips } = fetched;
  const lock = await readLock(ports.directory, tips.lock);
  const isOpen = !(await ports.signed.isRequired());
  const files = {
    observed: await readTrustedFiles(ports, "observed", tips),
    live: await readTrustedFiles(ports, "live", tips),
  };

  const needsSignature = await ports.signed.wantsSignature(tips.observed);
  return { ...files, isOpen, holder: lockHolder(lock), ...(needsSignature && { needsSignature }) };
}

async function readLastFetched(ports: StorePorts): Promise<ObservedFiles | null> {
  const tips = await readFetchedTips(ports.directory, ports.names);
  return tips.observed === null ? null : readTrustedFiles(ports, "observed", tips);
}

/** Reads the observed state as it was at a past time. The live branch has no history, so it is returned empty. */
async function readAtTime(ports: StorePorts, then: Date): ReturnType<ObservedStore["read"]> {
  const { refs, directory } = ports;
  const fetched = await refs.fetch();
  if (fetched.kind === "failed") throw new ExpectedError(fetched.message, fetched);

  const { observed: tip } = fetched.tips;
  const observed = tip === null ? null : await newestCommitBefore(directory, tip, then);
  const files = await readTrustedFiles(ports, "observed", { ...fetched.tips, observed });
  if (tip === null || observed !== null) return { observed: files, live: NO_FILES };

  const first = await oldestCommitOf(directory, tip);
  const isCut = hasEventsBy(await ports.parts.observed.at(first.commit), then);
  return { observed: files, live: NO_FILES, ...(isCut && { begins: first.at }) };
}

/** Returns true if the rollout logs contain an event at or before `then`. */
function hasEventsBy(files: ObservedFiles, then: Date): boolean {
  const logs = files.paths.filter((path) => path.startsWith("rollouts/"));
  return logs.some((path) => {
    const moments = (files.read(path) ?? "").matchAll(/"at":"([^"]*)"/g);
    return [...moments].some(([, at = ""]) => Date.parse(at) <= then.getTime());
  });
}

/** Returns the files of the newest trusted commit on a branch. */
async function readTrustedFiles(
  { parts, names, signed }: StorePorts,
  branch: Branch,
  tips: RefTips,
): Promise<ConvertedFiles> {
  const { commit, foreign } = await signed.believed(tips[branch], names[branch]);
  const files = await parts[branch].at(commit);
  return foreign.length === 0 ? files : { ...files, foreign };
}

async function writeBranch(ports: StorePorts, branchWrite: BranchWrite): Promise<WriteResult> {
  const objection = await ports.signed.objection();
  if (objection !== null) return objection;
  return retryOnConcurrentUpdate<WriteResult>((attempt) =>
    tryToWrite(ports, branchWrite, attempt === 1 ? ports.refs.known() : null),
  );
}

/**
 * Makes one attempt to write. Passing cached tips as `known` saves a fetch; if they are stale, the push fails its
 * lease.
 */
async function tryToWrite(
  ports: StorePorts,
  branchWrite: BranchWrite,
  known: RefTips | null,
): Promise<WriteResult | ConcurrentRefUpdate> {
  const fetched = await fetchUnlessKnown(ports, known);
  if (fetched.kind === "failed") return fetched;

  const { tips } = fetched;
  const isLast = branchWrite.target === "live";
  const own = branchWrite.lock === null ? null : await renewalOf(branchWrite.lock, tips.lock);
  const isLost = own !== null && "lost" in own;
  if (isLost && !isLast) return { kind: "lock-lost", by: own.lost };

  const change = await prepareChange(ports, branchWrite, tips);
  if (change.kind === "failed") return change;

  const { files } = change;
  // Without a push, nothing would reveal that the cached tips are stale, so the attempt is repeated with a fetch.
  if (change.kind === "unchanged")
    return known === null ? { kind: "unchanged", files } : tryToWrite(ports, branchWrite, null);

  const lock = isLost ? null : own;
  const { ending } = branchWrite;
  const canEndRun = ending?.after === files.commit;
  const live = canEndRun ? await prepareChange(ports, liveWrite(ending.edit, branchWrite.lock), tips) : null;
  if (live?.kind === "changed") {
    const both = await pushChanges(ports, [change, live], lock && released(lock), tips);
    // A remote that refuses only the live branch must not lose the run's results.
    if (both.kind !== "failed" || both.code === "remote-unreachable") return both;
  }

  return pushChanges(ports, [change], lock && isLast ? released(lock) : lock, tips);
}

async function fetchUnlessKnown({ refs }: StorePorts, known: RefTips | null): ReturnType<ObservedRefs["fetch"]> {
  return known === null ? refs.fetch() : { kind: "fetched", tips: known };
}

/** The writes to one branch, and the trusted files to which they apply. */
interface BranchChange {
  readonly kind: "changed" | "unchanged";
  readonly branchWrite: BranchWrite;
  readonly files: ObservedFiles;
  readonly writes: ObservedWrites;
}

async function prepareChange(
  ports: StorePorts,
  branchWrite: BranchWrite,
  tips: RefTips,
): Promise<BranchChange | Extract<WriteResult, { kind: "failed" }>> {
  const files = await readTrustedFiles(ports, branchWrite.target, tips);
  const writes = dropNoOpWrites(files, branchWrite.edit(files));

  // A run rewrites the nodes' states with every wave, and need not validate its own again.
  const unknown = [...writes.keys()].filter(
    (path) => branchWrite.target === "live" || !ports.parts.observed.isOwn(path),
  );
  const newer = describeNewerFormatFile(files, unknown);
  if (newer !== null) return { kind: "failed", code: "record-newer", message: newer, hint: UPDATE_HINT };

  const isDue =
    hasUntrustedCommits(files) ||
    (await ports.signed.wantsSignature(files.commit)) ||
    writes.size > 0 ||
    (await losesHistory(ports.directory, branchWrite, files.commit));
  const withConversion = new Map([...(files.conversion ?? []), ...writes]);
  return { kind: isDue ? "changed" : "unchanged", branchWrite, files, writes: withConversion };
}

function hasUntrustedCommits({ foreign = [] }: ObservedFiles): boolean {
  return foreign.length > 0;
}

/** Moves the branches and the lock in one atomic push. */
async function pushChanges(
  ports: StorePorts,
  changes: readonly BranchChange[],
  lock: Renewal | null,
  tips: RefTips,
): Promise<WriteResult | ConcurrentRefUpdate> {
  const { directory, refs, clock, parts, signed } = ports;
  const at = clock.now();
  const commits: NewCommit[] = [];
  for (const { branchWrite, files, writes } of changes) {
    const parent = hasUntrustedCommits(files) ? tips[branchWrite.target] : files.commit;
    commits.push(await commitFor(ports, branchWrite, { files, parent }, writes, at));
  }

  const built = await buildCommits(directory, lock === null ? commits : [...commits, lockCommit(lock.record, at)]);
  if (built.kind === "failed") return built;

  const moves: RefChange[] = [];
  for (const [index, { branchWrite }] of changes.entries()) {
    const commit = await signed.signed(built.ids[index] ?? "");
    if (typeof commit !== "string") return commit;
    moves.push({ ref: branchWrite.target, from: tips[branchWrite.target], to: commit });
  }

  const renewal = built.ids.at(-1) ?? "";
  const answer = await refs.swap(lock === null ? moves : [...moves, { ref: "lock", from: tips.lock, to: renewal }]);
  if (answer.kind !== "swapped") return answer;

  lock?.held.landed(lock.record, renewal);
  const [files = NO_FILES, live] = changes.map(({ branchWrite, files: base, writes }, index) =>
    parts[branchWrite.target].advance(base.commit, moves[index]?.to ?? "", writes),
  );
  return { kind: "recorded", files, ...(live && { live }) };
}

interface Renewal {
  readonly held: GitHeldLock;
  readonly record: LockRecord;
}

async function renewalOf(lock: HeldLock, tip: string | null): Promise<Renewal | { readonly lost: string }> {
  if (!(lock instanceof GitHeldLock)) throw new Error("the lock is not of this store");
  const own = await lock.renewal(tip);
  return "lost" in own ? own : { held: lock, record: own.record };
}

function released({ held, record }: Renewal): Renewal {
  return { held, record: releasedLockRecord(record) };
}

/** Returns true if the write would discard history, which makes it necessary even when no file changes. */
async function losesHistory(directory: string, { target, root }: BranchWrite, commit: string | null): Promise<boolean> {
  return root && target !== "live" && commit !== null && (await parentsOf(directory, commit)).length > 0;
}

/**
 * Builds the next commit from the last trusted tree. `parent` is the branch tip even if untrusted, so that untrusted
 * commits stay in the history.
 */
async function commitFor(
  { directory, signed }: StorePorts,
  { message, root, lock }: BranchWrite,
  { files, parent }: { readonly files: ObservedFiles; readonly parent: string | null },
  writes: ObservedWrites,
  at: Date,
): Promise<NewCommit> {
  const text = `${message}\n${await signed.trailers(lock)}`;
  const base = files.commit;
  if (!root && base === parent) return { message: text, at, parent, tree: "parent", writes };

  const tree = base === null ? undefined : (await objectReaderFor(directory).ask("info", `${base}^{tree}`))?.id;
  return { message: text, at, parent: root ? null : parent, tree: tree ?? "empty", writes };
}

async function takeLock(ports: StorePorts, request: LockRequest): Promise<LockResult> {
  const objection = await ports.signed.objection();
  if (objection !== null) return { ...objection, kind: "refused" };

  let firstHolder: string | null = null;
  const answer = await retryOnConcurrentUpdate<LockResult | GitRefusal>(async (attempt) => {
    const known = attempt === 1 ? ports.refs.known() : null;
    const fetched = await fetchUnlessKnown(ports, known);
    if (fetched.kind === "failed") return fetched;

    const seen = await readLock(ports.directory, fetched.tips.lock);
    if (attempt === 1) firstHolder = tokenOf(seen);

    // A forced takeover applies only to the holder seen first, not to another run that took the lock meanwhile.
    const takeOver = tokenOf(seen) === firstHolder ? request.takeOver : null;
    const locked = await lockFrom(ports, { ...request, takeOver }, fetched.tips, seen);
    // The refusal was based on cached tips, so fetch and retry in case the lock is free now.
    return known !== null && locked.kind === "refused" ? { kind: "raced", words: locked.message } : locked;
  });
  return answer.kind === "failed" ? { ...answer, kind: "refused" } : answer;
}

function tokenOf(seen: ObservedLock): string | null {
  return seen.kind === "record" ? (seen.record.token ?? seen.record.run_id) : null;
}

/**
 * Tries once to acquire the lock. It succeeds only if the observed-state branches are still at `tips`, so the caller
 * does not need to fetch them again.
 */
async function lockFrom(ports: StorePorts, request: LockRequest, tips: RefTips, seen: ObservedLock) {
  const { directory, refs, clock } = ports;
  const now = clock.now();
  const isHolderDead = seen.kind === "record" && isKnownDead(seen.record.process);
  const availability = checkLockAvailability(seen, request, now, isHolderDead);
  if (availability.kind === "refused") return availability;

  const record = newLock(request, epochOf(seen) + 1, now, availability.tookOver);
  const built = await buildCommits(directory, [lockCommit(record, now)]);
  if (built.kind === "failed") return built;

  const [commit = ""] = built.ids;
  const unmoved = (["observed", "live"] as const).flatMap((ref) => {
    const tip = tips[ref];
    return tip === null ? [] : [{ ref, from: tip, to: tip }];
  });
  const answer = await refs.swap([{ ref: "lock", from: tips.lock, to: commit }, ...unmoved]);
  if (answer.kind !== "swapped") return answer;

  const takenFrom = seen.kind === "record" && availability.tookOver !== null ? seen.record.run_id : undefined;
  const lock = new GitHeldLock(ports, record, commit, request.leaseMs, takenFrom);
  return { kind: "held", lock, tookOver: availability.tookOver } as const;
}
