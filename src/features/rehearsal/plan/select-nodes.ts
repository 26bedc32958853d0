import { NodePeers } from "./node-peers.ts";
import { isChangedNode, type NodeVersion, type NodeVersions } from "./node-versions.ts";

export interface SelectionRules {
  readonly maxMachines: number;
  /** The names of nodes to boot even if a similar node is booted. */
  readonly named: ReadonlySet<string>;
  /** Returns the image of a node, or null if no container can stand for it. */
  readonly imageOf: (node: NodeVersions) => string | null;
}

export interface NodeSelection {
  readonly booted: readonly NodeVersions[];
  /** The number of other nodes that get the same as a booted one. */
  readonly alike: number;
  /** The changed nodes that no booted node stands for. */
  readonly leftOut: readonly NodeVersions[];
  /** The other nodes that were asked for by name, and are not booted. */
  readonly refused: readonly NodeVersions[];
  /** The nodes that booted ones work with, and that the limit excluded. */
  readonly missingPeers: readonly NodeVersions[];
}

/**
 * Selects one node of each kind, where nodes are of one kind if they get the same before and after the change, apart
 * from their own names and addresses. If that exceeds the limit, changed nodes go first, each with its peers.
 */
export function selectBootedNodes(nodes: readonly NodeVersions[], rules: SelectionRules): NodeSelection {
  const { maxMachines, named, imageOf } = rules;
  const kinds = new Map(nodes.map((node) => [node, kindOf(node, imageOf(node))]));
  const bootable = nodes.filter((node) => imageOf(node) !== null);
  const selector = new Selector(bootable, kinds);
  const current = bootable.filter(({ after }) => after !== null);
  const models = [...Map.groupBy(current, (node) => kinds.get(node)).values()].flatMap((kind) => kind.slice(0, 1));

  for (const node of bootable) if (named.has(node.name)) selector.add(node, maxMachines);
  const changed = changedFirst(models.filter(isChangedNode));
  for (const node of changed) selector.addKind(node, maxMachines);
  // An unchanged node shows whether it can still work with a changed one.
  const affected = new Set(selector.booted.filter(isChangedNode));
  const isSmall = models.length <= maxMachines;
  for (const node of models)
    if (isSmall || affected.size === 0 || selector.peers.named(node).some((peer) => affected.has(peer)))
      selector.addKind(node, maxMachines);

  const booted = new Set(selector.booted);
  const bootedKinds = new Set(selector.booted.map((node) => kinds.get(node)));
  const others = nodes.filter((node) => !booted.has(node) && node.after !== null);
  const leftOut = new Set(others.filter((node) => !bootedKinds.has(kinds.get(node)) && isChangedNode(node)));
  return {
    booted: nodes.filter((node) => booted.has(node)),
    alike: others.filter((node) => bootedKinds.has(kinds.get(node))).length,
    leftOut: [...leftOut],
    refused: others.filter((node) => named.has(node.name) && !leftOut.has(node)),
    missingPeers: selector.missingPeers,
  };
}

function kindOf({ before, after }: NodeVersions, image: string | null): string {
  const describe = (version: NodeVersion | null) =>
    version?.units.map(({ unit, digest, anonymousDigest }) => [unit, anonymousDigest ?? digest]);
  return JSON.stringify([image, describe(before), describe(after)]);
}

/** Puts one node of each set of roles first, so that the limit is not used up by variants of one role. */
function changedFirst(nodes: readonly NodeVersions[]): readonly NodeVersions[] {
  const byRoles = [...Map.groupBy(nodes, ({ after }) => after?.units.map(({ unit }) => unit).join()).values()];
  return [...byRoles.flatMap((group) => group.slice(0, 1)), ...byRoles.flatMap((group) => group.slice(1))];
}

class Selector {
  readonly peers: NodePeers;
  readonly #kinds: ReadonlyMap<NodeVersions, string>;
  booted: readonly NodeVersions[] = [];
  missingPeers: readonly NodeVersions[] = [];

  constructor(bootable: readonly NodeVersions[], kinds: ReadonlyMap<NodeVersions, string>) {
    this.peers = new NodePeers(bootable);
    this.#kinds = kinds;
  }

  addKind(node: NodeVersions, limit: number): void {
    if (!this.booted.some((other) => this.#kinds.get(other) === this.#kinds.get(node))) this.add(node, limit);
  }

  /** Adds a node with its peers if all of them fit. The first node is added in any case, with as many peers as fit. */
  add(node: NodeVersions, limit: number): void {
    if (this.booted.length >= limit || this.booted.includes(node)) return;
    const all = this.#withPeers(node, limit);
    if (all.length > limit && this.booted.length > 0) return;
    this.booted = all.slice(0, limit);
    this.missingPeers = all.slice(limit);
  }

  #withPeers(node: NodeVersions, limit: number): readonly NodeVersions[] {
    const all = new Set([...this.booted, node]);
    const queue = [node];
    const enqueue = (peer: NodeVersions): void => {
      if (!all.has(peer)) queue.push(peer);
      all.add(peer);
    };

    for (const next of queue) {
      if (all.size > limit) break;
      for (const peer of this.peers.required(next)) enqueue(peer);
      // A load balancer names many nodes of one kind, and needs only one of them.
      const used = this.peers.used(next).filter((peer) => peer !== next);
      for (const [first, ...others] of Map.groupBy(used, (peer) => this.#kinds.get(peer)).values())
        if (first !== undefined && !others.some((peer) => all.has(peer))) enqueue(first);
    }
    return [...all];
  }
}
