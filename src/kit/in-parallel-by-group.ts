export interface GroupLimits<Item> {
  /** The maximum number of items in progress overall. */
  readonly limit: number;
  readonly groupOf: (item: Item) => string;
  /** Returns the maximum number of items in progress for one group. */
  readonly max: (group: string) => number;
}

/** Runs `work` on all items in order, within both an overall and a per-group concurrency limit. */
export async function inParallelByGroup<Item>(
  items: readonly Item[],
  { limit, groupOf, max }: GroupLimits<Item>,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const waiting = [...items];
  const atWork = new Map<string, number>();
  const running = new Set<Promise<void>>();
  while (waiting.length > 0 || running.size > 0) {
    const next = running.size < limit ? waiting.findIndex((item) => isFree(groupOf(item))) : -1;
    if (next === -1) {
      await Promise.race(running);
      continue;
    }

    const [item] = waiting.splice(next, 1) as [Item];
    const group = groupOf(item);
    atWork.set(group, (atWork.get(group) ?? 0) + 1);

    const done = work(item).finally(() => {
      atWork.set(group, (atWork.get(group) ?? 1) - 1);
      running.delete(done);
    });
    running.add(done);
  }

  function isFree(group: string): boolean {
    return (atWork.get(group) ?? 0) < Math.max(1, max(group));
  }
}
