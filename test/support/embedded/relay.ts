import type { Duplex } from "node:stream";

/** Connects two streams in both directions. Either peer may leave with data on its way, which `pipe` alone would throw. */
export function relay(one: Duplex, other: Duplex): void {
  one.on("error", () => other.destroy());
  other.on("error", () => one.destroy());
  one.pipe(other).pipe(one);
}
