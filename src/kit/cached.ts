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

/** Returns a function that computes the value on its first call and caches it. */
export function once<Value>(ask: () => Value): () => Value {
  let known: { readonly value: Value } | undefined;
  return () => {
    known ??= { value: ask() };
    return known.value;
  };
}
