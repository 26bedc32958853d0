import { cached } from "../../kit/cached.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { rotatedSecrets } from "../../observed/recorded-items.ts";
import { isSurelyReversible } from "../../plan/drift/rollback.ts";
import { planSteps } from "../../plan/drift/steps.ts";
import type { ReadyUnitPlan } from "../../plan/fleet/attempts.ts";
import { attemptedWaves } from "../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { revokesAccess } from "../../plan/isolation/revokes-access.ts";
import type { Suspects } from "../../plan/witnesses/cures.ts";
import { selectBeforeVerdict } from "../../plan/witnesses/cures.ts";
import { affectedRoles } from "../node/node-work.ts";
import type { DrainContext } from "../run/rollout-run.ts";
import { rolesToCheck } from "../visit/check-cache.ts";
import { visitKind } from "../visit/markers.ts";

/** What the pending change of a unit would do on its nodes. */
interface Forecast {
  readonly isReversible: boolean;
  /** Whether it delivers the new value of a secret that a suspect has too. */
  readonly followsRotation: boolean;
}

/**
 * Decides how far a run goes while checks fail. That another due role will cure them is only a guess, unless it follows a
 * rotation. So no such step may make the damage harder to undo.
 */
export class Guesses {
  readonly #suspects: Suspects;
  readonly #hasStayed: boolean;
  readonly #context: DrainContext;
  readonly #forecasts = new Map<string, Promise<Forecast>>();

  /** `hasStayed` says whether what the run has done so far already cannot be rolled back. */
  constructor(suspects: Suspects, hasStayed: boolean, context: DrainContext) {
    this.#suspects = suspects;
    this.#hasStayed = hasStayed;
    this.#context = context;
  }

  /** Returns the unit whose wave comes before the verdict, if there is one. */
  async selectNext(plans: readonly UnitPlan[], cures: readonly UnitPlan[]): Promise<ReadyUnitPlan | undefined> {
    const allowed = [];
    for (const cure of cures) if (await this.#mayTry(cure)) allowed.push(cure);

    const next = allowed.length > 0 ? selectBeforeVerdict(allowed, this.#suspects, plans) : undefined;
    if (next === undefined) return undefined;
    return (await (this.#isSuspect(next) ? this.maySpread(plans, allowed) : this.#mayTry(next))) ? next : undefined;
  }

  /** Returns whether the suspects may finish their stage, so that one of these cures can follow. */
  async maySpread(plans: readonly UnitPlan[], cures: readonly UnitPlan[]): Promise<boolean> {
    const ofCures = await Promise.all(cures.map((cure) => this.#forecast(cure)));
    if (ofCures.some(({ followsRotation }) => followsRotation)) return true;
    if (this.#hasStayed || !ofCures.some(({ isReversible }) => isReversible)) return false;

    const own = await Promise.all(plans.filter((plan) => this.#isSuspect(plan)).map((plan) => this.#forecast(plan)));
    return own.every(({ isReversible }) => isReversible);
  }

  async #mayTry(cure: UnitPlan): Promise<boolean> {
    if (this.#hasStayed) return true;
    const { isReversible, followsRotation } = await this.#forecast(cure);
    return isReversible || followsRotation;
  }

  #isSuspect({ unit }: UnitPlan): boolean {
    return this.#suspects.units.some(({ id }) => id === unit.id);
  }

  #forecast(plan: UnitPlan): Promise<Forecast> {
    return cached(this.#forecasts, plan.unit.id, () => this.#readNodes(plan));
  }

  async #readNodes(plan: UnitPlan): Promise<Forecast> {
    const { visits, recorder, run } = this.#context;
    const { stage, stageOf, units } = this.#suspects;
    const { unit, cells } = plan;
    const pending = cells.filter(({ node, state }) => state === "pending" && stageOf(node) === stage);
    const waves = attemptedWaves(plan).flat();
    const nodes = new Set(waves.length > 0 ? waves : pending.map(({ node }) => node));
    await visits.checks.check([...nodes], run, rolesToCheck(unit));

    const changes = unit.targets.flatMap((target) => {
      const { node, digest } = target;
      const observed = nodes.has(node) ? visits.checks.observedFor(unit, node, visitKind(unit, target, false)) : null;
      if (observed === null) return [];

      const { entries, work, facts } = observed;
      const rotated = rotatedSecrets(entries.map(({ item }) => item)).map(withoutRevision);
      const policy = { unit, digest, earlier: recorder.markerOn(node, unit.id), rotatesSecret: rotated.length > 0 };
      const { steps } = planSteps(entries, affectedRoles(work), facts);
      return { rotated, isReversible: isSurelyReversible(steps, facts, policy) && !entries.some(revokesAccess) };
    });

    const shared = units.flatMap(({ secrets }) => secrets.map(withoutRevision));
    return {
      isReversible: changes.every(({ isReversible }) => isReversible),
      followsRotation: changes.some(({ rotated }) => rotated.some((secret) => shared.includes(secret))),
    };
  }
}
