import { cached } from "../kit/cached.ts";
import { stableJson } from "../kit/stable-json.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { DesiredState } from "./desired-state.ts";
import { type DraftEntry, type FleetDraft, readDraft } from "./draft.ts";
import { publicVariable } from "./edit/generated-secrets.ts";
import { renderRole } from "./load-desired.ts";
import { roleNamesOf } from "./roles/roles-of.ts";
import type { NodeFile } from "./schema/node.ts";
import { selectorMatchesNode } from "./selectors.ts";
import { stageOf } from "./stage-of.ts";

import { earlierSelf, type NodeEntry, withEarlierValues } from "./with-current-nodes.ts";

type Variables = NodeFile["vars"];

export interface StateWithPeers {
  readonly state: DesiredState;
  /** Set if the role selects peers by a former name, and a node that joined since may belong among them. */
  readonly mayLackPeers: boolean;
}

/**
 * Loads one role of an earlier commit with exactly the nodes of a later one, and renders no other role. Returns null
 * if the role cannot be rendered. Rules about the roster and about other roles do not apply, because the two commits
 * were never meant to fit together. `keys` are the files whose key pairs the nodes have.
 */
export function loadWithPeers(
  earlier: DesiredFiles,
  later: DesiredFiles,
  role: string,
  keys = later,
): StateWithPeers | null {
  const draft = withPublicKeys(readDraft(earlier, [role]), readLaterDraft(keys, role));
  const today = readLaterDraft(later, role);
  const stageIn = (node: NodeFile): number => stageOf(node, today.fleet?.value.stages ?? [], today.names.roles);
  const hasRole = (node: NodeFile): boolean => roleNamesOf(node, draft.names.roles).includes(role);

  // A node that got the role or its stage later needs the variables that came with it.
  const isOlder = (node: NodeEntry): boolean => {
    const before = earlierSelf(node, draft);
    return before !== undefined && hasRole(node.value) && hasRole(before) && stageIn(before) === stageIn(node.value);
  };
  const older = new Set(today.nodes.filter(isOlder));

  const own = new Set([...today.nodes, ...draft.nodes].flatMap(({ value }) => (hasRole(value) ? value.groups : [])));
  const { groups, standIns } = earlierGroups(draft, today, [...older], own);
  const names = { ...draft.names, groups: new Set(groups.map(({ stem }) => stem)) };
  const combined = { ...draft, groups, names };

  const moved = new Map<number, Variables>();
  const movedIn = (stage: number): Variables =>
    cached(moved, stage, () =>
      movedVariables(
        [...older].filter(({ value }) => stageIn(value) === stage),
        draft,
      ),
    );

  const nodes = today.nodes.map((node) => {
    const before = earlierSelf(node, draft);
    if (older.has(node)) return withEarlierValues(node, draft, before);
    const joined = new Set(node.value.groups.flatMap((name) => standIns.get(name) ?? name));
    const ordered = groups.flatMap(({ stem }) => (joined.has(stem) ? stem : []));
    // A peer is as it is today, and a variable that has been renamed since also keeps its earlier name.
    const former = hasRole(node.value) ? movedIn(stageIn(node.value)) : before?.vars;
    const value = { ...node.value, groups: ordered, vars: { ...former, ...node.value.vars } };
    return withEarlierValues({ ...node, value }, combined);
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
  const plain = render(nodes);
  if (plain !== null) return { state: plain, mayLackPeers: false };

  const state = render(withFormerNames(nodes, draft, role));
  return state && { state, mayLackPeers: hasJoinedUnderNewName(draft, today) };
}

/** Many earlier commits are loaded with the same later one. */
const laterDrafts = new WeakMap<DesiredFiles, Map<string, FleetDraft>>();

function readLaterDraft(files: DesiredFiles, role: string): FleetDraft {
  const byRole = cached(laterDrafts, files, () => new Map<string, FleetDraft>());
  return cached(byRole, role, () => readDraft(files, [role]));
}

/** Returns whether a node has joined with a role or label that an older node has got in place of one that is gone. */
function hasJoinedUnderNewName(draft: FleetDraft, today: FleetDraft): boolean {
  const namesOf = ({ roles, labels }: NodeFile): readonly string[] => [
    ...roles.map((name) => `role ${name}`),
    ...Object.keys(labels).map((key) => `label ${key}`),
  ];
  const present = new Set(today.nodes.flatMap(({ value }) => namesOf(value)));

  const successors = new Set(
    today.nodes.flatMap((node) => {
      const former = namesOf(earlierSelf(node, draft) ?? node.value);
      const isRenamed = former.some((name) => !present.has(name));
      return isRenamed ? namesOf(node.value).filter((name) => !former.includes(name)) : [];
    }),
  );
  const joined = today.nodes.filter((node) => earlierSelf(node, draft) === undefined);
  return joined.some(({ value }) => namesOf(value).some((name) => successors.has(name)));
}

/** Reading a variable with this value is an error. */
const UNKNOWN_VALUE = "{{ unknown_for_a_new_node }}";

/**
 * Returns the variables that these nodes had in their own files, and that have been renamed or moved since. A new node lacks
 * them only for that reason, so it gets the value that all had, and never the role's default.
 */
function movedVariables(nodes: readonly NodeEntry[], draft: FleetDraft): Variables {
  const earlier = nodes.map((node) => earlierSelf(node, draft)?.vars ?? {});
  const kept = new Set(nodes.flatMap(({ value }) => Object.keys(value.vars)));
  const moved = Object.entries(earlier[0] ?? {}).filter(
    ([name]) => !kept.has(name) && earlier.every((vars) => name in vars),
  );
  const isShared = (name: string, value: unknown): boolean =>
    earlier.every((vars) => stableJson(vars[name]) === stableJson(value));
  return Object.fromEntries(moved.map(([name, value]) => [name, isShared(name, value) ? value : UNKNOWN_VALUE]));
}

/** No rollback restores a secret, so the public half of a key pair has to stay with its private one. */
function withPublicKeys(draft: FleetDraft, keys: FleetDraft): FleetDraft {
  const withKeys = <Entry extends DraftEntry<{ readonly vars: Variables }>>(
    entry: Entry,
    other: Variables = {},
  ): Entry => {
    const { vars } = entry.value;
    const rotated = Object.keys(vars).flatMap((secret) => {
      const name = publicVariable(secret);
      const value = other[publicVariable(secret)];
      const isPair = typeof vars[secret] === "object" && stableJson(vars[secret]) === stableJson(other[secret] ?? null);
      return isPair && name in vars && value !== undefined && value !== vars[name] ? [[name, value]] : [];
    });

    return rotated.length === 0
      ? entry
      : { ...entry, value: { ...entry.value, vars: { ...vars, ...Object.fromEntries(rotated) } } };
  };

  const byName = new Map(
    keys.nodes.flatMap(({ stem, value }) => [...value.aliases, stem].map((name) => [name, value.vars])),
  );
  const nodes = draft.nodes.map((node) => withKeys(node, byName.get(node.stem)));
  const groups = draft.groups.map((entry) =>
    withKeys(entry, keys.groups.find(({ stem }) => stem === entry.stem)?.value.vars),
  );
  return { ...draft, nodes, groups, fleet: draft.fleet && withKeys(draft.fleet, keys.fleet?.value.vars) };
}

function selectsAny(selectors: readonly string[], { nodes, names }: FleetDraft): boolean {
  return nodes.some(({ value }) => selectors.every((selector) => selectorMatchesNode(selector, value, names.roles)));
}

/** Gives the nodes back their other roles, groups and labels that no node has any more, as after a rename. */
function withFormerNames(nodes: readonly NodeEntry[], draft: FleetDraft, role: string): readonly NodeEntry[] {
  const roles = new Set([role, ...nodes.flatMap(({ value }) => value.roles)]);
  const groups = new Set(nodes.flatMap(({ value }) => value.groups));
  const labels = new Set(nodes.flatMap(({ value }) => Object.keys(value.labels)));
  return nodes.map((node) => {
    const before = earlierSelf(node, draft) ?? node.value;
    const formerLabels = Object.fromEntries(Object.entries(before.labels).filter(([key]) => !labels.has(key)));
    const value = {
      ...node.value,
      roles: [...node.value.roles, ...before.roles.filter((role) => !roles.has(role))],
      groups: [...before.groups.filter((group) => !groups.has(group)), ...node.value.groups],
      labels: { ...formerLabels, ...node.value.labels },
    };
    return { ...node, value };
  });
}

/**
 * Returns the groups that new nodes can have in the earlier commit, by priority. A new group of only such nodes came with
 * them. One that has `older` nodes stands for the groups which all of those had instead: its former name, or none.
 * One that is not the role's `own` has only peers, and is as it is today.
 */
function earlierGroups(
  draft: FleetDraft,
  today: FleetDraft,
  older: readonly NodeEntry[],
  own: ReadonlySet<string>,
): { readonly groups: FleetDraft["groups"]; readonly standIns: ReadonlyMap<string, readonly string[]> } {
  const added = today.groups.filter(({ stem }) => !draft.names.groups.has(stem));
  const gone = [...draft.names.groups].filter((name) => !today.names.groups.has(name));
  const standIns = new Map<string, readonly string[]>();
  for (const { stem } of added) {
    const members = older.filter(({ value }) => value.groups.includes(stem));
    const hadAll = (name: string): boolean =>
      members.every((entry) => earlierSelf(entry, draft)?.groups.includes(name));
    if (members.length > 0) standIns.set(stem, gone.filter(hadAll));
  }

  const earlier = draft.groups.map((group) => {
    const now = own.has(group.stem) ? undefined : today.groups.find(({ stem }) => stem === group.stem);
    return now ? { ...now, value: { ...now.value, vars: { ...group.value.vars, ...now.value.vars } } } : group;
  });
  const groups = [...earlier, ...added.filter(({ stem }) => !standIns.has(stem))];
  return { groups: groups.sort((a, b) => a.value.priority - b.value.priority || (a.stem < b.stem ? -1 : 1)), standIns };
}
