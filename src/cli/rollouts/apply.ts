import type { Command } from "commander";
import type { SelectionFlags } from "../node-selection.ts";
import { addNodeSelectingCommand, selectionFromFlags } from "../node-selection.ts";
import { parseDurationOption } from "../options.ts";
import type { ActionWrapper } from "../output.ts";

interface ApplyFlags extends SelectionFlags {
  readonly diff: boolean;
  readonly dryRun: boolean;
  readonly allowUnmerged: boolean;
  readonly allowUnrecorded: boolean;
  readonly reason?: string;
  readonly wait?: number;
}

export function addApply(program: Command, run: ActionWrapper): void {
  addNodeSelectingCommand(program, "apply", "apply what main declares and repair drift, then verify it on the nodes")
    .option("--dry-run", "show what would change, without changing it", false)
    .option("--diff", "with --dry-run: also show how file content would change", false)
    .option("--allow-unmerged", "apply what is not on main, without canary or stages; needs --reason", false)
    .option(
      "--allow-unrecorded",
      "apply the last fetched commit while the remote is unreachable; needs --reason",
      false,
    )
    .option("--reason <text>", "reason, kept in the observed state")
    .option(
      "--wait <duration>",
      "wait for nodes that do not answer yet, such as 10m (default: no wait)",
      parseDurationOption("10m"),
    )
    .action(
      run(async (fleet, nodes: string[], options: ApplyFlags) => {
        const { runApply } = await import("../../features/rollouts/apply/apply.ts");
        const { dryRun, diff, allowUnmerged, allowUnrecorded, reason = null, wait: waitMs = null } = options;
        const wanted = {
          ...selectionFromFlags(nodes, options),
          dryRun,
          diff,
          allowUnmerged,
          allowUnrecorded,
          reason,
          waitMs,
        };

        const { repository, store } = allowUnrecorded ? await fleet.unrecorded() : fleet;
        const record = { store, signatures: fleet.signatures, ...(await fleet.caller()) };
        return fleet.overNodes((open) => runApply(repository, open, wanted, record));
      }),
    );
}
