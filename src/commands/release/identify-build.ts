import { roleOfFile } from "../../desired/layout.ts";
import { baseName, isWithin, relativePath } from "../../kit/paths.ts";
import { isInDesiredDirectory } from "../../model/desired-paths.ts";
import type { Application, ApplicationCommit } from "../../ports/application.ts";
import type { Repository } from "../../ports/repository.ts";
import { RECORDS_DIRECTORY } from "./build-records.ts";

interface BuildPlaces {
  readonly role: string;
  /** The directory of `--files`, from the repository's root. */
  readonly files: string | null;
}

export interface BuildIdentity extends Pick<ApplicationCommit, "commit" | "title"> {
  /** The later commits up to the checkout, which changed only the fleet. */
  readonly fleetCommits: readonly string[];
}

const COMPOSE_FILE = /compose([._-][^/]*)?\.ya?ml$/;

/**
 * Returns the newest commit that changed the application. In the fleet's own repository, each release and each revert
 * is a new commit with the same application, which must not count as another build.
 */
export async function identifyBuild(
  application: Application,
  repository: Repository,
  places: BuildPlaces,
): Promise<BuildIdentity> {
  const { fleet } = application;
  const visited: ApplicationCommit[] = [];
  if (fleet !== undefined)
    for await (const candidate of fleet.listCommits()) {
      visited.push(candidate);
      if (await changesApplication(repository, fleet.prefix, candidate, places)) break;
    }

  const { commit, title } = visited.pop() ?? application;
  return { commit, title, fleetCommits: visited.map((later) => later.commit) };
}

async function changesApplication(
  repository: Repository,
  prefix: string,
  { commit, paths }: ApplicationCommit,
  { role, files }: BuildPlaces,
): Promise<boolean> {
  const inFleet = (path: string): string => relativePath(prefix, path);
  const isRecord = (path: string): boolean => isWithin(inFleet(path), RECORDS_DIRECTORY);
  const outside = paths.filter((path) => !isRecord(path) && !isInDesiredDirectory(inFleet(path)));
  if (outside.length === 0) return false;

  // Only the parent references a file that this commit deletes.
  const trees = [await repository.at(commit), await repository.at(`${commit}^`)];
  const referenced = trees.flatMap((tree) => [...(tree?.storedAs ?? [])]);
  const realPaths = new Set(referenced.map(([, real]) => real));
  if (outside.some((path) => !realPaths.has(inFleet(path)))) return true;
  if (paths.some(isRecord)) return false;

  // A referenced directory may also hold the application's code. Its `.env` is where releases write their values.
  const edited = outside.filter((path) => baseName(path) !== ".env");
  if (files !== null) {
    const directory = files.split("/").filter((name) => name !== "" && name !== ".");
    return edited.some((path) => directory.length === 0 || isWithin(path, directory.join("/")));
  }

  const own = referenced.filter(([listed]) => roleOfFile(listed) === role).map(([, real]) => real);
  return edited.some((path) => own.includes(inFleet(path)) && !COMPOSE_FILE.test(path));
}
