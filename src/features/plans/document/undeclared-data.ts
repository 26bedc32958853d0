import type { DesiredState } from "../../../desired/desired-state.ts";
import { roleManifestPath } from "../../../desired/layout.ts";
import type { PlanFinding, PlannedItem } from "../../../model/document/plan-document.ts";
import { DATA_UNDECLARED } from "../../../resources/compose/data/data-policy.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";

interface Source {
  readonly state: DesiredState;
  readonly baseState: DesiredState | null;
  /** The planned changes, by unit and then by node. */
  readonly items: ReadonlyMap<string, ReadonlyMap<string, readonly PlannedItem[]>>;
}

/** Blocks a change whose new image every run would refuse. One that is already merged holds no other pull request. */
export function undeclaredDataBlocks({ state, baseState, items }: Source): readonly PlanFinding[] {
  const isChanged = (unit: string, node: string): boolean =>
    baseState === null || assignmentIn(baseState, unit, node)?.digest !== assignmentIn(state, unit, node)?.digest;

  const refused = [...items].flatMap(([unit, byNode]) =>
    [...byNode].flatMap(([node, own]) =>
      own.filter(({ reasons }) => reasons[0] === DATA_UNDECLARED && isChanged(unit, node)),
    ),
  );
  const blocks = refused.map(
    ({ role, resource, reasons }): PlanFinding => ({
      code: DATA_UNDECLARED,
      message: `${resource}: ${reasons[1]}`,
      hint: "Add the answer to this change. A stack answers once.",
      file: roleManifestPath(role),
      line: null,
    }),
  );
  return [...new Map(blocks.map((block) => [`${block.file} ${block.message}`, block])).values()];
}
