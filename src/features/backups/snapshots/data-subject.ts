import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { isNamePattern } from "../../../kit/name-pattern.ts";
import { unitOfOwner } from "../../../model/unit.ts";
import { didYouMeanHint, type Refusal } from "../../../output/result.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { resolveSelectors, WHOLE_FLEET } from "../../../workspace/selectors.ts";

/** Resolves the role and the nodes of a command about data. Without names, those are all nodes of the role. */
export function resolveDataSubject(
  state: DesiredState,
  unit: string | null,
  names: readonly string[],
): { readonly nodes: readonly Node[] } | Refusal {
  const roles: readonly string[] = [...state.roles.keys()].map(unitOfOwner);
  if (unit !== null && !roles.includes(unit)) {
    const hint = didYouMeanHint(unit, roles, "write role:NAME");
    return { code: "unknown-unit", message: `${unit} is not a role of this fleet`, hint };
  }

  const pattern = names.find(isNamePattern);
  if (pattern !== undefined) return { code: "usage", message: `${pattern} is a pattern`, hint: "name each node" };

  const selectors = resolveSelectors(state, { ...WHOLE_FLEET, nodes: names });
  if ("code" in selectors) return selectors;

  const named = new Set(selectors.flatMap(({ nodes }) => [...nodes]));
  const hasRole = ({ name }: Node): boolean => unit === null || assignmentIn(state, unit, name) !== undefined;
  const nodes = state.nodes.filter((node) => (names.length === 0 ? hasRole(node) : named.has(node.name)));
  const lacking = nodes.find((node) => !hasRole(node));
  if (nodes.length > 0 && lacking === undefined) return { nodes };

  const message = `main does not give ${unit} to ${lacking?.name ?? "any node"}`;
  return { code: "nothing-to-restore", message, hint: [{ do: "list-roster" }] };
}
