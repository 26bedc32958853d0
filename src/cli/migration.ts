import type { Command } from "commander";
import { type CommandResult, EXIT } from "../output/result.ts";
import type { FleetContext } from "./fleet.ts";
import type { ActionWrapper } from "./output.ts";

export function addMigrate(program: Command, run: ActionWrapper): void {
  program
    .command("migrate")
    .description("rewrite the fleet's files for this version of rollcall; contacts no node")
    .option("--dry-run", "show the changes and write nothing", false)
    .action(
      run(async (fleet, { dryRun }: { dryRun: boolean }) => {
        const { runMigrate } = await import("../features/migration/adapters/migrate.ts");
        return runMigrate(fleet, dryRun);
      }),
    );
}

/** Points to `migrate` when a command has rejected files that the first release accepted. */
export async function addMigrationAdvice(
  result: CommandResult,
  command: Command,
  fleet: FleetContext,
): Promise<CommandResult> {
  const { diagnostics, blocks } = Object(result.document) as Record<string, unknown>;
  if (result.exitCode === EXIT.ok || command.name() === "migrate" || !Array.isArray(diagnostics ?? blocks))
    return result;
  const { withMigrationAdvice } = await import("../features/migration/adapters/unconverted-files.ts");
  return withMigrationAdvice(result, command.name() === "validate", fleet);
}
