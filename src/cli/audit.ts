import type { Command } from "commander";
import type { SelectionFlags } from "./node-selection.ts";
import { addNodeSelectingCommand, selectionFromFlags, withSelection } from "./node-selection.ts";
import type { ActionWrapper } from "./output.ts";

/** Adds the commands that read nodes. */
export function addAuditCommands(program: Command, run: ActionWrapper): void {
  addNodeSelectingCommand(program, "check", "show how nodes differ from the repository, read-only")
    .option("--diff", "also show how file content differs, except secrets", false)
    .option(
      "--preview",
      "check main instead of this clone, and list the tasks that its observed Ansible roles would change",
      false,
    )
    .action(
      run(async (fleet, nodes: string[], options: CheckFlags) => {
        const { runCheck } = await import("../features/audit/check.ts");
        const wanted = { ...selectionFromFlags(nodes, options), diff: options.diff, preview: options.preview };
        return fleet.overNodes((open) => runCheck({ ...fleet, open }, wanted));
      }),
    );

  addNodeSelectingCommand(program, "ps", "show what runs on the nodes now: versions, health, backups and disks").action(
    run(async (fleet, nodes: string[], options: SelectionFlags) => {
      const { runPs } = await import("../features/audit/ps/ps.ts");
      return fleet.overNodes((open) => runPs({ ...fleet, open }, selectionFromFlags(nodes, options)));
    }),
  );

  addAsk(program, run);

  addNodeSelectingCommand(
    program,
    "audit",
    "check the whole fleet: drift, nodes not responding, nodes marked down; records the result, on which heal acts",
  ).action(
    run(async (fleet, nodes: string[], options: SelectionFlags) => {
      const { runAudit } = await import("../features/audit/audit.ts");
      return fleet.overNodes((open) => runAudit({ ...fleet, open }, selectionFromFlags(nodes, options)));
    }),
  );
}

function addAsk(program: Command, run: ActionWrapper): void {
  const fact = "updates, package:openssl, service:ssh.service or file:/etc/hosts";
  const command = program.command("ask").description("ask many nodes for one fact, read-only").argument("<fact>", fact);
  withSelection(command).action(
    run(async (fleet, written: string, nodes: string[], options: SelectionFlags) => {
      const { runFactQuery } = await import("../features/audit/ask/ask.ts");
      return fleet.overNodes((open) => runFactQuery({ ...fleet, open }, written, selectionFromFlags(nodes, options)));
    }),
  );
}

interface CheckFlags extends SelectionFlags {
  readonly diff: boolean;
  readonly preview: boolean;
}
