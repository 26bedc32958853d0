import type { NodeTarget } from "../../model/node/node.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import type { ConfirmedVisit } from "../../model/node/rollback-state.ts";
import type {
  ChangeResult,
  ConfirmChangeResult,
  HostAddress,
  NodeFailure,
  Observation,
  Transport,
  WaitCondition,
} from "../../ports/transport.ts";
import { runsProgram } from "../../shell/operations/index.ts";
import { runProgress } from "../../shell/outcome-file.ts";
import type { MemoryNode, OperationResult } from "../memory-node.ts";
import { advanceTime } from "../passing-time.ts";
import { answerQueries } from "./answers.ts";
import {
  type CallMatch,
  CONNECT_FAULTS,
  ControllerKilled,
  type Fault,
  type FaultBoundary,
  sameBoundary,
} from "./faults.ts";
import { factsAfterWait } from "./health-wait.ts";
import { isSameFence, NodeRun, type RunHooks } from "./node-run.ts";
import { runAutomaticRollback } from "./undo.ts";

/** In-memory nodes by name. They outlive the transports that connect to them. */
export type MemoryFleet = ReadonlyMap<string, MemoryNode>;

/** The simulated time between two connections to a node, in milliseconds. */
export const BETWEEN_CONTACTS_MS = 60_000;

type Calls = { readonly [Kind in CallMatch["kind"]]: number };

interface Call {
  readonly target: NodeTarget;
  readonly kind: CallMatch["kind"];
  readonly faults: readonly Fault[];
}

/**
 * A deterministic transport to in-memory nodes, for simulation and fault injection. It never waits or reads a clock.
 */
export class MemoryTransport implements Transport {
  readonly #fleet: MemoryFleet;
  readonly #faults: readonly Fault[];
  readonly #calls = new Map<string, Calls>();
  #state: "open" | "killed" | "closed" = "open";

  constructor(fleet: MemoryFleet, faults: readonly Fault[] = []) {
    this.#fleet = fleet;
    this.#faults = faults;
  }

  /** Returns the number of calls of each kind made to a node so far. */
  calls(node: string): Calls {
    return this.#calls.get(node) ?? { observe: 0, change: 0, confirm: 0 };
  }

  /** Answers queries about a node. A simulated reboot takes no time. */
  async observe(target: NodeTarget, queries: NodeQueries, patience?: WaitCondition): Promise<Observation> {
    const contact = await this.#contact(target, "observe");
    if ("kind" in contact) return contact;
    const { node } = contact;
    if (patience?.until === "answered") {
      advanceTime(node, patience.withinMs);
      runAutomaticRollback(node);
    }
    if (patience?.until === "idle") awaitIdle(node, patience.withinMs);
    return { kind: "observed", facts: answerQueries(node, queries) };
  }

  async change(target: NodeTarget, request: ChangeRequest, onStep: (index: number) => void): Promise<ChangeResult> {
    const contact = await this.#contact(target, "change");
    if ("kind" in contact) return contact;

    const { node, call } = contact;
    const cut = this.#breakAt("begin", node, call, null);
    if (cut !== null) return cut;

    const refusal = acquireFence(node, request);
    if (refusal !== null) return refusal;

    const intervene = intervention(call, request);
    const run = new NodeRun(node, request, { onStep, intervene });
    for (let at = run.next(); at !== undefined; at = run.next()) {
      const lost = this.#breakAt(at, node, call, run);
      if (lost !== null) return lost;
    }

    const lost = this.#breakAt("end", node, call, null);
    if (lost !== null) return lost;
    if (run.fenced) return fenced(node);

    if (request.leaves) node.forgetController();
    return { kind: "changed", steps: run.steps, undo: run.undo, facts: factsAfterWait(node, request, run) };
  }

  async confirm(target: NodeTarget, { units, runId, forget }: ConfirmedVisit): Promise<ConfirmChangeResult> {
    const contact = await this.#contact(target, "confirm");
    if ("kind" in contact) return contact;

    const { undone, undo, fence } = contact.node;
    const isLate = units.map((unit) => {
      const record = undone.get(unit);
      const word = record?.runId === runId ? record.state : "confirmed";
      if (word === "armed") undone.set(unit, { state: "confirmed", runId, why: "" });
      else if (word !== "confirmed") return true;
      if (forget && fence?.runId === runId) undo.delete(unit);
      return false;
    });
    return { kind: isLate.includes(true) ? "late" : "confirmed" };
  }

  isSameHost(one: HostAddress, other: HostAddress): boolean {
    const a = this.#fleet.get(one.name);
    const b = this.#fleet.get(other.name);
    return a !== undefined && a.hostKey === b?.hostKey;
  }

  async close(): Promise<void> {
    if (this.#state === "open") this.#state = "closed";
  }

  async #contact(target: NodeTarget, kind: CallMatch["kind"]): Promise<NodeFailure | { node: MemoryNode; call: Call }> {
    this.#mustBeOpen();
    const counted = this.calls(target.name);
    this.#calls.set(target.name, { ...counted, [kind]: counted[kind] + 1 });

    const faults = this.#faults.filter((fault) => concerns(fault, target.name, kind, counted[kind]));
    for (const fault of faults) {
      for (let turn = 0; fault.fault === "late" && turn < fault.turns; turn++) await Promise.resolve();
    }
    this.#mustBeOpen();

    const node = this.#fleet.get(target.name);
    const failure = node === undefined ? failureOf("unreachable") : connectFailure(faults, target);
    if (node === undefined || failure !== undefined) return failure ?? failureOf("unreachable");

    advanceTime(node, BETWEEN_CONTACTS_MS + node.delayMs);
    node.atWork?.goOn();
    runAutomaticRollback(node);
    return { node, call: { target, kind, faults } };
  }

  /** Throws if the transport is closed or its controller was killed, because a dead process makes no more calls. */
  #mustBeOpen(): void {
    if (this.#state === "killed") throw new ControllerKilled("this controller was killed");
    if (this.#state === "closed") throw new Error("the transport is closed");
  }

  #breakAt(at: FaultBoundary, node: MemoryNode, call: Call, run: NodeRun | null): NodeFailure | null {
    for (const fault of call.faults) {
      if (!("at" in fault) || !sameBoundary(fault.at, at)) continue;
      if (fault.fault === "taken-over") {
        node.fence = fault.by;
        continue;
      }

      node.atWork = run === null ? node.atWork : run.orphan(fault.orphan);
      if (fault.fault === "link-lost") return lostLink();
      if (fault.fault === "visit-ends") return failureOf("in-work", "still running; the next run reads the result");

      this.#state = "killed";
      throw new ControllerKilled(
        `killed at ${typeof at === "string" ? at : `step ${at.step}, effect ${at.operation}`}`,
      );
    }
    return null;
  }
}

/**
 * Simulates `acquireFenceScript` in `src/shell`. Returns null if this run now holds the node exclusively, or else the failure.
 */
function acquireFence(node: MemoryNode, request: ChangeRequest): Exclude<ChangeResult, { kind: "changed" }> | null {
  const { seen, epoch, lastRun, authority = null } = request.fence;
  const own = { epoch, runId: request.runId };
  const asSeen = seen === null ? node.fence === null : isSameFence(node.fence, seen);
  if (!asSeen) return { kind: "stale", by: node.fence, facts: answerQueries(node, request.queries) };
  if (node.fence !== null && node.fence.runId !== own.runId && epoch <= node.fence.epoch) return fenced(node);

  node.fence = own;
  node.authority = authority;
  const waited = node.atWork !== null;
  if (node.atWork?.stop() === false) return failureOf("busy", "an older run is still active and did not stop in time");

  // If an earlier run made progress meanwhile, the steps were planned from outdated facts.
  const wentOn = lastRun !== undefined && runProgress(lastRun) !== runProgress(node.lastRun);
  return waited || wentOn ? { kind: "stale", by: seen, facts: answerQueries(node, request.queries) } : null;
}

function awaitIdle(node: MemoryNode, withinMs: number): void {
  for (let waitedMs = 0; node.atWork !== null && waitedMs < withinMs; waitedMs += 1000) node.atWork.goOn();
  advanceTime(node, BETWEEN_CONTACTS_MS);
  runAutomaticRollback(node);
}

function intervention(call: Call, request: ChangeRequest): RunHooks["intervene"] {
  if (call.faults.length === 0) return null;
  return (operation, at, run): OperationResult => {
    const timeoutMs = request.steps[at.step]?.timeoutMs ?? request.stepTimeoutMs;
    for (const fault of call.faults) {
      if (fault.fault === "slow" && runsProgram(operation) && fault.programMs > timeoutMs) {
        return { code: "step-timeout", detail: `still running after ${timeoutMs / 1000} seconds` };
      }
      if (fault.fault !== "effect-fails" || !sameBoundary(fault, at)) continue;
      if (fault.done) run();
      return { code: fault.code, detail: fault.detail };
    }
    return run();
  };
}

function concerns(fault: Fault, node: string, kind: CallMatch["kind"], nth: number): boolean {
  if (fault.node !== node) return false;
  return fault.on === undefined || (fault.on.kind === kind && (fault.on.nth ?? nth) === nth);
}

function connectFailure(faults: readonly Fault[], target: NodeTarget): NodeFailure | undefined {
  for (const fault of faults) {
    if (fault.fault in CONNECT_FAULTS) return failureOf(fault.fault as keyof typeof CONNECT_FAULTS);
    if (fault.fault === "slow" && fault.connectMs > target.connectTimeoutMs) return failureOf("unreachable");
  }
  return undefined;
}

function fenced(node: MemoryNode): NodeFailure {
  return failureOf("fenced", `run ${node.fence?.runId ?? "of another controller"} took the node over`);
}

function lostLink(): NodeFailure {
  return failureOf(
    "unknown",
    "the connection was lost before the answer was complete; run apply again to see what happened",
  );
}

function failureOf(outcome: keyof typeof CONNECT_FAULTS): NodeFailure;
function failureOf(outcome: NodeFailure["outcome"], message: string): NodeFailure;
function failureOf(outcome: NodeFailure["outcome"], message?: string): NodeFailure {
  return { kind: "failure", outcome, message: message ?? CONNECT_FAULTS[outcome as keyof typeof CONNECT_FAULTS] };
}
