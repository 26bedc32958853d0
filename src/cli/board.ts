import type { Command } from "commander";
import { AT_OPTION, fleetAsOf } from "./options.ts";
import type { ActionWrapper } from "./output.ts";

interface BoardFlags {
  readonly unit?: string;
  readonly markdown: boolean;
  readonly html?: string;
  readonly at?: Date;
}

export function addBoardCommand(program: Command, run: ActionWrapper): void {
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
