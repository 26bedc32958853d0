import { type DataStatus, IS_CLOSED } from "../../model/data/data-status.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { DataCapability } from "../capabilities/data.ts";
import type { DeclaredResource, PlacedResource, ResourceFinding } from "../contract.ts";
import { type DataSet, hasRepository } from "./data-set.ts";
import { FirstStart } from "./first-start.ts";
import { dataStatusOf, requestedSnapshot } from "./node-records.ts";

export const DATA_MISSING = "data-missing";

/**
 * Creates a finding for which a role waits. It does not fail, and holds nothing else back. `restorable` says that `restore`
 * can bring the data, and `from` names the node from which it moves. With `has_files`, doing without it keeps what is there.
 */
export function awaitingFinding(
  { data, expectedData }: PlacedResource,
  name: string,
  cause: string,
  hasFiles = false,
): ResourceFinding {
  const formerly = expectedData?.formerly;
  const from = formerly === undefined ? expectedData?.from : null;
  const restorable = hasRepository(data?.backup) && from?.hasLeft !== false && formerly === undefined;
  const params = {
    awaits_data: name,
    restorable,
    ...(from?.hasLeft && { from: from.node }),
    ...(formerly && { former_names: [...new Set(formerly.map(({ data }) => data.replace("compose:", "")))] }),
    ...(data === undefined && { lacks_backup: true }),
    ...(hasFiles && { has_files: true }),
  };
  return { verb: "noop", severity: "error", reasons: [DATA_MISSING, cause], params };
}

function unfinishedFinding(resource: DeclaredResource, name: string, cause: string): ResourceFinding {
  const finding = awaitingFinding(resource, name, cause);
  return { ...finding, params: { ...finding.params, is_unfinished: true } };
}

/** The node's own backups are as old as its copy, so only a move can bring the present data. */
function outdatedFinding(resource: PlacedResource, name: string): ResourceFinding {
  const finding = awaitingFinding(resource, name, "its data has moved to another node, so this copy is outdated", true);
  const other = resource.expectedData?.other;
  const move = other?.hasLeft ? { from: other.node } : { restorable: false };
  return { ...finding, params: { ...finding.params, ...move, is_outdated: true } };
}

/**
 * Returns whether this run restores the data. A request that was abandoned before it changed anything is no longer enough.
 * Only the command finishes a move, because the other node may have returned to service since. The same holds for
 * the data of a failed release, which belongs to the release before it.
 */
export function isRestoreDue({ data }: PlacedResource, name: string, facts: NodeFacts): boolean {
  const status = dataStatusOf(name, facts);
  if (data === undefined || requestedSnapshot(status) === undefined) return false;
  const isOwn = data.names.some((node) => status.request?.includes(`repository ${node}`));
  return data.isRestoring || (isOwn && isUnfinished(status) && !status.request?.includes(IS_CLOSED));
}

function isUnfinished({ request, begun, restored }: DataStatus): boolean {
  return begun !== undefined || (request !== undefined && restored !== undefined);
}

/** Returns whether steps are running on a node, or it has yet to roll this unit back by itself. */
export function isAtWork(unit: string, { busy, undone }: NodeFacts): boolean {
  const state = undone.get(unit)?.state;
  return busy || state === "armed" || state === "undoing";
}

export function isAwaiting(params: ResourceFinding["params"] | undefined): boolean {
  return typeof params?.awaits_data === "string";
}

/** Keeps a role from starting without data that has existed, until an operator restores it or does without it. */
export function findAwaitedData<Resource extends DeclaredResource>(
  resource: Resource,
  set: DataSet,
  capability: DataCapability<Resource>,
  facts: NodeFacts,
): ResourceFinding | null {
  const status = dataStatusOf(set.name, facts);
  if (isRestoreDue(resource, set.name, facts)) return null;
  if (status.request !== undefined && isAtWork(unitOfOwner(resource.role), facts)) {
    const finding = awaitingFinding(
      resource,
      set.name,
      "the node is still working on it, so the result is not known yet",
    );
    return { ...finding, params: { ...finding.params, is_running: true } };
  }
  if (status.request?.includes(IS_CLOSED))
    return unfinishedFinding(resource, set.name, "a release has not opened, and the data from before it is not back");
  if (isUnfinished(status)) return unfinishedFinding(resource, set.name, "its restore has not finished");
  if (status.request !== undefined)
    return awaitingFinding(
      resource,
      set.name,
      "a restore was interrupted before it changed anything",
      status.request.includes("overwrites yes"),
    );
  if (status["handed-over"] !== undefined) return outdatedFinding(resource, set.name);

  const objection = new FirstStart(resource, set, capability, facts).findObjection();
  if (objection === null) return null;

  const finding = awaitingFinding(resource, set.name, objection.cause, objection.hasFiles);
  return objection.isUnknown ? { ...finding, params: { ...finding.params, is_unknown: true } } : finding;
}

/** Returns whether a resource can wait for data, because its node has a `backup` or the ledger knows of the data. */
export function mayAwaitData({ data, expectedData }: PlacedResource): boolean {
  return data !== undefined || expectedData !== undefined;
}
