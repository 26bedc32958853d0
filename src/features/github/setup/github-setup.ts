import { ALLOWED_SIGNERS } from "../../../desired/layout.ts";
import { once } from "../../../kit/cached.ts";
import { RefusedError } from "../../../kit/expected-error.ts";
import type { ForgeEnvironment, ForgeResponse, RepositorySettings } from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { CommandResult } from "../../../output/result.ts";
import { EXIT, refused } from "../../../output/result.ts";
import { PLAIN } from "../../../output/text/colour.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { Forge } from "../../../ports/forge.ts";
import { runEdit } from "../../../workspace/edit-result.ts";
import { loadState } from "../../../workspace/load-state.ts";
import { COMMENT_ENVIRONMENT, GITHUB_ENVIRONMENTS, PARCEL_SECRET } from "../doctor/environment-findings.ts";
import { reachFindings } from "../doctor/reach-findings.ts";
import { REQUIRED_CHECK, visibilityFinding } from "../doctor/repo-findings.ts";
import { AGE_SECRET, secretFindings } from "../doctor/secret-findings.ts";
import { addCommentSigner, COMMENT_SIGNER, hasCommentSigner } from "./comment-signing.ts";
import { defaultBranchSteps } from "./setup-default-branch.ts";
import { deployKeySteps, observedSteps } from "./setup-observed.ts";
import { type AgeKey, ageKeySteps, sshKeySteps, storedSecrets } from "./setup-secrets.ts";
import {
  ACCESS_HINT,
  type KeySteps,
  refuseSetup,
  requireReadable,
  type SettingPorts,
  type SetupPorts,
  type SetupStep,
} from "./setup-step.ts";

/** An option that is null or absent keeps what the repository has. */
export interface SetupOptions {
  readonly apply: boolean;
  readonly sshKey: string | null;
  readonly ageKey?: AgeKey | null;
  readonly approvals?: number | null;
  readonly releaseApp?: number;
  readonly adminPush?: boolean | null;
  /** Creates the key with which `/rollcall register` signs. */
  readonly commentSigning?: boolean;
}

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
  const { name, defaultBranch, private: isPrivate } = requireReadable(settings.repository);
  const environments = requireReadable(settings.environments);
  const { ageKey = null } = options;
  const readStored = once(() => storedSecrets(forge, environments));

  const target = { settings, branch: defaultBranch, observed: state.fleet.observedBranch };
  const keys: KeySteps = {
    secrets: async () => [
      ...sshKeySteps(forge, await readStored(), state.fleet, options.sshKey),
      ...ageKeySteps(forge, await readStored(), files, ageKey),
    ],
    deployKey: () => deployKeySteps(forge, ports.newKeyPair()),
  };
  const steps = [
    ...(await settingSteps(ports, target, keys, options)),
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
  const next = done < steps.length ? "run the same command with --apply" : formatCommand("doctor", "--repo");
  const changes = steps.map(({ what }) => what);
  const workflow = await ports.mergedWorkflow("reconcile.yml");

  const stored = await readStored();
  const secrets = { kind: "ok", value: ageKey === null ? stored : [...stored, AGE_SECRET] } as const;
  const left = [
    visibilityFinding(isPrivate),
    ...(await secretFindings(forge, settings, secrets, state, workflow)),
    ...reachFindings(state, workflow),
  ];
  const warnings = [
    ...steps.flatMap(({ warning }) => warning ?? []),
    ...left.flatMap(({ level, found, change }) => (level === "fine" ? [] : `${found}; ${change}`)),
  ];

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

interface SetupTarget {
  readonly settings: RepositorySettings;
  /** The default branch, which an empty repository gets only with its first push. */
  readonly branch: string;
  readonly observed: string;
}

/** Returns the steps that create the missing environments, secrets and rules, in the order in which they must run. */
export async function settingSteps(
  ports: SettingPorts,
  { settings, branch, observed }: SetupTarget,
  keys: KeySteps,
  { approvals = null, adminPush = null, releaseApp }: Pick<SetupOptions, "approvals" | "adminPush" | "releaseApp">,
): Promise<readonly SetupStep[]> {
  const { forge } = ports;
  const environments = requireReadable(settings.environments);
  const restricting = await environmentSteps(forge, environments, branch);

  const own = requireReadable(await forge.ownRulesets());
  const check = { name: REQUIRED_CHECK, app: requireReadable(settings.repository).actionsApp };
  return [
    ...restricting,
    ...(await keys.secrets()),
    ...tokenSteps(forge, settings),
    ...(await defaultBranchSteps(ports, own, { branch, check, approvals, app: releaseApp })),
    ...(await observedSteps(ports, environments, own, { observed, adminPush, deployKey: keys.deployKey })),
  ];
}

async function environmentSteps(
  forge: Forge,
  present: readonly ForgeEnvironment[],
  branch: string,
): Promise<readonly SetupStep[]> {
  const steps: SetupStep[] = [];
  for (const name of GITHUB_ENVIRONMENTS) {
    const found = present.find((environment) => environment.name === name);
    const admitted = found?.branches === "named" ? requireReadable(await forge.environmentBranches(name)) : [];
    const others = admitted.filter((pattern) => pattern !== branch);
    if (others.length > 0)
      refuseSetup(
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

export function tokenSteps(forge: Forge, { workflowToken }: RepositorySettings): readonly SetupStep[] {
  if (requireReadable(workflowToken).default === "read") return [];
  return [{ what: "make the tokens of all workflows read-only by default", run: () => forge.makeTokensReadOnly() }];
}

async function commentSigningSteps(
  { forge, editor, newKeyPair, mergedWorkflow }: SetupPorts,
  environments: readonly ForgeEnvironment[],
  files: DesiredFiles,
): Promise<readonly SetupStep[]> {
  const isStored =
    environments.some(({ name }) => name === COMMENT_ENVIRONMENT) &&
    requireReadable(await forge.environmentSecrets(COMMENT_ENVIRONMENT)).includes(PARCEL_SECRET);
  if (isStored && hasCommentSigner(files)) return [];

  if (!(await mergedWorkflow("comment.yml")).includes(PARCEL_SECRET))
    refuseSetup(
      `comment.yml on the default branch does not use ${PARCEL_SECRET}`,
      `run ${formatCommand("workflows", "--write")} and merge`,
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
