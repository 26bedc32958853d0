import { type Command, Option } from "commander";
import type { ActionWrapper } from "./output.ts";
import type { ActionFlags } from "./restarts.ts";
import { runAction, withActionOptions } from "./restarts.ts";

interface BackupFlags extends ActionFlags {
  readonly list: boolean;
  readonly drill: boolean;
}

interface RestoreFlags extends Pick<ActionFlags, "dryRun" | "reason"> {
  readonly snapshot?: string;
  readonly from?: string;
  readonly to?: string;
  readonly into?: string;
  readonly path?: string;
  readonly empty: boolean;
  readonly asIs: boolean;
  readonly allowMissing: boolean;
  readonly keepImages: boolean;
}

export function addBackupCommands(program: Command, run: ActionWrapper): void {
  withActionOptions(program.command("backup"))
    .description("back up the data of a role or a node now, list its snapshots, or drill the newest")
    .argument("<unit-or-node>", "the role, such as role:shop, or a node for all of its data")
    .argument("[nodes...]", "node names or aliases (default: all nodes of the role)")
    .addOption(new Option("--list", "list the snapshots").default(false).conflicts(["drill", "dryRun"]))
    .option("--drill", "restore the newest backup beside the live data, and run its data_check", false)
    .action(
      run(async (fleet, unit: string, nodes: string[], flags: BackupFlags) => {
        if (flags.list) {
          const { runListSnapshots } = await import("../features/backups/snapshots/list-snapshots.ts");
          return fleet.untilInterrupted((ports) => runListSnapshots({ ...fleet, ...ports }, unit, nodes));
        }
        const { backupAction } = await import("../features/backups/backup-action.ts");
        return runAction(fleet, { action: backupAction(flags.drill), unit, nodes }, flags);
      }),
    );
  program
    .command("restore")
    .description("bring back the data of a rebuilt node, move it from another node, or return to a snapshot")
    .argument("<unit-or-node>", "the role, such as role:shop, or only the node for everything that waits there")
    .argument("[node]", "a node's name or alias")
    .option(
      "--snapshot <id-or-time>",
      "this snapshot, latest, or the last backup up to this time in UTC (default: the newest backup)",
    )
    .option("--from <node>", "move the data from a node of the same stage that no longer has the role")
    .option(
      "--empty",
      "restore nothing, and start with the storage as it is; it deletes nothing, and cancels a restore",
      false,
    )
    .option("--as-is", "an alias of --empty", false)
    .option("--allow-missing", "start data that has no backup as it is, and restore the rest", false)
    .option("--keep-images", "if other images wrote the snapshot, keep the present ones and run their jobs", false)
    .option("--to <release>", "if other images wrote the snapshot, return to their release and hold the role")
    .addOption(
      new Option("--into <directory>", "only extract the snapshot to this new directory on the node").conflicts([
        "from",
        "to",
        "empty",
        "asIs",
        "allowMissing",
        "keepImages",
      ]),
    )
    .option("--path <path>", "with --into, only this file or directory, such as ./uploads/2026 or VOLUME/FILE")
    .option("--dry-run", "show which snapshots would be restored", false)
    .option("--reason <text>", "reason, shown by rollcall history")
    .action(
      run(async (fleet, first: string, second: string | undefined, flags: RestoreFlags) => {
        const { snapshot = null, from = null, to = null, into = null, path = null, reason = null, dryRun } = flags;
        const subject = second === undefined ? { unit: null, node: first } : { unit: first, node: second };
        const options = {
          ...subject,
          snapshot,
          from,
          to,
          reason,
          dryRun,
          isEmpty: flags.empty || flags.asIs,
          allowsMissing: flags.allowMissing,
          keepsImages: flags.keepImages,
        };

        const caller = await fleet.caller();
        if (into !== null || path !== null) {
          const { runExtract } = await import("../features/backups/snapshots/extract.ts");
          return fleet.untilInterrupted((ports) =>
            runExtract({ ...fleet, ...ports }, { ...options, ...caller, into, path }),
          );
        }

        if (to !== null) {
          const { runRestoreToRelease } = await import("../features/rollback/restore-to-release.ts");
          return fleet.untilInterrupted((ports, report) =>
            runRestoreToRelease({ ...fleet, ...ports, report }, { ...options, ...caller }),
          );
        }

        const { runRestore } = await import("../features/backups/restore/restore.ts");
        return fleet.untilInterrupted((ports, report) =>
          runRestore({ ...fleet, ...ports, report }, { ...options, ...caller, to }),
        );
      }),
    );
}
