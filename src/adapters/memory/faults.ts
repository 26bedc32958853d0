import type { NodeFence, OperationFailure } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";

/**
 * A moment of a change on the node: before effect `effect` of step `step`, so that `effect` 0 is before the step is begun
 * and the number of its effects is after the last one, before the step's outcome is written down. `begin`: before the
 * script arrives; `undo`: before something is taken back; `end`: everything is done, the answer is on its way.
 */
export type Boundary = { readonly step: number; readonly operation: number } | "begin" | "undo" | "end";

/** What becomes of a run whose controller is gone. */
export type Orphan =
  /** It ends before anybody comes again. */
  | "finishes"
  /** It dies with the link, in the middle of what it did. */
  | "dies"
  /** It hangs inside its step, and not even a newer fence gets it out. */
  | "hangs"
  /** It passes this many boundaries before each next contact, and stops when it is fenced. */
  | { readonly boundaries: number };

/** Something that goes wrong, as a value. */
export type Fault = { readonly node: string; readonly on?: CallMatch } & (
  | { readonly fault: ConnectFault }
  /** `visit-ends`: its time in the run is over, and it goes on by itself. */
  | { readonly fault: "link-lost" | "visit-ends" | "controller-killed"; readonly at: Boundary; readonly orphan: Orphan }
  /** Another controller claims the node. */
  | { readonly fault: "taken-over"; readonly at: Boundary; readonly by: NodeFence }
  /** The effect fails in place of being done; `done`: it fails after it was done. */
  | {
      readonly fault: "effect-fails";
      readonly step: number;
      readonly operation: number;
      readonly code: OperationFailure;
      readonly detail: string;
      readonly done: boolean;
    }
  /** Milliseconds that connecting and running a program seem to take, against the time-outs of the call. */
  | { readonly fault: "slow"; readonly connectMs: number; readonly programMs: number }
  /** Answers come after this many turns of the event queue: other nodes overtake this one. */
  | { readonly fault: "late"; readonly turns: number }
);

/** Which calls a fault is for; without it, all. */
export interface CallMatch {
  readonly kind: "observe" | "change" | "confirm";
  /** Counted per node and kind from 0; without it, each. */
  readonly nth?: number;
}

export const CONNECT_FAULTS = {
  unreachable: "connection refused; check that the node is up and its address is right",
  "timed-out": "the node stopped answering; check its load and its network",
  "auth-failed": "the node rejected every SSH key offered; check that the right key is loaded",
  "host-key-unknown": "the node's host key is not in roster/known_hosts; compare its fingerprint and add it",
  "host-key-changed":
    "the node's host key differs from roster/known_hosts; it was reinstalled, or another machine answers",
  "sudo-refused": "sudo -n was refused; the user needs NOPASSWD",
  "unsupported-node": "the node lacks a program that rollcall needs",
} as const;
export type ConnectFault = keyof typeof CONNECT_FAULTS;

/** The controller was killed in the middle of a call: only tests catch this. */
export class ControllerKilled extends Error {
  override readonly name = "ControllerKilled";
}

/** Every moment of a change at which something can break, in order. */
export function boundariesOf(steps: readonly Step[]): Boundary[] {
  const within = steps.flatMap(({ operations }, step) =>
    Array.from({ length: operations.length + 1 }, (_, operation) => ({ step, operation })),
  );
  return ["begin", ...within, "end"];
}

export function sameBoundary(a: Boundary, b: Boundary): boolean {
  if (typeof a === "string" || typeof b === "string") return a === b;
  return a.step === b.step && a.operation === b.operation;
}
