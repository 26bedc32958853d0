import { stableJson } from "../../kit/stable-json.ts";
import type { DeclaredResource, PlacedResource } from "../../resources/contract.ts";
import type { Assignment } from "../../units/contract.ts";
import { textWithoutSecretRevisions } from "../../units/node-digest.ts";

/** One resource in the version that a rollback restores, and in the one that it leaves. Either may lack it. */
export interface ResourcePair {
  readonly id: string;
  readonly earlier: PlacedResource | undefined;
  readonly later: DeclaredResource | undefined;
  readonly isChanged: boolean;
}

/** Pairs the resources of two versions, each of which has the variables of its own commit. A stack changes with its files. */
export function pairResources(earlier: Assignment, later: Assignment): readonly ResourcePair[] {
  const byId = ({ resources }: Assignment): ReadonlyMap<string, DeclaredResource> =>
    new Map(resources.map((resource) => [resource.spec.id, resource]));
  const textOf = (resource: DeclaredResource | undefined): string | undefined =>
    resource && stableJson([textWithoutSecretRevisions(resource), resource.spec.derived ?? null]);
  const before = byId(earlier);
  const after = byId(later);

  return [...new Set([...before.keys(), ...after.keys()])].map((id) => ({
    id,
    earlier: before.get(id),
    later: after.get(id),
    isChanged: textOf(before.get(id)) !== textOf(after.get(id)),
  }));
}
