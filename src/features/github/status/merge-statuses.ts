import { stageOf } from "../../../desired/stage-of.ts";
import type { FleetOnMain } from "../../../engine/releases/merge-history.ts";
import { MergeHistory } from "../../../engine/releases/merge-history.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { ForgeComment } from "../../../model/github/forge.ts";
import type { RoleChange } from "../../../model/observed/rollback-events.ts";
import { activeFreeze } from "../../../observed/freeze.ts";
import type { Refusal } from "../../../output/result.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { unitAdvice } from "../../../plan/fleet/unit-advice.ts";
import { currentPlan, isSettledStatus, unitStatus } from "../../../plan/fleet/unit-status.ts";
import { findUndeclaredResources } from "../../../plan/leftovers/undeclared-resources.ts";
import { nameChanges, rolledBackChanges } from "../../../plan/rollback/role-rollback.ts";
import { isMarkedDown } from "../../../plan/status/down-verdict.ts";
import { listCrossingDrains } from "../../../plan/waves/drain-hosts.ts";
import { isRecurring } from "../../../units/unit-predicates.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { PLAN_COMMENT_MARKER, readOtherUnits } from "../../plans/comment/plan-mark.ts";
import type { HeldChange } from "../../plans/overview/held-changes.ts";
import { leftoverLines, readLeftoverLines } from "../../revert/leftovers.ts";
import type { CheckedMerge } from "../../rollouts/reconcile/reconcile-options.ts";
import type { PromotionView } from "../../rollouts/signals/promotion-scope.ts";
import { type OwnMerge, PromotionScopes } from "../../rollouts/signals/promotion-scope.ts";
import { promotionCommands } from "../comments/promotion-view.ts";
import type { GitHubReporter } from "../github-reporter.ts";
import { mergeSummaryRow } from "../merge/merge-rows.ts";
import { NOT_NOTIFIED, nextNotice, situationKey } from "../merge/notified.ts";
import { findHeldChanges, pendingNodes } from "./find-holds.ts";
import type { RollbackHoldView } from "./hold-paragraphs.ts";
import {
  type MergeStatusRow,
  type MergeStatusView,
  readPlanCommentParts,
  renderActionComment,
  renderDoneComment,
  renderMergeStatus,
  renderRevertedComment,
  renderRevertedStatus,
  withMergeStatus,
} from "./merge-status.ts";
import { findRevertedPullRequests } from "./reverted-merges.ts";
import { describeRollbackHold, undoesMerge } from "./rollback-holds.ts";
import { type RunEnd, readRunFindings } from "./run-findings.ts";

export interface MergeStatusPorts extends Pick<Ports, "repository" | "forge" | "clock"> {
  readonly history: Pick<Ports["history"], "commit" | "newestChange" | "merge">;
  readonly reporter: GitHubReporter;
  /** The URL of the workflow run. */
  readonly page: string | null;
  /** Masks every secret of the run in a text. */
  readonly redact: (text: string) => string;
}

/** A merged pull request whose rollout has not ended. */
interface FollowedMerge extends OwnMerge {
  readonly units: readonly string[];
  /** For the units of which it only changed the targets, the nodes that it added or removed. */
  readonly retargeted: ReadonlyMap<string, readonly string[]>;
  readonly replaced: MergeStatusView["replaced"];
  readonly wasInvalid: boolean;
  comment: ForgeComment | null;
  leftovers: readonly string[];
  editedAt: number;
}

/** `progress` is rate-limited, and only `result` asks people to act. */
type Moment = "progress" | "command" | "result";

/** The minimum time between two progress edits in milliseconds, because GitHub rate-limits writes. */
const EDIT_EVERY = 30_000;
/** A merge run also checks the merges just before it, which an earlier run may have refused, or a local one finished. */
const RECENT_COMMITS = 3;

/** Maintains the status at the top of the plan comments of merged pull requests. Failures never reach the caller. */
export class MergeStatuses {
  readonly #ports: MergeStatusPorts;
  /** Null stands for a pull request that was checked and needs no update. */
  readonly #followed = new Map<number, FollowedMerge | null>();
  readonly #searched = new Set<string>();
  readonly #reopened = new Set<number>();
  #history: MergeHistory | null = null;

  constructor(ports: MergeStatusPorts) {
    this.#ports = ports;
  }

  /** Follows the pull requests that this run is the first to apply, and those whose units it may finish or replace. */
  async followNew(fleet: CheckedMerge, numbers: readonly number[]): Promise<void> {
    await this.#search(fleet, async (history) => {
      for (const number of numbers) await this.#admit(history, fleet, number);
      const head = fleet.recorded?.commit;
      if (head === undefined) return;

      const earlier = head === fleet.commit ? fleet.state : await history.stateAt(head);
      const plans = earlier === null ? [] : currentPlan(earlier, fleet.observedState, this.#ports.clock.now()).units;
      for (const plan of plans.filter(
        (candidate) => !isSettledStatus(unitStatus(candidate)) && !isRecurring(candidate.unit),
      ))
        await this.#followCommits(history, await history.originsOf(plan.unit.id, pendingNodes(plan), head));

      for (const plan of plans) await this.#followRolledBack(history, plan);
      if (head === fleet.commit) return;

      let count = 0;
      for await (const { id } of history.commits()) {
        if (count++ === RECENT_COMMITS) break;
        await this.#followCommits(history, [id]);
      }
    });
  }

  /** Follows the pull requests from which the rollouts of these units come. With `isNew`, they need no status yet. */
  async followUnits(fleet: FleetOnMain, plans: readonly UnitPlan[], isNew = false): Promise<void> {
    const wanted = plans.filter(({ unit }) => !this.#searched.has(unit.id));
    if (wanted.length === 0) return;

    await this.#search(fleet, async (history) => {
      for (const plan of wanted) {
        const origins = await history.originsOf(plan.unit.id, pendingNodes(plan));
        if (plan.rollback?.isHolding) await this.#reopen(history, plan.rollback.span.changes);
        await this.#followRolledBack(history, plan);
        await this.#followCommits(history, origins, isNew);
        this.#searched.add(plan.unit.id);
      }
    });
  }

  /** Returns the number of the pull request that shows a unit's rollout, or undefined if it needs an issue. */
  pullRequestOf(unit: string): number | undefined {
    return [...this.#followed.values()].find((merge) => merge?.units.includes(unit))?.number;
  }

  async update(fleet: FleetOnMain, plans: readonly UnitPlan[], moment: Moment, end?: RunEnd): Promise<void> {
    const scopes = this.#history && new PromotionScopes(this.#ports, this.#history, fleet, plans);
    for (const merge of this.#followed.values()) {
      const now = this.#ports.clock.now().getTime();
      if (merge === null || (moment === "progress" && now - merge.editedAt < EDIT_EVERY)) continue;

      merge.editedAt = now;
      const shared = plans.flatMap((plan) => this.#revisionUnder(merge, plan) ?? []);

      // A release that was rolled back shows that until its hold ends, whatever has been merged since.
      const isRolledBack = ({ rollback }: UnitPlan): boolean =>
        rollback?.isHolding === true && undoesMerge(rollback, merge);
      const own = plans.filter(
        (plan) =>
          isRolledBack(plan) ||
          (merge.units.includes(plan.unit.id) && !shared.some(({ unit }) => unit === plan.unit.id)),
      );

      const rows = own.map((plan) => ({
        ...statusRow(plan, fleet, new Date(now)),
        heldBy: plan.heldBy && !undoesMerge(plan.heldBy, merge) ? nameChanges(plan.heldBy.span.changes) : undefined,
      }));
      const promotion = await this.#promotionOf(fleet, scopes, merge, own);
      const mayApprove = promotion === undefined || promotionCommands(promotion, false).length > 0;

      const awaited = this.#history === null ? [] : await findHeldChanges(this.#history, own, plans);
      const held = awaited.filter((change) => !merge.units.includes(change.awaited));
      const needs = own.flatMap((plan, index) => {
        const needsPerson = unitAdvice(plan).needsPerson ?? describeLastingHold(plan, held, plans);
        // A round has an issue of its own.
        if (needsPerson === null || isRecurring(plan.unit)) return [];
        if (rows[index]?.standing === "staged" && !mayApprove) return [];
        return [{ key: situationKey(`${plan.unit.id} ${needsPerson}`), rows: rows.slice(index, index + 1) }];
      });

      const others = readOtherUnits(readPlanCommentParts(merge.comment?.body ?? "").plan);
      const rowsOf = (units: readonly string[]): readonly MergeStatusRow[] =>
        plans
          .filter((plan) => units.includes(plan.unit.id) && !own.includes(plan))
          .map((plan) => statusRow(plan, fleet, new Date(now)));

      const view = {
        rows,
        deleted: merge.units.filter((unit) => !plans.some((plan) => plan.unit.id === unit)),
        released: rowsOf(others.released),
        due: rowsOf(others.due),
        replaced: merge.replaced.filter(({ unit }) => !own.some((plan) => plan.unit.id === unit)),
        rollbacks: await this.#describeRollbacks(fleet, own),
        shared,
        held,
        leftovers: merge.leftovers,
        wasInvalid: merge.wasInvalid,
        freeze: activeFreeze(fleet.observedState, new Date(now)),
        blockedBy: fleet.blockedBy ?? null,
        findings: end && readRunFindings(end, plans, own),
        promotion,
        refusal: null,
        run: this.#ports.page,
      };

      await this.#write(
        merge,
        view,
        moment === "result" ? needs : null,
        moment !== "progress" && rows.every(isSettledStatus),
      );
    }
  }

  async #describeRollbacks(fleet: FleetOnMain, plans: readonly UnitPlan[]): Promise<readonly RollbackHoldView[]> {
    const views: RollbackHoldView[] = [];
    for (const rollback of new Set(plans.map(({ heldBy }) => heldBy)))
      if (rollback)
        await this.#search(fleet, async (history) => void views.push(await describeRollbackHold(history, rollback)));
    return views;
  }

  /** A rollout stays with the pull request that changed its unit, even if a later one adds or removes a node. */
  #revisionUnder(merge: FollowedMerge, plan: UnitPlan): { readonly unit: string; readonly pullRequest: number } | null {
    const unit = plan.unit.id;
    const nodes = merge.retargeted.get(unit);
    if (nodes === undefined || pendingNodes(plan).every((node) => nodes.includes(node))) return null;
    const owner = [...this.#followed.values()].find(
      (merge) => merge?.units.includes(unit) && !merge.retargeted.has(unit),
    );
    return owner && merge.units.includes(unit) ? { unit, pullRequest: owner.number } : null;
  }

  /**
   * Shows a refusal on the pull requests that it concerns. If the run ended before it knew them, `numbers` is null, and
   * the newest merge is told.
   */
  async refuse(
    main: Pick<FleetOnMain, "branch" | "commit">,
    refusal: Refusal,
    numbers: readonly number[] | null,
  ): Promise<void> {
    await this.#search(main, async (history) => {
      const newest = numbers === null ? (await history.commits().next()).value : undefined;
      const found = newest === undefined ? null : await history.pullRequestOf(newest.id);
      for (const number of numbers ?? (found === null ? [] : [found.number])) {
        const merge = await this.#follow(history, number, true);
        const view = { rows: [], replaced: [], leftovers: merge?.leftovers ?? [], refusal, run: this.#ports.page };
        // The pull requests in `numbers` get a comment of their own about the refusal.
        if (merge !== null)
          await this.#write(
            merge,
            view,
            numbers === null ? [{ key: situationKey(refusal.code), rows: [] }] : null,
            false,
          );
      }
    });
  }

  async #promotionOf(
    fleet: FleetOnMain,
    scopes: PromotionScopes | null,
    merge: FollowedMerge,
    plans: readonly UnitPlan[],
  ): Promise<PromotionView | undefined> {
    let promotion: PromotionView | undefined;
    if (plans.some(({ stages }) => stages.length > 0))
      await this.#search(fleet, async () => {
        const units = [...merge.units, ...merge.replaced.map(({ unit }) => unit)];
        const foreign = (await scopes?.foreignReleases(units, merge))?.map(({ unit }) => unit) ?? [];
        promotion = await scopes?.of(
          units.filter((unit) => !foreign.includes(unit)),
          merge,
        );
      });
    return promotion;
  }

  async #write(
    merge: FollowedMerge,
    view: MergeStatusView,
    needs: readonly { readonly key: string; readonly rows: readonly MergeStatusRow[] }[] | null,
    isFinal: boolean,
  ): Promise<void> {
    const { reporter, redact } = this.#ports;
    const { number, comment } = merge;
    const before = readPlanCommentParts(comment?.body ?? "");
    let notified = before.mark?.notified ?? NOT_NOTIFIED;
    if (needs !== null) {
      const { notice, after } = nextNotice(
        notified,
        needs.map(({ key }) => key),
        this.#ports.clock.now(),
      );

      const rows = needs.flatMap((need) => need.rows);
      const text = redact(renderActionComment({ ...view, rows }, { isReminder: notice === "reminder" }));
      if (
        notice === null ||
        (await reporter.report(`the comment on #${number}`, (forge) => forge.createComment(number, text)))
      )
        notified = after;
    }

    const body = withMergeStatus(comment?.body ?? null, redact(renderMergeStatus(view)), {
      isFinal,
      notified,
    });
    if (comment !== null && withoutRunLink(body) === withoutRunLink(comment.body)) return;

    const written = await reporter.report(`the status on #${number}`, (forge) =>
      comment === null ? forge.createComment(number, body) : forge.updateComment(comment.id, body),
    );
    merge.comment = written ?? comment;

    // A merge that its own run applies without stages and without help needs no second notification.
    const wasAwaited = view.rows.some(({ stages }) => stages.length > 1) || before.mark?.notified.keys.length;
    if (written !== null && isFinal && before.mark?.isFinal !== true && wasAwaited && view.rows.length > 0)
      await reporter.report(`the comment on #${number}`, (forge) =>
        forge.createComment(number, redact(renderDoneComment(view))),
      );
  }

  async #admit(history: MergeHistory, fleet: FleetOnMain, number: number): Promise<void> {
    const merge = await this.#follow(history, number, true);
    if (merge === null) return;

    if (merge.leftovers.length === 0) merge.leftovers = describeLeftovers(fleet, merge);
    const reverted = await findRevertedPullRequests(history, this.#ports.repository, merge);
    for (const merge of reverted)
      await this.#markReverted(
        merge,
        number,
        reverted.filter((other) => other !== merge),
        history,
      );
  }

  /** Follows a release again that was rolled back after its status had become final. */
  async #reopen(history: MergeHistory, changes: readonly RoleChange[]): Promise<void> {
    for (const { commit, pull_request } of changes) {
      const number = pull_request ?? (await history.changeOf(commit)).pullRequest;
      if (number === null || this.#reopened.has(number)) continue;
      this.#reopened.add(number);
      if (this.#followed.get(number) === null) this.#followed.delete(number);
      await this.#follow(history, number, false);
    }
  }

  /** The statuses of rolled-back releases show the hold, so they have to learn of its end. */
  async #followRolledBack(history: MergeHistory, plan: UnitPlan): Promise<void> {
    if (plan.rollback === undefined || isSettledStatus(unitStatus(plan))) return;
    await this.#followCommits(
      history,
      rolledBackChanges(plan.rollback).map(({ commit }) => commit),
    );
  }

  /** `others` are the pull requests that the same merge has reverted. This one may have been innocent. */
  async #markReverted(number: number, revert: number, others: readonly number[], history: MergeHistory): Promise<void> {
    this.#followed.set(number, null);
    await this.#ports.reporter.report(`the status on #${number}`, async (forge) => {
      const found = await forge.findComment(number, PLAN_COMMENT_MARKER);
      if (found.kind === "failed" || found.value === null) return found;

      const { id, body } = found.value;
      const mark = { isFinal: true, notified: NOT_NOTIFIED };

      const status = renderRevertedStatus(revert);
      if (others.length > 0 && !body.includes(status)) {
        const text = renderRevertedComment(revert, others, await history.mergeOf(number));
        const posted = await forge.createComment(number, text);
        if (posted.kind === "failed") return posted;
      }
      return forge.updateComment(id, withMergeStatus(body, status, mark));
    });
  }

  async #followCommits(history: MergeHistory, commits: Iterable<string>, isNew = false): Promise<void> {
    for (const commit of commits) {
      const pullRequest = await history.pullRequestOf(commit);
      if (pullRequest !== null) await this.#follow(history, pullRequest.number, isNew);
    }
  }

  /** Starts to follow a pull request whose status is open. One without a status is followed only if `isNew` is true. */
  async #follow(history: MergeHistory, number: number, isNew: boolean): Promise<FollowedMerge | null> {
    const known = this.#followed.get(number);
    if (known !== undefined) return known;

    const answer = await this.#ports.forge?.findComment(number, PLAN_COMMENT_MARKER);
    if (answer?.kind === "failed") throw new ExpectedError(answer.message, answer);

    const comment = answer?.value ?? null;
    const { mark, status } = readPlanCommentParts(comment?.body ?? "");
    const isOpen = mark === null ? isNew : !mark.isFinal || this.#reopened.has(number);
    const merge = isOpen ? await history.mergeOf(number) : null;
    const changed = merge === null ? [] : await history.unitsOf(merge);
    const later = await history.replacements(changed, merge?.after);

    const retargeted = new Map<string, readonly string[]>();
    for (const unit of changed) {
      const nodes = merge && (await history.retargetedNodes(unit, merge));
      if (nodes !== null) retargeted.set(unit, nodes);
    }

    const followed = merge && {
      ...merge,
      number,
      retargeted,
      comment,
      units: changed.filter((unit) => !later.has(unit)),
      replaced: [...later].map(([unit, replacement]) => ({ unit, ...replacement })),
      wasInvalid: changed.length === 0 && (await history.stateAt(merge.after)) === null,
      leftovers: readLeftoverLines(status),
      editedAt: Number.NEGATIVE_INFINITY,
    };
    this.#followed.set(number, followed);
    return followed;
  }

  async #search(
    main: Pick<FleetOnMain, "branch" | "commit">,
    work: (history: MergeHistory) => Promise<void>,
  ): Promise<void> {
    await this.#ports.reporter.report("the status of merged pull requests", async (forge) => {
      this.#history ??= new MergeHistory({ ...this.#ports, forge }, main);
      try {
        return { kind: "ok", value: await work(this.#history) };
      } catch (error) {
        if (!(error instanceof ExpectedError)) throw error;
        return { kind: "failed", code: error.code, message: error.message, hint: error.hint };
      }
    });
  }
}

export function unsettledUnits(plans: readonly UnitPlan[]): readonly string[] {
  return plans.flatMap((plan) => (isSettledStatus(unitStatus(plan)) ? [] : plan.unit.id));
}

/** `fleet` must have the observed state from before the run, in which the nodes still list the resources. */
function describeLeftovers({ state, observedState }: FleetOnMain, { units }: FollowedMerge): readonly string[] {
  const undeclared = findUndeclaredResources(state, observedState, (unit) => units.includes(unit));
  return leftoverLines(undeclared.filter(({ isExpectedToGo }) => !isExpectedToGo));
}

/** Identifies the situation in which a unit waits only for another merge that no run will finish by itself. */
function describeLastingHold(
  { unit, next }: UnitPlan,
  held: readonly HeldChange[],
  plans: readonly UnitPlan[],
): string | null {
  if (next.kind !== "waiting" || next.stage !== undefined) return null;
  const stuck = plans
    .filter((plan) => held.some((change) => change.unit === unit.id && change.awaited === plan.unit.id))
    .filter((plan) => plan.held !== null || unitAdvice(plan).needsPerson !== null);
  return stuck.length === 0 ? null : `held ${stuck.map((plan) => plan.unit.id).join(" ")}`;
}

/** A scheduled run that finds nothing new must not edit the comment just to link itself. */
function withoutRunLink(body: string): string {
  return body.replace(/^<sub>Updated by .*$/m, "");
}

function statusRow(plan: UnitPlan, { state, observedState }: FleetOnMain, now: Date): MergeStatusRow {
  const { fleet, nodes, roles } = state;
  const indexes = new Map(
    fleet.stages.length === 0 ? [] : nodes.map((node) => [node.name, stageOf(node, fleet.stages, roles)]),
  );

  const wasVisited = (node: string): boolean =>
    plan.rollout?.succeeded.has(node) || plan.rollout?.failures.has(node) || plan.open.has(node);
  const drains = listCrossingDrains(state).filter((drain) => drain.nodes.some(wasVisited));

  const names = fleet.stages.length === 0 ? ["nodes"] : fleet.stages.map(({ name }) => name);
  const stages = names.map((name, index) => {
    const cells = plan.cells.filter(({ node, state }) => state !== "not-for-me" && (indexes.get(node) ?? 0) === index);
    const applied = cells.filter(({ state }) => state === "applied").length;
    const failed = cells.filter(({ node }) => plan.rollout?.failures.has(node) || plan.open.has(node)).length;
    return {
      name,
      applied,
      targets: cells.length,
      failed,
      hasDrained: drains.some(({ hostStage }) => hostStage === index),
    };
  });
  const isUnreviewed = plan.next.kind === "stopped" && plan.next.hold === "unreviewed-plan";
  const marked = new Set(nodes.filter((node) => isMarkedDown(node, observedState, now)).map(({ name }) => name));
  const down = plan.cells.flatMap((cell) => (cell.state === "pending" && marked.has(cell.node) ? cell.node : []));

  // What went wrong before a node was marked down is no longer a problem of this merge.
  const row = mergeSummaryRow(plan);
  const failed = row.standing === "failed" ? row.failed : row.failed.filter(({ node }) => !marked.has(node));
  return { ...row, failed, stages, isUnreviewed, down };
}
