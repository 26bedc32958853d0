import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanFinding, PlannedItem } from "../../../model/document/plan-document.ts";
import { isStackType, isStoppedStack } from "../../../resources/compose/find-stack.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { assignmentsOf } from "../../../units/index.ts";

interface Source {
  readonly state: DesiredState;
  /** The planned changes, by unit and then by node. */
  readonly items: ReadonlyMap<string, ReadonlyMap<string, readonly PlannedItem[]>>;
}

interface Visit {
  readonly unit: string;
  readonly node: Node;
  readonly items: readonly PlannedItem[];
}

type Warning = Pick<PlanFinding, "code" | "message" | "hint">;

/** Warns of what the stop of a stack leaves behind. */
export function stackWarnings(source: Source): readonly PlanFinding[] {
  const nodes = new Map(source.state.nodes.map((node) => [node.name, node]));
  const found = new Map<string, (Warning & { readonly node: string })[]>();
  for (const [unit, byNode] of source.items)
    for (const [name, items] of byNode) {
      const node = nodes.get(name);
      if (node === undefined) continue;

      const visit = { unit, node, items };
      for (const warning of findRemainingChecks(visit, source))
        addToGroup(found, `${warning.message}\n${warning.hint}`, { ...warning, node: name });
    }

  return [...found.values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ code, message, hint }) => {
      const names = abbreviateList(alike.map(({ node }) => node));
      return { code, message: `on ${names}, ${message}`, hint, file: null, line: null };
    }),
  );
}

function findRemainingChecks({ unit, node, items }: Visit, { state }: Source): readonly Warning[] {
  if (!items.some(({ type, verb }) => isStackType(type) && verb === "stop")) return [];

  const resources = assignmentsOf(node, state).find((role) => role.unit === unit)?.resources ?? [];
  if (!resources.some(({ spec }) => isHealthCheck(spec))) return [];

  const stopped = abbreviateList(resources.filter(isStoppedStack).map(({ spec }) => spec.id));
  const message = `the health checks of ${unit} still run while ${stopped} is stopped, because the role starts other services`;
  return [{ code: "checks-remain", message, hint: "Remove the checks of that stack, or the stop is rolled back." }];
}
