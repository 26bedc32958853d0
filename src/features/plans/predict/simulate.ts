import type { DesiredState } from "../../../desired/desired-state.ts";
import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import { reconcile } from "../../../engine/run/reconcile.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import { RunRecorder } from "../../../engine/run/run-recorder.ts";
import { startDueRounds } from "../../../engine/run/start-rounds.ts";
import { Visits } from "../../../engine/visit/visits.ts";
import type { RolloutEvent } from "../../../model/observed/rollout-event.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import { foldRollout } from "../../../plan/rollout/fold-rollout.ts";
import type { ObservedFiles, ObservedStore } from "../../../ports/observed-store.ts";
import type { SimulatedMachine } from "../../../ports/simulator.ts";
import type { SimulatedFaults } from "../document/simulated-faults.ts";
import { wholeNodeInput } from "./predict.ts";
import { simulateNode } from "./predict-node.ts";
import type { PredictionInput } from "./prediction.ts";
import { SIMULATED_SECRETS, simulatedRun } from "./simulated-run.ts";

export interface SimulationInput extends PredictionInput {
  readonly state: DesiredState;
  /** The commit being simulated, which is recorded in rollout events. */
  readonly commit: string;
  readonly observed: ObservedFiles;
  readonly live: ObservedFiles;
  readonly faults: SimulatedFaults;
  readonly commits: EarlierCommits;
}

export interface Simulation {
  readonly runs: readonly SimulatedRun[];
  /** The observed state at the end of the simulation. */
  readonly observedState: ObservedState;
}

interface SimulatedRun {
  readonly run_id: string;
  /** The events of each rollout, in the order in which the rollouts started. */
  readonly rollouts: readonly { readonly id: string; readonly events: readonly RolloutEvent[] }[];
  /** The result of the run, or null if the simulated controller was killed. */
  readonly result: ReconcileResult | null;
}

/**
 * Runs the real reconcile engine against a simulated fleet, starting from the current observed state. Nothing real is
 * changed. If the first run is killed, a second run resumes it.
 */
export async function simulateReconcile(input: SimulationInput): Promise<Simulation> {
  const machines = await simulatedFleet(input);
  const clock = { now: () => input.now };
  const store = input.simulator.store(input.observed, input.live, clock);

  const { killedAfterWave } = input.faults;
  const runs: SimulatedRun[] = [];
  if (killedAfterWave !== null)
    runs.push(await oneRun("run-1", killedAfter(store, killedAfterWave, "run-1"), machines, input));
  if (runs.every(({ result }) => result === null))
    runs.push(await oneRun(`run-${runs.length + 1}`, store, machines, input));

  const { observed, live } = await store.read();
  return { runs, observedState: readObservedState(observed, live) };
}

async function simulatedFleet(input: SimulationInput): Promise<ReadonlyMap<string, SimulatedMachine>> {
  const machines = new Map<string, SimulatedMachine>();
  for (const { name, machineId } of input.state.nodes) {
    const known =
      input.observedState.reports.get(name)?.machine_id ?? input.observedState.states.get(name)?.machine_id ?? null;
    const made = await simulateNode(wholeNodeInput(name, [], input), input, machineId ?? known);
    if (made !== undefined) machines.set(name, made.machine);
  }
  return machines;
}

class Killed extends Error {
  override readonly name = "Killed";
}

async function oneRun(
  runId: string,
  store: ObservedStore,
  machines: ReadonlyMap<string, SimulatedMachine>,
  input: SimulationInput,
): Promise<SimulatedRun> {
  const { commit, commits, simulator, faults, now } = input;
  const takeOver = runId === "run-1" ? null : "the simulated controller was killed";
  const lock = await store.lock({ holder: "simulation", runId, leaseMs: 600_000, takeOver });
  if (lock.kind === "refused") throw new Error(lock.message);

  const alone = simulatedRun(simulator.transport(machines, faults.faults), now);
  const run = { ...alone, runId, lock: lock.lock, parallel: input.state.fleet.rollout.parallel };
  const recorder = await RunRecorder.open(store, {
    runId,
    actor: "simulation",
    clock: run.clock,
    secrets: run.secrets,
    lock: lock.lock,
    nodes: input.state.nodes,
    isMain: true,
  });

  const state = startDueRounds(input.state, recorder, now);
  const visits = new Visits({
    state,
    secrets: SIMULATED_SECRETS,
    observedState: recorder.observedState,
    now: run.clock.now(),
  });

  const rest = { budgetMs: null, marksReconciled: true, missingSecrets: new Set<string>() };
  const request = { state, commit, commits, actor: "simulation", recorder, visits, ...rest };
  try {
    const result = await reconcile(request, run);
    await lock.lock.release();
    return { run_id: runId, rollouts: eventsOf(runId, recorder.observedState), result };
  } catch (error) {
    if (!(error instanceof Killed)) throw error;
    const { observed, live } = await store.read();
    return { run_id: runId, rollouts: eventsOf(runId, readObservedState(observed, live)), result: null };
  }
}

function eventsOf(runId: string, { rollouts }: ObservedState): SimulatedRun["rollouts"] {
  return [...rollouts].flatMap(([id, events]) => {
    const own = events.filter((event) => event.run_id === runId);
    return own.length === 0 ? [] : [{ id, events: own }];
  });
}

/** Wraps a store to simulate the controller being killed as soon as the given wave is recorded as complete. */
function killedAfter(store: ObservedStore, wave: number, runId: string): ObservedStore {
  return {
    read: () => store.read(),
    publish: (edit) => store.publish(edit),
    lock: (request) => store.lock(request),
    objection: () => store.objection(),
    record: async (edit, options) => {
      const answer = await store.record(edit, options);
      const { observed, live } = await store.read();
      const passed = [...readObservedState(observed, live).rollouts.values()].some((events) => {
        const rollout = events.some((event) => event.run_id === runId) ? foldRollout(events) : null;
        const names = rollout?.waves[wave] ?? [];
        return names.length > 0 && names.every((node) => rollout?.nodes.get(node)?.state === "succeeded");
      });
      if (passed) throw new Killed("the simulated controller was killed");
      return answer;
    },
  };
}
