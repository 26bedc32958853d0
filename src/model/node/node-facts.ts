import type { RepositoryAnswer } from "../data/snapshot.ts";
import type { ExitVerdict } from "./crash-watch.ts";
import type { MachineSurvey } from "./machine-survey.ts";
import type { OwnedFact } from "./owned-resource.ts";
import type { ProbeAnswers } from "./probe.ts";
import type { UndoRecord } from "./rollback-state.ts";
import type { SavedCopy } from "./saved-copy.ts";
import type { RunningServer } from "./servers.ts";
import type { StackFacts } from "./stack-facts.ts";
import type { Terminals } from "./terminals.ts";

/** The raw facts that a node returned, before resource types interpret them. */
export interface NodeFacts {
  readonly identity: NodeIdentity;
  /** Package facts, keyed by the queried name. A package that dpkg does not know has no instances. */
  readonly packages: ReadonlyMap<string, PackageFact>;
  /** File system facts, keyed by path. */
  readonly paths: ReadonlyMap<string, PathFact>;
  /** The state of systemd units, keyed by `unitKey`. */
  readonly units: ReadonlyMap<string, UnitFact>;
  /** File contents, keyed by path. A value is null if the path is not a readable regular file within the size limit. */
  readonly texts: ReadonlyMap<string, Uint8Array | null>;
  /** The results of check commands, keyed by the key of their query. */
  readonly checks: ReadonlyMap<string, CheckFact>;
  /** The agents' tmux sessions, or null if they were not queried. */
  readonly terminals: Terminals | null;
  /** The machine survey, present only if it was queried. */
  readonly survey?: MachineSurvey;
  readonly probes?: ProbeAnswers;
  /** Present only if some data was about to start on the machine for the first time. */
  readonly repository?: RepositoryAnswer;
  /** The preparations that succeeded in the request which read these facts, by `Step.preparationKey`. */
  readonly prepared?: ReadonlySet<string>;
  /** The Compose projects, present only if a stack was queried. */
  readonly stacks?: StackFacts;
  /** The service whose failure ended the health wait before these facts were read. */
  readonly endedWait?: string;
  /** Set if the node left that wait out, as its `deferral` asked. */
  readonly isWaitDeferred?: true;
  /** Set if someone stopped or restarted Docker during that wait. */
  readonly wasEngineRestarted?: true;
  /** The restarts and reloads that are recorded as pending on the node, keyed by `unitKey`. */
  readonly pending: ReadonlyMap<string, PendingRecord>;
  readonly fence: NodeFence | null;
  /** The fleet that manages the node, or null if no fleet with an id has changed it yet. */
  readonly authority: NodeAuthority | null;
  /** Whether a run currently holds the node's lock. */
  readonly busy: boolean;
  /** The outcome file of the last run that changed the node. */
  readonly lastRun: RunRecord | null;
  /** The state of the rollbacks stored on the node, keyed by unit id. */
  readonly undone: ReadonlyMap<string, UndoRecord>;
  /** The resources that the fleet manages on the node. */
  readonly owned: OwnedFact;
  /** The name of a state file that a newer rollcall wrote, and how that was detected. Such a node is never changed. */
  readonly newerState?: string;
  /** The names of the operations whose writes may not be on disk, and {@link FLUSH_DUE}. It is missing if there are none. */
  readonly unfinished?: ReadonlySet<string>;
}

/** The entry of `NodeFacts.unfinished` that a run leaves if it could not flush the node's disks. */
export const FLUSH_DUE = "flush";

export type CheckFact =
  /** The check did not run because its payload files are not on the node. */
  | { readonly kind: "payload-missing" }
  /** The check ran. `output` has its first {@link maxOutputBytes} bytes, and exit status 124 means that it timed out. */
  | {
      readonly kind: "ran";
      readonly exit: number;
      readonly output: string;
      /** How many runs of a sampled check have passed. `exit` is that of its last failure. */
      readonly passes?: number;
    };

export const MAX_CHECK_OUTPUT_BYTES = 400;
const MAX_CHECK_MESSAGE_BYTES = 2000;
const MAX_CHECK_LISTING_BYTES = 131_072;

export function maxOutputBytes({
  isMessage,
  isListing,
}: {
  readonly isMessage?: true;
  readonly isListing?: true;
}): number {
  if (isListing) return MAX_CHECK_LISTING_BYTES;
  return isMessage ? MAX_CHECK_MESSAGE_BYTES : MAX_CHECK_OUTPUT_BYTES;
}

export interface NodeIdentity {
  /** The SHA-256 of /etc/machine-id including its newline, or null if the file does not exist. */
  readonly machineId: string | null;
  /** An id that changes with each boot, or null if the kernel provides none. */
  readonly bootId: string | null;
  /** Whether Debian's `/run/reboot-required` exists. */
  readonly rebootRequired: boolean;
  /** The kernel name from `uname -s`, such as `Linux` or `Darwin`. */
  readonly kernel: string;
  /** The package and service managers that the node has. */
  readonly has: ReadonlySet<"dpkg" | "rpm" | "dnf5" | "systemd">;
  /** The output of `uname -m` if the node has neither curl nor wget, or null if it can download files itself. */
  readonly fetchesNothing: string | null;
}

export interface PackageFact {
  readonly instances: readonly PackageInstance[];
  /** The installed packages that provide this name, if it is a virtual package. */
  readonly providedBy: readonly string[];
}

export interface PackageInstance {
  readonly architecture: string;
  /** Whether the package has the node's own architecture or `all`, and so matches a name without `:arch`. */
  readonly native: boolean;
  /** The first of dpkg's three status words, as in `hold ok installed`. `flag` and `status` are the other two. */
  readonly want: string;
  readonly flag: string;
  readonly status: string;
  readonly version: string;
}

export type PathType = "file" | "directory" | "link" | "other";

export interface PathFact {
  /** The result of lstat, or null if the path does not exist. */
  readonly found: {
    readonly type: PathType;
    /** The mode as four octal digits including special bits, such as `0644` or `4755`. */
    readonly mode: string;
    /** The names of the owner and group, or their numbers if the node has no names for them. */
    readonly owner: string;
    readonly group: string;
    /** The numeric owner and group, if known. They are needed because an owner may be declared by number. */
    readonly uid?: number;
    readonly gid?: number;
    /** The size in bytes. */
    readonly size: number;
    /** The hash of a regular file, or null if it was not queried or could not be read. */
    readonly sha256: string | null;
    /** The target of a symlink, unresolved. */
    readonly target: string | null;
    /** Whether a directory is empty, if that was queried. */
    readonly empty: boolean | null;
    /**
     * The ACL entries beyond the mode, such as `user:1000:r--`, plus the owning group's `group::r--`. Absent if the
     * file has no ACL, and empty if the node cannot read it.
     */
    readonly acl?: readonly string[];
  } | null;
}

export interface UnitFact {
  /** False if systemd could not be reached, in which case all other fields are unknown. */
  readonly reachable: boolean;
  /** The unit's own name after aliases are resolved. */
  readonly id: string;
  /** systemd's LoadState: `loaded`, `not-found`, `masked`, `error` or `bad-setting`. */
  readonly loadState: string;
  readonly activeState: string;
  readonly subState: string;
  /** systemd's UnitFileState, such as `enabled`, `disabled` or `static`. Empty if there is no unit file. */
  readonly unitFileState: string;
  readonly fragmentPath: string;
  /** The file from which a generator made the unit, such as a quadlet or /etc/fstab. Absent if there is none. */
  readonly sourcePath?: string;
  readonly type: string;
  readonly remainAfterExit: boolean;
  /** systemd's Result, such as `success`, `exit-code` or `start-limit-hit`. */
  readonly result: string;
  readonly restarts: number;
  /** How its process last ended, if systemd has restarted it or is about to. */
  readonly lastExit?: ExitVerdict;
  /** The server that its main process is, or null. A simulated node does not say. */
  readonly server?: RunningServer | null;
  /** systemd's invocation id of the latest start, or empty if the unit never started. */
  readonly invocation: string;
  /** Whether the unit's process exited and was replaced by another during the health wait. */
  readonly replaced: boolean;
  /** The last lines that a failed unit logged. Secrets in them are not masked yet. */
  readonly said: readonly string[];
  readonly needDaemonReload: boolean;
  /** Whether the main process has started at least once since systemd loaded the unit. True for a finished oneshot. */
  readonly hasRun: boolean;
  /**
   * Whether another unit, such as a target or timer, refers to this one. If not, systemd forgets a finished oneshot
   * immediately.
   */
  readonly referenced: boolean;
  /** Whether the last start was skipped because a condition of the unit was not met. */
  readonly skipped: boolean;
  /** How long the unit has been active in milliseconds, or null if it is inactive or the time is unknown. */
  readonly activeForMs: number | null;
  /** The start and stop timeouts in milliseconds, or null if unlimited or unknown. */
  readonly startTimeoutMs: number | null;
  readonly stopTimeoutMs: number | null;
  /** The unit's EnvironmentFile= paths, with specifiers resolved and globs unexpanded. */
  readonly environmentFiles: readonly string[];
  /** The drop-in files that systemd loaded for the unit. Absent if there are none. */
  readonly dropIns?: readonly string[];
  /** Services that systemd restarts or reloads together with this unit. Their facts are reported too. */
  readonly dependents?: readonly string[];
  /** If it runs a server, the units with which systemd stops or restarts it, also through others. */
  readonly stopsWith?: readonly string[];
  /** The dependents that declare `PartOf=` this unit. */
  readonly parts?: readonly string[];
  /** The services that this timer, socket or path unit starts. Their facts are reported too. */
  readonly triggers?: readonly string[];
  /**
   * Set for a timer that no longer starts its service: it has no next time although it is meant to repeat, or the service
   * has been running for two of its times.
   */
  readonly stall?: "unscheduled" | "blocked";
  /** Set for a repeating timer whose service is active. It has no next time until that service ends. */
  readonly awaitsJob?: true;
}

/** Starts the line of a failed unit's log that says how it ended, such as `systemd: exit-code, exited 3/NOTIMPLEMENTED`. */
export const UNIT_RESULT_PREFIX = "systemd: ";

/**
 * A unit that systemd restarted repeatedly counts as crash-looping until it has been up for this many milliseconds.
 */
export const STABLE_AFTER_MS = 60_000;

/** The facts of a unit for which systemd could not be reached or did not answer. */
export const UNKNOWN_UNIT: UnitFact = {
  reachable: false,
  id: "",
  loadState: "",
  activeState: "",
  subState: "",
  unitFileState: "",
  fragmentPath: "",
  type: "",
  remainAfterExit: false,
  result: "",
  restarts: 0,
  invocation: "",
  replaced: false,
  said: [],
  needDaemonReload: false,
  hasRun: false,
  referenced: false,
  skipped: false,
  activeForMs: null,
  startTimeoutMs: null,
  stopTimeoutMs: null,
  environmentFiles: [],
};

export interface PendingRecord {
  readonly how: "restart" | "reload";
  /** The ids of the resources whose changes triggered the restart or reload. */
  readonly because: readonly string[];
}

/** Identifies the newest run that claimed a node, which is the only run allowed to change it. */
export interface NodeFence {
  readonly epoch: number;
  readonly runId: string;
}

/** The fleet that manages a node, as recorded on the node. */
export interface NodeAuthority {
  /** The id of the fleet. */
  readonly fleet: string;
  /** When the fleet first changed the node, by the controller's clock, in RFC 3339 format with whole seconds. */
  readonly since: string;
  /** The location of the fleet's repository, or null if the fleet declares none. */
  readonly home: string | null;
}

export interface RunRecord {
  readonly runId: string;
  readonly epoch: number;
  /** False if the run was interrupted or is still in progress (see `busy`). */
  readonly ended: boolean;
  readonly steps: readonly StepResult[];
  readonly saved?: readonly SavedCopy[];
}

/** The result of one step on a node. */
export interface StepResult {
  /** The index of the step in the request. */
  readonly index: number;
  readonly state: "done" | "failed" | "skipped" | "cut-off";
  /** The failure code from {@link OPERATION_FAILURES}, or null if the step did not fail. */
  readonly code: OperationFailure | null;
  /** The end of the failing program's output, at most 2,000 characters. */
  readonly detail: string;
  /** Set if the step is done without running its command, because the result already existed. */
  readonly wasNotNeeded?: true;
  /** Set if the node found the disk of its state directory full directly after the step had failed. */
  readonly wasDiskFull?: true;
}

/** The code with which a successful operation reports that it had nothing to do. */
export const NOT_NEEDED = "not-needed";

export const OPERATION_FAILURES = [
  "backup-damaged",
  "backup-failed",
  "edited-since",
  "backup-missing",
  "boot-unsafe",
  "checkout-damaged",
  "command-failed",
  "config-refused",
  "container-failed",
  "content-mismatch",
  "directory-in-the-way",
  "disk-full",
  "dpkg-busy",
  "engine-restarted",
  "fetch-failed",
  "fetch-later",
  "flush-failed",
  "immutable",
  "link-in-the-way",
  "manager-unreachable",
  "no-certbot",
  "no-compose",
  "no-downloader",
  "no-health-data",
  "no-such-owner",
  "not-removable",
  "not-replaceable",
  "order-failed",
  "package-failed",
  "package-held",
  "package-owned",
  "package-unknown",
  "parent-missing",
  "password-ignored",
  "rate-limited",
  "read-only",
  "reboot-inhibited",
  "reload-refused",
  "restart-failed",
  "special-in-the-way",
  "step-timeout",
  "unhealthy",
  "unit-failed",
  "unit-masked",
  "unsafe-path",
  "would-remove-others",
  "write-failed",
  "wrong-program",
] as const;
export type OperationFailure = (typeof OPERATION_FAILURES)[number];

/** The failure code for a change whose health is unknown. It is not rolled back, and an operator must inspect it. */
export const NO_HEALTH_DATA = "no-health-data" satisfies OperationFailure;
