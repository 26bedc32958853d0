import { plural } from "../../../kit/text.ts";
import type { EffectiveBranchProtection, OwnRuleset } from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { RequiredCheck } from "../../../ports/repository-admin.ts";
import { defaultBranchFindings, RULES_SETTINGS_PATH } from "../doctor/repo-findings.ts";
import { requiredApprovals, reviewFindings } from "../doctor/review-findings.ts";
import { isForeignWorkflow } from "../workflows/templates/stamp.ts";
import { refuseSetup, requireReadable, type SettingPorts, type SetupStep } from "./setup-step.ts";

const BRANCH_FINDINGS = ["required-check", "pull-request-required", "stale-approvals", "no-force-push"];
const APPROVALS_RULESET = "approvals";
const MAIN_RULESET = "default branch";

interface BranchRequest {
  readonly branch: string;
  readonly check: RequiredCheck;
  /** Null keeps the number that the branch requires. A branch without such a rule then needs one approval. */
  readonly approvals: number | null;
  /** The id of a GitHub App that shall merge without them. */
  readonly app: number | undefined;
}

/** Returns the steps that protect the default branch, or complete its protection. */
export async function defaultBranchSteps(
  ports: SettingPorts,
  own: readonly OwnRuleset[],
  request: BranchRequest,
): Promise<readonly SetupStep[]> {
  const { forge } = ports;
  const { branch } = request;
  const guard = await forge.guard(branch);
  const hasNumber = requireReadable(guard.rules).pullRequest || requiredApprovals(guard) > 0;
  const required = request.approvals ?? (hasNumber ? requiredApprovals(guard) : 1);

  // An App bypasses a whole ruleset, so the approvals then have their own, and no other one requires any.
  const separate = own.find(({ name }) => name === APPROVALS_RULESET);
  const hasApp = request.app !== undefined || (separate?.apps.length ?? 0) > 0;
  const approvals = hasApp ? 0 : required;
  const isRenumbered = request.approvals !== null || request.app !== undefined;
  const differing = isRenumbered ? await rulesetsToRenumber(forge, own, branch, approvals) : [];
  const outdated = differing.filter((ruleset) => !hasApp || ruleset !== separate);

  return [
    ...(hasApp ? releaseAppSteps(forge, separate, request, required) : []),
    ...(await protectionSteps(ports, guard, request, { approvals, outdated, hasApp })),
  ];
}

function releaseAppSteps(
  forge: Forge,
  ruleset: OwnRuleset | undefined,
  { branch, app }: BranchRequest,
  approvals: number,
): readonly SetupStep[] {
  const isNewApp = app !== undefined && !ruleset?.apps.includes(app);
  if (!isNewApp && ruleset?.isActive && ruleset.approvals === approvals) return [];

  const apps = [...(ruleset?.apps ?? []), ...(isNewApp ? [app] : [])];
  return [
    {
      what: `require ${describeApprovals(approvals)} on ${branch}, except from the App ${apps.join(", ")}, in the ruleset "rollcall: ${APPROVALS_RULESET}"`,
      run: () => forge.saveRuleset({ name: APPROVALS_RULESET, branches: "default", approvals, app }),
      ...(isNewApp && {
        warning: `whoever has the key of the App ${app} can merge alone, and so has root on every node`,
      }),
    },
  ];
}

interface SharedApprovals {
  /** The approvals that nobody may bypass. */
  readonly approvals: number;
  /** The rulesets that require another number. */
  readonly outdated: readonly OwnRuleset[];
  readonly hasApp: boolean;
}

async function protectionSteps(
  { forge, mergedWorkflow }: SettingPorts,
  guard: EffectiveBranchProtection,
  request: BranchRequest,
  { approvals, outdated, hasApp }: SharedApprovals,
): Promise<readonly SetupStep[]> {
  const { branch, check } = request;
  const renumber = ({ name }: Pick<OwnRuleset, "name">): SetupStep => ({
    what: `require ${describeApprovals(approvals)} on ${branch}, in the ruleset "rollcall: ${name}"`,
    run: () => forge.saveRuleset({ name, branches: "default", approvals }),
  });
  if (defaultBranchFindings(guard).every(({ code, level }) => level === "fine" || !BRANCH_FINDINGS.includes(code))) {
    const open = reviewFindings(guard).flatMap(({ code, level }) => (level === "problem" ? code : []));
    const isLax = open.includes("last-push-approval") || open.includes("code-owner-review");
    const needsRuleset = !hasApp && outdated.length === 0 && (isLax || approvals > requiredApprovals(guard));
    return [
      ...(open.includes("check-source") && check.app !== null ? [bindCheckStep(forge, request)] : []),
      ...(needsRuleset ? [{ name: APPROVALS_RULESET }] : outdated).map(renumber),
    ];
  }

  if (isForeignWorkflow(await mergedWorkflow("pull-request.yml")))
    refuseSetup(
      `${branch} has no workflow for the required check`,
      `run ${formatCommand("workflows", "--write")}, then commit and push`,
    );

  const restricts = ["deletion", "force-push"] as const;
  return [
    {
      what: `protect ${branch}: pull requests with ${plural(approvals, "approval")} of the latest push and the check ${check.name}, no force push, no deletion`,
      run: () => forge.saveRuleset({ name: MAIN_RULESET, branches: "default", restricts, check, approvals }),
      ...(request.approvals === null &&
        approvals > 0 && {
          warning: "nobody can approve their own pull request; if you work alone, add --approvals 0",
        }),
    },
    ...outdated.filter(({ name }) => name !== MAIN_RULESET).map(renumber),
  ];
}

/** Returns rollcall's rulesets that require another number. It refuses if someone else's rule would still require more. */
async function rulesetsToRenumber(
  forge: Forge,
  own: readonly OwnRuleset[],
  branch: string,
  approvals: number,
): Promise<readonly OwnRuleset[]> {
  const ids = own.map(({ id }) => id);
  const others = await forge.guard(branch, ids);
  requireReadable(others.rules);

  const required = Math.max(requiredApprovals(others), Number(needsSecondPerson(others)));
  if (required > approvals)
    refuseSetup(
      `a rule that rollcall did not create requires ${plural(required, "approval")} on ${branch}`,
      `change it under ${RULES_SETTINGS_PATH} → ${branch} → Require a pull request before merging`,
    );
  return own.filter((ruleset) => ruleset.isActive && ruleset.approvals !== null && ruleset.approvals !== approvals);
}

function needsSecondPerson({ protection, rules }: EffectiveBranchProtection): boolean {
  return [protection, rules].some((answer) => answer.kind === "ok" && answer.value?.lastPushApproval);
}

function describeApprovals(approvals: number): string {
  if (approvals === 0) return "no approval";
  return `${plural(approvals, "approval")}, by code owners and by someone other than the author of the latest push,`;
}

function bindCheckStep(forge: Forge, { branch, check }: BranchRequest): SetupStep {
  return {
    what: `accept the check ${check.name} on ${branch} only from GitHub Actions`,
    run: () => forge.saveRuleset({ name: "source of the check", branches: "default", check }),
  };
}
