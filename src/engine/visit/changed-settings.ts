import type { Step } from "../../model/node/node-operation.ts";
import { NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import { type ProbeAnswers, probeAnswerLines } from "../../model/node/probe.ts";
import { settingsCheckOf } from "../../resources/paths/ineffective-settings.ts";
import type { NodeWork } from "../node/node-work.ts";

/** Returns the queries that ask whether the settings which these steps write are in force. */
export function changedSettingsQueries({ roles }: NodeWork, steps: readonly Step[]): NodeQueries {
  const ids = new Set(steps.map(({ resource }) => resource));
  const changed = roles.flatMap(({ resources }) => resources).filter(({ spec }) => ids.has(spec.id));
  const checks = changed.map(settingsCheckOf).filter((check) => check !== null);
  return { ...NO_QUERIES, probes: checks.map(({ query }) => query) };
}

export function describeIneffectiveSettings({ roles }: NodeWork, probes: ProbeAnswers = new Map()): readonly string[] {
  const checks = roles.flatMap(({ resources }) => resources.map(settingsCheckOf)).filter((check) => check !== null);
  return [...new Set(checks.flatMap(({ query, describe }) => describe(probeAnswerLines(query, { probes }))))];
}
