import { cached } from "../../../kit/cached.ts";
import { directoryOf, relativePath } from "../../../kit/paths.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { MAX_YAML_SIZE } from "../../../kit/yaml-text.ts";
import type { ResourceProblem } from "../../contract.ts";
import { type Ambiguity, findAmbiguities, isSettled } from "./ambiguities.ts";
import { type ComposeDocument, readComposeFile } from "./compose-file.ts";
import { checkComposeKeys } from "./compose-keys.ts";
import {
  asText,
  type ComposeMap,
  composeList,
  composeMap,
  type FileProblem,
  isComposeMap,
  type KeyPath,
  resolvePath,
} from "./compose-value.ts";
import { readIncludedVariables, withPassedVariables } from "./included-variables.ts";
import type { VariableLookup } from "./interpolate.ts";
import { mergeMaps, withoutKey } from "./merge-services.ts";
import { withoutReplacedEntries } from "./named-entries.ts";
import {
  normalizeService,
  resolveComposePath,
  withAbsolutePaths,
  withListsAsMaps,
  writtenSources,
} from "./normalize-service.ts";
import type { StackFiles } from "./stack-files.ts";
import { composeTextProblems } from "./text-problems.ts";

/** Bounds the work on files that include the same files many times, and the length of a chain of `extends`. */
const MAX_INCLUDES = 1000;
const MAX_EXTENDS = 100;

const SECTIONS = ["services", "networks", "volumes", "configs", "secrets"] as const;

/** The services that one of them can extend without naming a file. */
interface Scope {
  readonly path: string;
  readonly directory: string;
  readonly services: ComposeMap;
  readonly document: ComposeDocument;
  readonly defaults: Defaults;
}

/** The variables of an included project, over which those of the stack win. */
type Defaults = ReadonlyMap<string, string>;

interface Merged {
  readonly project: ComposeMap;
  readonly ambiguities: readonly Ambiguity[];
}

const NOTHING_MERGED: Merged = { project: {}, ambiguities: [] };

/** The Compose files of a stack, merged into one project. It reads only the files that it is given. */
export class ProjectLoader {
  readonly problems: ResourceProblem[] = [];
  /** The names of the variables that the files refer to. */
  readonly variables = new Set<string>();
  /** The mounted paths that are written relative to a file, as absolute ones. */
  readonly relativeSources = new Set<string>();
  /** The paths that `include` and `extends` name, even of missing files. */
  readonly named = new Set<string>();
  /** The `.env` that each included project reads if it exists. */
  readonly dotenvs = new Set<string>();
  /** The files from which included projects have taken variables. */
  readonly variableFiles = new Set<string>();
  /** Those of them that an include names under `env_file`. */
  readonly namedVariableFiles = new Set<string>();
  readsAbsolutePaths = false;
  readonly #files: StackFiles;
  readonly #lookUp: VariableLookup;
  readonly #announce: (path: string) => void;
  readonly #documents = new Map<string, readonly ComposeDocument[]>();
  readonly #readings = new Map<string, readonly ComposeDocument[]>();
  #directory = "";
  #includesLeft = MAX_INCLUDES;
  #ambiguities: readonly Ambiguity[] = [];

  /** `announce` is told of each `env_file` of an include before it is read, because it may hold secrets. */
  constructor(files: StackFiles, lookUp: VariableLookup, announce: (path: string) => void = () => {}) {
    this.#files = files;
    this.#announce = announce;
    this.#lookUp = (name) => {
      this.variables.add(name);
      return lookUp(name);
    };
  }

  /** The paths of the Compose files that have been read. */
  get paths(): readonly string[] {
    return [...this.#documents.keys()];
  }

  /** Merges these files, whose relative paths start in the directory of the first. */
  load(paths: readonly string[]): ComposeMap {
    this.#directory = directoryOf(paths[0] ?? "");
    const { project, ambiguities } = this.#merge(paths, [], new Map());
    this.#ambiguities = ambiguities;
    return { ...project, services: mapMembers(project.services, normalizeService) };
  }

  /** Returns the problems of a loaded service that matter only if it runs. */
  ambiguitiesOf(name: string): readonly ResourceProblem[] {
    return this.#ambiguities.filter(({ service }) => service === name).map(({ problem }) => problem);
  }

  /** Returns whether a merged key of a service has the value that one file in this directory gives it. */
  isWrittenIn(directory: string, service: string, key: string, merged: ComposeMap[string]): boolean {
    const written = [...this.#documents].flatMap(([path, documents]) =>
      documents.flatMap(({ value }) => {
        const own = composeMap(composeMap(value.services)[service])[key];
        return own === undefined ? [] : [directoryOf(path) === directory && stableJson(own) === stableJson(merged)];
      }),
    );
    return written.length === 1 && written[0] === true;
  }

  /** Places a problem in the last file that has the key, or else in the last one that has its parent. */
  place(path: KeyPath, problem: FileProblem): ResourceProblem {
    const documents = [...this.#documents.values()].flat();
    const having = (keys: KeyPath): ComposeDocument | undefined =>
      documents.findLast(
        ({ value }) => keys.reduce<unknown>((inner, key) => composeMap(inner as ComposeMap)[key], value) !== undefined,
      );
    const document = having(path) ?? having(path.slice(0, -1)) ?? documents[0];
    return document?.place(path, problem) ?? { severity: "error", ...problem, key: "source" };
  }

  #read(path: string, defaults: Defaults): readonly ComposeDocument[] {
    return cached(this.#readings, JSON.stringify([path, ...defaults]), () => {
      const found = this.#files.get(path);
      if (found === undefined) return [];
      this.problems.push(...composeTextProblems(found));
      if (found.content.size > MAX_YAML_SIZE) return [];

      const text = new TextDecoder().decode(found.content.bytes());
      const documents = readComposeFile(
        { file: found.file, text },
        (name) => this.#lookUp(name) ?? defaults.get(name),
        this.problems,
      );
      documents.forEach(checkComposeKeys);
      this.#documents.set(path, documents);
      return documents;
    });
  }

  /** Takes Compose's steps in its order. `including` are the files whose `include` has led here. */
  #merge(paths: readonly string[], including: readonly string[], defaults: Defaults): Merged {
    const directory = directoryOf(paths[0] ?? "");
    let merged = NOTHING_MERGED;
    for (const path of paths)
      for (const document of this.#read(path, defaults)) {
        const own = this.#includes(document, directory, [...including, path], defaults).reduce(
          (all, included) => importResources(included, all, document),
          this.#sectionsOf(document, directory),
        );
        const scope = { path, directory, document, defaults, services: composeMap(own.services) };
        const services = mapMembers(own.services, (_service, name) => this.#extend(name, scope, []));
        merged = mergeDocument(merged, { ...own, services }, document);
      }
    return merged;
  }

  #sectionsOf(document: ComposeDocument, directory: string): ComposeMap {
    for (const written of writtenSources(document.value))
      if (written.startsWith(".")) this.relativeSources.add(resolvePath(written, directory));
    this.readsAbsolutePaths ||= writtenVariableFiles(document).some(isAbsolute);
    return sectionsOf(document, directory);
  }

  /** Reports all ambiguities of an included or extended project, since a service that runs may inherit any of them. */
  #import({ project, ambiguities }: Merged): ComposeMap {
    for (const { problem } of ambiguities) this.problems.push(problem);
    return project;
  }

  /** Returns the path of a file that a document refers to, or null after reporting that the stack lacks it. */
  #resolve(written: string, directory: string, report: (problem: FileProblem) => void): string | null {
    const path = resolvePath(written, directory);
    this.named.add(path);
    this.readsAbsolutePaths ||= isAbsolute(written);
    if (this.#files.has(path)) return path;
    report(written.includes(":") ? remoteFile(written) : outsideSource(path, this.#directory));
    return null;
  }

  #includes(
    { value, report }: ComposeDocument,
    directory: string,
    including: readonly string[],
    inherited: Defaults,
  ): readonly ComposeMap[] {
    return composeList(value.include).flatMap((entry, index): ComposeMap[] => {
      if (this.#includesLeft < 0) return [];

      const here = (problem: FileProblem): void => report(["include", index], problem);
      const { path, env_file, ...settings }: ComposeMap = isComposeMap(entry) ? entry : { path: entry };
      const paths = composeList(path).flatMap((entry) => this.#resolve(asText(entry), directory, here) ?? []);
      if (Object.keys(settings).length > 0)
        here({
          code: "compose-unsupported",
          message: `an include cannot have ${Object.keys(settings).join(" or ")}`,
          hint: "Give only its path and env_file.",
        });

      const again = paths.find((path) => including.includes(path));
      if (again === undefined && this.#includesLeft-- > 0) {
        const named = composeList(env_file).map(asText);
        const files =
          named.length === 0 ? this.#findDotenv(paths[0]) : this.#resolveVariableFiles(named, directory, here);
        const defaults = this.#readDefaults(files, inherited);
        return [withPassedVariables(this.#import(this.#merge(paths, including, defaults)), defaults)];
      }

      // One such error is enough, and files that all include each other have very many cycles.
      this.#includesLeft = -1;
      const message =
        again === undefined
          ? `files are included more than ${MAX_INCLUDES} times`
          : `the files include each other in a cycle: ${describeCycle(including, again, directoryOf(including[0] ?? ""))}`;
      here({ code: "compose-invalid", message, hint: "Remove one reference." });
      return [];
    });
  }

  /** Returns the `.env` beside an included file, which Compose reads unless the include has an `env_file`. */
  #findDotenv(included: string | undefined): readonly string[] {
    if (included === undefined || directoryOf(included) === this.#directory) return [];

    const path = `${directoryOf(included)}/.env`;
    this.dotenvs.add(path);
    return this.#files.has(path) ? [path] : [];
  }

  /** Every included project has the variables of the stack's own `.env` anyway. */
  #resolveVariableFiles(
    named: readonly string[],
    directory: string,
    report: (problem: FileProblem) => void,
  ): readonly string[] {
    return named.flatMap((written) => {
      const path = resolvePath(written, directory);
      if (path === "/dev/null" || path === `${this.#directory}/.env`) return [];

      this.#announce(path);
      this.namedVariableFiles.add(path);
      return this.#resolve(written, directory, report) ?? [];
    });
  }

  /** Adds the values of an included project's files, unless the including project has them. */
  #readDefaults(paths: readonly string[], inherited: Defaults): Defaults {
    const files = paths.flatMap((path) => this.#files.get(path) ?? []);
    if (files.length === 0) return inherited;

    for (const path of paths) this.variableFiles.add(path);
    const own = readIncludedVariables(files, (name) => this.#lookUp(name) ?? inherited.get(name), this.problems);
    return new Map([...inherited, ...own]);
  }

  /** `extending` are the services whose `extends` has led here, each as `PATH NAME`. */
  #extend(name: string, scope: Scope, extending: readonly string[]): ComposeMap {
    const { extends: extended = null, ...own } = composeMap(scope.services[name]);
    if (extended === null) return own;

    const here = (problem: FileProblem): void => scope.document.report(["services", name, "extends"], problem);
    const refuse = (message: string): ComposeMap => {
      here({ code: "compose-invalid", message, hint: "Name another service." });
      return own;
    };

    const { file, service } = isComposeMap(extended) ? extended : { file: undefined, service: extended };
    const path = file === undefined ? scope.path : this.#resolve(asText(file), scope.directory, here);
    if (path === null) return own;

    const other = file === undefined ? scope : this.#scopeOf(path, scope.defaults);
    if (other === null || !Object.hasOwn(other.services, asText(service)))
      return refuse(`there is no service ${asText(service)} to extend`);

    const chain = [...extending, `${scope.path} ${name}`];
    if (chain.includes(`${path} ${asText(service)}`)) return refuse("it extends itself");
    if (chain.length > MAX_EXTENDS) return refuse(`more than ${MAX_EXTENDS} services extend each other`);

    const base = withoutReplaced(this.#extend(asText(service), other, chain), scope.document, ["services", name]);
    return mergeMaps(base, own, ["services", name]);
  }

  /** Compose ignores the `include` of a file whose services are extended. */
  #scopeOf(path: string, defaults: Defaults): Scope | null {
    const directory = directoryOf(path);
    const documents = this.#read(path, defaults);
    const { services } = this.#import(
      documents.reduce(
        (all, document) => mergeDocument(all, this.#sectionsOf(document, directory), document),
        NOTHING_MERGED,
      ),
    );

    const document = documents.at(-1);
    return document === undefined ? null : { path, directory, document, defaults, services: composeMap(services) };
  }
}

function mapMembers(map: ComposeMap[string], convert: (member: ComposeMap, name: string) => ComposeMap): ComposeMap {
  return Object.fromEntries(
    Object.entries(composeMap(map)).map(([name, definition]) => [name, convert(composeMap(definition), name)]),
  );
}

/** Returns what a document adds to the project, with absolute paths. */
function sectionsOf({ value }: ComposeDocument, directory: string): ComposeMap {
  const withFile = (object: ComposeMap): ComposeMap =>
    object.file ? { ...object, file: resolveComposePath(asText(object.file), directory) } : object;
  const withDevice = (volume: ComposeMap): ComposeMap => {
    const options = composeMap(volume.driver_opts);
    if (volume.driver !== "local" || options.o !== "bind" || !options.device) return volume;
    return { ...volume, driver_opts: { ...options, device: resolveComposePath(asText(options.device), directory) } };
  };

  return {
    ...(value.name !== undefined && { name: value.name }),
    services: mapMembers(value.services, (service) => withAbsolutePaths(service, directory)),
    networks: composeMap(value.networks),
    volumes: mapMembers(value.volumes, withDevice),
    configs: mapMembers(value.configs, withFile),
    secrets: mapMembers(value.secrets, withFile),
  };
}

function mergeDocument(earlier: Merged, sections: ComposeMap, document: ComposeDocument): Merged {
  const kept = withoutReplaced(earlier.project, document, []);
  const merged = mergeMaps(kept, sections, []);
  const services = mapMembers(merged.services, (service) => withListsAsMaps(withoutReplacedEntries(service)));
  const unsettled = earlier.ambiguities.filter((ambiguity) => !isSettled(ambiguity, kept, merged));
  return { project: { ...merged, services }, ambiguities: [...unsettled, ...findAmbiguities(merged, document)] };
}

/** Adds an included project to a document's own sections, which win over it and over later includes. */
function importResources(included: ComposeMap, own: ComposeMap, document: ComposeDocument): ComposeMap {
  const sections = SECTIONS.map((section) => {
    const members = composeMap(own[section]);
    const imported = mapMembers(included[section], (entry, name) =>
      Object.hasOwn(members, name) ? withoutReplaced(entry, document, [section, name]) : entry,
    );
    return [section, mergeMaps(imported, members, [section])];
  });
  return { ...own, ...Object.fromEntries(sections) };
}

/** Removes from the value at `path` the keys that a document resets or overrides. */
function withoutReplaced(value: ComposeMap, { replaced }: ComposeDocument, path: KeyPath): ComposeMap {
  return replaced
    .filter((keys) => keys.length > path.length && path.every((key, index) => keys[index] === key))
    .map((keys) => keys.slice(path.length))
    .reduce(withoutKey, value);
}

function describeCycle(including: readonly string[], again: string, directory: string): string {
  return [...including.slice(including.indexOf(again)), again]
    .map((path) => path.slice(directory.length + 1))
    .join(" → ");
}

function writtenVariableFiles({ value }: ComposeDocument): readonly string[] {
  return Object.values(composeMap(value.services))
    .map(composeMap)
    .flatMap(({ env_file, label_file }) => [...composeList(env_file), ...composeList(label_file)])
    .map((entry) => asText(isComposeMap(entry) ? entry.path : entry));
}

function isAbsolute(written: string): boolean {
  return /^[/~]/.test(written);
}

function remoteFile(address: string): FileProblem {
  const hint = "Copy it into the stack's source, so that a plan can show its changes.";
  return { code: "compose-outside", message: `${address} is a remote file`, hint };
}

export function outsideSource(path: string, directory: string): FileProblem {
  return {
    code: "compose-outside",
    message: `${relativePath(`${directory}/`, path)} is neither in the stack's source nor declared above the stack`,
    hint: "Add it to the role, so that a plan can show its changes.",
    missingPath: path,
  };
}
