import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Transport } from "../../ports/transport.ts";
import type { NodeWork } from "./node-work.ts";

/** Returns a node's facts in their newest forms. It may get its own result again, with other work. */
export type FactsConverter = (facts: NodeFacts, work: NodeWork) => NodeFacts;

/** Facts carry their converter, because it needs the declaration, which is known only when they are compared. */
interface ConvertibleFacts extends NodeFacts {
  readonly converter?: FactsConverter;
}

/** Wraps a transport, so that the facts of its nodes are converted before each comparison. */
export function withFactsConverter(transport: Transport, converter: FactsConverter): Transport {
  const marked = <Answer extends { readonly kind: string; readonly facts?: NodeFacts }>(answer: Answer): Answer =>
    answer.facts === undefined ? answer : { ...answer, facts: { ...answer.facts, converter } };
  return {
    observe: async (...asked) => marked(await transport.observe(...asked)),
    change: async (...asked) => marked(await transport.change(...asked)),
    confirm: (...asked) => transport.confirm(...asked),
    isSameHost: (one, other) => transport.isSameHost(one, other),
    close: () => transport.close(),
  };
}

export function convertFacts(facts: ConvertibleFacts, work: NodeWork): NodeFacts {
  return facts.converter?.(facts, work) ?? facts;
}
