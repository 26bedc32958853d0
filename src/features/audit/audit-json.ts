import { AGING_KEYS, writeAgingLists } from "../../model/aging/aging-facts.ts";
import { formatAdvice } from "../../model/next-step.ts";
import type { UncheckedScope } from "../../model/node/drift-report.ts";
import {
  damagedLogJson,
  excludedFindingJson,
  outcomeJson,
  reportJson,
  uncheckedScopeJson,
} from "../../output/json/checks.ts";
import { type JsonObject, pickJsonFields, withHint } from "../../output/json/fields.ts";
import { leftoverJson, revokedAccessJson } from "../../output/json/runs.ts";
import { splitBrokenResources } from "../../plan/status/broken-resources.ts";
import type { NodeFinding } from "../../plan/status/excluded-findings.ts";
import type { AuditResult } from "./findings/audit-fleet.ts";

export function auditJson(result: AuditResult, leftOut: UncheckedScope): JsonObject {
  const { jobs, others } = splitBrokenResources(result.broken);
  return {
    reports: result.reports.map(reportJson),
    outcomes: result.outcomes.map(outcomeJson),
    corrective: result.corrective.map((finding) => ({
      ...findingJson(finding),
      ...(finding.cause !== undefined && { cause: finding.cause }),
    })),
    intentional: result.intentional.map(findingJson),
    unchecked: result.unchecked.map((resource) => pickJsonFields(resource, "node", "unit", "resource", "why")),
    aside: result.aside.map(excludedFindingJson),
    silence: result.unreachable.map((node) =>
      pickJsonFields(withHint(node), "node", "reason", "since", "hint", "behind", "detail"),
    ),
    drained: result.drained.map((cause) => pickJsonFields(withHint(cause), "node", "unit", "since", "detail", "hint")),
    differing_images: result.differingImages.map((warning) => pickJsonFields(warning, "node", "resource", "detail")),
    undeclared_stacks: result.undeclaredStacks.map((stack) => pickJsonFields(stack, "node", "resource", "detail")),
    full_disks: result.fullDisks.map((disk) => pickJsonFields(disk, "node", "path", "bytes", "percent")),
    leftover_files: result.leftoverFiles.map((file) => pickJsonFields(file, "node", "resource", "detail")),
    failed_jobs: jobs.map((job) => pickJsonFields(job, "node", "unit", "detail")),
    not_working: others.map((other) => pickJsonFields(other, "node", "unit", "resource", "detail")),
    exposed_secrets: result.exposedSecrets.map((secret) => pickJsonFields(secret, "node", "unit", "detail")),
    leftovers: result.leftovers.map(leftoverJson),
    revoked_access: result.revoked.map(revokedAccessJson),
    behind: result.behind.map((node) => pickJsonFields(node, "node", "unit", "detail")),
    at_work: result.atWork.map((node) => pickJsonFields(node, "node", "unit", "run_id")),
    units: result.units.map((unit) => ({
      unit: unit.unit,
      standing: unit.standing,
      detail: unit.detail,
      hint: formatAdvice(unit.advice),
    })),
    updates: result.updates.map((update) =>
      pickJsonFields(update, "node", "updates", "security", "security_names", "reboot", "lists_at"),
    ),
    ...Object.fromEntries(AGING_KEYS.map((key) => [key, []])),
    ...writeAgingLists(result.aging, ({ node, unit, name, details, overdue }) => ({
      node,
      unit,
      name,
      ...details,
      overdue,
    })),
    rechecks: result.verdicts.map(recheckJson),
    expired_ignores: result.expiredIgnores.map((entry) => pickJsonFields(entry, "host", "resource", "reason", "until")),
    damaged: result.damaged.map(damagedLogJson),
    recorded: pickJsonFields(result.recorded, "ok", "why", "code", "message", "hint"),
    left_out: uncheckedScopeJson(leftOut),
  };
}

function findingJson(finding: NodeFinding): JsonObject {
  return pickJsonFields(finding, "node", "unit", "item");
}

function recheckJson(verdict: AuditResult["verdicts"][number]): JsonObject {
  return {
    ...pickJsonFields(withHint(verdict), "node", "reason", "by", "since", "recheck", "message", "hint"),
    standing: verdict.standing,
    asked: verdict.asked && pickJsonFields(verdict.asked, "at", "passed", "message"),
  };
}
