import type { Command } from "commander";
import { originalEnvironment } from "../../adapters/system/environment.ts";
import { EXIT, refused } from "../../output/result.ts";
import { GENERATION_OPTION } from "../options.ts";
import type { ActionWrapper } from "../output.ts";
import { readPublicKeyFile } from "./public-key-file.ts";

interface BootstrapFlags {
  readonly publicKey?: string;
  readonly generation?: number | null;
}

export function addBootstrap(program: Command, run: ActionWrapper): void {
  program
    .command("bootstrap")
    .description("print cloud-init user-data for a new machine, and keep its new host key in roster/known_hosts")
    .argument("<node>", "a node of the roster")
    .option("--public-key <file>", "the key that may log in (default: the public half of the controller's own key)")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, name: string, { publicKey, generation = null }: BootstrapFlags) => {
        const { newKeyPair, controllerPublicKeys } = await import("../../adapters/ssh/keys/private-keys.ts");
        const { runBootstrap } = await import("../../features/roster/access/bootstrap.ts");

        const opens = await (publicKey === undefined
          ? controllerPublicKeys(originalEnvironment())
          : readPublicKeyFile(publicKey));
        if ("message" in opens) {
          const hint = "specify the controller's public key: --public-key FILE";
          return refused({ code: "key", message: opens.message, hint }, EXIT.usage);
        }
        return runBootstrap(fleet, { name, generation, opens, hostKey: newKeyPair(name) });
      }),
    );
}
