/**
 * Returns a mutex that runs async tasks in order, even after one fails. A task never starts synchronously, which the
 * lock's `confirm` relies on.
 */
export function createMutex(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const next = last.then(work, work);
    last = next.catch(() => {});
    return next;
  };
}
