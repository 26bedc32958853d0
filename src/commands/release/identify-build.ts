import { roleOfFile } from "../../desired/layout.ts";
import { baseName, isWithin, relativePath } from "../../kit/paths.ts";
import { isInDesiredDirectory } from "../../model/desired-paths.ts";
import type { Application, ApplicationCommit } from "../../ports/application.ts";
import type { Repository } from "../../ports/repository.ts";
import { RECORDS_DIRECTORY, readBuildRecords } from "./build-records.ts";

export interface BuildIdentity extends Pick<ApplicationCommit, "commit" | "title"> {
  /** The later commits up to the checkout, which changed only the fleet. */
  readonly fleetCommits: readonly string[];
  /** Whether someone has asked for another build of the same code, by the workflow's event or with an empty commit. */
  readonly isRequested: boolean;
}

const COMPOSE_FILE = /compose([._-][^/]*)?\.ya?ml$/;

/**
 * Returns the newest commit that changed the application. In the fleet's own repository, each release and each revert
 * is a new commit with the same application, which must not count as another build.
 * `files` is the directory of `--files`, from the repository's root.
 */
export async function identifyBuild(
  application: Application,
  repository: Repository,
  files: string | null,
): Promise<BuildIdentity> {
  const { fleet } = application;
  const visited: ApplicationCommit[] = [];
  if (fleet !== undefined)
    for await (const candidate of fleet.listCommits()) {
      visited.push(candidate);
      if (await changesApplication(repository, fleet.prefix, candidate, files)) break;
    }

  const isRequested = (fleet?.trigger ?? "push") !== "push" || visited[0]?.paths.length === 0;
  const { commit, title } = visited.pop() ?? application;
  return { commit, title, fleetCommits: visited.map((later) => later.commit), isRequested };
}

async function changesApplication(
  repository: Repository,
  prefix: string,
  { commit, paths }: ApplicationCommit,
  files: string | null,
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

  // Releases write their values to a referenced `.env`, also below the directory of `--files`.
  const edited = outside.filter((path) => baseName(path) !== ".env");
  const directory = files?.split("/").filter((name) => name !== "" && name !== ".");
  if (directory && edited.some((path) => directory.length === 0 || isWithin(path, directory.join("/")))) return true;

  // The directory of any stack may hold the application's code, unless releases and their reverts write its files.
  const records = [...(await readBuildRecords(repository, commit)).values()];
  const copiedTo = records.filter(({ copied }) => copied.length > 0).map(({ role }) => role);
  const copies = referenced.filter(([listed]) => copiedTo.includes(roleOfFile(listed) ?? "")).map(([, real]) => real);
  return edited.some((path) => !COMPOSE_FILE.test(path) && !copies.includes(inFleet(path)));
}
