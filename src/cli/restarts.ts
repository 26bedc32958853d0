import type { Command } from "commander";
import type { ActionOptions } from "../features/restarts/actions/run-action-command.ts";
import type { CommandResult } from "../output/result.ts";
import type { FleetContext } from "./fleet.ts";
import { collectOption } from "./options.ts";
import type { ActionWrapper } from "./output.ts";

export interface ActionFlags {
  readonly dryRun: boolean;
  readonly fromStart: boolean;
  readonly reason?: string;
}

interface RestartFlags extends ActionFlags {
  readonly service?: readonly string[];
}

export function addRestartCommands(program: Command, run: ActionWrapper): void {
  withActionOptions(program.command("restart"))
    .description("restart the services of a role in waves, with drains and health checks; applies nothing")
    .argument("<unit>", "the role, such as role:web")
    .argument("[nodes...]", "node names or aliases (default: all nodes of the role)")
    .option("--service <name>", "only this service, such as nginx or shop/app (repeatable)", collectOption)
    .action(
      run(async (fleet, unit: string, nodes: string[], flags: RestartFlags) => {
        const { restartAction } = await import("../features/restarts/restart-action.ts");
        return runAction(fleet, { action: restartAction(flags.service ?? []), unit, nodes }, flags);
      }),
    );

  withActionOptions(program.command("reboot"))
    .description("reboot nodes in waves, with drains and health checks; applies nothing")
    .argument("<nodes...>", "node names or aliases")
    .action(
      run(async (fleet, nodes: string[], flags: ActionFlags) => {
        const { REBOOT_ACTION } = await import("../features/restarts/reboot-action.ts");
        return runAction(fleet, { action: REBOOT_ACTION, unit: null, nodes }, flags);
      }),
    );
}

export function withActionOptions(command: Command): Command {
  return command
    .option("--dry-run", "show the waves, without contacting a node", false)
    .option("--from-start", "also repeat the nodes that an unfinished request has done", false)
    .option("--reason <text>", "reason, shown by rollcall history");
}

export async function runAction(
  fleet: FleetContext,
  subject: Pick<ActionOptions, "action" | "unit" | "nodes">,
  { dryRun, fromStart, reason }: ActionFlags,
): Promise<CommandResult> {
  const { runActionCommand } = await import("../features/restarts/actions/run-action-command.ts");
  const options = { ...subject, dryRun, fromStart, reason: reason ?? null, comment: null, ...(await fleet.caller()) };
  return fleet.untilInterrupted((ports) => runActionCommand({ ...fleet, ...ports }, options));
}
