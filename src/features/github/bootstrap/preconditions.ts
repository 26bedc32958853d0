import { RefusedError } from "../../../kit/expected-error.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { RepositorySettings, TokenAccess } from "../../../model/github/forge.ts";
import type { Refusal } from "../../../output/result.ts";
import { isFreePlan, settingsFindings, visibilityFinding } from "../doctor/repo-findings.ts";
import { requireReadable } from "../setup/setup-step.ts";
import type { BootstrapPorts } from "./bootstrap-ports.ts";

export const FREE_PLAN_RISK =
  "everyone who can push a branch can read the keys, and so has root on every node and can read the fleet's secrets";

/** The repository on GitHub and its clone, before any change. */
export interface BootstrapTarget {
  /** `OWNER/NAME`. */
  readonly name: string;
  readonly settings: RepositorySettings;
  readonly scopes: TokenAccess["scopes"];
  readonly isFree: boolean;
  readonly branch: string;
  readonly head: string;
  /** The tip of the branch on origin, or null if the repository is empty. */
  readonly pushed: string | null;
}

export function refuseBootstrap({ code, message, hint }: RefusedError["refusal"]): never {
  throw new RefusedError({ code, message: `${message}; nothing was changed`, hint });
}

/** Reads the token, the repository and the clone, and refuses if one of them is not ready. */
export async function readTarget(ports: BootstrapPorts, acceptsFreePlan: boolean): Promise<BootstrapTarget> {
  const { forge } = ports;
  const access = await forge.tokenAccess();
  if (access.kind === "failed")
    refuseBootstrap({ ...access, message: `the token cannot be checked: ${access.message}` });
  const { scopes, isAdministrator } = access.value;
  requireScope(scopes, "repo", "configure a private repository");

  const settings = await forge.settings();
  const name = await checkRepository(ports, settings, isAdministrator);
  const clone = await checkClone(ports, settings);

  const isFree = isFreePlan(await forge.guard(clone.branch));
  if (isFree && !acceptsFreePlan)
    refuseBootstrap({
      code: "free-plan",
      message: `${name} is on the free plan, without environments or rulesets: ${FREE_PLAN_RISK}`,
      hint: "upgrade the plan, or accept that with --free-plan",
    });
  return { name, settings, scopes, isFree, ...clone };
}

export function requireScope(scopes: TokenAccess["scopes"], scope: string, purpose: string): void {
  if (scopes === null || scopes.includes(scope)) return;
  refuseBootstrap({
    code: "token-scope",
    message: `the token lacks the scope ${scope}, which it needs to ${purpose}`,
    hint: `run gh auth refresh --scopes ${scope} without GITHUB_TOKEN set, and then begin this command with GITHUB_TOKEN=$(gh auth token)`,
  });
}

async function checkRepository(
  { repository }: BootstrapPorts,
  settings: RepositorySettings,
  isAdministrator: boolean | null,
): Promise<string> {
  const remote = (await repository.remote()) ?? "";
  if (settings.repository.kind === "failed" && settings.repository.code === "not-found")
    refuseBootstrap({
      code: "not-found",
      message: `the repository ${remote} does not exist, or the token may not see it`,
      hint: "create it without any file: gh repo create OWNER/NAME --private; in an organization, the token may need its approval or single sign-on",
    });

  const { name, private: isPrivate } = requireReadable(settings.repository);
  if (!`/${remote}`.toLowerCase().endsWith(`/${name.toLowerCase()}`))
    refuseBootstrap({
      code: "no-repository",
      message: `GitHub's repository is ${name}, but origin is ${remote}`,
      hint: "after a rename or a transfer, run git remote set-url origin URL; otherwise correct GITHUB_REPOSITORY",
    });

  if (isAdministrator === false)
    refuseBootstrap({
      code: "forbidden",
      message: `the token's owner is no administrator of ${name}`,
      hint: "use the token of someone with the role Admin; Maintain cannot create deploy keys or rulesets",
    });

  const actions = settingsFindings(settings, []).filter(({ code }) => code === "actions-enabled");
  const obstacle = isPrivate ? actions.find(({ level }) => level === "problem") : visibilityFinding(isPrivate);
  if (obstacle !== undefined) refuseBootstrap({ code: obstacle.code, message: obstacle.found, hint: obstacle.change });
  return name;
}

async function checkClone(
  { repository, clone }: BootstrapPorts,
  settings: RepositorySettings,
): Promise<Pick<BootstrapTarget, "branch" | "head" | "pushed">> {
  const status = await clone.status();
  if (status === null || status.changed.length > 0)
    refuseBootstrap({
      code: "dirty-tree",
      message: `this clone has ${status === null ? "no commit" : `uncommitted files: ${abbreviateList(status.changed)}`}`,
      hint: "commit what belongs to the fleet, and move the rest out of the clone",
    });

  const { branch, head } = status;
  if (branch === null)
    refuseBootstrap({
      code: "other-branch",
      message: "no branch is checked out",
      hint: "switch to the fleet's branch",
    });

  const pushed = (await repository.main())?.commit ?? null;
  if (pushed === null) return { branch, head, pushed };

  const otherBranch = findOtherDefaultBranch(settings, branch);
  if (otherBranch !== null) refuseBootstrap(otherBranch);
  if (await clone.isAncestor(pushed, head)) return { branch, head, pushed };

  if (await clone.isAncestor(head, pushed))
    refuseBootstrap({
      code: "behind-main",
      message: `this clone is behind origin/${branch}`,
      hint: `run git pull origin ${branch}`,
    });
  refuseBootstrap({
    code: "diverged-clone",
    message: `${branch} and origin/${branch} each have commits that the other lacks`,
    hint: `run git pull --no-rebase origin ${branch}, and add --allow-unrelated-histories if GitHub created the repository with a file`,
  });
}

/** Environments and rulesets follow GitHub's default branch, so the fleet must be there. */
export function findOtherDefaultBranch(
  settings: RepositorySettings,
  branch: string,
): (Refusal & { readonly hint: string }) | null {
  const { name, defaultBranch } = requireReadable(settings.repository);
  if (defaultBranch === branch) return null;
  return {
    code: "other-branch",
    message: `this clone is on ${branch}, but the default branch of ${name} is ${defaultBranch}`,
    hint: `if the fleet is on ${defaultBranch}, switch to it; otherwise push ${branch}, and select it under Settings → General → Default branch`,
  };
}
