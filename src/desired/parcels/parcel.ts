import type { TimeWindow } from "../../kit/hours.ts";
import type { Schedule } from "../../kit/schedule.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { Advice } from "../../model/next-step.ts";
import type { Artifact } from "../../model/upgrade-operation.ts";
import type { FileConverter } from "../../ports/file-converter.ts";
import type { BuiltinCheck } from "../../resources/procedure/verify.ts";
import type { CommandKeys, GroupKeys, StrategyKeys, UpgradeKeys } from "../schema/parcel.ts";

/** A one-time change to each target node, as declared in `parcels/<id>/`. */
export interface Parcel {
  readonly id: string;
  readonly title: string;
  /**
   * The node names and selectors from the manifest. Except for upgrades, rollouts use {@link Registration.targets}
   * instead.
   */
  readonly selectors: readonly string[];
  readonly change: ParcelSteps | Patch | Upgrade | UpgradeGroupChange;
  /** The files under `payload/` (or `templates/` for an upgrade), sorted by relative path. */
  readonly files: readonly PayloadFile[];
  readonly risk: "risky" | "safe";
  readonly canary: string | null;
  readonly concurrent: boolean;
  readonly start: CommandKeys["start"];
  readonly reboot: CommandKeys["reboot"];
  /** The ids of the units that must be applied before this parcel. */
  readonly after: readonly string[];
  /** The ids of the parcels that this parcel replaces. */
  readonly supersedes: readonly string[];
  /** The hexadecimal SHA-256 of parcel.yaml, which contains the hashes of the parcel's other files. */
  readonly digest: string;
  /** When the parcel runs again. Absent for a parcel that runs once. */
  readonly repeat?: Schedule;
  /** The maintenance window, outside which no node starts. */
  readonly window?: TimeWindow;
  /** Set for a registered parcel with `repeat`. */
  readonly recurrence?: Recurrence;
  /** The parcel's registration, or null for a draft, which no run applies. */
  readonly registration: Registration | null;
  /** Renders the config templates, if they are not Jinja because the parcel is of an earlier version. */
  readonly renderRegistered?: FileConverter<unknown>["renderRegistered"];
  /** The reason why runs must not apply the parcel, or null if there is none. */
  readonly refusal: { readonly detail: string; readonly advice: Advice } | null;
}

/** What a recurring parcel does in the current fleet. */
export interface Recurrence {
  readonly schedule: Schedule;
  /** The names of the nodes that the selectors match now, which the next round takes. */
  readonly targets: readonly string[];
  /** The registration check that these targets fail, or null if they pass all. */
  readonly obstacle: { readonly detail: string; readonly advice: Advice } | null;
  /** The newest round. It is null before the first run, and wherever observed state was not read. */
  readonly round: Round | null;
}

/** One rollout of a recurring parcel. */
export interface Round {
  /** Rounds count from 1. Round 0 has no nodes, and starts when the schedule takes effect. */
  readonly number: number;
  readonly digest: string;
  readonly startedAt: string;
  readonly nodes: readonly string[];
}

/** The shell commands and options of a parcel with `kind: command`. */
export interface ParcelSteps {
  readonly kind: "command";
  readonly shell: CommandKeys["shell"];
  readonly apply: string;
  readonly verify: string | BuiltinCheck;
  readonly rollback: string | null;
  readonly backup: readonly string[];
  readonly onFailure: CommandKeys["on_failure"];
  readonly confirm: boolean;
  readonly runAs: string | null;
}

/** A parcel with `kind: patch`, which installs the package updates available when it runs. */
export interface Patch {
  readonly kind: "patch";
  readonly updates: "all" | "security";
  readonly exclude: readonly string[];
  readonly onlyTested: boolean;
  readonly restart: "never" | "if-needed";
  readonly autoremove: "never" | "kernels" | "all";
  readonly timeoutMs: number;
}

/** A parcel with `kind: upgrade`, which installs a new version or new config files for a running service. */
export interface Upgrade {
  readonly kind: "upgrade";
  readonly profile: string;
  /** The versions that may be upgraded from, or null to allow any version. */
  readonly sources: readonly string[] | null;
  readonly program: string;
  readonly version: string;
  /** The files to install: one per architecture, or one for all. Empty if only config files change. */
  readonly artifacts: readonly Artifact[];
  readonly confirm: boolean;
  readonly migration: UpgradeKeys["state_compatibility"]["migration_type"];
  readonly notes: string | null;
  readonly recoveryPlan: string | null;
  readonly configs: readonly ConfigChange[];
  readonly strategy: StrategyKeys;
  /** Whether the manifest sets a strategy. If it does not, the strategy of the upgrade's group applies. */
  readonly hasStrategy: boolean;
}

/** A parcel with `kind: group`, which runs several upgrades in sequence. */
export interface UpgradeGroupChange {
  readonly kind: "group";
  readonly policy: GroupKeys["failure_policy"];
  readonly strategy: StrategyKeys | null;
  /** The components, in upgrade order. */
  readonly components: readonly {
    readonly name: string;
    readonly version: string;
    /** The id of the parcel that upgrades this component. */
    readonly upgrade: string;
  }[];
}

export interface ConfigChange {
  /** The path of the config file on the node. */
  readonly path: string;
  /** The template's path relative to the parcel's `templates/` directory. */
  readonly template: string;
  readonly overrides: Readonly<Record<string, string>>;
}

export interface PayloadFile {
  readonly name: string;
  readonly content: FileContent;
}

export interface Registration {
  /** The version of the language in which the parcel is written. The converter renders one that names none. */
  readonly version?: number | undefined;
  readonly generation: number;
  /** With derived counters, the generation that brought the registration to main. */
  readonly arrival?: number;
  readonly by: string;
  readonly at: string;
  /** The names of the nodes that the selectors matched at registration. */
  readonly targets: readonly string[];
  readonly escapes: readonly { readonly gate: string; readonly reason: string; readonly by: string }[];
}
