import { baseName, isWithin, relativePath } from "../../kit/paths.ts";
import { isInDesiredDirectory } from "../../model/desired-paths.ts";
import type { Application, ApplicationCommit } from "../../ports/application.ts";
import type { Repository } from "../../ports/repository.ts";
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

/** Returns the newest commit that may have changed the application. `copiedDirectory` is that of `--files`. */
export async function identifyBuild(ports: IdentityPorts, copiedDirectory: string | null): Promise<BuildIdentity> {
  const visited: ApplicationCommit[] = [];
  for await (const candidate of ports.application.fleet?.listCommits() ?? []) {
    visited.push(candidate);
    if ((await classifyCommit(ports, candidate, copiedDirectory)) !== "fleet") break;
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
    if ((await classifyCommit(ports, candidate, null)) === "application") break;
  }
  return undefined;
}

async function classifyCommit(
  { application, repository }: IdentityPorts,
  { commit, paths }: ApplicationCommit,
  copiedDirectory: string | null,
): Promise<"fleet" | "referenced" | "application"> {
  const inFleet = (path: string): string => relativePath(application.fleet?.prefix ?? "", path);
  const outside = paths.filter(
    (path) => !isWithin(inFleet(path), RECORDS_DIRECTORY) && !isInDesiredDirectory(inFleet(path)),
  );
  if (outside.length === 0) return "fleet";

  // Only the parent references a file that this commit deletes.
  const trees = [await repository.at(commit), await repository.at(`${commit}^`)];
  const references = trees.flatMap((tree) => [...(tree?.storedAs ?? [])]);
  const referenced = new Set(references.map(([, real]) => real));
  if (outside.some((path) => !referenced.has(inFleet(path)))) return "application";

  const listedCopies = await listCopies(repository, commit);
  const copies = new Set(references.filter(([listed]) => listedCopies.has(listed)).map(([, real]) => real));
  const isWrittenByRelease = (path: string): boolean => baseName(path) === ".env" || copies.has(inFleet(path));
  const isStackDefinition = (path: string): boolean => COMPOSE_FILE.test(path) && !isBelow(path, copiedDirectory);
  return outside.every((path) => isWrittenByRelease(path) || isStackDefinition(path)) ? "fleet" : "referenced";
}

/** Lists the files that the builds of a commit may have copied or deleted. */
async function listCopies(repository: Repository, commit: string): Promise<ReadonlySet<string>> {
  const builds = await listBuildsOf(repository, commit);
  const earlier = [...(await readBuildRecords(repository, `${commit}^`)).values()];
  const replaced = earlier.filter(({ role }) => builds.some((build) => build.role === role));
  return new Set([...builds, ...replaced].flatMap(({ copied }) => copied));
}

function isBelow(path: string, directory: string | null): boolean {
  const names = directory?.split("/").filter((name) => name !== "" && name !== ".");
  return names !== undefined && (names.length === 0 || isWithin(path, names.join("/")));
}
