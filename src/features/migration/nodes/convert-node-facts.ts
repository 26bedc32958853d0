import type { FactsConverter } from "../../../engine/node/facts-converter.ts";
import type { NodeWork } from "../../../engine/node/node-work.ts";
import type { OnRelease, OwnedFact } from "../../../model/node/owned-resource.ts";
import { convertStacks } from "./convert-stacks.ts";

/** Converts what earlier releases have left on a node. The next change of each record stores its newest form. */
export const convertNodeFacts: FactsConverter = (facts, work) => {
  const owned = withOnRelease(facts.owned, work);
  const converted = owned === facts.owned ? facts : { ...facts, owned };
  return facts.stacks === undefined ? converted : { ...converted, stacks: convertStacks(facts.stacks, owned, work) };
};

/** Version 0.1.0 did not record `on_release`. For a role that was deleted, `migrate` has noted it in fleet.yaml. */
function withOnRelease(owned: OwnedFact, { manifests, removeOnRelease = [] }: NodeWork): OwnedFact {
  if (!owned.resources.some(({ unresolved }) => unresolved)) return owned;

  const onReleaseOf = (role: string): OnRelease =>
    manifests.get(role)?.onRelease ?? (removeOnRelease.includes(role) ? "remove" : "keep");
  const resources = owned.resources.map(({ unresolved, ...entry }) =>
    unresolved ? { ...entry, on_release: onReleaseOf(entry.role) } : entry,
  );
  return { ...owned, resources };
}
