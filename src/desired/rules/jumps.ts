import type { DraftEntry } from "../draft.ts";
import type { ProblemText } from "../problem-at.ts";
import { didYouMean } from "../schema/nearest.ts";
import type { NodeFile } from "../schema/node.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** The longest allowed chain of jump hosts. Each hop is a connection tunnelled through the previous hop. */
const MAX_HOPS = 8;

/** Checks that every `jump` names another node of the roster and that the jump hosts form no cycle. */
export const checkJumpHosts: ValidationRule = ({ nodes, names }) => {
  const byName = new Map(nodes.map((entry) => [entry.stem, entry]));
  return nodes.flatMap((entry) => {
    if (entry.value.jump === null) return [];
    const problem = jumpProblem(entry, entry.value.jump, byName, names.nodes);
    return problem === null ? [] : diagnosticAtEntry(entry, ["jump"], problem);
  });
};

function jumpProblem(
  entry: DraftEntry<NodeFile>,
  jump: string,
  byName: ReadonlyMap<string, DraftEntry<NodeFile>>,
  names: ReadonlySet<string>,
): ProblemText | null {
  if (!names.has(jump)) {
    const hint = didYouMean(jump, [...names], "Name a node of roster/nodes/.");
    return { code: "unknown-jump", message: `there is no node ${jump} to jump through`, hint };
  }

  const trail = [entry.stem];
  for (let next: string | null = jump; next !== null; next = byName.get(next)?.value.jump ?? null) {
    const seen = trail.includes(next);
    trail.push(next);

    const way = trail.join(" → ");
    if (next === entry.stem) {
      return { code: "jump-cycle", message: `the jump hosts form a loop: ${way}`, hint: "Reach one of them directly." };
    }

    // The chain leads into a cycle of other nodes, which report it themselves.
    if (seen) return null;
    if (trail.length > MAX_HOPS + 1) {
      const message = `the path to this node has more than ${MAX_HOPS} hops: ${way} …`;
      return { code: "jump-too-long", message, hint: "Reach some of them directly." };
    }
  }
  return null;
}
