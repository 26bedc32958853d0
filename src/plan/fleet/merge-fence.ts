import { bumpCommand, generationIn, STALE_GENERATION } from "../../desired/generation-fence.ts";
import type { Reconciled } from "../../model/observed/node-record.ts";
import { FLEET_STATE_FILE } from "../../model/observed/observed-layout.ts";
import { UPDATE_HINT } from "../../model/observed/stored-format.ts";
import { damageHint } from "../../observed/damage.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Lineage } from "../../ports/repository.ts";

/** Why a merge is not carried out: before any node is touched, exit 2 (DESIGN §3.1). */
export interface MergeRefusal {
  /**
   * `not-descending`: main has been rewritten. `shallow-clone`: git cannot tell. `record-damaged`: what was last reconciled
   * cannot be read. `record-newer`: a newer rollcall keeps the record.
   */
  readonly code: typeof STALE_GENERATION | "not-descending" | "shallow-clone" | "record-damaged" | "record-newer";
  readonly message: string;
  /** The one line that mends it. */
  readonly hint: string;
}

/** Refuses observed state of which a newer rollcall wrote any part. */
export function newerStateRefusal({ damaged }: Pick<ObservedState, "damaged">, branch: string): MergeRefusal | null {
  const newer = damaged.find((file) => file.newer === true);
  if (newer === undefined) return null;
  return { code: "record-newer", message: `${newer.path} on ${branch}: ${newer.message}`, hint: UPDATE_HINT };
}

/**
 * Whether what was last reconciled cannot be read, so that nobody can tell whether a merge is stale (DESIGN §3.1); or a newer
 * rollcall keeps this record, whose proofs an older one would write over.
 */
export function fenceDamage({ damaged }: Pick<ObservedState, "damaged">, branch: string): MergeRefusal | null {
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

/**
 * DESIGN §3.1 "Merge". `head`: the commit that is to be carried out and the number that its fleet.yaml has. `recorded`: what
 * was last begun; null: nothing was yet. The same content once more, as a scheduled run has it, is no merge.
 */
export function mergeFence(
  lineage: Lineage,
  head: { readonly generation: number; readonly commit: string },
  recorded: Pick<Reconciled, "commit"> | null,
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
      hint: `check what main should be; if its history was rewritten on purpose: ${REWRITTEN}`,
    };
  if (recorded !== null && lineage.same) return null;
  return staleness(lineage, head);
}

/** Never the commit's id: who can write the record could name one that nobody reviewed. */
const REWRITTEN = 'rollcall reconcile --main-rewritten --reason "…"';

function staleness({ newest, recordedFleetFile }: Lineage, head: { readonly generation: number }): MergeRefusal | null {
  const last = generationIn(recordedFleetFile)?.generation ?? 0;
  const before = generationIn(newest?.parentFleetFile)?.generation ?? 0;
  // What its own file says there is what head's says, unless that file could not be read then.
  const after = generationIn(newest?.fleetFile)?.generation ?? head.generation;
  const above = Math.max(before, last);
  const stale = (message: string): MergeRefusal => ({
    code: STALE_GENERATION,
    message,
    hint: `Run: ${bumpCommand(head.generation, above)}`,
  });
  if (newest !== null && after < before)
    return stale(`${short(newest.commit)} lowered the generation: ${before} before, ${after} after`);
  if (head.generation <= last)
    return stale(`generation ${head.generation} is not above ${last}, the last reconciled generation`);
  return null;
}

/** Whether the generation equals the last reconciled one without having fallen to it, as after two branches chose the same number. */
export function sharesGeneration({ newest, recordedFleetFile }: Lineage, generation: number): boolean {
  const before = generationIn(newest?.parentFleetFile)?.generation ?? 0;
  return generation === generationIn(recordedFleetFile)?.generation && generation >= before;
}

function short(commit: string): string {
  return commit.slice(0, 12);
}
