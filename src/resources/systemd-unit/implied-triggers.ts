import { cached } from "../../kit/cached.ts";
import { baseName, directoryOf, isWithin, normalizePath } from "../../kit/paths.ts";
import type { UnitFact } from "../../model/node/node-facts.ts";
import { isConfigurationOf } from "../../model/node/resource-name.ts";
import type { DeclaredResource, RestartTrigger } from "../contract.ts";
import { asCron } from "../cron/cron-spec.ts";
import { listDeclaredMounts, mountPointOf } from "../declared-mounts.ts";
import { resourceType } from "../known-types.ts";
import { canonicalPath } from "../paths/canonical-path.ts";
import { declaredLinkTarget, declaredPath, wholeFileContent } from "../paths/declared-path.ts";
import { impliesRestart, namedServices } from "../unit-notices.ts";
import {
  environmentFiles,
  matchesGlob,
  readUnitSettings,
  startCommands,
  type UnitSettings,
  unescapeUnitName,
  workingDirectory,
} from "../unit-settings.ts";
import { asUser } from "../user/user-spec.ts";
import { watchedLists } from "../watched-resources.ts";
import { isOwnUnitFile, type NamedUnit, ownUnitFiles } from "./own-unit-files.ts";
import { listMembers } from "./unit-members.ts";
import { asSystemdUnit } from "./unit-spec.ts";

/**
 * Says what a change of a path asks of a unit. A path that is no longer declared has no `resource`, so `isUnread` says
 * whether that implied no restart.
 */
type ImpliedTrigger = (
  path: string,
  resource: DeclaredResource | undefined,
  isUnread?: boolean,
) => RestartTrigger["how"] | null;

/** Where systemd looks for a program that is named without a directory. */
const PROGRAM_DIRECTORIES = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin"];

/** Links that lead into each other would otherwise be followed for ever. */
const MAX_LINKS = 8;

/** Every changed resource asks each unit, so reading the unit's files for each question would take quadratic time. */
const STARTS = new WeakMap<readonly DeclaredResource[], Map<NamedUnit, Starts>>();

const JOB_FILES = new WeakMap<readonly DeclaredResource[], ReadonlySet<string>>();

/** A path may be part of a word, as in `--config=/etc/x` or in the script of `sh -c`. */
const AROUND_PATH = /[\s=,;:'"()<|&]+/;

interface Starts {
  readonly members: readonly NamedUnit[];
  readonly accounts: readonly string[];
  /** False only if the role declares the whole unit, and it has no way to reload. */
  readonly mayReload: boolean;
  readonly environment: readonly string[];
  /** The paths that its commands name, and those to which declared links lead from them. */
  readonly paths: readonly string[];
}

/**
 * A unit restarts for the files that it is started from: its unit files, its environment files, and what its commands
 * name. It reloads for its configuration under /etc. With `restarts: []`, a program or a setting waits for the next start.
 */
export function impliedTriggers(
  unit: NamedUnit,
  fact: UnitFact | undefined,
  siblings: readonly DeclaredResource[],
): ImpliedTrigger {
  const { members, mayReload, environment, paths } = startsOf(unit, siblings);
  const patterns = [...environment, ...(fact?.environmentFiles ?? [])];

  return (path, resource, isUnread = false) => {
    const isUnitFile = isOwnUnitFile(path, unit, fact) || members.some((one) => isOwnUnitFile(path, one, undefined));
    if (isUnitFile || patterns.some((pattern) => matchesGlob(path, pattern))) return "restart";

    if (resource === undefined ? isUnread : !impliesRestart(resource)) return null;
    if (isStartedFrom(canonicalPath(path), resource, paths)) return "restart";
    if (resource !== undefined && isLineOfMount(resource, unit.name)) return "reload";

    if (!isReadAsSetting(path, resource, unit, siblings)) return null;
    return mayReload ? "reload" : "restart";
  };
}

/** A name is only a guess, which yields to a file that names its service, or that another resource uses. */
function isReadAsSetting(
  path: string,
  resource: DeclaredResource | undefined,
  unit: NamedUnit,
  siblings: readonly DeclaredResource[],
): boolean {
  const namesService = resource !== undefined && namedServices(resource.spec) !== undefined;
  if (namesService || !isConfiguration(path, unit.name, startsOf(unit, siblings).paths)) return false;
  return !isUsedByOther(path, resource, siblings) && !isFileOfJob(path, unit.name, siblings);
}

/**
 * A process keeps the groups with which it was started. An account with keys is left out, because a new key must not
 * restart a service.
 */
export function isStartedAs(unit: NamedUnit, other: DeclaredResource, siblings: readonly DeclaredResource[]): boolean {
  const account = asUser(other.spec);
  if (account === undefined || account.authorized_keys !== undefined || !impliesRestart(other)) return false;
  return startsOf(unit, siblings).accounts.includes(account.name);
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

function startsOf(unit: NamedUnit, siblings: readonly DeclaredResource[]): Starts {
  const byUnit = cached(STARTS, siblings, () => new Map<NamedUnit, Starts>());
  return cached(byUnit, unit, () => readStarts(unit, siblings));
}

function readStarts(unit: NamedUnit, siblings: readonly DeclaredResource[]): Starts {
  const members = listMembers(unit, siblings);
  const files = [unit, ...members].map((one) => ({
    name: one.name,
    settings: ownUnitFiles(one, undefined, siblings).flatMap(({ content }) =>
      content ? [readUnitSettings(content)] : [],
    ),
  }));

  const environment = files.flatMap(({ name, settings }) => settings.flatMap((own) => environmentFiles(own, name)));
  const named = files.flatMap(({ name, settings }) => listNamedPaths(settings, name));
  const accounts = files.flatMap(({ settings }) => settings.flatMap((own) => own.get("Service.User") ?? []).slice(-1));
  return { members, accounts, mayReload: mayReload(unit, siblings), environment, paths: followLinks(named, siblings) };
}

function mayReload(unit: NamedUnit, siblings: readonly DeclaredResource[]): boolean {
  const files = ownUnitFiles(unit, undefined, siblings);
  const isWhole = files.some((file) => wholeFileContent(file) !== null && declaredPath(file)?.endsWith(".service"));
  const settings = files.flatMap(({ content }) => (content ? [readUnitSettings(content)] : []));
  const reloads = (own: UnitSettings): boolean =>
    own.has("Service.ExecReload") || own.get("Service.Type")?.at(-1) === "notify-reload";
  return !isWhole || settings.some(reloads);
}

function listNamedPaths(settings: readonly UnitSettings[], unit: string): readonly string[] {
  const directory = settings.flatMap((own) => workingDirectory(own, unit) ?? []).at(-1);
  const commands = settings.flatMap((own) => startCommands(own, unit));

  const words = commands.flat().flatMap((word) => [word, ...word.split(AROUND_PATH)]);
  const programs = commands.flatMap(([program = ""]) => PROGRAM_DIRECTORIES.map((place) => `${place}/${program}`));
  const relative = directory === undefined ? [] : [directory, ...words.map((word) => `${directory}/${word}`)];
  return [...words.filter((word) => word.startsWith("/")), ...programs, ...relative]
    .map(normalizePath)
    .map(canonicalPath);
}

function followLinks(paths: readonly string[], siblings: readonly DeclaredResource[]): readonly string[] {
  const links = (paths.length === 0 ? [] : siblings).flatMap((resource) => {
    const path = declaredPath(resource);
    const target = declaredLinkTarget(resource.spec);
    if (path === null || target === undefined) return [];
    return { path, target: target.startsWith("/") ? target : `${directoryOf(path)}/${target}` };
  });

  const found = new Set(paths);
  let latest = [...found];
  for (let depth = 0; depth < MAX_LINKS; depth++) {
    latest = latest.flatMap((path) => {
      const link = links.find((candidate) => isWithin(path, candidate.path));
      return link === undefined ? [] : normalizePath(link.target + path.slice(link.path.length));
    });
    for (const path of latest) found.add(path);
  }
  return [...found];
}

/** A link, a checkout and an archive also decide what is below their path. */
function replacesTree({ spec }: DeclaredResource): boolean {
  return declaredLinkTarget(spec) !== undefined || resourceType(spec.type).file?.isFilled?.(spec) === true;
}

function isUsedByOther(
  path: string,
  resource: DeclaredResource | undefined,
  siblings: readonly DeclaredResource[],
): boolean {
  return siblings.some(({ role, spec }) => {
    const isWatching = role === resource?.role && watchedLists(spec).some(([, ids]) => ids.includes(resource.spec.id));
    const unit = asSystemdUnit(spec);
    const { paths = [], environment = [] } = unit === undefined ? {} : startsOf(unit, siblings);
    return isWatching || paths.includes(path) || environment.some((pattern) => matchesGlob(path, pattern));
  });
}

/** A job's script or password may be beside a service's configuration. A file with the service's name belongs to both. */
function isFileOfJob(path: string, unit: string, siblings: readonly DeclaredResource[]): boolean {
  const hasNameOfService = baseName(path).startsWith(unit.replace(/(@.*)?\.\w+$/, "."));
  return !hasNameOfService && cached(JOB_FILES, siblings, () => new Set(siblings.flatMap(listJobFiles))).has(path);
}

/** Returns the paths that a cron job or the unit file of a oneshot service names. */
function listJobFiles(resource: DeclaredResource): readonly string[] {
  const run = asCron(resource.spec)?.run;
  if (run !== undefined) return run.split(AROUND_PATH);

  const path = declaredPath(resource) ?? "";
  const content = /\/systemd\/.*\.service$/.test(path) ? wholeFileContent(resource) : null;
  const settings = content && readUnitSettings(content);
  if (settings?.get("Service.Type")?.at(-1) !== "oneshot") return [];
  return [...environmentFiles(settings, baseName(path)), ...listNamedPaths([settings], baseName(path))];
}
