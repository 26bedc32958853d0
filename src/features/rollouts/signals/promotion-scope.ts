import type { FleetOnMain, Merge, MergeHistory } from "../../../engine/releases/merge-history.ts";
import { cached } from "../../../kit/cached.ts";
import { awaitsPromotion } from "../../../plan/fleet/blocker.ts";
import { predecessorsOf } from "../../../plan/fleet/companions.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { rolledBackChanges } from "../../../plan/rollback/role-rollback.ts";
import { isLive, verifiedProof } from "../../../plan/stages/carried-change.ts";
import { staysBehind } from "../../../plan/stages/promotion-readiness.ts";
import { firstClosedStage } from "../../../plan/waves/plan-stages.ts";
import { isRecurring } from "../../../units/unit-predicates.ts";
import type { Ports } from "../../../workspace/ports.ts";

import type { CarriedChange, EarlierChange } from "../../plans/overview/other-changes.ts";
import { createRevertJudge, type RevertJudge, type RevertJudgePorts } from "../../revert/judge-reverts.ts";
import { findUnreleasedChanges, type UnreleasedChanges } from "./earlier-changes.ts";

/** The merged pull request on which a promotion is asked for. */
export interface OwnMerge extends Merge {
  readonly number: number;
}

interface WaitingUnit extends UnreleasedChanges {
  readonly unit: string;
  readonly stage: string;
}

/** Decides what promotions would release. The status of a merge and the command both ask it, so that they agree. */
export class PromotionScopes {
  readonly #merges: MergeHistory;
  readonly #judge: RevertJudge;
  readonly #clock: Ports["clock"];
  readonly #fleet: FleetOnMain;
  readonly #plans: ReadonlyMap<string, UnitPlan>;
  readonly #waiting = new Map<string, Promise<WaitingUnit | null>>();

  constructor(
    ports: RevertJudgePorts & Pick<Ports, "clock">,
    merges: MergeHistory,
    fleet: FleetOnMain,
    plans: readonly UnitPlan[],
  ) {
    this.#merges = merges;
    this.#clock = ports.clock;
    this.#judge = createRevertJudge(ports, merges, fleet);
    this.#fleet = fleet;
    this.#plans = new Map(plans.map((plan) => [plan.unit.id, plan]));
  }

  /**
   * Describes what promoting these units would release. `own` is the merge on which the promotion is requested. If it is
   * null, each unit's newest change counts as requested.
   */
  async of(units: readonly string[], own: OwnMerge | null): Promise<PromotionView> {
    const ownUnits = own === null ? [] : await this.#merges.unitsOf(own);
    const laterCommits = new Set<string>();
    for await (const { id } of own === null ? [] : this.#merges.commits()) {
      if (id === own?.after) break;
      laterCommits.add(id);
    }

    const replaced = await this.#merges.replacements(ownUnits, own?.after);
    const isOwn = ({ pullRequest }: EarlierChange): boolean => pullRequest === own?.number;
    const waiting: WaitingUnit[] = [];
    for (const unit of units) {
      const waitingUnit = await this.#waitingAt(unit, firstClosedStage(this.#plans.get(unit)?.stages ?? [])?.name);
      // If nothing of this merge is left in a unit that a later one has taken over, the unit is only that one's.
      if (waitingUnit !== null && (!replaced.has(unit) || waitingUnit.included.some(isOwn))) waiting.push(waitingUnit);
    }

    const released = waiting.map(({ unit }) => unit);
    const carried: CarriedChange[] = [];
    for (const unit of waiting) {
      const changes = await this.#otherChanges(unit, released, isOwn, ownUnits.includes(unit.unit));
      if (changes.length > 0) carried.push({ unit: unit.unit, stage: unit.stage, changes });
    }

    const splits = carried.some(({ changes }) => changes.some(({ rest }) => rest !== undefined));
    const part = waiting.filter(
      ({ unit, included }) => !ownUnits.includes(unit) || !included.some(({ commit }) => laterCommits.has(commit)),
    );
    const needsChoice = splits || part.length < waiting.length;

    return {
      carried,
      asked: this.#choiceOf(waiting),
      choices: needsChoice
        ? { all: this.#choiceOf(await this.#withWholeChanges(waiting)), partial: this.#choiceOf(part) }
        : null,
    };
  }

  /**
   * Returns the waiting releases of the units that a merge only gives to new nodes. Those nodes join on the deployed
   * version, so promoting the merge leaves these units alone.
   */
  async foreignReleases(units: readonly string[], own: Merge): Promise<readonly CarriedChange[]> {
    const found: CarriedChange[] = [];
    for (const unit of units) {
      if (!(await this.#merges.onlyAddsNodes(unit, own))) continue;
      const waitingUnit = await this.#waitingAt(unit, firstClosedStage(this.#plans.get(unit)?.stages ?? [])?.name);
      if (waitingUnit !== null && waitingUnit.included.length > 0)
        found.push({ unit, stage: waitingUnit.stage, changes: waitingUnit.included });
    }
    return found;
  }

  /** Returns the changes that a unit brings along, which are all but the own ones or, in another merge's unit, the newest. */
  async #otherChanges(
    { stage, included, undone }: WaitingUnit,
    released: readonly string[],
    isOwn: (change: EarlierChange) => boolean,
    isOwnUnit: boolean,
  ): Promise<readonly EarlierChange[]> {
    const changes: EarlierChange[] = [];
    for (const change of included.filter((candidate) => !isOwn(candidate))) {
      const rest = (await this.#unitsWith(change, stage)).filter((unit) => !released.includes(unit));
      const isMeant = !isOwnUnit && isSameChange(change, included[0] ?? change);
      // A direct push has an issue for each unit, and the command line takes one unit, so they are promoted one by one.
      if (rest.length > 0 && (!isMeant || change.pullRequest !== null))
        changes.push(await this.#judge({ ...change, rest }));
      else if (!isMeant) changes.push(await this.#judge(change));
    }

    const isRevert = changes.length > 0 && undone.some(isOwn) && !included.some(isOwn);
    const reverted = isRevert ? undone.filter((change) => !isOwn(change)) : [];
    return [...changes, ...reverted.map((change): EarlierChange => ({ ...change, isUndone: true }))];
  }

  #choiceOf(all: readonly WaitingUnit[]): PromotionChoice {
    const waiting = this.#selectFirst(all);
    const unready = waiting.filter(({ unit, stage }) => {
      const plan = this.#plans.get(unit);
      return plan === undefined || staysBehind(plan) || firstClosedStage(plan.stages)?.name !== stage;
    });
    return {
      units: waiting.map(({ unit }) => unit),
      unready: unready.map(({ unit }) => unit),
      later: all.filter((unit) => !waiting.includes(unit)).map(({ unit }) => unit),
    };
  }

  /**
   * A unit may need another's promotion to finish an earlier stage. Then only that one goes now, with what it follows,
   * because the rest may be half of a change.
   */
  #selectFirst(all: readonly WaitingUnit[]): readonly WaitingUnit[] {
    const plans = all.flatMap(({ unit }) => this.#plans.get(unit) ?? []);
    const blockers = plans.flatMap((plan) => (plan.next.kind === "waiting" && staysBehind(plan) ? plan.next.on : []));
    const needed = new Set(blockers.filter(awaitsPromotion).map(({ name }) => name));
    if (!all.some(({ unit }) => needed.has(unit))) return all;

    // A set is iterated up to its last addition, so this follows the whole chain.
    for (const id of needed)
      for (const { unit } of plans) if (unit.id === id) for (const earlier of predecessorsOf(unit)) needed.add(earlier);
    return all.filter(({ unit }) => needed.has(unit));
  }

  /** Adds every unit that shares a waiting change with one of these, directly or through others. */
  async #withWholeChanges(first: readonly WaitingUnit[]): Promise<readonly WaitingUnit[]> {
    const all = new Map(first.map((unit) => [unit.unit, unit]));
    // The loop also reaches the units that it adds.
    for (const { included, stage } of all.values())
      for (const change of included)
        for (const unit of await this.#unitsWith(change, stage)) {
          const waitingUnit = all.has(unit) ? null : await this.#waitingAt(unit, stage);
          if (waitingUnit !== null) all.set(unit, waitingUnit);
        }
    return [...all.values()];
  }

  /** Returns the units in which something of a change still waits for a stage. */
  async #unitsWith(change: EarlierChange, stage: string): Promise<readonly string[]> {
    const merge = await this.#merges.mergeOfChange(change);
    const units: string[] = [];
    for (const unit of await this.#merges.unitsOf(merge))
      if ((await this.#waitingAt(unit, stage))?.included.some((other) => isSameChange(other, change))) units.push(unit);
    return units;
  }

  /** Returns what a unit would bring to a stage, or null if that stage is not closed for it. */
  #waitingAt(unit: string, name: string | undefined): Promise<WaitingUnit | null> {
    return cached(this.#waiting, `${unit} ${name}`, async () => {
      const plan = this.#plans.get(unit);
      const stage = firstClosedStage(plan?.stages.filter((candidate) => candidate.name === name) ?? []);
      if (plan === undefined || stage === undefined) return null;
      // A round belongs to no merge.
      if (isRecurring(plan.unit)) return { unit, stage: stage.name, included: [], undone: [] };

      const { state, observedState, commit: head } = this.#fleet;
      const live = stage.nodes.filter((node) => isLive(node, state, observedState, this.#clock.now()));
      const nodes = live.map((node) => ({
        node,
        applied: verifiedProof(observedState, unit, node)?.commit ?? null,
      }));
      const release = { unit, nodes, state, head, rolledBack: plan.rollback ? rolledBackChanges(plan.rollback) : [] };
      return { unit, stage: stage.name, ...(await findUnreleasedChanges(this.#merges, release)) };
    });
  }
}

function isSameChange(one: EarlierChange, other: EarlierChange): boolean {
  return (one.pullRequest ?? one.commit) === (other.pullRequest ?? other.commit);
}

/** The units that one form of `/rollcall promote` releases. */
export interface PromotionChoice {
  readonly units: readonly string[];
  /** Those of them that cannot be promoted without a reason now, and that keep the others waiting. */
  readonly unready: readonly string[];
  /** The units that it leaves for a further promotion, because an earlier stage needs these first. */
  readonly later: readonly string[];
}

/** What a promotion would release. */
export interface PromotionView {
  /** The other changes that it includes. */
  readonly carried: readonly CarriedChange[];
  /** The units that were asked for and that wait for a stage. */
  readonly asked: PromotionChoice;
  /** Set if it would release a part of another pull request, or a later one, so that its author has to choose. */
  readonly choices: { readonly all: PromotionChoice; readonly partial: PromotionChoice } | null;
}
