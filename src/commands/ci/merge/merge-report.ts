import type { ReconcileResult } from "../../../engine/run/reconcile.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { currentPlan } from "../../../plan/fleet/unit-status.ts";
import type { Clock } from "../../../ports/clock.ts";
import type { CommitState } from "../../../ports/forge.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { ObservedFiles, ObservedStore } from "../../../ports/observed-store.ts";
import type { WorkflowRun } from "../../../ports/workflow-run.ts";
import { type MergeView, mergeSummary } from "../../../render/github/merge-summary.ts";
import type { MergedState } from "../../merged-state.ts";
import type { Refusal } from "../../result.ts";
import type { FencedMerge, MergeApproval, MergeObserver } from "../../rollout/reconcile.ts";
import type { Reporter } from "../github-reporter.ts";
import { type EscalationCheck, escalationCheck } from "./escalation-check.ts";
import type { MergeNotifications } from "./merge-notifications.ts";
import { mergeRow } from "./merge-rows.ts";
import type { ReviewPorts } from "./reviews.ts";
import { incrementedInPullRequests } from "./reviews.ts";

export interface MergeReportPorts {
  readonly run: WorkflowRun;
  readonly reporter: Reporter;
  readonly notifications: MergeNotifications;
  readonly reviews: ReviewPorts;
  readonly clock: Clock;
  readonly redact: (text: string) => string;
  /** Why the run may do more than what was reviewed; null: it may not. */
  readonly accept: string | null;
}

/**
 * Goes along with a merge run (DESIGN §6): holds it against what was reviewed, and tells people from the record alone how it
 * stands whenever something was recorded. It runs beside the rollout, which never waits for it.
 */
export class MergeReport implements MergeObserver {
  readonly #ports: MergeReportPorts;
  #merge: FencedMerge | null = null;
  /** A reason counts for what the person who gave it could see: main may have moved, and the run may be started again weeks later. */
  #accept: string | null = null;
  #check: EscalationCheck | null = null;
  #result: ReconcileResult | null = null;
  #observed: ObservedFiles | null = null;
  /** Who is silent stands here alone. */
  #live = NO_FILES;
  #told: ObservedFiles | null = null;
  #notifying: Promise<void> | null = null;
  #pendingStatus: Promise<void> | null = null;

  constructor(ports: MergeReportPorts) {
    this.#ports = ports;
  }

  get check(): EscalationCheck | null {
    return this.#check;
  }

  get result(): ReconcileResult | null {
    return this.#result;
  }

  get merge(): FencedMerge | null {
    return this.#merge;
  }

  /** The same store; whatever is recorded through it is told. */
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
        if (answer.kind === "recorded") this.#recorded(answer.files);
        return answer;
      },
    };
  }

  isIncremented(since: string, merged: MergedState): Promise<boolean> {
    return incrementedInPullRequests(this.#ports.reviews, since, merged);
  }

  async judge(merge: FencedMerge): Promise<Refusal | MergeApproval> {
    this.#merge = merge;
    const check = await escalationCheck(this.#ports.reviews, merge);
    this.#check = check;
    const { accept, run } = this.#ports;
    const isForThis = run.commit === null || run.commit === merge.commit;
    this.#accept = isForThis ? accept : null;
    const { escalations } = check;
    if (escalations.length > 0 && this.#accept === null) return refusalOf(check, accept === null ? null : run.commit);
    if (merge.state.fleet.github?.statuses && merge.recorded?.commit !== merge.commit)
      this.#pendingStatus = this.#ports.notifications.commitStatus(
        merge.commit,
        "pending",
        "rollcall is applying this commit",
      );
    const reason = this.#accept ?? "";
    return {
      overrides: new Map(escalations.map(({ unit }) => [unit, { gate: "escalation", reason }])),
      reviews: check.pullRequests.map(({ number, headSha, approvals }) => ({
        number,
        approved_by: approvals?.flatMap(({ by, commit }) => (commit === headSha ? [by] : [])) ?? null,
        approved_earlier: approvals?.flatMap(({ by, commit }) => (commit === headSha ? [] : [by])) ?? [],
      })),
    };
  }

  ended(result: ReconcileResult): void {
    this.#result = result;
  }

  /** It ended in an exception, which is told elsewhere. */
  async broke(message: string): Promise<void> {
    await this.#notifying;
    const { run, redact } = this.#ports;
    const todo = ["run this workflow again: it continues from what is recorded"];
    await run.summary(redact(mergeSummary(this.#view({ standing: `broke: ${message}`, todo }))));
    await this.#finalStatus("failure", message);
  }

  /** After the run, and after everything else was written. `standing`, `todo`: what it came to. */
  async finish(last: Pick<MergeView, "standing" | "todo">, refusal: Refusal | null, state: CommitState): Promise<void> {
    await this.#notifying;
    const { reporter, run, notifications, redact } = this.#ports;
    await run.summary(redact(mergeSummary(this.#view(last))));
    reporter.lastWords();
    if (refusal === null) await this.#lastNews();
    else if (refusal.code !== "locked") {
      const { escalations, notes, pullRequests } = this.#check ?? { escalations: [], notes: [], pullRequests: [] };
      const isEscalation = refusal.code === ESCALATION;
      await notifications.refusal({ ...refusal, escalations, notes, run: run.url }, isEscalation ? pullRequests : []);
    }
    await this.#finalStatus(state, last.standing);
    if (reporter.problems().length > 0) await run.summary(redact(mergeSummary(this.#view(last))));
  }

  async #lastNews(): Promise<void> {
    const { notifications } = this.#ports;
    const [merge, result] = [this.#merge, this.#result];
    if (merge === null || result === null) return;
    const accepted = (this.#check?.escalations.length ?? 0) > 0 ? this.#accept : null;
    const words = accepted === null ? "The merge was applied." : `Applied; accepted: "${accepted}".`;
    await notifications.resolved(words, this.#check?.pullRequests ?? []);
    await notifications.rollouts(this.#plans(), this.#record(merge), true);
    await notifications.incidents(result);
    if (merge.state.fleet.github?.deployments)
      await notifications.deployments(merge.commit, this.#plans(), this.#record(merge));
  }

  async #finalStatus(state: CommitState, description: string): Promise<void> {
    await this.#pendingStatus;
    if (this.#merge?.state.fleet.github?.statuses)
      await this.#ports.notifications.commitStatus(this.#merge.commit, state, description);
  }

  #recorded(files: ObservedFiles): void {
    this.#observed = files;
    this.#notifying ??= this.#tellNews().finally(() => {
      this.#notifying = null;
    });
  }

  /** What is recorded while this is on its way is told by the next turn, and at the latest at the end. */
  async #tellNews(): Promise<void> {
    const { run, notifications, redact } = this.#ports;
    while (this.#observed !== null && this.#observed !== this.#told) {
      this.#told = this.#observed;
      await run.summary(redact(mergeSummary(this.#view({ standing: "running", todo: [] }))));
      if (this.#merge !== null) await notifications.rollouts(this.#plans(), this.#record(this.#merge), false);
    }
  }

  #record({ observedState }: FencedMerge): ObservedState {
    return this.#observed === null ? observedState : readObservedState(this.#observed, this.#live);
  }

  #plans(): readonly UnitPlan[] {
    const merge = this.#merge;
    return merge === null ? [] : currentPlan(merge.state, this.#record(merge), this.#ports.clock.now()).units;
  }

  #view({ standing, todo }: Pick<MergeView, "standing" | "todo">): MergeView {
    const { reporter } = this.#ports;
    const [merge, check] = [this.#merge, this.#check];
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
      rows: this.#plans().map(mergeRow),
      accepted: escalations.length > 0 ? this.#accept : null,
      problems: reporter.problems(),
    };
  }
}

const ESCALATION = "escalation";

/** `acceptedFor`: a reason was given, for this commit; null: none was. */
function refusalOf({ escalations, kind }: EscalationCheck, acceptedFor: string | null): Refusal {
  const [first] = escalations;
  const more = escalations.length > 1 ? `, and ${escalations.length - 1} more` : "";
  const late = acceptedFor === null ? "" : `; the reason given was for ${acceptedFor.slice(0, 12)}, and main has moved`;
  // A new plan lists everything that is still due, but only its own trust changes.
  const canReview = kind === "reviewed" && escalations.every(({ code }) => code !== "trust");
  const review = canReview
    ? "open a pull request with rollcall generation bump, whose plan shows what is new. Or "
    : "";
  return {
    code: ESCALATION,
    message: `this run would make changes that nobody reviewed: ${first?.text ?? kind}${more}${late}`,
    hint: `${review}revert it: rollcall revert COMMIT. Or review what is new and start this workflow again with a reason in accept_escalation`,
  };
}
