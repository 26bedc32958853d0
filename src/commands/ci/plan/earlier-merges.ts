import { ExpectedError } from "../../../kit/expected-error.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import type { EarlierChange, EarlierChanges } from "../../../render/plan/overview/other-changes.ts";
import type { Ports } from "../../ports.ts";
import { findIncludedChanges } from "../status/earlier-changes.ts";
import { MergeHistory } from "../status/merge-history.ts";
import type { PlanSubject } from "./pull-request-subject.ts";

/**
 * Finds the merges behind the units that a pull request does not touch, or would release with it. If git or GitHub
 * cannot tell, the comment speaks of an earlier change without naming it.
 */
export async function findEarlierMerges(
  { repository, history, forge }: Pick<Ports, "repository" | "history" | "forge">,
  { base, merge, into }: PlanSubject,
  { units }: PlanDocument,
): Promise<EarlierChanges> {
  const found = new Map<string, readonly EarlierChange[]>();
  if (forge === null || base === null || into === null) return found;
  const merges = new MergeHistory({ repository, history, forge }, { branch: into, commit: base });
  try {
    // A repair of drift belongs to no merge.
    const unrelated = units.filter((unit) => unit.unrelated && unit.next.because !== "heal").map(({ unit }) => unit);
    for (const [unit, change] of await merges.replacements(unrelated)) found.set(unit, [change]);
    const state = units.some(({ carries }) => carries !== undefined) ? await merges.stateAt(merge) : null;
    for (const { unit, carries } of units)
      if (carries !== undefined && state !== null)
        found.set(unit, await findIncludedChanges(merges, { unit, nodes: carries.nodes, state, before: base }));
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
  }
  return found;
}
