import { plural } from "../../../kit/text.ts";
import { formatAdvice } from "../../../model/next-step.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import { EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { AUDIT_WORKFLOW } from "../comments/dispatch-workflow.ts";
import type { RepoFinding } from "../doctor/repo-finding.ts";
import type { MissedNode } from "./node-access.ts";

export interface BootstrapReport {
  readonly repository: string;
  readonly isApplied: boolean;
  readonly steps: readonly string[];
  /** The number of steps that have run. */
  readonly done: number;
  /** Why the next step has failed, or null. */
  readonly stop: Refusal | null;
  readonly hasStartedAudit: boolean;
  /** The private keys that are on this machine now. */
  readonly keyFiles: readonly string[];
  /** The line of authorized_keys that admits CI, or null if this machine has no such key. */
  readonly publicKey: string | null;
  readonly missed: readonly MissedNode[];
  readonly findings: readonly RepoFinding[];
  readonly warnings: readonly string[];
}

export function bootstrapJson(report: BootstrapReport, ok: boolean): object {
  const { stop } = report;
  return {
    ok,
    repository: report.repository,
    applied: report.isApplied,
    changes: report.steps,
    done: report.done,
    key_files: report.keyFiles,
    public_key: report.publicKey,
    missed: report.missed.map((node) => pickJsonFields(node, "node", "message")),
    findings: report.findings.map((finding) => pickJsonFields(finding, "code", "level", "about", "found", "change")),
    warnings: report.warnings,
    ...(stop !== null && { error: { code: stop.code, message: stop.message, hint: formatAdvice(stop.hint) } }),
  };
}

export function renderBootstrap(report: BootstrapReport, paint: Paint): string {
  const { keyFiles, findings, warnings } = report;
  const paragraphs = [
    stepLines(report),
    keyFiles.length === 0
      ? []
      : ["CI's private keys are on this machine, so keep them as safe as your own:", ...indent(keyFiles)],
    missedLines(report),
    findings.flatMap(({ level, about, found, change }) => [`${level}: ${about}`, ...indent([found, `→ ${change}`])]),
  ].map((lines) => lines.map(escapeUnprintable));

  const warned = warnings.map((text) => `${paint.yellow("warning:")} ${escapeUnprintable(text)}`);
  const blocks = [...paragraphs, warned, endLines(report, paint)].filter((lines) => lines.length > 0);
  return `${blocks.map((lines) => lines.join("\n")).join("\n\n")}\n`;
}

/** With `--apply`, each step was printed as it began. */
function stepLines({ repository, isApplied, steps, done }: BootstrapReport): readonly string[] {
  if (steps.length === 0) return [`${repository}: nothing to change`];
  if (!isApplied) return [`${repository}: would`, ...indent(steps)];
  return [
    `${repository}: ${done === steps.length ? "done" : `stopped after ${done} of ${plural(steps.length, "step")}`}`,
  ];
}

function missedLines({ missed, publicKey }: BootstrapReport): readonly string[] {
  if (missed.length === 0) return [];
  return [
    `CI cannot log in to ${plural(missed.length, "node")}:`,
    ...indent(missed.map(({ node, message }) => `${node}: ${message}`)),
    ...(publicKey === null
      ? []
      : ["Run this command again when that has changed, or add this line to authorized_keys:", publicKey]),
  ];
}

function endLines({ isApplied, steps, stop, hasStartedAudit }: BootstrapReport, paint: Paint): readonly string[] {
  if (stop !== null) {
    // Wrapping would break a line that is meant to be copied.
    const error = refused(stop, EXIT.failed).text({ ...paint, width: undefined });
    return [error, "Then run this command again, which continues here."];
  }

  if (hasStartedAudit) return [`next: ${paint.cyan(`gh run list --workflow ${AUDIT_WORKFLOW}`)}`];
  return isApplied || steps.length === 0 ? [] : [`next: ${paint.cyan("run the same command with --apply")}`];
}

function indent(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}
