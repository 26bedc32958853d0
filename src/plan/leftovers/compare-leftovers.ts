import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { isWithin } from "../../kit/paths.ts";
import type { DriftAction } from "../../model/node/drift-item.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import { parseUnit, unitOfOwner } from "../../model/unit.ts";
import { assetsOf, normalizeAsset } from "../../resources/assets.ts";
import { isStoppedStack } from "../../resources/compose/find-stack.ts";
import { declaredStackNames } from "../../resources/compose/undeclared-stack.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../../resources/contract.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { resourceType } from "../../resources/index.ts";
import { activeSocketsOf } from "../../resources/systemd-unit/active-triggers.ts";
import { asSystemdUnit } from "../../resources/systemd-unit/unit-spec.ts";
import { parseRecordedStacks, STACK_DIRECTORIES } from "../../shell/compose/recorded-stacks.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import type { DriftEntry } from "../drift/drift.ts";
import { driftItem } from "../drift/drift-item.ts";
import { lazyResourceNeeds, refuseRemovalIfInUse } from "../drift/resource-needs.ts";
import { isInertResource } from "./cautions.ts";
import type { NarrowedAccount, OwnedClassification } from "./classify-entries.ts";
import { isDeclaredUnderOtherName, type OwnedEntry } from "./classify-entries.ts";
import type { LeftoverRole, LeftoverVerdict } from "./judge-leftover.ts";
import { findWithdrawal, judgeLeftover, withdrawableAccess } from "./judge-leftover.ts";
import type { Question } from "./questions.ts";
import { AWAITS_ANSWER, LEFTOVER, questionIn } from "./questions.ts";
import { findReleaseTriggers } from "./release-triggers.ts";

/** The context for deciding what happens to a node's released resources. */
export interface ReleasedResourceContext {
  readonly node: Node;
  /** All roles of the node. */
  readonly roles: readonly ApplicableUnit[];
  /** All declared units, also those that the node no longer has. */
  readonly manifests: ReadonlyMap<string, ApplicableUnit>;
  readonly deletedRole?: DesiredState["deletedRole"];
  /** The names of the selected roles, or null for all. */
  readonly only: ReadonlySet<string> | null;
}

/** The context with what remains on the node, which is gathered once for all released resources. */
interface Scope extends ReleasedResourceContext, Required<Pick<CompareContext, "everyResource" | "needs">> {
  readonly facts: NodeFacts;
  readonly at: Date;
}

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

/** Compares what a node's roles no longer declare. Withdrawals come first, and then removals in reverse apply order. */
export function compareLeftovers(
  { released, narrowed }: OwnedClassification,
  context: ReleasedResourceContext,
  facts: NodeFacts,
  at: Date,
): ReleasedResourceComparison {
  if (released.length + narrowed.length === 0) return { entries: [], settled: [] };

  const everyResource = context.roles.flatMap(({ resources }) => resources);
  const scope: Scope = { ...context, facts, at, everyResource, needs: lazyResourceNeeds(everyResource, facts) };
  const isSelected = ({ owned }: Pick<OwnedEntry, "owned">): boolean => scope.only?.has(owned.role) ?? true;
  const verdicts = judgeAll(released, scope);

  const entries = narrowed.filter(isSelected).flatMap((account) => narrowingEntry(account, scope) ?? []);
  const settled: OwnedResource[] = [];
  /** The assets being removed, tracked per role because another role may keep its resources or be released later. */
  const changingOf = new Map<string, Set<string>>();
  /** What is being removed, or was removed by a run that ended before it could tell the services. */
  const removals = new Map<DeclaredResource, OwnedResource>();

  for (const [entry, verdict] of [...verdicts].filter(([entry]) => isSelected(entry)).toReversed()) {
    const { owned, gone } = entry;
    const changing = cached(changingOf, owned.role, () => new Set<string>());
    const finding = findingOf(entry, verdict, scope, changing);

    const isSettled = finding === null || verdict.fate === "keep";
    const isRemoved = verdict.fate === "remove" && finding?.verb !== "noop";
    if (isSettled && !entry.isUnlisted) settled.push(owned);
    if (gone !== null && isRemoved) removals.set(gone, owned);
    if (finding === null) continue;

    entries.push(entryOf(entry, withLeftSource(finding, entry), verdict, scope));
    if (finding.verb !== "noop" && gone !== null) for (const asset of assetsOf(gone)) changing.add(asset);
  }

  const triggered = triggeredEntries(removals, scope);
  const withdrawals = entries.filter(({ release }) => release?.isWithdrawal);
  const others = entries.filter(({ release }) => !release?.isWithdrawal);
  return {
    entries: [...withdrawals, ...others, ...triggered],
    settled: settled.filter((owned) => !triggered.some(({ release }) => release?.owned === owned)),
  };
}

/** Judges the leftovers of all roles, because what one of them keeps may be shared with another. */
function judgeAll(released: readonly OwnedEntry[], scope: Scope): ReadonlyMap<OwnedEntry, LeftoverVerdict> {
  const { node, facts, everyResource } = scope;
  const verdicts = new Map(
    released.map((entry): [OwnedEntry, LeftoverVerdict] => {
      const isGone = entry.gone !== null && difference(entry.gone, scope, new Set()) === null;
      const verdict = judgeLeftover(entry, { node, facts, everyResource, role: roleInGit(entry.owned.role, scope) });
      // Nothing is asked about what no longer exists.
      return [entry, isGone && verdict.fate === "ask" ? { fate: "remove" } : verdict];
    }),
  );

  const isNeeded = findNeededByKept(verdicts, scope);
  const questioned = new Set(
    [...verdicts].filter(([, verdict]) => questionOf(verdict)).map(([{ owned }]) => owned.role),
  );
  for (const [entry, verdict] of verdicts) {
    // The removal of an account includes its access.
    const mayRemoveAccount =
      verdict.fate === "withdraw" && verdict.account === "remove" && !questioned.has(entry.owned.role);
    if (mayRemoveAccount && entry.gone !== null && isReady(entry.gone, scope)) verdicts.set(entry, { fate: "remove" });

    if (verdict.fate !== "remove" || entry.isPurged) continue;
    if (isNeeded(entry)) verdicts.set(entry, { fate: "keep" });
    else if (questioned.has(entry.owned.role)) verdicts.set(entry, { fate: "wait" });
  }
  return verdicts;
}

function questionOf(verdict: LeftoverVerdict): Question | undefined {
  return "question" in verdict ? verdict.question : undefined;
}

/** The node's own version comes first, because it only observes if it cannot be rendered there. */
function roleInGit(name: string, { roles, manifests, deletedRole }: Scope): LeftoverRole {
  const declared = roles.find((role) => role.name === name);
  if (declared !== undefined) return declared;

  const manifest = manifests.get(name);
  if (manifest !== undefined) return { mode: manifest.mode, onRelease: manifest.onRelease };
  if (parseUnit(unitOfOwner(name))?.kind === "agent") return { mode: "enforce", onRelease: "remove" };

  const last = deletedRole?.(name);
  return { mode: "enforce", onRelease: undefined, ...last, isDeleted: true, ...(last === null && { isUnknown: true }) };
}

/**
 * Returns a test for what a kept leftover needs: the same resource in another role, the unit file of a service, or the files of
 * a stack.
 */
function findNeededByKept(
  verdicts: ReadonlyMap<OwnedEntry, LeftoverVerdict>,
  scope: Scope,
): (entry: OwnedEntry) => boolean {
  const goneWith = (...fates: readonly LeftoverVerdict["fate"][]): readonly DeclaredResource[] =>
    [...verdicts].filter(([, { fate }]) => fates.includes(fate)).flatMap(([{ gone }]) => gone ?? []);

  const kept = goneWith("keep", "observe", "held");
  const unitFiles = kept.flatMap(
    ({ spec }) => scope.facts.units.get(declaredService(spec)?.key ?? "")?.fragmentPath ?? [],
  );
  const assets = new Set([...kept.flatMap(assetsOf), ...unitFiles.map((path) => normalizeAsset(`path:${path}`))]);
  const directories = remainingStackDirectories(goneWith("remove", "ask"), scope);

  return ({ owned, gone }) =>
    directories.some((directory) => isWithin(owned.removal?.path ?? "", directory)) ||
    (gone !== null && assetsOf(gone).some((asset) => assets.has(asset)));
}

/** A stack that is stopped, or that stays without a role, needs its files to start again. */
function remainingStackDirectories(leaving: readonly DeclaredResource[], { roles, facts }: Scope): readonly string[] {
  const managed = roles.map(({ mode, resources }) => ({
    mode,
    resources: resources.filter((resource) => !isStoppedStack(resource)),
  }));
  const names = declaredStackNames([{ mode: "enforce", resources: leaving }, ...managed]);
  return parseRecordedStacks(STACK_DIRECTORIES, facts)
    .filter(({ name }) => !names.includes(name))
    .map(({ directory }) => directory);
}

function findingOf(
  { owned, gone }: OwnedEntry,
  verdict: LeftoverVerdict,
  scope: Scope,
  changing: ReadonlySet<string>,
): ResourceFinding | null {
  if (gone === null) return staying(verdict.fate);

  const question = questionOf(verdict);
  const asked = question === undefined ? {} : { question, id: owned.id };
  const access = verdict.fate === "withdraw" ? withdrawableAccess(owned, roleInGit(owned.role, scope)) : undefined;
  const isAccount = access !== undefined;
  const found = isAccount ? findWithdrawal(gone, access, scope) : difference(gone, scope, changing);
  if (found === null) return null;

  if (verdict.fate !== "remove" && verdict.fate !== "withdraw") {
    const stays = staying(verdict.fate);
    // A later plan recreates the entry from the node's report.
    const isOpen = verdict.fate === "ask" || verdict.fate === "wait" || verdict.fate === "held";
    return { ...stays, params: { ...stays.params, ...asked, ...(isOpen && { removal: owned.removal }) } };
  }
  if (!isAccount && !REMOVALS.has(found.verb)) return staying("remove", found.reasons);

  const sockets = undeclaredSockets(gone, scope);
  const params = { ...found.params, on_release: "remove", ...asked, ...(sockets.length > 0 && { sockets }) };
  return { ...found, reasons: ["released", ...found.reasons], params };
}

const STAYING_REASONS: Readonly<Partial<Record<string, readonly string[]>>> = {
  observe: ["observed-only"],
  held: ["kept-by-rollback"],
  ask: [LEFTOVER],
  wait: [AWAITS_ANSWER],
};

/** Builds the warning for a released resource that stays, with the obstacles if it was meant to be removed. */
function staying(fate: LeftoverVerdict["fate"], obstacles = STAYING_REASONS[fate] ?? []): ResourceFinding {
  return { verb: "noop", severity: "warn", reasons: ["released", ...obstacles], params: { on_release: fate } };
}

/** A socket would start its service again. One that has an entry of its own is judged by itself. */
function undeclaredSockets({ spec }: DeclaredResource, { facts }: Scope): readonly string[] {
  const unit = asSystemdUnit(spec);
  const sockets = unit === undefined ? [] : activeSocketsOf(unit, facts);
  return sockets.filter((name) => !facts.owned.resources.some(({ removal }) => removal?.name === name));
}

function withLeftSource(finding: ResourceFinding, { leftSource }: OwnedEntry): ResourceFinding {
  if (leftSource === undefined) return finding;
  return { ...finding, reasons: [...finding.reasons, leftSource === "edited" ? EDITED_PART : FORMER_PART] };
}

function entryOf(
  { owned, gone }: OwnedEntry,
  finding: ResourceFinding,
  verdict: LeftoverVerdict,
  scope: Scope,
): DriftEntry {
  const resource = gone ?? { role: owned.role, spec: { type: owned.type, id: owned.id }, content: null };
  const isWithdrawal = verdict.fate === "withdraw";
  const isAccount = isWithdrawal && owned.access !== undefined;
  const isOwn = verdict.fate === "remove" && !verdict.isAnswered && !isInertResource(owned);

  return toDriftEntry(resource, finding, scope, {
    owned,
    ready: finding.verb !== "noop" && (isAccount || isReady(resource, scope)),
    isWithdrawal,
    safeguard: isOwn ? "only-own" : "copy",
    ...(isAccount && verdict.account !== "keep" && { staysListed: true }),
  });
}

/** Withdraws what an account that is still declared has lost. It has an id of its own, since the account may differ too. */
function narrowingEntry({ owned, gone, undeclared }: NarrowedAccount, scope: Scope): DriftEntry | null {
  const found = findWithdrawal(gone, undeclared, scope);
  if (found === null || roleInGit(owned.role, scope).mode === "observe") return null;

  const resource = { ...gone, spec: { ...gone.spec, id: `access of ${owned.id}` } };
  const finding = {
    ...found,
    reasons: ["released", ...found.reasons],
    params: { ...found.params, on_release: "remove" },
  };
  return toDriftEntry(resource, finding, scope, { owned, ready: true, isWithdrawal: true });
}

/** The node lists the cause of a restart or reload until that is done, so that a killed run loses neither. */
function triggeredEntries(removals: ReadonlyMap<DeclaredResource, OwnedResource>, scope: Scope): readonly DriftEntry[] {
  const triggers = findReleaseTriggers([...removals.keys()], scope.everyResource, scope.facts);
  return triggers.flatMap(({ resource, finding, cause }) => {
    const owned = removals.get(cause);
    return owned === undefined
      ? []
      : toDriftEntry(resource, finding, scope, { owned, ready: true, isWithdrawal: false });
  });
}

function toDriftEntry(
  resource: DeclaredResource,
  finding: ResourceFinding,
  { node, manifests, facts, at }: Scope,
  release: NonNullable<DriftEntry["release"]>,
): DriftEntry {
  const { owned } = release;
  const role = manifests.get(owned.role) ?? missingRole(owned.role);
  const observed = owned.removal === null ? null : resourceType(resource.spec.type).observe(resource, facts);
  const item = driftItem({ host: node.name, role: role.name, resource, finding, observed, at: at.toISOString() });
  const isAsking = questionIn(finding.params) !== undefined;
  return { role, resource, finding, item: isAsking ? { ...item, code: LEFTOVER } : item, release };
}

function difference(
  gone: DeclaredResource,
  { roles, everyResource, needs, facts }: Scope,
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
function isReady(gone: DeclaredResource, scope: Scope): boolean {
  const alone = difference(gone, scope, new Set());
  return alone !== null && REMOVALS.has(alone.verb);
}

/** Returns a placeholder for a role whose manifest was deleted. */
function missingRole(name: string): ApplicableUnit {
  return { name, requires: [], mode: "enforce", onRelease: undefined, resources: [] };
}
