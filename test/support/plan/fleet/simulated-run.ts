import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { addressOf } from "../../../../src/desired/node-address.ts";
import type { Marker } from "../../../../src/model/observed/marker.ts";
import type { NewRolloutEvent, RolloutEvent, RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { rolloutId } from "../../../../src/model/unit.ts";
import type { ObservedState } from "../../../../src/observed/observed-state.ts";
import type { PlanOptions, UnitPlan } from "../../../../src/plan/fleet/fleet-plan.ts";
import { planFleet } from "../../../../src/plan/fleet/planner.ts";
import type { Rollout } from "../../../../src/plan/rollout/rollout.ts";
import { visitKey } from "../../../../src/plan/waves/purpose.ts";
import { MACHINE, marker, NO_RECORD } from "../recorded.ts";

export const NOW = new Date("2026-11-30T09:20:00Z");
export const COMMIT = "3f2c9a1".padEnd(40, "0");

type Says = (unit: string, node: string) => boolean;

export interface RunAs {
  readonly fails?: Says;
  readonly silent?: Says;
  /** Selects the visits in which the node stops responding after the change has started. */
  readonly cutOff?: Says;
  /** Stops after this many nodes, like a killed run. By default, there is no limit. */
  readonly budget?: number;
  readonly options?: PlanOptions;
  readonly at?: string;
}

/**
 * A minimal substitute for the engine. It updates observed state as each plan prescribes, so that tests can try a
 * sequence of plans.
 */
export class SimulatedFleet {
  observedState: ObservedState = NO_RECORD;
  state: DesiredState;
  /** Every attempt so far, as `unit node`. */
  readonly attempts: string[] = [];
  #at = "2026-11-30T09:00:00Z";
  #runs = 0;
  #left = Number.POSITIVE_INFINITY;

  constructor(state: DesiredState) {
    this.state = state;
  }

  plan(options?: PlanOptions) {
    return planFleet(this.state, this.observedState, NOW, options);
  }

  next(unit: string, options?: PlanOptions) {
    return this.planOf(unit, options).next;
  }

  planOf(unit: string, options?: PlanOptions): UnitPlan {
    const found = this.plan(options).units.find((one) => one.unit.id === unit);
    if (found === undefined) throw new Error(`there is no ${unit}`);
    return found;
  }

  /** Simulates one reconcile by running the next wave of the first due unit until no unvisited one is left. */
  run({ budget = Number.POSITIVE_INFINITY, options, at, ...says }: RunAs = {}): void {
    this.#at = at ?? this.#at;
    this.#runs += 1;
    this.#left = budget;
    const visited = new Set<string>();
    const wanted = { heal: this.state.fleet.drift.heal, ...options, visited };
    for (;;) {
      const plan = this.plan(wanted).units.find(({ next }) => next.kind === "start");
      if (plan === undefined || !this.#wave(plan, visited, says)) break;
    }
    for (const { unit, next, rollout } of this.plan().units)
      if (next.kind === "nothing" && rollout?.state === "completed") this.tell(unit.id, { event: "completed" });
  }

  signal(unit: string, body: Partial<Extract<RolloutEventBody, { event: "signal" }>>): void {
    const { digest } = this.planOf(unit).unit;
    const { signal = "pause", nodes = [], reason = null } = body;
    const whole: RolloutEventBody = { event: "signal", signal, nodes, reason, accept_already_true: false };
    this.#tell(rolloutId(unit, digest), whole);
  }

  tell(unit: string, body: RolloutEventBody): void {
    this.#tell(rolloutId(unit, this.planOf(unit).unit.digest), body);
  }

  rollout(unit: string): Rollout {
    const { rollout } = this.planOf(unit);
    if (rollout === null) throw new Error(`${unit} has no rollout`);
    return rollout;
  }

  /** Runs one wave, and returns false if the run is over. */
  #wave(plan: UnitPlan, visited: Set<string>, { silent, ...says }: Omit<RunAs, "budget" | "options" | "at">): boolean {
    const { unit, next, supersedes } = plan;
    if (next.kind !== "start") return false;
    const id = rolloutId(unit.id, unit.digest);
    for (const one of supersedes) this.#tell(one.id, { event: "superseded", by: id });
    const { round, strategy: name, waves, reasons, targets, leftOut } = next;
    this.#tell(id, {
      event: "created",
      unit: unit.id,
      digest: unit.digest,
      round,
      generation: 42,
      commit: COMMIT,
      created_by: "octocat",
      strategy: name,
      reasons,
      left_out: [...leftOut],
      targets: [...targets],
      waves: waves.map((wave) => [...wave]),
    });
    this.#tell(id, { event: "wave-started", wave: 1 });
    for (const node of waves[0] ?? []) {
      if (plan.asked !== null && !plan.asked.attempt.includes(node)) continue;
      if (this.#left-- <= 0) return false;
      visited.add(visitKey(unit.id, node));
      if (silent?.(unit.id, node) !== true) this.#attempt(id, plan, node, says);
      else this.#tell(id, { event: "node-failed", node, outcome: "unreachable", message: "no route to host" });
    }
    return true;
  }

  #attempt(id: string, { unit }: UnitPlan, node: string, { fails, cutOff }: Pick<RunAs, "fails" | "cutOff">): void {
    this.attempts.push(`${unit.id} ${node}`);
    const target = unit.targets.find((one) => one.node === node);
    if (target === undefined) throw new Error(`${node} is no target of ${unit.id}`);
    this.#tell(id, { event: "node-started", node, address: `${node}:22`, machine: null });
    const before = this.observedState.states.get(node)?.markers.find((one) => one.unit === unit.id);
    const visit: Partial<Marker> = {
      unit: unit.id,
      digest: target.digest,
      address: this.#addressOf(node),
      run_id: `run-${this.#runs}`,
      at: this.#at,
    };
    if (cutOff?.(unit.id, node) === true) {
      this.prove(node, marker({ ...visit, result: "begun", proved: before?.proved ?? null }));
      this.#tell(id, { event: "node-failed", node, outcome: "unknown", message: "the link was lost" });
      return;
    }
    if (fails?.(unit.id, node) === true) {
      const message = "web.service does not start: exit status 1";
      const failures = (before?.failures ?? 0) + 1;
      this.prove(node, marker({ ...visit, result: "differs", failures, proved: before?.proved ?? null }));
      this.#tell(id, { event: "node-failed", node, outcome: "not-converged", message });
      return;
    }
    if (target.action === "release")
      this.prove(node, marker({ ...visit, result: "released", proved: before?.proved ?? null }));
    else this.prove(node, marker(visit, { unit_digest: unit.digest, spec: unit.spec, version: unit.version }));
    this.#tell(id, { event: "node-succeeded", node, grade: "transition" });
  }

  #addressOf(name: string): string {
    const node = this.state.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`${name} is no node`);
    return addressOf(node);
  }

  /** Replaces the node's previous marker for the unit. */
  prove(node: string, proved: Marker): void {
    const others = (this.observedState.states.get(node)?.markers ?? []).filter((one) => one.unit !== proved.unit);
    const markers = [...others, proved];
    const states = new Map(this.observedState.states).set(node, { v: 8, node, machine_id: MACHINE, markers });
    this.observedState = { ...this.observedState, states };
  }

  #tell(id: string, body: RolloutEventBody): void {
    const log = this.observedState.rollouts.get(id) ?? [];
    const event: NewRolloutEvent = { ...body, at: this.#at, run_id: `run-${this.#runs}`, actor: "octocat" };
    const whole = { ...event, seq: log.length + 1 } as RolloutEvent;
    this.observedState = {
      ...this.observedState,
      commit: "8".repeat(40),
      rollouts: new Map(this.observedState.rollouts).set(id, [...log, whole]),
    };
  }
}
