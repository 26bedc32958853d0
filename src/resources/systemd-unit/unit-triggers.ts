import { cached } from "../../kit/cached.ts";
import type { UnitFact } from "../../model/node/node-facts.ts";
import type { CompareContext, DeclaredResource, RestartTrigger } from "../contract.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { resourcesAt } from "../paths/resources-by-path.ts";
import {
  declaredTriggerFor,
  findTriggerAssets,
  IDENTITY_REASONS,
  identityAsset,
  unreadAsset,
  withoutImpliedRestarts,
} from "../unit-notices.ts";
import { impliedTriggers, isStartedAs, listAccountsOf } from "./implied-triggers.ts";
import { ownUnitFiles } from "./own-unit-files.ts";
import { asSystemdUnit } from "./unit-spec.ts";

/** The keys of a systemd unit's declaration that decide when it is restarted. */
export interface TriggeredUnit {
  readonly name: string;
  readonly user?: string | undefined;
  readonly state?: "started" | "stopped" | undefined;
  readonly unit_file?: string | undefined;
  readonly restart_on: readonly string[];
  readonly reload_on: readonly string[];
}

/**
 * Returns the restart or reload that a change to `other` causes, or null. A program or a setting below its unit implies
 * none, because the unit's turn is over by then and the role would never converge. Validation reports that order.
 */
export function triggerOf(
  unit: TriggeredUnit,
  role: string,
  other: DeclaredResource,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
): RestartTrigger | null {
  const trigger = triggerInAnyOrder(unit, role, other, fact, siblings);
  if (trigger === null || other.role !== role || !isDeclaredAfter(other, unit, siblings)) return trigger;

  return triggerInAnyOrder(unit, role, withoutImpliedRestarts(other), fact, siblings);
}

const DECLARED_AFTER = new WeakMap<readonly DeclaredResource[], Map<string, ReadonlySet<string>>>();

function isDeclaredAfter(other: DeclaredResource, unit: TriggeredUnit, siblings: readonly DeclaredResource[]): boolean {
  const byUnit = cached(DECLARED_AFTER, siblings, () => new Map<string, ReadonlySet<string>>());
  const ids = cached(byUnit, `${unit.name} ${unit.user}`, () => {
    const place = siblings.findIndex(({ spec }) => {
      const declared = asSystemdUnit(spec);
      return declared?.name === unit.name && declared.user === unit.user;
    });
    return new Set(place === -1 ? [] : siblings.slice(place + 1).map(({ spec }) => spec.id));
  });
  return ids.has(other.spec.id);
}

/** Explicit triggers come first, then those that the unit's files imply. Only units declared as started are triggered. */
export function triggerInAnyOrder(
  unit: TriggeredUnit,
  role: string,
  other: DeclaredResource,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
): RestartTrigger | null {
  if (unit.state !== "started") return null;

  const named = { name: unit.name, user: unit.user ?? null };
  const sameRole = other.role === role;
  if (sameRole && unit.restart_on.includes(other.spec.id)) return { unit: named, how: "restart" };

  const noticed = declaredTriggerFor(unit.name, other.spec);
  if (noticed !== null) return { unit: named, how: noticed };
  if (sameRole && unit.reload_on.includes(other.spec.id)) return { unit: named, how: "reload" };
  if (isStartedAs(unit, other, fact, siblings)) return { unit: named, how: "restart", onlyFor: IDENTITY_REASONS };

  const path = declaredPath(other);
  if (path === null) return null;

  const isFirstStart = sameRole && isUnseen(unit, fact, siblings) && isDeclaredBefore(other, unit, siblings);
  const how = isFirstStart ? "restart" : impliedTriggers(unit, fact, siblings)(path, other);
  return how && { unit: named, how };
}

/** Returns the restart or reload that this run's changes cause for a unit, or null. A restart replaces any reload. */
export function restartCausedByThisRun(
  unit: TriggeredUnit,
  role: string,
  fact: UnitFact | undefined,
  context: CompareContext,
): { how: "restart" | "reload"; because: readonly string[] } | null {
  if (unit.state !== "started") return null;

  const due = context.siblings
    .filter((sibling) => context.changingIds.has(sibling.spec.id))
    .flatMap((sibling) => {
      const trigger = triggerOf(unit, role, sibling, fact, context.siblings);
      if (trigger === null || trigger.onlyFor !== undefined) return [];
      return [{ how: trigger.how, id: sibling.spec.id, path: declaredPath(sibling) }];
    });
  const known = new Set(due.map(({ path }) => path));
  const implied = impliedTriggers(unit, fact, context.siblings);
  const elsewhere = changingPaths(context).flatMap((path) => {
    const how = known.has(path)
      ? null
      : implied(path, resourcesAt(path, context)[0], context.changing.has(unreadAsset(path)));
    return how === null ? [] : { how, id: `file:${path}` };
  });

  const accounts = listChangingAccounts(unit, fact, context).map(({ spec }) => ({ how: "restart", id: spec.id }));

  // A resource of another role may have the id of a sibling, and may ask for more than that sibling does.
  const all = [...due, ...findTriggerAssets(context.changing, unit.name), ...elsewhere, ...accounts];
  if (all.length === 0) return null;
  const how = all.some((cause) => cause.how === "restart") ? "restart" : "reload";
  return { how, because: [...new Set(all.map(({ id }) => id))] };
}

/** Returns the declarations, in any role, of a unit's accounts that get another identity. */
function listChangingAccounts(
  unit: TriggeredUnit,
  fact: UnitFact | undefined,
  context: CompareContext,
): readonly DeclaredResource[] {
  const { changing, siblings, everyResource = siblings } = context;
  const isChanging = (account: string): boolean => changing.has(identityAsset(account));
  if (!listAccountsOf(unit, fact, siblings).some(isChanging)) return [];
  return everyResource.filter((other) => isStartedAs(unit, other, fact, siblings));
}

/**
 * Returns whether a unit will come from a package that is not installed yet. Its config files are unknown and the
 * package may start it early, so every earlier file triggers a restart this once.
 */
function isUnseen(unit: TriggeredUnit, fact: UnitFact | undefined, siblings: readonly DeclaredResource[]): boolean {
  if (fact === undefined || !fact.reachable || fact.loadState !== "not-found") return false;
  return ownUnitFiles(unit, fact, siblings).length === 0;
}

const DECLARED_BEFORE = new WeakMap<readonly DeclaredResource[], Map<string, ReadonlySet<string>>>();

/** Returns whether a file is declared above a unit, in a role that also declares a package above that unit. */
function isDeclaredBefore(
  other: DeclaredResource,
  unit: TriggeredUnit,
  siblings: readonly DeclaredResource[],
): boolean {
  const byUnit = cached(DECLARED_BEFORE, siblings, () => new Map<string, ReadonlySet<string>>());
  const ids = cached(byUnit, unit.name, () => {
    const specs = siblings.map(({ spec }) => spec);
    const place = specs.findIndex((spec) => asSystemdUnit(spec)?.name === unit.name);
    const above = specs.slice(0, Math.max(place, 0));
    return new Set(above.some(({ type }) => type === "package") ? above.map(({ id }) => id) : []);
  });
  return other.content !== null && ids.has(other.spec.id);
}

export function changingPaths(context: CompareContext): readonly string[] {
  return [...context.changing].flatMap((asset) => (asset.startsWith("path:") ? [asset.slice("path:".length)] : []));
}
