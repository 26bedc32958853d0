import type { Node } from "../../../desired/desired-state.ts";
import { nodeFile } from "../../../desired/layout.ts";
import { fileDiagnostic } from "../../../desired/problem-at.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { knownHostName } from "../../../kit/ssh/host-names.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { MatchedNode } from "./listed-node.ts";

/**
 * Finds the nodes of the input whose name or address belongs to another node. `staying` are the nodes of the roster
 * that the input does not list, and that the edit keeps.
 */
export function findSyncConflicts(
  source: string,
  matched: readonly MatchedNode[],
  staying: readonly Node[],
): readonly Diagnostic[] {
  const holders = new Map(staying.map((node) => [knownHostName(node.address, node.port), node]));
  const repeated = [...Map.groupBy(matched, ({ host }) => host), ...Map.groupBy(matched, ({ name }) => name)];
  return [
    ...repeated.flatMap(([what, nodes]) => (nodes.length > 1 ? listedTwice(what, nodes) : [])),
    ...matched.flatMap((node) => foreignName(source, node) ?? takenAddress(source, node, holders.get(node.host)) ?? []),
  ];
}

function conflict(node: string, message: string, hint: string): Diagnostic {
  return fileDiagnostic(nodeFile(node), { code: "sync-conflict", message, hint });
}

function listedTwice(what: string, nodes: readonly MatchedNode[]): Diagnostic {
  const names = nodes.map(({ listed }) => listed.name).join(" and ");
  return conflict(nodes[0]?.name ?? "", `${names} of the input are both ${what}`, "List each machine once.");
}

/** A node without a source is taken over only at its present address, where it is surely the listed machine. */
function foreignName(source: string, { name, before, host }: MatchedNode): Diagnostic | null {
  if (before === undefined || before.source === source) return null;
  if (before.source === undefined && knownHostName(before.address, before.port) === host) return null;
  const owner =
    before.source === undefined ? `has no source, and is at ${before.address}` : `belongs to ${before.source}`;
  const hint = `Give the listed machine another name. If it is this node, run: ${formatCommand("node set", name, `source=${source}`)}`;
  return conflict(name, `the input lists ${name}, but that node ${owner}`, hint);
}

function takenAddress(source: string, { name, host }: MatchedNode, holder: Node | undefined): Diagnostic | null {
  if (holder === undefined) return null;
  const hint =
    holder.source === source
      ? `Add --prune, which removes ${holder.name}. If it is the same machine, run: ${formatCommand("node rename", holder.name, name)}`
      : `Correct the input, or run: ${formatCommand("node remove", holder.name)}`;
  return conflict(holder.name, `the input puts ${name} at ${host}, the address of ${holder.name}`, hint);
}
