import type { Node } from "../../desired/desired-state.ts";
import type { EditRequest } from "../../desired/edit/guarded-edit.ts";
import { setNode, unknownNode } from "../../desired/edit/node-edits.ts";
import { type FirstBoot, userData } from "../../desired/edit/user-data.ts";
import { KNOWN_HOSTS, nodeFile } from "../../desired/layout.ts";
import { hostName, withOnlyKey } from "../../kit/ssh/host-names.ts";
import { knownHostsLines, writtenLine } from "../../kit/ssh/known-hosts-line.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { bootstrapSteps } from "../../render/repository/bootstrap.ts";
import { loadState } from "../load-state.ts";
import type { Ports } from "../ports.ts";
import { validity } from "../repository/validate.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";
import { runEdit } from "./edit-result.ts";

export interface BootstrapOptions {
  readonly name: string;
  readonly generation: number | null;
  /** The public keys that may log in to the new machine. */
  readonly opens: FirstBoot["opens"];
  /** The new machine's host key pair, in OpenSSH format. */
  readonly hostKey: FirstBoot["hostKey"];
}

/**
 * Runs `bootstrap`, which prints cloud-init user data for a new machine. Its host key is generated here and added to
 * known_hosts, which avoids trust on first use.
 */
export async function runBootstrap(
  { repository, editor }: Pick<Ports, "repository" | "editor">,
  { name, generation, opens, hostKey }: BootstrapOptions,
): Promise<CommandResult> {
  const files = await repository.workingTree();
  const state = loadState(files);
  if ("exitCode" in state) return state;
  const node = state.nodes.find((one) => one.name === name || one.aliases.includes(name));
  if (node === undefined) return refused(unknownNode(name, files), EXIT.failed);
  if (node.os !== "linux") {
    const message = `${node.name} runs ${node.os}, and cloud-init prepares Linux machines`;
    return refused({ code: "not-linux", message, hint: "set up its SSH server by hand" }, EXIT.failed);
  }
  const earlier = knownHostsLines(new TextDecoder().decode(files.read(KNOWN_HOSTS)?.bytes())).find(
    ({ marker, names }) =>
      marker === null && names.toLowerCase().split(",").includes(hostName(node.address, node.port)),
  );
  return runEdit(editor, { generation }, known(node, hostKey.public), (outcome) => {
    if (!outcome.ok) return validity(outcome.generation, outcome.diagnostics);
    const changed = outcome.writes.map(({ path }) => path);
    const text = userData({ ...node, opens, hostKey });
    return {
      exitCode: EXIT.ok,
      document: { ok: true, generation: outcome.generation, changed, node: node.name, user_data: text },
      text: () => text,
      aside: (paint) =>
        bootstrapSteps({ ...node, replaced: earlier ? writtenLine(earlier).trim() : null }, changed, paint),
    };
  });
}

/**
 * Returns an edit that replaces the node's host key and removes its `machine_id`, which a new machine will not match.
 */
function known({ name, address, port }: Node, key: string): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const hosts = new TextDecoder().decode(files.read(KNOWN_HOSTS)?.bytes());
    const write = { path: KNOWN_HOSTS, text: withOnlyKey(hosts, hostName(address, port), key) };
    const id = setNode(name, [{ do: "remove", key: "machine_id" }])(files);
    return "diagnostics" in id ? id : { writes: [write, ...id.writes.filter(({ path }) => path === nodeFile(name))] };
  };
}
