import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { assetsOf } from "../../resources/assets.ts";
import { type RenderedResource, type Rendering, renderingOf } from "./rendering.ts";

type States = readonly [earlier: DesiredState, later: DesiredState];

/**
 * Returns the roles that have taken over assets of a role, with those assets. The role must have lost an asset on all
 * nodes, and the other must have gained it on a node where the role had it.
 */
export function findTakenAssets([earlier, later]: States, role: string): ReadonlyMap<string, ReadonlySet<string>> {
  const assetsOn = (state: DesiredState, name: string, node: Node): readonly string[] =>
    resourcesOn(state, name, node).flatMap(({ resource }) => assetsOf(resource));
  const kept = new Set(later.nodes.flatMap((node) => assetsOn(later, role, node)));
  const taken = new Map<string, Set<string>>();
  for (const node of later.nodes) {
    const lost = new Set(assetsOn(earlier, role, node).filter((asset) => !kept.has(asset)));
    if (lost.size === 0) continue;
    for (const other of later.roles.keys()) {
      const had = assetsOn(earlier, other, node);
      for (const asset of assetsOn(later, other, node))
        if (lost.has(asset) && !had.includes(asset)) taken.set(other, (taken.get(other) ?? new Set()).add(asset));
    }
  }
  return taken;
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
    const [one, other] = [earlier.resources.get(id), later.resources.get(id)];
    if (one?.text === other?.text && one?.binary === other?.binary) return [];
    const assets = assetsOf(resource);
    return assets.length > 0 ? assets : [id];
  });
}

function resourcesOn(state: DesiredState, role: string, node: Node): readonly RenderedResource[] {
  return [...(renderingOf(state, unitOfOwner(role), node)?.resources.values() ?? [])];
}
