import type { History } from "../../../src/ports/history.ts";

/** Simulates the history of a main branch on which each of these commits changed the fleet, oldest first. */
export function linearHistory(
  commits: readonly string[],
): Pick<History, "before" | "changes" | "commit" | "newestChange" | "merge"> {
  return {
    commit: async (ref) => {
      const [abbreviated, other] = commits.filter((id) => id.startsWith(ref));
      const index = commits.findIndex((id) => id.endsWith(ref) || (id === abbreviated && other === undefined));
      return index < 0 ? undefined : { id: commits[index], firstParent: commits[index - 1] ?? null };
    },
    newestChange: async (_paths, head = commits.at(-1)) => (head === "HEAD" ? commits.at(-1) : head),
    changes: async (since, head, max) =>
      commits
        .slice(commits.indexOf(since) + 1, commits.indexOf(head) + 1 || undefined)
        .reverse()
        .slice(0, max),
    before: async () => null,
    merge: async () => null,
  };
}
