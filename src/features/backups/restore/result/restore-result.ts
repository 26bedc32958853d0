import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import type { ReconcileResult } from "../../../../engine/run/reconcile-result.ts";
import { unreportedRestore } from "../../../../model/data/restore-record.ts";
import type { Snapshot } from "../../../../model/data/snapshot.ts";
import { NO_SWAP, parseSwapResult, type SwapResult } from "../../../../model/data/swap-result.ts";
import { OUTCOMES } from "../../../../model/node/node-outcome.ts";
import { unitOfOwner } from "../../../../model/unit.ts";
import { isAwaiting } from "../../../../resources/data/awaited-data.ts";
import { dataStatusOf } from "../../../../resources/data/node-records.ts";
import type { PlannedRestore } from "../planned-restore.ts";
import type { RestoreRun } from "../restore-run.ts";

export interface RestoredData {
  readonly name: string;
  readonly unit: string;
  readonly snapshot: Snapshot | null;
  readonly overwrites: boolean;
  /** The snapshot of what the restore has replaced. */
  readonly replaced: string | null;
  readonly swap: SwapResult;
  /** Whether it has no backup, and starts as it is. */
  readonly isMissing: boolean;
  /** Whether the node has the data. It may take writes from then on, which a second restore would replace. */
  readonly hasArrived: boolean;
  /** Whether the node has the data, and its role is verified with it. */
  readonly isDone: boolean;
  /** Whether the node has stopped answering, or is still working. */
  readonly isUnknown: boolean;
  /** Whether an earlier command has restored it, and this one has left it alone. */
  readonly wasRestored: boolean;
}

export interface RestoreResult {
  readonly data: readonly RestoredData[];
  /** The visits that installed or started a role. */
  readonly visits: ReconcileResult["outcomes"];
  /** What else went wrong, or is not known yet. */
  readonly notes: readonly string[];
  /** The other roles of the node that still wait for their data. */
  readonly waiting?: readonly string[];
  /** Set if the role with the backup could not be installed in the version that the node last ran. */
  readonly lacksBackup?: true;
  /** Tells the node that the result was reported. From then on, the same command restores again. */
  readonly acknowledge?: () => Promise<void>;
}

/** The result of a dry run, or of a restore that has ended before it requested any data. */
export function resultWithoutStart(planned: readonly PlannedRestore[], run: RestoreRun): RestoreResult {
  const visits = run.lastVisits;
  return { data: planned.map((entry) => restoredDataOf(entry, null, visits)), visits, notes: run.causes };
}

/** `after` is the node after its roles have started, or null if it could not be read. */
export function resultAfterStart(
  planned: readonly PlannedRestore[],
  after: ObservedNode | null,
  { lastVisits: visits, causes }: RestoreRun,
): RestoreResult {
  const isOpen = (unit: string): boolean =>
    after === null || visits.some((visit) => visit.unit === unit && OUTCOMES[visit.outcome].open);
  const data = planned.map((entry) => ({
    ...restoredDataOf(entry, after, visits),
    isUnknown: isOpen(entry.data.role.unit),
  }));

  const hasKnownCause = causes.length > 0 || visits.some(({ outcome }) => !OUTCOMES[outcome].good);
  if (after === null || hasKnownCause) return { data, visits, notes: causes };

  const notes = data
    .filter(({ isDone }) => !isDone)
    .map(({ name, unit }) =>
      visits.some((visit) => visit.unit === unit)
        ? `${unit} was applied, but ${name} was not restored`
        : `the run did not visit ${unit}; the board says what it waits for`,
    );
  const awaiting = after.entries.filter(({ finding }) => isAwaiting(finding.params));
  const waiting = [...new Set(awaiting.map(({ role }) => unitOfOwner(role.name)))];
  return { data, visits, notes, waiting: waiting.filter((unit) => !data.some((own) => own.unit === unit)) };
}

function restoredDataOf(
  { data: { set, role }, snapshot, overwrites, isMissing, finished }: PlannedRestore,
  after: ObservedNode | null,
  visits: RestoreResult["visits"],
): RestoredData {
  const status = after && dataStatusOf(set.name, after.facts);
  const visit = visits.find(({ unit }) => unit === role.unit);
  const isClear = status !== null && status.request === undefined;
  const isDone = isClear && visit !== undefined && OUTCOMES[visit.outcome].good;

  const record = finished ?? (status && unreportedRestore(status));
  const saved = record ? record.replaced : (status?.replaced?.find((id) => /^[0-9a-f]{64}$/.test(id)) ?? null);

  return {
    name: set.name,
    unit: role.unit,
    snapshot,
    overwrites,
    replaced: overwrites ? saved : null,
    swap: status === null || snapshot === null ? NO_SWAP : parseSwapResult(status),
    isMissing: isMissing === true,
    // The node also withdraws a request if it cannot save the present data.
    hasArrived: isDone || record !== null,
    isDone,
    isUnknown: false,
    wasRestored: finished !== undefined,
  };
}
