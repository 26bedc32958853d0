import type { ForgeAnswer } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import { type PlanMark, planMarkLines, readPlanMark } from "../../plans/comment/plan-mark.ts";

const CHECK = "rollcall plan";

const WORDS =
  "What this plan was made from. The merge run compares what it would do with it, and stops when it would do more.";

/** A posted plan and the time when it became visible (RFC 3339). */
export interface StoredPlan {
  readonly mark: PlanMark;
  readonly at: string;
  /** The commit whose plan this one replaced in the comment, or null if it was the first. */
  readonly replaces: string | null;
}

/**
 * Returns the plans posted for a commit, newest first. They are stored in check runs, because anyone with write
 * permission can edit a comment.
 */
export async function storedPlans(
  forge: Pick<Forge, "findChecks">,
  head: string,
): Promise<ForgeAnswer<readonly StoredPlan[]>> {
  const found = await forge.findChecks(head, CHECK);
  if (found.kind === "failed") return found;
  const plans = found.value.flatMap(({ text, completedAt: at }) => {
    const mark = readPlanMark(text);
    const replaces = /^It replaced the plan of ([0-9a-f]{40,64})\.$/m.exec(text)?.[1] ?? null;
    return mark?.head === head ? [{ mark, at, replaces }] : [];
  });
  return { kind: "ok", value: plans };
}

/** Stores a plan's marker in a check run, unless it is already the newest one stored. */
export async function storePlan(
  forge: Forge,
  mark: PlanMark,
  replaces: string | null = null,
): Promise<ForgeAnswer<null>> {
  const known = await storedPlans(forge, mark.head);
  if (known.kind === "ok" && known.value[0]?.mark.digest === mark.digest) return { kind: "ok", value: null };
  const text = [
    ...planMarkLines(mark),
    WORDS,
    ...(replaces === null ? [] : [`It replaced the plan of ${replaces}.`]),
  ].join("\n");
  return forge.createCheck({ commit: mark.head, name: CHECK, title: "Kept for the merge", text });
}
