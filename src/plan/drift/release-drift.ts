import { isWithin } from "../../kit/paths.ts";
import type { DriftAction } from "../../model/node/drift-item.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { OnRelease, OwnedResource } from "../../model/node/owned-resource.ts";
import { assetsOf } from "../../resources/assets.ts";
import { isStoppedStack } from "../../resources/compose/find-stack.ts";
import { declaredStackNames } from "../../resources/compose/undeclared-stack.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { parseRecordedStacks, STACK_DIRECTORIES } from "../../shell/compose/recorded-stacks.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import type { DriftEntry } from "./drift.ts";
import { driftItem } from "./drift-item.ts";
import { findReleaseTriggers } from "./release-triggers.ts";
import { isDeclaredUnderOtherName, type OwnedEntry } from "./released.ts";
import { lazyResourceNeeds, refuseRemovalIfInUse } from "./resource-needs.ts";

/** The context for deciding what happens to a node's released resources. */
export interface ReleasedResourceContext {
  readonly host: string;
  /** All roles of the node. */
  readonly roles: readonly ApplicableUnit[];
  /** All role manifests, used to find roles in observe mode, whose released resources must not be removed. */
  readonly manifests: ReadonlyMap<string, ApplicableUnit>;
  /** The names of the selected roles, or null for all. */
  readonly only: ReadonlySet<string> | null;
}

/** The context with what remains on the node, which is gathered once for all released resources. */
type Scope = ReleasedResourceContext & Required<Pick<CompareContext, "everyResource" | "needs">>;

export interface ReleasedResourceComparison {
  /** The drift entries of released resources, in removal order, which is the reverse of apply order. */
  readonly entries: readonly DriftEntry[];
  /**
   * The entries that the next apply drops from the node's managed list, because the resource is kept or already gone.
   */
  readonly settled: readonly OwnedResource[];
}

export const FORMER_PART = "left-source";
export const EDITED_PART = "edited-on-node";

const REMOVALS = new Set<DriftAction>(["remove", "stop", "disable"]);

/**
 * Decides what happens to resources that are no longer declared. They are kept unless their role has `on_release:
 * remove`. A kept resource is a warning until the next apply stops tracking it. One that cannot be removed yet stays a
 * warning.
 */
export function compareReleasedResources(
  released: readonly OwnedEntry[],
  context: ReleasedResourceContext,
  facts: NodeFacts,
  at: Date,
): ReleasedResourceComparison {
  if (released.length === 0) return { entries: [], settled: [] };

  const everyResource = context.roles.flatMap(({ resources }) => resources);
  const scope: Scope = { ...context, everyResource, needs: lazyResourceNeeds(everyResource, facts) };
  const entries: DriftEntry[] = [];
  const settled: OwnedResource[] = [];
  /** The assets being removed, tracked per role because another role may keep its resources or be released later. */
  const changingOf = new Map<string, Set<string>>();

  /** What is being removed, or was removed by a run that ended before it could tell the services. */
  const removals = new Map<DeclaredResource, OwnedResource>();
  const kept = keptAssets(released, scope, facts);
  const inScope = released.filter(({ owned }) => scope.only === null || scope.only.has(owned.role));
  for (const entry of inScope.toReversed()) {
    const { owned, gone } = entry;
    const fated = fateOf(entry, scope, kept);
    const changing = changingOf.get(owned.role) ?? new Set<string>();
    changingOf.set(owned.role, changing);

    const finding = gone === null ? left([], fated) : judge(gone, fated, scope, facts, changing);
    if (isSettled(finding, gone, fated) && !entry.isUnlisted) settled.push(owned);
    if (gone !== null && fated === "remove" && finding?.verb !== "noop") removals.set(gone, owned);
    if (finding === null) continue;

    entries.push(entryOf(entry, withLeftSource(finding, entry), scope, facts, at));
    if (finding.verb !== "noop" && gone !== null) for (const asset of assetsOf(gone)) changing.add(asset);
  }

  const triggered = triggeredEntries(removals, scope, facts, at);
  return {
    entries: [...entries, ...triggered],
    settled: settled.filter((owned) => !triggered.some(({ release }) => release?.owned === owned)),
  };
}

/** The node lists the cause of a restart or reload until that is done, so that a killed run loses neither. */
function triggeredEntries(
  removals: ReadonlyMap<DeclaredResource, OwnedResource>,
  { host, manifests, everyResource }: Scope,
  facts: NodeFacts,
  at: Date,
): readonly DriftEntry[] {
  return findReleaseTriggers([...removals.keys()], everyResource, facts).flatMap(({ resource, finding, cause }) => {
    const owned = removals.get(cause);
    if (owned === undefined) return [];
    const role = manifests.get(owned.role) ?? missingRole(owned.role);
    const observed = resourceType(resource.spec.type).observe(resource, facts);
    const item = driftItem({ host, role: role.name, resource, finding, observed, at: at.toISOString() });
    return { role, resource, finding, item, release: { owned, ready: true, isFinal: true } };
  });
}

/**
 * Returns whether to stop tracking a released resource. An account that can still log in stays tracked and reported.
 */
function isSettled(finding: ResourceFinding | null, gone: DeclaredResource | null, fated: Fate): boolean {
  if (finding === null) return true;
  return fated !== "observe" && (fated === "keep" || gone === null) && finding.params.login === undefined;
}

const LOGIN_STAYS = "no longer declared, but it can still log in; declare it with state: absent to remove it";

function judge(
  gone: DeclaredResource,
  fated: Fate,
  scope: Scope,
  facts: NodeFacts,
  changing: ReadonlySet<string>,
): ResourceFinding | null {
  const found = difference(gone, scope, facts, changing);
  if (found === null) return null;
  if (fated === "remove" && REMOVALS.has(found.verb)) return removed(found);
  const kept = left(found.reasons, fated);
  const login = resourceType(gone.spec.type).access?.admitsLogin(gone.spec, facts) ? LOGIN_STAYS : found.params.login;
  return login === undefined ? kept : { ...kept, params: { ...kept.params, login } };
}

function withLeftSource(finding: ResourceFinding, { leftSource }: OwnedEntry): ResourceFinding {
  if (leftSource === undefined) return finding;
  return { ...finding, reasons: [...finding.reasons, leftSource === "edited" ? EDITED_PART : FORMER_PART] };
}

function entryOf(
  { owned, gone, isPurged }: OwnedEntry,
  finding: ResourceFinding,
  scope: Scope,
  facts: NodeFacts,
  at: Date,
): DriftEntry {
  const resource = gone ?? { role: owned.role, spec: { type: owned.type, id: owned.id }, content: null };
  const role = scope.manifests.get(owned.role) ?? missingRole(owned.role);
  const observed = gone === null ? null : resourceType(owned.type).observe(gone, facts);
  const ready = finding.verb !== "noop" && gone !== null && isReady(gone, scope, facts);
  const item = driftItem({ host: scope.host, role: role.name, resource, finding, observed, at: at.toISOString() });
  // A file that leaves a purged tree is rolled back with the rest of the change, like any other purged entry.
  const isPartOfChange =
    isReworded(resource, scope) || (isPurged === true && scope.roles.some(({ name }) => name === owned.role));
  return { role, resource, finding, item, release: { owned, ready, isFinal: !isPartOfChange } };
}

/**
 * Returns whether a released line belongs to a file that its role still edits. That is an ordinary change rather than a
 * removal.
 */
function isReworded(gone: DeclaredResource, { roles }: Scope): boolean {
  const editsFile = (resource: DeclaredResource): boolean =>
    resourceType(resource.spec.type).edits !== undefined && declaredPath(resource) === declaredPath(gone);
  return editsFile(gone) && roles.some(({ name, resources }) => name === gone.role && resources.some(editsFile));
}

/**
 * Returns the assets of released resources that are kept, since two roles may share a resource that only one removes.
 */
function keptAssets(released: readonly OwnedEntry[], scope: Scope, facts: NodeFacts): ReadonlySet<string> {
  const directories = remainingStackDirectories(released, scope, facts);
  const isInStack = ({ removal }: OwnedResource): boolean =>
    directories.some((directory) => isWithin(removal?.path ?? "", directory));
  const kept = released.filter(({ owned }) => fate(owned, scope) !== "remove" || isInStack(owned));
  return new Set(kept.flatMap(({ gone }) => (gone === null ? [] : assetsOf(gone))));
}

/** A stack that is stopped, or that stays without a role, needs its files to start again. */
function remainingStackDirectories(released: readonly OwnedEntry[], scope: Scope, facts: NodeFacts): readonly string[] {
  const removed = released.filter(({ owned }) => fate(owned, scope) === "remove").flatMap(({ gone }) => gone ?? []);
  const managed = scope.roles.map(({ mode, resources }) => ({
    mode,
    resources: resources.filter((resource) => !isStoppedStack(resource)),
  }));
  const names = declaredStackNames([{ mode: "enforce", resources: removed }, ...managed]);
  return parseRecordedStacks(STACK_DIRECTORIES, facts)
    .filter(({ name }) => !names.includes(name))
    .map(({ directory }) => directory);
}

function fateOf(entry: OwnedEntry, scope: Scope, kept: ReadonlySet<string>): Fate {
  const own = fate(entry.owned, scope);
  if (entry.isPurged && own !== "observe") return "remove";
  if (entry.leftSource === "edited" && own !== "observe") return "keep";
  return isKeptElsewhere(entry, scope, kept) ? "keep" : own;
}

function isKeptElsewhere({ owned, gone }: OwnedEntry, scope: Scope, kept: ReadonlySet<string>): boolean {
  return gone !== null && fate(owned, scope) === "remove" && assetsOf(gone).some((asset) => kept.has(asset));
}

/**
 * What happens to a released resource. `observe` means that its role only reports, so it is neither removed nor
 * untracked.
 */
type Fate = OnRelease | "observe";

function fate({ role, on_release }: OwnedResource, { manifests }: Scope): Fate {
  return manifests.get(role)?.mode === "observe" ? "observe" : on_release;
}

function difference(
  gone: DeclaredResource,
  { roles, everyResource, needs }: Scope,
  facts: NodeFacts,
  changing: ReadonlySet<string>,
): ResourceFinding | null {
  if (isDeclaredUnderOtherName(gone, roles, facts)) return null;

  const context: CompareContext = {
    changing,
    changingIds: new Set(),
    earlierDrift: false,
    isDeclared: () => false,
    everyResource,
    needs,
    siblings: [],
  };
  return refuseRemovalIfInUse(resourceType(gone.spec.type).compare(gone, facts, context), gone, facts, { needs });
}

/**
 * Returns whether a resource can be removed right now. A directory is rechecked after it is emptied, since it may hold
 * unmanaged files.
 */
function isReady(gone: DeclaredResource, scope: Scope, facts: NodeFacts): boolean {
  const alone = difference(gone, scope, facts, new Set());
  return alone !== null && REMOVALS.has(alone.verb);
}

function removed(found: ResourceFinding): ResourceFinding {
  return { ...found, reasons: ["released", ...found.reasons], params: { ...found.params, on_release: "remove" } };
}

/** Builds the warning for a released resource that stays. Obstacles are listed only if it was meant to be removed. */
function left(obstacles: readonly string[], fated: Fate): ResourceFinding {
  const reasons = fated === "remove" ? obstacles : fated === "observe" ? ["observed-only"] : [];
  return { verb: "noop", severity: "warn", reasons: ["released", ...reasons], params: { on_release: fated } };
}

/** Returns a placeholder for a role whose manifest was deleted. */
function missingRole(name: string): ApplicableUnit {
  return { name, requires: [], mode: "enforce", onRelease: "keep", resources: [] };
}
