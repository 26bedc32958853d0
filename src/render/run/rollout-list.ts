import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import type { Rollout } from "../../plan/rollout/rollout.ts";
import { STATUS_LABELS, statusColour } from "../board/status-labels.ts";
import type { Paint } from "../text/colour.ts";
import { columns } from "../text/columns.ts";
import { shownMoment } from "../text/moment.ts";
import { visible } from "../text/printable.ts";
import { stateWord } from "./rollout.ts";

/** One rollout in a list; keys as `rollout list --json` prints them. */
export interface RolloutLine {
  readonly id: string;
  readonly unit: string;
  readonly digest: string;
  /** Main asks for this digest; null: nobody knows. */
  readonly current: boolean | null;
  readonly ended: boolean;
  readonly round: number;
  readonly state: Rollout["state"];
  /** How the unit stands by the plan; null: it is history, or main cannot be read. */
  readonly standing: UnitStatusCode | null;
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

/** A line each, and what is not shown. */
export function renderRolloutList(
  lines: readonly RolloutLine[],
  { leftOut, damaged }: { readonly leftOut: number; readonly damaged: readonly string[] },
  paint: Paint,
): string {
  const rows = columns(
    lines.map((line) => [
      line.id,
      line.standing === null
        ? stateWord(line, paint)
        : statusColour(line.standing, paint)(STATUS_LABELS[line.standing]),
      `${line.applied}/${line.targets} applied${line.failed === 0 ? "" : `, ${line.failed} failed`}`,
      line.ended ? `round ${line.round}` : `wave ${Math.max(line.wave, 1)} of ${line.waves}, round ${line.round}`,
      `${shownMoment(line.last_at)}${line.current === false ? paint.dim("· not the version on main") : ""}`,
    ]),
  );
  const hidden =
    leftOut === 1 ? "1 older rollout not shown; use --all" : `${leftOut} older rollouts not shown; use --all`;
  const none = lines.length === 0 ? ["no rollout yet, next: rollcall reconcile"] : [];
  return [
    ...(rows.length > 0 ? rows : none),
    ...(leftOut > 0 ? [paint.dim(hidden)] : []),
    ...damaged.map((one) => `${paint.red("damaged")} ${visible(one)}`),
    "",
  ].join("\n");
}
