import { sha256Hex } from "../../../kit/digest.ts";
import { baseName, isWithin, relativePath } from "../../../kit/paths.ts";
import { isInDesiredDirectory, keepsEmptyDirectory } from "../../../model/desired-paths.ts";
import type { FileContent } from "../../../model/file-content.ts";
import { secretReason } from "../../../model/secret/secret.ts";
import type { SurroundingRepository } from "../../../ports/desired-files.ts";
import { evaluateAssignments, parseDotenv } from "../../../resources/compose/project/dotenv.ts";
import type { ProjectSecrets } from "./find-secrets.ts";
import type { NodeFiles } from "./node-files.ts";
import { listNames } from "./project-notes.ts";
import type { ProposedStack, TrackedSource } from "./proposed-stack.ts";
import { contextFilesOf, nameWithin, type ReadProject } from "./read-project.ts";

/** The tracked files below `--sources`, by their repository paths. */
export type TrackedFiles = ReadonlyMap<string, FileContent>;

/**
 * Finds the one directory that has a project's Compose files, and no other version of any file that the import has read.
 * Otherwise it returns the reason. `checkouts` are the git checkouts on the node.
 */
export function findTrackedSource(
  project: ReadProject,
  node: NodeFiles,
  tracked: TrackedFiles,
  repository: SurroundingRepository,
  checkouts: readonly string[],
): TrackedSource | string {
  const { directory, files, name: projectName } = project.running;
  const main = nameWithin(files[0] ?? "", directory);
  const read = hashReadFiles(project);
  const prefixes = [...tracked.keys()]
    .filter((path) => `/${path}`.endsWith(`/${main}`) && !isInDesiredDirectory(relativePath(repository.prefix, path)))
    .map((path) => path.slice(0, -main.length));

  // A project's place in a checkout identifies its directory, even if another machine's has the same files.
  const placed = prefixes.filter((prefix) => checkouts.some((checkout) => checkout + toSource(prefix) === directory));
  const candidates = (placed.length > 0 ? placed : prefixes).map((prefix) => {
    const differing = read.filter(({ name, sha256, isCompose }) =>
      tracked.has(prefix + name) ? tracked.get(prefix + name)?.sha256 !== sha256 : isCompose,
    );
    return { prefix, differing: differing.map(({ name }) => name) };
  });

  const matching = candidates.filter(({ differing }) => differing.length === 0).map(({ prefix }) => prefix);
  const withDotenv = matching.filter((prefix) => hasSameDotenv(project, node, tracked.get(`${prefix}.env`)));
  const equal = withDotenv.length > 0 ? withDotenv : matching;
  if (equal.length > 1) return `${listNames(equal.map(toSource))} have the same files, and --sources covers them all`;
  if (equal[0] !== undefined) return selectFiles(project, node, equal[0], tracked, repository);

  const isNamedAlike = (prefix: string): boolean =>
    [baseName(directory), projectName].includes(baseName(toSource(prefix)));
  const near = candidates.find(({ prefix, differing }) => !differing.includes(main) || isNamedAlike(prefix));
  if (near === undefined) return `no directory of --sources has the node's ${main}`;
  return `${toSource(near.prefix)} differs from the node in ${listNames(near.differing)}`;
}

function toSource(prefix: string): string {
  return `/${prefix.slice(0, -1)}`;
}

function hashReadFiles(project: ReadProject): readonly { name: string; sha256: string; isCompose: boolean }[] {
  const texts = new Map([
    ...[...project.mounts.copied.values()].flatMap((copies) => [...copies]),
    ...contextFilesOf(project),
    ...[...project.sources].map(([path, { text }]) => [path, text] as const),
  ]);
  return [...texts].map(([path, text]) => ({
    name: nameWithin(path, project.running.directory),
    sha256: sha256Hex(text),
    isCompose: project.sources.get(path)?.kind === "compose",
  }));
}

/** Selects what the project reads, so that the takeover writes no other file of the directory. */
function selectFiles(
  project: ReadProject,
  node: NodeFiles,
  prefix: string,
  tracked: TrackedFiles,
  repository: SurroundingRepository,
): TrackedSource | string {
  const { directory } = project.running;
  const names = repository
    .listTracked()
    .filter((path) => path.startsWith(prefix))
    .map((path) => path.slice(prefix.length));
  const hasContent = (root: string): boolean =>
    names.some((name) => isWithin(name, root) && !keepsEmptyDirectory(name));

  const { sources, mounts, builds } = project;
  const contexts = builds.filter(({ files }) => !("reason" in files)).map(({ path }) => path);
  const contextFiles = [...contextFilesOf(project)].map(([path]) => path);
  const topLevelNames = names.map((name) => name.replace(/\/.*/s, ""));
  const used = [...sources.keys(), ...mounts.copied.keys(), ...mounts.left.keys(), ...contexts, ...contextFiles]
    .filter((path) => isWithin(path, directory))
    .flatMap((path) => (path === directory ? topLevelNames : nameWithin(path, directory)))
    .filter((name) => name !== ".env" && hasContent(name));

  const roots = [...new Set(used)];
  if (hasSameDotenv(project, node, tracked.get(`${prefix}.env`))) roots.push(".env");
  const ship = roots.filter((root) => !roots.some((other) => other !== root && isWithin(root, other))).sort();

  const shipped = names.filter((name) => ship.some((root) => isWithin(name, root)));
  const files = new Map<string, FileContent>();
  for (const name of shipped) {
    const content = tracked.get(prefix + name);
    if (content === undefined) return `/${prefix}${name} is not a regular file as git stores it`;
    files.set(name, content);
  }

  // The repository's root always needs a list.
  const shipsWholeDirectory = prefix !== "" && shipped.length === names.length;
  return {
    source: toSource(prefix),
    ship: shipsWholeDirectory ? [] : ship,
    files,
    omitsDotenv: names.includes(".env") && !files.has(".env"),
  };
}

/** Another tracked `.env` has the values of some other place, and one that uses the shell's variables cannot give defaults. */
function hasSameDotenv(
  { running: { directory } }: ReadProject,
  node: NodeFiles,
  content: FileContent | undefined,
): boolean {
  const read = node.read(`${directory}/.env`, directory);
  if (typeof read === "string" || content?.sha256 !== sha256Hex(read.text)) return false;

  const dotenv = parseDotenv(read.text);
  if (typeof dotenv === "number") return false;
  return evaluateAssignments(read.text, dotenv, () => undefined).every(({ missing }) => missing.length === 0);
}

/** What git already has in plain text is not encrypted, except for the values that a `.env` may not give as defaults. */
export function withoutTrackedSecrets(
  found: ProjectSecrets,
  project: ReadProject,
  { files }: TrackedSource,
): ProjectSecrets {
  const spans = [...found.spans].filter(([path]) => !files.has(nameWithin(path, project.running.directory)));
  const refused = [...project.variables]
    .filter(([name, value]) => secretReason(name, value) !== null)
    .map(([name]) => name);
  return { ...found, spans: new Map(spans), variables: files.has(".env") ? new Set(refused) : found.variables };
}

/**
 * Lets a stack reference its tracked files. Their modes and owners are stated only if not everybody may read them, or
 * only the node may execute them, so that deleting a file needs no edit of the role.
 */
export function withTrackedSource(stack: ProposedStack, tracked: TrackedSource): ProposedStack {
  const names = [...tracked.files.keys()];
  const isTracked = (path: string): boolean => names.some((name) => isWithin(name, path));

  const hasBit = (path: string, bit: number): boolean =>
    (Number.parseInt(stack.modes.get(path) ?? "0644", 8) & bit) !== 0;
  const isPublic = (path: string): boolean => hasBit(path, 0o004);
  const lacksBitInGit = (path: string): boolean =>
    hasBit(path, 0o100) && tracked.files.has(path) && !tracked.files.get(path)?.isExecutable;
  const isStated = ([path]: readonly [string, string]): boolean =>
    path === ".env" || !isTracked(path) || !isPublic(path) || lacksBitInGit(path);

  return {
    ...stack,
    tracked,
    env: new Map([...stack.env].filter(([, value]) => typeof value !== "string" || !tracked.files.has(".env"))),
    source: new Map([...stack.source].filter(([name]) => !tracked.files.has(name))),
    modes: new Map([...stack.modes].filter(isStated)),
    owners: new Map([...stack.owners].filter(isStated)),
  };
}
