import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { roleNamesOf } from "../../../desired/roles/roles-of.ts";
import { stageNameOf } from "../../../desired/stage-of.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanDecision } from "../../../model/document/plan-document.ts";
import { unitOfOwner } from "../../../model/unit.ts";
import { isServiceType, restartedServices } from "../../../resources/declared-services.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { dataOf } from "../../../units/node-data.ts";

/**
 * Says that data stays behind if a change takes a role off all of its nodes in a stage, and gives it to others there.
 * Declared data has its own decisions, but a packaged database need not declare any.
 */
export function movedServiceDecisions(state: DesiredState, baseState: DesiredState | null): readonly PlanDecision[] {
  if (baseState === null) return [];
  const before = holdersOf(baseState);

  return [...holdersOf(state)].flatMap(([key, holders]) => {
    const former = (before.get(key) ?? []).map(({ node }) => node.name);
    const names = new Set(holders.flatMap(({ node }) => [node.name, ...node.aliases]));
    const [first] = holders;
    if (first === undefined || former.length === 0 || former.some((name) => names.has(name))) return [];

    const role = assignmentIn(state, unitOfOwner(first.role), first.node.name);
    if (role?.mode !== "enforce" || restartedServices(role).length === 0 || dataOf([role]).length > 0) return [];

    const subject = role.resources.find(({ spec }) => isServiceType(spec.type))?.spec.id ?? role.name;
    const targets = abbreviateList(holders.map(({ node }) => node.name));
    const text = `whatever it has stored stays there, and it starts empty on ${targets}, because the role declares no data`;
    return { code: "data-stays", unit: role.unit, subject, nodes: former, text };
  });
}

/** Groups the nodes by role and stage. */
function holdersOf(state: DesiredState): ReadonlyMap<string, readonly { role: string; node: Node }[]> {
  const holders = state.nodes.flatMap((node) => {
    const stage = stageNameOf(node, state);
    return roleNamesOf(node, state.roles).map((role) => ({ role, node, key: `${role} ${stage}` }));
  });
  return Map.groupBy(holders, ({ key }) => key);
}
