import type { FactsConverter } from "../../../engine/node/facts-converter.ts";
import { convertOwned } from "./convert-owned.ts";
import { convertStacks } from "./convert-stacks.ts";

/** Converts what earlier releases have left on a node. The next change of each record stores its newest form. */
export const convertNodeFacts: FactsConverter = (facts, work) => {
  const owned = convertOwned(facts, work);
  const converted = owned === facts.owned ? facts : { ...facts, owned };
  return facts.stacks === undefined ? converted : { ...converted, stacks: convertStacks(facts.stacks, owned, work) };
};
