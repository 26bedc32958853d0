import { cached } from "../../../kit/cached.ts";
import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { isWithin } from "../../../kit/paths.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { MAX_YAML_SIZE } from "../../../kit/yaml-text.ts";
import type { FileContent } from "../../../model/file-content.ts";
import type { EngineObject } from "../../../model/node/stack-change.ts";
import type { ResourceProblem } from "../../contract.ts";
import { resourceError } from "../../paths/path-problems.ts";
import { buildPathsOf, readBuilds } from "../build/builds.ts";
import { unlistedBuildProblems } from "../build/unlisted-builds.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { readClosing, rollbackDataProblems } from "../data/closed-stack.ts";
import { hostNameProblems, unlistedDatabaseProblems } from "../data/data-services.ts";
import { readStackStorage } from "../data/stack-storage.ts";
import { reloadProblems } from "../proxy/reloads.ts";
import { startFirstProblems } from "../proxy/start-first-problems.ts";
import { ensuredNetworkProblems } from "../release/ensured-networks.ts";
import { asText, type ComposeMap, composeList, composeMap, isTrue } from "./compose-value.ts";
import type { VariableLookup } from "./interpolate.ts";
import { ProjectLoader } from "./load-project.ts";
import { normalizeProjectName } from "./project-name.ts";
import {
  engineName,
  neededVariableFiles,
  type Project,
  usedObjects,
  variableFilesOf,
  variablesNamedBy,
} from "./service-inputs.ts";
import { modelOfService, replicasOf } from "./service-model.ts";
import { endingServiceProblems, serviceProblems } from "./service-problems.ts";
import { claimsOf } from "./stack-claims.ts";
import { isInSource, type StackFiles } from "./stack-files.ts";
import { EMPTY_STACK, type ServiceModel, type StackModel } from "./stack-model.ts";
import { plainSecretProblems, variableFileProblems } from "./text-problems.ts";

/** The names that Compose looks for, in its order of preference. It prefers the override files in another order. */
export const MAIN_FILES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
export const OVERRIDE_FILES = MAIN_FILES.map((name) => name.replace(".", ".override."));

interface ReadStack {
  readonly model: StackModel;
  /** The paths of the files that Compose itself reads, apart from `.env`. */
  readonly paths: readonly string[];
}

/** The stacks that were read, under their first file. A run reads many commits, and most share their stacks. */
const readStacks = new WeakMap<FileContent, Map<string, ReadStack>>();

/** Reads a stack's Compose files. `variables` is the content of its `.env`, with a mark for each secret. */
export function readStack(spec: ComposeSpec, files: StackFiles, variables: ReadonlyMap<string, string>): ReadStack {
  const [first] = files.values();
  const read = (): ReadStack => readProject(spec, files, variables);
  if (first === undefined) return read();
  const contents = [...files].map(([path, { file, content, outer }]) => [
    path,
    file,
    outer,
    content.sha256,
    content.isExecutable,
  ]);
  const known = cached(readStacks, first.content, () => new Map<string, ReadStack>());
  return cached(known, JSON.stringify([spec, contents, [...variables]]), read);
}

function readProject(spec: ComposeSpec, files: StackFiles, variables: ReadonlyMap<string, string>): ReadStack {
  const { name, directory } = spec;
  const isShipped = (file: string): boolean => isInSource(`${directory}/${file}`, files);
  const names = spec.files ?? [MAIN_FILES, OVERRIDE_FILES].flatMap((candidates) => candidates.find(isShipped) ?? []);
  if (!names.every(isShipped) || !(spec.files ?? MAIN_FILES).some(isShipped)) {
    const missing = names.find((file) => !isShipped(file)) ?? "compose.yaml";
    const problem = resourceError(
      "source-missing",
      "source",
      `source has no ${missing}`,
      "Add it, or name the Compose files under files.",
    );
    return { model: { ...EMPTY_STACK, problems: [{ ...problem, missingPath: `${directory}/${missing}` }] }, paths: [] };
  }

  const { project, loader } = loadProject(spec, names, files, variables);
  const entries = Object.values(composeMap(project.value.services)).flatMap((service) =>
    variableFilesOf(composeMap(service)),
  );
  const read = [...entries.map(({ path }) => path), ...loader.variableFiles];
  const readFiles = [...new Set(read)].flatMap((path) => files.get(path) ?? []);
  const oversized = readFiles.filter(({ content }) => content.size > MAX_YAML_SIZE);
  if (oversized.length > 0)
    return { model: { ...EMPTY_STACK, problems: oversized.flatMap(variableFileProblems) }, paths: [] };

  const ofServices = entries.filter(({ key }) => key === "env_file").map(({ path }) => path);
  const variableFiles = [...new Set([...ofServices, ...loader.namedVariableFiles])];
  const paths = [...new Set([...loader.paths, ...read])].filter((path) => files.has(path));

  const ownName = normalizeProjectName(asText(project.value.name));
  if (ownName !== "" && ownName !== name)
    loader.problems.push(
      loader.place(["name"], {
        code: "compose-invalid",
        message: `the project is named ${ownName} here, and ${name} in the role`,
        hint: "Use the name that already runs on the nodes in both places, because its volumes are named after it.",
      }),
    );

  const { services, objects, problems } = modelOfProject(spec, project, loader);
  const { storage, problems: unfitData } = readStackStorage(spec, services, project, lookUpIn(spec, variables));
  const closing = spec.rollback_data || storage.some(({ dump }) => dump) ? readClosing(services, project) : undefined;
  const unreturnable = closing ? rollbackDataProblems(spec, services, storage, closing) : [];

  const all = [
    ...ambiguousOverrideProblems(spec.files === undefined ? OVERRIDE_FILES.filter(isShipped) : []),
    ...readFiles.flatMap(variableFileProblems),
    ...[...new Set([...variableFiles, ...loader.variableFiles])]
      .flatMap((path) => files.get(path) ?? [])
      .flatMap(plainSecretProblems),
    ...problems,
    ...(problems.some(isError)
      ? []
      : [...unfitData, ...unreturnable, ...hostNameProblems(services, project, closing !== undefined)]),
  ];

  const sources = [...paths, `${directory}/.env`];
  const definitions = Object.values(composeMap(project.value.services)).map(composeMap);
  const readVariables = [
    ...new Set([...loader.variables, ...definitions.flatMap((entry) => [...variablesNamedBy(entry, project)])]),
  ];
  const shipped = [...files.keys()].filter((path) => isInSource(path, files));

  return {
    model: {
      files: names,
      sources,
      shipped,
      outerPaths: listOuterPaths(spec, project, loader),
      readsAbsolutePaths: loader.readsAbsolutePaths,
      includedDotenvs: [...loader.dotenvs],
      variables: [...variables.keys()],
      readVariables,
      variableFiles,
      services,
      objects,
      origin: () => ({ value: project.value, files, variables, includesVariables: loader.variableFiles.size > 0 }),
      storage,
      ...(closing && { closing }),
      claims: services.map((service) => claimsOf(service, project, loader.relativeSources)),
      problems: withCausesFirst(all),
    },
    paths,
  };
}

/** A mounted file is none of these, because only the container reads it. */
function listOuterPaths(spec: ComposeSpec, { value, files }: Project, loader: ProjectLoader): readonly string[] {
  const { directory, build = [], profiles = [] } = spec;
  const active = activeServices(value, profiles);
  const variableFiles = active
    .flatMap(([, service]) => neededVariableFiles(service, directory))
    .map(({ path }) => path);
  const built = active
    .filter(([name]) => build.includes(name))
    .flatMap(([, service]) => buildPathsOf(service, directory));

  const outside = [...built, ...loader.dotenvs].filter((path) => !isWithin(path, directory));
  return [...new Set([...loader.named, ...variableFiles, ...outside])].filter((path) => !isInSource(path, files));
}

type Reading = Pick<StackModel, "services" | "objects" | "problems">;

function modelOfProject(spec: ComposeSpec, project: Project, loader: ProjectLoader): Reading {
  const { value } = project;
  const active = activeServices(value, spec.profiles ?? []);
  const { builds, problems: unbuilt } = readBuilds(spec, active, project, loader);
  const services = active.map(([name, definition]) => modelOfService(name, definition, project, spec, builds));
  const found = services.flatMap((model) =>
    serviceProblems(model, composeMap(composeMap(value.services)[model.name]), project).map(([keys, problem]) =>
      loader.place(["services", model.name, ...keys], problem),
    ),
  );

  const ambiguous = services.flatMap(({ name }) => loader.ambiguitiesOf(name));
  // A service may only seem incomplete, because the file that it extends is missing.
  const lacksFile = loader.problems.some(({ missingPath }) => missingPath !== undefined);
  const ofServices = [...unbuilt, ...unlistedBuildProblems(spec, services, value, loader), ...found].filter(
    ({ missingPath }) => !lacksFile || missingPath !== undefined,
  );
  const own = distinctProblems([...loader.problems, ...ambiguous, ...ofServices]);
  const problems = own.some(isError)
    ? own
    : [
        ...own,
        ...endingServiceProblems(spec, services, value, loader),
        ...selectionProblems(spec, value, services),
        ...ensuredNetworkProblems(spec, externalNetworksOf(active, project)),
        ...unlistedDatabaseProblems(services),
        ...startFirstProblems(spec, services, value, loader),
      ];
  return { services, objects: objectsOf(active, project), problems };
}

function isError({ severity }: ResourceProblem): boolean {
  return severity === "error";
}

/** The errors of a file that cannot be read as text are only consequences of that. */
function withCausesFirst(problems: readonly ResourceProblem[]): readonly ResourceProblem[] {
  const causes = problems.filter(({ code }) => code === "invalid-utf8" || code === "carriage-return");
  if (causes.length === 0 || !problems.some(isError)) return problems;
  return causes.map(({ isErrorIfNew: _isErrorIfNew, ...cause }) => ({ ...cause, severity: "error" }));
}

function ambiguousOverrideProblems(names: readonly string[]): readonly ResourceProblem[] {
  if (names.length < 2) return [];
  const message = `source has ${names.join(" and ")}, and Compose would read only one of them`;
  const hint = `Keep one of ${names.join(" and ")}, or name the Compose files under files.`;
  return [{ ...resourceError("compose-invalid", "source", message, hint), ...ERROR_IF_NEW }];
}

export function lookUpIn({ name }: Pick<ComposeSpec, "name">, variables: ReadonlyMap<string, string>): VariableLookup {
  return (key) => (key === "COMPOSE_PROJECT_NAME" ? name : variables.get(key));
}

/** Merges the named Compose files. The loader has their problems, and the paths of all files that it read. */
export function loadProject(
  spec: ComposeSpec,
  names: readonly string[],
  files: StackFiles,
  variables: ReadonlyMap<string, string>,
): { readonly project: Project; readonly loader: ProjectLoader } {
  const { name, directory } = spec;
  const loader = new ProjectLoader(files, lookUpIn(spec, variables));
  const value = loader.load(names.map((file) => `${directory}/${file}`));
  return { project: { name, directory, value, files, variables }, loader };
}

type Services = readonly (readonly [name: string, definition: ComposeMap])[];

function activeServices(project: ComposeMap, profiles: readonly string[]): Services {
  const all = Object.entries(composeMap(project.services)).map(
    ([name, definition]) => [name, composeMap(definition)] as const,
  );
  return all.filter(([, service]) => {
    const own = composeList(service.profiles).map(asText);
    return replicasOf(service) > 0 && (own.length === 0 || own.some((profile) => profiles.includes(profile)));
  });
}

/** Returns the volumes and networks that Compose creates for these services. */
function objectsOf(services: Services, project: Project): readonly EngineObject[] {
  return (["volume", "network"] as const).flatMap((kind) => {
    const keys = new Set(services.flatMap(([, service]) => usedObjects(service)[`${kind}s`]));
    return [...keys].flatMap((key) => {
      const definition = composeMap(composeMap(project.value[`${kind}s`])[key]);
      const name = engineName(project, `${kind}s`, key);
      return isTrue(definition.external) ? [] : { kind, name, digest: digestOfObject(definition) };
    });
  });
}

/** Returns the digest of the settings of a volume or network that an engine cannot change. */
export function digestOfObject({ name: _name, labels: _labels, external: _external, ...settings }: ComposeMap): string {
  return sha256Hex(stableJson(settings)).slice(0, 16);
}

function externalNetworksOf(services: Services, project: Project): readonly string[] {
  const keys = new Set(services.flatMap(([, service]) => usedObjects(service).networks));
  return [...keys]
    .filter((key) => isTrue(composeMap(composeMap(project.value.networks)[key]).external))
    .map((key) => engineName(project, "networks", key));
}

/** An anchor repeats its problems wherever it is used. */
function distinctProblems(problems: readonly ResourceProblem[]): readonly ResourceProblem[] {
  const keyOf = ({ code, message, about, place }: ResourceProblem): string =>
    [place?.file, message, about, code === "compose-variable" ? "" : place?.line].join();
  return [...new Map(problems.toReversed().map((problem) => [keyOf(problem), problem])).values()].reverse();
}

/** Checks the keys of the resource that name services or profiles. */
function selectionProblems(
  spec: ComposeSpec,
  project: ComposeMap,
  active: readonly ServiceModel[],
): readonly ResourceProblem[] {
  const services = composeMap(project.services);
  const profiles = Object.values(services).flatMap((service) => composeList(composeMap(service).profiles).map(asText));
  const unknown = (
    key: "jobs" | "oneshots" | "holds_data" | "start_first" | "build" | "profiles",
    what: string,
    known: readonly string[],
  ): ResourceProblem[] =>
    (spec[key] ?? []).flatMap((name, index) => {
      const hint = known.length === 0 ? "Remove it." : `It has ${[...new Set(known)].join(", ")}.`;
      return known.includes(name)
        ? []
        : resourceError("invalid-value", `${key}.${index}`, `the stack has no ${what} ${name}`, hint);
    });

  const empty = resourceError(
    "invalid-value",
    "source",
    "the stack has no service to run",
    "Add one, or name its profile under profiles.",
  );

  return [
    ...unknown("jobs", "service", Object.keys(services)),
    ...unknown("oneshots", "service", Object.keys(services)),
    ...(spec.oneshots ?? [])
      .filter((name) => spec.jobs?.includes(name))
      .map((name) =>
        resourceError(
          "invalid-value",
          "oneshots",
          `${name} is under both jobs and oneshots`,
          "Keep it under jobs if the other services must wait for it, and otherwise under oneshots.",
        ),
      ),
    ...unknown("holds_data", "service", Object.keys(services)),
    ...unknown("start_first", "service", Object.keys(services)),
    ...unknown("build", "service", Object.keys(services)),
    ...Object.keys(spec.data_check ?? {})
      .filter((name) => !active.some((service) => service.name === name && !service.isJob))
      .map((name) =>
        resourceError(
          "invalid-value",
          `data_check.${name}`,
          `the stack has no running service ${name}`,
          "Name one that is no job.",
        ),
      ),
    ...reloadProblems(spec, Object.keys(services), active),
    // A published `.env` may name a profile that its Compose file has dropped.
    ...unknown("profiles", "profile", profiles).map((problem) => ({ ...problem, severity: "warning" as const })),
    ...(active.length === 0 ? [empty] : []),
  ];
}
