import type { Command } from "commander";
import { originalEnvironment } from "../../adapters/system/environment.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { ActionWrapper } from "../output.ts";

export function addKeyCommand(program: Command, run: ActionWrapper): void {
  program
    .command("key")
    .description("manage the controller's SSH key")
    .command("rotate")
    .description(
      "install a new key, or its certificate's CA, on every node; remove the old key once the new one works everywhere",
    )
    .argument("<file>", "the new private key, without a passphrase")
    .action(
      run(async (fleet, file: string) => {
        const { controllerPublicKeys } = await import("../../adapters/ssh/keys/private-keys.ts");
        const { runRotateKey } = await import("../../features/roster/access/rotate-key.ts");
        const environment = { ROLLCALL_SSH_KEY_FILE: file };
        const old = await controllerPublicKeys(originalEnvironment());
        const renewed = await controllerPublicKeys(environment);
        if ("message" in old) return unusableKey(old.message);
        if ("message" in renewed) return unusableKey(renewed.message);

        const [added = ""] = renewed;
        const rotation = { added: `${added} rollcall`, removed: old.filter((key) => key !== added).map(blobOf) };
        if (old.includes(added) && rotation.removed.length === 0)
          return unusableKey(`${file} is the same key that rollcall uses now; create a new one with ssh-keygen`);

        const { holder } = await fleet.caller();
        // The SSH agent is disabled, because its other keys would hide whether the old key still works.
        return fleet.overNodes(
          (open) =>
            fleet.overNodes((openNew) => runRotateKey({ ...fleet, open, openNew }, rotation, holder), { environment }),
          { environment: { ...originalEnvironment(), SSH_AUTH_SOCK: "" } },
        );
      }),
    );
}

/** Adds the `node leave` command. */
export function addNodeLeaveCommand(node: Command, run: ActionWrapper): void {
  node
    .command("leave")
    .description("remove rollcall's own files from a machine that is no longer in the roster; what was applied stays")
    .argument("<node>", "its former name")
    .action(
      run(async (fleet, name: string) => {
        const { findFormerNode, runNodeLeave } = await import("../../features/roster/access/leave.ts");
        const former = await findFormerNode(fleet, name);
        if ("exitCode" in former) return former;
        const { holder } = await fleet.caller();
        return fleet.overNodes((open) => runNodeLeave({ ...fleet, open }, former, holder), {
          knownHosts: former.knownHosts,
        });
      }),
    );
}

function unusableKey(message: string): CommandResult {
  const hint = "set ROLLCALL_SSH_KEY_FILE to the key that the nodes accept now, and pass the new key as the argument";
  return refused({ code: "key", message, hint }, EXIT.usage);
}

function blobOf(key: string): string {
  return key.slice(key.lastIndexOf(" ") + 1);
}
