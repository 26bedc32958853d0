import type { Merge, MergeHistory } from "../../../engine/releases/merge-history.ts";
import type { RoleChange } from "../../../model/observed/rollback-events.ts";
import type { RoleRollback } from "../../../plan/rollback/role-rollback.ts";
import type { RollbackHoldView } from "./hold-paragraphs.ts";

export function undoesMerge({ span }: RoleRollback, { number, after }: Merge & { readonly number: number }): boolean {
  return span.changes.some(({ commit, pull_request }) => pull_request === number || commit === after);
}

/** Describes a hold for the status of a merge, with all changes of the role that main has and the nodes lack. */
export async function describeRollbackHold(merges: MergeHistory, rollback: RoleRollback): Promise<RollbackHoldView> {
  const { unit, span, request } = rollback;
  const waiting: RoleChange[] = [];
  for await (const { id, firstParent } of merges.commits({ until: span.target, units: [unit] })) {
    const merge = { before: firstParent, after: id };
    if (!(await merges.unitsOf(merge)).includes(unit) || (await merges.onlyAddsNodes(unit, merge))) continue;
    waiting.unshift({ commit: id, pull_request: (await merges.changeOf(id)).pullRequest });
  }
  return { unit, changes: span.changes, reason: request.reason, waiting };
}
