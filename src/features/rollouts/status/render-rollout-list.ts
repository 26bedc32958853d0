import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import type { UnitStatusCode } from "../../../model/document/unit-status-code.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { alignColumns } from "../../../output/text/columns.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { Rollout } from "../../../plan/rollout/rollout.ts";
import type { UpgradeSummary } from "../../../plan/upgrades/upgrade-of-unit.ts";
import { labelStatus, statusColour } from "../../board/status-labels.ts";
import { describeUpgrade } from "../../board/upgrade-lines.ts";
import { formatRolloutState } from "./render-rollout.ts";

/** One rollout in a list, with the field names of `rollout list --json`. */
export interface RolloutLine {
  readonly id: string;
  readonly unit: string;
  readonly digest: string;
  readonly upgrade: UpgradeSummary | null;
  /** True if this is the version on main, or null if main could not be loaded. */
  readonly current: boolean | null;
  readonly ended: boolean;
  readonly round: number;
  readonly state: Rollout["state"];
  /** The unit's status from the plan, or null for an older version or if main could not be loaded. */
  readonly standing: UnitStatusCode | null;
  readonly isUnknown: boolean;
  readonly reason: Rollout["reason"];
  readonly generation: number;
  readonly wave: number;
  readonly waves: number;
  readonly targets: number;
  readonly applied: number;
  readonly failed: number;
  readonly waiting: number;
  readonly created_at: string;
  readonly last_at: string;
}

/** Renders `rollout list` with one line per rollout and a count of hidden ones. */
export function renderRolloutList(
  lines: readonly RolloutLine[],
  { leftOut, damaged }: { readonly leftOut: number; readonly damaged: readonly string[] },
  paint: Paint,
): string {
  const rows = alignColumns(
    lines.map((line) => [
      line.upgrade === null ? line.id : `${line.id} (${describeUpgrade(line.upgrade)})`,
      line.standing === null
        ? formatRolloutState(line, paint)
        : statusColour(line.standing, paint)(labelStatus({ standing: line.standing, isUnknown: line.isUnknown })),
      `${line.applied}/${line.targets} applied${line.failed === 0 ? "" : `, ${line.failed} ${line.isUnknown ? "unknown" : "failed"}`}`,
      line.ended ? `round ${line.round}` : `wave ${Math.max(line.wave, 1)} of ${line.waves}, round ${line.round}`,
      `${formatTimestamp(line.last_at)}${line.current === false ? paint.dim(" · not the version on main") : ""}`,
    ]),
  );

  const hidden =
    leftOut === 1 ? "1 older rollout not shown; use --all" : `${leftOut} older rollouts not shown; use --all`;
  const none = lines.length === 0 ? ["no rollout yet, next: rollcall reconcile"] : [];
  return [
    ...(rows.length > 0 ? rows : none),
    ...(leftOut > 0 ? [paint.dim(hidden)] : []),
    ...damaged.map((problem) => `${paint.red("damaged")} ${escapeUnprintable(problem)}`),
    "",
  ].join("\n");
}
