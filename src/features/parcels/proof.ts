import { type CommandResult, EXIT } from "../../output/result.ts";
import type { Paint } from "../../output/text/colour.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import { type AnalysedStep, analyzeShellStep, type StepJudgement } from "../../shell-analysis/analyze-shell-step.ts";

/** Runs `parcel proof`, which reports whether each shell step can verify what it claims, and suggests a fix. */
export function runProof(steps: readonly string[], { field, shell }: Omit<AnalysedStep, "text">): CommandResult {
  const judged = steps.map((text) => ({ step: text, ...analyzeShellStep({ text, field, shell }) }));
  return {
    exitCode: judged.every(({ provable }) => provable) ? EXIT.ok : EXIT.failed,
    document: judged.map(({ step, verdict, provable, reason, hint }) => ({ step, verdict, provable, reason, hint })),
    text: (paint) => judged.map((judgment) => `${paragraph(judgment, paint)}\n`).join(""),
  };
}

function paragraph({ step, verdict, reason, hint }: StepJudgement & { readonly step: string }, paint: Paint): string {
  const colour = { provable: paint.green, weak: paint.yellow }[verdict as string] ?? paint.red;
  const text = step.trimEnd().split("\n").map(escapeUnprintable).join("\n  ");
  const lines = [`${colour(verdict)}: ${text}`, `  ${escapeUnprintable(reason)}`];
  return [...lines, ...(hint === "" ? [] : [`  ${paint.dim(escapeUnprintable(hint))}`])].join("\n");
}
