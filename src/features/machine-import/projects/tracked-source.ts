import { sha256Hex } from "../../../kit/digest.ts";
import { baseName, isWithin, relativePath } from "../../../kit/paths.ts";
import { isInDesiredDirectory, keepsEmptyDirectory } from "../../../model/desired-paths.ts";
import type { FileContent } from "../../../model/file-content.ts";
import { secretReason } from "../../../model/secret/secret.ts";
import type { SurroundingRepository } from "../../../ports/desired-files.ts";
import { resolvePath } from "../../../resources/compose/project/compose-value.ts";
import { evaluateAssignments, parseDotenv } from "../../../resources/compose/project/dotenv.ts";
import { OVERRIDE_FILES } from "../../../resources/compose/project/read-stack.ts";
import { type BuildContext, needsOnlyItsFiles } from "./build-contexts.ts";
import type { ProjectSecrets } from "./find-secrets.ts";
import type { NodeFiles } from "./node-files.ts";
import { outerPathsOf } from "./project-groups.ts";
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
    const differing = read.filter(({ name, sha256, mustBeTracked }) =>
      tracked.has(prefix + name) ? tracked.get(prefix + name)?.sha256 !== sha256 : mustBeTracked,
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

function hashReadFiles(project: ReadProject): readonly { name: string; sha256: string; mustBeTracked: boolean }[] {
  const texts = new Map([
    ...[...project.mounts.copied.values()].flatMap((copies) => [...copies]),
    ...contextFilesOf(project),
    ...[...project.sources].map(([path, { text }]) => [path, text] as const),
  ]);
  const own = [...texts].filter(([path]) => isWithin(path, project.running.directory));
  return own.map(([path, text]) => {
    const name = nameWithin(path, project.running.directory);
    // An override usually has one server's settings, and is kept out of git on purpose.
    const mustBeTracked = project.sources.get(path)?.kind === "compose" && !OVERRIDE_FILES.includes(name);
    return { name, sha256: sha256Hex(text), mustBeTracked };
  });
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
  const contexts = builds
    .filter((build) => !("reason" in build.files) || needsOnlyItsFiles(build))
    .map(({ path }) => path);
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
    outer: findOuterFiles(project, prefix, tracked),
    omitted: names.filter((name) => !files.has(name)),
  };
}

/** Finds the outer files that the repository has with the same content, at the same place relative to the stack. */
function findOuterFiles(project: ReadProject, prefix: string, tracked: TrackedFiles): TrackedSource["outer"] {
  const found = new Map<string, { source: string; content: FileContent }>();
  for (const path of outerPathsOf(project)) {
    const source = resolvePath(relativePath(`${project.running.directory}/`, path), toSource(prefix));
    const content = tracked.get(source.slice(1));
    if (content?.sha256 === sha256Hex(project.sources.get(path)?.text ?? "")) found.set(path, { source, content });
  }
  return found;
}

/** Returns the builds whose context could not be copied, and which a source supplies instead. */
export function suppliedBuildsOf(
  { builds, running }: ReadProject,
  tracked: TrackedSource | undefined,
): readonly BuildContext[] {
  const paths = [...(tracked?.files.keys() ?? [])].map((name) => `${running.directory}/${name}`);
  return builds.filter((build) => needsOnlyItsFiles(build) && paths.some((path) => isWithin(path, build.path)));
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
  { files, outer }: TrackedSource,
): ProjectSecrets {
  const spans = [...found.spans].filter(
    ([path]) => !outer.has(path) && !files.has(nameWithin(path, project.running.directory)),
  );
  const refused = [...project.variables]
    .filter(([name, value]) => secretReason(name, value) !== null)
    .map(([name]) => name);
  return { ...found, spans: new Map(spans), variables: files.has(".env") ? new Set(refused) : found.variables };
}

/** Lets a stack take its files from a directory of the repository. */
export function withTrackedSource(stack: ProposedStack, project: ReadProject, tracked: TrackedSource): ProposedStack {
  // The role has to say that Compose must not find such a file by its name.
  const omitsOverride = OVERRIDE_FILES.some(
    (name) => tracked.omitted.includes(name) || (tracked.files.has(name) && !stack.source.has(name)),
  );
  const listed = omitsOverride && {
    files: project.running.files.map((path) => nameWithin(path, stack.directory)),
    addsVariables: stack.addsVariables || !project.variables.has("COMPOSE_FILE"),
  };

  const isUntracked = ([name]: readonly [string, unknown]): boolean => !tracked.files.has(name);
  return {
    ...withoutPublicAttributes(stack, tracked.files),
    ...listed,
    tracked,
    rewritten: new Map([...stack.rewritten].filter(isUntracked)),
    build: [...stack.build, ...suppliedBuildsOf(project, tracked).map(({ service }) => service)],
    env: new Map([...stack.env].filter(([, value]) => typeof value !== "string" || !tracked.files.has(".env"))),
    source: new Map([...stack.source].filter(isUntracked)),
    outer: stack.outer.map((file) => ({ ...file, ...tracked.outer.get(file.path) })),
  };
}

/**
 * States the modes and owners of these files only if not everybody may read them, or only the node may execute them, so
 * that deleting a file needs no edit of the role.
 */
export function withoutPublicAttributes(
  stack: ProposedStack,
  files: ReadonlyMap<string, Pick<FileContent, "isExecutable">>,
): ProposedStack {
  const names = [...files.keys()];
  const isTracked = (path: string): boolean => names.some((name) => isWithin(name, path));

  const hasBit = (path: string, bit: number): boolean =>
    (Number.parseInt(stack.modes.get(path) ?? "0644", 8) & bit) !== 0;
  const isPublic = (path: string): boolean => hasBit(path, 0o004);
  const lacksBitInGit = (path: string): boolean =>
    hasBit(path, 0o100) && files.has(path) && !files.get(path)?.isExecutable;
  const isStated = ([path]: readonly [string, string]): boolean =>
    path === ".env" || !isTracked(path) || !isPublic(path) || lacksBitInGit(path);

  return {
    ...stack,
    modes: new Map([...stack.modes].filter(isStated)),
    owners: new Map([...stack.owners].filter(isStated)),
  };
}
