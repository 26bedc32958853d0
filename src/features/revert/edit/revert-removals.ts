import { isSeq } from "yaml";
import { hasDerivedCounters } from "../../../desired/counters/written-counters.ts";
import { readDraft } from "../../../desired/draft.ts";
import { changedNodeText } from "../../../desired/edit/edit-node.ts";
import {
  type EditedYamlText,
  findYamlPair,
  formatYamlString,
  insertKey,
  parseYamlRoot,
} from "../../../desired/edit/yaml-text.ts";
import { roleManifestPath } from "../../../desired/layout.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";

/** The keys of a manifest's entry that removes a resource. */
export type RemovalEntry = Readonly<Record<string, string | readonly string[]>>;

const COMMENT = "# Removes what a reverted change added. Delete this once it is applied everywhere.";

/** Puts removals first in a role, so that they free ports and paths for the rest. Returns null if that is not possible. */
export function prependRemovals(
  files: DesiredFiles,
  role: string,
  entries: readonly RemovalEntry[],
): readonly FileWrite[] | null {
  const path = roleManifestPath(role);
  const content = files.read(path);
  const text =
    content === undefined
      ? null
      : withFirstResources(new TextDecoder().decode(content.bytes()), entries.map(formatEntry));
  return text === null ? null : [{ path, text }];
}

/** Creates a role that only removes resources, and assigns it. Returns null if the name is taken or a node cannot be edited. */
export function createRemovalRole(
  files: DesiredFiles,
  role: string,
  entries: readonly RemovalEntry[],
  nodes: readonly string[],
): readonly FileWrite[] | null {
  const path = roleManifestPath(role);
  if (files.read(path) !== undefined) return null;

  const draft = readDraft(files);
  const lines = [
    COMMENT,
    `role: ${role}`,
    ...(hasDerivedCounters(files) ? [] : ["version: 1"]),
    "description: Removes what a reverted change added.",
    "resources:",
    ...entries.map((entry) => `  - ${formatEntry(entry)}`),
  ];

  const writes: FileWrite[] = [{ path, text: `${lines.join("\n")}\n` }];
  for (const { source } of draft.nodes.filter(({ stem }) => nodes.includes(stem))) {
    const text = changedNodeText(source.text, [{ do: "add-item", key: "roles", item: role }]);
    if (text === null) return null;
    writes.push({ path: source.file, text });
  }
  return writes;
}

function withFirstResources(manifest: string, entries: readonly string[]): EditedYamlText {
  const list = findYamlPair(parseYamlRoot(manifest), "resources")?.value;
  if (list === undefined) return insertKey(manifest, "resources", `[${entries.join(", ")}]`, []);
  if (!isSeq(list) || !list.range) return null;

  const [start] = list.range;
  if (list.flow)
    return `${manifest.slice(0, start + 1)}${entries.join(", ")}${list.items.length === 0 ? "" : ", "}${manifest.slice(start + 1)}`;

  const line = manifest.lastIndexOf("\n", start) + 1;
  // The comments above the first resource stay with it.
  const above = manifest.slice(0, line).split(/(?<=\n)/);
  const head = above.slice(0, above.findLastIndex((text) => !/^\s*(#|$)/.test(text)) + 1).join("");
  const eol = head.endsWith("\r\n") ? "\r\n" : "\n";
  const added = [COMMENT, ...entries.map((entry) => `- ${entry}`)].map(
    (text) => manifest.slice(line, start) + text + eol,
  );
  return head + added.join("") + eol + manifest.slice(head.length);
}

function formatEntry(entry: RemovalEntry): string {
  const format = (value: string): string => (value === "true" || value === "false" ? value : formatYamlString(value));
  const pairs = Object.entries(entry).flatMap(([key, value]) => {
    if (typeof value === "string") return `${key}: ${format(value)}`;
    return value.length === 0 ? [] : `${key}: [${value.map(formatYamlString).join(", ")}]`;
  });
  return `{ ${pairs.join(", ")} }`;
}
