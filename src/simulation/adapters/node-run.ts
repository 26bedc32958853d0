import { NO_HEALTH_DATA, type NodeFence, type StepResult } from "../../model/node/node-facts.ts";
import type { ChangeRequest, NodeOperation, Step } from "../../model/node/node-operation.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import type { RollbackOutcome } from "../../model/node/rollback-state.ts";
import type { SavedCopy } from "../../model/node/saved-copy.ts";
import { isOperationNotNeeded, simulateOperation } from "../../shell/operations/index.ts";
import { mayForgetDrains } from "../../shell/services/repeat-drains.ts";
import { storeBaseline } from "../baselines.ts";
import type { MemoryNode, OperationResult, OrphanedRun } from "../memory-node.ts";
import type { FaultBoundary, OrphanedRunFate } from "./faults.ts";
import { extendReleaseRecord } from "./release-record.ts";
import { saveOverwritten } from "./saved-copies.ts";
import { noteCommand, prepareUndo, rollBack } from "./undo.ts";

export interface RunHooks {
  readonly onStep: (index: number) => void;
  /** Wraps each operation to inject a failure before or after it runs, or null if there are no faults. */
  readonly intervene:
    | ((operation: NodeOperation, at: OperationPlace, run: () => OperationResult) => OperationResult)
    | null;
}

export interface OperationPlace {
  readonly step: number;
  readonly operation: number;
}

/**
 * Runs the steps of one request on an in-memory node, as `src/shell/runner.ts` does on a real one. It checks the fence
 * before each step and skips dependents of failed steps. It advances one boundary at a time, so a caller can interrupt
 * it anywhere.
 */
export class NodeRun {
  readonly steps: StepResult[] = [];
  fenced = false;
  /** The result of the rollback, or null if there was none. */
  undo: RollbackOutcome | null = null;
  readonly #node: MemoryNode;
  readonly #request: ChangeRequest;
  #hooks: RunHooks;
  #saved: readonly SavedCopy[] = [];
  readonly #moments: Generator<FaultBoundary, void>;

  constructor(node: MemoryNode, request: ChangeRequest, hooks: RunHooks) {
    this.#node = node;
    this.#request = request;
    this.#hooks = hooks;
    this.#moments = this.#perform();
  }

  /** Advances to the next boundary, or returns undefined when the run has ended. */
  next(): FaultBoundary | undefined {
    const moment = this.#moments.next();
    return moment.done === true ? undefined : moment.value;
  }

  /** Detaches the run from its controller. `fate` decides how it continues. */
  orphan(fate: OrphanedRunFate): OrphanedRun | null {
    this.#hooks = { ...this.#hooks, onStep: () => {} };
    if (fate === "dies") return null;

    const toEnd = (): void => {
      while (this.next() !== undefined);
      this.#node.atWork = null;
    };
    if (fate === "hangs") return { goOn: () => {}, stop: () => false };

    const stop = (): boolean => {
      toEnd();
      return true;
    };
    if (fate === "finishes") return { goOn: toEnd, stop };

    return {
      goOn: () => {
        for (let passed = 0; passed < fate.boundaries; passed++) if (this.next() === undefined) return toEnd();
      },
      stop,
    };
  }

  *#perform(): Generator<FaultBoundary, void> {
    const { epoch } = this.#request.fence;
    const { runId, records = [] } = this.#request;
    this.#begin();

    const failed = new Set<string>();
    for (const [index, step] of this.#request.steps.entries()) {
      yield { step: index, operation: 0 };
      this.fenced ||= !isSameFence(this.#node.fence, { epoch, runId });
      const blocked = step.needs.some((role) => failed.has(role));
      if (this.fenced || blocked) this.steps.push(skipped(index, this.fenced));
      else if (!(yield* this.#performStep(step, index))) failed.add(step.role);
    }

    if (!this.fenced) {
      const finished = records.filter(({ role }) => !failed.has(role));
      for (const { role, last } of finished) extendReleaseRecord(this.#node, role, last);
      yield* this.#settle(failed.size > 0);
    }
    this.#record(epoch, runId, true);
    this.#node.lastEndMs = this.#node.nowMs;
  }

  #begin(): void {
    const { runId, fence, baseline, records = [] } = this.#request;
    if (baseline !== undefined) storeBaseline(this.#node, baseline);
    this.#saved = saveOverwritten(this.#node, this.#request);
    this.#record(fence.epoch, runId, false);
    prepareUndo(this.#node, this.#request, this.steps);
    this.#own(this.#request.owned?.before);
    for (const { role, first } of records) if (first !== null) this.#node.releases.set(role, [first]);
  }

  /** Returns whether the step's role can go on. */
  *#performStep(step: Step, index: number): Generator<FaultBoundary, boolean> {
    const wasNotNeeded = step.operations.some((operation) => isOperationNotNeeded(this.#node, operation));
    for (const { role, beforeSteps } of this.#request.records ?? [])
      extendReleaseRecord(this.#node, role, beforeSteps.get(index));
    noteCommand(this.#node, this.#request, "ran", step);

    const result = yield* this.#step(step, index);
    if (step.operations.some(mayForgetDrains)) this.#repeatDrains();
    const isSkipped = wasNotNeeded && result === null;
    if (isSkipped) noteCommand(this.#node, this.#request, "skipped", step);
    this.steps[index] = { index, ...outcomeOf(result), ...(isSkipped ? { wasNotNeeded: true } : {}) };
    return result === null || result.code === NO_HEALTH_DATA;
  }

  *#settle(hasFailed: boolean): Generator<FaultBoundary, void> {
    const { rollbacks = [], rollBack: requestedUnit, runId } = this.#request;
    const unit = requestedUnit ?? (hasFailed ? rollbacks.find(({ onFailure }) => onFailure)?.unit : undefined);
    if (unit !== undefined) {
      this.#hooks.onStep(this.#request.steps.length);
      this.undo = yield* rollBack(this.#node, unit, runId);
      this.#repeatDrains();
    } else this.#own(this.#ownedAfter());
    for (const { unit: ended, guard } of hasFailed ? [] : rollbacks)
      if (guard?.until === "finish") this.#node.undone.set(ended, { state: "confirmed", runId, why: "" });
  }

  *#step(step: Step, index: number): Generator<FaultBoundary, OperationResult> {
    this.steps.push({ index, state: "cut-off", code: null, detail: "" });
    this.#hooks.onStep(index);
    for (const [number, operation] of step.operations.entries()) {
      if (number > 0) yield { step: index, operation: number };
      const { intervene } = this.#hooks;
      const run = () => simulateOperation(this.#node, operation);
      const result = intervene === null ? run() : intervene(operation, { step: index, operation: number }, run);
      if (result !== null) return result;
    }

    if (step.operations.length > 0) yield { step: index, operation: step.operations.length };
    return null;
  }

  #repeatDrains(): void {
    for (const versions of this.#request.drains ?? [])
      versions.some((run) => simulateOperation(this.#node, { do: "run-command", run, creates: null }) === null);
  }

  #ownedAfter(): readonly OwnedResource[] | undefined {
    const kept = this.#request.owned?.after.filter(
      ({ only }) => only === null || (this.steps[only.step]?.state === "done") === only.done,
    );
    return kept?.map(({ resource }) => resource);
  }

  #own(resources: readonly OwnedResource[] | undefined): void {
    if (resources === undefined) return;
    this.#node.owned = resources;
    this.#node.owner = resources.length === 0 ? null : (this.#request.fence.authority?.fleet ?? null);
    this.#node.rejectedLines = 0;
  }

  #record(epoch: number, runId: string, ended: boolean): void {
    this.#node.lastRun = {
      runId,
      epoch,
      ended,
      steps: this.steps,
      ...(this.#saved.length > 0 && { saved: this.#saved }),
    };
  }
}

export function isSameFence(fence: NodeFence | null, own: NodeFence): boolean {
  return fence !== null && fence.epoch === own.epoch && fence.runId === own.runId;
}

function outcomeOf(result: OperationResult): Omit<StepResult, "index"> {
  return result === null ? { state: "done", code: null, detail: "" } : { state: "failed", ...result };
}

function skipped(index: number, fenced: boolean): StepResult {
  const detail = fenced
    ? "a newer run took over the node"
    : "an earlier step of its role, or of a role that it requires, failed";
  return { index, state: "skipped", code: null, detail };
}
