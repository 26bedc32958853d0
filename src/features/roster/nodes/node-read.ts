import { readDraft } from "../../../desired/draft.ts";
import { validateDraft } from "../../../desired/load-desired.ts";
import { hasErrors } from "../../../kit/diagnostic.ts";
import { nodeJson } from "../../../output/json/nodes.ts";
import { type CommandResult, didYouMeanHint, EXIT, refused } from "../../../output/result.ts";
import { type NodeStatus, nodeStatuses } from "../../../plan/status/node-status.ts";
import { loadState } from "../../../workspace/load-state.ts";
import { type BoardLoader, type BoardPorts, readBoard } from "../../board/read-board.ts";
import { renderNode, renderNodeList } from "../../board/render-nodes.ts";
import { findSkippedRoles, readRenderedRoles } from "../../plans/document/skipped-roles.ts";

/** Runs `node list`, which prints one line per node without contacting any. */
export async function runNodeList(ports: BoardPorts): Promise<CommandResult> {
  const nodes = await statuses(ports);
  if ("exitCode" in nodes) return nodes;
  return { exitCode: EXIT.ok, document: { nodes: nodes.map(nodeJson) }, text: (paint) => renderNodeList(nodes, paint) };
}

/** Runs `node show`, which prints everything known about one node, given its name or an alias. */
export async function runNodeShow(ports: BoardPorts, name: string): Promise<CommandResult> {
  const nodes = await statuses(ports);
  if ("exitCode" in nodes) return nodes;

  const found = nodes.find(({ node, aliases }) => node === name || aliases.includes(name));
  if (found === undefined) {
    const hint = didYouMeanHint(
      name,
      nodes.map(({ node }) => node),
      [{ do: "list-roster" }] as const,
    );
    return refused({ code: "unknown-node", message: `there is no node ${name}`, hint }, EXIT.refused);
  }
  return { exitCode: EXIT.ok, document: nodeJson(found), text: (paint) => renderNode(found, paint) };
}

async function statuses(ports: BoardPorts): Promise<readonly NodeStatus[] | CommandResult> {
  const read = await readBoard(ports, ports.isPast ? undefined : loadWithoutAppliedRoles(ports.clock.now()));
  if ("exitCode" in read) return read;
  return nodeStatuses(read.state, read.observedState, read.board, ports.clock.now());
}

/** A node's status needs only the digests of the roles that are applied, and the last run has recorded those. */
function loadWithoutAppliedRoles(now: Date): BoardLoader {
  return async (files, readStored) => {
    const draft = readDraft(files);
    if (draft.fleet === null || hasErrors(draft.diagnostics)) return loadState(files);

    const { stored, recorded } = await readStored(draft.fleet.value.observedBranch);
    const rendered = stored && readRenderedRoles(stored.observed);
    if (rendered === undefined) return loadState(files);

    const skipped = findSkippedRoles({ draft, base: files, stored: rendered, observedState: recorded, now });
    return validateDraft({ ...draft, skipped }).state ?? loadState(files);
  };
}
