import type { ImageBuild } from "../../../model/node/image-build.ts";
import type { DatabaseLogin, EngineObject } from "../../../model/node/stack-change.ts";
import type { PublishedPort } from "../../../model/node/stack-facts.ts";
import type { ResourceProblem } from "../../contract.ts";
import type { DeclaredStorage } from "../../data/data-set.ts";
import type { ComposeMap } from "./compose-value.ts";
import type { StackFiles } from "./stack-files.ts";

/** What the controller reads from a stack's Compose files. */
export interface StackModel {
  /** The files that Compose is given, relative to the stack's directory. */
  readonly files: readonly string[];
  /** The paths of all files that Compose reads. */
  readonly sources: readonly string[];
  /** The paths of the files in the stack's source. */
  readonly shipped: readonly string[];
  /** The files and build contexts that Compose looks for, and that are not in the source. */
  readonly outerPaths: readonly string[];
  /** Whether a file names another by its absolute path, so that a copy in another directory cannot be validated. */
  readonly readsAbsolutePaths: boolean;
  /** The path of the `.env` that each included project would read. */
  readonly includedDotenvs: readonly string[];
  /** The names in its `.env`. */
  readonly variables: readonly string[];
  /** The names that the Compose files take from `.env` if it has them. */
  readonly readVariables: readonly string[];
  /** The listed path of the `.env` in its source, which gives defaults and is not shipped itself. */
  readonly defaultsFile?: string;
  /** The paths under `env_file` of any service or include. */
  readonly variableFiles: readonly string[];
  /** The services of the active profiles, in the order in which they are written. */
  readonly services: readonly ServiceModel[];
  readonly objects: readonly EngineObject[];
  /** Returns what the model was read from. It is a function, so that nothing copies or searches those files. */
  readonly origin?: () => StackOrigin;
  readonly storage: readonly StackStorage[];
  /** Set if it has `rollback_data` or a dump, with which a release may start closed. */
  readonly closing?: StackClosing;
  readonly claims: readonly ServiceClaims[];
  readonly problems: readonly ResourceProblem[];
}

export interface StackClosing {
  /** The Compose file with which nothing reaches the stack. */
  readonly override: string;
  /** Why something would, or null. */
  readonly obstacle: string | null;
}

export interface ServiceDigest {
  /**
   * Covers its definition, its environment and the shipped files that it mounts, with references in place of secrets.
   * Nodes store it, so a change of its form would recreate every container.
   */
  readonly digest: string;
  readonly secrets: readonly { readonly secret_ref: string }[];
}

export interface ServiceModel extends ServiceDigest {
  readonly name: string;
  /** For an image that the stack builds, the tag of that build. */
  readonly image: string;
  /** The name by which Compose knows that image. */
  readonly composeImage: string;
  readonly build: StackBuild | null;
  readonly containerName: string | null;
  readonly pullPolicy: "missing" | "always" | "never";
  readonly platform: string | null;
  readonly replicas: number;
  readonly isJob: boolean;
  /** Whether the Compose file gives it a test. An image's own is not known. */
  readonly hasHealthCheck: boolean;
  readonly healthVerdictMs: number;
  readonly holdsData: boolean;
  /** Whether its image or its mounts are those of a well-known database. */
  readonly isDatabase: boolean;
  /** Empty unless its image reads passwords only into empty storage. */
  readonly passwords: readonly DatabasePassword[];
  /** A digest that the rotation of a secret does not change. A rollback finds the earlier image by it. */
  readonly releaseDigest: string;
  /** For a service under `reload_with`, the digest of all that a reload cannot change: everything but its mounted files. */
  readonly base: ServiceDigest | null;
  /** The digest of its labels for Traefik, or null if it has none. */
  readonly routing: string | null;
  readonly dependsOn: readonly string[];
  /** The services whose namespaces or volumes it uses. It has to be created again whenever they are. */
  readonly sharesWith: readonly string[];
  /** Those of them whose namespaces it uses. It is cut off when one of them starts again. */
  readonly joins: readonly string[];
  /** The name in `network_mode: container:NAME`, which may belong to another stack. */
  readonly networkOwner: string | null;
  /** The services after whose change it restarts, because its `depends_on` says so. */
  readonly restartsWith: readonly string[];
  readonly ports: readonly PublishedPort[];
  /** The paths in its containers that have a mount of any kind. */
  readonly targets: readonly string[];
  readonly mounts: readonly Mount[];
  /** The named volumes and directories among them in which it can keep data. */
  readonly storage: readonly Mount[];
  /** What it may do to the node, apart from its mounts. */
  readonly privileges: readonly string[];
  /** Its image, privileges and mounts in the form in which the node compares them with what its Compose reads. */
  readonly grants: readonly string[];
}

/** A variable of a database that has a secret. Its value and its user have marks in place of secrets. */
export interface DatabasePassword {
  readonly variable: string;
  readonly value: string;
  /** Null if rollcall cannot try it. */
  readonly login: DatabaseLogin | null;
}

/** An image that a stack builds on its nodes. */
export interface StackBuild extends ImageBuild {
  /** Its tag, which ends in a hash of all that goes into it. */
  readonly image: string;
  /** Its directory on the node, and the text of its `.dockerignore`. */
  readonly context: { readonly path: string; readonly ignoreList: string };
  /** The paths on the node of the files that go into it. */
  readonly paths: readonly string[];
}

/** A stack's storage. The node sorts its containers' mounts by the same rule, and also knows the images' volumes. */
export interface StackStorage extends DeclaredStorage {
  /** The engine's name of the volume, the path, or `SERVICE:TARGET`. */
  readonly nodeKey: string;
  /** What `data` says about it, if anything. */
  readonly stated: "include" | "external" | "disposable" | undefined;
  readonly dump?: StorageDump | undefined;
}

/** Text for the container's `sh`, or a program and its arguments. */
export type ContainerCommand = string | readonly string[];

/** How a service writes its storage to a stream, and reads it back. */
export interface StorageDump {
  readonly service: string;
  readonly dump: ContainerCommand;
  readonly load: ContainerCommand;
}

export interface Mount {
  /** `shipped` is a single file of the stack's source. An anonymous volume has an empty source. */
  readonly kind: "path" | "shipped" | "volume" | "anonymous";
  /** A path on the node, or the name that the engine gives the volume. */
  readonly source: string;
  readonly target: string;
  readonly isWritable: boolean;
  /** Set for the file of one of Compose's `configs` or `secrets`, whose target is left empty. */
  readonly isObjectFile?: true;
}

/** What a service shares with the other stacks of its node, besides its ports. */
export interface ServiceClaims {
  readonly service: string;
  readonly containerNames: readonly string[];
  readonly networks: readonly JoinedNetwork[];
  /** The routers and services that its labels define, such as `http.routers.shop`. */
  readonly traefik: readonly string[];
  /** The mounts whose relative paths leave the stack's directory. */
  readonly outsideMounts: readonly Mount[];
}

export interface JoinedNetwork {
  readonly key: string;
  /** The name that the engine gives it. */
  readonly name: string;
  readonly isExternal: boolean;
  /** Whether the stack gives it an IPv4 subnet, so that it takes none from the engine's pools. */
  readonly hasSubnet: boolean;
  /** The service's names there, besides its own. */
  readonly aliases: readonly string[];
}

export const EMPTY_STACK: StackModel = {
  files: [],
  sources: [],
  shipped: [],
  outerPaths: [],
  readsAbsolutePaths: false,
  includedDotenvs: [],
  variables: [],
  readVariables: [],
  variableFiles: [],
  services: [],
  objects: [],
  storage: [],
  claims: [],
  problems: [],
};

/** Returns the volumes that a stack mounts and does not define. */
export function externalVolumesOf({ services, objects }: StackModel): readonly string[] {
  const mounted = services.flatMap(({ mounts }) => mounts).filter(({ kind }) => kind === "volume");
  const defined = new Set(objects.filter(({ kind }) => kind === "volume").map(({ name }) => name));
  return [...new Set(mounted.map(({ source }) => source))].filter((volume) => !defined.has(volume));
}

/** Lists the mounted paths that the stack's files do not provide. */
export function mountedPathsOf({ services }: StackModel): readonly string[] {
  const mounted = services.flatMap(({ mounts }) => mounts).filter(({ kind }) => kind === "path");
  return [...new Set(mounted.map(({ source }) => source))];
}

/** Returns these services and all that they depend on. */
export function dependenciesOf(roots: readonly string[], services: readonly ServiceModel[]): ReadonlySet<string> {
  const names = new Set(roots);
  // The loop also visits the names that it adds.
  for (const name of names) {
    const service = services.find((candidate) => candidate.name === name);
    for (const dependency of service?.dependsOn ?? []) names.add(dependency);
  }
  return names;
}

export interface StackOrigin {
  /** The merged Compose files. */
  readonly value: ComposeMap;
  readonly files: StackFiles;
  /** The content of `.env`. */
  readonly variables: ReadonlyMap<string, string>;
  /** Whether an included project has variables of its own. */
  readonly includesVariables: boolean;
}
