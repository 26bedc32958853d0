import type { Node } from "../../desired/desired-state.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";
import { ownerOf } from "../../model/unit.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import type { DriftIgnoreMatcher } from "../../plan/status/ignored-drift.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { appliesOnce, resourceType } from "../../resources/index.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { isSelfCheck } from "../../resources/self-check/is-self-check.ts";
import {
  FORGET_SELF_CHECK,
  installedMetricsFile,
  notedDifferences,
  recordQueries,
} from "../../resources/self-check/node-directory.ts";
import type { Assignment } from "../../units/contract.ts";
import { isContinuousUnit } from "../../units/kinds.ts";
import { type ObservedNode, reportedEntries } from "./observe-node.ts";
import type { RunContext } from "./run-context.ts";
import { selfCheckEntries } from "./self-check-list.ts";

/** What a run has done to a unit on a node, other than making it match its declaration. */
export type UnitChange = "released" | "restored";

export function hasSelfCheck({ facts }: ObservedNode): boolean {
  return installedMetricsFile(facts) !== null;
}

/**
 * Tells a node's self-check that it was reached, and what is verified there. A unit that differs from its declaration
 * keeps its old entries, whether it has drifted or a change of it waits. A lost answer only leaves the old list.
 * `changes` is null without a visit. The node then keeps its script, because upgrading rollcall alone changes no node.
 */
export async function recordSelfCheck(
  observed: ObservedNode,
  ignores: DriftIgnoreMatcher,
  run: RunContext,
  changes: ReadonlyMap<string, UnitChange> | null,
): Promise<void> {
  const { work, facts } = observed;
  if (!hasSelfCheck(observed) || facts.busy) return;
  if (isAbandoned(observed)) {
    await run.transport.observe(work.target, { ...NO_QUERIES, probes: [FORGET_SELF_CHECK] });
    return;
  }

  const unmanaged = new Set<string>(
    work.everyRole.filter((role) => isUnmanaged(role, work.node)).map(({ unit }) => unit),
  );
  const isIgnored = ({ spec }: DeclaredResource): boolean =>
    ignores(work.node.name, { resource: { type: spec.type, id: spec.id } }) !== undefined;

  // A warning about a secret may mean that this run lacks it, and has compared nothing.
  const differing = reportedEntries(observed)
    .filter(({ item, resource }) => item.severity !== "warn" || secretRefsOf(resource).length > 0)
    .filter(({ item, resource }) => ignores(work.node.name, item) === undefined && !isHealthCheck(resource.spec));
  const verified = work.roles.filter(
    ({ unit, name, mode }) =>
      mode === "enforce" &&
      !unmanaged.has(unit) &&
      (changes?.get(unit) === "restored" || !differing.some(({ role }) => role.name === name)),
  );

  const entries = verified.flatMap((role) => {
    const group = groupOf(role);
    // The upgrade that a role installs on a new machine is listed once it is verified as a unit.
    const isOwn = ({ spec }: DeclaredResource): boolean => group !== role.unit || !appliesOnce(spec);
    const resources = role.resources.filter((resource) => isOwn(resource) && !isIgnored(resource));
    return group === null ? [] : selfCheckEntries(group, resources, facts);
  });

  const replaced = new Set(verified.map(groupOf));
  const groups = [
    ...work.everyRole.map(({ unit }) => unit),
    ...(work.markers ?? []).filter(({ result }) => result !== "released").map(({ unit }) => unit),
    ...work.node.profiles.map(profileGroup),
  ];

  const kept = [...new Set(groups)].filter(
    (group) => !replaced.has(group) && !unmanaged.has(group) && changes?.get(group) !== "released",
  );
  const showable = entries.filter((line) => !/\p{Cc}/u.test(line) && run.secrets.redact(line) === line);
  const probes = recordQueries(facts, showable, kept, changes === null ? "old" : "new");
  await run.transport.observe(work.target, { ...NO_QUERIES, probes });
}

/** Returns whether a run has just released the self-check and kept it. Its list would go stale and raise false alarms. */
function isAbandoned({ work, facts }: ObservedNode): boolean {
  const declared = work.everyRole.flatMap(({ resources }) => resources.map(({ spec }) => spec));
  return ![...declared, ...facts.owned.resources].some(isSelfCheck);
}

/** Returns whether rollcall leaves a role or agent to someone else, so that what it once verified no longer counts. */
function isUnmanaged({ unit, mode, unitDigest }: Assignment, { declines, claims }: Node): boolean {
  const isDeclined = declines.some((decline) => decline.unit === unit);
  const isClaimed = claims.some((claim) => claim.unit === unit && unitDigest.startsWith(claim.digest));
  return isContinuousUnit(unit) && (mode !== "enforce" || isDeclined || isClaimed);
}

/** The upgrades of a profile replace each other, so they share their entries. Other parcels have none. */
function groupOf({ unit, resources }: Assignment): string | null {
  if (isContinuousUnit(unit)) return unit;
  const [profile] = resources.flatMap(({ spec }) => resourceType(spec.type).parcel?.profile?.(spec) ?? []);
  return profile === undefined ? null : profileGroup(profile);
}

function profileGroup(profile: string): string {
  return `profile:${profile}`;
}

/** Dates each difference back to when the node's self-check first found it, but not before its unit was verified. */
export function withSelfCheckTimes(report: NodeReport, { work, facts, entries }: ObservedNode): NodeReport {
  const noted = notedDifferences(facts);
  if (noted.size === 0) return report;

  const earliest = ({ role: name, resource: { id }, discovered_at: found }: RecordedItem): string | undefined => {
    const entry = entries.find(({ role, resource }) => role.name === name && resource.spec.id === id);
    const marker = work.markers?.find(({ unit }) => ownerOf(unit) === name);
    if (entry === undefined || marker === undefined || marker.digest !== report.digests[marker.unit]) return found;

    const { spec } = entry.resource;
    const names = resourceType(spec.type)
      .assets(spec)
      .map((asset) => asset.slice(asset.indexOf(":") + 1));
    const times = names.flatMap((name) => noted.get(name)?.getTime() ?? []);
    const since = Math.max(Math.min(...times), Date.parse(marker.at));
    return found !== undefined && since < Date.parse(found) ? new Date(since).toISOString() : found;
  };

  const items = report.items.map((item) => {
    const since = earliest(item);
    return since === undefined ? item : { ...item, discovered_at: since };
  });
  return { ...report, items };
}
