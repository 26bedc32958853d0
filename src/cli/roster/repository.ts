import { lstatSync } from "node:fs";
import { resolve } from "node:path";
import type { Command } from "commander";
import { EXIT, refused } from "../../output/result.ts";
import type { ActionWrapper } from "../output.ts";
import { readPublicKeyFile } from "./public-key-file.ts";

export function addInit(program: Command, run: ActionWrapper): void {
  program
    .command("init")
    .description("create a fleet repository")
    .argument("[dir]", "the directory", ".")
    .option("--authority <file>", "public key of an SSH CA that the nodes should trust")
    .option("--example", "start from the example fleet: haproxy, nginx with an application, and PostgreSQL", false)
    .action(
      run(async (_fleet, dir: string, options: { authority?: string; example: boolean }) => {
        const { authority: file = null, example } = options;
        const keys = file === null ? [] : await readPublicKeyFile(file);
        if ("message" in keys) {
          const hint = "name the file that ssh-keygen wrote beside the CA's key: FILE.pub";
          return refused({ code: "key", message: keys.message, hint }, EXIT.usage);
        }

        const [authority = null] = keys;
        const { runInit } = await import("../../features/roster/init/init.ts");
        const { initRepository } = await import("../../features/roster/adapters/new-repository.ts");
        const { findFleetContext, createFleetContext } = await import("../fleet.ts");
        const directory = resolve(program.opts<{ C: string }>().C, dir);
        const { directory: around } = findFleetContext(directory);
        if (around === directory) await initRepository(directory);

        return runInit({
          ...createFleetContext(directory),
          directory: dir,
          around: around === directory ? null : around,
          authority,
          example,
          exists: (path) => lstatSync(resolve(directory, path), { throwIfNoEntry: false }) !== undefined,
        });
      }),
    );
}

export function addValidate(program: Command, run: ActionWrapper): void {
  program
    .command("validate")
    .description("check the files, their references and the generation")
    .option("--base <ref>", "commit to compare with (default: main)")
    .action(
      run(async (fleet, { base = null }: { base?: string | null }) => {
        const { runValidate } = await import("../../workspace/validate.ts");
        return runValidate(fleet, { base });
      }),
    );

  program
    .command("render")
    .description("print a node's resources after variables, loops and templates")
    .argument("<node>", "name or alias")
    .argument("[role]", "only this role")
    .action(
      run(async (fleet, node: string, role: string | undefined) => {
        const { runRender } = await import("../../features/roster/nodes/render-node.ts");
        return runRender(await fleet.repository.workingTree(), node, role);
      }),
    );

  program
    .command("vars")
    .description("print a node's variables, each with its file and line")
    .argument("<node>", "name or alias")
    .action(
      run(async (fleet, node: string) => {
        const { runVars } = await import("../../features/roster/nodes/node-variables.ts");
        return runVars(await fleet.repository.workingTree(), node);
      }),
    );
}
