import type { OutcomeCode } from "./node/node-outcome.ts";

/** An event that reports a run's progress to the user. */
export type ProgressEvent =
  | {
      readonly kind: "begin";
      readonly task: "ask" | "check" | "wait" | "apply" | "reconcile";
      readonly nodes: readonly string[];
    }
  /** A wave of a rollout starts. */
  | {
      readonly kind: "wave";
      readonly unit: string;
      /** The wave's number, starting at 1. */
      readonly wave: number;
      readonly of: number;
      readonly nodes: readonly string[];
    }
  | { readonly kind: "observing"; readonly node: string }
  | { readonly kind: "observed"; readonly node: string; readonly items: number }
  | {
      readonly kind: "acting";
      readonly node: string;
      /** The step's number, starting at 1. A value of `of + 1` means that the node is rolling back. */
      readonly step: number;
      readonly of: number;
      readonly what: string;
      /** The phase of an upgrade, or null for other changes. */
      readonly phase: string | null;
      /** For the last step, how long the node may watch its services afterwards. */
      readonly watchMs?: number;
    }
  /** A restore has written some more of its snapshot or begins its first backup, or a run waits for one. */
  | { readonly kind: "transferring"; readonly node: string; readonly what: string }
  | {
      readonly kind: "finished";
      readonly node: string;
      readonly outcome: OutcomeCode;
      /** The unit that finished, if the visit applied several. */
      readonly unit?: string;
    };
