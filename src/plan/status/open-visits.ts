import type { Node } from "../../desired/desired-state.ts";
import { namesOfNow } from "../../desired/former-names.ts";
import { addressOf } from "../../desired/node-address.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { OpenVisit, Rollout } from "../rollout/rollout.ts";

/** By node: its name in the log of the rollout. */
export type OpenVisits = ReadonlyMap<string, string>;

const NONE: OpenVisits = new Map();

/** What is known of nodes, beside what is asked of them. */
interface Known {
  readonly nodes: ReadonlyMap<string, Node>;
  readonly observedState: ObservedState;
}

/**
 * Nodes on which a visit for just this version began and nobody knows its end: the change itself may have cut the way there. It is the
 * machine that was visited, whatever its name is now.
 */
export function openVisitsOf(rollout: Rollout | null, known: Known): OpenVisits {
  if (rollout === null || rollout.openVisits.size === 0) return NONE;
  const at = namesByAddress(known.nodes);
  const now = namesOfNow(known.nodes.values());
  const open = [...rollout.openVisits].flatMap(([address, visit]) => {
    const here = at.get(address);
    const node = known.nodes.get(here ?? now.get(visit.node) ?? visit.node);
    if (node === undefined) return [];
    const may = !isReplaced(node, visit, known) ? [node] : here === undefined ? neverMet(known) : [];
    return may.map(({ name }) => [name, visit.node] as const);
  });
  return new Map(open);
}

/** Silent where they are now: any of them may be the machine that has left its address and its name. */
function neverMet({ nodes, observedState }: Known): readonly Node[] {
  const isUnreachable = ({ name }: Node) => (observedState.heartbeats.get(name)?.failing_since ?? null) !== null;
  return [...nodes.values()].filter((node) => isUnreachable(node) && !isMetAt(node, observedState));
}

function isMetAt(node: Node, { reports }: ObservedState): boolean {
  return reports.get(node.name)?.address === addressOf(node);
}

/** Another machine has answered since, where the node is now. */
function isReplaced(node: Node, { machine, at }: OpenVisit, { observedState }: Known): boolean {
  const readAt = observedState.heartbeats.get(node.name)?.observed_at ?? null;
  if (machine === null || readAt === null || !isMetAt(node, observedState)) return false;
  const isSame = observedState.reports.get(node.name)?.machine_id?.startsWith(machine) === true;
  return !isSame && Date.parse(readAt) > Date.parse(at);
}

/** Those that nobody has asked where they are now: whether it is the machine that may have been cut off is told by a look. */
export function movedSince(open: OpenVisits, { nodes, observedState }: Known): readonly string[] {
  return [...open.keys()].filter((name) => {
    const node = nodes.get(name);
    return node !== undefined && !isMetAt(node, observedState);
  });
}

/** A machine has failed, whatever its name is now: by the node that stands at its address, where there is one. */
export function withFailuresWhereTheyAre(
  rollout: Rollout,
  nodes: ReadonlyMap<string, Node>,
  targets: readonly { readonly node: string; readonly digest: string }[],
): Rollout {
  if (rollout.failures.size === 0) return rollout;
  const at = namesByAddress(nodes);
  const now = namesOfNow(nodes.values());
  const failures = [...rollout.failures].map(([name, one]) => {
    const here = at.get(one.address ?? "") ?? now.get(name) ?? name;
    // What was asked of it named it otherwise.
    const asked = here === name ? undefined : targets.find(({ node }) => node === here);
    return [here, asked === undefined ? one : { ...one, digest: asked.digest }] as const;
  });
  return { ...rollout, failures: new Map(failures) };
}

function namesByAddress(nodes: ReadonlyMap<string, Node>): ReadonlyMap<string, string> {
  return new Map([...nodes.values()].map((node) => [addressOf(node), node.name]));
}
