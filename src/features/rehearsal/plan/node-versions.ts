import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { MAX_TEXT_BYTES } from "../../../model/node/node-query.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import type { Assignment } from "../../../units/contract.ts";
import { assignmentsOf } from "../../../units/index.ts";

/** The fleet before and after a change. A fleet that has never been committed has no base. */
export interface FleetChange {
  readonly base: DesiredState | null;
  readonly head: DesiredState;
}

export interface NodeVersion {
  readonly node: Node;
  readonly state: DesiredState;
  /** The units that a run applies to the node. */
  readonly units: readonly Assignment[];
}

/** One node before and after a change. */
export interface NodeVersions {
  readonly name: string;
  /** Null for a node that the change adds. */
  readonly before: NodeVersion | null;
  /** Null for a node that the change removes. */
  readonly after: NodeVersion | null;
  /** The versions that exist, the newest first. */
  readonly all: readonly [NodeVersion, ...NodeVersion[]];
}

/** Pairs the nodes of the change with those of the base, by name or by the alias that a renamed node keeps. */
export function pairNodeVersions({ base, head }: FleetChange): readonly NodeVersions[] {
  const current = versionsIn(head);
  const unpaired = new Map((base === null ? [] : versionsIn(base)).map((version) => [version.node.name, version]));
  const paired = current.map((after): NodeVersions => {
    const { name, aliases } = after.node;
    const before =
      [name, ...aliases].map((match) => unpaired.get(match)).find((version) => version !== undefined) ?? null;
    if (before !== null) unpaired.delete(before.node.name);
    return { name, before, after, all: before === null ? [after] : [after, before] };
  });

  const removed = [...unpaired].map(([name, before]): NodeVersions => ({ name, before, after: null, all: [before] }));
  return [...paired, ...removed];
}

function versionsIn(state: DesiredState): readonly NodeVersion[] {
  return state.nodes.filter(({ inactive }) => inactive === undefined).map((node) => versionOf(node, state));
}

function versionOf(node: Node, state: DesiredState): NodeVersion {
  const isDeclined = ({ unit }: Assignment): boolean => node.declines.some((decline) => decline.unit === unit);
  return {
    node,
    state,
    units: assignmentsOf(node, state).filter((assignment) => !isDeclined(assignment)),
  };
}

/** Returns the units that the change adds to a node, or alters there. */
export function unitsChangedOnNode({ before, after }: NodeVersions): readonly Assignment[] {
  const known = new Set(before?.units.map(({ unit, digest }) => `${unit} ${digest}`));
  return after?.units.filter(({ unit, digest }) => !known.has(`${unit} ${digest}`)) ?? [];
}

export function isChangedNode(versions: NodeVersions): boolean {
  const { before, after } = versions;
  return after !== null && (unitsChangedOnNode(versions).length > 0 || before?.units.length !== after.units.length);
}

export function resourcesOfNode({ all }: NodeVersions): readonly DeclaredResource[] {
  return all.flatMap(({ units }) => units.flatMap(({ resources }) => resources));
}

/** Returns the resources that a run applies to the named nodes, or to all nodes. */
export function resourcesOf(state: DesiredState, names: ReadonlySet<string> | null): readonly DeclaredResource[] {
  const nodes = state.nodes.filter(({ name }) => names?.has(name) ?? true);
  return nodes.flatMap((node) => versionOf(node, state).units.flatMap(({ resources }) => resources));
}

export function textOfResource({ spec, content }: DeclaredResource): string {
  const body = content === null || content.size > MAX_TEXT_BYTES ? "" : new TextDecoder().decode(content.bytes());
  return `${JSON.stringify(spec).replaceAll("\\n", " ")} ${body}`;
}

/** Returns everything in a resource that could be a host name or an address. */
export function wordsOfResource(resource: DeclaredResource): readonly string[] {
  const text = textOfResource(resource).toLowerCase();
  return [...new Set([...(text.match(/[a-z0-9][\w.-]*/g) ?? []), ...(text.match(/[0-9a-f:]{3,39}/g) ?? [])])];
}

/** Returns the addresses and host names by which others may refer to a node. */
export function identifiersOf({ name, address, facts }: Node): readonly string[] {
  const all = [address, facts.ipv4, facts.ipv6, facts.fqdn, facts.hostname, name];
  return [...new Set(all.flatMap((value) => (value === undefined ? [] : String(value).toLowerCase())))];
}
