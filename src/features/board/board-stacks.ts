import type { DesiredState } from "../../desired/desired-state.ts";
import { addToGroup } from "../../kit/add-to-group.ts";
import type { Board, BoardStack, BoardUnit } from "../../model/document/board.ts";
import type { StackReading } from "../../model/observed/stack-reading.ts";
import { storageOf } from "../../resources/data/data-set.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf, comparedAssignmentsOf } from "../../units/index.ts";
import { backupOf, dataOf } from "../../units/node-data.ts";

/** Adds to each unit the images of its stacks, and its data on nodes that declare no `backup`. */
export function withStacks(board: Board, state: DesiredState, readings: ReadonlyMap<string, StackReading>): Board {
  const stacks = new Map<string, BoardStack[]>();
  const unsaved = new Map<string, NonNullable<BoardUnit["without_backup"]>>();

  for (const node of state.nodes.filter(({ inactive }) => inactive === undefined)) {
    const roles = comparedAssignmentsOf(node, state);
    for (const role of roles)
      for (const stack of listStacks(role, node.name, readings.get(node.name))) addToGroup(stacks, role.unit, stack);

    if (backupOf(assignmentsOf(node, state)) !== null) continue;
    for (const { role, set } of dataOf(roles))
      if (storageOf(set, "covered", "presumed", "uncovered").length > 0)
        addToGroup(unsaved, role.unit, { node: node.name, name: set.name });
  }

  const units = board.units.map((unit) => ({
    ...unit,
    ...(stacks.has(unit.unit) && { stacks: stacks.get(unit.unit) }),
    ...(unsaved.has(unit.unit) && { without_backup: unsaved.get(unit.unit) }),
  }));
  return { ...board, units };
}

function listStacks(role: Assignment, node: string, reading: StackReading | undefined): readonly BoardStack[] {
  return declaredServices(role).flatMap(({ stack: declaredStack, isStarted }) => {
    if (declaredStack === undefined) return [];

    const { name, services: declared } = declaredStack;
    const positionOf = (service: string): number => declared.findIndex((own) => own.name === service);
    const services = (reading?.services ?? [])
      .filter(({ stack, service }) => stack === name && !declared[positionOf(service)]?.isJob)
      .sort((a, b) => positionOf(a.service) - positionOf(b.service))
      .map(({ service, image, running }) => ({ service, image, running }));
    return { node, name, read_at: reading?.read_at ?? null, services, ...(!isStarted && { declared_down: true }) };
  });
}
