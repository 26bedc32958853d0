import type { NodeFence, OperationFailure } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";

/**
 * A point during a change at which a fault can be injected: just before the given operation of a step, or after its
 * last one if `operation` equals their count. `begin` is before the script arrives, `undo` is before a rollback, and
 * `end` is before the response is delivered.
 */
export type FaultBoundary = { readonly step: number; readonly operation: number } | "begin" | "undo" | "end";

/** What happens to a run on a node after its controller disconnects. */
export type OrphanedRunFate =
  /** The run finishes before the next connection. */
  | "finishes"
  /** The run dies midway, together with the connection. */
  | "dies"
  /** The run hangs in its current step, even after a newer run acquires the fence. */
  | "hangs"
  /** The run advances this many boundaries before each later connection, and stops when a newer run acquires the fence. */
  | { readonly boundaries: number };

/** A failure to inject into calls to an in-memory node. */
export type Fault = { readonly node: string; readonly on?: CallMatch } & (
  | { readonly fault: ConnectFault }
  /** The call is interrupted. With `visit-ends`, the visit's time is up and the node continues on its own. */
  | {
      readonly fault: "link-lost" | "visit-ends" | "controller-killed";
      readonly at: FaultBoundary;
      readonly orphan: OrphanedRunFate;
    }
  /** Another controller acquires the fence. */
  | { readonly fault: "taken-over"; readonly at: FaultBoundary; readonly by: NodeFence }
  /** An operation fails. If `done` is true, it takes effect before it fails. */
  | {
      readonly fault: "effect-fails";
      readonly step: number;
      readonly operation: number;
      readonly code: OperationFailure;
      readonly detail: string;
      readonly done: boolean;
    }
  /** The simulated durations of connecting and of running a program, which are compared with the call's timeouts. */
  | { readonly fault: "slow"; readonly connectMs: number; readonly programMs: number }
  /** The response is delayed by this many microtask turns, so that other nodes respond first. */
  | { readonly fault: "late"; readonly turns: number }
);

/** Selects the calls that a fault applies to. A fault without it applies to every call. */
export interface CallMatch {
  readonly kind: "observe" | "change" | "confirm";
  /** The zero-based index of the call, counted per node and kind. If omitted, every call matches. */
  readonly nth?: number;
}

export const CONNECT_FAULTS = {
  unreachable: "connection refused",
  "timed-out": "the node stopped answering; check its load and its network",
  "auth-failed": "the node rejected every SSH key offered; check that the right key is loaded",
  "host-key-unknown": "the node's host key is not in roster/known_hosts; compare its fingerprint and add it",
  "host-key-changed":
    "the node's host key differs from roster/known_hosts; it was reinstalled, or another machine answers",
  "sudo-refused": "sudo -n was refused; the user needs NOPASSWD",
  "unsupported-node": "the node lacks a program that rollcall needs",
} as const;
export type ConnectFault = keyof typeof CONNECT_FAULTS;

/** Simulates the controller being killed during a call. Only tests catch this error. */
export class ControllerKilled extends Error {
  override readonly name = "ControllerKilled";
}

/** Lists, in order, every point in a change at which a fault can be injected. */
export function faultBoundariesOf(steps: readonly Step[]): FaultBoundary[] {
  const within = steps.flatMap(({ operations }, step) =>
    Array.from({ length: operations.length + 1 }, (_, operation) => ({ step, operation })),
  );
  return ["begin", ...within, "end"];
}

export function sameBoundary(a: FaultBoundary, b: FaultBoundary): boolean {
  if (typeof a === "string" || typeof b === "string") return a === b;
  return a.step === b.step && a.operation === b.operation;
}
