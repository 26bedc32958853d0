import { abbreviateList } from "../../kit/text.ts";
import type { DueTarget } from "./due-targets.ts";
import type { NextUnitAction, RefusedNode, SelectedNodesPlan } from "./fleet-plan.ts";

/** Splits the selected nodes of a limited run into those that may be visited now and those that must wait. */
export function planSelectedNodes(
  next: NextUnitAction,
  nodes: ReadonlySet<string>,
  due: readonly DueTarget[],
): SelectedNodesPlan {
  if (next.kind !== "start") return { attempt: [], refused: [] };

  const [first = [], ...later] = next.waves;
  if (next.together && !first.every((node) => nodes.has(node))) {
    const why = `the first install starts on ${abbreviateList(first)} together`;
    const selected = next.waves.flatMap((wave, index) =>
      wave.filter((node) => nodes.has(node)).map((node) => ({ node, wave: index + 1, why })),
    );
    return { attempt: [], refused: selected };
  }

  const unavailableNames = due
    .filter(({ candidate }) => candidate.unavailable && nodes.has(candidate.node))
    .map(({ candidate }) => candidate.node);
  const refused = later.flatMap((members, index): RefusedNode[] =>
    members
      .filter((node) => nodes.has(node))
      .map((node) => ({ node, wave: index + 2, why: notYet(index + 2, first, next.waves.length) })),
  );

  const unavailable = unavailableNames.map((node) => ({
    node,
    wave: null,
    why: "it is marked down, or did not answer",
  }));

  return {
    attempt: first.filter((node) => nodes.has(node)).sort(),
    refused: [...refused, ...unavailable].sort((a, b) => (a.node < b.node ? -1 : 1)),
  };
}

function notYet(wave: number, first: readonly string[], waves: number): string {
  return `it is in wave ${wave} of ${waves}, and waits until the change is applied on ${abbreviateList(first)}; \`stages\` in roster/fleet.yaml set another order`;
}
