import type { DesiredState } from "../../../desired/desired-state.ts";
import type { FormerNames } from "../../../desired/former-names.ts";
import { type DeclaredState, indexDesiredState } from "./known-state.ts";

/** Indexes an earlier desired state so that renamed nodes can be looked up by their current names. */
export function earlierDeclaredState(state: DesiredState, former: FormerNames): DeclaredState {
  const source = indexDesiredState(state);
  return former.size === 0 ? source : { ...source, nodes: underNewNames(source.nodes, former) };
}

function underNewNames<Value>(known: ReadonlyMap<string, Value>, former: FormerNames): Map<string, Value> {
  const renamed = [...former].flatMap(([now, then]) => {
    const value = known.has(now) ? undefined : known.get(then);
    return value === undefined ? [] : [[now, value] as const];
  });
  return new Map([...known, ...renamed]);
}
