import type { ContainerOperation } from "../container-operation.ts";
import type { FileContent } from "../file-content.ts";
import type { UpgradeOperation } from "../upgrade-operation.ts";
import type { NodeAuthority, NodeFence, RunRecord } from "./node-facts.ts";
import type { NodeQueries, UnitName } from "./node-query.ts";
import type { OwnedChange } from "./owned-resource.ts";
import type { Overwrite } from "./saved-copy.ts";
import type { StepText } from "./step.ts";

/**
 * What is done to a node, as values. Each is idempotent (host-state §5): doing it twice leaves what doing it once leaves.
 * The ssh adapter renders them as shell, the in-memory adapter interprets them.
 */
export type NodeOperation =
  /** Installs updates, and writes `done` in the directory `receipt` once none is left. */
  | {
      readonly do: "patch-packages";
      readonly receipt: string;
      readonly updates: "all" | "security";
      readonly exclude: readonly string[];
    }
  | UpgradeOperation
  | ContainerOperation
  /** An operation that a resource type declares with `defineOperation`. It carries its own definition. */
  | { readonly do: "own"; readonly name: string; readonly input: object; readonly operation: () => unknown }
  | PackageChange
  /** One transaction. `reverts`: it rolls one back, including the dependencies that changed with it. */
  | { readonly do: "change-packages"; readonly changes: readonly PackageChange[]; readonly reverts: boolean }
  | {
      readonly do: "write-file";
      /** The new content has all lines of the old one. */
      readonly onlyAdds?: true;
      readonly path: string;
      readonly content: FileContent;
      readonly mode: string;
      readonly owner: string;
      readonly group: string;
      /** Nothing is done where something stands by now: an earlier step may have brought it. */
      readonly onlyNew?: true;
      /** The ACL of the file that it replaces goes on; else a new file has none. */
      readonly keepsAcl?: true;
      /** A command that must accept the new file, whose path replaces `%s`. */
      readonly validate?: string;
    }
  | {
      /** One that is there gets owner, group and mode. */
      readonly do: "make-directory";
      readonly path: string;
      readonly mode: string;
      readonly owner: string;
      readonly group: string;
      /** One that is there loses its ACL. */
      readonly dropsAcl?: true;
    }
  | { readonly do: "remove-file"; readonly path: string }
  | { readonly do: "remove-directory"; readonly path: string }
  | {
      /** Made when it is missing; what is null is left as it is. */
      readonly do: "set-account";
      readonly name: string;
      readonly system: boolean;
      readonly home: string | null;
      readonly shell: string | null;
      readonly groups: readonly string[] | null;
      readonly needsHome: boolean;
      readonly uid?: number;
      /** The primary group, by name or number. */
      readonly group?: string;
      readonly comment?: string;
      /** Keeps memberships that `groups` does not list. */
      readonly appends?: true;
      /** Neither value matches any password, but sshd without PAM refuses even keys for `!`. */
      readonly password?: "*" | "!";
    }
  | { readonly do: "remove-account"; readonly name: string; readonly keepsHomeOpen?: true; readonly keepsGroup?: true }
  | { readonly do: "reload-daemon"; readonly user: string | null }
  /** `anew`: with the links of its [Install] and no others; else links that people made, such as another name, stay. */
  | { readonly do: "enable-unit"; readonly unit: UnitName; readonly anew?: boolean }
  | { readonly do: "disable-unit"; readonly unit: UnitName }
  /** `forgiven`: its failures were forgotten before it was stopped, so that no time is lost for that now. */
  | { readonly do: "start-unit"; readonly unit: UnitName; readonly forgiven?: boolean }
  | { readonly do: "stop-unit" | "restart-unit" | "reload-unit"; readonly unit: UnitName }
  | {
      /** Written before the file that makes the restart due, so that a killed run never loses it (DESIGN §3.2). */
      readonly do: "note-pending";
      readonly unit: UnitName;
      readonly how: "restart" | "reload";
      readonly because: readonly string[];
    }
  | { readonly do: "clear-pending"; readonly unit: UnitName }
  /** A file that was written, by the check of the program that reads it and decides who gets in. */
  | { readonly do: "check-config"; readonly program: "sshd" | "sudo" | "nft"; readonly path: string }
  | { readonly do: "run-command"; readonly run: string; readonly creates: string | null }
  /** Puts the files of sshd or a firewall in force. */
  | { readonly do: "load-config"; readonly service: string; readonly reverts: boolean }
  /** A command that checks a unit's configuration and changes nothing. */
  | { readonly do: "validate-unit"; readonly run: string }
  | { readonly do: "reboot" }
  | {
      readonly do: "run-step";
      readonly step: StepText;
      /** Paths that are copied to `$STATE/before` first, unless an earlier run of it has done so. */
      readonly backup: readonly string[];
      /** Key of the check that passes once it has worked: all that a node in memory can know of it. */
      readonly check: string;
      /** Its payload comes with it: no check has asked for that before. */
      readonly ships: boolean;
      /** What `check` says afterwards. */
      readonly passes: boolean;
    };

export type PackageChange =
  | {
      readonly do: "install-package";
      readonly name: string;
      readonly version: string | null;
      readonly repair: boolean;
      readonly recommends?: boolean;
    }
  | { readonly do: "remove-package"; readonly name: string };

/** One action of a drift item. A failed step ends its role on this node, and the roles that require it. */
export interface Step {
  readonly role: string;
  readonly resource: string;
  /** Of a resource that has several. */
  readonly action?: string;
  readonly phase?: string;
  /** Roles of which a failed step forbids this one: its own and, transitively, those it requires. */
  readonly needs: readonly string[];
  readonly operations: readonly NodeOperation[];
  /** Of a role that has nothing to do with its neighbours: what is alike may be done at one time. */
  readonly independent?: true;
  /** It may cut the way in. */
  readonly confirm?: boolean;
  /** How long one of its programs may run, milliseconds; left out: as long as the request says. */
  readonly timeoutMs?: number;
  /** What takes it back; left out: what was found on the node before says so. */
  readonly undo?: readonly NodeOperation[];
}

/** For people. */
export function stepName({ resource, action }: Step): string {
  return action === undefined ? resource : `${resource} ${action}`;
}

export interface ChangeRequest {
  readonly runId: string;
  readonly fence: {
    readonly epoch: number;
    /** The fence seen when the steps were decided; another one on the node means the steps are stale. */
    readonly seen: NodeFence | null;
    /**
     * What the last run had recorded when the steps were decided: a run that was still at work then and has gone on since
     * makes them stale too, although the fence is the same. Left out: not compared.
     */
    readonly lastRun?: RunRecord | null;
    /** The fleet that the node obeys from now on; left out: one without an identity. */
    readonly authority?: NodeAuthority;
  };
  readonly steps: readonly Step[];
  /** The files that are checked for manual edits before the first step; left out: those that the steps overwrite. */
  readonly overwrites?: readonly Overwrite[];
  /** What becomes of the record of what is rollcall's; left out: it stays as it is. */
  readonly owned?: OwnedChange;
  /** Secrets of the node are known to its steps: what they print is recorded nowhere on it. */
  readonly confidential?: boolean;
  /** Afterwards the node has nothing of rollcall's own any more. */
  readonly leaves?: true;
  /** Asked again after the steps, in the same round trip. */
  readonly queries: NodeQueries;
  /** How long one external program may run, milliseconds. */
  readonly stepTimeoutMs: number;
  /** Left out: nobody waits. */
  readonly healthWait?: HealthWait;
  /** Left on the node before the first step, one for each unit that has steps; left out: there is none. */
  readonly rollbacks?: readonly UnitRollback[];
  /** Id of a unit: what its last visit did is taken back. Such a request has no steps. */
  readonly rollBack?: string;
}

/**
 * A service that the visit started must run for a while before it is read (DESIGN §3.2): exit 0 of a start is no proof
 * (pitfall 4). Nobody waits for what was only reloaded, or not touched.
 */
export interface HealthWait {
  readonly ms: number;
  /** Invocations of services that ran when the steps were decided: what runs beside them afterwards was started since. */
  readonly known: readonly string[];
  /** An earlier pass of the same change may have started services. */
  readonly continues?: true;
  readonly checks?: {
    /** Keys of the checks that are repeated until they pass: after steps that succeeded, and after one that failed. */
    readonly onSuccess: readonly string[];
    readonly onFailure: readonly string[];
    readonly timeoutMs: number;
    /** Wait even if no service started: right after a reload, the old workers may still answer a check. */
    readonly alwaysWaits: boolean;
  };
}

/** What only a way back does, beside what any visit may do. Each may run twice. */
export type UndoOperation =
  | NodeOperation
  /** The file that was there before the visit, the same inode where the file system allows it; or none, if there was none. */
  | { readonly do: "restore-file"; readonly path: string }
  /** A unit that was not running; that it failed meanwhile is forgotten too. */
  | { readonly do: "quiet-unit"; readonly unit: UnitName };

/**
 * How a visit is taken back (DESIGN §1), decided before its first step from what was found, and left on the node with the files that
 * it replaces: so that the node can go back when nobody comes to tell it.
 */
export interface UnitRollback {
  /** Id of the unit: its folder under `undo/`. */
  readonly unit: string;
  /** The unit was applied since it was last visited: what lies there of earlier visits is of no use any more. */
  readonly afresh: boolean;
  /** In the order in which they are done, each with the steps that it takes back: where none of them was begun, it is left out. */
  readonly operations: readonly { readonly steps: readonly number[]; readonly operation: UndoOperation }[];
  /** Files that will be written, replaced or removed: those that are there are kept. */
  readonly keep: readonly string[];
  /** Present if this replaces the rollback of an earlier pass of the same change: the files which that one saved. */
  readonly alreadyKept?: readonly string[];
  /** A step that fails takes the visit back in the same round trip. */
  readonly onFailure: boolean;
  /** The node goes back by itself; null: only when it is told to. */
  readonly guard: Guard | null;
}

/** Stands in a rollback for any step of an earlier pass, all of which have run. */
export const EARLIER_PASS = -1;

export interface Guard {
  /** `confirm`: unless a new connection confirms the change · `finish`: unless the steps end, whoever listens. */
  readonly until: "confirm" | "finish";
  /** Milliseconds, from the end of the steps, and anew after each boot. */
  readonly waitMs: number;
}
