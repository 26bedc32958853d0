import type { PlannedItem } from "../../../model/document/plan-document.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { Simulator } from "../../../ports/simulator.ts";
import type { DeclaredState } from "./known-state.ts";

/** A visit that the next run is expected to make to a node. */
export interface ExpectedVisit {
  readonly unit: string;
  readonly action: "converge" | "release";
}

export interface PredictionInput {
  readonly head: DeclaredState;
  /** The desired states that nodes may currently have, most likely first. May include `head`. */
  readonly sources: readonly DeclaredState[];
  /** Set to simulate nodes as if they had all roles and agents of the first source, whatever they really have. */
  readonly assumesFirstSource?: true;
  readonly observedState: ObservedState;
  readonly simulator: Simulator;
  readonly now: Date;
}

/** The predicted changes on one node, keyed by unit. */
export type NodePrediction = ReadonlyMap<string, readonly PlannedItem[]>;
