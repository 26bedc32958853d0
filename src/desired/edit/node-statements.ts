import { unitId } from "../../model/unit.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { DesiredState } from "../desired-state.ts";
import { readDraft } from "../draft.ts";
import { manifestPathOfUnit, nodeFile, unitOfFile } from "../layout.ts";
import { loadDesired } from "../load-desired.ts";
import type { ProblemText } from "../problem-at.ts";
import { didYouMean } from "../schema/nearest.ts";
import type { EditRequest } from "./guarded-edit.ts";
import type { NodeChange } from "./node-change.ts";
import { refuseEdit, setNode } from "./node-edits.ts";

type Edit = (files: DesiredFiles) => EditRequest;

/** The author and time (RFC 3339, UTC) of an operator's statement. The caller supplies both, so edits stay pure. */
export interface Authorship {
  readonly by: string;
  readonly at: string;
}

/**
 * An operator's statement that a node declines a unit, or that the unit is already applied there. A new statement
 * replaces the previous statement of its kind.
 */
export type ClaimOrDecline =
  | ({ readonly kind: "decline"; readonly unit: string; readonly reason: string } & Authorship)
  | ({ readonly kind: "claim"; readonly unit: string; readonly digest: string; readonly note: string } & Authorship);

const LISTS = { decline: "declines", claim: "claims" } as const;

export function addClaimOrDecline(name: string, { kind, ...record }: ClaimOrDecline): Edit {
  return (files) => {
    const problem = files.read(nodeFile(name)) === undefined ? null : unknownUnit(record.unit, name, files);
    if (problem !== null) return refuseEdit(nodeFile(name), problem);
    return setNode(name, [{ do: "put-record", key: LISTS[kind], record }])(files);
  };
}

/**
 * Returns an edit that claims a unit is applied on a node. The claim names the current digest, so it does not cover
 * later versions.
 */
export function claimUnit(
  name: string,
  claim: { readonly unit: string; readonly note: string } & Authorship,
  /** Returns the digest of a declared unit, or undefined if the unit is unknown or a draft. */
  digestOf: (unit: string, state: DesiredState) => string | undefined,
  /** The files on the main branch. Defaults to the files being edited. */
  merged?: DesiredFiles,
): Edit {
  return (files) => {
    const { unit, ...statement } = claim;
    const { state } = loadDesired(merged ?? files);
    const digest = state === null ? undefined : digestOf(unit, state);
    if (digest !== undefined)
      return addClaimOrDecline(name, { kind: "claim", unit, digest: digest.slice(0, 12), ...statement })(files);

    const problem = unknownUnit(unit, name, files) ?? {
      code: "unit-not-merged",
      message: `main does not declare ${unit} yet, so there is nothing to claim`,
      hint: "Merge it first.",
    };
    return refuseEdit(nodeFile(name), problem);
  };
}

/** Returns an edit that removes a claim or a decline, even if the unit is no longer declared. */
export function withdrawStatement(name: string, kind: ClaimOrDecline["kind"], unit: string): Edit {
  return (files) => {
    const node = readDraft(files).nodes.find(({ stem }) => stem === name);
    const statement = node?.value[LISTS[kind]].some((exception) => exception.unit === unit) ?? false;
    const problem = node === undefined || statement ? null : unknownUnit(unit, name, files);
    if (problem !== null) return refuseEdit(nodeFile(name), problem);
    return setNode(name, [{ do: "remove-record", key: LISTS[kind], unit }])(files);
  };
}

/**
 * Returns the edit for `node down`, which marks a node as unreachable. `recheck` is the test for whether it is back.
 */
export function markNodeDown(
  name: string,
  verdict: { readonly reason: string; readonly recheck: string } & Authorship,
): Edit {
  const { reason, recheck, by, at } = verdict;
  return setNode(name, mapOf("down", { reason, recheck, by, since: at }));
}

export function markNodeUp(name: string): Edit {
  return setNode(name, [{ do: "remove", key: "down" }]);
}

/**
 * Returns the edit for `node adopt`, which takes a node over from another fleet. Repeating it updates the timestamp.
 */
export function adoptNode(name: string, { reason, by, at }: { readonly reason: string } & Authorship): Edit {
  return setNode(name, mapOf("adopt", { reason, by, at }));
}

export function forgetAdoption(name: string): Edit {
  return setNode(name, [{ do: "remove", key: "adopt" }]);
}

function mapOf(key: string, entries: Readonly<Record<string, string>>): readonly NodeChange[] {
  return Object.entries(entries).map(([entry, value]) => ({ do: "set-entry", key, entry, value }));
}

function unknownUnit(unit: string, name: string, files: DesiredFiles): ProblemText | null {
  const units = unitsOf(files);
  if (units.includes(unit)) return null;
  const list = units.length === 0 ? "none yet" : units.slice(0, 12).join(", ");
  const hint = didYouMean(unit, units, `Units here: ${list}.`);
  return { code: "unknown-unit", message: `there is no unit ${unit} for ${name} to decline or claim`, hint };
}

function unitsOf(files: DesiredFiles): readonly string[] {
  const agents = readDraft(files).nodes.flatMap(({ value }) => value.agents.map(({ name }) => unitId("agent", name)));
  const declared = files.paths.flatMap((path) => {
    const unit = unitOfFile(path);
    return unit !== null && manifestPathOfUnit(unit) === path ? [unit] : [];
  });
  return [...declared, ...new Set(agents)];
}
