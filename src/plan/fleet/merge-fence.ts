import { generationBumpCommand, readGenerationFromFile, STALE_GENERATION } from "../../desired/generation-fence.ts";
import { withLead } from "../../model/combine-advice.ts";
import type { Hint, NextStep } from "../../model/next-step.ts";
import type { ReconciledRevision } from "../../model/observed/node-record.ts";
import { FLEET_STATE_FILE } from "../../model/observed/observed-layout.ts";
import { UPDATE_HINT } from "../../model/observed/stored-format.ts";
import { damageHint } from "../../observed/damage.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Lineage } from "../../ports/repository.ts";

/** The reason why a merge is refused before any node is contacted (exit code 2). */
export interface MergeRefusal {
  /**
   * `not-descending` means that main was rewritten, and `shallow-clone` that git cannot tell. `record-damaged` means
   * that the last reconciled state is unreadable, and `record-newer` that a newer rollcall wrote it.
   */
  readonly code: typeof STALE_GENERATION | "not-descending" | "shallow-clone" | "record-damaged" | "record-newer";
  readonly message: string;
  /** A one-line instruction that fixes the problem. */
  readonly hint: Hint;
}

/** Returns a refusal if a newer rollcall wrote any part of observed state. */
export function newerStateRefusal({ damaged }: Pick<ObservedState, "damaged">, branch: string): MergeRefusal | null {
  const newer = damaged.find((file) => file.newer === true);
  if (newer === undefined) return null;
  return { code: "record-newer", message: `${newer.path} on ${branch}: ${newer.message}`, hint: UPDATE_HINT };
}

/**
 * Returns a refusal if the last reconciled state is unreadable, so that a stale merge cannot be detected, or if a newer
 * rollcall wrote observed state, which this build would overwrite.
 */
export function damagedStateRefusal({ damaged }: Pick<ObservedState, "damaged">, branch: string): MergeRefusal | null {
  const newer = newerStateRefusal({ damaged }, branch);
  if (newer !== null) return newer;
  const damage = damaged.find(({ path }) => path === FLEET_STATE_FILE);
  if (damage === undefined) return null;
  return {
    code: "record-damaged",
    message: `${FLEET_STATE_FILE} on ${branch}, the record of the last run, cannot be read: ${damage.message}`,
    hint: damageHint(FLEET_STATE_FILE, branch),
  };
}

/** How the commit to apply relates to the last reconciled one, if either has derived counters. */
export interface DerivedEnds {
  readonly lastGeneration: number;
  readonly isChanged: boolean;
}

/**
 * Refuses a commit that does not descend from the last reconciled one or has a stale generation. `head` is the commit
 * to apply, and `recorded` the last one started, if any. Reapplying the same content, as scheduled runs do, is allowed.
 */
export function staleMergeRefusal(
  lineage: Lineage,
  head: { readonly generation: number; readonly commit: string },
  recorded: Pick<ReconciledRevision, "commit"> | null,
  derived: DerivedEnds | null = null,
): MergeRefusal | null {
  if (lineage.shallow)
    return {
      code: "shallow-clone",
      message: `this clone lacks the history between ${short(head.commit)} and the last reconciled commit`,
      hint: "Run: git fetch --unshallow   (in a workflow: fetch-depth: 0)",
    };

  if (recorded !== null && !lineage.descends)
    return {
      code: "not-descending",
      message: `${short(head.commit)} does not descend from ${short(recorded.commit)}, the last reconciled commit`,
      hint: withLead("check what main should be; if its history was rewritten on purpose: ", [REWRITTEN]),
    };
  if (derived !== null) return derivedStaleness(derived, head.generation);
  if (recorded !== null && lineage.same) return null;
  return staleness(lineage, head);
}

/** A derived generation is too low only after a return to written counters or a change of the first-parent line. */
function derivedStaleness({ lastGeneration, isChanged }: DerivedEnds, generation: number): MergeRefusal | null {
  if (generation > lastGeneration || (generation === lastGeneration && !isChanged)) return null;
  return {
    code: STALE_GENERATION,
    message: `generation ${generation} is not above ${lastGeneration}, the last reconciled generation`,
    hint: [{ do: "bump", command: generationBumpCommand(generation, lastGeneration) }],
  };
}

/**
 * The override command. It names no commit, because anyone who can write observed state could plant an unreviewed one.
 */
const REWRITTEN: NextStep = { do: "reconcile", override: "main-rewritten" };

function staleness({ newest, recordedFleetFile }: Lineage, head: { readonly generation: number }): MergeRefusal | null {
  const last = readGenerationFromFile(recordedFleetFile)?.generation ?? 0;
  const before = readGenerationFromFile(newest?.parentFleetFile)?.generation ?? 0;
  // The newest change has the same generation as head, unless its fleet.yaml was unreadable.
  const after = readGenerationFromFile(newest?.fleetFile)?.generation ?? head.generation;

  const above = Math.max(before, last);
  const stale = (message: string): MergeRefusal => ({
    code: STALE_GENERATION,
    message,
    hint: [{ do: "bump", command: generationBumpCommand(head.generation, above) }],
  });
  if (newest !== null && after < before)
    return stale(`${short(newest.commit)} lowered the generation: ${before} before, ${after} after`);

  if (head.generation <= last)
    return stale(`generation ${head.generation} is not above ${last}, the last reconciled generation`);
  return null;
}

/**
 * Returns whether the generation equals the last reconciled one without having been lowered, as when two branches chose
 * the same number.
 */
export function sharesGeneration({ newest, recordedFleetFile }: Lineage, generation: number): boolean {
  const before = readGenerationFromFile(newest?.parentFleetFile)?.generation ?? 0;
  return generation === readGenerationFromFile(recordedFleetFile)?.generation && generation >= before;
}

function short(commit: string): string {
  return commit.slice(0, 12);
}
