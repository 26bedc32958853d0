import type { ForgeFailureCode } from "../../../model/github/forge.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { PlanOffer } from "../comments/offered-plan.ts";
import { requiredApprovals } from "../doctor/review-findings.ts";
import type { Reviews } from "./reviews.ts";

/** Someone's permission for a run to exceed the reviewed plans. */
export interface Acceptance {
  readonly by: string;
  readonly reason: string;
  /** The only plan that it covers, or null if it covers any plan of the commit that the workflow was started on. */
  readonly plan: Omit<PlanOffer, "at"> | null;
}

/**
 * Builds the value of `accept_escalation` for one plan. It shares that input with plain reasons, so that it works with
 * workflows that an earlier release wrote.
 */
export function formatAcceptance({ commit, fingerprint }: PlanOffer, reason: string | null): string {
  return `commit=${commit} plan=${fingerprint} ${reason ?? ""}`.trim();
}

export function parseAcceptance(input: string | null, by: string): Acceptance | null {
  const text = (input ?? "").trim();
  const pinned = /^commit=(\S+) plan=(\S+)\s*(.*)$/s.exec(text);
  if (pinned === null) return text === "" ? null : { by, reason: text, plan: null };
  const [, commit = "", fingerprint = "", reason = ""] = pinned;
  return { by, reason: `${by} accepted the plan${reason === "" ? "" : `: ${reason}`}`, plan: { commit, fingerprint } };
}

/** GitHub answers this way where a repository cannot have rulesets. */
const NO_RULES: readonly ForgeFailureCode[] = ["forbidden", "not-found"];

/**
 * Returns why `by` may not accept a plan, or null if they may. Otherwise the author of the newest merge could approve
 * their own change, which the branch rules forbid.
 */
export async function findSelfApproval(
  forge: Pick<Forge, "guard"> | null,
  branch: string,
  newest: Pick<Reviews["pullRequests"][number], "number" | "author"> | undefined,
  by: string,
): Promise<string | null> {
  if (forge === null || newest === undefined || newest.author.toLowerCase() !== by.toLowerCase()) return null;
  const guard = await forge.guard(branch.replace(/^origin\//, ""));
  const own = `${by} is the author of #${newest.number}`;
  if (requiredApprovals(guard) > 0) return `${own}, and ${guard.branch} requires an approval by someone else`;
  const isUnknown = guard.rules.kind === "failed" && !NO_RULES.includes(guard.rules.code);
  return isUnknown ? `${own}, and GitHub did not say whether ${guard.branch} requires an approval` : null;
}
