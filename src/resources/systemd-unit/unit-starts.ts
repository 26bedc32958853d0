import { cached } from "../../kit/cached.ts";
import { directoryOf, isWithin, normalizePath } from "../../kit/paths.ts";
import type { DeclaredResource } from "../contract.ts";
import { asDirectory } from "../directory/directory-spec.ts";
import { canonicalPath } from "../paths/canonical-path.ts";
import { declaredLinkTarget, declaredPath, wholeFileContent } from "../paths/declared-path.ts";
import {
  environmentFiles,
  passedWords,
  readUnitSettings,
  startCommands,
  type UnitSettings,
  workingDirectory,
} from "../unit-settings.ts";
import { type NamedUnit, ownUnitFiles } from "./own-unit-files.ts";
import { listMembers } from "./unit-members.ts";

/** What a role's files say about how a unit and its members are started. */
export interface UnitStarts {
  readonly members: readonly NamedUnit[];
  readonly accounts: readonly string[];
  /** The same for the services whose file the role lacks, if a package has brought them. */
  readonly packageAccounts: readonly string[];
  /** False only if the role declares the whole unit, and it has no way to reload. */
  readonly mayReload: boolean;
  readonly environment: readonly string[];
  /** The paths that its commands, variables and credentials name, and those to which declared links lead from them. */
  readonly paths: readonly string[];
  /** The directories that hold its code and settings, and those to which declared links lead from them. */
  readonly directories: readonly string[];
}

/** A path may be part of a word, as in `--config=/etc/x` or in the script of `sh -c`. */
export const AROUND_PATH = /[\s=,;:'"()<|&]+/;

/** Where systemd looks for a program that is named without a directory. */
const PROGRAM_DIRECTORIES = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin"];

/** Links that lead into each other would otherwise be followed for ever. */
const MAX_LINKS = 8;

/** Every changed resource asks each unit, so reading the unit's files for each question would take quadratic time. */
const STARTS = new WeakMap<readonly DeclaredResource[], Map<string, UnitStarts>>();

export function startsOf(unit: NamedUnit, siblings: readonly DeclaredResource[]): UnitStarts {
  const byUnit = cached(STARTS, siblings, () => new Map<string, UnitStarts>());
  return cached(byUnit, `${unit.name} ${unit.user} ${unit.unit_file}`, () => readStarts(unit, siblings));
}

function readStarts(unit: NamedUnit, siblings: readonly DeclaredResource[]): UnitStarts {
  const members = listMembers(unit, siblings);
  const own = readFiles(unit, siblings);
  const all = [own, ...members.map((member) => readFiles(member, siblings))];

  const named = all.map((files) => listNamedPaths(files, siblings));
  const paths = named.flatMap((one) => one.paths);
  const directories = named.flatMap((one) => one.directories);
  return {
    members,
    accounts: all.flatMap(listAccounts),
    packageAccounts: all.flatMap(guessAccount),
    mayReload: !own.isWhole || own.settings.some(hasReload),
    environment: all.flatMap(({ name, settings }) => settings.flatMap((file) => environmentFiles(file, name))),
    paths: followLinks(paths, siblings),
    directories: followLinks(directories, siblings),
  };
}

interface UnitFiles {
  readonly name: string;
  readonly settings: readonly UnitSettings[];
  /** Whether the role declares the service's own file, and not only drop-ins. */
  readonly isWhole: boolean;
}

function readFiles(unit: NamedUnit, siblings: readonly DeclaredResource[]): UnitFiles {
  const files = ownUnitFiles(unit, undefined, siblings);
  return {
    name: unit.name,
    settings: files.flatMap(({ content }) => (content ? [readUnitSettings(content)] : [])),
    isWhole: files.some((file) => wholeFileContent(file) !== null && declaredPath(file)?.endsWith(".service")),
  };
}

function listAccounts({ settings }: UnitFiles): readonly string[] {
  return settings.flatMap((file) => file.get("Service.User") ?? []).slice(-1);
}

/** Git does not have the `User=` of a package's service, which is usually the service's name. */
function guessAccount(files: UnitFiles): readonly string[] {
  const { name, isWhole } = files;
  const mayBePackaged = !isWhole && name.endsWith(".service") && listAccounts(files).length === 0;
  return mayBePackaged ? [name.replace(/(@.*)?\.service$/, "")] : [];
}

function hasReload(settings: UnitSettings): boolean {
  return settings.has("Service.ExecReload") || settings.get("Service.Type")?.at(-1) === "notify-reload";
}

function listNamedPaths(
  { name, settings }: UnitFiles,
  siblings: readonly DeclaredResource[],
): Pick<UnitStarts, "paths" | "directories"> {
  const working = settings.flatMap((file) => workingDirectory(file, name) ?? []).slice(-1);
  const commands = settings.flatMap((file) => startCommands(file, name));

  const words = splitAroundPaths(commands.flat());
  const absolute = words.filter((word) => word.startsWith("/")).map(normalizePath);
  const programs = commands.flatMap(([program = ""]) => PROGRAM_DIRECTORIES.map((place) => `${place}/${program}`));
  const relative = working.flatMap((directory) => [directory, ...words.map((word) => `${directory}/${word}`)]);
  const values = splitAroundPaths(settings.flatMap((file) => passedWords(file, name)));
  const passed = values.filter((word) => word.startsWith("/"));

  // Only /opt gives each program a directory of its own.
  const installed = absolute
    .filter((path) => isWithin(path, "/opt"))
    .map((path) => (isDeclaredDirectory(path, siblings) ? path : directoryOf(path)).replace(/\/s?bin$/, ""));
  return {
    paths: [...absolute, ...programs, ...relative, ...passed].map(normalizePath).map(canonicalPath),
    directories: [...working, ...installed].map(normalizePath).map(canonicalPath).filter(isUnshared),
  };
}

function splitAroundPaths(words: readonly string[]): readonly string[] {
  return words.flatMap((word) => [word, ...word.split(AROUND_PATH)]);
}

function isDeclaredDirectory(path: string, siblings: readonly DeclaredResource[]): boolean {
  return siblings.some((resource) => {
    const declared = declaredPath(resource);
    if (declared === path) return asDirectory(resource.spec) !== undefined;
    return declared !== null && isWithin(declared, path);
  });
}

/** Many services share a top directory, such as /opt itself, and the directories of the system's programs. */
function isUnshared(directory: string): boolean {
  return directory.lastIndexOf("/") > 0 && !PROGRAM_DIRECTORIES.includes(directory);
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
