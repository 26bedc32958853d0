import { readDraft } from "../../desired/draft.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { withdrawParcel } from "../../desired/edit/parcel-edits.ts";
import { fileKind, registrationFile } from "../../desired/layout.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import { parseUnit } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Ports } from "../../workspace/ports.ts";
import { validationResult } from "../../workspace/validate.ts";
import { findLastGoodRelease, historyOf } from "./history-of.ts";
import { inLanguageOf } from "./in-language-of.ts";
import type { UndoneAdditions } from "./leftovers.ts";
import { findUndoneAdditions } from "./leftovers.ts";
import { guardRevert } from "./prepare/guard-revert.ts";
import {
  type CommitRange,
  type PreparedRevert,
  prepareCommitRevert,
  prepareRangeRevert,
  readRange,
  sourceUndoing,
} from "./prepare/prepare-commit.ts";
import { prepareUnitRevert } from "./prepare/prepare-unit.ts";
import { NOTHING_TO_REVERT, type RevertRefusal, UNKNOWN_REVERT } from "./prepare/refusals.ts";
import { joinWrites, onlyPaths } from "./prepare/revert-range.ts";
import {
  describeEditedHeirs,
  describeGuard,
  describeHoldsAfter,
  describeReturnsBelowData,
  type RevertRemark,
} from "./revert-remarks.ts";

export type RevertPorts = Pick<Ports, "repository" | "history" | "store">;

/** A revert that is ready to be written to the files `now`. */
export interface PlannedRevert extends PreparedRevert, UndoneAdditions {
  readonly now: DesiredFiles;
  readonly remarks: readonly RevertRemark[];
}

/**
 * Plans the revert of a commit or a unit. A held role loses the releases that were rolled back. With `merge`, any other
 * returns to its version before that merge.
 */
export async function planRevert(
  ports: RevertPorts,
  what: string,
  merge: CommitRange | null = null,
): Promise<PlannedRevert | CommandResult> {
  const now = await ports.repository.workingTree();
  if (parseUnit(what) === undefined)
    return complete(ports, now, await prepareCommitRevert(inLanguageOf(now, ports), now, what));

  const unitPorts = {
    repository: ports.repository,
    history: ports.history,
    readObserved: () => readObserved(ports, now),
    findLastGoodRelease: (known: ObservedState) => findLastGoodRelease(ports, now, what, known),
  };
  return complete(ports, now, await prepareUnitRevert(inLanguageOf(now, unitPorts), now, what, merge));
}

/** Undoes all commits of one merge, and withdraws the parcels that it registered, because parcels are never deleted. */
export async function planMergeRevert(
  ports: RevertPorts,
  range: CommitRange,
  withdrawal: Parameters<typeof withdrawParcel>[1],
): Promise<PlannedRevert | CommandResult> {
  const now = await ports.repository.workingTree();
  const ends = await readRange(inLanguageOf(now, ports), range);
  if ("code" in ends) return complete(ports, now, ends);

  const { before, after } = ends;
  const withdrawn = new Set(readDraft(now).fleet?.value.withdrawn.map(({ parcel }) => parcel));
  const parcels = after.paths.map(fileKind).flatMap((file) => (file.kind === "parcel" ? file.name : []));
  const isRegistered = (files: DesiredFiles, id: string): boolean => files.read(registrationFile(id)) !== undefined;
  const added = parcels.filter((id) => isRegistered(after, id) && !isRegistered(before, id));

  const others = await prepareRangeRevert(
    inLanguageOf(now, ports),
    now,
    { before: withoutParcels(before), after: withoutParcels(after), whole: after },
    range.after,
    range.before,
  );
  const onlyAddsParcels = "code" in others && others.code === NOTHING_TO_REVERT && added.length > 0;
  if ("code" in others && !onlyAddsParcels) return complete(ports, now, others);

  let writes = "code" in others ? [] : others.writes;
  for (const id of added.filter((parcel) => !withdrawn.has(parcel))) {
    const request = withdrawParcel(id, withdrawal)(overlayWrites(now, writes));
    if ("diagnostics" in request) return validationResult(null, request.diagnostics);
    writes = joinWrites(writes, request.writes);
  }

  return complete(ports, now, {
    isExact: true,
    ...("code" in others ? {} : others),
    writes,
    from: sourceUndoing(range.after),
  });
}

function withoutParcels(files: DesiredFiles): DesiredFiles {
  return onlyPaths(files, (path) => !path.startsWith("parcels/"));
}

async function readObserved({ store }: RevertPorts, now: DesiredFiles): Promise<ObservedState> {
  const { observed, live } = await store(readDraft(now).fleet?.value.observedBranch ?? "observed").read();
  return readObservedState(observed, live);
}

async function complete(
  ports: RevertPorts,
  now: DesiredFiles,
  prepared: PreparedRevert | RevertRefusal,
): Promise<PlannedRevert | CommandResult> {
  if ("code" in prepared) return refused(prepared, prepared.code === UNKNOWN_REVERT ? EXIT.usage : EXIT.failed);

  const known = await readObserved(ports, now).catch((error: unknown) => {
    if (!(error instanceof ExpectedError)) throw error;
    return null;
  });

  // A commit can be reverted while the remote is down.
  if (known === null) {
    return { ...prepared, removed: [], staying: [], remarks: describeEditedHeirs(prepared), now };
  }

  try {
    const guarded = await guardRevert(ports, now, prepared, await historyOf(ports, now, known));
    const whole = { ...guarded, ...findUndoneAdditions(now, guarded.writes, known), now };
    const held = prepared.rollbacks?.map(({ unit }) => unit) ?? [];
    const holds = await describeHoldsAfter(ports, whole, held, known);
    const data = await describeReturnsBelowData(ports, whole, known);
    return { ...whole, remarks: [...data, ...describeEditedHeirs(guarded), ...describeGuard(guarded), ...holds] };
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return refused(error, EXIT.failed);
  }
}
