import type { Step } from "../../model/node/node-operation.ts";
import { NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import { type ProbeAnswers, probeAnswerLines } from "../../model/node/probe.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { type SettingsCheck, settingsCheckOf } from "../../resources/paths/ineffective-settings.ts";
import type { NodeWork } from "../node/node-work.ts";

/** Returns the queries that ask whether the settings which these steps write are in force. */
export function changedSettingsQueries(work: NodeWork, steps: readonly Step[]): NodeQueries {
  const ids = new Set(steps.map(({ resource }) => resource));
  const changed = work.roles.flatMap(({ resources }) => resources).filter(({ spec }) => ids.has(spec.id));
  const checks = listChecks(changed, work);
  return { ...NO_QUERIES, probes: checks.map(({ query }) => query) };
}

export function describeIneffectiveSettings(work: NodeWork, probes: ProbeAnswers = new Map()): readonly string[] {
  const resources = work.roles.flatMap((role) => role.resources);
  const checks = listChecks(resources, work);
  return [...new Set(checks.flatMap(({ query, describe }) => describe(probeAnswerLines(query, { probes }))))];
}

/** Several resources, also of other roles, can each write a line of one file. */
function listChecks(resources: readonly DeclaredResource[], { everyRole }: NodeWork): readonly SettingsCheck[] {
  const withSecrets = everyRole
    .flatMap((role) => role.resources)
    .filter((resource) => secretRefsOf(resource).length > 0);
  const secretPaths = new Set(withSecrets.map(declaredPath));

  return resources
    .map((resource) => settingsCheckOf(resource, secretPaths.has(declaredPath(resource))))
    .filter((check) => check !== null);
}
