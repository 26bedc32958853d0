import { cached } from "../../kit/cached.ts";
import { OUTCOMES } from "../../model/node/node-outcome.ts";
import type { ReadyUnitPlan } from "../../plan/fleet/attempts.ts";
import { type Companion, predecessorsOf } from "../../plan/fleet/companions.ts";
import { Holds } from "../../plan/waves/holds.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import type { CompanionRequest, CompanionResult, CompanionVisit } from "../visit/companion-visit.ts";
import type { VisitResult } from "../visit/markers.ts";
import { logPlannedWaves } from "./announce-wave.ts";
import type { RolloutRun, WaveContext } from "./rollout-run.ts";
import { RunningWave } from "./running-wave.ts";

/** Applies the companions of one wave's unit on the nodes that need them. */
export class WaveCompanions {
  readonly #unit: string;
  readonly #companions: readonly Companion[];
  /** The units that are due in this run. */
  readonly #due: ReadonlyMap<string, ReadyUnitPlan>;
  /** The companions that did not succeed, and so cure nothing on other nodes. */
  readonly #failed = new Set<string>();
  readonly #context: RolloutRun;
  readonly #rounds = new Map<string, number>();
  /** Whether the first attempt at each companion succeeded. That attempt is the companion's canary. */
  readonly #canaries = new Map<string, Promise<boolean>>();

  constructor(unit: string, companions: readonly Companion[], due: readonly ReadyUnitPlan[], context: RolloutRun) {
    this.#unit = unit;
    this.#companions = companions;
    this.#due = new Map(due.map((plan) => [plan.unit.id, plan]));
    this.#context = context;
  }

  /** Returns what a wave needs to apply companions. `applied` lists those whose visits are waiting for the result. */
  hooks(applied: readonly string[] = []): Pick<WaveContext, "applyCompanion" | "findCompanions" | "isDue"> {
    return {
      applyCompanion: (node, request) => this.#apply(node, request, applied),
      findCompanions: (node) => this.#find(node, [this.#unit, ...applied]),
      isDue: (node, id) => this.#isDue(node, id),
    };
  }

  #find(node: string, begun: readonly string[]): readonly CompanionVisit[] {
    return this.#companions.flatMap(({ plan, nodes }) => {
      const target = plan.next.targets.find((candidate) => candidate.node === node);
      if (target === undefined || !nodes.has(node) || !this.#isAble(plan, node, begun)) return [];
      return { unit: plan.unit, target, earlier: this.#context.recorder.markerOn(node, plan.unit.id) };
    });
  }

  async #apply(node: string, request: CompanionRequest, applied: readonly string[]): Promise<CompanionResult | null> {
    const companion = this.#select(node, request, [this.#unit, ...applied]);
    if (companion === undefined) return null;

    const { id } = companion.unit;
    const canary = this.#canaries.get(id);
    if (canary !== undefined && !(await canary)) {
      this.#failed.add(id);
      return null;
    }

    const result = this.#visit(companion, node, request, [...applied, id]);
    if (canary === undefined)
      this.#canaries.set(
        id,
        result.then(
          (result) => result?.result === "applied",
          () => false,
        ),
      );
    return result;
  }

  #isDue(node: string, id: string): boolean {
    const { visited, recorder, state, run } = this.#context;
    const plan = this.#due.get(id);
    if (plan === undefined || this.#failed.has(id) || visited.has(visitKey(id, node))) return false;
    if (!plan.next.targets.some((target) => target.node === node)) return false;
    const holds = new Holds(state, recorder.observedState, run.clock.now());
    const hold = holds.find({ purpose: "change", trigger: "reconcile", unit: plan.unit });
    // A companion belongs to a visit in progress, which a hold that only postpones starts does not cut short.
    return hold === null || hold.postpones === true;
  }

  #isAble({ unit }: ReadyUnitPlan, node: string, begun: readonly string[]): boolean {
    const isInOrder = predecessorsOf(unit).every((id) => begun.includes(id) || !this.#due.has(id));
    return this.#isDue(node, unit.id) && unit.reboot === "never" && isInOrder;
  }

  #select(
    node: string,
    { unhealthy, named, reversible = [] }: CompanionRequest,
    begun: readonly string[],
  ): ReadyUnitPlan | undefined {
    const isAble = (plan: ReadyUnitPlan): boolean => this.#isAble(plan, node, begun);
    if (named !== undefined) return named.flatMap((id) => this.#due.get(id) ?? []).find(isAble);
    const able = this.#companions.filter(({ plan, nodes }) => nodes.has(node) && isAble(plan));
    const mayCure = ({ plan, isRelated, sharesSecret }: Companion): boolean =>
      isRelated && (sharesSecret || reversible.includes(plan.unit.id));
    return (able.find(({ plan }) => unhealthy.includes(plan.unit.id)) ?? able.find(mayCure))?.plan;
  }

  async #visit(
    plan: ReadyUnitPlan,
    node: string,
    request: CompanionRequest,
    applied: readonly string[],
  ): Promise<CompanionResult | null> {
    const context = this.#context;
    const target = plan.next.targets.find((candidate) => candidate.node === node);
    if (target === undefined || !(await context.stopCheck.mayContinue())) return null;
    const unit = request.staysOnFailure ? { ...plan.unit, onFailure: "print" as const } : plan.unit;
    const number = cached(this.#rounds, unit.id, () => logPlannedWaves(plan, context));
    context.visited.add(visitKey(unit.id, node));
    const wave = new RunningWave({ ...plan, unit }, { number, nodes: [node] }, { ...context, ...this.hooks(applied) });
    const done = await wave.runAsCompanion(target, request);
    return done && { unit: unit.id, result: resultOf(done), message: done.outcome.message };
  }
}

function resultOf({ outcome: { outcome }, marker, isRestored }: VisitResult): CompanionResult["result"] {
  if (outcome === "converged") return "applied";
  if (OUTCOMES[outcome].open) return "unknown";
  return outcome === "rolled-back" || isRestored === true || marker === null ? "undone" : "kept";
}
