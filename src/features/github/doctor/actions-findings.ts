import { namePattern } from "../../../kit/name-pattern.ts";
import type { ExecutionPolicy, ExecutionRules, ForgeAnswer } from "../../../model/github/forge.ts";
import type { RepoFinding } from "./repo-finding.ts";
import { evaluateForgeCondition, ruleFinding } from "./repo-findings.ts";

/** One of rollcall's workflows, and the events on which it runs. */
export interface WorkflowTriggers {
  readonly file: string;
  readonly events: readonly string[];
}

const POLICY_RULE = {
  code: "execution-policy",
  about: "no execution policy stops rollcall's workflows",
  change:
    "Settings → Actions → Policies, of the repository or its owner → allow these events, and the actor github-actions[bot]",
};

/** Commands in comments start these workflows with a job's token. */
const STARTED_BY_JOBS = ["reconcile.yml", "audit.yml"];

/** Checks the policies that limit which events and actors may start a workflow. */
export function policyFindings(
  policies: ForgeAnswer<readonly ExecutionPolicy[]>,
  workflows: readonly WorkflowTriggers[],
): readonly RepoFinding[] {
  const findings = policies.kind === "ok" ? policies.value.flatMap((policy) => findingsOf(policy, workflows)) : [];
  if (findings.length > 0) return findings;
  const isRead = evaluateForgeCondition(policies, () => true);
  return [ruleFinding(POLICY_RULE, isRead, "")];
}

function findingsOf(
  { name, source, rules }: ExecutionPolicy,
  workflows: readonly WorkflowTriggers[],
): readonly RepoFinding[] {
  const finding = (words: string, advice: boolean): RepoFinding =>
    ruleFinding({ ...POLICY_RULE, advice }, false, `the policy "${name}" of ${source} ${words}`);
  if (rules === null) return [finding("cannot be read with this token", true)];

  const covered = workflows.filter(({ file }) => covers(rules, `.github/workflows/${file}`));
  const refused = covered.flatMap(({ file, events }) =>
    events.flatMap((event) => (rules.events?.includes(event) === false ? `${event} for ${file}` : [])),
  );
  const stopsComments = rules.admitsJobs !== true && covered.some(({ file }) => STARTED_BY_JOBS.includes(file));

  const isUnsure = rules.admitsJobs === null;
  const words = `${isUnsure ? "may" : "does"} not admit github-actions[bot], as which commands in comments start runs`;
  return [
    ...(refused.length > 0 ? [finding(`refuses ${refused.join(", ")}`, false)] : []),
    ...(stopsComments ? [finding(words, isUnsure)] : []),
  ];
}

function covers({ include, exclude }: ExecutionRules, path: string): boolean {
  const matches = (pattern: string): boolean => namePattern(pattern)(path);
  return include.some(matches) && !exclude.some(matches);
}

const MIN_RETENTION_DAYS = 30;

/** Recommends keeping check runs, because they store the reviewed plans. Older servers have no such setting, and keep them. */
export function retentionFindings(days: ForgeAnswer<number>): readonly RepoFinding[] {
  if (days.kind === "failed") return [];
  const rule = {
    code: "check-retention",
    about: `reviewed plans are kept for ${MIN_RETENTION_DAYS} days or more`,
    change: "Settings → Actions → General → increase the retention of checks, artifacts and logs",
    advice: true,
  };
  const found = `they expire after ${days.value} days; an older pull request needs a new plan before its merge`;
  return [ruleFinding(rule, days.value >= MIN_RETENTION_DAYS, found)];
}
