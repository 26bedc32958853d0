import type { DesiredState } from "../../desired/desired-state.ts";
import { itemName } from "../../model/node/resource-name.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import { ownerOf } from "../../model/unit.ts";
import { driftFromProof } from "../../observed/found-drift.ts";
import { mergedReport } from "../../observed/merge-report.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import {
  hasReason,
  isDrift,
  isSecretChange,
  itemKey,
  type RecordedItem,
  unitOfItem,
} from "../../observed/recorded-items.ts";
import {
  type DeployedVersion,
  describesNode,
  describeUnreadable,
  describeVersion,
} from "../../plan/deployed/deployed-version.ts";
import { WITHHELD } from "../../plan/drift/withheld.ts";
import { attemptedWaves } from "../../plan/fleet/attempts.ts";
import { currentPlan } from "../../plan/fleet/unit-status.ts";
import { type DeployedComparison, differenceKey, type UncheckedResource } from "../../plan/status/audit-findings.ts";
import type { NodeFinding } from "../../plan/status/excluded-findings.ts";
import { findOutdatedGrants, type OutdatedGrant } from "../../plan/status/revoked-access.ts";
import { NO_PROGRESS } from "../../ports/progress.ts";
import type { SecretValues } from "../../resources/contract.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { isWithinRecheckPeriod } from "../../units/index.ts";
import { buildNodeReport, withMarkerIds } from "../node/node-report.ts";
import { nodeWork } from "../node/node-work.ts";
import { observeFleet } from "../node/observe-fleet.ts";
import type { RunContext } from "../node/run-context.ts";
import { withSelfCheckTimes } from "../node/self-check.ts";
import type { RunRecorder } from "../run/run-recorder.ts";
import type { NodeCheckResult } from "../visit/node-check.ts";
import { type LoadedVersion, loadDeployedFleet } from "./deployed-fleet.ts";
import { withDeployedSecrets } from "./deployed-secrets.ts";
import type { EarlierCommits } from "./earlier-commits.ts";

export interface DeployedAuditInput {
  readonly state: DesiredState;
  readonly secrets: SecretValues;
  readonly commits: EarlierCommits;
  readonly observedState: ObservedState;
  /** The names of the selected units, or null for all. */
  readonly only: ReadonlySet<string> | null;
  /** The comparisons with main that this audit has just made. */
  readonly reports: ReadonlyMap<string, NodeReport>;
}

export interface DeployedAudit extends DeployedComparison {
  /** The reports to store. A unit that has drifted from its deployed version is stored as compared with that version. */
  readonly reports: ReadonlyMap<string, NodeReport>;
  /** The files that are still as deployed, and grant something that main has withdrawn. */
  readonly outdatedGrants: readonly OutdatedGrant[];
  /** The versions that the nodes have. */
  readonly versions: readonly { readonly node: string; readonly assignment: LoadedVersion["assignment"] }[];
}

/** Reads the nodes that wait for a change a second time, and compares them with their deployed versions. */
export async function auditDeployedVersions(input: DeployedAuditInput, run: RunContext): Promise<DeployedAudit> {
  const { state, observedState, reports, commits } = input;
  const plans = plansToCompare(input, run.clock.now());
  const names = new Set(plans.flatMap(({ deployed }) => deployed.map(({ node }) => node)));
  if (names.size === 0) return { drift: [], unchecked: [], reports, outdatedGrants: [], versions: [] };

  const fleet = await loadDeployedFleet(state, plans, names, commits);
  const secrets = await withDeployedSecrets(input.secrets, fleet.loaded, state, run.secrets);

  const compared = fleet.loaded.filter(({ assignment }) => isWithinRecheckPeriod(assignment, null, run.clock.now()));
  const byNode = Map.groupBy(compared, ({ version }) => version.node);
  const works = state.nodes.flatMap((node) => {
    const markers = observedState.states.get(node.name)?.markers ?? [];
    const own = new Set(byNode.get(node.name)?.map(({ assignment }) => assignment.name));
    const isAsked = (assignment: LoadedVersion["assignment"]): boolean =>
      assignment.registeredAt === null || own.has(assignment.name);
    return own.size === 0 ? [] : { ...nodeWork(fleet.state, node, own, secrets, isAsked), markers };
  });

  const drift = fleet.unreadable.flatMap((version) => failingHealthChecks(version, reports.get(version.node)));
  const unchecked: UncheckedResource[] = fleet.unreadable.map((version) => ({
    node: version.node,
    unit: version.unit,
    resource: null,
    why: describeUnreadable(version),
  }));

  const stored = new Map(reports);
  const outdatedGrants: OutdatedGrant[] = [];
  for (const observation of await observeFleet(works, { ...run, progress: NO_PROGRESS })) {
    if (observation.kind === "left") {
      const { node, outcome } = observation.outcome;
      for (const { version } of byNode.get(node) ?? [])
        unchecked.push(uncheckedVersion(version, `was not read: ${outcome}`));
      continue;
    }

    const built = withMarkerIds(buildNodeReport(observation.observed, run.secrets), observedState);
    const report = withSelfCheckTimes(built.report, observation.observed);
    const newest = reports.get(report.node);

    const recorded = new Set<string>();
    for (const { version, assignment } of byNode.get(report.node) ?? []) {
      const items = report.items.filter((item) => unitOfItem(item) === version.unit);
      const found = items.filter((item) => countsAsDrift(item, version, newest));
      drift.push(...found.map((item) => ({ node: version.node, unit: version.unit, item })));
      unchecked.push(...items.flatMap((item) => uncheckedResource(item, version)));
      outdatedGrants.push(...findOutdatedGrants(observation.observed.work.node, assignment, items, state));

      const isOwn = describesNode(version);
      if (isOwn && (found.length > 0 || hadDrift(version, observedState))) recorded.add(version.unit);
    }

    if (newest === undefined || recorded.size === 0) continue;

    const isCompared = (unit: string): boolean => recorded.has(unit) && report.digests[unit] !== undefined;
    const before = mergedReport(observedState.reports.get(report.node), {
      report: withSecretChanges(report, newest),
      isCompared: () => true,
    });
    stored.set(report.node, mergedReport(newest, { report: before, isCompared }));
  }

  const versions = compared
    .filter(({ version }) => !version.isInstall)
    .map(({ version, assignment }) => ({ node: version.node, assignment }));
  return { drift, unchecked, reports: stored, outdatedGrants, versions };
}

/**
 * Records how the nodes that an `apply` has just checked differ from their deployed versions, so that it repairs
 * them. Returns the versions that could not be compared at all.
 */
export async function recordDeployedDrift(
  checks: readonly NodeCheckResult[],
  {
    units,
    ...input
  }: Pick<DeployedAuditInput, "state" | "secrets" | "commits"> & { readonly units: ReadonlySet<string> | null },
  recorder: RunRecorder,
  run: RunContext,
): Promise<readonly UncheckedResource[]> {
  for (const check of checks) if (check.outcome === null) recorder.recordCheck(check);

  const { observedState } = recorder;
  const names = new Set(checks.filter(({ outcome }) => outcome === null).map(({ node }) => node));
  const reports = new Map([...observedState.reports].filter(([node]) => names.has(node)));
  const only = units === null ? null : new Set([...units].map(ownerOf));
  const compared = await auditDeployedVersions({ ...input, observedState, only, reports }, run);

  for (const [node, report] of compared.reports)
    if (report !== reports.get(node)) recorder.report(node, { report, isCompared: () => true });
  return compared.unchecked.filter(({ resource }) => resource === null);
}

function plansToCompare({ state, observedState, only, reports }: DeployedAuditInput, now: Date) {
  const seen = { ...observedState, reports: new Map([...observedState.reports, ...reports]) };
  return currentPlan(state, seen, now).units.map((plan) => {
    const coming = new Set(attemptedWaves(plan).flat());
    const newest = new Map(plan.unit.targets.map(({ node, digest }) => [node, digest]));
    const isCompared = ({ node, unit, proof, isInstall }: DeployedVersion): boolean => {
      const isSelected = only === null || only.has(ownerOf(unit)) || only.has(ownerOf(plan.unit.id));
      // While only a secret's value waits, the comparison with main is already one with the deployed version.
      const isSame = !isInstall && newest.get(node) === proof.digest;
      return reports.has(node) && isSelected && !isSame && !(isInstall && coming.has(node));
    };
    return { unit: plan.unit, deployed: plan.deployed.filter(isCompared) };
  });
}

function countsAsDrift(item: RecordedItem, { condition }: DeployedVersion, newest: NodeReport | undefined): boolean {
  const differences = newest?.items.filter(isDrift) ?? [];
  // No repair restores a withheld resource, so it may have either version.
  if (hasReason(item, WITHHELD))
    return !lacksSecret(item) && differences.some((difference) => itemName(difference) === itemName(item));

  // A change that was left halfway explains every difference, except in resources that both versions declare alike.
  if (condition === "partial")
    return (
      !isHealthCheck(item.resource) &&
      differences.some((difference) => differenceKey(difference) === differenceKey(item))
    );
  return isDrift(item);
}

function lacksSecret(item: RecordedItem): boolean {
  return isSecretChange(item) || hasReason(item, "secret-absent");
}

function hadDrift({ node, unit }: DeployedVersion, { reports, states }: ObservedState): boolean {
  const marker = states.get(node)?.markers.find((candidate) => candidate.unit === unit);
  return marker !== undefined && (driftFromProof(marker, reports.get(node)) ?? []).length > 0;
}

/** Keeps the new values of secrets as main's comparison found them, because plans learn of them from the report. */
function withSecretChanges(report: NodeReport, newest: NodeReport): NodeReport {
  const changes = newest.items.filter(isSecretChange);
  const keys = new Set(changes.map(itemKey));
  return { ...report, items: [...report.items.filter((item) => !keys.has(itemKey(item))), ...changes] };
}

function uncheckedResource(item: RecordedItem, { node, unit }: DeployedVersion): readonly UncheckedResource[] {
  if (!lacksSecret(item)) return [];
  const { secrets, rotated } = item.action_to_apply.params ?? {};
  const references = [secrets ?? rotated ?? []].flat().join(", ") || "its secret";
  return [{ node, unit, resource: itemName(item), why: `this run lacks the released value of ${references}` }];
}

function uncheckedVersion(version: DeployedVersion, why: string): UncheckedResource {
  return { node: version.node, unit: version.unit, resource: null, why: `${describeVersion(version)} ${why}` };
}

/** Without the declaration, the health checks that the node once passed still show whether it is down. */
function failingHealthChecks({ node, unit, proof, isInstall }: DeployedVersion, newest?: NodeReport): NodeFinding[] {
  const passed = new Set(isInstall ? [] : proof.resources.filter(isHealthCheck).map(({ id }) => id));
  const items = newest?.items.filter((item) => unitOfItem(item) === unit && passed.has(item.resource.id)) ?? [];
  return items.map((item) => ({ node, unit, item }));
}
