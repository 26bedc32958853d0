import type { MachineSurvey } from "./machine-survey.ts";
import type { OwnedFact } from "./owned-resource.ts";
import type { ProbeAnswers } from "./probe.ts";
import type { SavedCopy } from "./saved-copy.ts";
import type { Terminals } from "./terminals.ts";
import type { UndoRecord } from "./undone.ts";

/** What a node answered (host-state §3), before any resource type has reduced it to its observed-state record. */
export interface NodeFacts {
  readonly identity: NodeIdentity;
  /** Keyed by the name that was asked. A name dpkg knows nothing about has no instances. */
  readonly packages: ReadonlyMap<string, PackageFact>;
  /** Keyed by path. */
  readonly paths: ReadonlyMap<string, PathFact>;
  /** Keyed by `unitKey`. */
  readonly units: ReadonlyMap<string, UnitFact>;
  /** Bytes of files by path; null where no regular file of that size could be read. */
  readonly texts: ReadonlyMap<string, Uint8Array | null>;
  /** By the key of the question. */
  readonly checks: ReadonlyMap<string, CheckFact>;
  /** null: not asked. */
  readonly terminals: Terminals | null;
  /** Only when it was asked for. */
  readonly survey?: MachineSurvey;
  readonly probes?: ProbeAnswers;
  /** Pending-restart records left on the node, keyed by `unitKey` (DESIGN §3.2). */
  readonly pending: ReadonlyMap<string, PendingRecord>;
  readonly fence: NodeFence | null;
  /** null: no fleet with an identity has acted on it yet. */
  readonly authority: NodeAuthority | null;
  /** A run that holds the node's lock at this moment. */
  readonly busy: boolean;
  /** The outcome file of the last run that changed the node. */
  readonly lastRun: RunRecord | null;
  /** What became of ways back that the node remembers, by id of the unit. */
  readonly undone: ReadonlyMap<string, UndoRecord>;
  /** The record of what the fleet that the node obeys created on it. */
  readonly owned: OwnedFact;
  /** Names a state file that a newer rollcall wrote, and what gives it away. Such a node is never changed. */
  readonly newerState?: string;
}

export type CheckFact =
  /** Its payload is not on the node, so it was not run. */
  | { readonly kind: "payload-missing" }
  /** `output`: the first {@link OUTPUT_LIMIT} bytes that it printed. 124: it ran out of time. */
  | { readonly kind: "ran"; readonly exit: number; readonly output: string };

export const OUTPUT_LIMIT = 400;

export interface NodeIdentity {
  /** SHA-256 of /etc/machine-id as it stands (with its newline); null when the file is not there. */
  readonly machineId: string | null;
  /** Another one for each boot; null where the kernel has none. */
  readonly bootId: string | null;
  /** Debian's `/run/reboot-required`: what was changed needs a reboot. */
  readonly rebootRequired: boolean;
  /** Kernel name as `uname -s` says it: `Linux`, `Darwin`. */
  readonly kernel: string;
  /** Package manager and service manager found, by program name. */
  readonly has: ReadonlySet<"dpkg" | "rpm" | "systemd">;
  /** Where it has neither curl nor wget: which machine it is, as `uname -m` says it. null: it has one. */
  readonly fetchesNothing: string | null;
}

export interface PackageFact {
  readonly instances: readonly PackageInstance[];
  /** Installed packages that provide the name, when it is not itself a package. */
  readonly providedBy: readonly string[];
}

export interface PackageInstance {
  readonly architecture: string;
  /** Of the node's own architecture, or `all`: what a name without `:arch` means. */
  readonly native: boolean;
  /** dpkg's three status words: `hold ok installed`, `deinstall ok config-files`. */
  readonly want: string;
  readonly flag: string;
  readonly status: string;
  readonly version: string;
}

export type PathType = "file" | "directory" | "link" | "other";

export interface PathFact {
  /** null: nothing is there (lstat says so). */
  readonly found: {
    readonly type: PathType;
    /** Four octal digits, special bits included: `0644`, `4755`. */
    readonly mode: string;
    /** Names; the number where the node has no name for it. */
    readonly owner: string;
    readonly group: string;
    /** The numbers behind them, where they are known: an owner may be declared by number. */
    readonly uid?: number;
    readonly gid?: number;
    /** Bytes. */
    readonly size: number;
    /** Of a regular file, when asked; null when it could not be read. */
    readonly sha256: string | null;
    /** Of a link: where it points, as written. */
    readonly target: string | null;
    /** Of a directory, when asked. */
    readonly empty: boolean | null;
    /** What an ACL says beyond the mode, `user:1000:r--`, and of the owning group, `group::r--`; empty: the node cannot read its ACL. Left out: it has none. */
    readonly acl?: readonly string[];
  } | null;
}

export interface UnitFact {
  /** False when the manager could not be reached: then nothing else here is known (pitfall 16). */
  readonly reachable: boolean;
  /** The unit's own name after aliases are resolved. */
  readonly id: string;
  /** `loaded`, `not-found`, `masked`, `error`, `bad-setting`. */
  readonly loadState: string;
  readonly activeState: string;
  readonly subState: string;
  /** `enabled`, `disabled`, `static`, `indirect`, `masked`, …; empty when there is no unit file. */
  readonly unitFileState: string;
  readonly fragmentPath: string;
  readonly type: string;
  readonly remainAfterExit: boolean;
  /** `success`, `exit-code`, `start-limit-hit`, … */
  readonly result: string;
  readonly restarts: number;
  /** systemd's id of its latest start; empty: it never was started. */
  readonly invocation: string;
  /** It ran when the health wait of a visit began, or came up since, and another process runs now: its own ended. */
  readonly replaced: boolean;
  /** Of a unit that failed: the last lines that it logged itself. Secrets are not masked yet. */
  readonly said: readonly string[];
  readonly needDaemonReload: boolean;
  /** Its main process was started at least once since the manager loaded the unit: a finished oneshot has run. */
  readonly hasRun: boolean;
  /** Another unit refers to it (a target that wants it, a timer): else the manager forgets a finished oneshot at once. */
  readonly referenced: boolean;
  /** A condition of the unit was not met when it was last started, so that nothing ran. */
  readonly skipped: boolean;
  /** How long it has been active, milliseconds; null when it is not active or that is not known. */
  readonly activeForMs: number | null;
  /** How long it may take to start and to stop, milliseconds; null: as long as it likes, or nobody knows. */
  readonly startTimeoutMs: number | null;
  readonly stopTimeoutMs: number | null;
  /** EnvironmentFile= as the manager loaded it: absolute, specifiers resolved, globs as they are. */
  readonly environmentFiles: readonly string[];
  /** Files that change what its own file says, as the manager loaded them; left out: there are none. */
  readonly dropIns?: readonly string[];
  /** Services that systemd restarts or reloads together with this unit. Their facts are reported too. */
  readonly dependents?: readonly string[];
  /** The dependents that declare `PartOf=` this unit. */
  readonly parts?: readonly string[];
}

/** A unit that was restarted by its manager and is not up for this long, milliseconds, is in a crash loop (pitfall 4). */
export const STABLE_AFTER_MS = 60_000;

/** Of a unit whose manager could not be reached, or did not answer. */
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
  /** Ids of the resources whose change made it due. */
  readonly because: readonly string[];
}

/** Who may change the node: the newest run that claimed it (DESIGN §7). */
export interface NodeFence {
  readonly epoch: number;
  readonly runId: string;
}

/** The one fleet that a node obeys (DESIGN §3.7), as its run left it there. */
export interface NodeAuthority {
  /** Id of the fleet. */
  readonly fleet: string;
  /** RFC 3339, whole seconds, by the clock of the run that first acted on the node. */
  readonly since: string;
  /** Where the fleet's repository lives; null: it does not say. */
  readonly home: string | null;
}

export interface RunRecord {
  readonly runId: string;
  readonly epoch: number;
  /** False: it was cut off or is still at work (see `busy`). */
  readonly ended: boolean;
  readonly steps: readonly StepResult[];
  readonly saved?: readonly SavedCopy[];
}

/** What became of one step on the node. */
export interface StepResult {
  /** Index into the request's steps. */
  readonly index: number;
  readonly state: "done" | "failed" | "skipped" | "cut-off";
  /** Why it failed: a code of {@link OPERATION_FAILURES}; null otherwise. */
  readonly code: OperationFailure | null;
  /** The failing tool's last words, at most 2,000 characters. */
  readonly detail: string;
}

export const OPERATION_FAILURES = [
  "backup-damaged",
  "edited-since",
  "backup-missing",
  "command-failed",
  "config-refused",
  "content-mismatch",
  "directory-in-the-way",
  "disk-full",
  "dpkg-busy",
  "fetch-failed",
  "fetch-later",
  "immutable",
  "link-in-the-way",
  "manager-unreachable",
  "no-downloader",
  "no-health-data",
  "no-such-owner",
  "not-removable",
  "not-replaceable",
  "package-failed",
  "package-held",
  "package-owned",
  "package-unknown",
  "parent-missing",
  "read-only",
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

/** Nothing went wrong, and nobody can tell whether it went well: it is not taken back, and a person looks. */
export const NO_HEALTH_DATA = "no-health-data" satisfies OperationFailure;
