import { isWithin } from "../../../kit/paths.ts";
import { withoutByteOrderMark } from "../../../kit/text.ts";
import { absolutePath } from "../../../model/scalar.ts";
import { textContent } from "../../../model/text-content.ts";
import { asText, type ComposeMap, composeList, composeMap } from "../../../resources/compose/project/compose-value.ts";
import { evaluateDotenv, parseDotenv, parseRawVariables } from "../../../resources/compose/project/dotenv.ts";
import { ProjectLoader } from "../../../resources/compose/project/load-project.ts";
import { type Project, variableFilesOf } from "../../../resources/compose/project/service-inputs.ts";
import type { StackFile } from "../../../resources/compose/project/stack-files.ts";
import { ancestorsOf } from "../machine/proposed-role.ts";
import { type BuildContext, readBuildContexts } from "./build-contexts.ts";
import { type MountsRead, readMounts } from "./mounted-paths.ts";
import type { NodeFiles } from "./node-files.ts";
import { composePassages, dotenvPassages, type Passage } from "./passages.ts";
import { isObstacle, type ProjectObstacle, syntaxObstacle, unreadFileObstacle } from "./project-obstacle.ts";
import { isRunning, type RunningProject } from "./running-project.ts";

/** A file that Compose reads. */
export interface SourceFile {
  readonly kind: "compose" | "variables" | "raw";
  readonly text: string;
  readonly passages: readonly Passage[];
}

/** A running project with the content of its files, secrets included. Paths are absolute. */
export interface ReadProject {
  readonly running: RunningProject;
  /** The merged Compose files. */
  readonly value: ComposeMap;
  readonly profiles: readonly string[];
  /** The values of `.env`. */
  readonly variables: ReadonlyMap<string, string>;
  readonly sources: ReadonlyMap<string, SourceFile>;
  readonly mounts: MountsRead;
  readonly builds: readonly BuildContext[];
}

/** Reads a project's files, as far as `node` has them. */
export function readProject(
  running: RunningProject,
  node: NodeFiles,
  unpublishedImages: readonly string[],
): ReadProject | ProjectObstacle {
  const { name, directory } = running;
  const obstacle = findLabelObstacle(running, node);
  if (obstacle !== null) return obstacle;

  const files = new SourceFiles(node, directory);
  const variables = readVariables(directory, node);
  if (isObstacle(variables)) return variables;

  const lookUp = (key: string): string | undefined =>
    key === "COMPOSE_PROJECT_NAME" ? name : (ambientVariable(key, directory) ?? variables.get(key));
  const value = new ProjectLoader(files, lookUp, (path) => files.readVariableFile(path, true)).load(running.files);
  const profiles = findProfiles(running, value, variables);

  const named = Object.entries(composeMap(value.services)).map(([key, service]) => [key, composeMap(service)] as const);
  const services = named.map(([, service]) => service);
  const active = services.filter((service) => isActive(service, profiles));
  for (const service of services)
    for (const { path, isRequired } of variableFilesOf(service)) {
      const isRaw = composeList(service.env_file)
        .map(composeMap)
        .some((entry) => entry.path === path && entry.format === "raw");
      files.readVariableFile(path, isRequired && active.includes(service), isRaw ? "raw" : "variables");
    }

  const project: Project = { name, directory, value, files: new Map(), variables };
  const sources = new Set([...files.sources.keys(), `${directory}/.env`]);
  const mounts = readMounts(project, active, sources, node);
  const built = named.filter(([, service]) => active.includes(service));
  const builds = readBuildContexts({ project, services: built, sources, unpublishedImages }, node);
  return files.obstacle ?? { running, value, profiles, variables, sources: files.sources, mounts, builds };
}

function findLabelObstacle(
  { directory, files, variableFile }: RunningProject,
  node: NodeFiles,
): ProjectObstacle | null {
  if (directory === "/" || !absolutePath.safeParse(directory).success) return unreadFileObstacle(directory, "odd-name");
  const found = node.stat(directory, directory);
  if (typeof found === "string") return unreadFileObstacle(directory, found);
  const outside = files.find((path) => !isWithin(path, directory));
  if (outside !== undefined) return unreadFileObstacle(outside, "outside");
  if (variableFile === "" || variableFile === `${directory}/.env`) return null;
  return {
    reason: "env-file",
    detail: `it was started with --env-file ${variableFile}`,
    next: `Copy that file to ${directory}/.env, and run docker compose up -d --force-recreate there. Then import again.`,
  };
}

/** Returns what Compose takes from the environment when root starts it in the project's directory. */
export function ambientVariable(name: string, directory: string): string | undefined {
  return name === "PWD" ? directory : name === "HOME" ? "/root" : undefined;
}

const USES_HOME = /(?<![$\\])\$\{?HOME\b/;

function readVariables(directory: string, node: NodeFiles): ReadonlyMap<string, string> | ProjectObstacle {
  const path = `${directory}/.env`;
  const read = node.read(path, directory);
  if (read === "missing") return new Map();
  if (typeof read === "string") return unreadFileObstacle(path, read);

  const text = withoutByteOrderMark(read.text);
  const parsed = parseDotenv(text);
  if (typeof parsed === "number") return syntaxObstacle(path, parsed);

  const personal = parsed.entries.find(
    ({ quote, start, end }) => quote !== "'" && USES_HOME.test(text.slice(start, end)),
  );
  if (personal === undefined) return evaluateDotenv(text, parsed, (name) => ambientVariable(name, directory));

  return {
    reason: "invalid",
    detail: `${personal.name} in ${path} uses HOME, which depends on who reads that file`,
    next: "Write the directory out. Then import again.",
  };
}

/** Reads each file when the loader first asks for it, which finds those of `include` and `extends`. */
class SourceFiles extends Map<string, StackFile> {
  readonly sources = new Map<string, SourceFile>();
  obstacle: ProjectObstacle | null = null;
  readonly #node: NodeFiles;
  readonly #directory: string;

  constructor(node: NodeFiles, directory: string) {
    super();
    this.#node = node;
    this.#directory = directory;
  }

  override has(path: string): boolean {
    if (path === `${this.#directory}/.env`) return false;
    // The loader only asks whether an included file has its own variables, which validation then refuses.
    if (path.endsWith("/.env")) return this.readVariableFile(path, false);
    return this.get(path) !== undefined;
  }

  override get(path: string): StackFile | undefined {
    const source = this.#read(path, "compose", true);
    return source === undefined ? undefined : { file: path, content: textContent(source.text) };
  }

  /** Returns whether the file exists. */
  readVariableFile(path: string, isRequired: boolean, kind: SourceFile["kind"] = "variables"): boolean {
    return path === `${this.#directory}/.env` || this.#read(path, kind, isRequired) !== undefined;
  }

  #read(path: string, kind: SourceFile["kind"], isRequired: boolean): SourceFile | undefined {
    if (this.sources.has(path)) return this.sources.get(path);
    const read = this.#node.read(path, scopeOf(path, this.#directory));
    if (read === "missing" && !isRequired) return undefined;
    const source = typeof read === "string" ? unreadFileObstacle(path, read) : parseSource(path, kind, read.text);
    if (isObstacle(source)) this.obstacle ??= source;
    else this.sources.set(path, source);
    return this.sources.get(path);
  }
}

function parseSource(path: string, kind: SourceFile["kind"], written: string): SourceFile | ProjectObstacle {
  const text = withoutByteOrderMark(written);
  const parsed =
    kind === "compose" ? composePassages(text) : kind === "raw" ? parseRawVariables(text) : parseDotenv(text);
  if (typeof parsed === "number") return syntaxObstacle(path, parsed);
  return { kind, text, passages: "comments" in parsed ? dotenvPassages(text, parsed) : parsed };
}

function profilesOf(service: ComposeMap): readonly string[] {
  return composeList(service.profiles).map(asText);
}

function isActive(service: ComposeMap, profiles: readonly string[]): boolean {
  return profilesOf(service).length === 0 || profilesOf(service).some((profile) => profiles.includes(profile));
}

/** No label names the profiles, so they are those of `.env`, and those that explain the running services. */
function findProfiles(
  { containers }: RunningProject,
  value: ComposeMap,
  variables: ReadonlyMap<string, string>,
): readonly string[] {
  const services = Object.entries(composeMap(value.services)).map(([name, definition]) => ({
    definition: composeMap(definition),
    own: containers.filter(({ origin }) => origin?.service === name),
  }));
  const startsNothing = (profile: string): boolean =>
    services.every(({ definition, own }) => own.length > 0 || !profilesOf(definition).includes(profile));

  const profiles = (variables.get("COMPOSE_PROFILES") ?? "").split(",").filter((profile) => profile !== "");
  for (const { definition, own } of services) {
    if (!own.some(isRunning) || isActive(definition, profiles)) continue;
    profiles.push(profilesOf(definition).find(startsNothing) ?? profilesOf(definition)[0] ?? "");
  }
  return profiles;
}

/**
 * Returns the directory within which an import reads a file of Compose: the nearest one that also has the project. The
 * root does not count, so a file of the system, such as /etc/environment, stays outside.
 */
export function scopeOf(path: string, directory: string): string {
  return [...ancestorsOf(directory), directory].findLast((scope) => isWithin(path, scope)) ?? directory;
}

/** Returns a path of a project as its stack names it. */
export function nameWithin(path: string, directory: string): string {
  return isWithin(path, directory) ? path.slice(directory.length + 1) || "." : path;
}

/** Returns the files of a project's build contexts by their paths. */
export function contextFilesOf({ builds }: ReadProject): readonly (readonly [path: string, text: string])[] {
  return builds.flatMap(({ files }) => ("reason" in files ? [] : [...files]));
}
