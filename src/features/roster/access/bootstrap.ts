import type { Node } from "../../../desired/desired-state.ts";
import type { EditRequest } from "../../../desired/edit/guarded-edit.ts";
import { setNode, unknownNodeProblem } from "../../../desired/edit/node-edits.ts";
import { KNOWN_HOSTS, nodeFile } from "../../../desired/layout.ts";
import { knownHostName, replaceHostKeys } from "../../../kit/ssh/host-names.ts";
import { formatKnownHostsLine, knownHostsLines } from "../../../kit/ssh/known-hosts-line.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { runEdit } from "../../../workspace/edit-result.ts";
import { loadState } from "../../../workspace/load-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { validationResult } from "../../../workspace/validate.ts";
import { bootstrapSteps } from "./render-bootstrap-steps.ts";
import { type FirstBootSettings, renderCloudInitUserData } from "./user-data.ts";

export interface BootstrapOptions {
  readonly name: string;
  readonly generation: number | null;
  /** The public keys that may log in to the new machine. */
  readonly opens: FirstBootSettings["opens"];
  /** The new machine's host key pair, in OpenSSH format. */
  readonly hostKey: FirstBootSettings["hostKey"];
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

  const node = state.nodes.find((candidate) => candidate.name === name || candidate.aliases.includes(name));
  if (node === undefined) return refused(unknownNodeProblem(name, files), EXIT.failed);
  if (node.os !== "linux") {
    const message = `${node.name} runs ${node.os}, and cloud-init prepares Linux machines`;
    return refused({ code: "not-linux", message, hint: "set up its SSH server by hand" }, EXIT.failed);
  }

  const earlier = knownHostsLines(new TextDecoder().decode(files.read(KNOWN_HOSTS)?.bytes())).find(
    ({ marker, names }) =>
      marker === null && names.toLowerCase().split(",").includes(knownHostName(node.address, node.port)),
  );

  return runEdit(editor, { generation }, known(node, hostKey.public), (outcome) => {
    if (!outcome.ok) return validationResult(outcome.generation, outcome.diagnostics);

    const changed = outcome.writes.map(({ path }) => path);
    const text = renderCloudInitUserData({ ...node, opens, hostKey });
    return {
      exitCode: EXIT.ok,
      document: { ok: true, generation: outcome.generation, changed, node: node.name, user_data: text },
      text: () => text,
      aside: (paint) =>
        bootstrapSteps({ ...node, replaced: earlier ? formatKnownHostsLine(earlier).trim() : null }, changed, paint),
    };
  });
}

/**
 * Returns an edit that replaces the node's host key and removes its `machine_id`, which a new machine will not match.
 */
function known({ name, address, port }: Node, key: string): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const hosts = new TextDecoder().decode(files.read(KNOWN_HOSTS)?.bytes());
    const write = { path: KNOWN_HOSTS, text: replaceHostKeys(hosts, new Map([[knownHostName(address, port), [key]]])) };
    const id = setNode(name, [{ do: "remove", key: "machine_id" }])(files);
    return "diagnostics" in id ? id : { writes: [write, ...id.writes.filter(({ path }) => path === nodeFile(name))] };
  };
}
