import { cached, ObjectIdRegistry } from "../../kit/cached.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import type { NodeFile } from "../schema/node.ts";
import type { RoleExpansion } from "./expand-roles.ts";

/**
 * Splits the fleet into drafts for resource validation: one for nodes without Jinja roles, and one for each set of
 * nodes with equivalent expanded roles. Rendered content is compared only where two roles declare the same resource, so
 * nodes that differ only in template output are validated once.
 */
export function draftsForResourceRules(draft: FleetDraft, { variants }: RoleExpansion): readonly FleetDraft[] {
  const plain = new Map(draft.roles.filter(({ value }) => value.syntax !== "jinja").map((role) => [role.stem, role]));
  if (plain.size === draft.roles.length) return [draft];

  const expanded = [...variants.values()].flatMap((byNode) => [...new Set(byNode.values())].map(({ role }) => role));
  const disputed = disputedAssets([...plain.values(), ...expanded]);
  const identities = new ObjectIdRegistry();
  const shapes = new Map(
    expanded.map((role) => {
      const parts = role.value.resources.flatMap(({ declared }) => [
        declared.spec,
        declared.marked?.join(),
        assetsOf(declared).some((asset) => disputed.has(asset)) ? declared.content : null,
      ]);
      return [role, identities.keyOf([role.stem, role.value.health, ...parts])];
    }),
  );

  const views = new Map([["", { roles: [...plain.values()], nodes: [] as DraftEntry<NodeFile>[] }]]);
  for (const node of draft.nodes) {
    const names = roleNamesOf(node.value, draft.names.roles).toSorted();
    if (names.some((name) => draft.skipped?.has(name))) continue;
    const roles = names.flatMap((name) => plain.get(name) ?? variants.get(name)?.get(node.stem)?.role ?? []);
    const key = names.every((name) => plain.has(name))
      ? ""
      : `roles ${roles.map((role) => shapes.get(role) ?? role.stem).join(" ")}`;
    cached(views, key, () => ({ roles, nodes: [] })).nodes.push(node);
  }
  return [...views.values()].map((view) => ({ ...draft, ...view }));
}

function disputedAssets(roles: readonly DraftEntry<RoleFile>[]): ReadonlySet<string> {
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
