import { nodeTarget } from "../../engine/node/node-work.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { loadState } from "../../workspace/load-state.ts";
import type { Ports } from "../../workspace/ports.ts";
import { loadRoster } from "./load-roster.ts";
import { findUnquotablePath, renderSshConfig, type SshFiles } from "./render-ssh-config.ts";
import { onStandardError } from "./session-nodes.ts";

/** Runs `ssh-config`. Retired nodes are left out, because their addresses may belong to someone else by now. */
export async function runSshConfig({ repository }: Pick<Ports, "repository">, files: SshFiles): Promise<CommandResult> {
  const state = loadState(await repository.workingTree(), loadRoster);
  if ("exitCode" in state) return onStandardError(state);

  const path = findUnquotablePath(files);
  if (path !== null) {
    const message = `OpenSSH would misread the path ${path}`;
    const hint = "move it to a path without control characters, wildcards, % and $";
    return onStandardError(refused({ code: "unusable-path", message, hint }, EXIT.refused));
  }

  const jumps = new Set(state.nodes.map(({ jump }) => jump));
  const nodes = state.nodes.filter(({ name, inactive }) => inactive !== "retired" || jumps.has(name));
  const config = renderSshConfig(
    nodes.map((node) => ({ ...nodeTarget(state, node), aliases: node.aliases })),
    files,
  );
  return { exitCode: EXIT.ok, document: { ok: true, config }, text: () => config };
}
