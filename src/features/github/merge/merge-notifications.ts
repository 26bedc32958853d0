import type { FleetOnMain } from "../../../engine/releases/merge-history.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import { firstAdvice, withLead } from "../../../model/combine-advice.ts";
import { type Advice, type Hint, RECONCILE } from "../../../model/next-step.ts";
import { OUTCOMES, type OutcomeCode } from "../../../model/node/node-outcome.ts";
import { rolloutId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { unitAdvice } from "../../../plan/fleet/unit-advice.ts";
import { isSettledStatus, unitStatus } from "../../../plan/fleet/unit-status.ts";
import type { RolloutState } from "../../../plan/rollout/rollout.ts";
import { verifiedProof } from "../../../plan/stages/carried-change.ts";
import type { CommitState, DeploymentState } from "../../../ports/forge.ts";
import { isRecurring } from "../../../units/unit-predicates.ts";
import { isSameOffer, readPlanOffer } from "../comments/offered-plan.ts";
import { ALL_ISSUES, type IssueSync } from "../issue-sync.ts";
import { renderActionComment } from "../status/merge-status.ts";
import type { MergeStatuses } from "../status/merge-statuses.ts";
import { type AlarmPorts, findUnhealthy, reportAlarm } from "./alarm-issue.ts";
import {
  ESCALATION_COMMENT_MARKER,
  escalationComment,
  type Incident,
  type IssueText,
  incidentIssue,
  incidentMark,
  REFUSAL_ISSUE_MARKER,
  type RefusalView,
  type RolloutIssueView,
  readIncidentMark,
  readRolloutMark,
  refusalIssue,
  renderResolvedNotice,
  rolloutIssue,
  rolloutMark,
} from "./merge-issues.ts";
import { rolloutView } from "./merge-rows.ts";
import { NOT_NOTIFIED, nextNotice, readNotified, situationKey } from "./notified.ts";

export interface ReportingPorts extends AlarmPorts {
  readonly issues: IssueSync;
  readonly statuses: MergeStatuses;
  /** Returns the run ID, which is known only once the run has started. */
  readonly runId: () => string;
}

/** Writes the GitHub issues, comments and statuses for a merge run. */
export class MergeNotifications {
  readonly #ports: ReportingPorts;

  constructor(ports: ReportingPorts) {
    this.#ports = ports;
  }

  /**
   * Reports every rollout that is unfinished or that this run touched, on its pull request if it has one and otherwise
   * in a tracking issue. Issues of rollouts that are not in `plans` are closed. `result` is absent while the run goes on.
   */
  async rollouts(plans: readonly UnitPlan[], fleet: FleetOnMain, result?: ReconcileResult): Promise<void> {
    const { statuses } = this.#ports;
    const last = result !== undefined;
    const runId = this.#ports.runId();
    const open = new Map(
      ((await this.#ports.issues.open()) ?? []).flatMap((mark) => {
        const id = readRolloutMark(mark);
        return id === undefined ? [] : [[id, mark] as const];
      }),
    );

    const isTouched = ({ rollout }: UnitPlan): boolean =>
      fleet.observedState.rollouts
        .get(rollout?.id ?? "")
        ?.some(({ run_id, event }) => run_id === runId && event !== "signal") === true;
    const alarms = await this.#reportAlarms(plans.filter(isTouched), plans, fleet, last);
    const needsOwnIssue = (plan: UnitPlan): boolean => isTouched(plan) && !alarms.includes(plan);

    const isUnsettled = (plan: UnitPlan): boolean => !isSettledStatus(unitStatus(plan));
    const withoutIssue = plans.filter(
      (plan) => !isRecurring(plan.unit) && !open.has(rolloutId(plan.unit.id, plan.unit.digest)),
    );
    await statuses.followUnits(
      fleet,
      withoutIssue.filter((plan) => isTouched(plan) || isUnsettled(plan)),
    );

    await statuses.update(fleet, plans, last ? "result" : "progress", result);
    for (const plan of plans) {
      const id = rolloutId(plan.unit.id, plan.unit.digest);
      const mark = open.get(id);
      const number = isRecurring(plan.unit) ? undefined : statuses.pullRequestOf(plan.unit.id);
      open.delete(id);
      if (number !== undefined) {
        if (mark !== undefined) await this.#close(mark, `The rollout continues on pull request ${number}.`);
        continue;
      }

      // Most rounds pass without anybody's help, and an issue for each of them would be noise.
      const isNews = isRecurring(plan.unit) ? last && unitAdvice(plan).needsPerson !== null : needsOwnIssue(plan);
      const view = isNews || mark !== undefined ? rolloutView(plan, this.#ports.page) : null;
      if (view !== null) await this.#keepRolloutIssue(plan, view, last);
    }
    for (const [id, mark] of open) await this.#close(mark, whyEnded(id, plans));
  }

  /** Returns the units that this run has only repaired, and found unhealthy. They belong in the audit's issue. */
  async #reportAlarms(
    touched: readonly UnitPlan[],
    plans: readonly UnitPlan[],
    fleet: FleetOnMain,
    last: boolean,
  ): Promise<readonly UnitPlan[]> {
    const { observedState } = fleet;
    const unhealthyOf = ({ unit }: UnitPlan) => findUnhealthy(unit.id, observedState);
    // Only the result of a run shows whether a repair has left its node unhealthy.
    const alarms = touched.filter(
      (plan) => isOnlyRepaired(plan, observedState) && (!last || unhealthyOf(plan).length > 0),
    );
    if (last && alarms.length > 0) await reportAlarm(this.#ports, fleet, plans.flatMap(unhealthyOf));
    return alarms;
  }

  /** An edit notifies nobody, so a situation that needs someone also gets a comment, unless the issue itself is new. */
  async #keepRolloutIssue(plan: UnitPlan, view: RolloutIssueView, last: boolean): Promise<void> {
    const { issues, reporter, redact, clock, page } = this.#ports;
    const issue = await issues.find(rolloutMark(view.id));
    let notified = readNotified(issue?.body.split(/\r?\n/, 2)[1]) ?? NOT_NOTIFIED;
    if (last) {
      const { needsPerson } = unitAdvice(plan);
      const { notice, after } = nextNotice(
        notified,
        needsPerson === null ? [] : [situationKey(needsPerson)],
        clock.now(),
      );

      const status = { rows: [{ ...view, stages: [] }], replaced: [], refusal: null, run: page };
      const text = redact(renderActionComment(status, { isReminder: notice === "reminder", issueTitle: view.title }));
      const isTold =
        notice === null ||
        issue === undefined ||
        (await reporter.report(`the comment on #${issue.number}`, (forge) => forge.createComment(issue.number, text)));
      if (isTold) notified = after;
    }

    const state = isSettledStatus(view) ? "closed" : "open";
    await this.#keep(rolloutIssue(view, notified), state, `the tracking issue of ${view.id}`, last);
  }

  async commitStatus(commit: string, state: CommitState, description: string): Promise<void> {
    const { reporter, page, redact } = this.#ports;
    await reporter.report("the commit status", (forge) =>
      forge.setCommitStatus(commit, { context: "rollcall", state, description: redact(description), url: page }),
    );
  }

  /** Reports one deployment for each rollout that this run touched. */
  async deployments(commit: string, plans: readonly UnitPlan[], { rollouts }: ObservedState): Promise<void> {
    const { reporter, page, runId } = this.#ports;
    for (const { id, unit, round, state } of plans.flatMap(({ rollout }) => rollout ?? [])) {
      if (!rollouts.get(id)?.some(({ run_id }) => run_id === runId())) continue;
      const status = { state: DEPLOYMENT_STATES[state], description: `${id}, round ${round}: ${state}`, url: page };
      await reporter.report(`the deployment of ${unit}`, (forge) => forge.setDeployment(commit, unit, status));
    }
  }

  async incidents(result: ReconcileResult): Promise<void> {
    const found = incidentsOf(result);
    for (const incident of found)
      await this.#keep(incidentIssue(incident, this.#ports.page), "open", `the incident of ${incident.node}`, true);

    const marks = new Set(found.map(incidentMark));
    const good = new Set(result.outcomes.filter(({ outcome }) => OUTCOMES[outcome].good).map(({ node }) => node));
    for (const mark of (await this.#ports.issues.open()) ?? []) {
      const incident = readIncidentMark(mark);
      if (incident === undefined || marks.has(mark) || !good.has(incident.node)) continue;
      await this.#close(mark, `${incident.node} is in order again.`);
    }
  }

  /** Reports a refused run in an issue and in a comment on each affected pull request. */
  async refusal(view: RefusalView, pullRequests: readonly { readonly number: number }[]): Promise<void> {
    const { redact } = this.#ports;
    const dated = await this.#withFirstPosting(view);
    await this.#keep(refusalIssue(dated), "open", "the issue of the refusal", true);
    for (const { number } of pullRequests) await this.#comment(number, redact(escalationComment(dated)), true);
  }

  /** A scheduled run posts the same plan again, which must not void an acceptance that was written meanwhile. */
  async #withFirstPosting(view: RefusalView): Promise<RefusalView> {
    const { offer } = view;
    if (offer === undefined) return view;
    const search = { label: ALL_ISSUES.label.name, mark: REFUSAL_ISSUE_MARKER, state: "open" } as const;
    const issues = await this.#ports.reporter.report("the issue of the refusal", (forge) => forge.findIssues(search));
    const before = readPlanOffer(issues?.[0]?.body ?? "");
    return before !== undefined && isSameOffer(before, offer) ? { ...view, offer: { ...offer, at: before.at } } : view;
  }

  /** Marks the issue and comments about an earlier refusal as resolved. */
  async resolved(words: string, pullRequests: readonly { readonly number: number }[]): Promise<void> {
    const { redact, page } = this.#ports;
    await this.#close(REFUSAL_ISSUE_MARKER, words);
    const body = redact(renderResolvedNotice(ESCALATION_COMMENT_MARKER, words, page));
    for (const { number } of pullRequests) await this.#comment(number, body, false);
  }

  /** Updates the escalation comment on a pull request. If there is none, it is created only when `isNew` is true. */
  async #comment(number: number, body: string, isNew: boolean): Promise<void> {
    await this.#ports.reporter.report(`the comment on #${number}`, async (forge) => {
      const before = await forge.findComment(number, ESCALATION_COMMENT_MARKER);
      if (before.kind === "failed" || before.value?.body === body) return before;
      if (before.value === null) return isNew ? forge.createComment(number, body) : before;
      if (!isNew || isSameOffer(readPlanOffer(before.value.body), readPlanOffer(body)))
        return forge.updateComment(before.value.id, body);
      // Another plan gets its own comment, so that nobody accepts a text that changed after they read it.
      const replaced = await forge.updateComment(before.value.id, "A later comment has the current plan.");
      return replaced.kind === "failed" ? replaced : forge.createComment(number, body);
    });
  }

  async #close(mark: string, words: string): Promise<void> {
    if (!((await this.#ports.issues.open()) ?? []).includes(mark)) return;
    const body = renderResolvedNotice(mark, words, this.#ports.page);
    await this.#ports.issues.keep({ mark, title: null, body, state: "closed", what: "an issue that is over" }, true);
  }

  async #keep({ mark, title, body }: IssueText, state: "open" | "closed", what: string, last: boolean): Promise<void> {
    const { redact, issues } = this.#ports;
    // The marker is not redacted, because it is needed to find the issue again.
    const masked = mark + redact(body.slice(mark.length));
    await issues.keep({ mark, title: redact(title), body: masked, state, what }, last);
  }
}

function isOnlyRepaired({ unit, cells }: UnitPlan, observedState: ObservedState): boolean {
  return unit.targets.every(
    ({ node, digest }, index) =>
      cells[index]?.state !== "pending" || verifiedProof(observedState, unit.id, node)?.digest === digest,
  );
}

function whyEnded(rollout: string, plans: readonly UnitPlan[]): string {
  const isOldRound = plans.some((plan) => isRecurring(plan.unit) && rollout.startsWith(`${plan.unit.id}@`));
  return isOldRound ? "A later round has begun." : "The main branch no longer declares this version.";
}

const DEPLOYMENT_STATES: Readonly<Record<RolloutState, DeploymentState>> = {
  pending: "queued",
  running: "in_progress",
  paused: "in_progress",
  completed: "success",
  failed: "failure",
  canceled: "inactive",
  rolled_back: "inactive",
  superseded: "inactive",
};

/** What to do about each outcome that is an incident. `remedies` is what the run has advised for the unit. */
const TODO: Partial<Record<OutcomeCode, (unit: string, remedies: Advice) => Hint>> = {
  fenced: () => withLead("another run is changing this node: check which runs are active, then ", [RECONCILE]),
  "foreign-fleet": () =>
    "decide which fleet manages the node, then remove it from the roster of the other in a pull request",
  "failed-rollback": (unit, remedies) =>
    withLead(
      "the node is still unhealthy, or still has part of the failed change: fix it there, then ",
      firstAdvice(remedies, [{ do: "retry", unit }]),
    ),
  "health-unknown": (unit) =>
    withLead("its health check gives no answer: check the service there, then ", [{ do: "retry", unit }]),
  "identity-mismatch": () =>
    "check the address; a reinstalled machine needs a pull request with its new machine_id in the roster",
  "duplicate-machine": () =>
    "two nodes are one machine: fix the address of one of them in a pull request, or remove it",
};

function incidentsOf({ outcomes, unrecorded, units }: ReconcileResult): readonly Incident[] {
  const seen = outcomes.flatMap(({ node, unit, outcome, message }): Incident[] => {
    const todo = TODO[outcome]?.(unit, units.find((status) => status.unit === unit)?.advice ?? []);
    return todo === undefined ? [] : [{ node, code: outcome, message, todo }];
  });

  const lost = unrecorded.map((node) => ({
    node,
    code: "unrecorded",
    message: "it was changed, but the observed state could not be written",
    todo: "fix the error that prevents writing the observed state; the next run checks the node again",
  }));
  return [...new Map([...seen, ...lost].map((incident) => [incidentMark(incident), incident])).values()];
}
