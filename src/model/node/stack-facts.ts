import { sha256Hex } from "../../kit/digest.ts";
import type { ExitVerdict } from "./crash-watch.ts";
import type { RunningServer } from "./servers.ts";
import { STATE_DIRECTORY } from "./state-directory.ts";

/** The Compose projects of a node. It lists all of them, because a renamed stack must find its former containers. */
export interface StackFacts {
  /** Whether the container engine answered. If it did not, `containers` is empty although there may be some. */
  readonly engine: "running" | "missing" | "stopped" | "unreachable";
  /** Whether Docker is there as a snap, which counts as missing. */
  readonly hasSnap?: boolean;
  readonly containers: readonly ContainerFact[];
  /** What rollcall has deployed, by the stack's name. */
  readonly records: ReadonlyMap<string, StackRecord>;
  /** The volumes and paths of deployed services that hold data. A simulated node does not know them. */
  readonly storage?: ReadonlyMap<string, StorageFact>;
  /** The services whose temporary container or redirect may still exist. */
  readonly leftovers?: readonly Leftover[];
  /** The stacks that `state: stopped` has stopped, and whose restart policies have not been restored since. */
  readonly stopped?: readonly string[];
  /** What the projects that rollcall has not recorded were created from, by name. */
  readonly origins?: ReadonlyMap<string, ProjectOrigin>;
  /** The files that recorded stacks have shipped, by name. */
  readonly shipped?: ReadonlyMap<string, ShippedList>;
  /** The networks that were asked for and exist, by name. */
  readonly networks?: ReadonlyMap<string, NetworkFact>;
  /**
   * Other digests that the node may have recorded, from a converter. A service's is under its release digest, and that
   * of a volume or network under `KIND NAME DIGEST`.
   */
  readonly aliases?: ReadonlyMap<string, string>;
}

export interface NetworkFact {
  readonly subnets: readonly string[];
  readonly internal: boolean;
  readonly ipv6: boolean;
}

export interface Leftover {
  readonly stack: string;
  readonly service: string;
}

export interface PublishedPort {
  /** Empty for all addresses of the node. */
  readonly address: string;
  /** A port or range of the node, or nothing if the engine chooses one. */
  readonly published: string;
  readonly target: string;
  readonly protocol: string;
}

export interface ProjectOrigin {
  /** The image of each service, as its Compose file named it. */
  readonly images: ReadonlyMap<string, string>;
  /** Its Compose files, or null if its containers cannot be created again from what is on the node. */
  readonly files: readonly string[] | null;
}

export interface ShippedList {
  /** The digest of the listed paths, or null if the node has no list. */
  readonly digest: string | null;
  /** Without a list, the paths that a converter has found to be the stack's. */
  readonly inferred?: readonly string[];
  /**
   * Whether each listed file that exists has been edited on the node. It is empty if the list is up to date. Without a
   * list, it has all files that rollcall has written in the stack's directory.
   */
  readonly edited: ReadonlyMap<string, boolean>;
}

export interface StorageFact {
  /** `empty` has nothing but directories. `other` is a file, or a volume whose data is elsewhere. */
  readonly state: "missing" | "empty" | "filled" | "other";
  /** The directory's inode and time of birth. */
  readonly identity: string;
}

/** Where a service that holds data kept it at its last start. */
export interface RecordedStorage extends MountFact {
  readonly service: string;
  /** Null if it is no directory of the node. */
  readonly identity: string | null;
}

export interface ContainerFact {
  /** The first twelve digits of its id. */
  readonly id: string;
  readonly stack: string;
  readonly service: string;
  /** The directory in which Compose created it. */
  readonly directory: string;
  /** The engine's word, such as `running`, `restarting` or `exited`. */
  readonly status: string;
  /** `starting`, `healthy` or `unhealthy`, or null without a health check. */
  readonly health: string | null;
  /** How often the engine has restarted it. Starting it by hand resets the count. */
  readonly restarts: number;
  /** How its process last ended, if the engine has restarted it or is about to. */
  readonly lastExit?: ExitVerdict | undefined;
  /** The server that runs in it, or null. It is unknown if the container does not run, or on a simulated node. */
  readonly server?: RunningServer | null | undefined;
  readonly exitCode: number;
  /** The milliseconds since it last started. */
  readonly ageMs: number;
  /** An id that changes with every start. */
  readonly invocation: string;
  readonly imageId: string;
  /** Whether it has the recorded configuration. The node compares that, because Compose's hash covers secrets. */
  readonly hasRecordedConfiguration: boolean;
  /** Set if it has no restart policy, and its stack is among the `stopped` ones. */
  readonly isRestartOff?: boolean;
  /** Whether the container whose network it has joined is gone, or runs without it. */
  readonly isCutOff?: boolean;
  readonly writableMounts: readonly MountFact[];
  readonly ports: readonly PublishedPort[];
  /** Whether it was restarted while it was watched. */
  readonly replaced: boolean;
  /** The last lines that it logged, if something is wrong with it. Secrets in them are not masked yet. */
  readonly said: readonly string[];
}

export interface MountFact {
  /** A path on the node, or the name of a volume. */
  readonly source: string;
  readonly target: string;
}

export interface StackRecord {
  /** The version of the record's format. */
  readonly version: number;
  readonly role: string;
  readonly directory: string;
  /** The Compose files, relative to `directory`. */
  readonly files: readonly string[];
  readonly services: ReadonlyMap<string, DeployedService>;
  readonly storage: readonly RecordedStorage[];
  /**
   * The services that the node's Compose reads differently than when they were created. It is null if the node cannot
   * tell, because it has no hashes from its present version of Compose.
   */
  readonly reread: readonly string[] | null;
  /** The services whose change has ended before their proxies were reloaded. */
  readonly moving: readonly string[];
  readonly hidden: readonly HiddenFile[];
}

/** A file in a service's volume that is older than the one which an image has at that place. */
export interface HiddenFile {
  readonly service: string;
  readonly imageId: string;
  /** Where the volume is mounted. */
  readonly target: string;
  /** Its path on the node. */
  readonly file: string;
}

/** What the containers of one service were created from. A job is recorded once it has succeeded. */
export interface DeployedService {
  /** Its line in the record. */
  readonly line: string;
  /** The digest of its definition and its mounted files, without secret values. */
  readonly digest: string;
  /** Set if a converter has inferred that digest, and the node has no record of its storage. */
  readonly isInferred?: true;
  /** Its declared scale, or null if that is unknown. */
  readonly replicas: number | null;
  /** The digest that the rotation of an encrypted secret does not change, if it was recorded. */
  readonly releaseDigest?: string | undefined;
  /** A salted hash of its secret values, which must stay out of reports. */
  readonly secrets: string;
  readonly image: string;
  readonly imageId: string;
  /** The digest under which the registry served the image, or `-` for a local image. */
  readonly imageDigest: string;
  /** For a service under `reload_with`, `digest` and `secrets` without its mounted files. */
  readonly base: { readonly digest: string; readonly secrets: string } | null;
  /** The digest of its labels for Traefik, or null if it has none. */
  readonly routing: string | null;
}

export const STACK_RECORD_VERSION = 1;

/** The seconds for which a container may crash because another one, such as its database, has just started. */
export const START_GRACE_SECONDS = 30;

export function stackRecordPath(stack: string): string {
  return `${STATE_DIRECTORY}/stack-${stack}`;
}

export function shippedListPath(stack: string): string {
  return `${stackRecordPath(stack)}.shipped`;
}

export function stoppedListPath(stack: string): string {
  return `${stackRecordPath(stack)}.stopped`;
}

export function shippedListDigest(paths: readonly string[]): string {
  return sha256Hex(paths.map((path) => `${path}\n`).join(""));
}

/** Returns the lines that open a record. One line for each service follows them. */
export function stackRecordHeader({
  role,
  directory,
  files,
  profiles = [],
}: Pick<StackRecord, "role" | "directory" | "files"> & { readonly profiles?: readonly string[] }): string {
  const lists = [...files.map((file) => `file ${file}`), ...profiles.map((profile) => `profile ${profile}`)];
  return [`stack ${STACK_RECORD_VERSION} ${role}`, `path ${directory}`, ...lists].join("\n");
}

/** Parses the lines of a record, or returns null if they are not one. Other words of a service's line stay on the node. */
export function parseStackRecord(lines: readonly string[]): StackRecord | null {
  const valuesOf = (kind: string): string[] =>
    lines.flatMap((line) => (line.startsWith(`${kind} `) ? line.slice(kind.length + 1) : []));
  const [, version, role] = /^(\d+) (\S+)/.exec(valuesOf("stack")[0] ?? "") ?? [];
  if (version === undefined || role === undefined) return null;

  const services = valuesOf("service").map((line) => {
    const [name = "", scale = "", secrets = "", image = "", imageId = "", imageDigest = "-", ...later] =
      line.split(" ");
    const [, digest = "-", releaseDigest, baseDigest = "-", baseSecrets = "-", labels = "-"] = later;
    const routing = labels === "-" ? null : labels;
    const base = baseDigest === "-" ? null : { digest: baseDigest, secrets: baseSecrets };
    const replicas = /^\d{1,4}$/.test(scale) ? Number(scale) : null;
    return [
      name,
      { line, digest, replicas, releaseDigest, secrets, image, imageId, imageDigest, base, routing },
    ] as const;
  });

  const [directory = ""] = valuesOf("path");
  const reread = lines.includes("compared") ? valuesOf("reread") : null;
  return {
    version: Number(version),
    role,
    directory,
    files: valuesOf("file"),
    services: new Map(services),
    storage: valuesOf("storage").map(parseStorage),
    reread,
    moving: valuesOf("moving"),
    hidden: valuesOf("hidden").map(parseHiddenFile),
  };
}

function parseHiddenFile(line: string): HiddenFile {
  const [service = "", imageId = "", target = "", ...file] = line.split(" ");
  return { service, imageId, target, file: file.join(" ") };
}

function parseStorage(line: string): RecordedStorage {
  const [service = "", target = "", identity = "-", ...source] = line.split(" ");
  return {
    service,
    source: source.join(" "),
    target: decodeTarget(target),
    identity: identity === "-" ? null : identity,
  };
}

/** Makes one word of a mount's target, which is empty for the directory behind a volume. */
export function encodeTarget(target: string): string {
  return target.replace(/[%+ \p{Cc}]/gu, encodeURIComponent) || "-";
}

export function decodeTarget(word: string): string {
  try {
    return word === "-" ? "" : decodeURIComponent(word.replaceAll("+", " "));
  } catch {
    return word;
  }
}
