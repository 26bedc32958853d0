import { dirname } from "node:path";
import type { Command } from "commander";
import type { ActionWrapper } from "./output.ts";

export function addManual(program: Command, run: ActionWrapper): void {
  program
    .command("manual")
    .description("print a page of this version's manual, or search it; without an argument, print its index")
    .argument("[page-or-words...]", "a page such as secrets, a section such as secrets#rotation, or words to find")
    .action(
      run(async (_fleet, words: string[]) => {
        const { runManual } = await import("../features/manual/manual.ts");
        const { readManual } = await import("../features/manual/adapters/read-manual.ts");
        // The program is in the package's dist/. The pages stay outside it, so that no other command has to load them.
        return runManual(readManual(dirname(__dirname)), words);
      }),
    );
}
