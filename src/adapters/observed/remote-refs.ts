import type { LockStatus } from "../../ports/lock-status.ts";
import type { HeldLock } from "../../ports/observed-store.ts";
import { runGit } from "../git/git-process.ts";
import {
  classifyGitFailure,
  fetchRefs,
  fetchTip,
  type GitRefusal,
  hasRemote,
  REMOTE,
  runRemoteGit,
} from "../git/git-remote.ts";
import { localRefs, readRefTips } from "./local-refs.ts";
import { describeLockHolder, epochOf, lockHolder, readLock } from "./lock-commit.ts";
import {
  interpretFailedSwap,
  isRefCollision,
  NO_TIPS,
  OBSERVED_REFS,
  type ObservedRefs,
  type RefChange,
  type RefFetchResult,
  type RefNames,
  type RefStorage,
  type RefSwapResult,
  type RefTips,
  refNames,
} from "./observed-refs.ts";
import { type ConcurrentRefUpdate, retryOnConcurrentUpdate } from "./push-retry.ts";

/**
 * Returns the observed-state refs with a cache of their tips. Each fetch checks for a remote, since one may be added
 * during a run.
 */
export function observedRefs(directory: string, names: RefNames): ObservedRefs {
  let home: RefStorage | null = null;
  let known: RefTips | null = null;

  /** True if the last operation confirmed the tips of all refs, so that the next fetch can be skipped. */
  let isCertain = false;
  const find = async () => ((await hasRemote(directory)) ? remoteRefs(directory, names) : localRefs(directory, names));
  return {
    known: () => known,
    async fetch() {
      if (isCertain && known !== null) {
        isCertain = false;
        return { kind: "fetched", tips: known };
      }
      home = await find();
      const answer = await home.fetch();
      known = answer.kind === "fetched" ? answer.tips : null;
      return answer;
    },
    async swap(changes) {
      home ??= await find();
      const answer = await home.swap(changes);
      const moved = Object.fromEntries(changes.map(({ ref, to }) => [ref, to]));
      known = answer.kind === "swapped" && known !== null ? { ...known, ...moved } : null;
      isCertain = known !== null && OBSERVED_REFS.every((ref) => moved[ref] !== undefined);
      return answer;
    },
  };
}

/** Checks whether a run still holds the fleet lock. It fetches only the lock ref and needs no write access. */
export async function checkLockStatus(
  directory: string,
  branch: string,
  own: Pick<HeldLock, "runId" | "epoch">,
): Promise<LockStatus> {
  const names = refNames(branch);
  const known = trackingNames(names);
  const answer = await fetchRefs(directory, [`+${names.lock}:${known.lock}`]);
  if (answer.code !== 0) return { kind: "unknown", why: classifyGitFailure(answer).message };
  const seen = await readLock(directory, (await readRefTips(directory, known)).lock);
  const isOwn = lockHolder(seen)?.runId === own.runId && epochOf(seen) === own.epoch;
  return isOwn ? { kind: "held" } : { kind: "lost", by: describeLockHolder(seen) };
}

/** Stores the observed-state refs on the remote. Local copies are remote-tracking refs, so `git log` can show them. */
function remoteRefs(directory: string, names: RefNames): RefStorage {
  const known = trackingNames(names);
  return {
    fetch: () => fetchTips(directory, names, known),
    swap: (changes) => push(directory, names, known, changes),
  };
}

/** Returns the tips of the remote's refs as they were last fetched. */
export function readFetchedTips(directory: string, names: RefNames): Promise<RefTips> {
  return readRefTips(directory, trackingNames(names));
}

function trackingNames(names: RefNames): RefNames {
  const branch = (ref: string) => ref.replace(/^refs\/heads\//, `refs/remotes/${REMOTE}/`);
  return { observed: branch(names.observed), live: branch(names.live), lock: branch(names.lock) };
}

/** Lists the remote's tips, and fetches only the refs that have moved. */
async function fetchTips(directory: string, names: RefNames, known: RefNames): Promise<RefFetchResult> {
  return retryOnConcurrentUpdate<RefFetchResult>(async () => {
    const asked = await askTips(directory, names);
    if (asked.kind !== "fetched") return asked;

    if (asked.tips.observed === null) {
      const moved = await moveLocalStateToRemote(directory, names, known, asked.tips);
      if (moved !== null) return moved;
    }

    const here = await readRefTips(directory, known);
    const news = OBSERVED_REFS.filter((ref) => asked.tips[ref] !== null && asked.tips[ref] !== here[ref]);
    if (news.length === 0) return asked;

    const refspecs = news.map((ref) => `+${names[ref]}:${known[ref]}`);
    const first = here.observed === null ? asked.tips.observed : null;
    const answer = first === null ? await fetchRefs(directory, refspecs) : await fetchTip(directory, refspecs, first);
    if (answer.code === 0) return { kind: "fetched", tips: await after(directory, known, asked.tips) };

    // Retry if another local process was fetching at the same time, or if a ref was deleted after it was listed.
    const again = isRefCollision(answer) || /couldn't find remote ref|shallow file has changed/i.test(answer.err);
    const refusal = classifyGitFailure(answer);
    return again ? { kind: "raced", words: refusal.message } : refusal;
  });
}

/**
 * Moves local observed state to a newly added remote, so that failures, holds and owned resources are not forgotten.
 * The local branches are then deleted. Returns null if there is no local state.
 */
async function moveLocalStateToRemote(
  directory: string,
  names: RefNames,
  known: RefNames,
  remote: RefTips,
): Promise<RefFetchResult | ConcurrentRefUpdate | null> {
  const here = await readRefTips(directory, names);
  if (here.observed === null) return null;

  // The push starts from the remote's current tips, because a refused run may have left a lock ref there.
  const changes = OBSERVED_REFS.flatMap((ref) =>
    here[ref] === null ? [] : [{ ref, from: remote[ref], to: here[ref] }],
  );
  const refs = changes.map(({ ref }) => names[ref].replace(/^refs\/heads\//, ""));

  const pushed = await push(directory, names, known, changes);
  if (pushed.kind === "swapped") {
    // git refuses to delete a branch that is checked out, and that failure is ignored.
    await runGit(directory, ["branch", "--quiet", "-D", ...refs]);
    return { kind: "fetched", tips: here };
  }
  if (pushed.kind === "raced") return pushed;

  return {
    kind: "failed",
    code: "record-left-behind",
    message: `the fleet's record is in this repository and could not be pushed to ${REMOTE}: ${pushed.message}`,
    hint: `git push ${REMOTE} ${refs.join(" ")}`,
  };
}

/** Returns the tips after a fetch, which may be newer than those listed before it. */
async function after(directory: string, known: RefNames, listed: RefTips): Promise<RefTips> {
  const here = await readRefTips(directory, known);
  const tip = (ref: (typeof OBSERVED_REFS)[number]) => (listed[ref] === null ? null : here[ref]);
  return { observed: tip("observed"), live: tip("live"), lock: tip("lock") };
}

async function askTips(directory: string, names: RefNames): Promise<RefFetchResult> {
  const answer = await runRemoteGit(directory, ["ls-remote", "--quiet", REMOTE, ...Object.values(names)]);
  if (answer.code !== 0) return classifyGitFailure(answer);
  const lines = answer.out.toString("utf8").split("\n");
  const ids = new Map(lines.map((line) => line.split("\t", 2).reverse() as [string, string]));
  const refs = Object.entries(names).map(([ref, name]) => [ref, ids.get(name) ?? null]);
  return { kind: "fetched", tips: { ...NO_TIPS, ...Object.fromEntries(refs) } };
}

/**
 * Pushes all changes atomically, each with a lease on its last known tip. Local hooks are skipped because they are
 * meant for users' pushes.
 */
async function push(
  directory: string,
  names: RefNames,
  known: RefNames,
  changes: readonly RefChange[],
): Promise<RefSwapResult> {
  const quiet = [
    "--porcelain",
    "--atomic",
    "--no-verify",
    "--no-follow-tags",
    "--no-signed",
    "--recurse-submodules=no",
  ];
  const leases = changes.map(({ ref, from }) => `--force-with-lease=${names[ref]}:${from ?? ""}`);
  const refspecs = changes.map(({ ref, to }) => `${to}:${names[ref]}`);

  // These refspecs make git update the tracking refs, which protects the commits from pruning and shortens the next
  // fetch.
  const tracked = changes.map(({ ref }) => `remote.${REMOTE}.fetch=+${names[ref]}:${known[ref]}`);
  const settings = ["core.logAllRefUpdates=false", ...tracked];
  const answer = await runRemoteGit(directory, ["push", ...quiet, ...leases, REMOTE, ...refspecs], { settings });
  if (answer.code === 0) return { kind: "swapped" };

  const now = await askTips(directory, names);
  const rejected = rejections(answer.out);
  const meaning = interpretFailedSwap(changes, answer, now.kind === "fetched" ? now.tips : null, rejected);
  return meaning.kind === "failed" && rejected === "" ? withMaybeAcceptedHint(meaning) : meaning;
}

/** Adds a hint that the remote may have accepted the push even though the connection failed. */
function withMaybeAcceptedHint(refusal: GitRefusal): GitRefusal {
  if (!["remote-unreachable", "git-failed"].includes(refusal.code)) return refusal;
  const hint = "the remote may have accepted the push; run it again, it continues from what is recorded";
  return { ...refusal, hint };
}

/**
 * Extracts the rejected refs from porcelain push output, such as `!\t<from>:<to>\t[remote rejected] (hook declined)`.
 */
function rejections(output: Buffer): string {
  const lines = output.toString("utf8").split("\n");
  const reasons = lines.flatMap((line) => /^!\t[^\t]*:([^\t]*)\t(.*)$/.exec(line)?.slice(1, 3).join(" ") ?? []);
  // Refs that were rejected only because the push is atomic do not explain the failure.
  const telling = reasons.filter((reason) => !/atomic (push|transaction) failed/.test(reason));
  return (telling.length > 0 ? telling : reasons).join("\n");
}
