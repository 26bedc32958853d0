import type { Command } from "commander";
import { BY_OPTION } from "../options.ts";
import type { ActionWrapper } from "../output.ts";

interface FreezeFlags {
  readonly reason?: string;
  readonly until?: string;
  readonly except?: readonly string[];
  readonly by?: string;
}

/** Adds `freeze` and `unfreeze`. */
export function addFreezeCommands(program: Command, run: ActionWrapper): void {
  program
    .command("freeze")
    .description("stop all changes to the fleet, without a pull request; nodes in progress finish")
    .option("--reason <text>", "reason, shown on the board and in plans (required)")
    .option(
      "--until <time>",
      "end by itself: 2h, 3d, 2027-01-04 (the end of that day in UTC) or 2027-01-04T08:00+01:00",
    )
    .option("--except <units...>", "units that may still change, such as role:web; reboot:nodes allows reboots")
    .option(...BY_OPTION)
    .action(
      run(async (fleet, { reason, until, except = [], by }: FreezeFlags) => {
        const { runFreeze } = await import("../../features/rollouts/freeze/freeze.ts");

        const request = {
          reason: reason ?? null,
          until: until ?? null,
          except,
          by: by ?? (await fleet.caller()).actor,
        };
        return fleet.overNodes((open) => runFreeze({ ...fleet, open }, request));
      }),
    );
  program
    .command("unfreeze")
    .description("end a freeze; the next run applies what is due")
    .option("--reason <text>", "reason, shown by rollcall history")
    .option(...BY_OPTION)
    .action(
      run(async (fleet, { reason, by }: FreezeFlags) => {
        const { runUnfreeze } = await import("../../features/rollouts/freeze/freeze.ts");
        const request = { reason: reason ?? null, by: by ?? (await fleet.caller()).actor };
        return fleet.overNodes((open) => runUnfreeze({ ...fleet, open }, request));
      }),
    );
}
