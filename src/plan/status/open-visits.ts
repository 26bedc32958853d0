import type { Node } from "../../desired/desired-state.ts";
import { currentNamesByAlias } from "../../desired/former-names.ts";
import { addressOf } from "../../desired/node-address.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { OpenVisit, Rollout } from "../rollout/rollout.ts";

/** Maps each node with an unfinished visit to the name that it has in the rollout log. */
export type OpenVisits = ReadonlyMap<string, string>;

const NONE: OpenVisits = new Map();

/** The roster's nodes and their observed state. */
interface Known {
  readonly nodes: ReadonlyMap<string, Node>;
  readonly observedState: ObservedState;
}

/**
 * Returns the nodes on which a visit for this version started and has no known result. It follows the visited machine,
 * even if the node was renamed.
 */
export function openVisitsOf(rollout: Rollout | null, known: Known): OpenVisits {
  if (rollout === null || rollout.openVisits.size === 0) return NONE;

  const at = namesByAddress(known.nodes);
  const now = currentNamesByAlias(known.nodes.values());
  const open = [...rollout.openVisits].flatMap(([address, visit]) => {
    const here = at.get(address);
    const node = known.nodes.get(here ?? now.get(visit.node) ?? visit.node);
    if (node === undefined) return [];
    const may = !isReplaced(node, visit, known) ? [node] : here === undefined ? unreachableAtNewAddress(known) : [];
    return may.map(({ name }) => [name, visit.node] as const);
  });
  return new Map(open);
}

/**
 * Returns the unreachable nodes never seen at their current address. Any of them may be the visited machine under a new
 * name and address.
 */
function unreachableAtNewAddress({ nodes, observedState }: Known): readonly Node[] {
  const isUnreachable = ({ name }: Node) => (observedState.heartbeats.get(name)?.failing_since ?? null) !== null;
  return [...nodes.values()].filter((node) => isUnreachable(node) && !wasReadAtAddress(node, observedState));
}

function wasReadAtAddress(node: Node, { reports }: ObservedState): boolean {
  return reports.get(node.name)?.address === addressOf(node);
}

/** Returns whether a different machine has answered at the node's address since the visit. */
function isReplaced(node: Node, { machine, at }: OpenVisit, { observedState }: Known): boolean {
  const readAt = observedState.heartbeats.get(node.name)?.observed_at ?? null;
  if (machine === null || readAt === null || !wasReadAtAddress(node, observedState)) return false;
  const isSame = observedState.reports.get(node.name)?.machine_id?.startsWith(machine) === true;
  return !isSame && Date.parse(readAt) > Date.parse(at);
}

/**
 * Returns the nodes with unfinished visits that were never read at their current address, and so must be read to
 * identify the machine.
 */
export function nodesNotReadAtNewAddress(open: OpenVisits, { nodes, observedState }: Known): readonly string[] {
  return [...open.keys()].filter((name) => {
    const node = nodes.get(name);
    return node !== undefined && !wasReadAtAddress(node, observedState);
  });
}

/** Reassigns each failure to the node that now has the failed machine's address, or else to the node's current name. */
export function withFailuresByCurrentName(
  rollout: Rollout,
  nodes: ReadonlyMap<string, Node>,
  targets: readonly { readonly node: string; readonly digest: string }[],
  dependsOnName: (node: string) => boolean,
): Rollout {
  if (rollout.failures.size === 0) return rollout;

  const at = namesByAddress(nodes);
  const now = currentNamesByAlias(nodes.values());
  const failures = [...rollout.failures].map(([name, failure]) => {
    const here = at.get(failure.address ?? "") ?? now.get(name) ?? name;
    // If the new name alone changes the node's digest, another digest does not show that the fault was corrected.
    const asked = here === name || !dependsOnName(here) ? undefined : targets.find(({ node }) => node === here);
    return [here, asked === undefined ? failure : { ...failure, digest: asked.digest }] as const;
  });
  return { ...rollout, failures: new Map(failures) };
}

function namesByAddress(nodes: ReadonlyMap<string, Node>): ReadonlyMap<string, string> {
  return new Map([...nodes.values()].map((node) => [addressOf(node), node.name]));
}
