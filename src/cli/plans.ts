import { type Command, Option } from "commander";
import type { ActionWrapper } from "./output.ts";

interface PlanFlags {
  readonly base?: string;
  readonly live: boolean;
  readonly diff: boolean;
  readonly markdown: boolean;
  readonly simulate?: string;
}

export function addPlanCommand(program: Command, run: ActionWrapper): void {
  program
    .command("plan")
    .description("show what a merge would do; contacts no node")
    .option("--base <ref>", "commit to compare with (default: main)")
    .option("--live", "read the nodes now instead of using the observed state", false)
    .option("--diff", "also show how file content would change, except secrets", false)
    .addOption(
      new Option("--markdown", "print the comment that a pull request would get")
        .default(false)
        .conflicts(["diff", "simulate"]),
    )
    .option("--simulate <faults>", "simulate the merge run with faults, such as 'web-02 fails, desk-01 unreachable'")
    .action(
      run(async (fleet, options: PlanFlags) => {
        const { runPlan, runSimulation } = await import("../features/plans/plan.ts");
        const { memorySimulator: simulator } = await import("../simulation/adapters/simulator.ts");
        const ports = { ...fleet, simulator, open: null };
        const request = { base: options.base ?? null, scheduleMs: null };
        if (options.simulate !== undefined) return runSimulation(ports, request, options.simulate);

        const plan = options.markdown
          ? (await import("../features/github/plan/plan-markdown.ts")).runPlanMarkdown
          : runPlan;
        if (!options.live) return plan(ports, request, options);
        return fleet.overNodes((open) => plan({ ...ports, open }, request, options));
      }),
    );
}
