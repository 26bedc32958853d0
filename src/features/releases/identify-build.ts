import { baseName, isWithin, relativePath } from "../../kit/paths.ts";
import { isInDesiredDirectory } from "../../model/desired-paths.ts";
import type { FileContent } from "../../model/file-content.ts";
import { contentText } from "../../model/text-content.ts";
import type { Repository } from "../../ports/repository.ts";
import type { Application, ApplicationCommit } from "./application.ts";
import { listBuildsOf, RECORDS_DIRECTORY, readBuildRecords } from "./build-records.ts";

// In the fleet's own repository, each release and each revert is a new commit with the same application, which must not
// count as another build. A referenced file may be code or a setting, and nothing tells which. So its change starts a
// build, because code must never stay unreleased under a green job, but it is not taken for a correction.

interface IdentityPorts {
  readonly application: Application;
  readonly repository: Repository;
}

export interface BuildIdentity extends Pick<ApplicationCommit, "commit" | "title"> {
  /** The later commits up to the checkout, which changed only the fleet. */
  readonly fleetCommits: readonly string[];
}

const COMPOSE_FILE = /compose([._-][^/]*)?\.ya?ml$/;

/** Returns the newest commit that may have changed the application. `copiedDirectory` is that of `--files`, as a prefix of paths. */
export async function identifyBuild(ports: IdentityPorts, copiedDirectory: string | null): Promise<BuildIdentity> {
  const visited: ApplicationCommit[] = [];
  const { fleet } = ports.application;
  if (fleet !== undefined)
    for await (const candidate of fleet.listCommits()) {
      visited.push(candidate);
      if (changesCopiedFiles(candidate, fleet.prefix, copiedDirectory)) break;
      if ((await classifyCommit(ports, candidate)) !== "fleet") break;
    }

  const { commit, title } = visited.pop() ?? ports.application;
  return { commit, title, fleetCommits: visited.map((later) => later.commit) };
}

/** Returns the newest of these commits that may have the same code as the checkout. */
export async function findSameCode(ports: IdentityPorts, commits: readonly string[]): Promise<string | undefined> {
  const { application } = ports;
  if (commits.length === 0) return undefined;
  if (application.fleet === undefined) return commits.find((commit) => commit === application.commit);

  for await (const candidate of application.fleet.listCommits()) {
    if (commits.includes(candidate.commit)) return candidate.commit;
    if ((await classifyCommit(ports, candidate)) === "application") break;
  }
  return undefined;
}

async function classifyCommit(
  { application, repository }: IdentityPorts,
  { commit, paths }: ApplicationCommit,
): Promise<"fleet" | "referenced" | "application"> {
  const outside = paths
    .map((path) => relativePath(application.fleet?.prefix ?? "", path))
    .filter((path) => !isWithin(path, RECORDS_DIRECTORY) && !isInDesiredDirectory(path));
  if (outside.length === 0) return "fleet";

  // Only the parent references a file that this commit deletes.
  const trees = [await repository.at(commit), await repository.at(`${commit}^`)];
  const references = trees
    .flatMap((tree) => [...(tree?.storedAs ?? [])].map(([listed, real]) => ({ tree, listed, real })))
    .filter(({ real }) => outside.includes(real));
  if (outside.some((path) => !references.some(({ real }) => real === path))) return "application";

  const listedCopies = await listCopies(repository, commit);
  const copies = references.filter(({ listed }) => listedCopies.has(listed)).map(({ real }) => real);
  const belongsToFleet = ({ tree, listed, real }: (typeof references)[number]): boolean =>
    isDotenv(real) || copies.includes(real) || (COMPOSE_FILE.test(real) && !definesBuild(tree?.read(listed)));
  return references.every(belongsToFleet) ? "fleet" : "referenced";
}

/** Releases write their values there. */
function isDotenv(path: string): boolean {
  return baseName(path) === ".env";
}

/** The job may build its image from that definition. */
function definesBuild(composeFile: FileContent | undefined): boolean {
  return composeFile !== undefined && /\bbuild["']?\s*:/.test(contentText(composeFile));
}

/** Returns whether a commit other than a release has changed what the job copies. With `--files .`, the fleet stays the fleet. */
function changesCopiedFiles({ paths }: ApplicationCommit, fleet: string, directory: string | null): boolean {
  const isRelease = paths.some((path) => isWithin(path, fleet + RECORDS_DIRECTORY));
  if (directory === null || isRelease) return false;

  const isDesired = (path: string): boolean => isInDesiredDirectory(relativePath(fleet, path));
  return paths.some(
    (path) => path.startsWith(directory) && !isDotenv(path) && (isDesired(directory) || !isDesired(path)),
  );
}

/** Lists the files that the builds of a commit may have copied or deleted. */
async function listCopies(repository: Repository, commit: string): Promise<ReadonlySet<string>> {
  const builds = await listBuildsOf(repository, commit);
  const earlier = [...(await readBuildRecords(repository, `${commit}^`)).values()];
  const replaced = earlier.filter(({ role }) => builds.some((build) => build.role === role));
  return new Set([...builds, ...replaced].flatMap(({ copied }) => copied));
}
