import { ExpectedError, RefusedError } from "../../../kit/expected-error.ts";
import { plural } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { type CommandResult, EXIT, type Refusal } from "../../../output/result.ts";
import { listRepoFindings } from "../doctor/doctor-repo.ts";
import type { RepoFinding } from "../doctor/repo-finding.ts";
import type { BootstrapPorts, BootstrapStep } from "./bootstrap-ports.ts";
import { auditStep, hasAudit } from "./first-audit.ts";
import { authorizedKeyLine } from "./node-access.ts";
import { planBootstrap, warnOfRollouts } from "./plan-bootstrap.ts";
import { readTarget } from "./preconditions.ts";
import { type BootstrapReport, bootstrapJson, renderBootstrap } from "./render-bootstrap.ts";

export interface BootstrapOptions {
  readonly apply: boolean;
  readonly freePlan: boolean;
  readonly approvals?: number;
}

const UNKNOWN_PERMISSIONS =
  "GitHub does not list the permissions of this token; it needs write access to Actions, Administration, Contents, Environments, Secrets and Workflows";

/**
 * `github bootstrap` lists the steps from a local fleet to its first audit on GitHub, and runs them with `--apply`. It exits with 2 if
 * it refuses to begin, with 1 if it has stopped at a step, and with 4 if only some nodes lack the key.
 */
export async function runGitHubBootstrap(ports: BootstrapPorts, options: BootstrapOptions): Promise<CommandResult> {
  const target = await readTarget(ports, options.freePlan);
  const directory = await ports.openKeys(target.name);
  const plan = await planBootstrap(ports, target, directory, options.approvals ?? null);
  if ("exitCode" in plan) return plan;

  const findings: RepoFinding[] = [];
  const needsAudit = plan.steps.length > 0 || !(await hasAudit(ports, target));
  const audit = plan.access.hasNodes ? [auditStep(ports, target)] : [];
  const steps = [...plan.steps, ...(needsAudit ? [doctorStep(ports, findings), ...audit] : [])];
  const { done, stop } = options.apply ? await runSteps(ports, steps) : { done: 0, stop: null };

  const isFinished = options.apply && stop === null;
  const files = await directory.list();
  const { sshKey, access } = plan;
  const report: BootstrapReport = {
    repository: target.name,
    isApplied: options.apply,
    steps: steps.map(({ what }) => what),
    done,
    stop,
    hasStartedAudit: isFinished && needsAudit && access.hasNodes,
    keyFiles: files,
    publicKey: sshKey !== null && files.includes(sshKey.file) ? authorizedKeyLine(sshKey) : null,
    missed: sshKey === null ? [] : access.missed,
    findings: findings.filter(({ level }) => level === "problem" || level === "unknown"),
    warnings: [
      ...(target.scopes === null && !isFinished && steps.length > 0 ? [UNKNOWN_PERMISSIONS] : []),
      ...plan.warnings,
      ...(access.hasNodes ? [] : ["the fleet has no node yet, so no audit is started; it would fail"]),
      ...(options.apply ? steps.slice(0, done) : steps).flatMap(({ warning }) => warning ?? []),
      ...(isFinished ? await warnOfRollouts(ports) : []),
    ],
  };

  const exitCode = exitCodeOf(report);
  return {
    exitCode,
    document: bootstrapJson(report, exitCode === EXIT.ok),
    text: (paint) => renderBootstrap(report, paint),
  };
}

/** Stops at the first failure, because later steps rely on earlier ones. The report must still name the keys on disk. */
async function runSteps(
  { announce }: BootstrapPorts,
  steps: readonly BootstrapStep[],
): Promise<Pick<BootstrapReport, "done" | "stop">> {
  for (const [done, step] of steps.entries()) {
    announce(`step ${done + 1} of ${steps.length}: ${step.what}`);
    const stop = await step.run().catch(asRefusal);
    if (stop !== null) return { done, stop };
  }
  return { done: steps.length, stop: null };
}

function asRefusal(error: unknown): Refusal {
  if (error instanceof RefusedError) return error.refusal;
  if (error instanceof ExpectedError) return { code: error.code, message: error.message, hint: error.hint };
  throw error;
}

/** A setting that the token cannot read does not stop the audit. */
function doctorStep(ports: BootstrapPorts, findings: RepoFinding[]): BootstrapStep {
  async function run(): Promise<Refusal | null> {
    findings.push(...(await listRepoFindings(ports, await ports.forge.settings())));
    const problems = findings.filter(({ level }) => level === "problem");
    if (problems.length === 0) return null;
    return {
      code: "setup-incomplete",
      message: `the repository has ${plural(problems.length, "problem")}, so the audit was not started`,
      hint: "change what is marked problem above",
    };
  }
  return { what: `check the repository, as ${formatCommand("doctor", "--repo")} does`, run };
}

function exitCodeOf({ isApplied, stop, missed }: BootstrapReport): number {
  if (stop !== null) return EXIT.failed;
  return isApplied && missed.length > 0 ? EXIT.notObserved : EXIT.ok;
}
