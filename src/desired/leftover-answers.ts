import type { LeftoverAnswer, Node } from "./desired-state.ts";

/** Returns what the roster answers about one resource of a role. */
export function answerOf({ leftovers }: Pick<Node, "leftovers">, role: string, id: string): LeftoverAnswer | undefined {
  const answers = Object.hasOwn(leftovers, role) ? leftovers[role] : undefined;
  return answers !== undefined && Object.hasOwn(answers, id) ? answers[id] : undefined;
}
