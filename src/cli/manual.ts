import { dirname } from "node:path";
import type { Command } from "commander";
import { directoryWriter } from "./directory-writer.ts";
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

/** Adds the `schemas` and `docs` commands, which generate files from the code. */
export function addGeneratedCommands(program: Command, run: ActionWrapper): void {
  program
    .command("schemas")
    .description("print the JSON Schemas of the repository's files, for editors")
    .option("--write <dir>", "write them into this directory")
    .action(
      run(async (_fleet, options: { write?: string }) => {
        const { runSchemas } = await import("../features/manual/reference/schemas.ts");
        return runSchemas(directoryWriter(options.write));
      }),
    );
  program
    .command("docs")
    .description("generate the reference pages; to read them, use manual")
    .option("--write <dir>", "write them into this directory")
    .action(
      run(async (_fleet, options: { write?: string }) => {
        const { runDocs } = await import("../features/manual/reference/docs.ts");
        return runDocs(directoryWriter(options.write));
      }),
    );
}

export function addExplain(program: Command, run: ActionWrapper): void {
  program
    .command("explain")
    .description("explain an error or status code, such as locked-out")
    .argument("<code>")
    .action(
      run(async (_fleet, code: string) => {
        const { explain } = await import("../features/manual/codes/explain.ts");
        return explain(code);
      }),
    );
}
