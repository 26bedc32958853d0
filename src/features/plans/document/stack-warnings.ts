import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { addToGroup } from "../../../kit/add-to-group.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanFinding, PlannedItem } from "../../../model/document/plan-document.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { adviseOnUndeclaredStack } from "../../../plan/status/undeclared-stacks.ts";
import { modelOf } from "../../../resources/compose/compose-spec.ts";
import { isStackType, isStoppedStack, presentStack } from "../../../resources/compose/find-stack.ts";
import { declaredStackNames, describeUndeclaredStack } from "../../../resources/compose/undeclared-stack.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { assignmentsOf, comparedAssignmentsOf } from "../../../units/index.ts";

interface Source {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  readonly earlierStates?: readonly DesiredState[];
  readonly observedState: ObservedState;
  /** The planned changes, by unit and then by node. */
  readonly items: ReadonlyMap<string, ReadonlyMap<string, readonly PlannedItem[]>>;
}

interface Visit {
  readonly unit: string;
  readonly node: Node;
  readonly items: readonly PlannedItem[];
}

type Warning = Pick<PlanFinding, "code" | "message" | "hint">;

/** Warns of what the removal of a stack from git, or its stop, leaves behind. */
export function stackWarnings(source: Source): readonly PlanFinding[] {
  const nodes = new Map(source.state.nodes.map((node) => [node.name, node]));
  const found = new Map<string, (Warning & { readonly node: string })[]>();
  for (const [unit, byNode] of source.items)
    for (const [name, items] of byNode) {
      const node = nodes.get(name);
      if (node === undefined) continue;

      const visit = { unit, node, items };
      for (const warning of [...findAbandonedStacks(visit, source), ...findRemainingChecks(visit, source)])
        addToGroup(found, `${warning.message}\n${warning.hint}`, { ...warning, node: name });
    }

  return [...found.values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ code, message, hint }) => {
      const names = abbreviateList(alike.map(({ node }) => node));
      return { code, message: `on ${names}, ${message}`, hint, file: null, line: null };
    }),
  );
}

/** Even `on_release: remove` leaves a stack that was taken over, because rollcall has not created it. */
function findAbandonedStacks({ unit, node, items }: Visit, source: Source): readonly Warning[] {
  const { state, baseState, earlierStates = [], observedState } = source;
  const marker = observedState.states.get(node.name)?.markers.find((candidate) => candidate.unit === unit);
  const verified = marker?.result === "released" ? [] : (marker?.proved?.resources ?? []);
  const running = verified.flatMap(({ type, removal }) => (isStackType(type) ? (removal?.name ?? []) : []));
  if (running.length === 0) return [];

  const declared = declaredStackNames(comparedAssignmentsOf(node, state));
  const isRemoved = (name: string): boolean =>
    items.some(({ resource, verb }) => resource === `compose:${name}` && verb === "remove");
  // A completed move has removed the containers, although the node keeps the role until the next run.
  const isGone = (name: string): boolean => {
    const reading = observedState.stackReadings?.().get(node.name);
    const isLater = reading !== undefined && Date.parse(reading.read_at) >= Date.parse(marker?.proved?.at ?? "");
    return isLater && !reading.services.some(({ stack }) => stack === name);
  };
  return running
    .filter((name) => !declared.includes(name) && !isRemoved(name) && !isGone(name))
    .map((name) => {
      const stack = [...(baseState === null ? [] : [baseState]), ...earlierStates]
        .flatMap((earlier) =>
          earlier.nodes
            .filter((other) => other.name === node.name)
            .flatMap((same) => comparedAssignmentsOf(same, earlier)),
        )
        .flatMap(({ resources }) => resources.map(presentStack))
        .find((candidate) => candidate?.name === name);
      const ports = stack === undefined ? [] : modelOf(stack).services.flatMap((service) => service.ports);
      return {
        code: "stack-stays",
        message: `compose:${name} ${describeUndeclaredStack(ports.map(({ published }) => published))}`,
        hint: `To end it, ${adviseOnUndeclaredStack(name, stack?.directory ?? `/srv/${name}`, node, state)}.`,
      };
    });
}

function findRemainingChecks({ unit, node, items }: Visit, { state }: Source): readonly Warning[] {
  if (!items.some(({ type, verb }) => isStackType(type) && verb === "stop")) return [];

  const resources = assignmentsOf(node, state).find((role) => role.unit === unit)?.resources ?? [];
  if (!resources.some(({ spec }) => isHealthCheck(spec))) return [];

  const stopped = abbreviateList(resources.filter(isStoppedStack).map(({ spec }) => spec.id));
  const message = `the health checks of ${unit} still run while ${stopped} is stopped, because the role starts other services`;
  return [{ code: "checks-remain", message, hint: "Remove the checks of that stack, or the stop is rolled back." }];
}
