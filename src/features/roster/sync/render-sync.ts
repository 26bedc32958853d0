import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { abbreviateList, plural } from "../../../kit/text.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { nextSteps } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { remainingErrorLines } from "../../../output/text/render-edit.ts";
import { type NodeScan, scannedKeyLines } from "../nodes/scanned-keys.ts";
import type { SyncPlan } from "./plan-sync.ts";

export interface SyncReport {
  readonly source: string;
  readonly plan: SyncPlan;
  readonly prune: boolean;
  /** True if nothing was written, because the command only compares. */
  readonly check: boolean;
  readonly scans: readonly NodeScan[];
  readonly withoutKey: readonly string[];
  readonly skipped: readonly string[];
  readonly ignoredVariables: readonly string[];
  readonly remaining: readonly Diagnostic[];
}

const MAX_NAMES = 12;

export function renderSync(report: SyncReport, paint: Paint): string {
  const { source, plan, check, scans, withoutKey, skipped, ignoredVariables, remaining } = report;
  const differences = differenceLines(report, paint);
  const verdict = differences.length === 0 ? "the roster is up to date" : check ? "the roster differs" : "synchronized";
  const lines = [
    `${source}: ${plural(plan.listed.length, "node")} listed, ${verdict}`,
    ...differences,
    ...(skipped.length === 0 ? [] : [`  skipped ${escapeUnprintable(names(skipped))}: not reached over SSH`]),
    ...(ignoredVariables.length === 0
      ? []
      : [
          `  variables not copied: ${escapeUnprintable(names(ignoredVariables))}; set those that roles need in roster/groups/ or with node set`,
        ]),
    ...scannedKeyLines(scans, paint),
    ...(withoutKey.length === 0 || scans.length > 0
      ? []
      : [`${paint.yellow("no host key")} for ${names(withoutKey)}: add host_key to the input, or pass --scan`]),
    ...remainingErrorLines(remaining, paint),
    ...nextSteps(stepsAfter(report), paint),
  ];
  return `${lines.join("\n")}\n`;
}

function names(all: readonly string[]): string {
  return abbreviateList(all, MAX_NAMES);
}

function differenceLines({ plan, prune, check }: SyncReport, paint: Paint): readonly string[] {
  const { added, changed, vanished } = plan;
  const gone =
    prune && !check
      ? `${paint.red("removed")} ${names(vanished)}`
      : `${paint.yellow("no longer listed")} ${names(vanished)}${check ? "" : ": kept, because only --prune removes nodes"}`;

  return [
    ...(added.length === 0 ? [] : [`${paint.green(check ? "new" : "added")} ${names(added)}`]),
    ...changed.map(
      ({ name, keys, isNewMachine }) =>
        `${paint.yellow("changed")} ${name}: ${keys.join(", ")}${isNewMachine ? "; a new machine, on which nothing counts as applied" : ""}`,
    ),
    ...(vanished.length === 0 ? [] : [gone]),
  ].map((line) => `  ${line}`);
}

function stepsAfter({ plan, check, scans }: SyncReport): readonly string[] {
  const isWritten = !check && (plan.writes.length > 0 || scans.some((scan) => "key" in scan));
  return isWritten ? ["rollcall plan"] : [];
}
