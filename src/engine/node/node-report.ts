import { addressOf } from "../../desired/node-address.ts";
import { writeAgingLists } from "../../model/aging/aging-facts.ts";
import { markerId } from "../../model/observed/marker.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import { STORED_FORMAT } from "../../model/observed/stored-format.ts";
import { ownerOf, type UnitId } from "../../model/unit.ts";
import { driftFromProof } from "../../observed/found-drift.ts";
import type { NewReport } from "../../observed/merge-report.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import {
  isSecretChange,
  itemKey,
  type RecordedItem,
  recordedItems,
  unitOfItem,
} from "../../observed/recorded-items.ts";
import { proxiesOf } from "../../observed/reported-proxies.ts";
import { stackReadingOf } from "../../observed/stack-readings.ts";
import type { Secrets } from "../../ports/secrets.ts";
import { isAwaiting } from "../../resources/data/awaited-data.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { readReportedVersion } from "../../resources/upgrade/running-version.ts";
import { extractVersion } from "../../resources/upgrade/version-text.ts";
import type { BoundAssignment } from "../../units/contract.ts";
import { redactItemSecrets, redactSecretsDeep } from "./masked.ts";
import { type ObservedNode, reportedEntries } from "./observe-node.ts";
import { uncheckedRoles } from "./slow-checks.ts";

/**
 * Adds to a report the ids of the markers that were current when the node was read. Units awaiting removal from the
 * node keep their earlier findings, because they may be assigned again.
 */
export function withMarkerIds(newReport: NewReport, { states }: Pick<ObservedState, "states">): NewReport {
  const { report } = newReport;
  const markers = states.get(report.node)?.markers ?? [];
  const compared = markers.filter(({ unit }) => report.digests[unit] !== undefined);
  const against = Object.fromEntries(compared.map((marker) => [marker.unit, markerId(marker)]));
  const leaving = new Set(
    markers.flatMap(({ unit, result }) => (result === "released" || report.digests[unit] !== undefined ? [] : [unit])),
  );
  const isCompared = (unit: string) => !leaving.has(unit as UnitId) && newReport.isCompared(unit);
  return { isCompared, report: { ...report, against } };
}

/**
 * Builds the report that is stored after checking a node, with all secrets masked. A role whose secret this run lacks
 * counts as compared only if it shows drift, because the run cannot confirm that it matches. A role whose slow check
 * was left out is not compared.
 */
export function buildNodeReport(observed: ObservedNode, secrets: Pick<Secrets, "redact">): NewReport {
  const { work, facts } = observed;
  const { node, everyRole, roles, only } = work;
  const unchecked = uncheckedRoles(observed);
  const entries = reportedEntries(observed).filter(({ role }) => !unchecked.has(role.name));
  const differing = new Set(entries.filter(({ item }) => item.severity !== "warn").map(({ item }) => unitOfItem(item)));
  const lacking = new Set<string>(
    roles.filter((role) => lacksSecret(role) && !differing.has(role.unit)).map((role) => role.unit),
  );

  const isCompared = (unit: string) =>
    !lacking.has(unit) && !unchecked.has(ownerOf(unit)) && (only === null || only.has(ownerOf(unit)));
  const compared = everyRole.filter(({ unit }) => isCompared(unit));
  const versions = [...node.profiles].sort().flatMap((profile) => {
    const version = extractVersion(readReportedVersion({ profile }, facts)?.output ?? "");
    return version === null ? [] : [[profile, secrets.redact(version)] as const];
  });

  const aging = everyRole.flatMap(({ unit, resources }) =>
    resources
      .flatMap((resource) => resourceType(resource.spec.type).reporting?.agingFacts?.(resource, facts) ?? [])
      .map((fact) => ({ ...fact, unit })),
  );

  const report: NodeReport = {
    v: STORED_FORMAT,
    node: node.name,
    machine_id: facts.identity.machineId,
    address: addressOf(node),
    digests: Object.fromEntries(compared.map(({ unit, digest }) => [unit, digest])),
    against: {},
    ...(versions.length === 0 ? {} : { versions: Object.fromEntries(versions) }),
    ...writeAgingLists(aging, ({ unit, name, details, overdue_at }) => ({
      unit,
      name,
      ...redactSecretsDeep(details, (text) => secrets.redact(text)),
      overdue_at,
    })),
    items: recordedItems(entries.map(({ item }) => redactItemSecrets(item, secrets))),
  };
  const stacks = stackReadingOf(facts, observed.finishedAt, (text) => secrets.redact(text));
  return { report, isCompared, proxies: proxiesOf(facts), stacks };
}

function lacksSecret({ resources }: BoundAssignment): boolean {
  return resources.some((resource) =>
    secretRefsOf(resource).some((reference) => resource.secrets?.valueOf(reference) === null),
  );
}

/**
 * Keeps the recorded drift of units whose newest version waits, since a comparison with that version cannot tell whether
 * the drift is still there. Only the results of health checks, the new values of secrets and the wait for data are replaced.
 */
export function withRecordedDrift(
  newReport: NewReport,
  observedState: Pick<ObservedState, "states" | "reports">,
): NewReport {
  const { report } = newReport;
  const before = observedState.reports.get(report.node);
  if (before === undefined || before.items.length === 0 || before.machine_id !== report.machine_id) return newReport;

  const awaitsData = ({ action_to_apply }: RecordedItem): boolean => isAwaiting(action_to_apply.params);
  let { digests, items } = report;
  for (const marker of observedState.states.get(report.node)?.markers ?? []) {
    const { unit, proved } = marker;
    if (proved === null || (digests[unit] ?? proved.digest) === proved.digest) continue;

    const drift = (driftFromProof(marker, before) ?? []).filter(
      (item) => !isHealthCheck(item.resource) && !awaitsData(item),
    );
    if (drift.length === 0) continue;

    const isVerifiedCheck = ({ resource }: RecordedItem): boolean =>
      isHealthCheck(resource) && proved.resources.some(({ id }) => id === resource.id);
    digests = { ...digests, [unit]: proved.digest };

    items = [
      ...items.filter(
        (item) => unitOfItem(item) !== unit || isVerifiedCheck(item) || isSecretChange(item) || awaitsData(item),
      ),
      ...drift,
    ];
    items = [...new Map(items.toReversed().map((item) => [itemKey(item), item])).values()];
  }
  return { ...newReport, report: { ...report, digests, items } };
}
