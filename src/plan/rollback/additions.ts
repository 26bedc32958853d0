import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { OwnedFact, OwnedResource } from "../../model/node/owned-resource.ts";
import { assetsOf } from "../../resources/assets.ts";
import { isStack } from "../../resources/compose/find-stack.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { isCreatedOnly } from "../../resources/paths/declared-path.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import { trustCodeOf } from "../trust/trust-paths.ts";

/**
 * Returns whether going back removes a resource that a release has added. Packages, accounts and data stay. So does a file
 * on a trust path, because it may be what keeps someone out.
 */
export function isRemovedByRollback(resource: DeclaredResource): boolean {
  const { spec } = resource;
  const type = resourceType(spec.type);
  const removal = type.removal(spec);
  const mayHoldData = isCreatedOnly(spec);
  const kind = type.provides?.kind;
  const isPackageOrAccount = kind === "package" || kind === "account" || kind === "group";
  if (removal === null || removal === "stays" || mayHoldData || isPackageOrAccount) return false;

  return type.writes(resource).every(({ path }) => trustCodeOf(path) === null);
}

/** Returns whether an id names another thing in the later version, such as another path or line, which is then an addition. */
export function hasMoved(earlier: DeclaredResource, later: DeclaredResource): boolean {
  const before = assetsOf(earlier);
  const after = assetsOf(later);
  const removal = resourceType(later.spec.type).removal(later.spec);
  const isRemovable = removal !== null && removal !== "stays";
  return isRemovable && after.length > 0 && !after.some((asset) => before.includes(asset));
}

/** The node may also list the earlier thing under the same id. */
function isEntryOf({ spec }: DeclaredResource, { removal }: OwnedResource): boolean {
  return Object.entries(resourceType(spec.type).removal(spec) ?? {}).every(([key, value]) => removal?.[key] === value);
}

/** Marks what the rolled-back version has created on a node for removal. The usual rules for released resources do the rest. */
export function withAdditionsRemoved(owned: OwnedFact, roles: readonly ApplicableUnit[], facts: NodeFacts): OwnedFact {
  if (roles.every(({ returnsFrom }) => returnsFrom === undefined)) return owned;

  const resources = owned.resources.map((entry): OwnedResource => {
    const { resources: earlier = [], returnsFrom: later = [] } = roles.find(({ name }) => name === entry.role) ?? {};
    const added = later.find(({ spec }) => spec.id === entry.id);
    const before = earlier.find(({ spec }) => spec.id === entry.id);
    if (added === undefined) return entry;

    const isNewPlace = before === undefined || (hasMoved(before, added) && isEntryOf(added, entry));
    if (!isNewPlace) return entry;
    if (entry.removal === null || !isRemovedByRollback(added)) return { ...entry, on_release: "keep" };
    return { ...entry, on_release: "remove", removal: { ...entry.removal, ...triggersOf(added, later, facts) } };
  });
  return { ...owned, resources };
}

/** A service that watched the added resource has to learn of its removal, although its earlier version does not mention it. */
function triggersOf(
  added: DeclaredResource,
  siblings: readonly DeclaredResource[],
  facts: NodeFacts,
): Readonly<Record<string, string>> {
  const triggers = siblings
    .filter((resource) => !isStack(resource))
    .flatMap((resource) => resourceType(resource.spec.type).triggers?.causedBy(resource, added, facts, siblings) ?? []);

  const entries = (["restart", "reload"] as const).flatMap((how) => {
    const watching = triggers
      .filter((trigger) => trigger.how === how && trigger.unit.user === null)
      .map((trigger) => trigger.unit.name);
    const names = new Set([...(added.spec[`${how}s`] ?? []), ...watching]);
    return names.size === 0 ? [] : [[`${how}s`, [...names].join(" ")]];
  });
  return Object.fromEntries(entries);
}
