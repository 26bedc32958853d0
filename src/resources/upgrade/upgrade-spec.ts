import type { FileContent } from "../../model/file-content.ts";
import type { Artifact } from "../../model/upgrade-operation.ts";

/** The actions of an upgrade, in their order (DESIGN §3.5): all that can fail without touching the service comes before the stop. */
export const ACTION_NAMES = [
  "backup_state",
  "acquire_artifact",
  "verify_artifact",
  "stop_node",
  "install_artifact",
  "write_configs",
  "reload_daemon",
  "start_node",
] as const;
export type ActionName = (typeof ACTION_NAMES)[number];

/** What a profile says of what starts and stops its service. */
export interface RuntimeSettings {
  readonly type: string;
}

/** A config file that an upgrade changes: shown and read by itself, and written by the upgrade while the service is down. */
export interface UpgradeConfigSpec {
  readonly type: "upgrade_config";
  readonly id: string;
  readonly path: string;
  /** `back`: what was there before is put in place again, whatever it was. */
  readonly direction: UpgradeSpec["direction"];
}

/** Milliseconds: long enough to see a program that ends at once, where nobody waits for its health. */
export const GLANCE_MS = 3000;

/** All of it is in place, and nobody has seen yet whether the service is healthy with it: a reason of the comparison. */
export const UNSEEN = "health-unknown";

/** A running service, as its profile describes it. */
export interface ServiceSpec {
  readonly profile: string;
  readonly runtime: RuntimeSettings;
  /** The program's path on the node. */
  readonly program: string;
  /** Prints the version; null: nobody says how. */
  readonly versionCommand: string | null;
}

/** What an upgrade asks of one node (DESIGN §3.5): parcel and profile joined, config files rendered. */
export interface UpgradeSpec extends ServiceSpec {
  readonly type: "upgrade";
  /** `upgrade:api`. */
  readonly id: string;
  readonly parcel: string;
  /** `back`: what was there before the upgrade is put in place again, by the same actions. */
  readonly direction: "forward" | "back";
  readonly version: string;
  /** Versions that it starts from; null: any. */
  readonly sources: readonly string[] | null;
  /** Empty: the program stays. */
  readonly artifacts: readonly Artifact[];
  /** Of an upgrade that changes only configs: what an earlier upgrade installed for the same version. */
  readonly baseArtifacts?: readonly Artifact[];
  /** The files that it changes beside the program. `inheritedFrom` names the earlier upgrade that last declared one. */
  readonly configs: readonly {
    readonly path: string;
    readonly content: FileContent;
    readonly inheritedFrom?: string;
  }[];
  readonly confirm?: boolean;
  readonly overwritesEdits?: boolean;
  /** All config files of the service: kept before, changed or not. */
  readonly kept: readonly string[];
  readonly keepBackups: number;
  readonly health: {
    /** After the start, milliseconds. */
    readonly waitMs: number;
    readonly restarts: number;
    readonly application: string | null;
    readonly sync: string | null;
  };
  /** Where the profile says otherwise, milliseconds. */
  readonly timeouts: Readonly<Partial<Record<ActionName, number>>>;
}
