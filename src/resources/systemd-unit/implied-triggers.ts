import { baseName, isWithin } from "../../kit/paths.ts";
import type { UnitFact } from "../../model/node/node-facts.ts";
import { isConfigurationOf } from "../../model/node/resource-name.ts";
import type { DeclaredResource, RestartTrigger } from "../contract.ts";
import { listDeclaredMounts, mountPointOf } from "../declared-mounts.ts";
import { resourceType } from "../known-types.ts";
import { canonicalPath } from "../paths/canonical-path.ts";
import { declaredLinkTarget } from "../paths/declared-path.ts";
import { impliesRestart } from "../unit-notices.ts";
import { matchesGlob, unescapeUnitName } from "../unit-settings.ts";
import { asUser } from "../user/user-spec.ts";
import { isOwnUnitFile, type NamedUnit } from "./own-unit-files.ts";
import { hasStatedReaction, isNamedByCommand } from "./stated-uses.ts";
import { startsOf } from "./unit-starts.ts";

/**
 * Says what a change of a path asks of a unit. A path that is no longer declared has no `resource`, so `isUnread` says
 * whether that implied no restart.
 */
type ImpliedTrigger = (
  path: string,
  resource: DeclaredResource | undefined,
  isUnread?: boolean,
) => RestartTrigger["how"] | null;

/**
 * A unit restarts for the files that it is started from: its unit files, its environment files, and what its commands
 * name. It also reacts to the other files of its directories, unless the role states another use for them.
 */
export function impliedTriggers(
  unit: NamedUnit,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
): ImpliedTrigger {
  const { members, environment, paths } = startsOf(unit, siblings);
  const patterns = [...environment, ...(fact?.environmentFiles ?? [])];

  return (path, resource, isUnread = false) => {
    const isUnitFile = isOwnUnitFile(path, unit, fact) || members.some((one) => isOwnUnitFile(path, one, undefined));
    if (isUnitFile || patterns.some((pattern) => matchesGlob(path, pattern))) return "restart";

    if (resource === undefined ? isUnread : !impliesRestart(resource)) return null;
    if (isStartedFrom(canonicalPath(path), resource, paths)) return "restart";
    if (resource !== undefined && isLineOfMount(resource, unit.name)) return "reload";
    return triggerByDirectory(path, resource, unit, siblings);
  };
}

function triggerByDirectory(
  path: string,
  resource: DeclaredResource | undefined,
  unit: NamedUnit,
  siblings: readonly DeclaredResource[],
): RestartTrigger["how"] | null {
  const { mayReload, paths, directories } = startsOf(unit, siblings);
  const isSetting = isConfiguration(path, unit.name, paths);
  const isInOwnDirectory = isSetting || directories.some((directory) => isWithin(canonicalPath(path), directory));
  if (!isInOwnDirectory || hasOtherUse(path, resource, unit.name, siblings)) return null;

  // A reload reads settings again, but loads no code.
  return isSetting && mayReload ? "reload" : "restart";
}

/** A file that has the service's name is its own, even if a job reads it too. */
function hasOtherUse(
  path: string,
  resource: DeclaredResource | undefined,
  unit: string,
  siblings: readonly DeclaredResource[],
): boolean {
  if (resource !== undefined && hasStatedReaction(resource, siblings)) return true;
  const hasNameOfService = baseName(path).startsWith(unit.replace(/(@.*)?\.\w+$/, "."));
  return !hasNameOfService && isNamedByCommand(path, siblings);
}

/** Returns whether a resource declares the account as which a unit runs. */
export function isStartedAs(
  unit: NamedUnit,
  other: DeclaredResource,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
): boolean {
  const account = asUser(other.spec);
  if (account === undefined || account.state === "absent" || !impliesRestart(other)) return false;
  return listAccountsOf(unit, fact, siblings).includes(account.name);
}

/** A unit whose file is below /etc is no package's, even if another role declares that file. */
export function listAccountsOf(
  unit: NamedUnit,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
): readonly string[] {
  const { accounts, packageAccounts } = startsOf(unit, siblings);
  return fact?.fragmentPath.startsWith("/etc/") ? accounts : [...accounts, ...packageAccounts];
}

/** A reload mounts again with the new options. Not every file system can, so a change beside the line must not ask for it. */
function isLineOfMount(resource: DeclaredResource, unit: string): boolean {
  const mounts = unit.endsWith(".mount") ? listDeclaredMounts(resource) : [];
  return mounts.length === 1 && mounts[0]?.point === mountPointOf(unit);
}

function isStartedFrom(path: string, resource: DeclaredResource | undefined, paths: readonly string[]): boolean {
  const decidesTree = resource !== undefined && replacesTree(resource);
  return paths.some((named) => named === path || (decidesTree && isWithin(named, path)));
}

function isConfiguration(path: string, unit: string, paths: readonly string[]): boolean {
  const isInNamedDirectory = paths.some((named) => named.startsWith("/etc/") && isWithin(path, named));
  if (isInNamedDirectory) return true;

  // The instances of a template share its directory, so a file must have the instance in its name.
  const instance = /@(.+)\.service$/.exec(unit)?.[1] ?? "";
  const isOfInstance = path.includes(unescapeUnitName(instance)) || path.includes(instance);
  return unit.endsWith(".service") && isOfInstance && isConfigurationOf(unit, `file:${path}`);
}

/** A link, a checkout and an archive also decide what is below their path. */
function replacesTree({ spec }: DeclaredResource): boolean {
  return declaredLinkTarget(spec) !== undefined || resourceType(spec.type).file?.isFilled?.(spec) === true;
}
