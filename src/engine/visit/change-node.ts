import { isSecretChange } from "../../observed/recorded-items.ts";
import { planRollback, whyWithheld } from "../../plan/drift/rollback.ts";
import { isStoppingError } from "../../plan/drift/stops.ts";
import { compareWithFacts } from "../node/observe-node.ts";
import { awaitListeners } from "./await-listeners.ts";
import type { CheckCache } from "./check-cache.ts";
import {
  type CompanionRequest,
  type CompanionResult,
  companionRequest,
  withCompanionResult,
  withFirstRoleJudged,
} from "./companion-visit.ts";
import { type ConvergeResult, convergeNode } from "./converge-node.ts";
import { decideRollback, withOpening } from "./decide-rollback.ts";
import {
  type EarlyCompanion,
  findEarlyCompanions,
  findReversibleCompanions,
  followEarly,
  withDeferredWait,
} from "./early-companions.ts";
import { resumeInterruptedChange } from "./interrupted-change.ts";
import { awaitRestartedNeighbors, judgeAgain } from "./judge-again.ts";
import { isUnfinishedAttempt, type VisitResult, visitKind } from "./markers.ts";
import { rebootIfNeeded } from "./needed-reboot.ts";
import type { RollbackPlanner } from "./passes.ts";
import { withReplacedFiles } from "./replaced-files.ts";
import { savedCopiesOfRun, unreportedCopies } from "./reported-copies.ts";
import { withVerifiedHealth } from "./restored-health.ts";
import {
  judgeRollback,
  settleChange,
  unattendedRollbackOutcome,
  withFailedReversal,
  withSavedLogs,
} from "./rollback.ts";
import { judgeSideEffects, type StartedVisit } from "./side-effects.ts";
import type { StartedServices } from "./started-services.ts";

export type ChangedNode = ConvergeResult &
  Required<Pick<ConvergeResult, "saved">> &
  Pick<VisitResult, "isHealthFailure">;

/** The change of one unit on one node. The phases only judge; `#settle` alone confirms the change or rolls it back. */
export class NodeChange {
  readonly #visit: StartedVisit;
  readonly #checks: CheckCache;
  readonly #started: StartedServices;

  constructor(visit: StartedVisit, checks: CheckCache, started: StartedServices) {
    this.#visit = visit;
    this.#checks = checks;
    this.#started = started;
  }

  async run(): Promise<ChangedNode> {
    const undone = await this.#findRollbackByNode();
    if (undone !== null) return undone;

    const companions = findEarlyCompanions(this.#visit, this.#checks);
    const reversible = findReversibleCompanions(this.#visit, this.#checks);
    const { sent, result } = await this.#send(companions);
    const { judged, isHealthFailure } = await this.#judgeHealth(result, companions, reversible);
    const listening = await awaitListeners(judged, this.#visit);
    const verdict = await judgeSideEffects(listening, this.#visit, this.#withCompanion);
    return { ...(await this.#settle(verdict, sent)), isHealthFailure };
  }

  /** Returns the failure of an earlier visit that the node has since rolled back by itself, or null if there was none. */
  async #findRollbackByNode(): Promise<ChangedNode | null> {
    const { unit, target, attempt, before, run } = this.#visit;
    const failure = unattendedRollbackOutcome(unit, target.digest, before, attempt.earlier, run);
    if (failure === null) return null;

    const outcome = withReplacedFiles(failure, null, before);
    const after = withVerifiedHealth(before, attempt.earlier);
    const saved = unreportedCopies(before.facts, attempt.earlier);
    return judgeRollback({ outcome, after, saved, acted: false, rollbacks: [], undo: null }, this.#visit, run);
  }

  /** Sends the steps, finishes what an interrupted attempt has left, and reboots if that is needed. `sent` is the steps' own answer. */
  async #send(companions: readonly EarlyCompanion[]): Promise<{ sent: ConvergeResult; result: ConvergeResult }> {
    const { unit, target, attempt, before, run } = this.#visit;
    const { digest } = target;
    const { earlier, record } = attempt;
    const rotatesSecret = before.entries.some(({ item }) => isSecretChange(item));
    const { health, node } = before.work;
    const policy = { unit, digest, earlier, record, rotatesSecret, health, login: node };

    let withheld: string | undefined;
    const planOwnRollback: RollbackPlanner = (steps, facts) => {
      if (steps.length > 0) withheld ??= whyWithheld(steps, facts, policy) ?? undefined;
      return [planRollback(steps, facts, policy)];
    };
    const records = new Map([[unit.id, record]]);
    const sent = await convergeNode(withDeferredWait(before, companions), run, planOwnRollback, records);

    // The reason may name a step below the error, which has not run.
    const hasStopped = sent.outcome.outcome === "not-converged" && sent.after?.entries.some(isStoppingError);
    if (hasStopped && withheld !== undefined) withheld = `the change as planned has no rollback (${withheld})`;

    const resumed = await resumeInterruptedChange(before, sent, policy, run);
    const rebooted = await rebootIfNeeded(resumed, unit, digest, isUnfinishedAttempt(earlier, digest), run);
    return { sent, result: decideRollback({ ...rebooted, withheld }, policy) };
  }

  /** Gives failing health checks their time, and the help of one other role that is due. */
  async #judgeHealth(
    result: ConvergeResult,
    companions: readonly EarlyCompanion[],
    reversible: readonly string[],
  ): Promise<{ judged: ConvergeResult; isHealthFailure: boolean }> {
    const { attempt, run } = this.#visit;
    const early = await followEarly(result, companions, this.#visit, this.#withCompanion);
    const own = early.companion === undefined ? await this.#seekHelp(early, reversible) : early;
    const judged = withFirstRoleJudged(own, attempt.asCompanion);
    return { judged, isHealthFailure: judged !== own || companionRequest(judged, run) !== null };
  }

  async #seekHelp(result: ConvergeResult, reversible: readonly string[]): Promise<ConvergeResult> {
    const waited = await awaitRestartedNeighbors(result, this.#visit);
    const request = companionRequest(waited, this.#visit.run);
    return request === null ? waited : this.#withCompanion(waited, { ...request, reversible });
  }

  /** Confirms a good change. After any failure, it saves the logs, rolls back if it can, and judges what runs then. */
  async #settle(verdict: ConvergeResult, sent: ConvergeResult): Promise<ChangedNode> {
    const { unit, target, attempt, before, run } = this.#visit;
    const settled = await settleChange(before, verdict, unit, attempt.othersFollow, run);
    const ended = await withSavedLogs(settled, run);

    // If the answer to the steps was lost, a later observation still lists the copies.
    const laterCopies = ended.after === null || !sent.acted ? [] : savedCopiesOfRun(ended.after.facts, run.runId);
    const saved = [...unreportedCopies(before.facts, attempt.earlier), ...(sent.saved ?? laterCopies)];

    const change = { unit, digest: target.digest, earlier: attempt.earlier };
    const outcome = withReplacedFiles(withOpening(ended.outcome, ended.after, change), before.facts, ended.after);
    const restored = await judgeRollback({ ...ended, outcome, saved }, this.#visit, run);
    return visitKind(unit, target, false).undoes ? { ...restored, ...withFailedReversal(restored, unit) } : restored;
  }

  /** Lets another due role of the node cure what a change has broken, and judges the change again. */
  readonly #withCompanion = async (ended: ConvergeResult, request: CompanionRequest): Promise<ConvergeResult> => {
    const { unit, attempt, before, run } = this.#visit;
    const { applyCompanion } = attempt;
    if (applyCompanion === undefined || ended.after === null) return ended;

    const { work, facts } = ended.after;
    // An inherited wait finds out by itself what has started.
    if (request.wait === undefined) this.#started.note(unit, work.node.name, before.facts, facts);
    this.#checks.keep(await this.#checks.withRemainingChecks(ended.after, run), run);

    const applying: Promise<CompanionResult | null> = applyCompanion({
      ...request,
      followed: [unit.id, ...(work.followed ?? [])],
      judgeFirst: (now) => withFirstRoleJudged(judgeAgain(ended, now, this.#visit), attempt.asCompanion).outcome,
    });
    const result = await applying;
    if (result === null) return ended;

    await this.#checks.check([work.node.name], run, work.only);
    const now = this.#checks.observed(work.node.name, new Set());
    const after = now && compareWithFacts(work, now.facts, now.startedAt, now.finishedAt);
    return withCompanionResult(ended, result, after, run);
  };
}
