import type { Command } from "commander";
import { GENERATION_OPTION } from "../options.ts";
import type { ActionWrapper } from "../output.ts";

export function addNodeFactsCommand(node: Command, run: ActionWrapper): void {
  node
    .command("facts")
    .description("read OS, addresses and size from machines, for templates")
    .argument("[nodes...]", "names or aliases (default: all)")
    .option("--write", "store them in the nodes' files")
    .option(...GENERATION_OPTION)
    .action(
      run(
        async (
          fleet,
          nodes: string[],
          { write = false, generation = null }: { write?: boolean; generation?: number | null },
        ) => {
          const { runNodeFacts } = await import("../../features/roster/nodes/node-facts.ts");
          return fleet.overNodes((open) => runNodeFacts({ ...fleet, open }, { nodes, write, generation }));
        },
      ),
    );
}
