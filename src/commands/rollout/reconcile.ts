import { generationOf } from "../../desired/generation-fence.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { missingSecrets, secretValues } from "../../engine/node/secret-values.ts";
import { type ReconcileResult, reconcile } from "../../engine/run/reconcile.ts";
import type { RolloutRun } from "../../engine/run/rollout-run.ts";
import { RunRecorder } from "../../engine/run/run-recorder.ts";
import { type Collected, collectShards, type HandedNodes } from "../../engine/shards/collect.ts";
import { type HandedWave, sizeOf } from "../../engine/shards/hand-out.ts";
import { Visits } from "../../engine/visit/visits.ts";
import type { ShardClaim } from "../../model/observed/shard-claim.ts";
import { rolloutId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { MergeRefusal } from "../../plan/fleet/merge-fence.ts";
import type { ReconciledUnit } from "../../plan/fleet/unit-after.ts";
import type { Notification } from "../../plan/rollout/notifications.ts";
import type { Clock } from "../../ports/clock.ts";
import type { HeldLock, ObservedStore } from "../../ports/observed-store.ts";
import type { Lineage, RepositoryStatus } from "../../ports/repository.ts";
import { type LeftToJobs, renderReconcile } from "../../render/run/reconcile.ts";
import { checkMergeFence } from "../check-merge-fence.ts";
import { copiedFleet } from "../copied-fleet.ts";
import { leftToJobsJson, reconcileJson } from "../json/runs.ts";
import { type MergedState, mergedState } from "../merged-state.ts";
import { Notifier } from "../notifier.ts";
import { withPhaseNotifications } from "../phase-notifications.ts";
import type { Ports } from "../ports.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../result.ts";
import { withTrustedParcels } from "../trusted-parcels.ts";
import { underLock } from "../under-lock.ts";
import { wayToMain } from "../way-to-main.ts";
import { idleRun } from "./idle-run.ts";
import { missingState } from "./missing-state.ts";
import { observedPages } from "./observed-pages.ts";
import { replacedNodes } from "./replaced-nodes.ts";

/** `companion`: left out, nobody goes along. */
export type ReconcilePorts = Pick<Ports, "repository" | "store" | "open" | "signatures" | "interrupted"> & {
  readonly observer?: MergeObserver;
};

/** In one log. Where something waits for long, the oldest are left out. */
const MAX_REVIEWS = 100;

/** The run may go on, past these gates by unit. */
export type MergeApproval = Pick<RolloutRun, "overrides" | "reviews">;

/** Who goes along with a merge run, to judge it and to tell others of it (DESIGN §6). */
export interface MergeObserver {
  /** Whether the changes after `since` incremented the generation in commits that main does not have. */
  isIncremented(since: string, merged: MergedState): Promise<boolean>;
  /** After the fence, before any node and any record: why it must not begin, or the gates that it goes past, by unit. */
  judge(merge: FencedMerge): Promise<Refusal | MergeApproval>;
  /** It came to this. */
  ended(result: ReconcileResult): void;
}

/** A merge that the generation's fence lets through. */
export interface FencedMerge extends MergedState {
  readonly observedState: ObservedState;
  /** What was last begun; null: nothing was. */
  readonly recorded: ObservedState["reconciled"];
  readonly lineage: Lineage;
}

export interface ShardOptions {
  /** Waves of more nodes are large; each job gets about so many. */
  readonly size: number;
  /** The lock stays with the run until then. */
  hand(wave: HandedWave, lock: HeldLock, until: Date): Promise<void>;
}

export interface EndingOptions {
  readonly handed: HandedNodes;
  /** By job; null: it left none that can be read. */
  readonly claims: readonly (ShardClaim | null)[];
  ended(collected: Collected): void;
}

export interface ReconcileOptions {
  /** Milliseconds; null: as long as it takes. */
  readonly budgetMs: number | null;
  /** Take the lock from who has it. */
  readonly takeOverLock: boolean;
  /** Nobody waits for it: it keeps to `rollout.hours`. */
  readonly isScheduled?: boolean;
  /** Main does not descend from what was last reconciled, and that is meant. */
  readonly mainRewritten: boolean;
  /** Start without observed state although nodes already belong to this fleet. */
  readonly stateLost?: boolean;
  readonly reason: string | null;
  /** Further jobs of the workflow carry out large waves; left out: this process carries out all. */
  readonly shards?: ShardOptions;
  /** They did, and this process of the same run brings it to an end. */
  readonly ending?: EndingOptions;
  /** Who has the lock, and who stands behind the events. */
  readonly holder: string;
  readonly actor: string;
}

/**
 * `reconcile`: the merge run (DESIGN §3.1, §3.4). Under the fleet's lock, and of main only. 0 all that is due is applied, nothing is
 * due, or it waits for `rollout.hours` · 1 something failed, is stopped or waits, or the run ended early · 2 refused before any node was
 * touched · 4 all that answered is applied, and some node did not answer.
 */
export async function runReconcile(ports: ReconcilePorts, options: ReconcileOptions): Promise<CommandResult> {
  const { takeOverLock, mainRewritten, holder, reason } = options;
  if ((takeOverLock || mainRewritten || options.stateLost) && (reason ?? "").trim() === "") {
    const flag = takeOverLock ? "--take-over-lock" : mainRewritten ? "--main-rewritten" : "--state-lost";
    const hint = `give a reason: ${flag} --reason "…"`;
    return refused({ code: "reason-missing", message: `${flag} needs --reason`, hint }, EXIT.usage);
  }
  const before = await mergedState(ports.repository);
  if ("exitCode" in before) return before;
  const { observedBranch, rollout } = before.state.fleet;
  const copied = await copiedFleet(before.state.fleet, ports.repository);
  if (copied !== null) return refused(copied, EXIT.refused);
  const repositoryStatus = await ports.repository.status();
  const { ending } = options;
  const opened = ports.open(rollout.parallel);
  const run = ending === undefined ? opened : { ...opened, runId: ending.handed.run_id };
  const store = ports.store(observedBranch);
  if (!takeOverLock && ending === undefined) {
    const idle = await idleRun(store, run, (readPorts) => {
      const { observer } = ports;
      const sameMerge = observer && {
        isIncremented: readPorts.somethingIsDue,
        judge: (merge: FencedMerge) =>
          merge.recorded?.commit === merge.commit ? observer.judge(merge) : readPorts.somethingIsDue(),
        ended: (result: ReconcileResult) => observer.ended(result),
      };
      const locked = { merged: before, store: readPorts.store, run: readPorts.run, lock: readPorts.run.lock };
      const ownPorts = { ...ports, ...(sameMerge && { observer: sameMerge }) };
      return runMerge(ownPorts, options, { ...locked, tookOver: null, repositoryStatus });
    });
    if (idle !== null) return idle;
  }
  const wish = { holder, runId: run.runId, takeOver: takeOverLock ? reason : null };
  return underLock(store, wish, async (lock, tookOver) => {
    // Only now nobody else carries out another commit: what was read before the lock counts no more.
    const merged = await mergedState(ports.repository);
    if ("exitCode" in merged) return merged;
    if (merged.state.fleet.observedBranch !== observedBranch) {
      const message = `observed_branch changed to ${merged.state.fleet.observedBranch} while this run started`;
      return refused({ code: "main-moved", message, hint: "run rollcall reconcile again" }, EXIT.refused);
    }
    const context = { ...run, lock, parallel: merged.state.fleet.rollout.parallel };
    return runMerge(ports, options, { merged, store, run: context, lock, tookOver, repositoryStatus });
  });
}

interface Locked {
  readonly merged: MergedState;
  readonly store: ObservedStore;
  readonly run: RunContext;
  readonly lock: HeldLock;
  readonly tookOver: string | null;
  /** Of this folder, which may hold what main does not have yet. */
  readonly repositoryStatus: RepositoryStatus;
}

async function runMerge(
  { repository, signatures, interrupted, observer }: ReconcilePorts,
  { actor, budgetMs, mainRewritten, stateLost = false, reason, isScheduled = false, shards, ending }: ReconcileOptions,
  { merged, store, run: plain, lock, tookOver, repositoryStatus }: Locked,
): Promise<CommandResult> {
  const { commit } = merged;
  let { state } = merged;
  const notifier = new Notifier(state.fleet, plain);
  const notify = (notifications: readonly Notification[]) => notifier.notify(notifications);
  const run = { ...plain, progress: withPhaseNotifications(plain.progress, { ...plain, notify }) };
  const recorder = await RunRecorder.open(store, {
    runId: run.runId,
    actor,
    clock: run.clock,
    secrets: run.secrets,
    lock,
    nodes: merged.state.nodes,
    isMain: true,
    pages: (observedState) => observedPages({ ...merged, state }, observedState, run.clock.now()),
    notify,
  });
  const done = ending === undefined ? null : await collected(ending, recorder, lock);
  const { files } = merged;
  const trust = {
    files,
    trusted: files,
    verifier: signatures,
    now: run.clock.now(),
    observedState: recorder.observedState,
    named: null,
  };
  state = await withTrustedParcels(state, trust);
  const recorded = recorder.observedState.reconciled;
  const inPullRequests = async (since: string) => (await observer?.isIncremented(since, merged)) === true;
  const { refusal, lineage } = await checkMergeFence(
    repository,
    { state, commit, files },
    recorder.observedState,
    inPullRequests,
  );
  const isMeant = mainRewritten && refusal?.code === "not-descending";
  if (refusal !== null && !isMeant) {
    const here = generationOf(await repository.workingTree())?.generation ?? 0;
    return refused(fixedLocally(refusal, repositoryStatus, here > state.fleet.generation), EXIT.refused);
  }
  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);
  const stateMissing = stateLost ? null : await missingState(state, recorder.observedState, run);
  if (stateMissing !== null) return refused(stateMissing, EXIT.refused);
  const judged = await observer?.judge({ ...merged, observedState: recorder.observedState, recorded, lineage });
  if (judged !== undefined && "code" in judged) return refused(judged, EXIT.refused);
  const visits = new Visits({ state, secrets, observedState: recorder.observedState, now: run.clock.now() });
  const waves: HandedWave[] = [];
  // Who brings a run to an end reaches no node, and has no secrets: what the run lacked is on the record.
  const known = done === null ? missingSecrets(state, secrets) : new Set(recorded?.missing_secrets);
  const missing = { missingSecrets: known };

  const request = {
    state,
    commit,
    actor,
    recorder,
    visits,
    budgetMs,
    options: { heal: state.fleet.drift.heal, keepsHours: isScheduled },
    marksReconciled: true,
    checkFirst: lineage.same ? [] : await replacedNodes(repository, recorded, merged),
    remark: overrideRemark({ reason, stateLost }, isMeant, recorded === null),
    interrupted,
    ...judged,
    reviews: [...(judged?.reviews ?? []), ...(recorded?.pull_requests ?? [])].slice(0, MAX_REVIEWS),
    ...missing,
    ...(done !== null && { done }),
    ...(shards !== undefined && { shards: { size: shards.size, take: (wave: HandedWave) => void waves.push(wave) } }),
  };
  const result = await reconcile(request, run);
  observer?.ended(result);
  const left =
    shards !== undefined && result.stopped === null ? await leftToJobs(waves, shards, lock, run.clock) : null;
  // Whoever ran it again meanwhile would find the lock taken.
  const units = left === null ? result.units : result.units.map((unit) => ({ ...unit, hint: "" }));
  return notifier.withDeliveryResult({
    exitCode: left === null ? reconcileExit(result) : EXIT.ok,
    document: {
      ...reconcileJson({ ...result, units }),
      left_to_jobs: leftToJobsJson(left),
      took_over: tookOver,
    },
    text: (paint) => renderReconcile({ ...result, units, left, tookOver, toMain: wayToMain(repositoryStatus) }, paint),
  });
}

function overrideRemark(
  { reason, stateLost }: Pick<ReconcileOptions, "reason" | "stateLost">,
  isRewritten: boolean,
  isFirst: boolean,
): string | null {
  if (isRewritten) return `main was rewritten: ${reason}`;
  return stateLost && isFirst ? `no earlier state: ${reason}` : null;
}

/** How long the jobs of a wave may take, the last one included. */
const SHARD_LEASE_MS = 3_600_000;

/** Last of all: nothing may be recorded any more once the lock was left to them. */
async function leftToJobs(
  [wave]: readonly HandedWave[],
  shards: ShardOptions,
  lock: HeldLock,
  clock: Clock,
): Promise<LeftToJobs | null> {
  const until = new Date(clock.now().getTime() + SHARD_LEASE_MS);
  if (wave === undefined || !(await lock.leave(SHARD_LEASE_MS))) return null;
  await shards.hand(wave, lock, until);
  return sizeOf(wave);
}

/** Recorded before anything can refuse the run: it has happened. */
async function collected({ handed, claims, ended }: EndingOptions, recorder: RunRecorder, { epoch }: HeldLock) {
  const all = collectShards(handed, claims, { recorder, epoch });
  await recorder.flush(`chore(rollout): ${rolloutId(handed.unit, handed.digest)}: ${claims.length} shards end`);
  ended(all);
  return all.visits;
}

/** No edit mends these. */
const OF_HISTORY: ReadonlySet<string> = new Set<MergeRefusal["code"]>([
  "not-descending",
  "shallow-clone",
  "record-damaged",
  "record-newer",
]);

/** A line that mends main does so in this folder only where that stands at main, and did not mend it already. */
function fixedLocally(refusal: Refusal, repositoryStatus: RepositoryStatus, isIncremented: boolean): Refusal {
  if (OF_HISTORY.has(refusal.code)) return refusal;
  const way = isIncremented ? wayToMain(repositoryStatus) : null;
  if (way !== null) return { ...refusal, hint: `it is incremented here, and not on main yet: ${way}` };
  return repositoryStatus.behind ? { ...refusal, hint: `git pull first. ${refusal.hint}` } : refusal;
}

/** See {@link runReconcile}. Where nothing is applied anywhere, silence is no excuse (DESIGN §3.4: zero is not success). */
function reconcileExit({ stopped, units, silent, outcomes }: ReconcileResult): number {
  if (stopped !== null || units.some(({ standing }) => OPEN.has(standing))) return EXIT.failed;
  if (outcomes.some(({ outcome }) => WRONG_MACHINE.has(outcome))) return EXIT.failed;
  if (units.some(({ standing, applied }) => NOT_REACHED.has(standing) && applied === 0)) return EXIT.failed;
  if (silent.length === 0 && !units.some(({ standing }) => standing === "silent")) return EXIT.ok;
  return units.some(({ applied }) => applied > 0) ? EXIT.notObserved : EXIT.failed;
}

const OPEN: ReadonlySet<ReconciledUnit["standing"]> = new Set([
  "due",
  "waiting",
  "paused",
  "canceled",
  "rolled-back",
  "failed",
]);

/** A unit in one of these standings fails the run if no node has it, however well other units did. */
const NOT_REACHED: ReadonlySet<ReconciledUnit["standing"]> = new Set([
  "silent",
  "down",
  "unsupported",
  "not-qualified",
]);

/** Something answered, and it is not the node or not this fleet's: that is no silence. */
const WRONG_MACHINE = new Set(["foreign-fleet", "identity-mismatch", "duplicate-machine", "host-key-changed"]);
