import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { withFactsConverter } from "../../../../src/engine/node/facts-converter.ts";
import type { RunContext } from "../../../../src/engine/node/run-context.ts";
import { missingSecrets } from "../../../../src/engine/node/secret-values.ts";
import { reconcile } from "../../../../src/engine/run/reconcile.ts";
import type { ReconcileRequest } from "../../../../src/engine/run/reconcile-request.ts";
import type { ReconcileResult } from "../../../../src/engine/run/reconcile-result.ts";
import { RunRecorder } from "../../../../src/engine/run/run-recorder.ts";
import { Visits } from "../../../../src/engine/visit/visits.ts";
import { convertNodeFacts } from "../../../../src/features/migration/nodes/convert-node-facts.ts";
import type { ChangeRequest } from "../../../../src/model/node/node-operation.ts";
import { liveReportPath } from "../../../../src/model/observed/observed-layout.ts";
import type { RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import type { ProgressEvent } from "../../../../src/model/progress-event.ts";
import type { ObservedState } from "../../../../src/observed/observed-state.ts";
import { readObservedState } from "../../../../src/observed/read-observed-state.ts";
import { nodeReportText } from "../../../../src/observed/stored-files.ts";
import { foldRollout } from "../../../../src/plan/rollout/fold-rollout.ts";
import type { Rollout } from "../../../../src/plan/rollout/rollout.ts";
import type { HeldLock } from "../../../../src/ports/observed-store.ts";
import type { Transport } from "../../../../src/ports/transport.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { ControllerKilled, type Fault } from "../../../../src/simulation/adapters/faults.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { MemoryRefs, withCommit } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import type { StoreFault } from "../../../../src/simulation/adapters/observed/store-faults.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";
import { REPOSITORY } from "../../../support/simulation/fixture.ts";
import { inOneProcess } from "../../../support/simulation/one-process.ts";

export interface FleetText {
  /** Further files of the repository. */
  readonly files?: Readonly<Record<string, string>>;
  readonly fleet?: Readonly<Record<string, unknown>>;
  /** Each node's keys other than its name, keyed by name. */
  readonly nodes: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** Each role's keys other than its name, keyed by name. */
  readonly roles: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** Builds the desired state by loading repository files, and throws if they are invalid. */
export function desiredFleet({ fleet = {}, nodes, roles, files: others }: FleetText): DesiredState {
  const files: Record<string, string> = {
    ...others,
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: "42", ...fleet }),
  };
  for (const [name, more] of Object.entries(nodes))
    files[`roster/nodes/${name}.yaml`] = JSON.stringify({ name, class: "server", address: "192.0.2.1", ...more });
  for (const [role, more] of Object.entries(roles))
    files[`host-roles/${role}.yaml`] = JSON.stringify({
      role,
      version: "1",
      description: "Test.",
      requires: [],
      ...more,
    });
  const { state, diagnostics } = loadDesired(textFiles(files));
  if (state === null) throw new Error(`not valid: ${JSON.stringify(diagnostics, null, 1)}`);
  return state;
}

export const file = (path: string, content: string, more: object = {}) => ({ type: "file", path, content, ...more });

/** The settings of one run. */
export interface RunSettings extends Partial<Omit<ReconcileRequest, "state" | "recorder" | "visits">> {
  readonly faults?: readonly Fault[];
  readonly storeFaults?: readonly StoreFault[];
  /** The reason for taking the lock from its holder. */
  readonly takeOver?: string;
  /** Called before each node is changed. */
  readonly beforeChange?: (node: string) => void | Promise<void>;
  readonly onChange?: (node: string, request: ChangeRequest) => void;
  readonly runId?: string;
  /** Whether the lock is left for other processes that continue the run. */
  readonly leaves?: boolean;
}

export interface Ran {
  readonly result: ReconcileResult;
  readonly store: MemoryStore;
  readonly progress: readonly ProgressEvent[];
  readonly calls: (node: string) => { readonly observe: number; readonly change: number };
}

let runs = 0;

/** Machines, refs and a clock that outlive every run. */
export class World {
  readonly refs = new MemoryRefs();
  readonly nodes = new Map<string, MemoryNode>();
  readonly secrets;
  nowMs = Date.parse("2026-12-01T10:00:00Z");

  constructor(names: readonly string[], secrets: Readonly<Record<string, string>> = {}) {
    for (const name of names) this.add(name);
    this.secrets = givenSecrets(secrets);
  }

  add(name: string): MemoryNode {
    const node = debianNode({ name, repository: REPOSITORY });
    node.journal = [];
    this.nodes.set(name, node);
    return node;
  }

  node(name: string): MemoryNode {
    const node = this.nodes.get(name);
    if (node === undefined) throw new Error(`${name} is not there`);
    return node;
  }

  readonly clock = { now: () => new Date(this.nowMs) };

  get observedState(): ObservedState {
    const files = ({ files: of, commits }: MemoryRefs["observed"]) => ({
      commit: commits.at(-1)?.id ?? null,
      paths: [...of.keys()].sort(),
      read: (path: string) => of.get(path),
    });
    return readObservedState(files(this.refs.observed), files(this.refs.live));
  }

  rollouts(unit: string): readonly Rollout[] {
    return [...this.observedState.rollouts.values()]
      .flatMap((events) => foldRollout(events) ?? [])
      .filter((one) => one.unit === unit);
  }

  /** The only rollout of a unit that is not superseded. */
  rollout(unit: string): Rollout {
    const standing = this.rollouts(unit).filter(({ state }) => state !== "superseded");
    if (standing.length !== 1 || standing[0] === undefined) throw new Error(`${standing.length} rollouts of ${unit}`);
    return standing[0];
  }

  /** Records an audit report in which a file on the node is missing. */
  losesProof(node: string, unit: string, path: string): void {
    const report = this.observedState.reports.get(node);
    if (report === undefined) throw new Error(`${node} was never read`);
    const item = {
      host: node,
      role: unit.slice("role:".length),
      resource: { type: "file" as const, id: `file:${path}` },
      declared: { path },
      observed: null,
      action_to_apply: { verb: "write" as const },
      severity: "drift" as const,
    };
    const written = new Map([[liveReportPath(node), nodeReportText({ ...report, items: [item] })]]);
    this.refs.live = withCommit(this.refs.live, written, "an audit");
  }

  /** Records an operator's signal, as if it were sent from another machine. */
  async signal(unit: string, body: RolloutEventBody, digest = this.rollout(unit).digest): Promise<void> {
    const store = new MemoryStore(this.refs, this.clock);
    const context = {
      runId: `signal-${++runs}`,
      actor: "octocat",
      clock: this.clock,
      secrets: this.secrets,
      lock: null,
      isMain: true,
      nodes: desiredFleet({ nodes: Object.fromEntries([...this.nodes.keys()].map((name) => [name, {}])), roles: {} })
        .nodes,
    };
    const recorder = await RunRecorder.open(store, context);
    recorder.append(unit, digest, body);
    await recorder.flush("chore: a signal");
  }

  /**
   * Runs one controller from taking the lock to releasing it. A killed one throws, and its lock stays until it is known
   * to be dead.
   */
  async reconcile(state: DesiredState, settings: RunSettings = {}): Promise<Ran> {
    const {
      faults = [],
      storeFaults = [],
      takeOver = null,
      beforeChange,
      onChange,
      runId = `run-${++runs}`,
      ...request
    } = settings;
    const store = new MemoryStore(this.refs, this.clock, storeFaults);
    const memory = new MemoryTransport(this.nodes, faults);
    const transport = watched(inOneProcess(memory, store), { beforeChange, onChange });
    const progress: ProgressEvent[] = [];
    try {
      const answer = await store.lock({ holder: `holder of ${runId}`, runId, leaseMs: 600_000, takeOver });
      if (answer.kind === "refused") throw new Error(`${answer.code}: ${answer.message}`);
      const run = this.#context(runId, transport, answer.lock, progress);
      const actor = settings.actor ?? "octocat";
      const recorder = await RunRecorder.open(store, {
        runId,
        actor,
        clock: this.clock,
        secrets: this.secrets,
        lock: answer.lock,
        nodes: state.nodes,
        isMain: true,
      });
      const visits = new Visits({
        state,
        secrets: this.secrets,
        observedState: recorder.observedState,
        now: run.clock.now(),
      });
      const commit = "c".repeat(40);
      const missing = missingSecrets(state, this.secrets);
      const defaults = { commit, actor, budgetMs: null, marksReconciled: true, missingSecrets: missing };
      const result = await reconcile({ ...defaults, ...request, state, recorder, visits }, run);
      if (settings.leaves === true) await answer.lock.leave(3_600_000);
      await answer.lock.release();
      return { result, store, progress, calls: (node) => memory.calls(node) };
    } catch (error) {
      if (error instanceof ControllerKilled) this.refs.dead.add(runId);
      throw error;
    }
  }

  #context(runId: string, transport: Transport, lock: HeldLock, progress: ProgressEvent[]): RunContext {
    return {
      runId,
      transport: withFactsConverter(transport, convertNodeFacts),
      lock,
      secrets: this.secrets,
      clock: this.clock,
      parallel: 3,
      progress: { event: (event) => void progress.push(event), end: () => {} },
    };
  }
}

interface Watch {
  readonly beforeChange: RunSettings["beforeChange"];
  readonly onChange: RunSettings["onChange"];
}

/** Wraps a transport with hooks that observe each change. */
function watched(inner: Transport, { beforeChange, onChange }: Watch): Transport {
  return {
    ...inner,
    async change(...args) {
      await beforeChange?.(args[0].name);
      onChange?.(args[0].name, args[1]);
      return inner.change(...args);
    },
  };
}

/** Awaits a run, and fails unless the controller was killed. */
export async function killed(run: Promise<unknown>): Promise<void> {
  try {
    await run;
  } catch (error) {
    if (error instanceof ControllerKilled) return;
    throw error;
  }
  throw new Error("it was not killed");
}
