import type { Command } from "commander";
import { AT, asOf } from "./options.ts";
import type { Run } from "./output.ts";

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
export function addPlanCommands(program: Command, run: Run): void {
  program
    .command("plan")
    .description("show what a merge would do: units, waves and every item; contacts no node")
    .option("--base <ref>", "commit to compare with (default: main)")
    .option("--live", "read the nodes now instead of using the observed state", false)
    .option("--diff", "also show how file content would change, except secrets", false)
    .option("--simulate <faults>", "simulate the merge run with faults, such as 'web-02 fails, desk-01 unreachable'")
    .action(
      run(async (fleet, options: PlanFlags) => {
        const { runPlan, runSimulation } = await import("../commands/plan/plan.ts");
        const { memorySimulator: simulator } = await import("../adapters/memory/simulator.ts");
        const ports = { ...fleet, simulator, open: null };
        const wish = { base: options.base ?? null, scheduleMs: null };
        if (options.simulate !== undefined) return runSimulation(ports, wish, options.simulate);
        if (!options.live) return runPlan(ports, wish, options);
        return fleet.overNodes((open) => runPlan({ ...ports, open }, wish, options));
      }),
    );
  program
    .command("board")
    .description("show where each unit is applied, claimed, pending or not for me")
    .option("--unit <unit>", "only this unit, role:<name>")
    .option(...AT)
    .option("--markdown", "print Markdown, for a job summary", false)
    .option("--html <file>", "also write it as one HTML page; - prints the page instead")
    .action(
      run(async (fleet, { unit, markdown, html, at }: BoardFlags) => {
        const ports = await asOf(fleet, at);
        if ("exitCode" in ports) return ports;
        const { runBoard } = await import("../commands/plan/board.ts");
        const { writeWhole } = await import("../adapters/files/atomic-write.ts");
        const keep = html === undefined ? null : (page: string) => writeWhole(html, page);
        return runBoard(ports, { unit: unit ?? null, markdown, page: html === "-" ? "text" : keep });
      }),
    );
}
