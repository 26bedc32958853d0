import type { Command } from "commander";
import { EXIT, refused } from "../output/result.ts";
import type { ActionWrapper } from "./output.ts";

/**
 * The commands that judge nodes or observed state by this clone's files. Those with an exit code act on their judgment,
 * and are refused with it if the nodes are ahead of the clone. All other commands that judge the fleet read main itself.
 */
const JUDGING_COMMANDS: ReadonlyMap<string, number | null> = new Map([
  ["audit", EXIT.notObserved],
  ["ci audit", EXIT.notObserved],
  ["keep", EXIT.refused],
  ["key rotate", EXIT.refused],
  ["revert", EXIT.refused],
  ["agent doctor", null],
  ["agent status", null],
  ["agent verify", null],
  ["apply --dry-run", null],
  ["check", null],
  ["plan", null],
  ["ps", null],
  ["status", null],
  ["verify", null],
]);

/** Fetches main before a command that relies on this clone's files, so that a clone which is behind is known to be. */
export function withCheckoutGuard(run: ActionWrapper): ActionWrapper {
  return (handler) =>
    run(async (fleet, ...given) => {
      const command = given.at(-1) as Command;
      const exitCode = JUDGING_COMMANDS.get(`${nameOf(command)}${command.opts().dryRun ? " --dry-run" : ""}`);
      if (exitCode === undefined) return handler(fleet, ...given);

      const isMainFetched = await fleet.refreshMain();
      if (exitCode === null) return handler(fleet, ...given);

      const { refuseOvertakenCheckout } = await import("../workspace/overtaken-checkout.ts");
      const refusal = await refuseOvertakenCheckout(fleet, isMainFetched);
      if (refusal === null) return handler(fleet, ...given);
      const hint = command.parent?.name() === "ci" ? "run the workflow again, which checks out main" : refusal.hint;
      return refused({ ...refusal, hint }, exitCode);
    });
}

function nameOf(command: Command): string {
  return command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();
}
