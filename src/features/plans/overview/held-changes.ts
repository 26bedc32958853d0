import type { PlannedUnit } from "../../../model/document/plan-document.ts";
import { nodeNames, type Phrase, phrase, strong } from "../../../output/text/phrase.ts";
import { unitNames } from "./effects.ts";
import { changesOf, type EarlierChange, type EarlierChanges, nameChanges } from "./other-changes.ts";

/** A unit that waits on some nodes for the unfinished change of another unit. */
export interface HeldChange {
  readonly unit: string;
  readonly nodes: readonly string[];
  readonly awaited: string;
  /** Where the awaited change comes from. It is empty if that is not known. */
  readonly changes: readonly EarlierChange[];
  /** Whether a rollback holds the awaited unit, whose rollout nobody should then finish. */
  readonly isRolledBack: boolean;
}

/** Returns what holds the units of a planned change, apart from each other. */
export function heldChangesOf(units: readonly PlannedUnit[], earlier: EarlierChanges): readonly HeldChange[] {
  const own = units.filter(({ unrelated }) => !unrelated);
  return own.flatMap(({ unit, awaited = [] }) =>
    awaited
      .filter((other) => !own.some((change) => change.unit === other.unit))
      .map((other) => ({
        unit,
        nodes: other.nodes,
        awaited: other.unit,
        changes: changesOf([{ unit: other.unit }], earlier),
        isRolledBack: other.held === true,
      })),
  );
}

export function describeHeldChange({ unit, nodes, awaited, changes, isRolledBack }: HeldChange): Phrase {
  const advice = isRolledBack
    ? "That was rolled back, so merge its revert or a correction."
    : "Finish that rollout, or revert it.";
  return phrase`${strong("Held:")} ${unitNames([unit])} cannot reach ${nodeNames(nodes)} before ${unitNames([awaited])}, from ${nameChanges(changes)}. ${advice}`;
}
