import { RULES } from "../../model/observed/rollback-events.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import type { ResourceText } from "../../units/node-digest.ts";
import { hasOnlyOtherValues } from "./places.ts";
import type { RenderedResource, Rendering } from "./rendering.ts";

/** The versions of a role on one node against which a later one is judged. */
export interface ReleaseVersions {
  readonly earlier: Rendering;
  readonly releases: readonly Rendering[];
  /** Further versions whose values are no correction. Without the list, only the earlier content counts. */
  readonly rejected?: readonly Rendering[];
  /** Selects the resources that are not judged. */
  readonly stays?: (id: string) => boolean;
}

/** Returns the ids of the resources that the releases have changed, and `RULES` if they changed more. */
export function changedBy({ earlier, releases, stays = () => false }: ReleaseVersions): readonly string[] {
  const all = new Map([earlier, ...releases].flatMap(({ resources }) => [...resources]));
  // A health check has no id of its own, and changes nothing on a node.
  const judged = [...all].filter(([id, { resource }]) => !isHealthCheck(resource.spec) && !stays(id)).map(([id]) => id);
  return [...judged, RULES].filter((id) =>
    releases.some((rendering) => !isSame(textOf(id, earlier), textOf(id, rendering))),
  );
}

/** Returns the ids of the resources in which a later version may still have a part of the releases. */
export function findRemains(later: Rendering, versions: ReleaseVersions): readonly string[] {
  const { earlier, releases, rejected } = versions;
  if (later.key === earlier.key) return [];

  const textsOf = (id: string, all: readonly Rendering[]): readonly ResourceText[] =>
    all.flatMap((rendering) => textOf(id, rendering) ?? []);
  const remains = changedBy(versions).flatMap((id) => {
    const before = textOf(id, earlier);
    const now = textOf(id, later);
    if (before === undefined) return findAddition(id, later, versions);
    if (isSame(before, now)) return [];
    if (now === undefined || rejected === undefined) return id;
    const texts = { earlier: before, releases: textsOf(id, releases), rejected: textsOf(id, rejected) };
    return hasOnlyOtherValues(now, texts) ? [] : id;
  });

  const hasOrder = releases.some((rendering) => isReordered(earlier, rendering)) && isReordered(earlier, later);
  return [...new Set([...remains, ...(hasOrder ? [ORDER] : [])])];
}

const ORDER = "the order of its resources";

/** Returns whether a later version has undone all that a release changed, whatever else it has changed. */
export function isRevert(later: Rendering, earlier: Rendering, release: Rendering): boolean {
  const versions = { earlier, releases: [release] };
  return later.key !== release.key && findRemains(later, versions).length === 0;
}

/** Returns whether a later version is the earlier one again, apart from removals such as those that `revert` declares. */
export function isPlainRevert(later: Rendering, earlier: Rendering, release: Rendering): boolean {
  const added = [...later.resources].filter(([id]) => !earlier.resources.has(id));
  return (
    isRevert(later, earlier, release) &&
    added.every(([, { resource }]) => isRemoval(resource)) &&
    [...earlier.resources.keys(), RULES].every((id) => isSame(textOf(id, earlier), textOf(id, later)))
  );
}

/** Returns whether a later version has a line that a release added, or a resource exactly as the release left it. */
export function containsRelease(later: Rendering, earlier: Rendering, release: Rendering): boolean {
  return changedBy({ earlier, releases: [release] }).some((id) => {
    const before = textOf(id, earlier);
    const own = textOf(id, release);
    const now = textOf(id, later);
    const old = linesOf(before);
    const present = linesOf(now);
    return isSame(own, now) || [...linesOf(own)].some((line) => !old.has(line) && present.has(line));
  });
}

/** Returns whether a later version has undone the lines that a release edited, even if it also differs in others. */
export function revertsLines(later: Rendering, earlier: Rendering, release: Rendering): boolean {
  const ids = changedBy({ earlier, releases: [release] });
  const isBack = (id: string): boolean => {
    const before = textOf(id, earlier);
    const own = textOf(id, release);
    const now = textOf(id, later);
    const kept = linesOf(own);
    const present = linesOf(now);
    return before?.binary === now?.binary && [...linesOf(before)].every((line) => kept.has(line) || present.has(line));
  };
  return ids.length > 0 && ids.every(isBack) && !containsRelease(later, earlier, release);
}

function linesOf(text: ResourceText | undefined): ReadonlySet<string> {
  return new Set(text?.text.split("\n"));
}

/** An addition may have been renamed and edited, so every new resource of its type may be what is left of it. */
function findAddition(id: string, later: Rendering, { earlier, releases, stays }: ReleaseVersions): readonly string[] {
  const added = releases.flatMap(({ resources }) => resources.get(id) ?? []);
  const mayBeAddition = (candidate: RenderedResource): boolean => {
    if (isRemoval(candidate.resource)) return added.some((addition) => isSame(addition, candidate));
    return added.some(({ resource }) => resource.spec.type === candidate.resource.spec.type);
  };

  return [...later.resources]
    .filter(([other, resource]) => !earlier.resources.has(other) && mayBeAddition(resource) && !stays?.(other))
    .map(([other]) => other);
}

/** Returns whether a resource has a state with which `revert` undoes an addition. */
function isRemoval({ spec }: DeclaredResource): boolean {
  const state = resourceType(spec.type).state?.(spec);
  return state === "absent" || state === "stopped";
}

function isReordered(earlier: Rendering, later: Rendering): boolean {
  const shared = (one: Rendering, other: Rendering): string =>
    [...one.resources.keys()].filter((id) => other.resources.has(id)).join("\n");
  return shared(earlier, later) !== shared(later, earlier);
}

function textOf(id: string, { resources, rules }: Rendering): ResourceText | undefined {
  return id === RULES ? { text: rules, binary: "" } : resources.get(id);
}

function isSame(one: ResourceText | undefined, other: ResourceText | undefined): boolean {
  return one?.text === other?.text && one?.binary === other?.binary;
}
