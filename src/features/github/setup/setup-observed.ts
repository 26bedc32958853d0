import type { ForgeEnvironment, OwnRuleset } from "../../../model/github/forge.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Forge } from "../../../ports/forge.ts";
import { GITHUB_ENVIRONMENTS, PUSH_SECRET } from "../doctor/environment-findings.ts";
import { observedBranchFinding } from "../doctor/repo-findings.ts";
import {
  DEPLOY_KEY_TITLE,
  deployKeyProblem,
  isDisabled,
  needsDeployKey,
  ORGANIZATION_SETTING,
  readDeployKeyState,
  TOKEN_WARNING,
} from "./deploy-key.ts";
import { type KeySteps, refuseSetup, requireReadable, type SettingPorts, type SetupStep } from "./setup-step.ts";

interface ObservedRequest {
  readonly observed: string;
  /** Whether administrators may push. Null keeps an earlier choice, and lets them if there is none. */
  readonly adminPush: boolean | null;
  readonly deployKey: KeySteps["deployKey"];
}

/** Returns the steps that protect the observed branches. A ruleset cannot exempt a job's token, so the workflows get a deploy key. */
export async function observedSteps(
  ports: SettingPorts,
  environments: readonly ForgeEnvironment[],
  own: readonly OwnRuleset[],
  request: ObservedRequest,
): Promise<readonly SetupStep[]> {
  const { forge, mergedWorkflow } = ports;
  const open: string[] = [];
  for (const branch of branchesOf(request))
    if (observedBranchFinding(await forge.guard(branch)).level !== "fine") open.push(branch);

  const rules = ruleSteps(forge, own, open, request);
  const key = requireReadable(await readDeployKeyState(forge, environments));
  if (open.length === 0 && !needsDeployKey(key, true, await mergedWorkflow("reconcile.yml"))) return rules;

  if (isDisabled(key.keys)) refuseSetup("the deploy keys of this repository are disabled", ORGANIZATION_SETTING);
  for (const file of open.length === 0 ? [] : ["reconcile.yml", "audit.yml", "comment.yml"])
    if (!(await mergedWorkflow(file)).includes(PUSH_SECRET))
      refuseSetup(
        `${file} on the default branch does not use ${PUSH_SECRET}, and would be locked out`,
        `run ${formatCommand("workflows", "--write")} and merge; in a file that you edited, add ssh-key: \${{ secrets.${PUSH_SECRET} }} to the first checkout`,
      );
  return [...(deployKeyProblem(key) === null ? [] : request.deployKey(key)), ...rules];
}

function branchesOf({ observed }: ObservedRequest): readonly string[] {
  return [observed, `${observed}-live`, `${observed}-lock`];
}

/**
 * Whoever bypasses a ruleset bypasses all of its rules, so a second one protects the history from administrators. Releases
 * without `--admin-push` did not create it, which tells their bypass list from a choice.
 */
function ruleSteps(
  forge: Forge,
  own: readonly OwnRuleset[],
  open: readonly string[],
  request: ObservedRequest,
): readonly SetupStep[] {
  const { observed } = request;
  const guards = own.filter(({ name, isActive }) => isActive && branchesOf(request).includes(name));
  if (guards.length === 0 && open.length === 0) {
    if (request.adminPush === null) return [];
    refuseSetup(
      `rollcall did not create the rules of ${observed}`,
      "change their bypass list under Settings → Rules → Rulesets",
    );
  }

  const history = own.find(({ name }) => name === `history of ${observed}`);
  const adminsBypass = request.adminPush ?? (history === undefined || guards.every((guard) => guard.adminsBypass));
  const pushers = adminsBypass ? "deploy keys and administrators" : "deploy keys";
  const protect = (name: string, branches: readonly string[]): SetupStep => ({
    what: `let only ${pushers} push to ${branches.join(", ")} (others use /rollcall comments)`,
    run: () =>
      forge.saveRuleset({ name, branches, restricts: ["update", "deletion"], deployKeysBypass: true, adminsBypass }),
  });

  const changeBypass = ({ name }: OwnRuleset): SetupStep => ({
    what: `${adminsBypass ? "add administrators to" : "remove administrators from"} the bypass list of the ruleset "rollcall: ${name}"`,
    run: () => forge.saveRuleset({ name, branches: [], adminsBypass }),
    hint: `add ${adminsBypass ? "--admin-push" : "--no-admin-push"} to the command`,
  });

  return [
    ...(history?.isActive ? [] : [historyStep(forge, observed)]),
    ...guards.filter((guard) => guard.adminsBypass !== adminsBypass).map(changeBypass),
    ...(open.length === 0 ? [] : [protect(observed, open)]),
  ];
}

function historyStep(forge: Forge, observed: string): SetupStep {
  return {
    what: `let no person delete ${observed} or rewrite its history`,
    run: () =>
      forge.saveRuleset({
        name: `history of ${observed}`,
        branches: [observed],
        restricts: ["deletion", "force-push"],
        deployKeysBypass: true,
      }),
  };
}

/** The key is added first, because a checkout would fail with a secret that GitHub does not know. */
export function deployKeySteps(
  forge: Forge,
  pair: { readonly private: string; readonly public: string },
): readonly SetupStep[] {
  return [
    addDeployKeyStep(forge, pair.public),
    ...GITHUB_ENVIRONMENTS.map((name) => ({
      what: `store that key as the secret ${PUSH_SECRET} in ${name}`,
      run: () => forge.setSecret(name, PUSH_SECRET, pair.private),
      hint: `delete the deploy key "${DEPLOY_KEY_TITLE}" under Settings → Deploy keys, so that the next attempt replaces it`,
    })),
  ];
}

export function addDeployKeyStep(forge: Forge, publicKey: string): SetupStep {
  return {
    what: "add a new deploy key with write access",
    run: () => forge.addDeployKey(DEPLOY_KEY_TITLE, publicKey.trim()),
    hint: ORGANIZATION_SETTING,
    warning: TOKEN_WARNING,
  };
}
