import { isWithin } from "../../../kit/paths.ts";
import {
  asText,
  type ComposeMap,
  type ComposeValue,
  composeList,
  composeMap,
  isTrue,
  resolvePath,
} from "./compose-value.ts";
import { networkNames } from "./container-privileges.ts";
import { isInSource, type StackFiles } from "./stack-files.ts";
import type { Mount } from "./stack-model.ts";

/** A merged project with what surrounds it. Secrets are marks. */
export interface Project {
  readonly name: string;
  readonly directory: string;
  readonly value: ComposeMap;
  readonly files: StackFiles;
  /** The content of `.env`. */
  readonly variables: ReadonlyMap<string, string>;
}

type ObjectKind = "volumes" | "networks" | "configs" | "secrets";

function objectOf({ value }: Pick<Project, "value">, kind: ObjectKind, key: string): ComposeMap {
  return composeMap(composeMap(value[kind])[key]);
}

/** Returns the name that the engine gives a volume or network. */
export function engineName(
  project: Pick<Project, "name" | "value">,
  kind: "volumes" | "networks",
  key: string,
): string {
  const { name, external } = objectOf(project, kind, key);
  return asText(name ?? composeMap(external).name) || (isTrue(external) ? key : `${project.name}_${key}`);
}

/** Returns the keys of the project's volumes, networks, configs and secrets that a service uses. */
export function usedObjects(service: ComposeMap): Readonly<Record<ObjectKind, readonly string[]>> {
  const sources = (entries: ComposeValue | undefined): string[] =>
    composeList(entries).map((entry) => (typeof entry === "string" ? entry : asText(composeMap(entry).source)));
  const volumes = Object.values(composeMap(service.volumes)).map(composeMap);
  return {
    volumes: volumes
      .filter(({ type, source }) => type === "volume" && source !== "")
      .map(({ source }) => asText(source)),
    networks: networkNames(service),
    configs: sources(service.configs),
    secrets: sources(service.secrets),
  };
}

export function mountsOf(service: ComposeMap, project: Project): readonly Mount[] {
  const ofPath = (source: string, target: string, isWritable: boolean): Mount => {
    return { kind: isInSource(source, project.files) ? "shipped" : "path", source, target, isWritable };
  };
  const volumes = Object.entries(composeMap(service.volumes)).flatMap(([target, written]): Mount[] => {
    const { type, read_only } = composeMap(written);
    const source = asText(composeMap(written).source);
    const isWritable = !isTrue(read_only);
    if (type === "bind") return [ofPath(source, target, isWritable)];
    if (type !== "volume") return [];
    if (source === "") return [{ kind: "anonymous", source, target, isWritable }];

    const volume: Mount = { kind: "volume", source: engineName(project, "volumes", source), target, isWritable };
    // The local driver can put any directory or device of the node behind a volume.
    const device = asText(composeMap(objectOf(project, "volumes", source).driver_opts).device);
    return /^[./~]/.test(device) ? [volume, ofPath(resolvePath(device, project.directory), "", isWritable)] : [volume];
  });

  const files = (["configs", "secrets"] as const).flatMap((kind) =>
    usedObjects(service)[kind].flatMap((key): Mount[] => {
      const { file } = objectOf(project, kind, key);
      return file === undefined ? [] : [{ ...ofPath(asText(file), "", false), isObjectFile: true }];
    }),
  );
  return [...volumes, ...files];
}

/** Returns the entries of `env_file` and `label_file`. */
export function variableFilesOf(service: ComposeMap): readonly { key: string; path: string; isRequired: boolean }[] {
  return ["env_file", "label_file"].flatMap((key) =>
    composeList(service[key]).map((entry) => {
      const { path, required = "true" } = composeMap(entry);
      return { key, path: asText(path), isRequired: isTrue(required) };
    }),
  );
}

/** Lists those of them that the role must provide. An optional one in the stack's directory is left to the node. */
export function neededVariableFiles(service: ComposeMap, directory: string): ReturnType<typeof variableFilesOf> {
  return variableFilesOf(service).filter(
    ({ path, isRequired }) => path !== `${directory}/.env` && (isRequired || !isWithin(path, directory)),
  );
}

export interface ServiceInputs {
  /** Everything that decides how its containers are created. Nodes have digests of this, so its form must not change. */
  readonly settings: { readonly files: Readonly<Record<string, string | undefined>>; readonly [key: string]: unknown };
  /** The shipped files that they read. */
  readonly paths: readonly string[];
}

/** Keeps only the files that Compose reads when it creates a container. */
export function withoutMountedFiles({ settings, paths }: ServiceInputs, service: ComposeMap): ServiceInputs {
  const kept = paths.filter((path) => variableFilesOf(service).some((file) => file.path === path));
  const files = Object.fromEntries(kept.map((path) => [path, settings.files[path]]));
  return { settings: { ...settings, files }, paths: kept };
}

function textOf(files: StackFiles, path: string): string {
  return new TextDecoder().decode(files.get(path)?.content.bytes() ?? new Uint8Array());
}

export function inputsOf(service: ComposeMap, project: Project): ServiceInputs {
  const { directory, files, variables } = project;
  const { profiles: _profiles, ...definition } = service;
  const objects = objectsUsedBy(service, project);
  const mounted = mountsOf(service, project)
    .filter(({ source }) => isWithin(source, directory))
    .map(({ source }) => source);

  const variableFiles = variableFilesOf(service).map(({ path }) => path);
  const isRead = (path: string): boolean =>
    variableFiles.includes(path) || mounted.some((mount) => isWithin(path, mount));
  const named = variablesNamedBy(service, project);
  const used = [...variables].filter(([name]) => named.has(name) || isRead(`${directory}/.env`));

  const exported = variableFiles.flatMap((path) =>
    Array.from(
      textOf(files, path).matchAll(/^[ \t]*export[ \t]+(\w+)\s*$/gm),
      ([, name = ""]) => variables.get(name) ?? null,
    ),
  );

  const paths = [...files.keys()].filter(isRead);
  const hashes = paths.map((path) => [path, files.get(path)?.content.sha256]);
  return {
    settings: {
      directory,
      definition,
      objects: Object.fromEntries(objects),
      variables: Object.fromEntries(used),
      files: Object.fromEntries(hashes),
      targets: Object.keys(composeMap(service.volumes)),
      exported,
    },
    paths,
  };
}

export function objectsUsedBy(service: ComposeMap, project: Project): readonly (readonly [string, ComposeMap])[] {
  return Object.entries(usedObjects(service)).flatMap(([kind, keys]) =>
    keys.map((key) => [`${kind} ${key}`, objectOf(project, kind as ObjectKind, key)] as const),
  );
}

/** Returns the variables that reach a container by their bare names, or through `${NAME}` in an `env_file`. */
export function variablesNamedBy(service: ComposeMap, project: Project): ReadonlySet<string> {
  return new Set([
    ...Object.entries(composeMap(service.environment))
      .filter(([, value]) => value === null)
      .map(([name]) => name),
    ...objectsUsedBy(service, project).map(([, object]) => asText(object.environment)),
    ...variableFilesOf(service).flatMap(({ path }) => {
      const text = textOf(project.files, path);
      return Array.from(text.matchAll(/\$\{?(\w+)|^\s*(\w+)\s*$/gm), ([, used, bare]) => used ?? bare ?? "");
    }),
  ]);
}
