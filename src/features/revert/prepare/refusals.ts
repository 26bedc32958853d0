import { findClosestName } from "../../../desired/schema/nearest.ts";
import { withLead } from "../../../model/combine-advice.ts";
import type { Hint } from "../../../model/next-step.ts";
import { withdrawStep } from "../../../model/next-step.ts";
import { unitId } from "../../../model/unit.ts";
import { redirectToRevert } from "../../../plan/record/return-advice.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { RevertConflict } from "../edit/revert-commit.ts";
import type { RevertAmbiguity } from "./ambiguity.ts";

export interface RevertRefusal {
  readonly code: string;
  readonly message: string;
  readonly hint: Hint;
}

export const UNKNOWN_REVERT = "unknown-revert";

export function refuseUnknownName(what: string, now: DesiredFiles): RevertRefusal {
  const roles = now.paths.flatMap((path) => /^host-roles\/([^/]+)\.yaml$/.exec(path)?.[1] ?? []);
  const near = findClosestName(
    what,
    roles.map((role) => unitId("role", role)),
  );
  const hint =
    near === undefined
      ? "specify a commit, or a role as role:<name>; fetch the commit first if this clone lacks it"
      : `did you mean ${near}?`;

  return {
    code: UNKNOWN_REVERT,
    message: `${what} is neither a commit in this clone nor a unit`,
    hint,
  };
}

export function refuseShallowClone(commit: string): RevertRefusal {
  return {
    code: "shallow-clone",
    message: `commit ${commit.slice(0, 12)} is not in this clone`,
    hint: "git fetch --unshallow, then run it again",
  };
}

export const NOTHING_TO_REVERT = "nothing-to-revert";

export function refuseEmptyCommit(commit: string): RevertRefusal {
  return {
    code: NOTHING_TO_REVERT,
    message: `commit ${commit.slice(0, 12)} changed nothing under roster/, host-roles/ or parcels/, and no file that a role references`,
    hint: withLead("a merge is compared with its first parent; a role needs no commit: ", [
      redirectToRevert("role:NAME"),
    ]),
  };
}

export function refuseConflicts(conflicts: readonly RevertConflict[]): RevertRefusal {
  return {
    code: "revert-conflict",
    message: conflicts.map(({ path, why }) => `${path}: ${why}`).join("; "),
    hint: "nothing was written; revert the later changes first, or edit these files yourself",
  };
}

export const NO_HISTORY: RevertRefusal = {
  code: "no-history",
  message: "this directory has no git history, so there is nothing to revert to",
  hint: "run it in a clone of the fleet repository",
};

/** Refuses to revert a parcel. It has already run, so it can only be withdrawn from the remaining nodes. */
export function refuseParcel(parcel: string): RevertRefusal {
  const message = "a parcel happens once, so there is no earlier state to return to";
  return { code: "not-a-state", message, hint: [withdrawStep(unitId("parcel", parcel))] };
}

export function refuseAmbiguity({ why, commits }: RevertAmbiguity): RevertRefusal {
  const ids = commits.map((commit) => commit.slice(0, 12));
  return {
    code: "revert-ambiguous",
    message: `${why}; see ${ids.join(" and ")}`,
    hint: ids.map((id, index) => ({
      ...redirectToRevert(id),
      ...(index === 0 && { before: "nothing was written; name each commit to undo, newest first: " }),
    })),
  };
}
