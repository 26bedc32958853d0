import { abbreviateList } from "../../kit/text.ts";
import type { DueTarget } from "./due-targets.ts";
import type { AskedNodes, RefusedNode, UnitNext } from "./fleet-plan.ts";

/** Splits the selected nodes of a limited run into those that may be visited now and those that must wait. */
export function askedOf(next: UnitNext, nodes: ReadonlySet<string>, due: readonly DueTarget[]): AskedNodes {
  if (next.kind !== "start") return { attempt: [], refused: [] };
  const [first = [], ...later] = next.waves;
  const away = due.flatMap(({ candidate }) =>
    candidate.unavailable && nodes.has(candidate.node) ? [candidate.node] : [],
  );
  const refused = later.flatMap((members, index): RefusedNode[] =>
    members.flatMap((node) =>
      nodes.has(node) ? [{ node, wave: index + 2, why: notYet(index + 2, first, next.waves.length) }] : [],
    ),
  );
  const unavailable = away.map((node) => ({ node, wave: null, why: "it is marked down, or did not answer" }));
  return {
    attempt: first.filter((node) => nodes.has(node)).sort(),
    refused: [...refused, ...unavailable].sort((a, b) => (a.node < b.node ? -1 : 1)),
  };
}

function notYet(wave: number, first: readonly string[], waves: number): string {
  return `it is in wave ${wave} of ${waves}, and waits until the change is applied on ${abbreviateList(first)}; \`stages\` in roster/fleet.yaml set another order`;
}
