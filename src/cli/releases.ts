import { setTimeout } from "node:timers/promises";
import type { Command } from "commander";
import { originalEnvironment } from "../adapters/system/environment.ts";
import { writeText } from "../adapters/system/streams.ts";
import type { JobTrigger } from "../features/releases/application.ts";
import type { ReleasePorts } from "../features/releases/release-ports.ts";
import { ReleaseError } from "../model/release-error.ts";
import type { CommandResult } from "../output/result.ts";
import type { FleetContext } from "./fleet.ts";
import { repositoryName } from "./github/origin.ts";
import { collectOption, parseDurationOption } from "./options.ts";
import type { ActionWrapper } from "./output.ts";

interface ReleaseFlags {
  readonly set?: readonly string[];
  readonly files?: string;
  readonly stack?: string;
  readonly merge: boolean;
  readonly timeout?: number;
  readonly dryRun: boolean;
}

/** The token of a GitHub App lasts an hour. */
const DEFAULT_TIMEOUT_MS = 45 * 60_000;

export function addReleaseCommand(program: Command, run: ActionWrapper): void {
  program
    .command("release")
    .description("in an application's clone: open a pull request in the fleet (-C) that releases this commit")
    .argument("<role>", "such as role:shop")
    .option("--set <name=value>", "a value in the role's vars, or in a stack's env or .env; repeatable", collectOption)
    .option("--files <dir>", "copy this committed directory of the application into the stack's source")
    .option("--stack <name>", "the stack, if the role has several")
    .option("--merge", "merge it unless it needs a person, and wait for the rollout", false)
    .option("--timeout <duration>", "how long --merge waits (default: 45m)", parseDurationOption("45m"))
    .option("--dry-run", "list the files that would change, and say whether it needs a person", false)
    .action(run(release));
}

async function release(fleet: FleetContext, role: string, flags: ReleaseFlags): Promise<CommandResult> {
  const { runRelease } = await import("../features/releases/release.ts");
  const { releaseFailure } = await import("../features/releases/release-result.ts");
  const { workflowRun } = await import("../features/github/adapters/workflow-run.ts");
  const { set = [], files = null, stack = null, timeout: timeoutMs = DEFAULT_TIMEOUT_MS, merge, dryRun } = flags;

  const result = await openPorts(fleet)
    .then((ports) => runRelease(ports, { role, set, files, stack, merge, dryRun, timeoutMs }))
    .catch((error: unknown) => {
      if (process.env.ROLLCALL_DEBUG !== undefined) throw error;
      return releaseFailure(error);
    });

  await workflowRun({ directory: null, quiet: true }).output("state", result.state);
  return result;
}

async function openPorts(fleet: FleetContext): Promise<ReleasePorts> {
  const { openApplication } = await import("../features/releases/adapters/application.ts");
  const { branchWriter } = await import("../adapters/git/branch-editor.ts");
  const { trustWorkspace } = await import("../adapters/git/trust-workspace.ts");
  const { forgeFromEnvironment } = await import("../features/github/adapters/forge.ts");
  const { memorySimulator } = await import("../simulation/adapters/simulator.ts");

  for (const directory of [process.cwd(), fleet.directory]) trustWorkspace(directory, process.env);
  const application = await openApplication(process.cwd(), fleet.directory, readTrigger());

  // The job's own variable names the application.
  const setup = forgeFromEnvironment({ ...originalEnvironment(), GITHUB_REPOSITORY: await repositoryName(fleet) });
  return {
    ...fleet,
    application,
    simulator: memorySimulator,
    branches: branchWriter(fleet.directory, fleet.repository),
    openForge() {
      if (setup.kind === "ready") return setup.forge;
      const hint = "clone the fleet from GitHub, and set GITHUB_TOKEN to a token for its repository";
      throw new ReleaseError(setup.message, { code: setup.code, hint: setup.code === "api-url" ? setup.hint : hint });
    },
    sleep: (milliseconds) => setTimeout(milliseconds),
    report: (line) => writeText(process.stderr, `${line}\n`),
  };
}

/** A workflow that runs on each push may dispatch this one with its own token, which is no request. */
function readTrigger(): JobTrigger {
  const { GITHUB_EVENT_NAME: event = "", GITHUB_ACTOR: actor } = originalEnvironment();
  if (event === "schedule") return "schedule";
  return event.endsWith("_dispatch") && actor !== "github-actions[bot]" ? "dispatch" : "push";
}
