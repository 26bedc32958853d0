import type { Diagnostic } from "../../kit/diagnostic.ts";
import { knownHostName, renameKnownHosts } from "../../kit/ssh/host-names.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { formatCommand } from "../../model/next-step.ts";
import { name as nodeName } from "../../model/scalar.ts";
import { textContent } from "../../model/text-content.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { LeftoverAnswer, Node } from "../desired-state.ts";
import { readDraft } from "../draft.ts";
import { KNOWN_HOSTS, nodeFile, nodeNamesInPaths } from "../layout.ts";
import { fileDiagnostic, type ProblemText, problemAt } from "../problem-at.ts";
import { didYouMean } from "../schema/nearest.ts";
import { withFleetDefaults } from "../schema/node.ts";
import { applyNodeChange, changedNodeText, newNodeText } from "./edit-node.ts";
import type { EditRequest } from "./guarded-edit.ts";
import type { NodeChange } from "./node-change.ts";
import { overlayWrites } from "./overlay.ts";

/** Returns the edit for `node add`, which creates a new node file. */
export function addNode(name: string, changes: readonly NodeChange[]): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const path = nodeFile(name);
    if (!nodeName.safeParse(name).success) {
      const hint = "Use at most 63 of a-z 0-9 . _ - and start with a letter or digit.";
      return refuseEdit(path, {
        code: "invalid-name",
        message: `${JSON.stringify(name)} cannot be a node's name`,
        hint,
      });
    }
    if (files.read(path) === undefined) return { writes: [{ path, text: newNodeText(name, changes) }] };

    const hint = `Change it: ${formatCommand("node set", name, "KEY=VALUE")}. Or choose another name.`;
    return refuseEdit(path, { code: "node-exists", message: `there is already a node ${name}`, hint });
  };
}

/** Returns the edit for `node set`, which preserves the file's comments, key order and formatting. */
export function setNode(name: string, changes: readonly NodeChange[]): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const path = nodeFile(name);
    const content = files.read(path);
    if (content === undefined) return refuseEdit(path, unknownNodeProblem(name, files));

    const { source, diagnostics } = readYaml(path, content);
    if (source === null) return { diagnostics };

    const text = changedNodeText(source.text, changes);
    const wanted = changes.reduce(applyNodeChange, source.value);
    const after = text === null ? null : readYaml(path, textContent(text)).source;
    if (text === null || after === null || stableJson(after.value) !== stableJson(wanted)) {
      return refuseUneditableFile(path);
    }
    return { writes: [{ path, text }] };
  };
}

/** Returns the edit that gives one answer about these leftovers of a node. */
export function answerLeftovers(
  { name, leftovers }: Pick<Node, "name" | "leftovers">,
  resources: readonly { readonly role: string; readonly id: string }[],
  answer: LeftoverAnswer,
): (files: DesiredFiles) => EditRequest {
  const changes = [...Map.groupBy(resources, ({ role }) => role)].map(([role, own]): NodeChange => {
    const value = { ...leftovers[role], ...Object.fromEntries(own.map(({ id }) => [id, answer])) };
    return { do: "set-entry", key: "leftovers", entry: role, value };
  });
  return setNode(name, changes);
}

/** Returns the edit for `node remove`, which is refused while the node is another node's jump host. */
export function removeNode(name: string): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const path = nodeFile(name);
    if (files.read(path) === undefined) return refuseEdit(path, unknownNodeProblem(name, files));

    const through = readDraft(files).nodes.filter(({ value }) => value.jump === name);
    if (through.length === 0) return { writes: [{ path, text: null }] };

    const hint = `Give it another jump host: ${formatCommand("node set", "NODE", "jump=OTHER")}. Or remove it too.`;
    return {
      diagnostics: through.map(({ stem, source }) =>
        problemAt(source, ["jump"], "value", {
          code: "node-in-use",
          message: `${stem} is reached through ${name}, so ${name} cannot be removed`,
          hint,
        }),
      ),
    };
  };
}

/**
 * Returns the edit for `node rename`. It moves the file, keeps the old name as an alias and updates `jump` in other
 * nodes.
 */
export function renameNode(from: string, to: string): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const added = addNode(to, [])(files);
    if ("diagnostics" in added) return added;

    const renamed = setNode(from, [
      { do: "set", key: "name", value: to },
      { do: "remove-item", key: "aliases", item: to },
      { do: "add-item", key: "aliases", item: from },
    ])(files);
    if ("diagnostics" in renamed) return renamed;

    const through = readDraft(files).nodes.filter(({ value }) => value.jump === from);
    const requests = through.map(({ stem }) => setNode(stem, [{ do: "set", key: "jump", value: to }])(files));
    const refused = requests.find((request) => "diagnostics" in request);
    if (refused !== undefined) return refused;

    const [moved] = renamed.writes;
    const jumps = requests.flatMap((request) => ("writes" in request ? request.writes : []));
    return {
      writes: [{ path: nodeFile(to), text: moved?.text ?? null }, ...jumps, { path: nodeFile(from), text: null }],
    };
  };
}

/**
 * Wraps an edit so that known_hosts follows it: a changed address keeps its host key, and a removed node loses its key.
 */
export function withHostKeys(edit: (files: DesiredFiles) => EditRequest): (files: DesiredFiles) => EditRequest {
  return (files) => {
    const request = edit(files);
    const known = files.read(KNOWN_HOSTS);
    if ("diagnostics" in request || known === undefined) return request;

    const before = hostsOf(files);
    const after = hostsOf(overlayWrites(files, request.writes));
    const needed = new Set(after.values());
    const text = new TextDecoder().decode(known.bytes());
    const gone = [...before].filter(([, host]) => !needed.has(host));
    const next = renameKnownHosts(text, new Map(gone.map(([node, host]) => [host, after.get(node) ?? null])));
    return next === text ? request : { writes: [...request.writes, { path: KNOWN_HOSTS, text: next }] };
  };
}

/** Maps each node's name to its host name in known_hosts. */
function hostsOf(files: DesiredFiles): ReadonlyMap<string, string> {
  return new Map(readNodes(files).map(({ name, address, port }) => [name, knownHostName(address, port)]));
}

/** Returns the nodes that have a valid file, even if other files of the fleet have errors. */
export function readNodes(files: DesiredFiles): readonly Node[] {
  const { fleet, nodes } = readDraft(files);
  return fleet === null ? [] : nodes.map(({ value }) => withFleetDefaults(value, fleet.value.defaults));
}

export function refuseEdit(path: string, problem: ProblemText): { readonly diagnostics: readonly Diagnostic[] } {
  return { diagnostics: [fileDiagnostic(path, problem)] };
}

export function refuseUneditableFile(path: string) {
  const hint = `Change ${path} by hand and run ${formatCommand("generation bump")}.`;
  const message = "the file is written in a form that rollcall cannot edit";
  return refuseEdit(path, { code: "edit-not-possible", message, hint });
}

export function unknownNodeProblem(name: string, files: DesiredFiles): ProblemText {
  const hint = didYouMean(
    name,
    nodeNamesInPaths(files.paths),
    `Add it: ${formatCommand("node add", name, "--class", "CLASS", "--address", "ADDRESS")}.`,
  );
  return { code: "unknown-node", message: `there is no node ${name}`, hint };
}
