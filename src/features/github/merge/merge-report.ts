import type { FleetOnMain } from "../../../engine/releases/merge-history.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { joinAdvice } from "../../../model/combine-advice.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { Advice } from "../../../model/next-step.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import type { Refusal } from "../../../output/result.ts";
import { planOfUnits } from "../../../plan/document/reviewed-plan.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { unitAdvice } from "../../../plan/fleet/unit-advice.ts";
import { currentPlan, failuresFirst, unitStatus } from "../../../plan/fleet/unit-status.ts";
import type { Clock } from "../../../ports/clock.ts";
import type { CommitState } from "../../../ports/forge.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { ObservedFiles, ObservedStore } from "../../../ports/observed-store.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";
import type { MergedState } from "../../../workspace/merged-state.ts";
import { recomputePlan } from "../../plans/recomputed-plan.ts";
import type { CheckedMerge, MergeApproval, MergeHooks } from "../../rollouts/reconcile/reconcile-options.ts";
import type { OfferedPlan } from "../comments/offered-plan.ts";
import type { GitHubReporter } from "../github-reporter.ts";
import { fingerprintPlan } from "../plan/plan-fingerprint.ts";
import { withReviewLimit } from "../plan/review-limit.ts";
import type { MergeStatuses } from "../status/merge-statuses.ts";
import { type Acceptance, findSelfApproval } from "./acceptance.ts";
import { checkEscalation, type EscalationCheck } from "./escalation-check.ts";
import type { MergeNotifications } from "./merge-notifications.ts";
import { mergeSummaryRow } from "./merge-rows.ts";
import { type MergeView, mergeSummary } from "./merge-summary.ts";
import type { ReviewPorts } from "./reviews.ts";
import { incrementedInPullRequests } from "./reviews.ts";

export interface MergeReportPorts {
  readonly run: WorkflowRun;
  readonly reporter: GitHubReporter;
  readonly notifications: MergeNotifications;
  readonly statuses: MergeStatuses;
  readonly reviews: ReviewPorts;
  readonly clock: Clock;
  readonly redact: (text: string) => string;
  /** The permission to make unreviewed changes, or null if nobody gave it. */
  readonly accept: Acceptance | null;
}

/**
 * Observes a merge run: checks it against the reviewed plans, and reports progress on GitHub after each write of
 * observed state. The rollout never waits for the reporting.
 */
export class MergeReport implements MergeHooks {
  readonly #ports: MergeReportPorts;
  #merge: CheckedMerge | null = null;
  /**
   * The reason for accepting unreviewed changes. It applies only to the commit it was given for, since a rerun may see
   * a newer main.
   */
  #accept: string | null = null;
  #check: EscalationCheck | null = null;
  #holdRefusal: Refusal | null = null;
  #result: ReconcileResult | null = null;
  #statesBefore: ObservedState["states"] | null = null;
  #observed: ObservedFiles | null = null;
  /** The files of the live branch, which is the only place that records unreachable nodes. */
  #live = NO_FILES;
  #reported: ObservedFiles | null = null;
  #notifying: Promise<void> | null = null;
  #pendingStatus: Promise<void> | null = null;
  #following: Promise<void> | null = null;

  constructor(ports: MergeReportPorts) {
    this.#ports = ports;
  }

  get check(): EscalationCheck | null {
    return this.#check;
  }

  get result(): ReconcileResult | null {
    return this.#result;
  }

  /** The markers with which the run began, or null if the fleet reports no deployments. */
  get statesBefore(): ObservedState["states"] | null {
    return this.#statesBefore;
  }

  /** Why the run left units alone while it applied the others, or null if it did not. */
  get holdRefusal(): Refusal | null {
    return this.#result === null ? null : this.#holdRefusal;
  }

  /** Everything that a person can do about the units that are not finished. */
  get steps(): Advice {
    const units = this.#plans().map((plan) => ({ standing: unitStatus(plan).standing, steps: unitAdvice(plan).steps }));
    return joinAdvice(...failuresFirst(units).map(({ steps }) => steps));
  }

  get merge(): CheckedMerge | null {
    return this.#merge;
  }

  /** Wraps a store so that every successful write triggers a progress report. */
  watched(store: ObservedStore): ObservedStore {
    return {
      read: async () => {
        const files = await store.read();
        this.#live = files.live;
        return files;
      },
      publish: async (edit, ending) => {
        const answer = await store.publish(edit, ending);
        if (answer.kind === "recorded" || answer.kind === "unchanged") this.#live = answer.files;
        return answer;
      },
      lock: (request) => store.lock(request),
      objection: () => store.objection(),
      record: async (edit, options) => {
        const answer = await store.record(edit, options);
        if (answer.kind !== "recorded") return answer;
        this.#live = answer.live ?? this.#live;
        this.#recorded(answer.files);
        return answer;
      },
    };
  }

  isIncremented(since: string, merged: MergedState): Promise<boolean> {
    return incrementedInPullRequests(this.#ports.reviews, since, merged);
  }

  async judge(merge: CheckedMerge): Promise<Refusal | MergeApproval> {
    this.#merge = merge;
    // The run updates its own copy in place.
    if (merge.state.fleet.github?.deployments) this.#statesBefore ??= new Map(merge.observedState.states);

    const check = await checkEscalation(this.#ports.reviews, merge);
    this.#check = check;

    const { accept } = this.#ports;
    const { escalations } = check;
    const objection = escalations.length === 0 ? null : accept && (await this.#objectionTo(accept, merge, check));
    const isRefused = escalations.length > 0 && (accept === null || objection !== null);
    if (isRefused && check.hold === null) return refusalOf(check, objection);

    this.#holdRefusal = isRefused ? refusalOf(check, objection) : null;
    this.#accept = escalations.length === 0 || isRefused ? null : (accept?.reason ?? null);
    if (merge.state.fleet.github?.statuses && merge.recorded?.commit !== merge.commit)
      this.#pendingStatus = this.#ports.notifications.commitStatus(
        merge.commit,
        "pending",
        "rollcall is applying this commit",
      );

    const reason = this.#accept ?? "";
    return {
      ...(isRefused && check.hold !== null && { unreviewed: check.hold }),
      overrides: new Map(isRefused ? [] : escalations.map(({ unit }) => [unit, { gate: "escalation", reason }])),
      reviews: check.pullRequests.map(({ number, headSha, approvals }) => ({
        number,
        approved_by: approvals?.flatMap(({ by, commit }) => (commit === headSha ? [by] : [])) ?? null,
        approved_earlier: approvals?.flatMap(({ by, commit }) => (commit === headSha ? [] : [by])) ?? [],
      })),
    };
  }

  /** Returns why the acceptance does not cover this run, or null if it does. */
  async #objectionTo({ by, plan }: Acceptance, merge: CheckedMerge, check: EscalationCheck): Promise<string | null> {
    const { run, reviews } = this.#ports;
    const commit = plan?.commit ?? run.commit ?? merge.commit;
    if (commit !== merge.commit) return `the reason given was for ${commit.slice(0, 12)}, and main has moved`;

    if (
      plan !== null &&
      check.fresh !== null &&
      plan.fingerprint !== fingerprintPlan(refusedPart(check.fresh, check), check.escalations)
    )
      return `the plan has changed since ${by} accepted it`;
    return findSelfApproval(reviews.forge, merge.branch, concernedPullRequests(check)[0], by);
  }

  /** Returns the refused plan, unless it is too large to be shown in full. */
  async #offer(): Promise<OfferedPlan | undefined> {
    const merge = this.#merge;
    const check = this.#check;
    if (merge === null || !check?.fresh || check.commits === null) return undefined;

    const fresh = refusedPart(check.fresh, check);
    if (withReviewLimit(fresh) !== fresh) return undefined;
    const fingerprint = fingerprintPlan(fresh, check.escalations);

    // Without the live branch, every node would appear never to have answered, and manual changes would be missing.
    const whole = await recomputePlan(this.#ports.reviews, check.commits, this.#live);
    const shown = "gone" in whole ? fresh : refusedPart(whole, check);
    const document = withReviewLimit(shown) === shown ? shown : fresh;
    return { commit: merge.commit, fingerprint, at: this.#ports.clock.now().toISOString(), document };
  }

  ended(result: ReconcileResult): void {
    this.#result = result;
  }

  /** Writes the summary and commit status for a run that ended with an exception. */
  async broke(message: string): Promise<void> {
    await this.#notifying;
    const { run, redact } = this.#ports;
    const todo = ["run this workflow again: it continues from what is recorded"];
    await run.summary(redact(mergeSummary(this.#view({ standing: `broke: ${message}`, todo }))));
    await this.#finalStatus("failure", message);
  }

  /** Writes the final summary, issues and commit status. `last` holds the run's outcome and next steps. */
  async finish(last: Pick<MergeView, "standing" | "todo">, refusal: Refusal | null, state: CommitState): Promise<void> {
    await this.#notifying;
    const { reporter, run, redact } = this.#ports;
    await run.summary(redact(mergeSummary(this.#view(last))));
    reporter.lastWords();
    const isHold = this.holdRefusal !== null && refusal?.code === ESCALATION;
    if (refusal === null || isHold) await this.#reportResult();
    if (refusal !== null && refusal.code !== "locked") await this.#reportRefusal(refusal, isHold);
    await this.#finalStatus(state, last.standing);
    if (reporter.problems().length > 0) await run.summary(redact(mergeSummary(this.#view(last))));
  }

  async #reportRefusal(refusal: Refusal, isHold: boolean): Promise<void> {
    const { run, notifications, statuses, reviews } = this.#ports;
    const check = refusal.code === ESCALATION ? this.#check : null;
    const { escalations = [], notes = [] } = this.#check ?? {};
    const pullRequests = check === null ? [] : concernedPullRequests(check);
    const offer = check === null ? undefined : await this.#offer();
    const held = isHold ? check?.hold?.units : undefined;
    await notifications.refusal({ ...refusal, escalations, notes, run: run.url, offer, held }, pullRequests);
    const main = isHold ? null : (this.#merge ?? (await reviews.repository.main()));
    if (main !== null) await statuses.refuse(main, refusal, check && pullRequests.map(({ number }) => number));
  }

  async #reportResult(): Promise<void> {
    const { notifications } = this.#ports;
    const merge = this.#merge;
    const result = this.#result;
    if (merge === null || result === null) return;

    const accepted = (this.#check?.escalations.length ?? 0) > 0 ? this.#accept : null;
    // A run that is no longer refused can still fail, or stop at a stage.
    const words = accepted === null ? "The run is no longer refused." : `The run was accepted: "${accepted}".`;
    if (this.#holdRefusal === null) await notifications.resolved(words, this.#check?.pullRequests ?? []);
    await this.#reportRollouts(merge, result);
    await notifications.incidents(result);
    if (merge.state.fleet.github?.deployments)
      await notifications.deployments(merge.commit, this.#plans(), this.#currentObservedState(merge));
  }

  async #finalStatus(state: CommitState, description: string): Promise<void> {
    await this.#pendingStatus;
    if (this.#merge?.state.fleet.github?.statuses)
      await this.#ports.notifications.commitStatus(this.#merge.commit, state, description);
  }

  #recorded(files: ObservedFiles): void {
    this.#observed = files;
    this.#notifying ??= this.#reportProgress().finally(() => {
      this.#notifying = null;
    });
  }

  /** Reports progress until it has caught up with the latest write of observed state. */
  async #reportProgress(): Promise<void> {
    const { run, redact } = this.#ports;
    while (this.#observed !== null && this.#observed !== this.#reported) {
      this.#reported = this.#observed;
      await run.summary(redact(mergeSummary(this.#view({ standing: "running", todo: [] }))));
      if (this.#merge !== null) await this.#reportRollouts(this.#merge);
    }
  }

  async #reportRollouts(merge: CheckedMerge, result?: ReconcileResult): Promise<void> {
    const { statuses, notifications } = this.#ports;
    this.#following ??= statuses.followNew(merge, this.#check?.pullRequests.map(({ number }) => number) ?? []);
    await this.#following;
    const fleet: FleetOnMain = { ...merge, observedState: this.#currentObservedState(merge) };
    await notifications.rollouts(this.#plans(), fleet, result);
  }

  #currentObservedState({ observedState }: CheckedMerge): ObservedState {
    return this.#observed === null ? observedState : readObservedState(this.#observed, this.#live);
  }

  #plans(): readonly UnitPlan[] {
    const merge = this.#merge;
    return merge === null
      ? []
      : currentPlan(merge.state, this.#currentObservedState(merge), this.#ports.clock.now()).units;
  }

  #view({ standing, todo }: Pick<MergeView, "standing" | "todo">): MergeView {
    const { reporter } = this.#ports;
    const merge = this.#merge;
    const check = this.#check;
    const { escalations = [], moved = [], notes = [], pullRequests = [] } = check ?? {};

    return {
      generation: merge?.state.fleet.generation ?? null,
      commit: merge?.commit ?? null,
      standing,
      todo,
      escalations,
      moved,
      notes,
      pullRequests,
      rows: this.#plans().map(mergeSummaryRow),
      accepted: escalations.length > 0 ? this.#accept : null,
      problems: reporter.problems(),
    };
  }
}

const ESCALATION = "escalation";

/** Returns what an acceptance lets run. The units that are not held continue meanwhile, so they are no part of it. */
function refusedPart(document: PlanDocument, { hold }: EscalationCheck): PlanDocument {
  return hold === null ? document : planOfUnits(document, (unit) => hold.units.includes(unit));
}

function concernedPullRequests({ pullRequests, hold }: EscalationCheck): EscalationCheck["pullRequests"] {
  return pullRequests.filter(({ number }) => hold?.pull_requests.includes(number) ?? true);
}

/** Builds the refusal for unreviewed changes. `objection` says why an acceptance did not count. */
function refusalOf(check: EscalationCheck, objection: string | null): Refusal {
  const { escalations, kind } = check;
  const [first] = escalations;
  const remark = objection ?? check.remedy;
  const more = escalations.length > 1 ? `, and ${escalations.length - 1} more` : "";

  const numbers = concernedPullRequests(check).map(({ number }) => `#${number}`);
  const origin = numbers.length === 0 ? "" : ` (merged: ${abbreviateList(numbers)})`;
  return {
    code: ESCALATION,
    message: `this run would make changes that nobody reviewed: ${first?.text ?? kind}${more}${origin}${remark === undefined ? "" : `; ${remark}`}`,
    hint: [
      { do: "accept", before: "review the combined plan and comment " },
      {
        do: "revert-commit",
        before: "start this workflow again with a reason in accept_escalation. Or revert it: ",
        effect: "undoes that merge",
      },
    ],
  };
}
