import { addressesOf } from "../../../desired/node-address.ts";
import { auditDeployedVersions } from "../../../engine/deployed/audit-deployed.ts";
import { buildNodeReport, withMarkerIds } from "../../../engine/node/node-report.ts";
import type { NodeWork } from "../../../engine/node/node-work.ts";
import { observeFleet } from "../../../engine/node/observe-fleet.ts";
import { driftReport } from "../../../engine/node/observe-node.ts";
import { assertSshKeyAccepted } from "../../../engine/node/refused-key.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { recordSelfCheck, withSelfCheckTimes } from "../../../engine/node/self-check.ts";
import { withHistory } from "../../../engine/releases/with-history.ts";
import { checkOutcome } from "../../../engine/run/check.ts";
import { ExpectedError, RefusedError } from "../../../kit/expected-error.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import type { Advice } from "../../../model/next-step.ts";
import { formatAdvice } from "../../../model/next-step.ts";
import type { DriftReport } from "../../../model/node/drift-report.ts";
import type { FullDisk } from "../../../model/node/machine-usage.ts";
import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import type { LockHolder } from "../../../model/observed/lock-record.ts";
import type { Heartbeat, NodeProxies, NodeReport } from "../../../model/observed/node-record.ts";
import type { PendingUpdates } from "../../../model/observed/pending-updates.ts";
import type { StackReading } from "../../../model/observed/stack-reading.ts";
import { ownerOf } from "../../../model/unit.ts";
import { activeFreeze } from "../../../observed/freeze.ts";
import { mergedReport } from "../../../observed/merge-report.ts";
import { nextHeartbeat } from "../../../observed/next-heartbeat.ts";
import { EMPTY_OBSERVED_STATE, type ObservedState, withCurrentNodeNames } from "../../../observed/observed-state.ts";
import { readPendingUpdates } from "../../../observed/pending-updates.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import {
  applyChange,
  findUnreliableMarkers,
  type MarkerInvalidation,
  workingCopy,
} from "../../../observed/recorded-change.ts";
import { recordedItems, unitOfItem } from "../../../observed/recorded-items.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { newerStateRefusal } from "../../../plan/fleet/merge-fence.ts";
import { currentPlan, type UnitStatus, unitStatus } from "../../../plan/fleet/unit-status.ts";
import { type UnreachableNode, unreachableNodes } from "../../../plan/fleet/unreachable-nodes.ts";
import type { OpenLeftover } from "../../../plan/leftovers/open-leftovers.ts";
import { findOpenLeftovers } from "../../../plan/leftovers/open-leftovers.ts";
import { type AgingStatus, agingStatuses } from "../../../plan/status/aging-status.ts";
import { type AuditFindings, auditFindings } from "../../../plan/status/audit-findings.ts";
import { type BrokenResource, findBrokenResources, findFailedAgents } from "../../../plan/status/broken-resources.ts";
import type { DrainCause } from "../../../plan/status/drain-cause.ts";
import { withoutExcludedFindings } from "../../../plan/status/excluded-findings.ts";
import { driftIgnoreMatcher } from "../../../plan/status/ignored-drift.ts";
import {
  findReplacedSecrets,
  findRevokedAccess,
  type RevokedAccess,
  revocationSteps,
  withLeavingWithdrawals,
} from "../../../plan/status/revoked-access.ts";
import { findNodesBehind, type NodeBehind } from "../../../plan/upgrades/nodes-behind.ts";
import { withUpgradePaths } from "../../../plan/upgrades/recorded-paths.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";
import {
  findLeftoverFiles,
  listLeftoverCandidates,
  withLeftoverQueries,
} from "../../migration/nodes/leftover-files.ts";
import type { AuditSaveResult, AuditScope } from "./audit-scope.ts";
import { observedUpdates, withUpdateQueries } from "./audit-updates.ts";
import { activeRun, type BusyNode, findBusyNodes } from "./busy-nodes.ts";
import type { DriftCounts } from "./delay-alerts.ts";
import { delayAlerts } from "./delay-alerts.ts";
import { type ExposedSecret, findExposedSecrets } from "./exposed-secrets.ts";
import { withCauses } from "./finding-causes.ts";
import { findFullDisks, withUsageQuery } from "./full-disks.ts";
import { differingImages } from "./image-versions.ts";
import type { NodeWarning } from "./node-warnings.ts";
import { publishAudit } from "./publish-audit.ts";
import { type RecheckedDownNode, recheckDownNodes } from "./recheck-down-nodes.ts";
import { findUndeclaredStacks, withUndeclaredStackQuery } from "./undeclared-stacks.ts";
import { worksOnPaths } from "./work-on-path.ts";

export interface AuditResult extends AuditFindings {
  /** The nodes that were skipped because a run is changing them. */
  readonly atWork: readonly BusyNode[];
  readonly reports: readonly DriftReport[];
  readonly outcomes: readonly NodeOutcome[];
  readonly unreachable: readonly UnreachableNode[];
  readonly verdicts: readonly RecheckedDownNode[];
  /** The status of each unit after the audit, in rollout order, as the board will show it. */
  readonly units: readonly (UnitStatus & { readonly unit: string })[];
  /** The observed state with what this audit has read. */
  readonly observedState: ObservedState;
  readonly plans: readonly UnitPlan[];
  /** The commands that complete revocations. */
  readonly revocationSteps: Advice;
  /** The aging facts of the nodes that answered. */
  readonly aging: readonly AgingStatus[];
  /** The pending updates and reboots of the nodes that answered. They are not drift. */
  readonly updates: readonly (PendingUpdates & { readonly node: string })[];
  /** The audited nodes that a run has taken out of service and not put back. */
  readonly drained: readonly (DrainCause & { readonly unit: string })[];
  readonly broken: readonly BrokenResource[];
  readonly exposedSecrets: readonly ExposedSecret[];
  readonly leftovers: readonly OpenLeftover[];
  readonly revoked: readonly RevokedAccess[];
  readonly behind: readonly NodeBehind[];
  /** The nodes that run another image under a tag than others do. */
  readonly differingImages: readonly NodeWarning[];
  /** The files that were deleted from the source of a stack, and are still on a node. */
  readonly leftoverFiles: readonly NodeWarning[];
  readonly undeclaredStacks: readonly NodeWarning[];
  readonly fullDisks: readonly FullDisk[];
  readonly damaged: ObservedState["damaged"];
  /** Whether observed state existed. Without it, drift cannot be told apart from a change that was never applied. */
  readonly hadObservedState: boolean;
  readonly recorded: AuditSaveResult;
}

/**
 * Checks the given nodes for drift and compares the findings with observed state. It takes no lock, and writes only the
 * records of `self_check` to nodes.
 */
export async function audit(all: readonly NodeWork[], run: RunContext, asked: AuditScope): Promise<AuditResult> {
  const { observedState, observed, live, trouble, holder } = await loadObservedState(asked);
  const state = withUpgradePaths(await withHistory(asked.state, observedState, asked.commits), observedState);
  const scope = { ...asked, state };
  const newer = newerStateRefusal(observedState, scope.state.fleet.observedBranch);
  if (newer !== null) throw new RefusedError({ ...newer, hint: formatAdvice(newer.hint) });

  const busy = new Map(findBusyNodes(observedState, holder, run.clock.now()).map((node) => [node.node, node]));
  // Skip nodes that a run is changing, since they could falsely appear drifted or unreachable.
  const works = worksOnPaths(all, state, scope.secrets, run.clock.now())
    .filter(({ node }) => !busy.has(node.name))
    .map((work) => ({ ...work, markers: observedState.states.get(work.node.name)?.markers ?? [] }));
  run.progress.event({ kind: "begin", task: "check", nodes: works.map((work) => work.node.name) });

  const startedAt = run.clock.now().toISOString();
  const knownUpdates = readPendingUpdates(live, scope.state.nodes);
  const leftovers = await listLeftoverCandidates(works, scope.commits);
  const observations = await observeFleet(
    works.map((work) =>
      withUpdateQueries(withLeftoverQueries(withUndeclaredStackQuery(withUsageQuery(work)), leftovers), knownUpdates),
    ),
    run,
  );

  const updates = observedUpdates(observations, knownUpdates);
  const outcomes: NodeOutcome[] = [];
  const reports: DriftReport[] = [];
  const newest = new Map<string, NodeReport>();

  const proxies = new Map<string, NodeProxies>();
  const stacks = new Map<string, StackReading>();
  for (const observation of observations) {
    if (observation.kind === "left") {
      outcomes.push(observation.outcome);
      continue;
    }

    const { observed } = observation;
    const outcome = checkOutcome(observed);
    run.progress.event({ kind: "finished", node: outcome.node, outcome: outcome.outcome });
    outcomes.push(outcome);
    reports.push(driftReport(observed, run, { dryRun: true }));

    const built = buildNodeReport(observed, run.secrets);
    if (built.proxies !== undefined) proxies.set(outcome.node, built.proxies);
    if (built.stacks !== undefined) stacks.set(outcome.node, built.stacks);

    const newNodeReport = withMarkerIds(
      { ...built, report: withSelfCheckTimes(built.report, observed) },
      observedState,
    );
    newest.set(outcome.node, mergedReport(observedState.reports.get(outcome.node), newNodeReport));
  }
  assertSshKeyAccepted(outcomes);

  const ignores = driftIgnoreMatcher(state.fleet.drift.ignore, run.clock.now());
  // What an unmerged checkout declares is not verified.
  await inParallel(scope.main.is ? observations : [], run.parallel, async (observation) => {
    if (observation.kind === "observed") await recordSelfCheck(observation.observed, ignores, run, null);
  });

  const only = works[0]?.only ?? null;
  const deployed = await auditDeployedVersions({ ...scope, observedState, only, reports: newest }, run);
  const nodeReports = deployed.reports;

  const found = auditFindings(scope.state, observedState, newest, run.clock.now(), deployed);
  const recorded = reports.map(({ items }) => ({ items: recordedItems(items) }));
  const { findings, broken, counts } = delayAlerts(
    { findings: found, broken: findBrokenResources(recorded, scope.state, run.clock.now()) },
    observedState,
    [...nodeReports.keys()],
    scope.state.fleet.drift.alertAfter ?? 1,
  );

  const verdicts = await recheckDownNodes(works, { observedState, outcomes, main: scope.main, run });
  const heartbeats = heartbeatsOf(outcomes, { observedState, verdicts, startedAt, run, counts });
  const nodes = works.map(({ node }) => node);

  const doubts = doubtsOf(nodeReports, observedState, addressesOf(scope.state.nodes));
  const seen = {
    ...observedState,
    ...withAuditResults(observedState, nodeReports, heartbeats),
    states: statesAfter(observedState, doubts),
  };
  const { units } = currentPlan(scope.state, seen, run.clock.now());

  const compared = withoutExcludedFindings({ reports, outcomes }, scope.state, run.clock.now());
  const drifted = new Set(found.corrective.map(({ node }) => node));
  const checked = observations.flatMap((observation) => (observation.kind === "observed" ? observation.observed : []));
  const revoked = [
    ...findRevokedAccess(checked, withLeavingWithdrawals(found.intentional, checked), deployed.outdatedGrants),
    ...findReplacedSecrets(deployed.versions, units, state),
  ];

  return {
    ...compared,
    outcomes: compared.outcomes.map((outcome) => ({
      ...outcome,
      outcome: drifted.has(outcome.node) ? "drift" : outcome.outcome,
      message: run.secrets.redact(outcome.message),
    })),
    revoked,
    revocationSteps: revocationSteps(revoked, units, activeFreeze(observedState, run.clock.now())),
    observedState: seen,
    plans: units,
    ...findings,
    corrective: await withCauses(findings.corrective, works, run),
    atWork: all.flatMap(({ node }) => busy.get(node.name) ?? []),
    verdicts,
    unreachable: unreachableNodes(nodes, heartbeats, scope.state, units, run.clock.now()),
    units: units.map((plan) => ({ unit: plan.unit.id, ...unitStatus(plan) })),
    aging: agingStatuses(newest.values(), run.clock.now()).filter(({ unit }) => only?.has(ownerOf(unit)) !== false),
    updates: [...updates].map(([node, pending]) => ({ node, ...pending })),
    drained: units.flatMap(({ unit, drained }) =>
      drained
        .filter(
          ({ node, runId }) => nodes.some(({ name }) => name === node) && runId !== activeRun(holder, run.clock.now()),
        )
        .flatMap((cause) => (only?.has(ownerOf(unit.id)) === false ? [] : { ...cause, unit: unit.id })),
    ),
    leftovers: findOpenLeftovers(recorded, scope.state),
    broken: [...broken, ...findFailedAgents(units, found.intentional)],
    behind: findNodesBehind(units, newest, state).filter(({ unit }) => only?.has(ownerOf(unit)) !== false),
    differingImages: differingImages(
      observations.flatMap((observation) =>
        observation.kind === "observed"
          ? { node: observation.observed.work.node.name, stacks: observation.observed.facts.stacks }
          : [],
      ),
    ),
    leftoverFiles: await findLeftoverFiles(checked, leftovers),
    undeclaredStacks: checked.flatMap((node) => findUndeclaredStacks(node, state)),
    exposedSecrets: checked.flatMap((node) => findExposedSecrets(node, state, observedState)),
    fullDisks: checked.flatMap(findFullDisks),
    damaged: observedState.damaged,
    hadObservedState: observedState.commit !== null,
    recorded:
      trouble ??
      (await publishAudit(scope, {
        heartbeats,
        seen: observedState.heartbeats,
        reports: nodeReports,
        updates,
        proxies,
        stacks,
        doubts,
        states: observedState.states,
        observed,
        startedAt,
        run,
      })),
  };
}

function withAuditResults(
  { reports, heartbeats }: ObservedState,
  nodeReports: ReadonlyMap<string, NodeReport>,
  beats: ReadonlyMap<string, Heartbeat>,
): Pick<ObservedState, "reports" | "heartbeats"> {
  return { reports: new Map([...reports, ...nodeReports]), heartbeats: new Map([...heartbeats, ...beats]) };
}

/** Finds markers of other nodes that used to have the audited addresses, because those machines may have changed. */
function doubtsOf(
  reports: ReadonlyMap<string, NodeReport>,
  observedState: ObservedState,
  addresses: ReadonlyMap<string, string>,
): readonly MarkerInvalidation[] {
  const known = workingCopy(observedState);
  return [...reports.values()].flatMap(({ node: visited, address, items }) =>
    [...new Set(items.map(unitOfItem))].flatMap((unit) =>
      findUnreliableMarkers(known, { visited, unit, address }, addresses),
    ),
  );
}

function statesAfter(observedState: ObservedState, doubts: readonly MarkerInvalidation[]): ObservedState["states"] {
  if (doubts.length === 0) return observedState.states;
  const known = workingCopy(observedState);
  for (const doubt of doubts) applyChange(known, doubt);
  return known.states;
}

/** Reads observed state. If the store is unreachable, the audit continues with an empty state and saves nothing. */
async function loadObservedState({ store, state }: Pick<AuditScope, "store" | "state">): Promise<{
  observedState: ObservedState;
  observed: ObservedFiles;
  live: ObservedFiles;
  trouble: Extract<AuditSaveResult, { ok: false }> | null;
  holder: LockHolder | null;
}> {
  const none = { observedState: EMPTY_OBSERVED_STATE, observed: NO_FILES, live: NO_FILES, holder: null };
  if (store === null) return { ...none, trouble: null };

  try {
    const { observed, live, holder = null } = await store.read();
    return {
      observedState: withCurrentNodeNames(readObservedState(observed, live), state.nodes),
      observed,
      live,
      trouble: null,
      holder,
    };
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    const { code, message, hint } = error;
    return { ...none, trouble: { ok: false, code, message, hint } };
  }
}

interface HeartbeatInput {
  readonly counts: DriftCounts;
  readonly observedState: ObservedState;
  readonly verdicts: readonly RecheckedDownNode[];
  readonly startedAt: string;
  readonly run: RunContext;
}

/** Builds a heartbeat for each node that the audit tried to contact. Skipped nodes get none. */
function heartbeatsOf(
  outcomes: readonly NodeOutcome[],
  { observedState, verdicts, startedAt, run, counts }: HeartbeatInput,
): ReadonlyMap<string, Heartbeat> {
  const attempted = outcomes.filter(({ outcome }) => outcome !== "skipped" && outcome !== "unsupported-os");
  return new Map(
    attempted.map((outcome) => {
      const before = observedState.heartbeats.get(outcome.node);
      const verdict = verdicts.find(({ node }) => node === outcome.node);
      const asked = verdict?.asked ?? null;
      const heartbeat = nextHeartbeat(before, {
        outcome: { ...outcome, message: run.secrets.redact(outcome.message) },
        at: startedAt,
        driftAudits: counts.get(outcome.node),
        recheck: verdict === undefined ? null : (asked ?? before?.recheck ?? null),
      });
      return [outcome.node, heartbeat] as const;
    }),
  );
}
