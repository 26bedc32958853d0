import type { PlannedGroup, PlannedItem } from "../../../model/document/plan-document.ts";
import type { NextUnitAction } from "../../../plan/fleet/fleet-plan.ts";
import { RUNS_COMMAND } from "../../../shell/operations/contract.ts";
import type { Unit } from "../../../units/contract.ts";
import { isParcel } from "../../../units/unit-predicates.ts";

/** Describes for reviewers what happens to a node if the unit fails there. */
export function describeFailurePolicy(
  unit: Unit,
  next: NextUnitAction,
  groups: readonly Pick<PlannedGroup, "items">[],
): string {
  const items = groups
    .flatMap((group) => group.items)
    .filter(({ kind }) => !["keep", "obstacle", "warning"].includes(kind));
  const guarded = [...new Set(items.filter((item) => item.guarded).map(({ resource }) => resource))];
  const seconds = unit.confirmWaitMs / 1000;
  const wait = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;

  const more = guarded.length > 1 ? ` and ${guarded.length - 1} more` : "";
  const guard =
    guarded.length === 0
      ? ""
      : `; ${guarded[0]}${more} may lock out SSH: what can be undone is rolled back unless a new connection confirms it within ${wait}`;
  return `${describeOutcome(failureOutcome(unit, next, items))}${guard}`;
}

/** What happens to a node on which a unit fails. */
export interface FailureOutcome {
  readonly rollsBack: boolean;
  /** Why nothing can roll it back, or null if that is possible. */
  readonly lasting: string | null;
  /** The command without undo after which the node is no longer rolled back, or null if there is none. */
  readonly unless: string | null;
}

export function failureOutcome(unit: Unit, next: NextUnitAction, all: readonly PlannedItem[]): FailureOutcome {
  const items = all.filter(({ kind }) => !["keep", "obstacle", "warning"].includes(kind));
  const lasting = whyNoRollback(
    unit,
    next,
    items.filter(({ irreversible }) => irreversible !== RUNS_COMMAND),
  );
  if (lasting !== null || unit.onFailure === "print") return { rollsBack: false, lasting, unless: null };

  const due = items.filter(({ irreversible }) => irreversible === RUNS_COMMAND);
  const possible = items.flatMap(({ may_run = [] }) => may_run).filter(({ has_undo }) => !has_undo);
  const [first, ...others] = new Set([
    ...due.map(({ id, resource }) => id ?? resource),
    ...possible.map(({ command }) => command),
  ]);
  const more = others.length > 0 ? " or another command" : "";
  return { rollsBack: true, lasting, unless: first === undefined ? null : `${first}${more}` };
}

function describeOutcome({ rollsBack, lasting, unless }: FailureOutcome): string {
  if (lasting !== null) return `the node is not rolled back, because ${lasting}`;
  if (!rollsBack) return "the node stays as it is, and the rollback steps are printed";
  return `the node is rolled back${unless === null ? "" : ` unless ${unless} has run, because it has no undo`}`;
}

/** Returns why a change cannot be rolled back, or null if all of it can. */
function whyNoRollback(unit: Unit, next: NextUnitAction, items: readonly PlannedItem[]): string | null {
  if (isParcel(unit) && unit.rollback === null) return "it names no rollback";
  if (!isParcel(unit) && next.kind === "start" && next.because === "heal") return "it repairs what was changed there";
  const item = items.find(({ irreversible }) => irreversible !== undefined);
  return item === undefined ? null : `${item.id ?? item.resource} ${item.irreversible}`;
}

export function rollsBackAutomatically(
  unit: Unit,
  next: NextUnitAction,
  groups: readonly Pick<PlannedGroup, "items">[],
): boolean {
  return (
    unit.onFailure === "rollback" &&
    whyNoRollback(
      unit,
      next,
      groups.flatMap(({ items }) => items),
    ) === null
  );
}
