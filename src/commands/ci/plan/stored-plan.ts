import type { ForgeAnswer } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import { type PlanMark, planMarkLines, readPlanMark } from "../../../render/plan/plan-mark.ts";

const CHECK = "rollcall plan";

const WORDS =
  "What this plan was made from. The merge run compares what it would do with it, and stops when it would do more.";

/** A plan that was posted, and since when people could see it (RFC 3339). */
export interface StoredPlan {
  readonly mark: PlanMark;
  readonly at: string;
}

/**
 * What people were shown of a commit, newest first. It is kept in a check run on that commit, which only the app that made it
 * can change: a comment can be edited by everybody with write permission (DESIGN §6).
 */
export async function storedPlans(
  forge: Pick<Forge, "findChecks">,
  head: string,
): Promise<ForgeAnswer<readonly StoredPlan[]>> {
  const found = await forge.findChecks(head, CHECK);
  if (found.kind === "failed") return found;
  const plans = found.value.flatMap(({ text, completedAt: at }) => {
    const mark = readPlanMark(text);
    return mark?.head === head ? [{ mark, at }] : [];
  });
  return { kind: "ok", value: plans };
}

/** Once for each plan. */
export async function storePlan(forge: Forge, mark: PlanMark): Promise<ForgeAnswer<null>> {
  const known = await storedPlans(forge, mark.head);
  if (known.kind === "ok" && known.value[0]?.mark.digest === mark.digest) return { kind: "ok", value: null };
  const text = [...planMarkLines(mark), WORDS].join("\n");
  return forge.createCheck({ commit: mark.head, name: CHECK, title: "Kept for the merge", text });
}
