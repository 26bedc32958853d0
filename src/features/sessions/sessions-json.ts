import type { Freeze } from "../../observed/freeze.ts";
import { type JsonObject, pickJsonFields } from "../../output/json/fields.ts";
import type { LogProblem } from "./read-log.ts";
import type { ExecResult } from "./render-exec-results.ts";
import type { SessionNodes } from "./session-nodes.ts";
import type { NodeLogEntry } from "./time-ordered-lines.ts";

export function execJson(isOk: boolean, results: readonly ExecResult[], freeze: Freeze | null): JsonObject {
  return {
    ok: isOk,
    freeze: freeze && pickJsonFields(freeze, "by", "at", "reason", "until", "except"),
    nodes: results.map((result) => ({
      ...pickJsonFields(result, "node", "outcome", "message"),
      exit_code: result.exitCode,
      ...pickJsonFields(result, "stdout", "stderr"),
      truncated: result.isTruncated,
    })),
  };
}

interface LogsResult extends Pick<SessionNodes, "skipped"> {
  readonly isOk: boolean;
  readonly entries: readonly NodeLogEntry[];
  readonly omitted: number;
  readonly problems: readonly LogProblem[];
  readonly unmasked: readonly string[];
}

export function logsJson({ isOk, entries, omitted, problems, skipped, unmasked }: LogsResult): JsonObject {
  return {
    ok: isOk,
    lines: entries.map((entry) => pickJsonFields(entry, "time", "node", "source", "text")),
    omitted,
    problems: problems.map((problem) => pickJsonFields(problem, "node", "outcome", "message")),
    skipped: skipped.map((skip) => pickJsonFields(skip, "node", "reason")),
    unmasked,
  };
}
