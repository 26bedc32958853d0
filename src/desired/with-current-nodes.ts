import { cached } from "../kit/cached.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { DesiredState } from "./desired-state.ts";
import { type DraftEntry, type FleetDraft, readDraft } from "./draft.ts";
import { renderRole, validateDraft } from "./load-desired.ts";
import type { NodeFile } from "./schema/node.ts";
import { selectorMatchesNode } from "./selectors.ts";
import { stageOf } from "./stage-of.ts";

type NodeEntry = DraftEntry<NodeFile>;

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

/**
 * Loads one role of an earlier commit with exactly the nodes of a later one, and renders no other Jinja role. Returns null
 * if the role cannot be rendered. Rules about the roster and about other roles do not apply, because the two commits
 * were never meant to fit together.
 */
export function loadWithPeers(earlier: DesiredFiles, later: DesiredFiles, role: string): DesiredState | null {
  const [draft, today] = [readDraft(earlier), readDraft(later)];
  const stageIn = (node: NodeFile): number => stageOf(node, today.fleet?.value.stages ?? [], today.names.roles);
  // A node that got the role or its stage later needs the variables that came with it.
  const isNew = (node: NodeEntry): boolean => {
    const before = earlierSelf(node, draft);
    if (before === undefined) return true;
    const gotRole = node.value.roles.includes(role) && !before.roles.includes(role);
    return gotRole || stageIn(before) !== stageIn(node.value);
  };
  const older = today.nodes.filter((node) => node.value.roles.includes(role) && !isNew(node));
  const { groups, standIns } = earlierGroups(draft, today, older);
  const names = { ...draft.names, groups: new Set(groups.map(({ stem }) => stem)) };
  const combined = { ...draft, groups, names };
  const nodes = today.nodes.map((node) => {
    if (!isNew(node)) return withEarlierValues(node, draft, earlierSelf(node, draft));
    const own = new Set(node.value.groups.flatMap((name) => standIns.get(name) ?? name));
    const ordered = groups.flatMap(({ stem }) => (own.has(stem) ? stem : []));
    return withEarlierValues({ ...node, value: { ...node.value, groups: ordered } }, combined);
  });
  // The earlier files may still name a node that has left.
  const known = { ...names, nodes: new Set([...names.nodes, ...today.names.nodes]) };
  const render = (all: readonly NodeEntry[]): DesiredState | null => {
    const rendered = renderRole({ ...combined, nodes: all, names: known }, role);
    const lost = rendered?.emptySelections.filter((selectors) => selectsAny(selectors, draft)) ?? [];
    // A list of peers may have become empty only if the later role has the same empty list.
    const accepted = lost.length === 0 ? [] : (renderRole(today, role)?.emptySelections.map(String) ?? []);
    return rendered && lost.every((selectors) => accepted.includes(String(selectors))) ? rendered.state : null;
  };
  return render(nodes) ?? render(withFormerNames(nodes, draft, role));
}

function selectsAny(selectors: readonly string[], { nodes, names }: FleetDraft): boolean {
  return nodes.some(({ value }) => selectors.every((one) => selectorMatchesNode(one, value, names.roles)));
}

/** Gives the nodes back their other roles and their labels that no node has any more, as after a rename. */
function withFormerNames(nodes: readonly NodeEntry[], draft: FleetDraft, role: string): readonly NodeEntry[] {
  const roles = new Set([role, ...nodes.flatMap(({ value }) => value.roles)]);
  const labels = new Set(nodes.flatMap(({ value }) => Object.keys(value.labels)));
  return nodes.map((node) => {
    const before = earlierSelf(node, draft) ?? node.value;
    const formerLabels = Object.fromEntries(Object.entries(before.labels).filter(([key]) => !labels.has(key)));
    const value = {
      ...node.value,
      roles: [...node.value.roles, ...before.roles.filter((one) => !roles.has(one))],
      labels: { ...formerLabels, ...node.value.labels },
    };
    return { ...node, value };
  });
}

/**
 * Returns the groups that new nodes can have in the earlier commit, by priority. A new group of only such nodes came with
 * them. One that has `older` nodes stands for the groups which all of those had instead: its former name, or none.
 */
function earlierGroups(
  draft: FleetDraft,
  today: FleetDraft,
  older: readonly NodeEntry[],
): { readonly groups: FleetDraft["groups"]; readonly standIns: ReadonlyMap<string, readonly string[]> } {
  const added = today.groups.filter(({ stem }) => !draft.names.groups.has(stem));
  const gone = [...draft.names.groups].filter((name) => !today.names.groups.has(name));
  const standIns = new Map<string, readonly string[]>();
  for (const { stem } of added) {
    const members = older.filter(({ value }) => value.groups.includes(stem));
    const hadAll = (name: string): boolean => members.every((one) => earlierSelf(one, draft)?.groups.includes(name));
    if (members.length > 0) standIns.set(stem, gone.filter(hadAll));
  }
  const groups = [...draft.groups, ...added.filter(({ stem }) => !standIns.has(stem))];
  return { groups: groups.sort((a, b) => a.value.priority - b.value.priority || (a.stem < b.stem ? -1 : 1)), standIns };
}

const nodesByName = new WeakMap<FleetDraft, ReadonlyMap<string, NodeFile>>();

function earlierSelf({ stem, value }: NodeEntry, draft: FleetDraft): NodeFile | undefined {
  const byName = cached(nodesByName, draft, () => new Map(draft.nodes.map((node) => [node.stem, node.value])));
  return [stem, ...value.aliases].map((name) => byName.get(name)).find(Boolean);
}

/** A node keeps the variables and agents that it had `before`, because a change of those is what may be waiting. */
function withEarlierValues({ stem, source, value }: NodeEntry, draft: FleetDraft, before?: NodeFile): NodeEntry {
  const node = {
    ...value,
    roles: value.roles.filter((role) => draft.names.roles.has(role)),
    groups: before?.groups ?? value.groups.filter((group) => draft.names.groups.has(group)),
    profiles: value.profiles.filter((profile) => draft.names.profiles.has(profile)),
    vars: (before ?? value).vars,
    agents: (before ?? value).agents,
    jump: null,
    declines: [],
    claims: [],
  };
  return { stem, source, value: node };
}
