import type { DesiredState } from "../../../desired/desired-state.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlanDecision, PlannedUnit } from "../../../model/document/plan-document.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { dataOf } from "../../../units/node-data.ts";

const TEXT =
  "its last backup or drill has failed, so a release whose data goes back may not begin; the board has the cause";

/** Qualifies a plan's promise to restore data, for the nodes whose last report doubts their backup. */
export function failedBackupDecisions(
  units: readonly PlannedUnit[],
  { state, observedState }: { readonly state: DesiredState; readonly observedState: ObservedState },
): readonly PlanDecision[] {
  return units.flatMap((planned) =>
    affectedNodes(planned).flatMap((node): readonly PlanDecision[] => {
      const failed = observedState.reports.get(node)?.backups?.filter(({ failure }) => failure !== null) ?? [];
      if (failed.length === 0) return [];

      const role = assignmentIn(state, planned.unit, node);
      return dataOf(role ? [role] : [])
        .filter(({ set }) => set.returnsWithRelease && failed.some(({ name }) => name === set.name))
        .map(({ set }) => ({
          code: "not-backed-up",
          unit: planned.unit,
          subject: set.name,
          nodes: [node],
          text: TEXT,
        }));
    }),
  );
}
