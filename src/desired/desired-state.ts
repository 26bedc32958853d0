import type { Diagnostic } from "../kit/diagnostic.ts";
import type { TimeWindow } from "../kit/hours.ts";
import type { CodeHistory } from "../model/code-history.ts";
import type { NotificationType } from "../model/document/cloud-event.ts";
import type { FileContent } from "../model/file-content.ts";
import type { Facts } from "../model/node/declared-facts.ts";
import type { NodeTarget, NodeTransport } from "../model/node/node.ts";
import type { OnRelease } from "../model/node/owned-resource.ts";
import type { RehearsalSettings } from "../model/rehearsal/settings.ts";
import type { AllowedSecretSources } from "../model/secret/secret-ref.ts";
import type { ConvertedRole } from "../ports/file-converter.ts";
import type { DeclaredResource } from "../resources/contract.ts";
import type { ExpectedData } from "../resources/data/data-set.ts";
import type { TemplateValueMap } from "../templates/jinja/value.ts";
import type { Parcel } from "./parcels/parcel.ts";
import type { UpgradePaths } from "./parcels/upgrade-paths.ts";
import type { Profile } from "./schema/profile.ts";

/** The validated contents of a fleet repository, as `loadDesired` returns them when there are no errors. */
export interface DesiredState {
  /** The warnings that are errors unless an earlier commit has them too, if there are any. */
  readonly errorsIfNew?: readonly Diagnostic[];
  readonly fleet: Fleet;
  /** The nodes, sorted by name. */
  readonly nodes: readonly Node[];
  /** The service profiles, keyed and sorted by name. */
  readonly profiles: ReadonlyMap<string, Profile>;
  /** The roles, keyed and sorted by name. */
  readonly roles: ReadonlyMap<string, Role>;
  /** Reads the last version of a deleted role from git. Returns null if the history does not have it. */
  readonly deletedRole?: ((name: string) => LeftoverPolicy | null) | undefined;
  /**
   * The earlier versions of roles that nodes still have, keyed by digest, if their `drain` or `max_unavailable` is not
   * that of `roles`. Null stands for one whose commit cannot be read. Commands add them once they know observed state.
   */
  readonly earlierRoles?: ReadonlyMap<string, Role | null>;
  /** The nodes that still use a secret which their role has dropped, by unit and reference without revision. Commands add it. */
  readonly droppedSecrets?: ReadonlyMap<string, ReadonlyMap<string, ReadonlySet<string>>>;
  /** How this state compares with each rollback that has not ended, by unit. Commands add it with `earlierRoles`. */
  readonly holdChecks?: ReadonlyMap<string, HoldCheck>;
  /** For the roles that `after` or a freeze may hold, the nodes to which this state gives their previous release. */
  readonly reverts?: ReadonlyMap<string, ReadonlySet<string>>;
  /** The `visitKey` of each role and node that is due, although the node gets what it already has. */
  readonly unchanged?: ReadonlySet<string>;
  /** For the roles whose data may have other writers than this state declares. Commands add it with `earlierRoles`. */
  readonly codeHistories?: ReadonlyMap<string, CodeHistory>;
  /** The data that must not start empty, by node and name. Commands add it once they know observed state. */
  readonly expectedData?: ReadonlyMap<string, ReadonlyMap<string, ExpectedData>>;
  /** The data that each node has, although main no longer gives it to that node. */
  readonly leftData?: ReadonlyMap<string, readonly string[]>;
  /** The units that each node may get without a data policy, because they are as at the admitted commit. */
  readonly admitted?: ReadonlyMap<string, ReadonlySet<string>>;
  /** The generation that main has while this unmerged state is applied. */
  readonly mainGeneration?: number | undefined;
  /** The node on which this run, a `restore`, may begin to replace data. */
  readonly restoring?: string;
  /** Set if that restore reads the node's own repository, which must therefore exist. */
  readonly readsOwnRepository?: boolean;
  /** Each node's path through the upgrades. Commands add it once they know observed state. */
  readonly upgradePaths?: UpgradePaths | undefined;
  /** The parcels, including drafts and withdrawn parcels, keyed and sorted by id. */
  readonly parcels: ReadonlyMap<string, Parcel>;
  /** The encrypted secrets and their recipients, by path. */
  readonly secretFiles: ReadonlyMap<string, FileContent | undefined>;
  /** Values of variables that look like passwords. No diff shows them. */
  readonly exposedSecrets: readonly string[];
  /** Those of them that the roster has, with their places. */
  readonly plaintextVariables?: readonly { readonly file: string; readonly key: string; readonly value: string }[];
}

export interface HoldCheck {
  /** The number of the request that was compared. */
  readonly number: number;
  /** Whether the state ends the hold. */
  readonly isCorrected: boolean;
  /** The ids of the resources that may still have a part of what was rolled back. */
  readonly remains: readonly string[];
  /** Those of them that have changed again since, perhaps by a fix, which a revert would undo too. */
  readonly editedSince?: readonly string[];
  /** Set if the rolled-back commits cannot be rendered, so that every resource that they changed remains. */
  readonly isUncompared?: boolean;
  /** The other roles that have taken over its resources, and are held with it. */
  readonly heirs: readonly string[];
}

export interface Fleet {
  /** Set if fleet.yaml has the key that `migrate` writes. */
  readonly isMigrated?: true;
  readonly generation: number;
  /** The fleet's unique identity, or null if it has none yet. */
  readonly identity: FleetIdentity | null;
  readonly observedBranch: string;
  readonly stages: readonly Stage[];
  readonly rehearsal?: RehearsalSettings;
  readonly vars: TemplateValueMap;
  readonly defaults: {
    readonly user: string;
    readonly port: number;
    readonly become: "sudo" | "none";
    readonly transport: NodeTransport;
    readonly connectTimeoutMs: number;
    readonly stepTimeoutMs: number;
    /** How long a node waits for a new connection after a change that could break SSH access, before it rolls back. */
    readonly confirmWaitMs: number;
    readonly visitTimeoutMs: number;
  };
  /** The secrets that a `secret_ref` is allowed to refer to. */
  readonly secrets: AllowedSecretSources;
  /** The references of the secrets for whose new values no role waits for another. */
  readonly independentSecrets?: readonly string[];
  /** The signer that certifies the SSH key of a GitHub run, or null if the key is stored as a GitHub secret. */
  readonly sshSigner: string | null;
  /** The most nodes that one GitHub job handles when a wave is split, or null if one job handles all nodes. */
  readonly shardSize: number | null;
  readonly rollout: {
    readonly parallel: number;
    readonly failureThreshold: number;
    readonly healthWaitMs: number;
    readonly healthTimeoutMs: number;
    /** Set if the fleet states `health_timeout` itself. */
    readonly hasOwnTimeout?: true;
    readonly heartbeatStaleMs: number;
    /** Whether a role that fails on a node is rolled back, or the rollback is only printed. */
    readonly onFailure: "print" | "rollback";
    /** The hours in which a scheduled run may start risky changes, or null if there is no restriction. */
    readonly hours: TimeWindow | null;
  };
  readonly github?: {
    readonly deployments?: boolean | undefined;
    readonly statuses?: boolean | undefined;
    readonly unattended?: readonly string[] | undefined;
    readonly direct_pushes?: "restart" | undefined;
    readonly allow_comments?: readonly ("restart" | "reboot" | "rollback" | "rollback-to")[] | undefined;
  };
  readonly drift: {
    readonly alertAfter?: number;
    readonly heal: boolean;
    readonly ignore: readonly IgnoredDrift[];
  };
  readonly agents: {
    /** The default account for agents that do not specify `user`. */
    readonly user: string;
    /** The directory that holds the home directories of agent accounts. */
    readonly home: string;
  };
  /** Which parcels must be signed: all, those of `risk: risky`, or none. */
  readonly signatures: "required" | "risky" | "off";
  /** Where to send notifications about rollouts and audits (`url` is a secret reference), or null to send none. */
  readonly notify: {
    readonly url: string;
    readonly on: readonly NotificationType[];
    readonly format: "cloudevents" | "slack";
  } | null;
  /** Withdrawn parcels, which runs no longer apply. */
  readonly withdrawn: readonly { parcel: string; reason: string; by: string; at: string }[];
}

export interface Stage {
  readonly name: string;
  readonly match: readonly string[];
  readonly soakMs: number;
  readonly needsApproval: boolean;
}

export interface FleetIdentity {
  /** The fleet id in lower-case hexadecimal. */
  readonly id: string;
  /** The normalized name of the fleet's git remote, or null if it is not declared. */
  readonly home: string | null;
}

export interface IgnoredDrift {
  readonly host: string;
  readonly resource: string;
  readonly reason: string;
  /** When the exception expires, as an RFC 3339 timestamp or a date. */
  readonly until: string;
}

export interface Node extends Omit<NodeTarget, "jump" | "connectTimeoutMs" | "stepTimeoutMs" | "visitTimeoutMs"> {
  /** Set by the keys `enabled` and `state`. Such a node is never contacted, and a retired one is no target either. */
  readonly inactive?: "disabled" | "retired";
  /** The name of the list from which `node sync` maintains it. */
  readonly source?: string;
  /** The fingerprint of its host key. Only nodes with a `source` have it, because their machines come and go. */
  readonly hostKey?: string;
  readonly class: string;
  readonly jump: string | null;
  readonly aliases: readonly string[];
  /** The roles listed for the node, without the implicit `host` role. */
  readonly roles: readonly string[];
  /** The names of the service profiles that run on the node. Upgrades use them. */
  readonly profiles: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  /** The variables set in the node's own file, before expansion. */
  readonly vars: TemplateValueMap;
  /** The node's groups, lowest priority first. Their roles and facts are already merged into the node's. */
  readonly groups: readonly string[];
  readonly facts: Facts;
  /** The SHA-256 of /etc/machine-id in lower-case hexadecimal, or null if it is not pinned. */
  readonly machineId: string | null;
  readonly agents: readonly Agent[];
  /** Units this node refuses, each with its reason. */
  readonly declines: readonly { unit: string; reason: string; by: string; at: string }[];
  /** Units that an operator claims are applied on this node, without verification. */
  readonly claims: readonly { unit: string; digest: string; note: string; by: string; at: string }[];
  /** A request to take the node over from the fleet that managed it at time `at`, or null if there is none. */
  /** The answers about resources that are no longer declared, by role and id. */
  readonly leftovers: Readonly<Record<string, Readonly<Record<string, LeftoverAnswer>>>>;
  readonly adopt: { readonly reason: string; readonly by: string; readonly at: string } | null;
  readonly down: DownDeclaration | null;
}

/** A long-running interactive program on a node. */
export interface Agent {
  readonly name: string;
  /** The account that the agent runs as, or null for the fleet's default. */
  readonly user: string | null;
  readonly class: string | null;
  readonly runtime: string | null;
  readonly provider: string | null;
  readonly model: string | null;
  readonly enabled: boolean;
  readonly desiredState: "running" | "stopped";
  readonly launch: { readonly command: string; readonly restart: "on-failure" | "always" | "never" };
  readonly env: Readonly<Record<string, string | { readonly secret_ref: string }>>;
}

/** Marks a node as known to be down. Rollouts skip the node, and `recheck` tests whether it is back. */
export interface DownDeclaration {
  readonly reason: string;
  /** How to test whether the node is back: `reachable`, a port on its address such as `tcp:443`, or a URL. */
  readonly recheck: string;
  readonly by: string;
  readonly since: string;
}

export interface RoleRollout extends Partial<Fleet["rollout"]> {
  /** The node to change first. If omitted, the strategy chooses the canary. */
  readonly canary?: string;
  /** Puts two nodes in the first wave, because a single canary cannot reveal race conditions. */
  readonly concurrent?: boolean;
  /** The ids of roles that must be rolled out before this role, on any node. */
  readonly after?: readonly string[];
  /** How many of the role's nodes in one stage may be changing, drained or unhealthy at once. */
  readonly maxUnavailable?: number;
  /** Starts all nodes of a stage at once while none of them has the role. */
  readonly firstInstall?: "together";
}

export function isRendered(role: Role): role is RenderedRole {
  return role.resources !== undefined;
}

/** The inputs from which a role was rendered for one node. */
export interface RoleRendering {
  /** A key shared by nodes that have the same values for all variables that the role reads. */
  readonly cohort: string;
  /** The node facts that the role's templates read. */
  readonly facts: Facts;
  /**
   * A message about the missing fact that keeps the role from being applied to the node, or null if none is missing.
   */
  readonly blockedBy: string | null;
  /** The values of the variables that `vars_schema` marks with `access: true`. Secrets are placeholders. */
  readonly access?: TemplateValueMap;
}

export type Role = RenderedRole | UnrenderedRole;

export interface RenderedRole extends RoleSettings {
  readonly resources: readonly DeclaredResource[];
  /**
   * The role as rendered for each node, unless it reads nothing of its nodes. `resources` then lists the distinct
   * resources of all nodes.
   */
  readonly byNode?: ReadonlyMap<string, Role>;
  readonly nodeDigests?: undefined;
}

/** A role whose resources are unknown. It has no list of them, so no caller can take it for an empty role. */
export interface UnrenderedRole extends RoleSettings {
  readonly resources?: undefined;
  readonly byNode?: undefined;
  /** Set if a plan has skipped the rendering: the digest that it would give for each node. */
  readonly nodeDigests?: ReadonlyMap<string, string>;
}

/** The ids of the resources of each `for_each`, by a key for its entry. Only a loop without items has an empty list. */
export type Loops = ReadonlyMap<string, readonly string[]>;

/** The settings of a role that decide what happens to its leftovers. */
export type LeftoverPolicy = Pick<RoleSettings, "mode" | "onRelease">;

export type LeftoverAnswer = "keep" | "remove";

export interface RoleSettings {
  /** The inputs of the rendering. Only entries of `byNode` have this field. */
  readonly rendering?: RoleRendering;
  readonly name: string;
  readonly version: number;
  readonly description: string;
  readonly requires: readonly string[];
  /** The roles under `mutually_exclusive`, if there are any. */
  readonly excludes?: readonly string[];
  readonly mode: "enforce" | "observe";
  readonly risk: "risky" | "safe";
  readonly onRelease: OnRelease | undefined;
  /** Only a rendered role has this field. */
  readonly loops?: Loops | undefined;
  readonly reboot: "never" | "if-needed";
  /** The role's overrides of the fleet's rollout settings. */
  readonly rollout: RoleRollout;
  readonly drain?: Drain | undefined;
  /** The SHA-256 of the manifest and the role's files, which identifies the rollout. */
  readonly digest: string;
  readonly converted?: ConvertedRole;
}

export interface Drain {
  /** Selectors of the nodes that run the commands. If it is empty, the drained node does. */
  readonly on: readonly string[];
  /** Selectors of the nodes that are drained. By default, all are. */
  readonly only?: readonly string[] | undefined;
  readonly out: string;
  readonly in: string;
}
