import type { Node } from "../../../desired/desired-state.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { type Discarding, formatAdvice, type Hint, type NextStep } from "../../../model/next-step.ts";
import { restoreStep } from "../../../plan/record/return-advice.ts";

/** The command line of `restore`. Advice spells another command by changing some of these. */
export interface RestoreFlags {
  readonly node: Node;
  /** Null serves every role that waits on the node. */
  readonly unit: string | null;
  /** As it was typed. */
  readonly snapshot: string | null;
  readonly from: string | null;
  /** Whether nothing is restored, and the role starts with its storage as it is. */
  readonly isEmpty: boolean;
  /** Whether data without any backup may start as it is, beside the data that is restored. */
  readonly allowsMissing: boolean;
  /** Whether the present images may get data that others wrote. */
  readonly keepsImages: boolean;
  /** The release to which the role returns together with its data. */
  readonly to: string | null;
  readonly dryRun: boolean;
}

interface OwnDataOrder extends RestoreFlags {
  /** `rollback` finishes the requests that `rollback --with-data` has left on the node. */
  readonly kind: "empty" | "snapshot" | "rollback";
  readonly reason: string;
}

export interface MoveOrder extends RestoreFlags {
  readonly kind: "move";
  readonly from: string;
  readonly reason: string;
}

/** What an operator asks for. `to` can join a snapshot or a move. */
export type RestoreOrder = OwnDataOrder | MoveOrder;

export function parseRestoreOrder(flags: RestoreFlags, reason: string): RestoreOrder {
  const { isEmpty, from } = flags;
  if (isEmpty) return { ...flags, kind: "empty", reason };
  return from === null ? { ...flags, kind: "snapshot", reason } : { ...flags, kind: "move", from, reason };
}

export function readsOwnRepository({ kind }: RestoreOrder): boolean {
  return kind === "snapshot" || kind === "rollback";
}

/** Returns the words of the command line, without the reason. */
export function orderWords({
  unit,
  node,
  snapshot,
  from,
  isEmpty,
  allowsMissing,
  keepsImages,
  to,
  dryRun,
}: RestoreFlags): string[] {
  return [
    ...(unit === null ? [] : [unit]),
    node.name,
    ...(from === null ? [] : ["--from", from]),
    ...(snapshot === null ? [] : ["--snapshot", snapshot]),
    ...(isEmpty ? ["--empty"] : []),
    ...(allowsMissing ? ["--allow-missing"] : []),
    ...(keepsImages ? ["--keep-images"] : []),
    ...(to === null ? [] : ["--to", to]),
    ...(dryRun ? ["--dry-run"] : []),
  ];
}

export function stepOf(order: RestoreFlags, effect?: string | Discarding): NextStep {
  return restoreStep(orderWords(order), effect);
}

/** Once the data has arrived, the role fails like any other, and a second restore would replace what it has written since. */
export function stepAfterFailure(order: RestoreFlags, hasArrived: boolean): NextStep {
  return hasArrived
    ? { do: "show-board", effect: "says how to repair the role; its data needs no further restore" }
    : { ...stepOf(order), before: "correct the cause, then " };
}

export function stepAfterUnknownResult(order: RestoreFlags): NextStep {
  return stepOf(order, "reads the result, and does only what is left");
}

/** Stops a restore, and offers commands. */
export class RestoreRefusal extends ExpectedError {
  readonly advice: Hint;

  constructor(code: string, message: string, advice: Hint) {
    super(message, { code, hint: formatAdvice(advice) });
    this.advice = advice;
  }
}

export function refusal(code: string, message: string, hint: Hint): RestoreRefusal {
  return new RestoreRefusal(code, message, hint);
}
