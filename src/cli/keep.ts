import type { Command } from "commander";
import { GENERATION_OPTION } from "./options.ts";
import type { ActionWrapper } from "./output.ts";

export function addKeepCommand(program: Command, run: ActionWrapper): void {
  program
    .command("keep")
    .description("edit the repository so that it declares a manual change of a file or a package version")
    .argument("<node>", "the node that has the change")
    .argument("<item>", "as check and audit name it, such as /etc/motd or package:curl")
    .option("--sha256 <hash>", "keep only this content; it confirms a stack's file that others can write")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, node: string, item: string, options: { generation?: number | null; sha256?: string }) => {
        const { generation = null, sha256 } = options;
        const { runKeep } = await import("../features/keep/keep.ts");
        return fleet.overNodes((open) => runKeep({ ...fleet, open }, { node, item, generation, sha256 }));
      }),
    );
}
