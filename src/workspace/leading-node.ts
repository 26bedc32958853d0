import type { DesiredState } from "../desired/desired-state.ts";

interface TypedSubject {
  readonly unit: string | null;
  readonly nodes: readonly string[];
}

/** Takes a first argument without `role:` for a node, unless only a role has that name. */
export function withLeadingNode(state: DesiredState, { unit, nodes }: TypedSubject): TypedSubject {
  if (unit === null || unit.includes(":")) return { unit, nodes };

  const isNode = state.nodes.some(({ name, aliases }) => name === unit || aliases.includes(unit));
  return isNode || !state.roles.has(unit) ? { unit: null, nodes: [unit, ...nodes] } : { unit, nodes };
}
