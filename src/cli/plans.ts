import type { Command } from "commander";
import { AT_OPTION, fleetAsOf } from "./options.ts";
import type { ActionWrapper } from "./output.ts";

interface PlanFlags {
  readonly base?: string;
  readonly live: boolean;
  readonly diff: boolean;
  readonly simulate?: string;
}

interface BoardFlags {
  readonly unit?: string;
  readonly markdown: boolean;
  readonly html?: string;
  readonly at?: Date;
}

/** Adds the `plan` and `board` commands. */
export function addPlanCommands(program: Command, run: ActionWrapper): void {
  program
    .command("plan")
    .description("show what a merge would do; contacts no node")
    .option("--base <ref>", "commit to compare with (default: main)")
    .option("--live", "read the nodes now instead of using the observed state", false)
    .option("--diff", "also show how file content would change, except secrets", false)
    .option("--simulate <faults>", "simulate the merge run with faults, such as 'web-02 fails, desk-01 unreachable'")
    .action(
      run(async (fleet, options: PlanFlags) => {
        const { runPlan, runSimulation } = await import("../features/plans/plan.ts");
        const { memorySimulator: simulator } = await import("../adapters/memory/simulator.ts");
        const ports = { ...fleet, simulator, open: null };
        const request = { base: options.base ?? null, scheduleMs: null };
        if (options.simulate !== undefined) return runSimulation(ports, request, options.simulate);
        if (!options.live) return runPlan(ports, request, options);
        return fleet.overNodes((open) => runPlan({ ...ports, open }, request, options));
      }),
    );
  program
    .command("board")
    .description("show where each unit is applied, claimed, pending or declined")
    .option("--unit <unit>", "only this unit, role:<name>")
    .option(...AT_OPTION)
    .option("--markdown", "print Markdown, for a job summary", false)
    .option("--html <file>", "also write it as one HTML page; - prints the page instead")
    .action(
      run(async (fleet, { unit, markdown, html, at }: BoardFlags) => {
        const ports = await fleetAsOf(fleet, at);
        if ("exitCode" in ports) return ports;
        const { runBoard } = await import("../features/board/board.ts");
        const { writeFileAtomically } = await import("../adapters/files/atomic-write.ts");
        const keep = html === undefined ? null : (page: string) => writeFileAtomically(html, page);
        return runBoard(ports, { unit: unit ?? null, markdown, page: html === "-" ? "text" : keep });
      }),
    );
}
