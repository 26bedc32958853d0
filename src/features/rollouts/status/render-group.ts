import type { Paint } from "../../../output/text/colour.ts";
import { alignColumns } from "../../../output/text/columns.ts";
import { nextLines } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { GroupStatus } from "../../../plan/groups/group-status.ts";
import { labelStatus } from "../../board/status-labels.ts";

export function renderGroup({ id, state, components, next }: GroupStatus, paint: Paint): string {
  const rows = components.map(({ component, version, unit, applied, targets, status }) => [
    `${component} ${version}`,
    unit,
    `${applied}/${targets} applied`,
    status === null ? "superseded" : [labelStatus(status), escapeUnprintable(status.detail)].filter(Boolean).join(": "),
  ]);
  return [
    `${paint.bold(id)}  ${state.replace("_", " ")}`,
    ...alignColumns(rows).map((row) => `  ${row}`),
    ...nextLines(next, paint).flatMap((line) => ["", paint.bold(line)]),
    "",
  ].join("\n");
}
