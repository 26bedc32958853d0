import { type Command, Option } from "commander";
import { collectOption } from "./options.ts";
import type { ActionWrapper } from "./output.ts";
import type { RehearseFlags } from "./rehearsal/machines.ts";

export const engineOption = (): Option =>
  new Option("--engine <name>", "the container engine (default: rootless Podman, or else Docker)").choices([
    "podman",
    "docker",
  ]);

/** Adds `rehearse` and its commands for kept machines. */
export function addRehearse(program: Command, run: ActionWrapper): void {
  const machines = () => import("./rehearsal/machines.ts");
  const rehearse = program
    .command("rehearse")
    .description("try the working tree on throwaway machines in Docker or Podman; contacts no node")
    .option("--base <ref>", "the commit that the machines start from (default: main)")
    .option("--keep", "leave the machines running, and apply only new edits at the next call", false)
    .option("--from-scratch", "also try a first install; with --keep, start again on empty machines", false)
    .option("--node <name>", "boot this node even if a similar one is booted; may be repeated", collectOption)
    .option("--trust", "run without rootless Podman, where a malicious change could reach this machine", false)
    .addOption(engineOption())
    .action(
      run(async (fleet, flags: RehearseFlags) =>
        (await machines()).rehearseInContainers(fleet, flags, program.version() ?? ""),
      ),
    );

  rehearse
    .command("shell")
    .description("open a root shell on a kept machine, or run a command there")
    .argument("<node>", "the node's name")
    .argument("[command...]", "the command and its arguments, after --")
    .action(
      run(async (fleet, node: string, command: string[]) =>
        (await machines()).openShell(fleet, rehearse.opts<RehearseFlags>(), node, command),
      ),
    );

  rehearse
    .command("clean")
    .description("remove the kept machines and cached images of all your rehearsals")
    .action(run(async () => (await machines()).removeRehearsals(rehearse.opts<RehearseFlags>())));
}
