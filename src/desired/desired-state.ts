import type { Hours } from "../kit/hours.ts";
import type { Notice } from "../model/document/cloud-event.ts";
import type { FileContent } from "../model/file-content.ts";
import type { Facts } from "../model/node/declared-facts.ts";
import type { NodeTarget, NodeTransport } from "../model/node/node.ts";
import type { SecretReach } from "../model/secret/secret-ref.ts";
import type { Declared } from "../resources/contract.ts";
import type { ValueMap } from "../templates/jinja/value.ts";
import type { Parcel } from "./parcels/parcel.ts";
import type { Profile } from "./schema/profile.ts";

/** Everything a fleet repository declares, validated: what `loadDesired` returns when there is no error (DESIGN §3). */
export interface DesiredState {
  readonly fleet: Fleet;
  /** By name, sorted. */
  readonly nodes: readonly Node[];
  /** By name, sorted. */
  readonly profiles: ReadonlyMap<string, Profile>;
  /** By name, sorted. */
  readonly roles: ReadonlyMap<string, Role>;
  /** By id, sorted; drafts and withdrawn ones too. */
  readonly parcels: ReadonlyMap<string, Parcel>;
  /** The encrypted secrets and their recipients, by path. */
  readonly secretFiles: ReadonlyMap<string, FileContent | undefined>;
  /** Values of variables that look like passwords. No diff shows them. */
  readonly exposedSecrets: readonly string[];
}

export interface Fleet {
  /** The roles that had `on_release: remove` when the fleet was migrated. */
  readonly removeOnRelease?: readonly string[];
  readonly generation: number;
  /** Which fleet this is (DESIGN §3.7); null: it has no identity yet. */
  readonly identity: FleetIdentity | null;
  readonly observedBranch: string;
  readonly stages: readonly Stage[];
  readonly vars: ValueMap;
  readonly defaults: {
    readonly user: string;
    readonly port: number;
    readonly become: "sudo" | "none";
    readonly transport: NodeTransport;
    readonly connectTimeoutMs: number;
    readonly stepTimeoutMs: number;
    /** How long a change that could cut the way in waits for a new connection, before the node takes it back. */
    readonly confirmWaitMs: number;
    readonly visitTimeoutMs: number;
  };
  /** What a `secret_ref` may name. */
  readonly secrets: SecretReach;
  /** Who signs the SSH key of a run in GitHub; null: the key is a secret there. */
  readonly sshSigner: string | null;
  /** How many nodes a job in GitHub carries out where waves are larger; null: one job carries out all. */
  readonly shardSize: number | null;
  readonly rollout: {
    readonly parallel: number;
    readonly failureThreshold: number;
    readonly healthWaitMs: number;
    readonly healthTimeoutMs: number;
    readonly heartbeatStaleMs: number;
    /** What a role does on a node where it fails. */
    readonly onFailure: "print" | "rollback";
    /** When a scheduled run may begin with what is risky; null: always. */
    readonly hours: Hours | null;
  };
  readonly github?: { readonly deployments?: boolean | undefined; readonly statuses?: boolean | undefined };
  readonly drift: {
    readonly alertAfter?: number;
    readonly heal: boolean;
    readonly ignore: readonly IgnoredDrift[];
  };
  readonly agents: {
    /** The login of agents that name none. */
    readonly user: string;
    /** Where their logins have their homes. */
    readonly home: string;
  };
  /** Which parcels must be signed: all, those of `risk: risky`, or none. */
  readonly signatures: "required" | "risky" | "off";
  /** Who is told of rollouts and audits, by the reference of a secret; null: nobody. */
  readonly notify: { readonly url: string; readonly on: readonly Notice[] } | null;
  /** Parcels that no run carries out any more. */
  readonly withdrawn: readonly { parcel: string; reason: string; by: string; at: string }[];
}

export interface Stage {
  readonly name: string;
  readonly match: readonly string[];
  readonly soakMs: number;
  readonly needsApproval: boolean;
}

export interface FleetIdentity {
  /** Lower-case hex. */
  readonly id: string;
  /** Stable name of the repository where it lives (model/remote-name.ts); null: it does not say. */
  readonly home: string | null;
}

export interface IgnoredDrift {
  readonly host: string;
  readonly resource: string;
  readonly reason: string;
  /** RFC 3339, or a date. */
  readonly until: string;
}

export interface Node extends Omit<NodeTarget, "jump" | "connectTimeoutMs" | "stepTimeoutMs" | "visitTimeoutMs"> {
  /** Set by the deprecated keys `enabled` and `state`. Such a node is never contacted, and a retired one is no target either. */
  readonly inactive?: "disabled" | "retired";
  readonly class: string;
  readonly jump: string | null;
  readonly aliases: readonly string[];
  /** As listed; `host` is not repeated here. */
  readonly roles: readonly string[];
  /** Kinds of service that run there, for upgrades. */
  readonly profiles: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  /** Its own layer of variables, as written. */
  readonly vars: ValueMap;
  /** In rising priority. Their roles and facts are included in the node's. */
  readonly groups: readonly string[];
  readonly facts: Facts;
  /** Lower-case hex SHA-256 of /etc/machine-id; null: not pinned. */
  readonly machineId: string | null;
  readonly agents: readonly Agent[];
  /** Units this node refuses, each with its reason. */
  readonly declines: readonly { unit: string; reason: string; by: string; at: string }[];
  /** Units a person says are in place here without proof. */
  readonly claims: readonly { unit: string; digest: string; note: string; by: string; at: string }[];
  /** It is to be taken over from the fleet that it obeyed at that moment (DESIGN §3.7). */
  readonly adopt: { readonly reason: string; readonly by: string; readonly at: string } | null;
  readonly down: DownVerdict | null;
}

/** A long-running interactive program on a node (DESIGN §3.6). */
export interface Agent {
  readonly name: string;
  /** The login that it runs as; null: the fleet's. */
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

/** A node that is known to be down: in no wave, asked again by `recheck`. */
export interface DownVerdict {
  readonly reason: string;
  /** `reachable`, `tcp:443` at the node's address, or a URL. */
  readonly recheck: string;
  readonly by: string;
  readonly since: string;
}

export interface RoleRollout extends Partial<Fleet["rollout"]> {
  /** The node that goes first; left out: the strategy chooses (DESIGN §3.4). */
  readonly canary?: string;
  /** Two nodes in the first wave: one alone is blind to races (rollout-model §4). */
  readonly concurrent?: boolean;
  /** Ids of the roles that are rolled out first, on whichever nodes they are. */
  readonly after?: readonly string[];
  /** How many of its nodes in one stage may be changing, drained or unhealthy at once. */
  readonly maxUnavailable?: number;
}

/** What a role with `syntax: jinja` was rendered from for a node. */
export interface RoleRendering {
  /** Equal for nodes with the same values of the variables that the role reads. */
  readonly cohort: string;
  /** The facts that it read. */
  readonly facts: Facts;
  /** Why the node cannot get the role yet: a fact is missing. */
  readonly blockedBy: string | null;
}

export interface Role {
  /** With `syntax: jinja`, the role as each node gets it. `resources` then has every distinct record of any node. */
  readonly byNode?: ReadonlyMap<string, Role>;
  /** Of an entry of `byNode`. */
  readonly rendering?: RoleRendering;
  readonly name: string;
  readonly version: number;
  readonly description: string;
  readonly requires: readonly string[];
  readonly mode: "enforce" | "observe";
  readonly risk: "risky" | "safe";
  readonly onRelease: "keep" | "remove";
  readonly reboot: "never" | "if-needed";
  /** What its rollouts want otherwise than the fleet. */
  readonly rollout: RoleRollout;
  readonly drain?: { readonly on: readonly string[]; readonly out: string; readonly in: string } | undefined;
  readonly resources: readonly Declared[];
  /** Names the rollout: SHA-256 over manifest and shipped files (DESIGN §3.2). */
  readonly digest: string;
}
