import type { NodeTraits, WaveCandidate, WaveInput } from "./contract.ts";
import {
  compareByNodeName,
  describeClass,
  describeLastAnswer,
  hasSameClassAndOs,
  unreachableRank,
  unreachableWarning,
} from "./reachability.ts";

export interface CanaryChoice {
  readonly node: WaveCandidate;
  readonly why: string;
  readonly warnings: readonly string[];
}

/**
 * Chooses the canary: a node with an unfinished change, else the node that the author named, else one of the majority
 * class.
 */
export function chooseCanary(pool: readonly WaveCandidate[], { policy, candidates, others }: WaveInput): CanaryChoice {
  const { canary: wanted } = policy;
  const all = [...candidates, ...others];
  const halfway = pool.filter((candidate) => candidate.halfway);
  if (halfway.length > 0) {
    const node = firstOf(halfway);
    const why = `${node.node}: the last change did not succeed there, ${describeLastAnswer(node)}`;
    return { node, why, warnings: unreachableWarning(node) };
  }

  const fit = pool.filter(({ unfit }) => !unfit);
  const able = fit.length > 0 ? fit : pool;
  const named = able.find(({ node }) => node === wanted);
  if (named !== undefined) {
    const kin = all.filter((node) => hasSameClassAndOs(node, named)).length;
    const why = `${named.node}: declared in canary:; ${describeClass(named)} (${kin} of ${all.length}), ${describeLastAnswer(named)}`;
    return { node: named, why, warnings: unreachableWarning(named) };
  }

  const { alike, why } = majorityOf(able, all);
  const node = firstOf(alike);
  const warnings = wanted === null ? [] : [passedOver(wanted, node.node, candidates)];
  return {
    node,
    why: `${node.node}: ${why}, ${describeLastAnswer(node)}`,
    warnings: [...warnings, ...unreachableWarning(node)],
  };
}

function passedOver(wanted: string, instead: string, all: readonly WaveCandidate[]): string {
  const candidate = all.find(({ node }) => node === wanted);
  const reason =
    candidate === undefined
      ? "does not change now"
      : candidate.unavailable
        ? "is down or does not answer"
        : "failed before";
  return `the declared canary ${wanted} ${reason}; ${instead} goes first`;
}

/**
 * Returns the candidates of the most common class and, within it, the most common OS. All targets are counted,
 * including unavailable ones.
 */
function majorityOf(
  pool: readonly WaveCandidate[],
  all: readonly NodeTraits[],
): { readonly alike: readonly WaveCandidate[]; readonly why: string } {
  const classes = ranked(pool, all, (node) => node.class);
  const [most] = classes;
  if (most === undefined) throw new Error("there are no candidates");
  const ofClass = all.filter((node) => node.class === most.key);
  const [alike] = ranked(most.members, ofClass, ({ os }) => os);
  if (alike === undefined) throw new Error("a class has no members");
  const why = `majority class ${describeClass(firstOf(alike.members))} (${alike.size} of ${all.length})`;
  return { alike: alike.members, why: `${why}${tieOf(classes)}` };
}

interface Group {
  readonly key: string;
  readonly members: readonly WaveCandidate[];
  /** The group's size among all targets, not only the candidates. */
  readonly size: number;
  readonly fresh: number;
}

/** Groups candidates by key and sorts the groups by size, then by how many answered recently, then by name. */
function ranked(
  pool: readonly WaveCandidate[],
  all: readonly NodeTraits[],
  keyOf: (node: NodeTraits) => string,
): readonly Group[] {
  const sizes = Map.groupBy(all, keyOf);
  return [...Map.groupBy(pool, keyOf)]
    .map(([key, members]) => {
      const fresh = members.filter((candidate) => unreachableRank(candidate) === 0).length;
      return { key, members, size: sizes.get(key)?.length ?? 0, fresh };
    })
    .sort((a, b) => b.size - a.size || b.fresh - a.fresh || (a.key < b.key ? -1 : 1));
}

function tieOf([first, second]: readonly Group[]): string {
  if (first === undefined || second === undefined || first.size !== second.size) return "";
  const because = first.fresh > second.fresh ? "more of its nodes answered lately" : "first by name";
  return `, tied with ${second.key} (${because})`;
}

export interface SecondCanary {
  readonly node: WaveCandidate | null;
  readonly why?: string;
  readonly warning?: string;
}

/**
 * Chooses the second node of a concurrent first wave. It should resemble the canary, since different nodes may not run
 * the same code.
 */
export function chooseConcurrentCanary(canary: WaveCandidate, pool: readonly WaveCandidate[]): SecondCanary {
  const others = pool.filter((candidate) => candidate !== canary);
  if (others.length === 0)
    return { node: null, warning: `concurrent: true needs two nodes; only ${canary.node} is available` };
  const alike = others.filter((candidate) => hasSameClassAndOs(candidate, canary));
  const node = firstOf(alike.length > 0 ? alike : others);
  const why = `and ${node.node} at the same time, ${describeLastAnswer(node)}`;
  if (alike.length > 0) return { node, why };
  const warning = `${node.node} goes first together with ${canary.node}, as there is no second ${describeClass(canary)}`;
  return { node, why, warning };
}

function firstOf(candidates: readonly WaveCandidate[]): WaveCandidate {
  const [first] = [...candidates].sort((a, b) => unreachableRank(a) - unreachableRank(b) || compareByNodeName(a, b));
  if (first === undefined) throw new Error("there are no candidates");
  return first;
}
