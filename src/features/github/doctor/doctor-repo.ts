import { referencesOf } from "../../../desired/edit/referenced-writes.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { stateSigners } from "../../../desired/state-signers.ts";
import type { RepositorySettings } from "../../../model/github/forge.ts";
import type { WorkflowFile } from "../../../model/github/workflow-file.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { Forge } from "../../../ports/forge.ts";
import type { Repository } from "../../../ports/repository.ts";
import { deployKeyFindings, readDeployKeyState } from "../setup/deploy-key.ts";
import { requireReadable } from "../setup/setup-step.ts";
import { RELEASE_LAUNCHER } from "../workflows/templates/release-launcher.ts";
import { isForeignWorkflow } from "../workflows/templates/stamp.ts";
import { pathFilterFindings, workflowFindings, workflowTriggers } from "../workflows/workflow-findings.ts";
import { policyFindings, retentionFindings } from "./actions-findings.ts";
import { environmentFindings } from "./environment-findings.ts";
import { reachFindings } from "./reach-findings.ts";
import { releaseFinding } from "./release-findings.ts";
import { renderDoctorRepo } from "./render-doctor-repo.ts";
import type { RepoFinding } from "./repo-finding.ts";
import {
  defaultBranchFindings,
  freePlanFindings,
  isFreePlan,
  keyFindings,
  observedBranchFinding,
  observedHistoryFinding,
  SSH_KEY_ENVIRONMENT,
  settingsFindings,
  signedStateFinding,
  visibilityFinding,
} from "./repo-findings.ts";
import { reviewFindings } from "./review-findings.ts";
import { secretFindings } from "./secret-findings.ts";

export interface DoctorPorts {
  readonly repository: Pick<Repository, "workingTree">;
  readonly forge: Forge;
  /** Reads the workflow files of the working tree, and the launcher of `release`. */
  readonly workflows: () => Promise<readonly WorkflowFile[]>;
}

/**
 * Runs `doctor --repo`, which checks the GitHub repository's settings. It exits with 1 if a setting is wrong or the
 * token cannot read it.
 */
export async function runDoctorRepo(ports: DoctorPorts): Promise<CommandResult> {
  const settings = await ports.forge.settings();
  if (settings.repository.kind === "failed") {
    const { code, message, hint } = settings.repository;
    return refused({ code, message: `the repository cannot be read: ${message}`, hint }, EXIT.failed);
  }

  const { name, defaultBranch } = settings.repository.value;
  const findings = await listRepoFindings(ports, settings);
  const bad = findings.some(({ level }) => level === "problem" || level === "unknown");

  return {
    exitCode: bad ? EXIT.failed : EXIT.ok,
    document: {
      ok: !bad,
      repository: name,
      default_branch: defaultBranch,
      findings: findings.map((finding) => pickJsonFields(finding, "code", "level", "about", "found", "change")),
    },
    text: (paint) => renderDoctorRepo(name, findings, paint),
  };
}

export async function listRepoFindings(
  { repository, forge, workflows }: DoctorPorts,
  settings: RepositorySettings,
): Promise<readonly RepoFinding[]> {
  const { defaultBranch, private: isPrivate, mergeMethods } = requireReadable(settings.repository);
  const files = await repository.workingTree();
  const { state } = loadDesired(files);
  const fleet = state?.fleet;
  const observed = fleet?.observedBranch ?? "observed";

  const main = await forge.guard(defaultBranch);
  const queue = main.rules.kind === "ok" ? main.rules.value.mergeQueue : null;
  const observedFindings: RepoFinding[] = [];
  for (const branch of [observed, `${observed}-live`, `${observed}-lock`])
    observedFindings.push(observedBranchFinding(await forge.guard(branch)));

  const listed = await workflows();
  const present = listed.filter(({ file }) => file !== RELEASE_LAUNCHER);
  const releases = listed.some(({ file, text }) => file === RELEASE_LAUNCHER && !isForeignWorkflow(text));
  const reconcile = present.find(({ file }) => file === "reconcile.yml")?.text ?? "";
  const isFree = isFreePlan(main);
  const unlessFree = (those: readonly RepoFinding[]): readonly RepoFinding[] => (isFree ? [] : those);
  const secrets = isFree ? null : await forge.environmentSecrets(SSH_KEY_ENVIRONMENT);

  const isSigned = Boolean(fleet?.sshSigner);
  return [
    visibilityFinding(isPrivate),
    ...unlessFree([...defaultBranchFindings(main), ...reviewFindings(main)]),
    ...(releases ? [await releaseFinding(forge, main, mergeMethods)] : []),
    ...settingsFindings(
      settings,
      secrets === null ? freePlanFindings(settings, isSigned) : keyFindings(settings, secrets, isSigned),
    ),
    ...(state ? await secretFindings(forge, settings, secrets, state, reconcile) : []),
    ...(state ? reachFindings(state, reconcile) : []),
    ...policyFindings(await forge.executionPolicies(), workflowTriggers(present, queue)),
    ...retentionFindings(await forge.checkRetentionDays()),
    ...unlessFree([
      ...(await environmentFindings(forge, settings, defaultBranch)),
      ...observedFindings,
      observedHistoryFinding(await forge.guard(observed)),
      ...deployKeyFindings(
        settings.environments.kind === "ok"
          ? await readDeployKeyState(forge, settings.environments.value)
          : settings.environments,
        observedFindings.some(({ level }) => level === "fine"),
        reconcile,
      ),
    ]),
    signedStateFinding(stateSigners(files) !== null),
    ...workflowFindings(present, queue),
    ...(referencesOf(files).length > 0 ? pathFilterFindings(present) : []),
  ];
}
