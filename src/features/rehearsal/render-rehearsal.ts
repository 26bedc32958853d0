import { plural } from "../../kit/text.ts";
import type { RehearsalReport, RehearsalResult } from "../../model/rehearsal/report.ts";
import type { Paint } from "../../output/text/colour.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import { describeRehearsal, problemLines } from "../plans/comment/rehearsal-words.ts";

const COLOURS = { passed: "green", failed: "red", inconclusive: "yellow" } as const;

export function renderRehearsal(
  report: RehearsalReport,
  { isKept }: { readonly isKept: boolean },
  paint: Paint,
): string {
  const { result, machines, alike, phases, notes } = report;
  const painted = (word: RehearsalResult, width = 0): string => paint[COLOURS[word]](word.padEnd(width));
  const others = alike === 0 ? "" : `, which also stand for ${plural(alike, "similar node")}`;
  return [
    `machines: ${machines.join(", ")}${others}`,
    ...phases.flatMap((phase) => [
      `${phase.phase.padEnd(9)} ${painted(phase.result, 12)} ${paint.dim(`${phase.seconds} s`)}`,
      ...problemLines(phase.problems).map((line) => `  ${escapeUnprintable(line)}`),
    ]),
    ...notes.map((note) => `note: ${escapeUnprintable(note)}`),
    `rehearsal ${painted(result)}: ${describeRehearsal(result, phases)}`,
    ...nextSteps(report, isKept).map((line) => paint.dim(`next: ${line}`)),
    "",
  ].join("\n");
}

function nextSteps({ machines, phases }: RehearsalReport, isKept: boolean): readonly string[] {
  const last = phases.at(-1);
  const node = last?.problems.find((problem) => problem.node !== null)?.node;
  if (isKept) return [`rollcall rehearse shell ${node ?? machines[0]}, or rollcall rehearse clean`];
  if (node === undefined) return [];
  if (last?.phase === "base" || last?.phase === "scratch") return ["rollcall rehearse --keep --from-scratch"];
  return last?.phase === "rollback" ? [] : ["rollcall rehearse --keep"];
}
