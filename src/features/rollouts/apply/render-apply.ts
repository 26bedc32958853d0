import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import { type FleetResult, type FleetView, renderApply } from "../../../output/nodes/fleet-result.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { overrideLines, type ShownOverride } from "../../../output/text/overrides.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { RevokedAccess } from "../../../plan/status/revoked-access.ts";
import {
  logsLines,
  revokedLines,
  type StopView,
  statusLines,
  stopLine,
  type UnitView,
  unitCells,
  unrecordedLines,
} from "../reconcile/render-reconcile.ts";

export interface RecordedApplyView extends FleetResult {
  readonly outcomes: readonly NodeOutcome[];
  readonly visits: readonly (NodeOutcome & { readonly unit: string })[];
  /** The status of the units that were applied or are due on these nodes. */
  readonly units: readonly UnitView[];
  readonly retried: readonly { readonly unit: string; readonly nodes: readonly string[] }[];
  readonly despiteVerdict: readonly string[];
  readonly revoked: readonly RevokedAccess[];
  readonly stopped: StopView | null;
  readonly unrecorded: readonly string[];
  readonly escapes: readonly ShownOverride[];
  /** The previous lock holder and the reason for the takeover, or null if the lock was free. */
  readonly tookOver: string | null;
}

/** Renders the result of `apply`: overrides, then each node's changes, then unfinished units and next steps. */
export function renderRecordedApply(view: RecordedApplyView, fleet: FleetView, paint: Paint): string {
  const { despiteVerdict, retried, tookOver, units, stopped, unrecorded } = view;
  const before = [
    ...(tookOver === null ? [] : [paint.yellow(`lock taken over: ${escapeUnprintable(tookOver)}`)]),
    ...retried.map(({ unit, nodes }) => paint.dim(`${unit} failed earlier; retried on ${formatNodeNames(nodes)}`)),
    ...despiteVerdict.map((node) => paint.yellow(`${node} is marked down; tried anyway because you named it`)),
  ];
  const open = units.filter(({ standing }) => standing !== "applied" && standing !== "observed");

  // A unit's own advice starts a run of main, which would undo an unmerged change.
  const isUnmerged = view.escapes.some(({ gate }) => gate === "unmerged");
  const after = [
    ...revokedLines(view.revoked, paint),
    ...open.flatMap((unit) => [
      unitCells(unit, paint).join("  "),
      ...logsLines(
        unit.unit,
        view.visits.filter((outcome) => outcome.unit === unit.unit),
        paint,
      ),
      ...statusLines(isUnmerged ? { ...unit, advice: [] } : unit, [], paint),
    ]),
    ...(isUnmerged ? ["next: merge this change if it should stay, because runs restore what main declares"] : []),
    ...(stopped === null ? [] : [stopLine(stopped, paint)]),
    ...(stopped?.reason === "unrecorded" ? [`next: ${escapeUnprintable(stopped.hint)}`] : []),
    ...unrecordedLines(unrecorded).map((line) => paint.red(line)),
  ];
  const lines = (list: readonly string[]): string => list.map((line) => `${line}\n`).join("");
  return [overrideLines(view.escapes, paint), lines(before), renderApply(view, fleet, paint), lines(after)].join("");
}
