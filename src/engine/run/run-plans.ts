import type { FleetPlan, PlanOptions } from "../../plan/fleet/fleet-plan.ts";
import { finishedParcels, planFleet } from "../../plan/fleet/planner.ts";
import { knownSteps } from "../../plan/upgrades/upgrade-steps.ts";
import type { Clock } from "../../ports/clock.ts";
import type { ReconcileRequest } from "./reconcile-request.ts";

/** Asks the planner what a run does next, always from the newest observed state. */
export class RunPlans {
  /**
   * The `visitKey` of each unit and node visited so far. No pair is visited twice, which guarantees that the run ends.
   */
  readonly visited = new Set<string>();
  readonly startedAt: Date;
  readonly #request: ReconcileRequest;
  readonly #options: PlanOptions;
  readonly #clock: Clock;
  #finishedParcels: ReadonlySet<string> = new Set();
  #knownSteps: ReadonlySet<string> | undefined;
  #cached: { readonly key: string; readonly plan: FleetPlan } | null = null;

  constructor(request: ReconcileRequest, clock: Clock) {
    const { state, missingSecrets, options = { heal: state.fleet.drift.heal } } = request;
    this.#request = request;
    this.#clock = clock;
    this.startedAt = clock.now();
    this.#options = { startedAt: this.startedAt, ...options, missingSecrets };
  }

  /** Leaves the parcels that are finished now, and steps that come up later, to the next run, since the reviewed plan did not show them. */
  noteFinishedParcels(): void {
    if (this.#request.state.parcels.size === 0) return;
    const plan = this.current();
    this.#finishedParcels = finishedParcels(plan);
    this.#knownSteps = knownSteps(plan);
  }

  /** Whether the run is an operator's `rollback` or `restore`. */
  get isOperatorsRecovery(): boolean {
    return this.#options.onlyRollsBack === true || this.#options.restores !== undefined;
  }

  /** Plans the rest of this run. */
  current(): FleetPlan {
    return this.#cachedPlan(this.visited);
  }

  /** Plans the run after this one. */
  next(): FleetPlan {
    return this.#cachedPlan(new Set());
  }

  /** Plans as if all nodes were selected, since a role that follows another one waits for the nodes that are not. */
  onAllNodes(): FleetPlan {
    const { nodes, ...everywhere } = this.#options;
    return nodes === undefined ? this.current() : this.#plan({ ...everywhere, visited: this.visited });
  }

  /** Plans as if all units were selected. */
  ofAllUnits(): FleetPlan {
    return this.#options.units === undefined
      ? this.current()
      : this.#plan({ heal: this.#request.state.fleet.drift.heal });
  }

  /** Computes the status of each unit on all of its nodes, even if the run was limited to some of them. */
  status(): FleetPlan {
    const { nodes, isExplicit: _isExplicit, ...asked } = this.#options;
    // Drift that `apply NODE` leaves behind is not due: the next `reconcile` would not repair it.
    const everywhere = nodes === undefined ? this.#options : { ...asked, heal: this.#request.state.fleet.drift.heal };
    return this.#plan({ ...everywhere, assumesStillUnreachable: true, respectsHours: true });
  }

  /** Planning a large fleet takes about a second, so the plan is reused until one of its inputs changes. */
  #cachedPlan(visited: ReadonlySet<string>): FleetPlan {
    const key = [this.#request.recorder.revision, visited.size, Math.floor(this.#clock.now().getTime() / 1000)].join(
      " ",
    );
    if (this.#cached?.key !== key) {
      const own = {
        visited,
        finished: this.#finishedParcels,
        knownSteps: this.#knownSteps,
      };
      this.#cached = { key, plan: this.#plan({ ...this.#options, ...own }) };
    }
    return this.#cached.plan;
  }

  #plan(options: PlanOptions): FleetPlan {
    const { state, recorder, planner = planFleet } = this.#request;
    return planner(state, recorder.observedState, this.#clock.now(), options);
  }
}
