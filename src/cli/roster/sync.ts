import { buffer } from "node:stream/consumers";
import type { Command } from "commander";
import { originalEnvironment } from "../../adapters/system/environment.ts";
import { recommendCommand } from "../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { HostKeyScanner } from "../../ports/host-key-scanner.ts";
import { collectOption, GENERATION_OPTION } from "../options.ts";
import type { ActionWrapper } from "../output.ts";

interface SyncFlags {
  readonly source: string;
  readonly class?: readonly string[];
  readonly prune: boolean;
  readonly scan: boolean;
  readonly check: boolean;
  readonly generation?: number | null;
}

export const SCAN_OPTION = [
  "--scan",
  "collect missing host keys from the machines, trusting on first use",
  false,
] as const;

export async function openScanner(): Promise<HostKeyScanner> {
  const { hostKeyScanner } = await import("../../adapters/ssh/scan-host-keys.ts");
  return hostKeyScanner(originalEnvironment());
}

export function addNodeSyncCommand(node: Command, run: ActionWrapper): void {
  node
    .command("sync")
    .description("add and update nodes from JSON on standard input, such as that of OpenTofu or ansible-inventory")
    .requiredOption("--source <name>", "a name for this list; only its own nodes are changed")
    .option("--prune", "remove the nodes of this source that the list lacks", false)
    .option(...SCAN_OPTION)
    .option("--check", "write nothing, and exit 1 if the roster differs", false)
    .option("--class <group>", "an Ansible group that is a class (repeatable)", collectOption)
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, { source, class: classes = [], prune, scan, check, generation = null }: SyncFlags) => {
        if (scan && check) return usage("--check contacts no node, so it cannot be combined with --scan");
        if (process.stdin.isTTY) return usage("the list of nodes is read from standard input");
        const { runNodeSync } = await import("../../features/roster/sync/sync-nodes.ts");
        const { readAnsibleList } = await import("../../features/ansible-import/inventory/ansible-list.ts");
        const readInventory = (inventory: object) => readAnsibleList(inventory, classes);
        const input = await buffer(process.stdin);
        const scanner = scan ? await openScanner() : null;
        return runNodeSync(fleet, { source, input, readInventory, prune, check, scanner, generation });
      }),
    );
}

function usage(message: string): CommandResult {
  const hint = [
    { ...recommendCommand("node sync", "--source", "cloud"), before: "Example: tofu output -json nodes | " },
  ];
  return refused({ code: "usage", message, hint }, EXIT.usage);
}
