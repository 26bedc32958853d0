import type { DesiredState } from "../../../desired/desired-state.ts";
import { nodeWork } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { reconcile } from "../../../engine/run/reconcile.ts";
import type { Planner } from "../../../engine/run/reconcile-request.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import { RunRecorder } from "../../../engine/run/run-recorder.ts";
import { Visits } from "../../../engine/visit/visits.ts";
import { nodeOfFile } from "../../../model/observed/observed-layout.ts";
import { planFleet } from "../../../plan/fleet/planner.ts";
import type { Clock } from "../../../ports/clock.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";
import type { Progress } from "../../../ports/progress.ts";
import { NO_PROGRESS } from "../../../ports/progress.ts";
import type { Simulator } from "../../../ports/simulator.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import { withoutStages } from "../plan/rehearsed-state.ts";
import { type Difference, findDifferences } from "./differences.ts";
import { dummyRunSecrets } from "./dummy-values.ts";
import { findingsOfRun } from "./findings.ts";
import type { MachineHistory, MachineSet } from "./machine-provider.ts";

export const NO_HISTORY: MachineHistory = { observed: {}, secrets: [] };

export interface RehearsalEnginePorts {
  readonly clock: Clock;
  readonly progress: Progress;
  readonly newRunId: () => string;
  /** Provides the store in memory that takes the place of the observed branches. */
  readonly simulator: Pick<Simulator, "store">;
  /** The dummy value of each secret reference. */
  readonly dummies: ReadonlyMap<string, string>;
}

export interface RehearsedApplyOptions {
  /** Checks every machine first, and repairs what differs. */
  readonly heal?: boolean;
  readonly unit?: string;
  readonly nodes?: readonly string[];
  /** Starts all stages at once. Each node is still drained on the load balancers of its own stage. */
  readonly ignoresStageOrder?: boolean;
}

/** Runs the engine against a set of throwaway machines, with observed state that is kept in memory. */
export class RehearsedFleet {
  readonly machines: MachineSet;
  readonly #runs: RehearsalEnginePorts;
  #history: MachineHistory;

  constructor(machines: MachineSet, history: MachineHistory, runs: RehearsalEnginePorts) {
    this.machines = machines;
    this.#history = history;
    this.#runs = runs;
  }

  get history(): MachineHistory {
    return this.#history;
  }

  /** Reconciles the machines as the run after a merge would, and promotes what an operator would have to. */
  async apply(state: DesiredState, options: RehearsedApplyOptions = {}): Promise<ReconcileResult> {
    const result = await this.#reconcile(state, options);
    // A stage that is only claimed keeps the next one closed.
    const isWaiting =
      state.fleet.stages.length > 0 &&
      result.units.some(({ unit, standing }) => standing === "waiting" && unit === (options.unit ?? unit));
    if (options.ignoresStageOrder || !isWaiting || findingsOfRun(result).failures.length > 0) return result;
    const rest = await this.#reconcile(state, { ...options, ignoresStageOrder: true });
    return { ...rest, outcomes: [...result.outcomes, ...rest.outcomes] };
  }

  #reconcile(
    state: DesiredState,
    { heal = false, unit, nodes, ignoresStageOrder }: RehearsedApplyOptions,
  ): Promise<ReconcileResult> {
    return this.#overSsh(async (run, secrets) => {
      const { clock, runId } = run;
      const store = this.#runs.simulator.store(observedFiles(this.#history), NO_FILES, clock);
      const actor = "rehearsal";
      const context = { runId, actor, clock, secrets: run.secrets, lock: null, nodes: state.nodes, isMain: true };
      const recorder = await RunRecorder.open(store, context);

      const request = {
        state,
        commit: null,
        actor,
        recorder,
        visits: new Visits({ state, secrets, observedState: recorder.observedState, now: clock.now() }),
        budgetMs: null,
        options: {
          heal,
          ...(unit !== undefined && { units: new Set([unit]) }),
          ...(nodes && { nodes: new Set(nodes) }),
        },
        ...(ignoresStageOrder && { planner: planWithoutStages }),
        checkFirst: state.nodes.map(({ name }) => name),
        missingSecrets: new Set<string>(),
        marksReconciled: false,
      };
      const result = await reconcile(request, run);
      this.#history = { observed: nodeFiles((await store.read()).observed), secrets: secrets.earlier?.known ?? [] };
      return result;
    });
  }

  /** Reads every machine over new connections, and returns what differs from `state`. */
  check(state: DesiredState): Promise<readonly Difference[]> {
    return this.#overSsh((run, secrets) => {
      const works = state.nodes.map((node) => nodeWork(state, node, null, secrets));
      const quiet = { ...run, progress: NO_PROGRESS };
      return findDifferences(works, state, quiet);
    });
  }

  async #overSsh<Result>(work: (run: RunContext, secrets: SecretValues) => Promise<Result>): Promise<Result> {
    const { clock, progress, newRunId, dummies } = this.#runs;
    const secrets = dummyRunSecrets(dummies, this.#history.secrets);
    const transport = await this.machines.connect();
    try {
      // There is neither `download` nor `webhook`, because those would connect from this machine.
      return await work({ runId: newRunId(), transport, secrets, clock, progress, parallel: 50 }, secrets);
    } finally {
      progress.end();
      await transport.close();
    }
  }
}

const planWithoutStages: Planner = (state, ...rest) => planFleet(withoutStages(state), ...rest);

function observedFiles({ observed }: MachineHistory): ObservedFiles {
  return { commit: null, paths: Object.keys(observed).sort(), read: (path) => observed[path] };
}

/** The logs of rollouts are dropped, so that a failed one does not stop the next attempt at the same version. */
function nodeFiles(files: ObservedFiles): MachineHistory["observed"] {
  const paths = files.paths.filter((path) => nodeOfFile(path) !== undefined);
  return Object.fromEntries(paths.map((path) => [path, files.read(path) ?? ""]));
}
