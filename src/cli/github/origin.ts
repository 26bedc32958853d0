import { originalEnvironment } from "../../adapters/system/environment.ts";
import type { ForgeSetup } from "../../features/github/adapters/forge.ts";
import type { Repository } from "../../ports/repository.ts";
import type { FleetContext } from "../fleet.ts";

/** The reference of this version's released GitHub action, or an empty string. build.mjs defines it. */
declare const __ROLLCALL_ACTION__: string;

interface OwnAction {
  /** `OWNER/NAME@COMMIT`, or an empty string if there is none. */
  readonly action: string;
  /** Pushes the action to origin and returns its tag. It is null for a published action. */
  readonly push: (() => Promise<string>) | null;
}

export const NO_ACTION: OwnAction = { action: "", push: null };

/** Returns this version's published action, or else a copy for the fleet's own repository. */
export async function ownAction(fleet: FleetContext, version: string): Promise<OwnAction> {
  if (__ROLLCALL_ACTION__ !== "") return { action: __ROLLCALL_ACTION__, push: null };
  if ((await fleet.repository.remote()) === null) return NO_ACTION;

  const { commitBundledAction, pushBundledAction } = await import("../../features/github/adapters/bundled-action.ts");
  const commit = await commitBundledAction(fleet.directory, __dirname, version);
  return { action: `${await repositoryName(fleet)}@${commit}`, push: () => pushBundledAction(fleet.directory, commit) };
}

/** Returns the repository's `OWNER/NAME`, even behind an SSH host alias or on GitHub Enterprise. */
export async function repositoryName({ repository }: FleetContext): Promise<string> {
  return ((await repository.remote()) ?? "").split("/").slice(-2).join("/");
}

/** Opens GitHub's API with GITHUB_TOKEN, for GITHUB_REPOSITORY if that is set, and otherwise for `origin`. */
export async function openForge(repository: Pick<Repository, "remote">): Promise<ForgeSetup> {
  const { forgeFromEnvironment } = await import("../../features/github/adapters/forge.ts");
  // The full remote name is used, so that a key never goes to a repository of the same name on another host.
  const GITHUB_REPOSITORY = originalEnvironment().GITHUB_REPOSITORY || (await repository.remote()) || "";
  return forgeFromEnvironment({ ...originalEnvironment(), GITHUB_REPOSITORY });
}
