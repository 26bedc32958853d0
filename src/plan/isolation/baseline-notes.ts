import { sha256Hex } from "../../kit/digest.ts";
import type { Baseline } from "../../model/node/baseline.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel } from "../../units/unit-predicates.ts";
import { changeNote } from "../drift/stored-attempts.ts";
import { type FaultyResource, withoutLostResources } from "./lost-resources.ts";

// The notes of a baseline are words of the form KIND:HASH.
//
//     change       identifies the change, which is the same for each attempt at it
//     run, boot    the run that wrote the notes, and the node's boot at that time
//     tolerated    a fault that the node had before the change
//     orphaned     a fault that a killed attempt at another version has left, and that this visit repairs

/** Notes that the change takes access away, which a later attempt can no longer see. */
export const REVOKES_ACCESS = "revokes:access";

export interface BaselineAttempt {
  readonly digest: string;
  /** The result of the unit's previous visit to the node. */
  readonly earlier: Marker | undefined;
  readonly runId: string;
  readonly bootId: string | null;
  readonly startedAt: Date;
  /** Whether the visit answers for what a boot loses. Otherwise another boot means that the power has failed. */
  readonly answersForBoot: boolean;
  readonly revokes: boolean;
  /** The faults of roles that were verified after the previous visit, which therefore cannot have caused them. */
  readonly unrelated?: readonly string[];
}

type Notes = Pick<Baseline, "id" | "notes">;

/** Parcels and actions come and go, so each kind shares one name, and their files do not accumulate on a node. */
export function baselineName(unit: Unit): string {
  if (unit.kind === "action") return unit.action;
  return isParcel(unit) ? "parcel" : unit.id;
}

/** Decides which of the faults that a node has now are not the doing of this change, or of an earlier attempt at it. */
export function planBaseline(found: readonly FaultyResource[], stored: Notes | null, attempt: BaselineAttempt): Notes {
  const { digest, earlier, runId, bootId, startedAt, unrelated = [] } = attempt;
  const change = changeNote(digest, earlier);
  const isRetry = earlier?.digest === digest && earlier.result !== "converged" && stored?.notes.includes(change);
  const faults = withoutLostResources(found, attempt);
  const continued = isRetry && stored !== null && wasInterrupted(stored, attempt) ? stored : null;
  const tolerated = continued ? [...new Set([...faultsNotedAs("tolerated", continued), ...unrelated])] : faults;
  const orphaned = findOrphanedFaults(faults, stored, attempt);

  return {
    id: continued?.id ?? hashOf(`${runId} ${digest} ${startedAt.toISOString()}`),
    notes: [
      change,
      `run:${hashOf(runId)}`,
      `boot:${hashOf(bootId ?? "")}`,
      ...(attempt.revokes || (isRetry && stored?.notes.includes(REVOKES_ACCESS)) ? [REVOKES_ACCESS] : []),
      ...tolerated.map((fault) => `tolerated:${fault}`),
      ...orphaned.map((fault) => `orphaned:${fault}`),
    ],
  };
}

/** The change that replaces a killed one, such as its revert, is not blamed for what that one broke. */
function findOrphanedFaults(
  faults: readonly string[],
  stored: Notes | null,
  attempt: BaselineAttempt,
): readonly string[] {
  const { earlier, digest } = attempt;
  if (stored === null || !wasInterrupted(stored, attempt)) return [];
  if (!stored.notes.includes(changeNote(earlier?.digest ?? "", earlier))) return [];
  const tolerated = faultsNotedAs("tolerated", stored);
  const orphaned = faultsNotedAs("orphaned", stored);
  return faults.filter((fault) => orphaned.has(fault) || (earlier?.digest !== digest && !tolerated.has(fault)));
}

/** A run may have been killed before it reached the node. The notes then belong to an older visit, unless that was killed too. */
function wasInterrupted({ notes }: Notes, { earlier, bootId, answersForBoot }: BaselineAttempt): boolean {
  if (earlier?.result !== "begun" || !(answersForBoot || notes.includes(`boot:${hashOf(bootId ?? "")}`))) return false;
  return earlier.failures > 0 || notes.includes(`run:${hashOf(earlier.run_id)}`);
}

export function faultsNotedAs(kind: "tolerated" | "orphaned", baseline: Notes | null): ReadonlySet<string> {
  return new Set(baseline?.notes.flatMap((note) => (note.startsWith(`${kind}:`) ? note.slice(kind.length + 1) : [])));
}

function hashOf(text: string): string {
  return sha256Hex(text).slice(0, 12);
}
