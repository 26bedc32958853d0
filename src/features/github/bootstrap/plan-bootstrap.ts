import { stateSigners } from "../../../desired/state-signers.ts";
import { formatAdvice, formatCommand } from "../../../model/next-step.ts";
import { type CommandResult, EXIT, type Refusal } from "../../../output/result.ts";
import { PLAIN } from "../../../output/text/colour.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { loadSelectedFleet } from "../../../workspace/selected-fleet.ts";
import { WHOLE_FLEET } from "../../../workspace/selectors.ts";
import { type RecordedFleet, readBoard } from "../../board/read-board.ts";
import { listRecipients } from "../../secrets/secret.ts";
import { RECONCILE_WORKFLOW } from "../comments/dispatch-workflow.ts";
import { reachFindings } from "../doctor/reach-findings.ts";
import { settingSteps, tokenSteps } from "../setup/github-setup.ts";
import { ACCESS_HINT, type KeySteps, type SetupStep } from "../setup/setup-step.ts";
import type { BootstrapPorts, BootstrapStep, CiKey, KeyDirectory } from "./bootstrap-ports.ts";
import { CI_SECRETS, StoredSecrets, saveSteps } from "./ci-secrets.ts";
import { type FleetCommit, isSigner, prepareCommit, pushSteps, warnOfOwnAgeFiles } from "./fleet-commit.ts";
import { FleetAccess } from "./node-access.ts";
import {
  describePendingUnits,
  isNewestChangeRekey,
  listPendingUnits,
  readCloneBoard,
  refusePendingRollouts,
} from "./pending-rollouts.ts";
import { type BootstrapTarget, FREE_PLAN_RISK, refuseBootstrap, requireScope } from "./preconditions.ts";

/** What is left to do before `doctor` and the audit. */
export interface BootstrapPlan {
  readonly steps: readonly BootstrapStep[];
  readonly warnings: readonly string[];
  /** The key that the nodes must accept, or null if GitHub logs in with another one, or with a certificate. */
  readonly sshKey: CiKey | null;
  readonly access: FleetAccess;
}

/** The keys that this command looks after. One is null if the fleet needs none, or GitHub has one from elsewhere. */
type OwnKeys = Readonly<Record<"ssh" | "age" | "signing", CiKey | null>>;

/** The fleet, its nodes and the repository, as they are before any change. */
interface Survey {
  readonly target: BootstrapTarget;
  readonly directory: KeyDirectory;
  readonly files: DesiredFiles;
  readonly fleet: RecordedFleet;
  readonly access: FleetAccess;
  readonly stored: StoredSecrets;
  readonly hasLocalState: boolean;
}

/**
 * Asks the disk, the nodes, git and GitHub what is missing, and changes nothing. A key becomes a secret only after the nodes or the
 * default branch trust it, so a secret shows that those steps are done.
 */
export async function planBootstrap(
  ports: BootstrapPorts,
  target: BootstrapTarget,
  directory: KeyDirectory,
  approvals: number | null,
): Promise<BootstrapPlan | CommandResult> {
  const sshKey = await directory.read("ssh");
  const survey = await surveyFleet(ports, target, directory, sshKey);
  if ("exitCode" in survey) return survey;

  const { files, fleet, access } = survey;
  const pending = listPendingUnits(fleet.board, access.answering);
  if (
    pending.length > 0 &&
    !(await isNewestChangeRekey(ports.repository, target.head, files, await directory.read("age")))
  )
    refusePendingRollouts(pending, target);

  const keys = await chooseKeys(survey, sshKey);
  const commit = await prepareCommit(ports, target, files, keys);
  if ("exitCode" in commit) return commit;

  const pushesWorkflows = commit.addsWorkflows || target.pushed !== target.head;
  if (pushesWorkflows && (await ports.repository.origin?.())?.usesSsh !== true)
    requireScope(target.scopes, "workflow", "push workflows over HTTPS");

  const isRolloutDue = commit.changesFleet || pending.some(({ standing }) => standing === "due");
  const steps = [
    ...pushSteps(ports, target),
    ...(survey.hasLocalState ? [moveStateStep(ports, fleet)] : []),
    ...saveSteps(directory, keys.ssh),
    ...(keys.ssh === null ? [] : access.steps()),
    ...saveSteps(directory, keys.age),
    ...saveSteps(directory, keys.signing),
    ...commit.steps,
    ...(isRolloutDue || (await hasUnrecordedKeys(ports, survey, keys)) ? [reconcileStep(ports)] : []),
    ...(await listSettingSteps(ports, survey, keys, commit, approvals)),
  ];

  const warnings = [
    ...(target.isFree ? [`on the free plan, ${FREE_PLAN_RISK}`] : []),
    ...(target.isFree && approvals !== null
      ? ["the free plan cannot require approvals, so --approvals has no effect"]
      : []),
    ...warnOfOtherKeys(survey, keys, sshKey),
    ...warnOfOwnAgeFiles(fleet.state, keys.age),
    ...reachFindings(fleet.state, commit.workflow(RECONCILE_WORKFLOW)).map(
      ({ found, change }) => `${found}; ${change}`,
    ),
  ];
  return { steps, warnings, sshKey: keys.ssh, access };
}

async function surveyFleet(
  ports: BootstrapPorts,
  target: BootstrapTarget,
  directory: KeyDirectory,
  sshKey: CiKey,
): Promise<Survey | CommandResult> {
  const files = await ports.repository.workingTree();
  const selected = await ports.connect(null, (open) =>
    loadSelectedFleet(files, { ...ports, open }, WHOLE_FLEET, EXIT.refused),
  );
  if ("exitCode" in selected) return selected;

  // The store would move local state to origin as it reads it.
  const local = await ports.clone.readLocalState(selected.state.fleet.observedBranch);
  const fleet = await readCloneBoard(ports, target, local === null ? ports.store : () => ({ read: async () => local }));
  if ("exitCode" in fleet) return fleet;
  const { refused } = fleet.board.desired;
  if (refused !== undefined) refuseBootstrap({ ...refused, hint: formatAdvice(refused.hint) });

  const stored = await StoredSecrets.read(ports.forge, target);
  const access = await FleetAccess.read(ports, fleet, selected.works, sshKey);
  return { target, directory, files, fleet, access, stored, hasLocalState: local !== null };
}

/** Once GitHub has a secret, the saved key counts only while it is trusted somewhere. Otherwise a rotation would be undone. */
async function chooseKeys({ directory, files, fleet, access, stored }: Survey, ssh: CiKey): Promise<OwnKeys> {
  const age = await directory.read("age");
  const signing = await directory.read("signing");
  const choose = (key: CiKey, isNeeded: boolean, isTrusted: boolean): CiKey | null =>
    isNeeded && (isTrusted || !stored.has(key.kind)) ? key : null;

  // Nodes may accept the key of an interrupted attempt, although another machine has stored its own since.
  const isOwnSecret = ssh.isSaved && (await directory.hasStored(ssh));

  const recipients = listRecipients(files);
  return {
    ssh: choose(ssh, fleet.state.fleet.sshSigner === null, isOwnSecret && access.isTrusted),
    age: choose(age, recipients.length > 0, recipients.includes(age.public)),
    signing: choose(signing, stateSigners(files) !== null, isSigner(files, signing)),
  };
}

function warnOfOtherKeys({ files, fleet, access, stored }: Survey, keys: OwnKeys, sshKey: CiKey): readonly string[] {
  const hasOtherSshKey = keys.ssh === null && fleet.state.fleet.sshSigner === null;
  const isRevoked = sshKey.isSaved && !access.isTrusted;
  const reason = isRevoked ? `no node accepts ${sshKey.file}` : "this machine does not have that key";
  const unsigned = keys.signing === null && stateSigners(files) !== null ? stored.lacking("signing") : [];
  return [
    ...(hasOtherSshKey
      ? [
          `GitHub has ${CI_SECRETS.ssh.name} and ${reason}, so no key is added to any node; the audit shows which nodes accept GitHub's`,
        ]
      : []),
    ...unsigned.map(
      (environment) => `${CI_SECRETS.signing.name} is missing in ${environment}; store the same key there`,
    ),
  ];
}

function moveStateStep({ store }: BootstrapPorts, { state }: RecordedFleet): BootstrapStep {
  const run = async (): Promise<null> => {
    await store(state.fleet.observedBranch).read();
    return null;
  };
  return { what: "move the observed state from this clone to origin", run };
}

/** Finds the commit of an interrupted attempt. Once GitHub has the keys, commits are left to the workflows. */
async function hasUnrecordedKeys(
  { repository }: BootstrapPorts,
  { target, fleet, stored }: Survey,
  { age, signing }: OwnKeys,
): Promise<boolean> {
  if ([age, signing].every((key) => key === null || stored.has(key.kind))) return false;
  const recorded = fleet.observedState.reconciled?.commit;
  return recorded === undefined || !(await repository.lineage(target.head, recorded)).same;
}

/** A workflow would hold a new reader or signer, because no pull request has reviewed it. */
function reconcileStep(ports: BootstrapPorts): BootstrapStep {
  async function run(): Promise<Refusal | null> {
    const result = await ports.reconcile();
    const fleet = await readBoard(ports);
    const isRecorded = !("exitCode" in fleet) && fleet.observedState.reconciled?.commit === fleet.board.desired.commit;
    if (isRecorded) return null;
    return {
      code: "rollouts-pending",
      message: `the new commit was not recorded:\n${result.text(PLAIN).trimEnd()}`,
      hint: `make ${formatCommand("reconcile")} succeed`,
    };
  }
  return { what: "reconcile, to record that commit; secrets keep their values, so nothing restarts", run };
}

/** Describes the rollouts that are left after the steps, such as those that a stage or a freeze holds. */
export async function warnOfRollouts(ports: BootstrapPorts): Promise<readonly string[]> {
  const fleet = await readBoard(ports);
  const pending = "exitCode" in fleet ? [] : listPendingUnits(fleet.board, new Set());
  if (pending.length === 0) return [];
  return [
    `the secrets were encrypted again, and that rollout is not finished: ${describePendingUnits(pending)}; see ${formatCommand("board")}`,
  ];
}

async function listSettingSteps(
  { forge }: BootstrapPorts,
  { target, directory, fleet, stored }: Survey,
  keys: OwnKeys,
  commit: FleetCommit,
  approvals: number | null,
): Promise<readonly BootstrapStep[]> {
  const { settings, branch, isFree } = target;
  const withNote = (key: CiKey, step: SetupStep): SetupStep =>
    key.kind === "ssh" ? { ...step, run: () => directory.noteStoring(key).then(step.run) } : step;
  const secrets = Object.values(keys).flatMap((key) =>
    key === null ? [] : stored.storeSteps(key).map((step) => withNote(key, step)),
  );
  if (isFree) return [...secrets, ...tokenSteps(forge, settings)].map(toBootstrapStep);

  const deployKey = await directory.read("deploy");
  let isOnDisk = deployKey.isSaved;
  const keySteps: KeySteps = {
    secrets: async () => secrets,
    deployKey(present) {
      isOnDisk = true;
      return stored.deployKeySteps(directory, deployKey, present);
    },
  };
  const ports = { forge, mergedWorkflow: async (file: string) => commit.workflow(file) };
  const observed = fleet.state.fleet.observedBranch;
  const steps = await settingSteps(ports, { settings, branch, observed }, keySteps, { approvals });

  // That key bypasses the rules of observed state, and only the workflows need it.
  const remove = { what: `delete ${deployKey.file}`, run: () => directory.remove(deployKey).then(() => null) };
  return [...steps.map(toBootstrapStep), ...(isOnDisk ? [remove] : [])];
}

function toBootstrapStep({ what, run, hint, warning }: SetupStep): BootstrapStep {
  return {
    what,
    warning,
    async run() {
      const answer = await run();
      if (answer.kind === "ok") return null;
      const isAccess = ["forbidden", "not-found", "validation"].includes(answer.code);
      const advice = isAccess ? [hint, ACCESS_HINT].filter(Boolean).join("; ") : answer.hint;
      return { code: answer.code, message: `GitHub did not ${what}: ${answer.message}`, hint: advice };
    },
  };
}
