import type { EffectiveBranchProtection, MergeMethod } from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { RepoFinding } from "./repo-finding.ts";
import { RULES_SETTINGS_PATH, ruleFinding } from "./repo-findings.ts";
import { requiredApprovals } from "./review-findings.ts";

/**
 * Says whether `release --merge` could merge. It is only advice, because a team may want to review each release.
 * `methods` are those that the repository allows, or null if the token cannot read them.
 */
export async function releaseFinding(
  forge: Pick<Forge, "guard" | "ownRulesets">,
  main: EffectiveBranchProtection,
  methods: readonly MergeMethod[] | null,
): Promise<RepoFinding> {
  const own = await forge.ownRulesets();
  const bypassed = own.kind === "ok" ? own.value.filter(({ isActive, apps }) => isActive && apps.length > 0) : [];
  const guard =
    bypassed.length === 0
      ? main
      : await forge.guard(
          main.branch,
          bypassed.map(({ id }) => id),
        );

  const isUnread = [guard.protection, guard.rules].some((answer) => answer.kind === "failed" && !answer.isPlanLimit);
  const obstacles = listObstacles(guard, methods);
  if (obstacles.length === 0 && (isUnread || methods === null))
    obstacles.push({ found: "not all of its conditions can be read", change: "use an administrator's token" });

  const apps = bypassed.flatMap((ruleset) => ruleset.apps);
  return ruleFinding(
    {
      code: "release-merge",
      about: "a release from CI can merge its pull request",
      change: obstacles.map(({ change }) => change).join("; "),
      advice: true,
    },
    obstacles.length === 0,
    obstacles.map(({ found }) => found).join("; "),
    apps.length === 0 ? "ok" : `with a token of the App ${apps.join(" or ")}`,
  );
}

function listObstacles(
  guard: EffectiveBranchProtection,
  methods: readonly MergeMethod[] | null,
): Pick<RepoFinding, "found" | "change">[] {
  const { branch } = guard;
  const classic = guard.protection.kind === "ok" ? guard.protection.value : null;
  const rulesets = guard.rules.kind === "ok" ? guard.rules.value : null;
  const all = [classic, rulesets].filter((rules) => rules !== null);
  const isAllowed = (method: MergeMethod): boolean =>
    (methods?.includes(method) ?? true) && all.every(({ mergeMethods }) => mergeMethods.includes(method));

  const bypass = `${RULES_SETTINGS_PATH} → ${branch} → let the release's App bypass`;
  const candidates = [
    {
      applies: requiredApprovals(guard) > 0 || all.some(({ lastPushApproval }) => lastPushApproval),
      found: `${branch} requires an approval, which the token's owner cannot give`,
      change: `to release without a review, use a GitHub App; see ${formatCommand("manual", "releases")}`,
    },
    {
      applies: all.some(({ signatures }) => signatures),
      found: `${branch} requires signed commits`,
      change: `${bypass} Require signed commits`,
    },
    { applies: rulesets?.mergeQueue, found: `${branch} has a merge queue`, change: `${bypass} Require merge queue` },
    { applies: rulesets?.noUpdate, found: `${branch} restricts updates`, change: `${bypass} Restrict updates` },
    {
      applies: !isAllowed("squash") && !isAllowed("merge"),
      found: "neither squashes nor merge commits are allowed",
      change: `allow squash merging under Settings → General → Pull Requests, and in the rules of ${branch}`,
    },
  ];
  return candidates.filter(({ applies }) => applies);
}
