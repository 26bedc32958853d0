import { homedir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { repositoryPrefixOf } from "../../adapters/git/git-directory.ts";
import { originalEnvironment } from "../../adapters/system/environment.ts";
import { writeText } from "../../adapters/system/streams.ts";
import { gitClone } from "../../features/github/adapters/clone.ts";
import { openKeyDirectory } from "../../features/github/adapters/key-directory.ts";
import { workflowFiles } from "../../features/github/adapters/workflow-files.ts";
import { type BootstrapOptions, runGitHubBootstrap } from "../../features/github/bootstrap/bootstrap.ts";
import type { GeneratedWorkflows } from "../../features/github/bootstrap/bootstrap-ports.ts";
import { RELEASE_LAUNCHER } from "../../features/github/workflows/templates/release-launcher.ts";
import { runWorkflows } from "../../features/github/workflows/workflows.ts";
import { runReconcile } from "../../features/rollouts/reconcile/reconcile.ts";
import type { WorkflowFile } from "../../model/github/workflow-file.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { RunFactory } from "../../workspace/ports.ts";
import { createFleetContext, type FleetContext } from "../fleet.ts";
import { openForge, ownAction, repositoryName } from "./origin.ts";

const NO_ORIGIN = {
  code: "no-repository",
  message: "this clone has no remote origin",
  hint: "run git remote add origin URL for an empty repository, or create one: gh repo create OWNER/NAME --private --source .",
};

const NO_TOKEN_HINT = "begin the command with GITHUB_TOKEN=$(gh auth token), as an administrator of the repository";

/** Runs `github bootstrap` with the real adapters. */
export async function bootstrapGitHub(
  fleet: FleetContext,
  version: string,
  options: BootstrapOptions,
): Promise<CommandResult> {
  const { directory, repository, clock, signatures } = fleet;
  if ((await repository.remote()) === null) return refused(NO_ORIGIN, EXIT.refused);
  const setup = await openForge(repository);
  if (setup.kind === "problem")
    return refused({ ...setup, ...(setup.code === "no-token" && { hint: NO_TOKEN_HINT }) }, EXIT.refused);

  // A context reads the rules for signing once, and an empty remote has none yet.
  const reopen = (): FleetContext => createFleetContext(directory);
  const host = new URL(originalEnvironment().GITHUB_API_URL || "https://github.com").hostname.replace(/^api\./, "");
  const keysOf = (name: string): string => join(homedir(), ".config", "rollcall", "ci", host, name.toLowerCase());

  return runGitHubBootstrap(
    {
      // The command pushes the clone itself, so it needs no note about unpushed commits.
      repository: reopen().repository,
      clock,
      signatures,
      forge: setup.forge,
      clone: gitClone(directory, repository, clock, fleet.convertObserved),
      cipher: await fleet.openCipher(),
      openKeys: (name) => openKeyDirectory(keysOf(name), directory),
      connect: (keyFile, work) => connect(fleet, keyFile, work),
      workflows: () => workflowFiles(directory, [RELEASE_LAUNCHER]),
      generateWorkflows: (branch) => generateWorkflows(fleet, version, branch),
      store: (branch) => reopen().store(branch),
      reconcile: () => reconcile(reopen()),
      holder: (await fleet.caller()).holder,
      announce: (what) => writeText(process.stderr, `${what}\n`),
      wait: (ms) => setTimeout(ms),
    },
    options,
  );
}

async function connect<Value>(
  fleet: FleetContext,
  keyFile: string | null,
  work: (open: RunFactory) => Promise<Value>,
): Promise<Value> {
  let value: Value | undefined;
  const keepValue = async (open: RunFactory): Promise<CommandResult> => {
    value = await work(open);
    return { exitCode: EXIT.ok, document: null, text: () => "" };
  };

  // A workflow has neither the operator's agent nor their SSH configuration.
  await fleet.overNodes(keepValue, keyFile === null ? {} : { environment: { ROLLCALL_SSH_KEY_FILE: keyFile } });
  return value as Value;
}

async function generateWorkflows(
  fleet: FleetContext,
  version: string,
  branch: string,
): Promise<GeneratedWorkflows | CommandResult> {
  const { action, push } = await ownAction(fleet, version);
  const files: WorkflowFile[] = [];
  const result = await runWorkflows(fleet, {
    version,
    named: null,
    released: action,
    home: await repositoryName(fleet),
    branch,
    directory: repositoryPrefixOf(fleet.directory).slice(0, -1),
    present: await workflowFiles(fleet.directory, [RELEASE_LAUNCHER]),
    write: async (file, text) => void files.push({ file, text }),
  });
  if (result.exitCode !== EXIT.ok) return { ...result, exitCode: EXIT.refused };
  return { files, pushAction: async () => push?.() };
}

async function reconcile(fleet: FleetContext): Promise<CommandResult> {
  const request = {
    budgetMs: null,
    takeOverLock: false,
    mainRewritten: false,
    reason: null,
    ...(await fleet.caller()),
  };
  return fleet.overNodes((open) => runReconcile({ ...fleet, open, interrupted: () => false }, request));
}
