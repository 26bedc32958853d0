import type { FileContent } from "../../model/file-content.ts";
import type { Artifact } from "../../model/upgrade-operation.ts";
import type { VerifyReader } from "../../resources/procedure/verify.ts";
import type { CommandKeys, GroupKeys, StrategyKeys, UpgradeKeys } from "../schema/parcel.ts";

/** A change that happens once on each target (DESIGN §3.3), as `parcels/<id>/` declares it. */
export interface Parcel {
  readonly id: string;
  readonly title: string;
  /** Nodes and selectors as written; {@link Registration.targets} are what counts, but of an upgrade. */
  readonly selectors: readonly string[];
  readonly change: ParcelSteps | Patch | Upgrade | Group;
  /** What it ships: files under `payload/`, or an upgrade's under `templates/`, by their path from there, sorted. */
  readonly files: readonly PayloadFile[];
  readonly risk: "risky" | "safe";
  readonly canary: string | null;
  readonly concurrent: boolean;
  readonly start: CommandKeys["start"];
  readonly reboot: CommandKeys["reboot"];
  /** Ids of units. */
  readonly after: readonly string[];
  /** Ids of parcels. */
  readonly supersedes: readonly string[];
  /** Lower-case hex SHA-256 of parcel.yaml, which names every other file by its hash. */
  readonly digest: string;
  /** null: it is a draft, which no run carries out. */
  readonly registration: Registration | null;
  /** Why a run must not carry it out; null: nothing is known against it. */
  readonly refusal: { readonly detail: string; readonly hint: string } | null;
}

/** `kind: command`: all that runs on a node. */
export interface ParcelSteps {
  readonly kind: "command";
  readonly shell: CommandKeys["shell"];
  readonly apply: string;
  readonly verify: string | VerifyReader;
  readonly rollback: string | null;
  readonly backup: readonly string[];
  readonly onFailure: CommandKeys["on_failure"];
  readonly confirm: boolean;
  readonly runAs: string | null;
}

/** `kind: patch`: the package updates that are available when it runs. */
export interface Patch {
  readonly kind: "patch";
  readonly updates: "all" | "security";
  readonly exclude: readonly string[];
  readonly timeoutMs: number;
}

/** `kind: upgrade` (DESIGN §3.5): a new version of a running service, or new configs for the version that runs. */
export interface Upgrade {
  readonly kind: "upgrade";
  readonly profile: string;
  /** Versions that it starts from; null: any. */
  readonly sources: readonly string[] | null;
  readonly program: string;
  readonly version: string;
  /** One for each architecture, or one for all; empty: only configs change. */
  readonly artifacts: readonly Artifact[];
  readonly confirm: boolean;
  readonly migration: UpgradeKeys["state_compatibility"]["migration_type"];
  readonly notes: string | null;
  readonly recoveryPlan: string | null;
  readonly configs: readonly ConfigChange[];
  readonly strategy: StrategyKeys;
  /** False: that of its group is taken, where it is in one. */
  readonly hasStrategy: boolean;
}

/** `kind: group` (DESIGN §3.5): upgrades, one after the other. */
export interface Group {
  readonly kind: "group";
  readonly policy: GroupKeys["failure_policy"];
  readonly strategy: StrategyKeys | null;
  /** In their order. */
  readonly components: readonly {
    readonly name: string;
    readonly version: string;
    /** Id of its parcel. */
    readonly upgrade: string;
  }[];
}

export interface ConfigChange {
  /** On the node. */
  readonly path: string;
  /** Its name under `templates/`. */
  readonly template: string;
  readonly overrides: Readonly<Record<string, string>>;
}

export interface PayloadFile {
  readonly name: string;
  readonly content: FileContent;
}

export interface Registration {
  readonly generation: number;
  readonly by: string;
  readonly at: string;
  /** Names of nodes, as they were resolved. */
  readonly targets: readonly string[];
  readonly escapes: readonly { readonly gate: string; readonly reason: string; readonly by: string }[];
}
