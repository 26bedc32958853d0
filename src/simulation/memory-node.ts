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
import type { TerminalSession } from "../model/node/terminals.ts";
import type { UndoRecord } from "../model/node/undone.ts";
import { type FileEntry, FileTree } from "./files/file-tree.ts";
import type { RepositoryPackage } from "./packages/package-repository.ts";
import type { UnitDefinition } from "./units/unit-file.ts";

/**
 * A machine as values: what questions are answered from and effects change. It outlives the transports that reach it, as
 * a machine outlives its controllers.
 */
export class MemoryNode {
  readonly files: FileTree;
  /** Login → home folder. */
  readonly users = new Map<string, string>([["root", "/root"]]);
  readonly groups = new Set<string>(["root"]);
  /** Login → what was said of its account; others have a shell and no further group. */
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
  /** Group → its number, where one was declared. */
  readonly gids = new Map<string, number>();
  /** State that a resource type simulates for itself. */
  readonly values = new Map<string, string>();
  /** Files that are taken to exist although nothing here has created them. */
  readonly assumed = new Map<string, FileEntry>();
  /** Users and groups that own applied paths. They exist, but nothing else is known about them. */
  readonly assumedOwners = new Set<string>();
  /** By directory that a resource creates: the undeclared ones in it that are assumed to exist as soon as it does. */
  readonly assumedDirectories = new Map<string, string[]>();
  /** What operations have saved for their rollback. */
  readonly savedTrees = new Map<string, readonly (readonly [string, FileEntry])[]>();
  /** Users whose own service manager runs without a session. */
  readonly lingering = new Set<string>();
  /** dpkg's status, keyed by `name:architecture`. */
  readonly packages = new Map<string, InstalledPackage>();
  /** What apt can install; of several versions of a name the last one is the candidate. */
  repository: readonly RepositoryPackage[] = [];
  /** Units that the manager has loaded, keyed by `unitKey` of their own name; all others are inactive. */
  readonly runtime = new Map<string, UnitRuntime>();
  readonly pending = new Map<string, PendingRecord>();
  /** The record of what is rollcall's; written anew as a whole. */
  owned: readonly OwnedResource[] = [];
  /** The fleet that wrote it; null: one without an identity. */
  owner: string | null = null;
  /** Lines in it that nobody can read. */
  rejectedLines = 0;
  /** Exit codes of command lines; a line that is not here succeeds. */
  readonly commands = new Map<string, SimulatedCommandResult>();
  /** Keys of checks that pass. */
  readonly passing = new Set<string>();
  /** What checks print, by key; one that is not here prints nothing. */
  readonly saying = new Map<string, string>();
  /** Of upgrades: by `<parcel>/<direction>`. */
  readonly backups = new Map<string, Backup>();
  /** Upgrades that have stopped their service. */
  readonly touched = new Set<string>();
  /** Containers by name, and under the name of a backup what it keeps; one that nobody has named yet runs, with some image. */
  readonly containers = new Map<string, MemoryContainer>();
  /** What is to take the place of a path; null: nothing is. */
  readonly staged = new Map<string, FileEntry | null>();
  /** Digests of payloads that are there. */
  readonly payloads = new Set<string>();

  /** Sessions on the agents' tmux server that no agent made. */
  strangers: readonly TerminalSession[] = [];

  boots = 1;
  /** What was installed needs a reboot. */
  rebootRequired = false;

  /** Which machine it is, whatever it says. */
  hostKey = "";
  readonly architecture: string = "amd64";
  kernel = "Linux";
  has: ReadonlySet<"dpkg" | "rpm" | "systemd"> = new Set(["dpkg", "systemd"]);
  /** It has neither curl nor wget: the machine that it is. */
  fetchesNothing: string | null = null;
  /** Bytes; null: as many as anybody wants. */
  freeBytes: number | null = null;
  /** Folders under which nothing can be written. */
  readonly readOnly = new Set<string>();
  /** Somebody else's apt is at work. */
  dpkgLocked = false;
  /** Nothing of rollcall's own is left. */
  forgetController(): void {
    Object.assign(this, { fence: null, authority: null, lastRun: null, owned: [], owner: null, rejectedLines: 0 });
    for (const record of [this.pending, this.undone, this.undo, this.payloads]) record.clear();
  }

  /** Services that do not last, keyed by `unitKey`; 0: they die as soon as time passes. */
  readonly crashing = new Map<string, Crash>();
  /** Starts of units so far: each is an invocation of its own. */
  starts = 0;

  /** The node's own time: an effect takes a millisecond, the rest is what a transport lets pass. */
  nowMs = 0;
  /** Every effect that was done, and when: kept for who asks for the order of things, by putting an empty list here. */
  journal: { readonly atMs: number; readonly operation: NodeOperation }[] | null = null;

  fence: NodeFence | null = null;
  authority: NodeAuthority | null = null;
  lastRun: RunRecord | null = null;
  /** By unit, the oldest visit first: how each is taken back. */
  readonly undo = new Map<string, readonly UndoEntry[]>();
  readonly undone = new Map<string, UndoRecord>();
  /** Nothing can be taken back here. */
  undoFails = false;
  /** So much longer than usual it is to its next contact. */
  delayMs = 0;
  /** When the last run ended, or the node booted: guards count from then. */
  lastEndMs = 0;
  /** The run that holds the node's lock. */
  atWork: RunAtWork | null = null;

  /** `files`: what it begins with. */
  constructor(files: FileTree) {
    this.files = new FileTree(files);
  }
}

/** What one visit left on the node to be taken back by, as `src/shell/undo`. */
export interface UndoEntry {
  readonly runId: string;
  readonly rollback: UnitRollback;
  readonly kept: ReadonlyMap<string, FileEntry>;
  readonly owned: readonly OwnedResource[];
  /** Filled while the visit is at work. */
  readonly steps: readonly StepResult[];
  /** After another boot every step counts as begun. */
  readonly boots: number;
}

export interface MemoryContainer {
  /** SHA-256 of its digest. */
  readonly image: string;
  readonly running: boolean;
}

/** What an upgrade keeps of a node (DESIGN §3.5). */
interface Backup {
  /** undefined: nothing was there. */
  readonly files: ReadonlyMap<string, FileEntry | undefined>;
  /** What the service said of its version. */
  readonly said: readonly [key: string, words: string | undefined];
}

export interface SimulatedCommandResult {
  readonly exitCode: number;
  readonly output: string;
  /** It succeeds and changes nothing. */
  readonly isIdle?: boolean;
}

/** A run whose controller is gone, as the next contact finds it. */
export interface RunAtWork {
  /** What it does by itself between two contacts. */
  goOn(): void;
  /** It has seen a newer fence, ends its step and stops; false: it is stuck inside that step. */
  stop(): boolean;
}

export interface InstalledPackage extends Omit<PackageInstance, "native"> {
  readonly name: string;
  readonly provides: readonly string[];
  readonly package: RepositoryPackage;
}

export interface Crash {
  /** Left out: always. */
  readonly where?: (node: MemoryNode) => boolean;
  /** From its start, milliseconds of the node's own time. */
  readonly afterMs: number;
  /** What it logs before it dies. */
  readonly says: string;
}

export interface UnitRuntime {
  readonly activeState: "active" | "inactive" | "failed" | "activating";
  readonly subState: string;
  readonly result: string;
  readonly restarts: number;
  /** The unit as it was when it was loaded; another one on disk asks for a daemon-reload. */
  readonly loaded: LoadedUnit;
  readonly invocation: string;
  /** How it dies each time that it is started; null: it lasts. */
  readonly crash: Crash | null;
  /** When it dies, or is started again after it died; null: it stays as it is. */
  readonly turnsAtMs: number | null;
  readonly hasRun: boolean;
  readonly skipped: boolean;
  /** When it became active, by the node's own time. */
  readonly sinceMs: number;
}

export interface LoadedUnit {
  readonly dropIns: readonly string[];
  readonly fragmentPath: string;
  /** Changes with any byte of the unit's files. */
  readonly digest: string;
  readonly definition: UnitDefinition;
}

export type OperationOf<Do extends NodeOperation["do"]> = Extract<NodeOperation, { readonly do: Do }>;

/** Why an effect failed; null: it is done. */
export type OperationResult = { readonly code: OperationFailure; readonly detail: string } | null;
