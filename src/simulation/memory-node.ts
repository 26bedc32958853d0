import type { FileContent } from "../model/file-content.ts";
import type { Baseline } from "../model/node/baseline.ts";
import type {
  NodeAuthority,
  NodeFence,
  OperationFailure,
  PackageInstance,
  PendingRecord,
  RunRecord,
  StepResult,
} from "../model/node/node-facts.ts";
import type { NodeOperation, UnitRollback } from "../model/node/node-operation.ts";
import type { OwnedResource } from "../model/node/owned-resource.ts";
import type { RecordLine, ReleaseRecord } from "../model/node/release-record.ts";
import type { UndoRecord } from "../model/node/rollback-state.ts";
import type { TerminalSession } from "../model/node/terminals.ts";
import { type FileEntry, FileTree } from "./files/file-tree.ts";
import type { RepositoryPackage } from "./packages/package-repository.ts";
import { MemoryEngine } from "./stacks/memory-engine.ts";
import type { UnitDefinition } from "./units/unit-file.ts";

/**
 * A simulated machine that answers queries and is changed by operations. Like a real machine, it outlives the
 * connections to it.
 */
export class MemoryNode {
  readonly files: FileTree;
  /** Maps each user name to its home directory. */
  readonly users = new Map<string, string>([["root", "/root"]]);
  readonly groups = new Set<string>(["root"]);
  /** The declared attributes of each account. Accounts that are not listed have a login shell and no extra groups. */
  readonly accounts = new Map<
    string,
    {
      readonly uid?: number | undefined;
      readonly group?: string | undefined;
      readonly comment?: string | undefined;
      readonly shell: string;
      readonly groups: readonly string[];
    }
  >();
  /** Maps group names to their declared ids. */
  readonly gids = new Map<string, number>();
  /** Key-value state that resource types use in their own simulations. */
  readonly values = new Map<string, string>();
  /** Files that are assumed to exist, although no resource has created them. */
  readonly assumed = new Map<string, FileEntry>();
  /** Users and groups that own applied paths. They exist, but nothing else is known about them. */
  readonly assumedOwners = new Set<string>();
  /** Maps a directory that a resource creates to the undeclared subdirectories that are assumed to appear with it. */
  readonly assumedDirectories = new Map<string, string[]>();
  /** The file trees that operations have saved for their rollback. */
  readonly savedTrees = new Map<string, readonly (readonly [string, FileEntry])[]>();
  /** The users whose systemd manager runs without a login session. */
  readonly lingering = new Set<string>();
  /** The dpkg status of each package, keyed by `name:architecture`. */
  readonly packages = new Map<string, InstalledPackage>();
  /** The packages that apt can install. If a name has several versions, the last is the candidate. */
  repository: readonly RepositoryPackage[] = [];
  /** The units that systemd has loaded, keyed by the `unitKey` of their real name. All other units are inactive. */
  readonly runtime = new Map<string, UnitRuntime>();
  readonly pending = new Map<string, PendingRecord>();
  /** The resources that rollcall created on the node. The list is always replaced as a whole. */
  owned: readonly OwnedResource[] = [];
  /** The id of the fleet that wrote `owned`, or null if that fleet has no identity. */
  owner: string | null = null;
  /** The number of unreadable lines in the list of owned resources. */
  rejectedLines = 0;
  /** The simulated results of commands. A command that is not listed succeeds. */
  readonly commands = new Map<string, SimulatedCommandResult>();
  /** Simulates the commands that `commands` does not list, for results that depend on the node's state. */
  program: ((node: MemoryNode, run: string) => SimulatedCommandResult | undefined) | null = null;
  /** The checksums of the contents that rollcall has written to each path. */
  readonly written = new Map<string, readonly string[]>();
  /** The copies of overwritten manual edits, keyed by the path that a real node would give them. */
  readonly savedCopies = new Map<string, FileContent>();
  /** The keys of the checks that currently pass. */
  readonly passing = new Set<string>();
  /** The output of each check, by key. A check that is not listed prints nothing. */
  readonly saying = new Map<string, string>();
  /** For each parcel whose `apply` has started, the checksums with which its last step left the files of `backup`. */
  readonly parcelRecords = new Map<string, { readonly left: readonly string[]; readonly isRolledBack: boolean }>();
  /** The backups of upgrades, keyed by `<parcel>/<direction>`. */
  readonly backups = new Map<string, Backup>();
  /** The backup names of the upgrades that have stopped their service. */
  readonly touched = new Set<string>();
  /**
   * The containers by name, and saved containers by backup name. An unlisted container is assumed to be running some
   * other image.
   */
  readonly containers = new Map<string, MemoryContainer>();
  readonly engine = new MemoryEngine();
  /** The staged replacement for each path, or null if the path is to be removed. */
  readonly staged = new Map<string, FileEntry | null>();
  /** The digests of the payloads that are on the node. */
  readonly payloads = new Set<string>();

  /** The sessions on the agents' tmux server that no agent created. */
  strangers: readonly TerminalSession[] = [];

  boots = 1;
  /** Whether an installed update requires a reboot. */
  rebootRequired = false;

  /** The SSH host key, which identifies the machine. */
  hostKey = "";
  readonly architecture: string = "amd64";
  kernel = "Linux";
  has: ReadonlySet<"dpkg" | "rpm" | "dnf5" | "systemd"> = new Set(["dpkg", "systemd"]);
  /** The node's architecture if it has neither curl nor wget, and otherwise null. */
  fetchesNothing: string | null = null;
  /** The free disk space in bytes, or null if it is unlimited. */
  freeBytes: number | null = null;
  /** The directories that are mounted read-only. */
  readonly readOnly = new Set<string>();
  /** Whether another process holds the dpkg lock. */
  dpkgLocked = false;
  /** Removes all of rollcall's own state from the node. */
  forgetController(): void {
    Object.assign(this, { fence: null, authority: null, lastRun: null, owned: [], owner: null, rejectedLines: 0 });
    for (const record of [this.pending, this.undone, this.undo, this.payloads, this.written, this.savedCopies])
      record.clear();
    this.parcelRecords.clear();
    this.baselines.clear();
    this.releases.clear();
  }

  /** The services that crash after they start, keyed by `unitKey`. */
  readonly crashing = new Map<string, SimulatedCrash>();
  /** The number of unit starts so far, from which invocation ids are generated. */
  starts = 0;

  /** The node's simulated clock in milliseconds. Each operation takes one, and the transport advances it otherwise. */
  nowMs = 0;
  /** A log of the applied operations with their times. Set it to an empty list to turn logging on. */
  journal: { readonly atMs: number; readonly operation: NodeOperation }[] | null = null;

  fence: NodeFence | null = null;
  authority: NodeAuthority | null = null;
  lastRun: RunRecord | null = null;
  /** The stored rollbacks of each unit, oldest visit first. */
  readonly undo = new Map<string, readonly UndoEntry[]>();
  readonly undone = new Map<string, UndoRecord>();
  /** The lines of each role's record. */
  readonly releases = new Map<string, readonly RecordLine[]>();
  /** The stored baselines by name, each with the units that ran then. */
  readonly baselines = new Map<string, Pick<Baseline, "id" | "notes"> & { readonly running: readonly string[] }>();
  /** If true, every rollback on this node fails. */
  undoFails = false;
  /** Extra time in milliseconds that passes before the node's next contact. */
  delayMs = 0;
  /** When the last run ended or the node booted. Rollback guards count from this time. */
  lastEndMs = 0;
  /** The run that holds the node's lock, or null if there is none. */
  atWork: OrphanedRun | null = null;

  /** Runs a command and returns its simulated result. */
  resultOf(run: string): SimulatedCommandResult {
    return this.commands.get(run) ?? this.program?.(this, run) ?? { exitCode: 0, output: "" };
  }

  /** Creates a node with a copy of the given file tree. */
  constructor(files: FileTree) {
    this.files = new FileTree(files);
  }
}

/** The rollback that one visit stored on a simulated node, mirroring `src/shell/undo`. */
export interface UndoEntry {
  /** The role's record from before the visit. */
  readonly record?: ReleaseRecord | undefined;
  readonly runId: string;
  readonly rollback: UnitRollback;
  readonly notes: readonly string[];
  readonly kept: ReadonlyMap<string, FileEntry>;
  readonly owned: readonly OwnedResource[];
  /** The results of the visit's steps, appended as they run. */
  readonly steps: readonly StepResult[];
  /** The node's boot count during the visit. After another boot, every step counts as started. */
  readonly boots: number;
}

export interface MemoryContainer {
  /** The SHA-256 digest of the container's image. */
  readonly image: string;
  readonly running: boolean;
}

/** The state of a simulated node that an upgrade saves for its rollback. */
interface Backup {
  /** The previous entry at each path, or undefined if the path did not exist. */
  readonly files: ReadonlyMap<string, FileEntry | undefined>;
  /** The key and previous output of the service's version check. */
  readonly said: readonly [key: string, words: string | undefined];
}

export interface SimulatedCommandResult {
  readonly exitCode: number;
  readonly output: string;
  /** If true, the command succeeds but has no effect. */
  readonly isIdle?: boolean;
}

/** A run that continues on the node after its controller has gone. */
export interface OrphanedRun {
  /** Advances the run by what it would do between two contacts. */
  goOn(): void;
  /** Stops the run after its current step because of a newer fence. Returns false if it is stuck in that step. */
  stop(): boolean;
}

export interface InstalledPackage extends Omit<PackageInstance, "native"> {
  readonly name: string;
  readonly provides: readonly string[];
  readonly package: RepositoryPackage;
}

export interface SimulatedCrash {
  /** The condition under which the service crashes. If omitted, it always does. */
  readonly where?: (node: MemoryNode) => boolean;
  /** How long after its start the service crashes, in simulated milliseconds. */
  readonly afterMs: number;
  /** The message that the service logs before it crashes. */
  readonly says: string;
}

export interface UnitRuntime {
  readonly activeState: "active" | "inactive" | "failed" | "activating";
  readonly subState: string;
  readonly result: string;
  readonly restarts: number;
  /** The unit's definition when it was loaded. If the files on disk differ, a daemon-reload is needed. */
  readonly loaded: LoadedUnit;
  readonly invocation: string;
  /** How the unit crashes after each start, or null if it keeps running. */
  readonly crash: SimulatedCrash | null;
  /** When the unit next crashes or restarts, or null if its state will not change. */
  readonly turnsAtMs: number | null;
  readonly hasRun: boolean;
  readonly skipped: boolean;
  /** When the unit became active, on the node's simulated clock. */
  readonly sinceMs: number;
}

export interface LoadedUnit {
  readonly dropIns: readonly string[];
  readonly fragmentPath: string;
  /** The quadlet from which the unit is generated. */
  readonly sourcePath?: string;
  /** A digest that changes whenever the unit's files do. */
  readonly digest: string;
  readonly definition: UnitDefinition;
}

export type OperationOf<Do extends NodeOperation["do"]> = Extract<NodeOperation, { readonly do: Do }>;

/** The failure of a simulated operation, or null if it succeeded. */
export type OperationResult = { readonly code: OperationFailure; readonly detail: string } | null;
