import type { RepositoryAnswer } from "../../model/data/snapshot.ts";
import { formatStep } from "../../model/next-step.ts";
import { type DriftReport, driftStats } from "../../model/node/drift-report.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOutcome, OutcomeCode } from "../../model/node/node-outcome.ts";
import { mergeQueries, NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { changesFromReleases, compareNode, type DriftEntry } from "../../plan/drift/drift.ts";
import {
  classifyOwnedResources,
  leftoverQueries,
  type OwnedClassification,
} from "../../plan/leftovers/classify-entries.ts";
import { compareLeftovers, type ReleasedResourceComparison } from "../../plan/leftovers/compare-leftovers.ts";
import { withFormerParts } from "../../plan/leftovers/former-parts.ts";
import { authorityStatus, fleetName } from "../../plan/status/authority.ts";
import { isExpiredIgnore } from "../../plan/status/ignored-drift.ts";
import type { NodeFailure, Observation } from "../../ports/transport.ts";
import { sparingUnmanagedSessions } from "../../units/agents/unmanaged-sessions.ts";
import { withKnownAnswer, withRepositoryAnswer } from "./ask-repository.ts";
import { isWorkingOnData, observeAfterWork } from "./await-data-work.ts";
import { dependentRestarts } from "./dependent-restarts.ts";
import { convertFacts } from "./facts-converter.ts";
import { withIgnoredCauses } from "./ignored-effects.ts";
import { redactItemSecrets } from "./masked.ts";
import type { NodeWork } from "./node-work.ts";
import { appliedRoles, secretQueries } from "./node-work.ts";
import { withShowableOutput } from "./program-output.ts";
import type { RunContext } from "./run-context.ts";
import { SECRET_HISTORIES } from "./secret-histories.ts";
import { noteUnknownSecrets } from "./unknown-secrets.ts";

/** A node that was read successfully, with its facts and its drift. */
export interface ObservedNode {
  readonly work: NodeWork;
  readonly facts: NodeFacts;
  /** The node's list of resources that rollcall manages, and which of them are no longer declared. */
  readonly reading: OwnedClassification;
  readonly release: ReleasedResourceComparison;
  /** The differences found. Released resources that still exist come first. */
  readonly entries: readonly DriftEntry[];
  readonly startedAt: Date;
  readonly finishedAt: Date;
}

export type NodeObservation =
  | { readonly kind: "observed"; readonly observed: ObservedNode }
  | { readonly kind: "left"; readonly outcome: NodeOutcome };

/**
 * Reads one node in one round trip. A second is needed if resources were released, because only the node's own list
 * says what to query, or if data has yet to start and the repository's answer is not `known`. Nodes with nothing to do are not contacted.
 */
export async function observeNode(work: NodeWork, run: RunContext, known?: RepositoryAnswer): Promise<NodeObservation> {
  const left = (outcome: OutcomeCode, message: string): NodeObservation => {
    run.progress.event({ kind: "finished", node: work.node.name, outcome });
    return { kind: "left", outcome: { node: work.node.name, outcome, message } };
  };
  const reason = reasonToSkip(work);
  if (reason !== null) return left(reason.outcome, reason.message);

  run.progress.event({ kind: "observing", node: work.node.name });
  const startedAt = run.clock.now();

  const queries = mergeQueries([
    work.queries,
    run.lock ? NO_QUERIES : secretQueries(work.roles, true),
    work.earlierSecrets === undefined ? NO_QUERIES : { ...NO_QUERIES, probes: [SECRET_HISTORIES] },
  ]);
  const observation = await observeAll({ ...work, queries }, run);
  if (observation.kind === "failure") return left(observation.outcome, observation.message);

  const facts = await withRepositoryAnswer(work, withKnownAnswer(observation.facts, known), run);
  const compare = (): ObservedNode => compareWithFacts(work, facts, startedAt, run.clock.now());
  const first = compare();
  // The first comparison may contain output that turns out to be withheld.
  const observed = (await noteUnknownSecrets(first, run)) ? compare() : first;
  run.progress.event({ kind: "observed", node: work.node.name, items: observed.entries.length });
  return { kind: "observed", observed };
}

async function observeAll(work: NodeWork, run: RunContext): Promise<Observation> {
  const read = await observeAfterWork(work.target, work.queries, (facts) => isWorkingOnData(work, facts), run);
  const first = validateObservation(work, read);
  if (first.kind === "failure" || leftoverQueriesOf(work, first.facts) === null) return first;

  const queries = roleAndReleasedResourceQueries(work, first.facts);
  return validateObservation(work, await run.transport.observe(work.target, queries));
}

/**
 * Rejects an observation from the wrong machine, or from a node that another fleet manages. During a takeover, the
 * other fleet's list of managed resources is ignored.
 */
export function validateObservation(work: Pick<NodeWork, "node" | "fleet">, observation: Observation): Observation {
  if (observation.kind === "failure") return observation;

  const { node, fleet } = work;
  const { identity, authority, newerState } = observation.facts;
  const refused = (outcome: OutcomeCode, message: string): Observation => ({ kind: "failure", outcome, message });
  if (node.machineId !== null && node.machineId !== identity.machineId) {
    return refused(
      "identity-mismatch",
      `machine_id is ${node.machineId.slice(0, 12)}… in the roster, ${identity.machineId?.slice(0, 12) ?? "missing"}… on the node: wrong address, or reinstalled. If reinstalled, update machine_id`,
    );
  }
  if (newerState !== undefined) return newerStateFailure(newerState);

  const status = authorityStatus(node, fleet, authority);
  if (authority === null || status === "own") return observation;
  if (status === "foreign") {
    const message = `managed by ${fleetName(authority)} since ${authority.since}; to take it over: ${formatStep({ do: "adopt", node: node.name })}`;
    return refused("foreign-fleet", message);
  }
  return { kind: "observed", facts: { ...observation.facts, owned: { resources: [], rejected: 0 } } };
}

export function newerStateFailure(newerState: string): NodeFailure {
  return { kind: "failure", outcome: "unsupported-node", message: `${STATE_DIRECTORY}/${newerState}; update rollcall` };
}

/** Returns whether the node still belongs to another fleet. It then needs a visit even if it has no drift. */
export function isTakeover({ work, facts }: Pick<ObservedNode, "work" | "facts">): boolean {
  return authorityStatus(work.node, work.fleet, facts.authority) === "takeover";
}

/** Returns the queries for the node's roles and for its released resources. */
export function roleAndReleasedResourceQueries(work: NodeWork, facts: NodeFacts): NodeQueries {
  const leftovers = leftoverQueriesOf(work, facts);
  return leftovers === null ? work.queries : mergeQueries([work.queries, leftovers]);
}

/** Covers all roles, whichever the request selects, because other roles use its answer too. */
function leftoverQueriesOf(work: NodeWork, facts: NodeFacts): NodeQueries | null {
  return leftoverQueries(classify(work, work.everyRole, convertFacts(facts, work)));
}

function classify(work: NodeWork, roles: NodeWork["roles"], facts: NodeFacts): OwnedClassification {
  const applied = appliedRoles(work) ?? work.knownApplied;
  const changing = roles.filter(({ name }) => applied?.has(name) !== true);
  const resources = sparingUnmanagedSessions(facts.owned.resources, work.everyRole, facts, work.fleet?.id);
  return withFormerParts(classifyOwnedResources(resources, work.everyRole), changing, work.everyRole, facts);
}

/** Compares a node's facts with its roles. See {@link dependentRestarts} for `watched`. */
export function compareWithFacts(
  work: NodeWork,
  answered: NodeFacts,
  startedAt: Date,
  finishedAt: Date,
  watched: ReadonlySet<string> = new Set(),
): ObservedNode {
  const { node, everyRole, manifests, deletedRole, only } = work;
  const facts = withShowableOutput(work, convertFacts(answered, work));
  const reading = classify(work, work.roles, facts);
  const release = compareLeftovers(
    reading,
    { node, roles: everyRole, manifests, deletedRole, only },
    facts,
    finishedAt,
  );

  const read = { work, facts, reading, release, startedAt, finishedAt };
  return { ...read, entries: compareRoles(read, watched) };
}

/** Compares again for a dry run, in which earlier visits have not yet created what these roles need. */
export function compareAfterEarlierChanges(observed: ObservedNode): ObservedNode {
  return { ...observed, entries: compareRoles(observed, new Set(), { earlierDrift: true }) };
}

function compareRoles(
  { work, facts, release, finishedAt }: Omit<ObservedNode, "entries">,
  watched: ReadonlySet<string>,
  { unrepaired, earlierDrift = false }: { unrepaired?: ReadonlySet<string>; earlierDrift?: boolean } = {},
): readonly DriftEntry[] {
  const compared = {
    host: work.node.name,
    facts,
    at: finishedAt,
    everyRole: work.everyRole,
    appliedRoles: appliedRoles(work),
    knownApplied: work.knownApplied,
    unrepaired,
  };
  const own = compareNode(work.roles, compared, { ...changesFromReleases(release.entries), earlierDrift });
  const beside = dependentRestarts(work, compared, own.changes, release.entries, watched);
  return [...release.entries, ...own.entries, ...beside];
}

/** Returns a node's differences as reports show them, which includes the effects of `drift.ignore`. */
export function reportedEntries(observed: ObservedNode): readonly DriftEntry[] {
  const { work, entries, finishedAt } = observed;
  const ignored = new Set(
    work.ignoredDrift.filter((drift) => !isExpiredIgnore(drift, finishedAt)).map((drift) => drift.resource),
  );
  return withIgnoredCauses(entries, ignored, () => compareRoles(observed, new Set(), { unrepaired: ignored }));
}

/** Builds the drift report of a node, with secrets masked. */
export function driftReport(
  observed: ObservedNode,
  { runId, secrets }: Pick<RunContext, "runId" | "secrets">,
  options: { readonly dryRun: boolean; readonly stage?: "before" | "after" },
): DriftReport {
  const host = observed.work.node.name;
  const items = reportedEntries(observed).map((entry) => redactItemSecrets(entry.item, secrets));
  return {
    drift_report_id: `${runId}/${host}`,
    run_id: runId,
    host,
    started_at: observed.startedAt.toISOString(),
    finished_at: observed.finishedAt.toISOString(),
    dry_run: options.dryRun,
    ...(options.stage === undefined ? {} : { stage: options.stage }),
    items,
    stats: driftStats(items),
  };
}

export function reasonToSkip(work: NodeWork): { outcome: OutcomeCode; message: string } | null {
  const { node } = work;
  if (node.inactive !== undefined) return { outcome: "skipped", message: `it is ${node.inactive} in its node file` };
  if (node.os === "macos" && work.everyRole.length === 0)
    return { outcome: "unsupported-os", message: "only command parcels run on macos, and it has none" };
  if (node.os === "windows") {
    return { outcome: "unsupported-os", message: `${node.os} nodes can be registered, but not observed or changed` };
  }

  // A node without any role is still read, because resources of a removed role may remain on it.
  if (work.roles.length === 0 && work.only !== null && work.releasesDroppedRoles !== true)
    return { outcome: "skipped", message: "it has none of the selected roles" };
  return null;
}

/** Selects no role, so that a request leaves the node's list of managed resources as it is. */
export function withoutChanges({ work, facts, startedAt, finishedAt }: ObservedNode): ObservedNode {
  return compareWithFacts({ ...work, roles: [], dependentRoles: [], only: new Set() }, facts, startedAt, finishedAt);
}
