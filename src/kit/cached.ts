/** Returns the cached value for a key, computing and storing it on first use. */
export function cached<Key, Value>(
  cache: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  compute: () => Value,
): Value {
  const known = cache.get(key);
  if (known !== undefined) return known;
  const value = compute();
  cache.set(key, value);
  return value;
}

/** Assigns a number to each distinct object, so that a list of objects can serve as a short cache key. */
export class ObjectIdRegistry {
  readonly #ids = new Map<unknown, number>();

  keyOf(things: readonly unknown[]): string {
    return things.map((thing) => cached(this.#ids, thing, () => this.#ids.size)).join();
  }
}
