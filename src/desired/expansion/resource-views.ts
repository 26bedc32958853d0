import { cached, ObjectIdRegistry, once } from "../../kit/cached.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import { nodesByRole, type ResourceView } from "../rules/rule.ts";
import type { NodeFile } from "../schema/node.ts";
import type { RoleExpansion } from "./expand-roles.ts";
import { type ExpandedRole, expandedForms, expandedOn } from "./expanded-role.ts";

/**
 * Splits the fleet into views for resource validation: one for the nodes whose roles are the same everywhere, with the
 * roles that no node has, and one for each other set of nodes with equivalent expanded roles. Rendered content is
 * compared only where two roles declare the same resource, so nodes that differ only in template output are validated once.
 */
export function resourceViews(draft: FleetDraft, { roles: rendered }: RoleExpansion): readonly ResourceView[] {
  const forms = [...rendered.values()].flatMap(expandedForms);
  const disputed = once(() => disputedAssets(forms));
  const identities = new ObjectIdRegistry();
  const shapeIds = new Map<string, number>();
  const shapes = new Map<DraftEntry<ExpandedRole>, string>();
  const shapeOf = (role: DraftEntry<ExpandedRole>): string =>
    cached(shapes, role, () => {
      const parts = role.value.resources.flatMap(({ declared }) => [
        declared.spec,
        declared.marked?.join(),
        assetsOf(declared).some((asset) => disputed().has(asset)) ? declared.content : null,
      ]);
      return String(cached(shapeIds, identities.keyOf([role.stem, role.value.health, ...parts]), () => shapeIds.size));
    });

  const shared = { names: new Set<string>(), nodes: [] as DraftEntry<NodeFile>[] };
  const views = new Map<string, { roles: DraftEntry<ExpandedRole>[]; nodes: DraftEntry<NodeFile>[] }>();
  for (const node of draft.nodes) {
    const names = roleNamesOf(node.value, draft.names.roles).toSorted();
    if (names.some((name) => draft.skipped?.has(name))) continue;

    if (names.every((name) => rendered.get(name)?.byNode === undefined)) {
      for (const name of names) shared.names.add(name);
      shared.nodes.push(node);
    } else {
      const roles = names.flatMap((name) => expandedOn(rendered.get(name), node.stem) ?? []);
      cached(views, roles.map(shapeOf).join(" "), () => ({ roles, nodes: [] })).nodes.push(node);
    }
  }

  const isShared = (name: string): boolean => shared.names.has(name) || !nodesByRole(draft).has(name);
  const roles = [...rendered].filter(([name]) => isShared(name)).map(([, { common }]) => common);
  return [{ roles, nodes: shared.nodes }, ...views.values()].map((view) => ({ ...draft, ...view }));
}

function disputedAssets(roles: readonly DraftEntry<ExpandedRole>[]): ReadonlySet<string> {
  const firstRole = new Map<string, string>();
  const resources = new Set(roles.flatMap(({ value }) => value.resources));
  return new Set(
    [...resources].flatMap(({ declared }) =>
      assetsOf(declared).filter((asset) => cached(firstRole, asset, () => declared.role) !== declared.role),
    ),
  );
}

function assetsOf({ spec }: DeclaredResource): readonly string[] {
  return resourceType(spec.type).assets(spec);
}
