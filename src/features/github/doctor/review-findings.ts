import type { EffectiveBranchProtection, MergeRules } from "../../../model/github/forge.ts";
import type { RepoFinding } from "./repo-finding.ts";
import {
  type ConditionResult,
  eitherCondition,
  evaluateForgeCondition,
  REQUIRED_CHECK,
  RULES_SETTINGS_PATH,
  ruleFinding,
} from "./repo-findings.ts";

/** Returns the highest number of approvals that any readable rule of the branch requires. */
export function requiredApprovals({ protection, rules }: EffectiveBranchProtection): number {
  const counts = [protection, rules].map((answer) => (answer.kind === "ok" ? (answer.value?.reviews ?? 0) : 0));
  return Math.max(...counts);
}

/**
 * Finds ways around the required check and the required approvals. Each finding applies only where the branch requires these, because
 * other findings report their absence, and someone who works alone needs no approval.
 */
export function reviewFindings(guard: EffectiveBranchProtection): readonly RepoFinding[] {
  const { branch, protection, rules } = guard;
  const holds = (test: (rules: MergeRules) => boolean): ConditionResult =>
    eitherCondition(
      evaluateForgeCondition(protection, (value) => value !== null && test(value)),
      evaluateForgeCondition(rules, test),
    );

  const pullRequests = `${RULES_SETTINGS_PATH} → ${branch} → Require a pull request before merging`;
  const checkSource = ruleFinding(
    {
      code: "check-source",
      about: `only GitHub Actions can report the check ${REQUIRED_CHECK}`,
      change: `${RULES_SETTINGS_PATH} → ${branch} → Require status checks to pass → ${REQUIRED_CHECK} → select GitHub Actions as its source`,
    },
    holds(({ boundChecks }) => boundChecks.includes(REQUIRED_CHECK)),
    "anyone with write permission can post a passing status with that name",
  );

  const lastPush = ruleFinding(
    {
      code: "last-push-approval",
      about: "nobody can approve their own push",
      change: `${pullRequests} → Require approval of the most recent reviewable push`,
    },
    holds(({ lastPushApproval }) => lastPushApproval),
    "a writer can push to a colleague's pull request and approve that push",
  );

  const codeOwners = ruleFinding(
    {
      code: "code-owner-review",
      about: "code owners must approve changes to their files",
      change: `${pullRequests} → Require review from Code Owners`,
    },
    holds(({ codeOwnerReview }) => codeOwnerReview),
    "a code owner for .github/ is only asked, and any writer's approval is enough",
  );

  return [
    ...(holds(({ checks }) => checks.includes(REQUIRED_CHECK)) === true ? [checkSource] : []),
    ...(requiredApprovals(guard) > 0 ? [lastPush, codeOwners] : []),
  ];
}
