import { ExpectedError } from "../../../../kit/expected-error.ts";
import type { CommandResult } from "../../../../output/result.ts";
import { escapeUnprintable } from "../../../../output/text/printable.ts";
import type { RestoreResult } from "./restore-result.ts";

export interface ReportPorts {
  /** Prints the command's result before the command has ended. */
  readonly report?: (result: CommandResult) => void;
}

/**
 * Prints a result, and only then lets the nodes forget their restores, which needs the fleet lock. In the other order, a
 * command that is killed in between would be repeated, and would restore again.
 */
export async function reportRestores(
  { report }: ReportPorts,
  result: CommandResult,
  restores: readonly RestoreResult[],
): Promise<CommandResult> {
  const due = restores.flatMap(({ acknowledge }) => acknowledge ?? []);
  if (due.length === 0) return result;

  report?.(result);
  const notes: string[] = [];
  for (const acknowledge of due)
    try {
      await acknowledge();
    } catch (error) {
      if (!(error instanceof ExpectedError)) throw error;
      notes.push(
        `note: the same command may only verify this restore the next time: ${escapeUnprintable(error.message)}\n`,
      );
    }
  return report === undefined ? result : { ...result, isPrinted: true, text: () => notes.join("") };
}
