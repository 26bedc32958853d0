import type { Fleet } from "../../desired/desired-state.ts";
import { ALLOWED_SIGNERS } from "../../desired/layout.ts";
import { RefusedError } from "../../kit/expected-error.ts";
import { plural } from "../../kit/text.ts";
import type {
  EffectiveBranchProtection,
  ForgeAnswer,
  ForgeEnvironment,
  ForgeResponse,
  RepositorySettings,
} from "../../model/github/forge.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Forge } from "../../ports/forge.ts";
import type { Repository } from "../../ports/repository.ts";
import type { RequiredCheck } from "../../ports/repository-admin.ts";
import { PLAIN } from "../../render/text/colour.ts";
import { loadState } from "../load-state.ts";
import type { CommandResult } from "../result.ts";
import { EXIT, refused } from "../result.ts";
import { runEdit } from "../roster/edit-result.ts";
import { addCommentSigner, COMMENT_SIGNER, hasCommentSigner } from "./comment-signing.ts";
import {
  DEPLOY_KEY_TITLE,
  deployKeyProblem,
  isDisabled,
  needsDeployKey,
  ORGANIZATION_SETTING,
  readDeployKeyState,
  TOKEN_WARNING,
} from "./deploy-key.ts";
import { COMMENT_ENVIRONMENT, GITHUB_ENVIRONMENTS, PARCEL_SECRET, PUSH_SECRET } from "./environment-findings.ts";
import {
  defaultBranchFindings,
  KEY_SECRET,
  observedBranchFinding,
  REQUIRED_CHECK,
  SSH_KEY_ENVIRONMENT,
} from "./repo-findings.ts";
import { requiredApprovals, reviewFindings } from "./review-findings.ts";

export interface SetupPorts {
  readonly repository: Pick<Repository, "workingTree">;
  readonly editor: DesiredEditor;
  readonly forge: Forge;
  readonly newKeyPair: () => { readonly private: string; readonly public: string };
  /** Returns the text of a workflow on the default branch, or an empty string if it does not exist. */
  readonly mergedWorkflow: (file: string) => Promise<string>;
}

export interface SetupOptions {
  readonly apply: boolean;
  readonly sshKey: string | null;
  readonly approvals: number;
  /** Creates the key with which `/rollcall register` signs. */
  readonly commentSigning?: boolean;
}

interface Step {
  readonly what: string;
  readonly run: () => ForgeResponse<unknown>;
  /** What to do if the step fails, apart from checking the token. */
  readonly hint?: string;
  readonly warning?: string;
}

const BRANCH_FINDINGS = ["required-check", "pull-request-required", "stale-approvals", "no-force-push"];
const ACCESS_HINT =
  "use the token of a repository administrator; a private repository needs a paid plan for environments and rulesets (docs/guides/github.md)";

/**
 * `github setup` lists the missing settings, and creates them with `--apply`. It stops at the first failure, because later steps rely on
 * earlier ones: no secret enters an unrestricted environment, and no branch is locked before the workflows have its key.
 */
export async function runGitHubSetup(ports: SetupPorts, options: SetupOptions): Promise<CommandResult> {
  const files = await ports.repository.workingTree();
  const state = loadState(files);
  if ("exitCode" in state) return state;
  const { forge } = ports;
  const settings = await forge.settings();
  const { name, defaultBranch, actionsApp } = readable(settings.repository);
  const environments = readable(settings.environments);
  const steps = [
    ...(await environmentSteps(forge, environments, defaultBranch)),
    ...(await sshKeySteps(forge, environments, state.fleet, options.sshKey)),
    ...tokenSteps(forge, settings),
    ...(await branchSteps(ports, defaultBranch, { name: REQUIRED_CHECK, app: actionsApp }, options.approvals)),
    ...(await observedSteps(ports, environments, state.fleet.observedBranch)),
    ...(options.commentSigning ? await commentSigningSteps(ports, environments, files) : []),
  ];
  let done = 0;
  for (const step of options.apply ? steps : []) {
    const answer = await step.run();
    if (answer.kind === "failed") {
      const message = `${done} of ${steps.length} steps are done, but GitHub did not ${step.what}: ${answer.message}`;
      const hint = step.hint === undefined ? ACCESS_HINT : `${step.hint}. Also ${ACCESS_HINT}`;
      return refused({ code: answer.code, message, hint: `${hint}. Run the command again to continue` }, EXIT.failed);
    }
    done += 1;
  }
  const heading = steps.length === 0 ? "nothing to change" : options.apply ? "done" : "would";
  const next = done < steps.length ? "run the same command with --apply" : "rollcall doctor --repo";
  const changes = steps.map(({ what }) => what);
  const warnings = steps.flatMap(({ warning }) => warning ?? []);
  return {
    exitCode: EXIT.ok,
    document: { ok: true, repository: name, applied: options.apply, changes, warnings },
    text: (paint) =>
      [
        `${name}: ${heading}`,
        ...changes.map((what) => `  ${what}`),
        ...warnings.map((text) => `${paint.yellow("warning:")} ${text}`),
        "",
        `next: ${paint.cyan(next)}`,
        "",
      ].join("\n"),
  };
}

function readable<Value>(answer: ForgeAnswer<Value>): Value {
  if (answer.kind === "ok") return answer.value;
  throw new RefusedError({
    code: answer.code,
    message: `the settings cannot be read: ${answer.message}`,
    hint: ACCESS_HINT,
  });
}

function notReady(message: string, hint: string): never {
  throw new RefusedError({ code: "setup-blocked", message: `${message}; nothing was changed`, hint });
}

async function environmentSteps(
  forge: Forge,
  present: readonly ForgeEnvironment[],
  branch: string,
): Promise<readonly Step[]> {
  const steps: Step[] = [];
  for (const name of GITHUB_ENVIRONMENTS) {
    const found = present.find((one) => one.name === name);
    const admitted = found?.branches === "named" ? readable(await forge.environmentBranches(name)) : [];
    const others = admitted.filter((pattern) => pattern !== branch);
    if (others.length > 0)
      notReady(
        `the environment ${name} is also open to ${others.join(", ")}`,
        `remove these under Settings → Environments → ${name}`,
      );
    if (admitted.length > 0) continue;
    steps.push({
      what: `${found ? "restrict" : "create"} the environment ${name}, for the branch ${branch} only`,
      run: () => forge.restrictEnvironment(name, branch),
    });
  }
  return steps;
}

async function sshKeySteps(
  forge: Forge,
  present: readonly ForgeEnvironment[],
  fleet: Fleet,
  key: string | null,
): Promise<readonly Step[]> {
  if (fleet.sshSigner !== null)
    return key === null ? [] : notReady("a fleet with ssh_signer stores no key", "leave out --ssh-key");
  const exists =
    present.some(({ name }) => name === SSH_KEY_ENVIRONMENT) &&
    readable(await forge.environmentSecrets(SSH_KEY_ENVIRONMENT)).includes(KEY_SECRET);
  if (key === null)
    return exists
      ? []
      : notReady(`the secret ${KEY_SECRET} is missing`, "specify the private key for the nodes: --ssh-key FILE");
  const what = `${exists ? "replace" : "store"} the secret ${KEY_SECRET} in ${SSH_KEY_ENVIRONMENT}`;
  return [{ what, run: () => forge.setSecret(SSH_KEY_ENVIRONMENT, KEY_SECRET, key) }];
}

function tokenSteps(forge: Forge, { workflowToken }: RepositorySettings): readonly Step[] {
  if (readable(workflowToken).default === "read") return [];
  return [{ what: "make the tokens of all workflows read-only by default", run: () => forge.makeTokensReadOnly() }];
}

async function branchSteps(
  { forge, mergedWorkflow }: SetupPorts,
  branch: string,
  check: RequiredCheck,
  approvals: number,
): Promise<readonly Step[]> {
  const guard = await forge.guard(branch);
  readable(guard.rules);
  if (defaultBranchFindings(guard).every(({ code, level }) => level === "fine" || !BRANCH_FINDINGS.includes(code)))
    return reviewSteps(forge, guard, check);
  if ((await mergedWorkflow("pull-request.yml")) === "")
    notReady(
      `${branch} has no workflow for the required check`,
      "run rollcall workflows --write, then commit and push",
    );
  const what = `protect ${branch}: pull requests with ${plural(approvals, "approval")} of the latest push and the check ${REQUIRED_CHECK}, no force push, no deletion`;
  return [{ what, run: () => forge.protectDefaultBranch(check, approvals) }];
}

/**
 * Adds missing rules to a branch that is already protected, for example by 0.2.0. The number of required approvals is
 * kept.
 */
function reviewSteps(forge: Forge, guard: EffectiveBranchProtection, check: RequiredCheck): readonly Step[] {
  const open = reviewFindings(guard).flatMap(({ code, level }) => (level === "problem" ? code : []));
  const steps: Step[] = [];
  if (open.includes("check-source") && check.app !== null)
    steps.push({
      what: `accept the check ${check.name} on ${guard.branch} only from GitHub Actions`,
      run: () => forge.bindCheck(check),
    });
  if (open.includes("last-push-approval") || open.includes("code-owner-review"))
    steps.push({
      what: `require approval on ${guard.branch} by code owners, and by someone other than the author of the latest push`,
      run: () => forge.tightenApprovals(requiredApprovals(guard)),
    });
  return steps;
}

/** A ruleset cannot exempt a job's own token, so the workflows push with a deploy key. */
async function observedSteps(
  ports: SetupPorts,
  environments: readonly ForgeEnvironment[],
  observed: string,
): Promise<readonly Step[]> {
  const { forge, mergedWorkflow } = ports;
  const open: string[] = [];
  for (const branch of [observed, `${observed}-live`, `${observed}-lock`])
    if (observedBranchFinding(await forge.guard(branch)).level !== "fine") open.push(branch);
  const key = readable(await readDeployKeyState(forge, environments));
  if (open.length === 0 && !needsDeployKey(key, true, await mergedWorkflow("reconcile.yml"))) return [];
  if (isDisabled(key.keys)) notReady("the deploy keys of this repository are disabled", ORGANIZATION_SETTING);
  const keySteps = deployKeyProblem(key) === null ? [] : deployKeySteps(ports);
  if (open.length === 0) return keySteps;
  for (const file of ["reconcile.yml", "audit.yml", "comment.yml"])
    if (!(await mergedWorkflow(file)).includes(PUSH_SECRET))
      notReady(
        `${file} on the default branch does not use ${PUSH_SECRET}, and would be locked out`,
        `run rollcall workflows --write and merge; in a file that you edited, add ssh-key: \${{ secrets.${PUSH_SECRET} }} to the first checkout`,
      );
  return [
    ...keySteps,
    {
      what: `let only deploy keys push to ${open.join(", ")} (people then apply and pause through /rollcall comments)`,
      run: () => forge.protectObservedBranches(open),
    },
  ];
}

/** The key is added first, because a checkout would fail with a secret that GitHub does not know. */
function deployKeySteps({ forge, newKeyPair }: SetupPorts): readonly Step[] {
  const pair = newKeyPair();
  return [
    {
      what: "add a new deploy key with write access",
      run: () => forge.addDeployKey(DEPLOY_KEY_TITLE, pair.public.trim()),
      hint: ORGANIZATION_SETTING,
      warning: TOKEN_WARNING,
    },
    ...GITHUB_ENVIRONMENTS.map((name) => ({
      what: `store that key as the secret ${PUSH_SECRET} in ${name}`,
      run: () => forge.setSecret(name, PUSH_SECRET, pair.private),
      hint: `delete the deploy key "${DEPLOY_KEY_TITLE}" under Settings → Deploy keys, so that the next attempt replaces it`,
    })),
  ];
}

async function commentSigningSteps(
  { forge, editor, newKeyPair, mergedWorkflow }: SetupPorts,
  environments: readonly ForgeEnvironment[],
  files: DesiredFiles,
): Promise<readonly Step[]> {
  const isStored =
    environments.some(({ name }) => name === COMMENT_ENVIRONMENT) &&
    readable(await forge.environmentSecrets(COMMENT_ENVIRONMENT)).includes(PARCEL_SECRET);
  if (isStored && hasCommentSigner(files)) return [];
  if (!(await mergedWorkflow("comment.yml")).includes(PARCEL_SECRET))
    notReady(
      `comment.yml on the default branch does not use ${PARCEL_SECRET}`,
      "run rollcall workflows --write and merge",
    );
  const pair = newKeyPair();
  async function listKey(): ForgeResponse<null> {
    const edited = await runEdit(editor, { generation: null }, (now) => ({
      writes: [addCommentSigner(now, pair.public)],
    }));
    if (edited.exitCode === EXIT.ok) return { kind: "ok", value: null };
    const message = `${ALLOWED_SIGNERS} could not be edited: ${edited.text(PLAIN).trim()}`;
    throw new RefusedError({ code: "setup-blocked", message, hint: "fix that, and run the command again" });
  }
  return [
    {
      what: `store a new signing key as the secret ${PARCEL_SECRET} in ${COMMENT_ENVIRONMENT}`,
      run: () => forge.setSecret(COMMENT_ENVIRONMENT, PARCEL_SECRET, pair.private),
    },
    {
      what: `add that key to ${ALLOWED_SIGNERS} in this working tree, as ${COMMENT_SIGNER}`,
      run: listKey,
      warning: `once you merge ${ALLOWED_SIGNERS}, everyone with write access can sign parcels with /rollcall register`,
    },
  ];
}
