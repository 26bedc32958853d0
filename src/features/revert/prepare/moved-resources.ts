import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import { unitOfOwner } from "../../../model/unit.ts";
import { type Rendering, renderingOf } from "../../../plan/releases/rendering.ts";
import { assetsOf } from "../../../resources/assets.ts";

type States = readonly [earlier: DesiredState, later: DesiredState];

/** On some node, one role has lost an asset, such as a path or a package, and another has gained it. */
export interface AssetMove {
  readonly asset: string;
  readonly from: string;
  readonly to: string;
}

export function findMoves([earlier, later]: States): readonly AssetMove[] {
  const moves = later.nodes.flatMap((node) => {
    const old = ownersOn(earlier, node);
    const now = ownersOn(later, node);
    return [...old].flatMap(([asset, had]) => {
      const has = now.get(asset) ?? [];
      const gainers = has.filter((role) => !had.includes(role));
      const losers = had.filter((role) => !has.includes(role));
      return losers.flatMap((from) => gainers.map((to) => ({ asset, from, to })));
    });
  });
  return [...new Map(moves.map((move) => [JSON.stringify(move), move])).values()];
}

/** Returns the roles that have taken over assets which a role no longer has on any node, with those assets. */
export function findTakenAssets(states: States, role: string): ReadonlyMap<string, ReadonlySet<string>> {
  const [, later] = states;
  const kept = new Set(later.nodes.flatMap((node) => assetsOn(later, role, node)));
  const taken = findMoves(states).filter(({ from, asset }) => from === role && !kept.has(asset));
  return new Map(
    [...Map.groupBy(taken, ({ to }) => to)].map(([to, all]) => [to, new Set(all.map(({ asset }) => asset))]),
  );
}

/** Returns the roles that declare each asset of a node. */
function ownersOn(state: DesiredState, node: Node): ReadonlyMap<string, readonly string[]> {
  const owners = new Map<string, string[]>();
  for (const role of state.roles.keys())
    for (const asset of assetsOn(state, role, node)) addToGroup(owners, asset, role);
  return owners;
}

/**
 * Returns the assets that these roles declare differently in two states, on the nodes that have the role in both. A resource
 * without assets is known by its id.
 */
export function findChangedAssets(states: States, roles: readonly string[]): ReadonlySet<string> {
  const changed = new Set<string>();
  for (const role of roles)
    for (const node of states[1].nodes) {
      const [earlier, later] = states.map((state) => renderingOf(state, unitOfOwner(role), node));
      if (earlier === undefined || later === undefined || earlier.key === later.key) continue;
      for (const asset of differingAssets(earlier, later)) changed.add(asset);
    }
  return changed;
}

function differingAssets(earlier: Rendering, later: Rendering): readonly string[] {
  return [...earlier.resources, ...later.resources].flatMap(([id, { resource }]) => {
    const before = earlier.resources.get(id);
    const after = later.resources.get(id);
    if (before?.text === after?.text && before?.binary === after?.binary) return [];

    const assets = assetsOf(resource);
    return assets.length > 0 ? assets : [id];
  });
}

function assetsOn(state: DesiredState, role: string, node: Node): readonly string[] {
  const resources = renderingOf(state, unitOfOwner(role), node)?.resources.values() ?? [];
  return [...resources].flatMap(({ resource }) => assetsOf(resource));
}
