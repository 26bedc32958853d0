// Thousands of worlds read the same files and fold the same logs. What stands in this folder for modules of src/ remembers what they gave: they are pure,
// so that it is what they would give again. Depth is what finds faults, and this buys one more level.
const root = new URL("../../../../", import.meta.url);
export const SUBSTITUTES = [
  ["src/desired/load-desired.ts", "test/invariants/laws/remembering/load-desired.ts"],
  ["src/observed/read-cache.ts", "test/invariants/laws/remembering/read-cache.ts"],
  ["src/plan/rollout/fold-rollout.ts", "test/invariants/laws/remembering/fold-rollout.ts"],
  ["src/features/rollouts/observed-pages.ts", "test/invariants/laws/remembering/observed-pages.ts"],
];
const instead = new Map(SUBSTITUTES.map((pair) => pair.map((path) => new URL(path, root).href)));

export function resolve(specifier, context, next) {
  const found = next(specifier, context);
  const other = instead.get(found.url);
  // It asks for the module itself.
  return other === undefined || other === context.parentURL ? found : { ...found, url: other };
}
