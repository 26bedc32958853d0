import type { WitnessFinding } from "../../model/node/witness-finding.ts";
import { witnessJson } from "../json/runs.ts";
import type { CommandResult } from "../result.ts";
import type { Paint } from "../text/colour.ts";
import { formatNodeNames } from "../text/node-names.ts";
import { escapeUnprintable } from "../text/printable.ts";

/** Names the checks that failed before the run, or fail after an operator's rollback. All others are in a change's outcome. */
export function failingCheckLines(findings: readonly WitnessFinding[] | undefined, paint: Paint): readonly string[] {
  const unjudged = (findings ?? []).filter(({ after }) => after.length === 0);
  return [...Map.groupBy(unjudged, ({ unit, check }) => `${check} of ${unit}`)].map(([name, own]) =>
    paint.yellow(`Failing now: ${escapeUnprintable(name)} on ${formatNodeNames(own.map(({ node }) => node))}`),
  );
}

/** Adds those checks to a command's result. They do not change its exit code. */
export function withFailingChecks(result: CommandResult, findings: readonly WitnessFinding[]): CommandResult {
  return {
    ...result,
    document: { ...(result.document as object), witnesses: findings.map(witnessJson) },
    text: (paint) => [...failingCheckLines(findings, paint), result.text(paint)].join("\n"),
  };
}
