import { cached } from "../kit/cached.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { DesiredState } from "./desired-state.ts";
import { type DraftEntry, type FleetDraft, readDraft } from "./draft.ts";
import { validateDraft } from "./load-desired.ts";
import type { NodeFile } from "./schema/node.ts";

export type NodeEntry = DraftEntry<NodeFile>;

/**
 * Loads an earlier commit with some nodes as main describes them, so that its units can be rendered for a new or
 * rebuilt machine. Returns null if the combination is not valid.
 */
export function loadWithCurrentNodes(
  earlier: DesiredFiles,
  main: DesiredFiles,
  names: ReadonlySet<string>,
): DesiredState | null {
  const draft = readDraft(earlier);
  const current = readDraft(main).nodes.filter(({ stem }) => names.has(stem));
  const added = current.map((node) => withEarlierValues(node, draft, earlierSelf(node, draft)));
  const taken = new Set(added.flatMap(({ stem, value }) => [stem, ...value.aliases, `${value.address} ${value.port}`]));
  const kept = draft.nodes.filter(
    ({ stem, value }) => !taken.has(stem) && !taken.has(`${value.address} ${value.port}`),
  );
  const nodes = [...kept, ...added].sort((a, b) => (a.stem < b.stem ? -1 : 1));
  return validateDraft({ ...draft, nodes, names: { ...draft.names, nodes: new Set(nodes.map(({ stem }) => stem)) } })
    .state;
}

const nodesByName = new WeakMap<FleetDraft, ReadonlyMap<string, NodeFile>>();

export function earlierSelf({ stem, value }: NodeEntry, draft: FleetDraft): NodeFile | undefined {
  const byName = cached(nodesByName, draft, () => new Map(draft.nodes.map((node) => [node.stem, node.value])));
  return [stem, ...value.aliases].map((name) => byName.get(name)).find(Boolean);
}

/** A node keeps the variables and agents that it had `before`, because a change of those is what may be waiting. */
export function withEarlierValues({ stem, source, value }: NodeEntry, draft: FleetDraft, before?: NodeFile): NodeEntry {
  const node = {
    ...value,
    roles: value.roles.filter((role) => draft.names.roles.has(role)),
    groups: before?.groups ?? value.groups.filter((group) => draft.names.groups.has(group)),
    profiles: value.profiles.filter((profile) => draft.names.profiles.has(profile)),
    vars: (before ?? value).vars,
    agents: (before ?? value).agents,
    leftovers: (before ?? value).leftovers,
    jump: null,
    declines: [],
    claims: [],
  };
  return { stem, source, value: node };
}
