import type { DesiredState, HoldCheck, Node } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { RULES } from "../../model/observed/rollback-events.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import { indexResources, restoresAccess } from "../../plan/deployed/revoked-resources.ts";
import { MAX_RELEASES } from "../../plan/releases/attempts.ts";
import { changedBy, findRemains, type ReleaseVersions } from "../../plan/releases/compare-release.ts";
import { type Rendering, renderingOf } from "../../plan/releases/rendering.ts";
import { isRemovedByRollback } from "../../plan/rollback/additions.ts";
import type { LoggedRollback } from "../../plan/rollback/rollback-log.ts";
import { assetsOf } from "../../resources/assets.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { assignmentsOf } from "../../units/index.ts";
import { type EarlierCommits, type LoadOptions, TODAY } from "../deployed/earlier-commits.ts";
import type { FleetHistory } from "./fleet-history.ts";

/** A node with what main and the rolled-back commits declare for it. */
interface Compared {
  readonly node: Node;
  readonly main: Rendering;
  readonly versions: ReleaseVersions;
}

/**
 * Compares main with what the last of a role's requests has rolled back. Every commit is rendered with today's peers.
 * Whatever cannot be compared keeps the hold.
 */
export async function checkHold(history: readonly LoggedRollback[], fleet: FleetHistory): Promise<HoldCheck | null> {
  const { state, commits } = fleet;
  const [last, ...before] = history;
  if (last === undefined || last.endedBy !== null || state.roles.get(ownerOf(last.unit))?.nodeDigests) return null;

  const { unit, span, request } = last;
  const nodes = nodesWith(unit, state);
  // A role that has lost its last node may get another one.
  if (nodes.length === 0 && state.roles.has(ownerOf(unit))) {
    const heirs = findHeirs(unit, [], fleet);
    return { number: request.number, isCorrected: false, remains: ["the nodes that have the role"], heirs };
  }

  const today = await compareWith(state, TODAY, [last, ...before], commits);
  const compared = today?.compared ?? null;
  const heirs = findHeirs(unit, compared ?? [], fleet);
  const remains = [...(today?.remains ?? request.changed)];

  const unseen = compared === null || nodes.length === 0 ? [] : withoutTrace(request.changed, compared);
  if (unseen.length > 0) {
    // Today's nodes cannot show whether these are corrected, so the nodes of the request have to.
    const roster = { peers: span.main };
    const main = await commits.load(TODAY.peers, unit, roster);
    const then = main && (await compareWith(main, roster, [last, ...before], commits));

    // The request may have rolled back what does not count as a release, such as a peer's variable.
    const isVisible = then?.compared.some(({ versions }) =>
      versions.releases.some(({ key }) => key !== versions.earlier.key),
    );
    remains.push(...unseen.filter((id) => !remains.includes(id) && (!isVisible || then?.remains.includes(id))));
  }

  const isCorrected = compared !== null && remains.length === 0 && heirs.length === 0;
  const editedSince = remains.filter((id) => compared?.some((one) => isEditedSince(id, one)));
  return { number: request.number, isCorrected, remains, editedSince, heirs, isUncompared: compared === null };
}

/** Returns whether main declares a resource as none of the compared versions does. */
function isEditedSince(id: string, { main, versions }: Compared): boolean {
  const now = main.resources.get(id);
  const isLikeMain = ({ resources }: Rendering): boolean =>
    resources.get(id)?.text === now?.text && resources.get(id)?.binary === now?.binary;
  return ![versions.earlier, ...versions.releases].some(isLikeMain);
}

function nodesWith(unit: string, state: DesiredState): readonly Node[] {
  return state.nodes.filter(({ name }) => assignmentIn(state, unit, name) !== undefined);
}

/** Renders the rolled-back commits with one roster, and returns what `main` still has of them, or null if it cannot tell. */
async function compareWith(
  main: DesiredState,
  roster: LoadOptions,
  [{ unit, span }, ...before]: readonly [LoggedRollback, ...LoggedRollback[]],
  commits: EarlierCommits,
): Promise<{ readonly compared: readonly Compared[]; readonly remains: readonly string[] } | null> {
  const loadAll = (all: readonly string[]) => Promise.all(all.map((commit) => commits.load(commit, unit, roster)));
  const [earlier = null, ...releases] = await loadAll([span.target, ...span.releases]);
  const compared = compareNodes(unit, nodesWith(unit, main), { main, earlier, releases });
  if (compared === null) return null;
  if (remainsOn(compared, undefined).length === 0) return { compared, remains: [] };

  // What main had at the request was merged before anybody knew of the fault, and is no answer to it.
  const older = [span.main, ...before.map((rollback) => rollback.span.releases)].flat();
  const rejected = await loadAll([...new Set(older)].slice(0, MAX_RELEASES));
  const rejectedOn = (node: Node) => rejected.flatMap((state) => (state && renderingOf(state, unit, node)) ?? []);
  return { compared, remains: remainsOn(compared, rejectedOn) };
}

/** Returns the resources in which the releases do not differ from the earlier version on any of these nodes. */
function withoutTrace(ids: readonly string[], compared: readonly Compared[]): readonly string[] {
  const distinct = new Map(
    compared.map(({ versions }) => [[versions.earlier, ...versions.releases].map(({ key }) => key).join(), versions]),
  );
  const seen = new Set([RULES, ...[...distinct.values()].flatMap(changedBy)]);
  return ids.filter((id) => !seen.has(id));
}

interface States {
  readonly main: DesiredState;
  readonly earlier: DesiredState | null;
  readonly releases: readonly (DesiredState | null)[];
}

/** Returns null if main cannot be rendered for a node, or the earlier commits for any. */
function compareNodes(unit: string, nodes: readonly Node[], states: States): readonly Compared[] | null {
  const compared: Compared[] = [];
  for (const node of nodes) {
    const on = (state: DesiredState | null): Rendering | undefined =>
      state ? renderingOf(state, unit, node) : undefined;
    const main = on(states.main);
    const earlier = on(states.earlier);
    if (main === undefined || states.releases.includes(null)) return null;

    const releases = states.releases.flatMap((state) => on(state) ?? []);
    if (earlier !== undefined)
      compared.push({ node, main, versions: { earlier, releases, stays: staysTest(earlier, releases) } });
  }
  return compared.length === 0 && nodes.length > 0 ? null : compared;
}

/** A rollback leaves some additions, and restores no revoked access. What did not go back keeps no hold. */
function staysTest(earlier: Rendering, releases: readonly Rendering[]): (id: string) => boolean {
  return (id) => {
    const before = earlier.resources.get(id)?.resource;
    if (before === undefined) {
      const added = releases.flatMap(({ resources }) => resources.get(id)?.resource ?? []);
      return added.length > 0 && !added.some(isRemovedByRollback);
    }

    const newest = releases.at(-1) ?? earlier;
    const index = cached(indexes, newest, () =>
      indexResources([...newest.resources.values()].map((resource) => resource.resource)),
    );
    return restoresAccess(before, index);
  };
}

const indexes = new WeakMap<Rendering, ReturnType<typeof indexResources>>();

/** Without `rejectedOn`, only the earlier content counts as a correction. */
function remainsOn(
  compared: readonly Compared[],
  rejectedOn: ((node: Node) => readonly Rendering[]) | undefined,
): readonly string[] {
  const found = new Map<string, readonly string[]>();
  for (const { node, main, versions } of compared) {
    const rejected = rejectedOn?.(node);
    const key = [main, versions.earlier, ...versions.releases, ...(rejected ?? [])]
      .map((rendering) => rendering.key)
      .join();
    cached(found, key, () => findRemains(main, { ...versions, ...(rejected && { rejected }) }));
  }

  const remains = [...new Set([...found.values()].flat())];
  const isRelease = ({ main, versions: { earlier, releases } }: Compared): boolean =>
    main.key !== earlier.key && releases.some(({ key }) => key === main.key);
  const hasOnlyChecks = compared.some(isRelease) && compared.every(({ versions }) => changedBy(versions).length === 0);
  return remains.length === 0 && hasOnlyChecks ? ["its health checks"] : remains;
}

/**
 * Returns the other roles that may bring a node what was rolled back. They newly declare one of its resources, or anything
 * new on a node that loses the role.
 */
function findHeirs(unit: string, compared: readonly Compared[], { state, observedState }: FleetHistory): string[] {
  const byNode = new Map(compared.map((comparison) => [comparison.node, comparison]));
  const heirs = state.nodes.flatMap((node) => {
    const markers = observedState.states.get(node.name)?.markers ?? [];
    const own = byNode.get(node);
    const isLeaving =
      assignmentIn(state, unit, node.name) === undefined &&
      markers.some((marker) => marker.unit === unit && marker.result !== "released");
    const assets = new Set(own ? movedAssets(own) : []);
    if (!isLeaving && assets.size === 0) return [];

    return assignmentsOf(node, state).flatMap(({ unit: other, resources }) => {
      const verified = new Set(markers.find((marker) => marker.unit === other)?.proved?.resources.map(({ id }) => id));
      const added = resources.filter(({ spec }) => !verified.has(spec.id));
      const takesOver = added.some((resource) => isLeaving || assetsOf(resource).some((asset) => assets.has(asset)));
      return other !== unit && parseUnit(other)?.kind === "role" && takesOver ? other : [];
    });
  });
  return [...new Set(heirs)];
}

function movedAssets({ main, versions }: Compared): readonly string[] {
  const gone = versions.releases.flatMap(({ resources }) => [...resources].filter(([id]) => !main.resources.has(id)));
  if (gone.length === 0) return [];

  const changed = new Set(changedBy(versions));
  return gone.filter(([id]) => changed.has(id)).flatMap(([, { resource }]) => assetsOf(resource));
}
