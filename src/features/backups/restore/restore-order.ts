import type { Node } from "../../../desired/desired-state.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { RestoreRecord } from "../../../model/data/restore-record.ts";
import type { Snapshot } from "../../../model/data/snapshot.ts";
import { formatAdvice, type Hint, type NextStep } from "../../../model/next-step.ts";
import { restoreStep } from "../../../plan/record/return-advice.ts";
import type { RoleData } from "../../../units/node-data.ts";

/** What an operator asks of `restore`. */
export interface RestoreOrder {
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

/** What happens to one stack's or directory's data. */
export interface PlannedRestore {
  readonly data: RoleData;
  /** Null if it starts as it is, or if its last backup has yet to be taken. */
  readonly snapshot: Snapshot | null;
  /** The name of the node in the repository's address. */
  readonly repository: string;
  /** Whether the node has data, which is saved and replaced. */
  readonly overwrites: boolean;
  /** Set if it has no backup, and starts as it is. */
  readonly isMissing?: true;
  /** Whether the node already has this request from an earlier run. */
  readonly isRequested: boolean;
  /** Set if the node has even finished it, so that only its role is verified. */
  readonly finished?: RestoreRecord;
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
}: RestoreOrder): string[] {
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

export function stepOf(order: RestoreOrder, effect?: string): NextStep {
  return restoreStep(orderWords(order), effect);
}

/** Once the data has arrived, the role fails like any other, and a second restore would replace what it has written since. */
export function stepAfterFailure(order: RestoreOrder, hasArrived: boolean): NextStep {
  return hasArrived
    ? { do: "show-board", effect: "says how to repair the role; its data needs no further restore" }
    : { ...stepOf(order), before: "correct the cause, then " };
}

export function stepAfterUnknownResult(order: RestoreOrder): NextStep {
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
