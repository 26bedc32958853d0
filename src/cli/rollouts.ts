import { type Command, Option } from "commander";
import type { OperatorCommand } from "../features/rollouts/signals/rollout-signal.ts";
import { BUDGET_OPTION, BY_OPTION, parseDurationOption, parseWholeNumber } from "./options.ts";
import type { ActionWrapper } from "./output.ts";
import { addApply } from "./rollouts/apply.ts";
import { addFreezeCommands } from "./rollouts/freeze.ts";

/** Adds the commands that run, inspect and control rollouts. */
export function addRolloutCommands(program: Command, run: ActionWrapper): void {
  addReconcile(program, run);
  addApply(program, run);
  addFreezeCommands(program, run);

  const rollout = program.command("rollout").description("show and control rollouts");
  rollout
    .command("list")
    .description("list current and unfinished rollouts")
    .option("--all", "include older rollouts", false)
    .action(
      run(async (fleet, options: { all: boolean }) => {
        const { runRolloutList } = await import("../features/rollouts/status/rollout-read.ts");
        return runRolloutList(fleet, options);
      }),
    );

  addReader(rollout, run, "get", "print the whole state as one document");
  addStatus(rollout, run);
  addReader(rollout, run, "nodes", "list its nodes");
  for (const [word, description] of Object.entries(SIGNAL_DESCRIPTIONS))
    addSignalCommand(rollout, run, word as RolloutSignal, description);
  addHistory(program, run);
  addCompact(program.command("observed").description("maintain the branch with the observed state"), run);
}

function addHistory(program: Command, run: ActionWrapper): void {
  program
    .command("history")
    .description("show what happened, newest first: changes, results and operators' commands")
    .argument("[node-or-unit]", "only this node, or this unit, such as role:edge")
    .option("--most <n>", "how many entries", parseWholeNumber, 50)
    .option("--events", "print CloudEvents, one per line, oldest first", false)
    .action(
      run(async (fleet, about: string | undefined, { most, events }: { most: number; events: boolean }) => {
        const log = await import("../features/rollouts/history/log.ts");
        return events ? log.runEvents(fleet, about ?? null) : log.runLog(fleet, { about: about ?? null, most });
      }),
    );
}

interface LockFlags {
  readonly takeOverLock: boolean;
  readonly reason?: string;
}

function addReconcile(program: Command, run: ActionWrapper): void {
  program
    .command("reconcile")
    .description("apply all merged changes that are due, in waves; verify and record them")
    .option(...BUDGET_OPTION)
    .option("--take-over-lock", "take over the fleet lock from its holder; needs --reason", false)
    .option("--main-rewritten", "main's history was rewritten on purpose; needs --reason", false)
    .option(
      "--state-lost",
      "start without observed state on nodes that this fleet already manages; needs --reason",
      false,
    )
    .option("--reason <text>", "reason, kept in the observed state")
    .option("--scheduled", "run unattended, observing rollout.hours", false)
    .action(
      run(
        async (
          fleet,
          options: LockFlags & { budget?: number; mainRewritten: boolean; stateLost: boolean; scheduled: boolean },
        ) => {
          const { runReconcile } = await import("../features/rollouts/reconcile/reconcile.ts");
          const {
            budget = null,
            takeOverLock,
            mainRewritten,
            stateLost,
            reason = null,
            scheduled: isScheduled,
          } = options;

          const request = {
            budgetMs: budget,
            takeOverLock,
            mainRewritten,
            stateLost,
            reason,
            isScheduled,
            ...(await fleet.caller()),
          };
          return fleet.untilInterrupted((nodes) => runReconcile({ ...fleet, ...nodes }, request));
        },
      ),
    );
}

/** `rollback` is a command of its own. */
type RolloutSignal = Exclude<OperatorCommand["say"], "rollback">;

const SIGNAL_DESCRIPTIONS: Readonly<Record<RolloutSignal, string>> = {
  start:
    "end a rollback's hold, which can release the bad version again; or start a manual parcel or a canceled rollout",
  pause: "start no further wave until resume",
  resume: "continue a paused rollout; failed nodes wait for retry",
  cancel: "start no further wave until start; applied changes stay",
  force: "parcels only: continue without verification; needs --reason",
  skip: "parcels only: continue without these nodes; needs --reason",
  promote: "approve the next stage; with --reason it also opens during a soak",
  "approve-canary": "let the next nodes follow a claimed canary, or that of a breaking upgrade",
  retry: "retry the failed nodes, or the nodes named",
};

const UNIT = "role:<name>, or one rollout of it, role:<name>@<digest>";

function addStatus(rollout: Command, run: ActionWrapper): void {
  rollout
    .command("status")
    .description("show status, reason and next command")
    .argument("<unit>", UNIT)
    .option("--watch", "show it again whenever it changes, until the rollout has ended or stopped", false)
    .action(
      run(async (fleet, unit: string, { watch }: { watch: boolean }) => {
        const { runRolloutStatus } = await import("../features/rollouts/status/rollout-read.ts");
        if (!watch) return runRolloutStatus(fleet, unit);
        const { watchRolloutStatus } = await import("./rollouts/watch.ts");
        return watchRolloutStatus(() => runRolloutStatus(fleet, unit));
      }),
    );
}

function addReader(rollout: Command, run: ActionWrapper, verb: "get" | "nodes", description: string): void {
  rollout
    .command(verb)
    .description(description)
    .argument("<unit>", UNIT)
    .action(
      run(async (fleet, unit: string) => {
        const read = await import("../features/rollouts/status/rollout-read.ts");
        const verbs = { get: read.runRolloutGet, nodes: read.runRolloutNodes };
        return verbs[verb](fleet, unit);
      }),
    );
}

interface SignalFlags {
  readonly reason?: string;
  readonly by?: string;
  readonly acceptAlreadyTrue?: boolean;
  readonly allowIrreversible?: true;
}

function addSignalCommand(rollout: Command, run: ActionWrapper, say: RolloutSignal, description: string): void {
  const command = rollout.command(say).description(description).argument("<unit>", UNIT);
  if (say === "skip" || say === "retry") command.argument(say === "skip" ? "<nodes...>" : "[nodes...]", "node names");
  if (say === "start")
    command.option("--allow-irreversible", "start a release that may be older than its data; needs --reason");

  if (say === "resume")
    command.option("--accept-already-true", "accept nodes that needed no change; needs --reason", false);
  command
    .option("--reason <text>", "reason, kept in the observed state")
    .option(...BY_OPTION)
    .action(
      run(async (fleet, unit: string) => {
        const { runRolloutSignal } = await import("../features/rollouts/signals/rollout-signal.ts");
        const { reason = null, by, acceptAlreadyTrue = false, allowIrreversible } = command.opts<SignalFlags>();
        const who = by ?? (await fleet.caller()).actor;
        const nodes = command.args.slice(1);
        const signal = { unit, say, nodes, reason, acceptAlreadyTrue, allowIrreversible, by: who, runId: fleet.runId };
        if (say !== "promote") return runRolloutSignal(fleet, signal);
        const { runPromote } = await import("../features/rollouts/signals/run-promote.ts");
        return runPromote(fleet, signal);
      }),
    );
}

function addCompact(observed: Command, run: ActionWrapper): void {
  observed
    .command("compact")
    .description("remove old history from the observed branch")
    .addOption(
      new Option("--keep <duration>", "keep the logs of rollouts that ended within this time")
        .argParser(parseDurationOption("90d", 0))
        .default(90 * 86_400_000, "90d"),
    )
    .option("--take-over-lock", "take over the fleet lock from its holder; needs --reason", false)
    .option("--reason <text>", "reason, kept in the observed state")
    .action(
      run(async (fleet, { keep, takeOverLock, reason }: LockFlags & { keep: number }, command: Command) => {
        if (takeOverLock !== (reason !== undefined)) command.error("error: --take-over-lock and --reason go together");
        const { runCompact } = await import("../features/rollouts/history/observed.ts");
        const { holder } = await fleet.caller();
        return runCompact(fleet, { keepMs: keep, holder, runId: fleet.runId, takeOver: reason ?? null });
      }),
    );
}
