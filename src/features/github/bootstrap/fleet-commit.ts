import type { DesiredState } from "../../../desired/desired-state.ts";
import { guardedEdit } from "../../../desired/edit/guarded-edit.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { WorkflowFile } from "../../../model/github/workflow-file.ts";
import { managedSecret } from "../../../model/secret/managed-secret.ts";
import type { CommandResult, Refusal } from "../../../output/result.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { editCommandResult } from "../../../workspace/edit-result.ts";
import { addRecipient, listRecipients, rekeySecrets, secretUses } from "../../secrets/secret.ts";
import { AUDIT_WORKFLOW, PULL_REQUEST_WORKFLOW, RECONCILE_WORKFLOW } from "../comments/dispatch-workflow.ts";
import { addSigner, signersOf } from "../setup/comment-signing.ts";
import { isForeignWorkflow } from "../workflows/templates/stamp.ts";
import type { BootstrapPorts, BootstrapStep, CiKey, GeneratedWorkflows } from "./bootstrap-ports.ts";
import { type BootstrapTarget, findOtherDefaultBranch } from "./preconditions.ts";

const WORKFLOWS = [AUDIT_WORKFLOW, "comment.yml", PULL_REQUEST_WORKFLOW, RECONCILE_WORKFLOW];
const CI_SIGNER = { name: "rollcall-ci", namespace: "git" };

const SUBJECT = "Run the fleet on GitHub Actions";
/** With this marker, no run starts before GitHub has the keys. */
const SKIP_CI = "[skip ci]";

/** The one commit that the fleet needs. */
export interface FleetCommit {
  readonly steps: readonly BootstrapStep[];
  readonly changesFleet: boolean;
  readonly addsWorkflows: boolean;
  /** Returns the text of a workflow after the commit, or an empty string. */
  readonly workflow: (file: string) => string;
}

interface ListedKeys {
  readonly age: CiKey | null;
  readonly signing: CiKey | null;
}

/** Prepares the commit in memory, so that whatever prevents it is known before any change. */
export async function prepareCommit(
  ports: BootstrapPorts,
  target: BootstrapTarget,
  files: DesiredFiles,
  keys: ListedKeys,
): Promise<FleetCommit | CommandResult> {
  const present = await ports.workflows();
  const generated = await generateMissingWorkflows(ports, target, present);
  if ("exitCode" in generated) return generated;

  const readers = await listAgeKey(ports, files, keys.age);
  const signers =
    keys.signing && !isSigner(files, keys.signing) ? [addSigner(files, CI_SIGNER, keys.signing.public)] : [];
  const requested = [...readers, ...signers];
  const freshId = sha256Hex(`${target.name} ${target.head}`).slice(0, 32);
  const edit =
    requested.length === 0 ? null : guardedEdit(files, { generation: null }, () => ({ writes: requested }), freshId);
  if (edit?.ok === false) return editCommandResult(edit);

  const contents = [
    ...(generated.files.length > 0 ? [`the workflows ${generated.files.map(({ file }) => file).join(", ")}`] : []),
    ...(readers.length > 0 ? ["the secrets, encrypted for CI too"] : []),
    ...(signers.length > 0 ? ["CI as a signer of observed state"] : []),
  ];
  const commit: BootstrapStep = {
    what: `commit and push to ${target.branch}: ${contents.join("; ")}`,
    async run() {
      await generated.pushAction();
      await ports.clone.commit(target.head, edit?.writes ?? [], generated.files, `${SUBJECT} ${SKIP_CI}\n`);
      return pushBranch(ports, target.branch);
    },
  };

  return {
    steps: contents.length > 0 ? [commit] : [],
    changesFleet: edit !== null,
    addsWorkflows: generated.files.length > 0,
    workflow: (name) => [...generated.files, ...present].find(({ file }) => file === name)?.text ?? "",
  };
}

/** A complete set stays as it is, so that a repetition with another version of rollcall upgrades nothing. */
async function generateMissingWorkflows(
  ports: BootstrapPorts,
  { branch }: BootstrapTarget,
  present: readonly WorkflowFile[],
): Promise<GeneratedWorkflows | CommandResult> {
  const isComplete = WORKFLOWS.every((name) =>
    present.some(({ file, text }) => file === name && !isForeignWorkflow(text)),
  );
  return isComplete ? { files: [], pushAction: async () => null } : ports.generateWorkflows(branch);
}

async function listAgeKey(
  { cipher }: BootstrapPorts,
  files: DesiredFiles,
  key: CiKey | null,
): Promise<readonly FileWrite[]> {
  if (key === null || listRecipients(files).includes(key.public)) return [];
  const recipients = addRecipient(files, key.public);
  return [recipients, ...(await rekeySecrets(cipher, overlayWrites(files, [recipients])))];
}

export function isSigner(files: DesiredFiles, key: CiKey): boolean {
  return signersOf(files)
    .split("\n")
    .some((line) => !line.trimStart().startsWith("#") && line.includes(key.public));
}

/** `secret rekey` covers only the secrets that rollcall has encrypted. */
export function warnOfOwnAgeFiles(state: DesiredState, key: CiKey | null): readonly string[] {
  const references = new Set(secretUses(state).flatMap((unit) => unit.references));
  const own = [...references].filter((reference) => reference.startsWith("age:") && managedSecret(reference) === null);
  if (key === null || own.length === 0) return [];
  return [`CI cannot read ${abbreviateList(own)} until you encrypt that for its age key too, and merge the result`];
}

/** Returns the step that pushes the commits which the clone has already. */
export function pushSteps(ports: BootstrapPorts, { branch, head, pushed }: BootstrapTarget): readonly BootstrapStep[] {
  if (pushed === head) return [];
  if (pushed !== null) return [{ what: `push ${branch} to origin`, run: () => pushBranch(ports, branch) }];

  const run = async (): Promise<Refusal | null> =>
    (await ports.clone.push(branch)) ?? findOtherDefaultBranch(await ports.forge.settings(), branch);
  return [{ what: `push ${branch} to origin, where it becomes the default branch`, run }];
}

/** A protected branch stays protected, and gets the commits through a pull request. */
async function pushBranch({ clone }: BootstrapPorts, branch: string): Promise<Refusal | null> {
  const refusal = await clone.push(branch);
  if (refusal?.code !== "push-protected") return refusal;

  // GitHub starts no check for a pull request whose head has the marker, so a required one would never pass.
  await clone.reword(`${SUBJECT} ${SKIP_CI}`, SUBJECT);
  const other = `rollcall/bootstrap-${(await clone.status())?.head.slice(0, 7)}`;
  return (
    (await clone.push(other)) ?? {
      code: "push-protected",
      message: `${branch} is protected, so its new commits were pushed as the branch ${other}`,
      hint: `merge that branch in a pull request, and run git pull --rebase origin ${branch}`,
    }
  );
}
