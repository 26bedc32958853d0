/** The value under this key, computed and stored if there is none. */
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

/** Numbers things by identity, so that a list of them makes a short key. */
export class Identities {
  readonly #ids = new Map<unknown, number>();

  keyOf(things: readonly unknown[]): string {
    return things.map((thing) => cached(this.#ids, thing, () => this.#ids.size)).join();
  }
}
