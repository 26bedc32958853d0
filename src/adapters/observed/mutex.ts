/**
 * A queue: what is asked for while something runs waits for it, whatever becomes of it. Work never begins before the call
 * has returned: a lock's `confirm` counts on that.
 */
export function oneAtATime(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const next = last.then(work, work);
    last = next.catch(() => {});
    return next;
  };
}
