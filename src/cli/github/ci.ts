import { join } from "node:path";
import type { Command } from "commander";
import { originalEnvironment } from "../../adapters/system/environment.ts";
import type { RehearsalSummary } from "../../model/rehearsal/summary.ts";
import type { FleetContext } from "../fleet.ts";
import { BUDGET_OPTION, parseDurationOption, parseWholeNumber } from "../options.ts";
import type { ActionWrapper } from "../output.ts";
import type { RehearseFlags } from "../rehearsal/machines.ts";
import { engineOption } from "../rehearsal.ts";

const SCHEDULE = [
  "--schedule <duration>",
  "interval of the scheduled runs, such as 1h",
  parseDurationOption("30m or 1h"),
] as const;

interface PlanOptions {
  readonly fromRun: boolean;
  readonly overlapping: boolean;
  readonly schedule?: number;
  readonly rehearsal?: string;
}

interface MergeOptions {
  readonly budget?: number;
  readonly acceptEscalation?: string;
  readonly takeOverLock?: string;
  readonly mainRewritten?: string;
  readonly instead?: string;
  readonly answerTo?: string;
  readonly shardSize?: number;
  readonly shard?: string;
  readonly wave?: string;
  readonly cancelled?: boolean;
  readonly outputsMissing?: boolean;
  readonly handed?: string;
  readonly afterCancel?: boolean;
  readonly replan?: boolean;
  readonly schedule?: number;
}

/** Adds the `ci` commands that the GitHub workflows run. */
export function addCiCommands(program: Command, run: ActionWrapper): void {
  const ci = program.command("ci").description("commands for the GitHub workflows");
  const verb = (name: string, description: string) =>
    ci.command(name).description(description).option("--output <dir>", "directory for the full documents");
  verb("pull-request", "post the plan of a merge to its pull request; contacts no node")
    .option("--from-run", "post for a pull request run that could not write the comment", false)
    .option("--overlapping", "after a merge: plan the open pull requests again that change the same units", false)
    .option("--rehearsal <dir>", "with --from-run: add the result that a rehearsal's run left in this directory")
    .option(...SCHEDULE)
    .action(
      run(async (fleet, options: PlanOptions, command: Command) => {
        if (options.overlapping) {
          const { runCiReplan } = await import("../../features/github/plan/replan-overlaps.ts");
          return runCiReplan(await inWorkflow(fleet, command), options.schedule ?? null);
        }
        const { runCiPullRequest } = await import("../../features/github/plan/pull-request.ts");
        const { fromRun, schedule = null } = options;
        const rehearsal = options.rehearsal === undefined ? {} : { rehearsal: await readRehearsal(options.rehearsal) };
        return runCiPullRequest(await inWorkflow(fleet, command), { fromRun, scheduleMs: schedule, ...rehearsal });
      }),
    );

  verb("rehearse", "try a pull request on throwaway machines, in a job without keys")
    .addOption(engineOption())
    .action(
      run(async (fleet, { engine }: Pick<RehearseFlags, "engine">, command: Command) => {
        const { runCiRehearse } = await import("../../features/rehearsal/ci-rehearse.ts");
        const { rehearseInContainers } = await import("../rehearsal/machines.ts");
        const ports = await inWorkflow(fleet, command);
        const flags = { keep: false, fromScratch: false, trust: false, ...(engine && { engine }) };
        return runCiRehearse(ports, (base) =>
          rehearseInContainers(ports, { ...flags, ...(base !== null && { base }) }, program.version() ?? ""),
        );
      }),
    );

  verb("reconcile", "the merge run: compare with the reviewed plan, apply, report on GitHub")
    .option(...BUDGET_OPTION)
    .option("--accept-escalation <reason>", "allow changes that were not reviewed")
    .option("--take-over-lock <reason>", "take over the fleet lock from its holder")
    .option("--main-rewritten <reason>", "accept that main no longer descends from what was last reconciled")
    .option("--instead <command>", "run this instead of reconciling: apply UNIT|NODE…, or check UNIT|NODE…")
    .option(
      "--answer-to <comment>",
      "with --instead or --accept-escalation: the issue, comment and author of the request",
    )
    .option("--shard-size <n>", "split larger waves into jobs of about this many nodes", parseWholeNumber)
    .option("--shard <name>", "apply one job's part of a wave")
    .option("--wave <name>", "record the results of a wave's jobs, and start nothing")
    .option("--cancelled", "with --wave: a job was cancelled, so start no further run")
    .option("--outputs-missing", "with --wave: the runner dropped a job output, so free the lock and fail")
    .option("--after-cancel", "comment where a canceled run stopped; contacts no node")
    .option("--replan", "afterwards, plan the open pull requests again whose plan this run has outdated")
    .option(...SCHEDULE)
    .option("--handed <dir>", "with --shard and --wave: the output of the earlier jobs", ".")
    .action(
      run(async (fleet, options: MergeOptions, command: Command) => {
        const ports = await inWorkflow(fleet, command);
        const { handed = ".", shardSize } = options;
        if (options.afterCancel) {
          const { runCiAfterCancel } = await import("../../features/github/merge/after-cancel.ts");
          return runCiAfterCancel(ports, options.schedule ?? null);
        }

        if (options.shard !== undefined) {
          const { runShard } = await import("../../features/github/shards/shard.ts");
          const { readJobArtifact } = await import("../../features/github/adapters/job-artifacts.ts");
          const text = await readJobArtifact(handed, options.shard);
          return ports.untilInterrupted((nodes) => runShard({ ...ports, ...nodes }, text));
        }

        const replan = async (units: readonly string[]): Promise<void> => {
          if (!options.replan) return;
          const { replanInRun } = await import("../../features/github/plan/replan-overlaps.ts");
          await replanInRun(ports, { units, scheduleMs: options.schedule ?? null });
        };
        if (options.instead !== undefined) {
          const { runRequestedCommand } = await import("../../features/github/comments/requested-command.ts");
          const { actor } = await fleet.caller();
          const asked = { instead: options.instead, answerTo: options.answerTo ?? null, actor };
          return runRequestedCommand({ ...ports, replan }, asked, ports);
        }

        const { runCiReconcile } = await import("../../features/github/merge/reconcile.ts");
        const { requestAuthorOf } = await import("../../features/github/comments/requested-command.ts");
        const { budget = null, acceptEscalation = null, takeOverLock: takeOver, mainRewritten: rewritten } = options;

        const reasons = { takeOverLock: takeOver !== undefined, mainRewritten: rewritten !== undefined };
        const lock = { ...reasons, reason: takeOver ?? rewritten ?? null, ...(await fleet.caller()) };
        const request = {
          budgetMs: budget,
          acceptEscalation,
          acceptedBy: requestAuthorOf({ answerTo: options.answerTo ?? null, actor: lock.actor }),
          isScheduled: ports.event.name === "schedule",
          ...lock,
          ...(shardSize !== undefined && { shardSize }),
          ...(options.wave !== undefined && {
            wave: await endedWave(handed, options.outputsMissing ? null : options.wave),
            outputsMissing: options.outputsMissing === true,
            cancelled: options.cancelled === true,
          }),
        };
        return ports.untilInterrupted((nodes) => runCiReconcile({ ...ports, ...nodes, replan }, request));
      }),
    );

  verb("audit", "check the whole fleet, record the result, and report in one issue; changes no node").action(
    run(async (fleet, _options: object, command: Command) => {
      const { runCiAudit } = await import("../../features/github/audit/audit.ts");
      const ports = await inWorkflow(fleet, command);
      return ports.overNodes((open) => runCiAudit({ ...ports, open }));
    }),
  );

  verb("comment", "run the /rollcall command in the event's comment, and reply to it")
    .option(...SCHEDULE)
    .option("--live", "post a live plan (second job, with the key to the nodes)", false)
    .action(
      run(async (fleet, { live, schedule = null }: { live: boolean; schedule?: number | null }, command: Command) => {
        const ports = await inWorkflow(fleet, command);
        if (!live) {
          const { runCiComment } = await import("../../features/github/comments/comment.ts");
          const { commentSigner } = await import("../../adapters/signatures/sign-parcel.ts");
          return runCiComment({ ...ports, signer: commentSigner(originalEnvironment()) }, { scheduleMs: schedule });
        }
        const { runCiLiveComment } = await import("../../features/github/comments/comment-live.ts");
        // Host keys come from the working tree, which is a checkout of main and not of the pull request.
        return ports.overNodes((open) => runCiLiveComment({ ...ports, open }));
      }),
    );
}

async function readRehearsal(directory: string): Promise<RehearsalSummary> {
  const { readTextUpTo } = await import("../../features/github/adapters/job-artifacts.ts");
  const summaries = await import("../../model/rehearsal/summary.ts");
  const text = await readTextUpTo(join(directory, summaries.REHEARSAL_FILE), summaries.MAX_SUMMARY_BYTES);
  return (
    summaries.parseRehearsalSummary(text) ?? summaries.summaryWithoutPhases("The job left no result that can be read.")
  );
}

/** Loads the input of a finished wave and the result that each shard job reported. */
async function endedWave(directory: string, name: string | null) {
  const { findWaveName, readJobArtifact, readTextUpTo } = await import(
    "../../features/github/adapters/job-artifacts.ts"
  );
  const { parseShardResult, shardResultFileName, parseWaveFile } = await import(
    "../../features/github/shards/shard-files.ts"
  );
  const handed = parseWaveFile(await readJobArtifact(directory, name ?? (await findWaveName(directory))));
  const submissions = handed.shards.map(async (nodes, index) =>
    parseShardResult(
      await readTextUpTo(join(directory, shardResultFileName(index + 1)), nodes.length * MAX_BYTES_PER_NODE),
    ),
  );
  return { handed, submissions: await Promise.all(submissions) };
}

/** The allowed size of a shard job's result, in bytes per node. */
const MAX_BYTES_PER_NODE = 256 * 1024;

/**
 * Extends the fleet context with the GitHub event, workflow run and API client. Secrets are also masked in later
 * workflow steps.
 */
async function inWorkflow(fleet: FleetContext, command: Command) {
  const { createFleetContext } = await import("../fleet.ts");
  const { memorySimulator } = await import("../../simulation/adapters/simulator.ts");
  const { eventDefaultBranch, workflowEvent, workflowRun } = await import(
    "../../features/github/adapters/workflow-run.ts"
  );
  const { forgeFromEnvironment } = await import("../../features/github/adapters/forge.ts");
  const { output = null, json } = command.optsWithGlobals<{ output?: string; json: boolean }>();

  const setup = forgeFromEnvironment(originalEnvironment());
  const { repositoryPrefixOf } = await import("../../adapters/git/git-directory.ts");
  const { setOriginHead } = await import("../../adapters/git/git-lineage.ts");
  const { trustWorkspace } = await import("../../adapters/git/trust-workspace.ts");
  trustWorkspace(fleet.directory, process.env);
  await setOriginHead(fleet.directory, eventDefaultBranch() ?? "main");

  const run = workflowRun({ directory: output, quiet: json, prefix: repositoryPrefixOf(fleet.directory) });
  return {
    ...createFleetContext(fleet.directory, run.mask, command),
    simulator: memorySimulator,
    event: workflowEvent(),
    run,
    forge: setup.kind === "ready" ? setup.forge : null,
    forgeProblem: setup.kind === "ready" ? "" : `${setup.message}. ${setup.hint}`,
  };
}
