import { compareText } from "../../kit/compare-text.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { describeRunningCode, type RunningCode } from "../../model/node/running-code.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import aptUpdates from "../functions/apt-updates.sh";
import releaseLock from "../functions/release-lock.sh";
import unfinishedPackages from "../functions/unfinished-packages.sh";
import { RUNNING_CODE_QUERY, readRunningCode } from "./running-code.ts";
import script from "./updates.sh";

export interface PackageUpdate {
  readonly name: string;
  readonly version: string;
  readonly isSecurity: boolean;
  /** Whether Ubuntu offers the update only to a share of all machines so far, so that a patch may leave it out. */
  readonly isPhased: boolean;
}

export interface RefreshedSource {
  /** Where the apt source is declared, as `FILE:LINE`. */
  readonly place: string;
  /** When it is last known to have been refreshed (RFC 3339). A later refresh may have failed, or found nothing new. */
  readonly refreshedAt: string;
}

/** What a node's own package lists say. */
export interface NodeUpdates {
  /** When the lists were fetched (RFC 3339), or null if the node has none that can be read. */
  readonly listsAt: string | null;
  /** The updates, sorted by name, or null if the stamp of the query still holds. */
  readonly updates: readonly PackageUpdate[] | null;
  /** The packages that dpkg has begun to install or remove, and has not finished. */
  readonly unfinished: readonly string[];
  /** The apt sources without valid lists, as `FILE:LINE`. */
  readonly unreadSources: readonly string[];
  /** The other apt sources. */
  readonly sources: readonly RefreshedSource[];
  /** Whether the last patch could not refresh every source. */
  readonly hasRefreshFailed: boolean;
  readonly needsReboot: boolean;
  readonly stamp: string;
  readonly running: RunningCode;
}

const DAY_MS = 86_400_000;

const UPDATES = defineProbe({
  name: "updates",
  script: `${releaseLock}${unfinishedPackages}${aptUpdates}${script}`,
  simulate: (node) => node.values.get("updates")?.split("\n") ?? [],
});

function query(stamp: string): ProbeQuery {
  return { probe: UPDATES, key: stamp || "none" };
}

/** Returns the queries for a node's pending updates. `stamp` is that of an earlier answer, or empty. */
export function updateQueries(stamp: string): NodeQueries {
  return { ...NO_QUERIES, probes: [query(stamp), RUNNING_CODE_QUERY] };
}

/** Returns a node's answer to {@link updateQueries}, or null if it has neither apt nor dnf. */
export function readUpdates(facts: NodeFacts, stamp: string): NodeUpdates | null {
  const lines = probeAnswerLines(query(stamp), facts);
  if (!lines.includes("manager")) return null;

  const matching = (pattern: RegExp): RegExpExecArray[] =>
    lines.map((line) => pattern.exec(line)).filter((match) => match !== null);
  const security = new Set(matching(/^security (\S+)$/).map(([, name]) => name));
  const updates = matching(/^update (\S{1,200}) (\S{1,200}) (\w+)$/).map(([, name = "", version = "", kind]) => ({
    name,
    version,
    isSecurity: kind === "security" || security.has(name),
    isPhased: kind === "phased",
  }));

  const seconds = matching(/^lists (\d{1,10})$/)[0]?.[1];
  const running = readRunningCode(facts);
  return {
    running,
    listsAt: seconds === undefined ? null : fromUnixSeconds(seconds),
    updates: lines.includes("unchanged") ? null : updates.sort((a, b) => compareText(a.name, b.name)),
    unfinished: matching(/^unfinished (\S{1,200})$/).map(([, name = ""]) => name),
    unreadSources: matching(/^unread-source (\S{1,200})$/).map(([, place = ""]) => place),
    sources: matching(/^source (\S{1,200}) (\d{1,10})$/).map(([, place = "", at = ""]) => ({
      place,
      refreshedAt: fromUnixSeconds(at),
    })),
    hasRefreshFailed: lines.includes("refresh-failed"),
    needsReboot: facts.identity.rebootRequired || running.hasNewerKernel,
    stamp: matching(/^stamp (\d{1,20})$/)[0]?.[1] ?? "",
  };
}

function fromUnixSeconds(seconds: string): string {
  return new Date(Number(seconds) * 1000).toISOString();
}

/**
 * Returns one phrase for each way in which the node may lack an update that it does not list. A source is named if its lists
 * are more than `toleratedDays` older than the newest.
 */
export function describeUnlistedUpdates(found: NodeUpdates, toleratedDays: number): readonly string[] {
  const { unfinished, running, listsAt, sources, unreadSources, hasRefreshFailed } = found;
  const limit = listsAt === null ? 0 : Date.parse(listsAt) - toleratedDays * DAY_MS;
  const behind = new Set(sources.flatMap(({ place, refreshedAt }) => (Date.parse(refreshedAt) < limit ? place : [])));
  return [
    ...(hasRefreshFailed ? ["updates may be missing, because the last patch could not refresh a source"] : []),
    ...(unreadSources.length === 0
      ? []
      : [`updates not checked for ${abbreviateList(unreadSources)}, whose lists are missing or expired`]),
    ...(behind.size === 0
      ? []
      : [
          `updates may be missing for ${abbreviateList([...behind])}, with no sign of a refresh for over ${toleratedDays} days`,
        ]),
    ...(unfinished.length === 0 ? [] : [`dpkg has not finished ${abbreviateList(unfinished)}`]),
    ...describeRunningCode(running),
  ];
}
