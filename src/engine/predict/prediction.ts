import type { PlannedItem } from "../../model/document/plan-document.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Simulator } from "../../ports/simulator.ts";
import type { DeclaredState } from "./known-state.ts";

/** What a run would carry out on one node, in its order. */
export interface ExpectedVisit {
  readonly unit: string;
  readonly action: "converge" | "release";
}

export interface PredictionInput {
  readonly head: DeclaredState;
  /** States that nodes may be at, the likeliest first; `head` may be among them. */
  readonly sources: readonly DeclaredState[];
  readonly observedState: ObservedState;
  readonly simulator: Simulator;
  readonly now: Date;
}

/** By unit: what its visit would find to do. */
export type NodePrediction = ReadonlyMap<string, readonly PlannedItem[]>;
