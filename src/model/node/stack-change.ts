import type { ImageBuild } from "./image-build.ts";
import type { DeployedService, PublishedPort } from "./stack-facts.ts";

/** A stack's name, and where its Compose files are on the node. */
export interface StackPlace {
  readonly name: string;
  readonly directory: string;
  readonly files: readonly string[];
  /** The active profiles, if `.env` need not name them. */
  readonly profiles?: readonly string[];
  /** Set if the stack states its `timeout`, which slow health checks then do not extend. */
  readonly hasTimeout?: true;
}

/** The input of the operation that lets the node's Compose read a stack's files before they are in place. */
export interface StackValidation {
  readonly stack: StackPlace;
  /** The files that Compose reads, with a dummy for each secret. */
  readonly texts: readonly { readonly name: string; readonly text: string }[];
  readonly objects: readonly EngineObject[];
  /** The services that are about to be created. */
  readonly services: readonly ServiceGrants[];
}

/** What the plan showed of a service's image, privileges and mounts. Compose must not read more than that. */
export interface ServiceGrants {
  readonly name: string;
  readonly grants: readonly string[];
}

/** The input of the operation that records Compose's hash of each service before the files change. */
export interface StackHashes {
  readonly stack: string;
  /** The paths of the files that Compose reads. */
  readonly sources: readonly string[];
}

export interface DatabaseLogin {
  readonly client: "postgres" | "mysql";
  readonly user: string;
}

/** The input of the operation that asks a running database whether it accepts the password that it is about to get. */
export interface PasswordCheck {
  readonly stack: string;
  readonly service: string;
  /** The container's variable with the present password. */
  readonly variable: string;
  readonly login: DatabaseLogin | null;
  readonly password: string;
  /** Whether a rejected password fails the operation. */
  readonly isRequired: boolean;
}

/** A TCP port of 127.0.0.1 that a temporary container serves while the service's own one is replaced. */
export type SwitchedPort = Pick<PublishedPort, "published" | "target">;

/** The ways in which a service that starts first is reached. */
export interface Switch {
  readonly ports: readonly SwitchedPort[];
  /** Set if other containers call it by its name. */
  readonly callers: {
    /** The keys of its networks in the Compose file. */
    readonly networks: readonly string[];
    /** The names of its container, which the temporary one must answer to as well. */
    readonly aliases: readonly string[];
    readonly reloads: readonly CallerReload[];
  } | null;
}

/** A service under `reload_with` that shares a network with the one that changes. */
export interface CallerReload {
  readonly stack: string;
  readonly isOwnStack: boolean;
  /** Set if the same visit changes its stack earlier, so that a test before the visit would say nothing. */
  readonly changesFirst?: boolean;
  /** Whether it looks a name up only when it loads its files. */
  readonly remembersAddresses: boolean;
  readonly service: string;
  readonly run: readonly string[];
  /** It must pass before each reload, because Apache exits if it refuses its files. */
  readonly validate?: readonly string[];
  /** The shipped files that it mounts. It is not reloaded if one was edited on the node. */
  readonly files: readonly string[];
}

/** The input of the operation that tests whether a node can start these services first, and reload their proxies. */
export interface SwitchCheck {
  readonly stack: string;
  readonly services: readonly {
    readonly name: string;
    readonly image: string;
    /** The paths in its containers at which something is mounted. */
    readonly targets: readonly string[];
    readonly hasPorts: boolean;
    readonly switched?: readonly SwitchedPort[] | undefined;
  }[];
  /** The reloads without which the change could take a site down. */
  readonly reloads: readonly CallerReload[];
}

/** The input of the operation that records which files a stack ships. */
export interface StackFileList {
  readonly stack: string;
  readonly files: readonly { readonly path: string; readonly sha256: string }[];
}

/** A volume or network of a stack. An engine cannot change their settings once they exist. */
export interface EngineObject {
  readonly kind: "volume" | "network";
  readonly name: string;
  readonly digest: string;
  /** Another digest under which the node may have recorded the same settings. */
  readonly alias?: string;
}

/** An external network. A setting that is not stated has the engine's default, and is not compared. */
export interface EnsuredNetwork {
  readonly name: string;
  readonly subnet?: string | undefined;
  readonly internal?: boolean | undefined;
  readonly ipv6?: boolean | undefined;
  /** `STACK/KEY`, if that stack's Compose file defines the network without `external`. */
  readonly defined_by?: string | undefined;
}

export interface NetworkCreation {
  readonly networks: readonly EnsuredNetwork[];
}

export interface ImagePull {
  readonly stack: string;
  readonly images: readonly {
    readonly image: string;
    readonly policy: "missing" | "always" | "never";
    readonly platform: string | null;
    /** The content of a `config.json` with the registry's login, or null to use root's own logins. */
    readonly login: string | null;
    /** Set if it is built instead. */
    readonly build: ImageBuild | null;
  }[];
}

/** The input of the operation that creates, starts and removes a stack's containers. */
export interface StackChange {
  readonly stack: StackPlace;
  readonly sources: StackHashes["sources"];
  readonly role: string;
  /** Whether the stack takes over containers that rollcall did not create. */
  readonly adopts: boolean;
  /** Set on a node with a backup. With `restored`, the change finishes a restore. */
  readonly data?: "kept" | "restored";
  /** The groups of services to change, in order. Jobs come before the services that do not need to wait for them. */
  readonly groups: readonly (readonly ServiceChange[])[];
  /** The services that the stack no longer has, and the containers that it does not declare. */
  readonly removals: readonly { readonly service: string; readonly containers: readonly string[] }[];
  /** The number of groups that change while the removed services still run, because an old container may need them. */
  readonly groupsBeforeRemovals: number;
  /** Why the change cannot be rolled back, or null if it can. */
  readonly irreversible: string | null;
  /** The stack or project as it was before the change, or null if this is its first install. */
  readonly previous: StackPlace | null;
  readonly before: readonly ServiceBefore[];
  /** The services whose switch an earlier run has not ended. */
  readonly leftovers: readonly string[];
}

/** The input of the operations with which a release saves the stack's data, and starts closed. A plain change then opens it. */
export interface ClosedRelease {
  readonly change: StackChange;
  /** The Compose file that closes it. */
  readonly override: string;
  readonly carried: readonly CarriedStorage[];
  /** The ports of the node that the stack does not have yet. */
  readonly newPorts: readonly PublishedPort[];
  /** The volumes and paths that its backup covers. */
  readonly storage: readonly string[];
  /** Tells a rollback which release the snapshot precedes. */
  readonly generation: number;
}

/** Storage whose dump is loaded into new storage. */
export interface CarriedStorage {
  readonly from: string;
  /** Where the old container has it, as `SERVICE:TARGET`. */
  readonly mount: string;
  /** The new storage, as the node's declaration names it, and as a volume or path. */
  readonly key: string;
  readonly source: string;
}

export interface ServiceChange extends ServiceGrants {
  /** `adopt` lets Compose decide which containers have to be created. A job that is adopted does not run. */
  readonly action: "create" | "adopt" | "restart" | "reload" | "start";
  /** The services that it depends on, also through others. */
  readonly dependencies: readonly string[];
  /** The running services whose namespaces it shares. */
  readonly joins: readonly string[];
  /** Set if its action is `reload`. */
  readonly reload?: ServiceReload | undefined;
  /** The `validate` of its `reload_with`, which must pass before its running container is stopped. */
  readonly validate?: ServiceReload["validate"] | undefined;
  /** In a takeover, the image that it runs under the declared name. Its tag is pointed at that. */
  readonly foundImageId?: string | undefined;
  readonly isJob: boolean;
  /** Whether it holds data and has never run, so that it must not be stopped while it prepares an empty volume. */
  readonly initializes: boolean;
  readonly containerName: string | null;
  /** The files that it mounts and that the stack does not ship. The engine would create a directory for a missing one. */
  readonly neededFiles: readonly string[];
  /** The volumes and paths that must have data, or else be the empty directory with this identity. */
  readonly neededStorage: readonly { readonly source: string; readonly identity: string; readonly override: string }[];
  /** The storage to record once it has started, or null if it holds no data. */
  readonly storage: readonly { readonly source: string; readonly target: string }[] | null;
  readonly image: string;
  /** Whether it gets the recorded image again, wherever its tag points by now. */
  readonly keepsImage: boolean;
  readonly hasVolumes: boolean;
  /** Set for a job that runs. Any other only gets its container. */
  readonly isRun?: true;
  /** Set in a rollback of its role. It gets the image that it had with `releaseDigest`. */
  readonly isReturning?: true;
  readonly digest: string;
  /** Another digest under which the node may have recorded `releaseDigest`. */
  readonly alias?: string | undefined;
  readonly releaseDigest: string;
  readonly secrets: string;
  readonly base: DeployedService["base"];
  readonly routing: DeployedService["routing"];
  readonly replicas: number;
  readonly ports: readonly PublishedPort[];
  /** Set if it starts first. It is then alone in its group. */
  readonly switched?: Switch | undefined;
  /** Without a switch, the proxies that are reloaded after its start. */
  readonly reloads?: readonly CallerReload[] | undefined;
  readonly writableMounts: readonly { readonly source: string; readonly target: string }[];
}

/** How a service loads its new files. The commands are lists of words, and run in its containers. */
export interface ServiceReload {
  /** The files of the stack's source that it mounts singly. */
  readonly files: readonly string[];
  readonly validate: readonly string[] | null;
  readonly run: readonly string[];
}

/** Returns the last fields of a service's line in the record. */
export function recordedDigests({ digest, releaseDigest, base, routing }: ServiceChange): string {
  return [digest, releaseDigest, ...[base?.digest, base?.secrets, routing].map((part) => part ?? "-")].join(" ");
}

/** The state of a changed service before the change. */
export interface ServiceBefore {
  readonly name: string;
  readonly isJob: boolean;
  readonly holdsData: boolean;
  /** The invocation of one of its containers, or null if it had none. */
  readonly invocation: string | null;
  readonly wasRunning: boolean;
  /** Set if it starts first. It has the earlier ports. */
  readonly switched?: Switch | undefined;
  readonly reloads?: ServiceChange["reloads"];
  /** The proxies that were to load new files after it. They have their earlier ones back by then. */
  readonly lateReloads?: ServiceChange["reloads"];
  /** Set if it is new, and a rollback removes it only after the switches, because a new container needs it. */
  readonly outlastsSwitches?: true;
  /** Set if the change reloads it. */
  readonly reload?: ServiceReload | undefined;
  /** Set if the change does more than reload it. */
  readonly validate?: ServiceChange["validate"];
  /** The number of its containers, if only that changes. */
  readonly formerReplicas?: number;
  /** In a takeover, the image that it ran, of which there is no record. */
  readonly found?: { readonly image: string; readonly imageId: string } | undefined;
}

export interface StackRollback {
  readonly stack: StackPlace;
  readonly services: readonly ServiceBefore[];
  /** Whether the change may have given the name of one container to another. */
  readonly movesNames: boolean;
  readonly wasAdopted: boolean;
  /** Set if the change has started closed, so that the data may have to go back first. */
  readonly wasClosed?: true;
  readonly leftovers: readonly string[];
}

export interface StackRestart {
  readonly stack: StackPlace;
  readonly services: readonly {
    readonly name: string;
    readonly image: string;
    readonly holdsData: boolean;
    readonly validate?: ServiceChange["validate"];
    readonly switched?: Switch | undefined;
    readonly reloads?: ServiceChange["reloads"];
  }[];
}

export interface StackStop {
  readonly name: string;
  /** The services in the order in which they stop. Any other container of the project stops first. */
  readonly groups: readonly (readonly string[])[];
}
