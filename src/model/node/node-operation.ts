import type { ContainerOperation } from "../container-operation.ts";
import type { FileContent } from "../file-content.ts";
import type { UpgradeOperation } from "../upgrade-operation.ts";
import type { Baseline } from "./baseline.ts";
import type { CrashWatch } from "./crash-watch.ts";
import type { FailureLogs } from "./failure-logs.ts";
import type { NodeAuthority, NodeFence, OperationFailure, RunRecord } from "./node-facts.ts";
import type { NodeQueries, UnitName } from "./node-query.ts";
import type { OwnedChange } from "./owned-resource.ts";
import type { RecordChange } from "./release-record.ts";
import type { Overwrite } from "./saved-copy.ts";
import type { StepText } from "./step.ts";

/** Which of the packages that are no longer needed a patch removes. */
export interface PatchRemoval {
  readonly scope: "kernels" | "all";
  /** The packages that the node's roles declare, which stay. */
  readonly declared: readonly string[];
}

/** A unit's `validate` command. The unit has the same service manager as the one that is restarted. */
export interface UnitValidation {
  readonly unit: string;
  readonly run: string;
  /** Set if only this role's command counts. */
  readonly role?: string;
}

export interface PatchRestart {
  readonly unit: UnitName;
  /** The command that must pass before a restart, or null if there is none. */
  readonly validate: string | null;
}

/**
 * An operation on a node, described as data. Every operation is idempotent. The SSH adapter renders operations as shell
 * code, and the in-memory adapter interprets them.
 */
export type NodeOperation =
  /** Installs updates, and writes `done` in the directory `receipt` once none is left. */
  | {
      readonly do: "patch-packages";
      readonly receipt: string;
      readonly updates: "all" | "security";
      /** The versions of earlier stages, one on each line. If absent, any version may be installed. */
      readonly tested?: string;
      readonly exclude: readonly string[];
      /** The units whose services are restarted if they have replaced files loaded. */
      readonly restarts?: readonly PatchRestart[];
      /** If true, a reboot follows when one is needed, and takes the place of the restarts. */
      readonly mayReboot?: boolean;
      readonly autoremove?: PatchRemoval;
      readonly attempt?: PatchAttempt;
    }
  | UpgradeOperation
  | ContainerOperation
  /** An operation that a resource type declares with `defineOperation`. It carries its own definition. */
  | { readonly do: "own"; readonly name: string; readonly input: object; readonly operation: () => unknown }
  | PackageChange
  /**
   * Changes packages in one transaction. With `reverts`, it rolls back an earlier transaction, including its
   * dependencies.
   */
  | { readonly do: "change-packages"; readonly changes: readonly PackageChange[]; readonly reverts: boolean }
  | {
      readonly do: "write-file";
      /** Set if the new content keeps every line of the old content. */
      readonly onlyAdds?: true;
      readonly path: string;
      readonly content: FileContent;
      readonly mode: string;
      readonly owner: string;
      readonly group: string;
      /** Skips the write if the path exists by then, since an earlier step may have created it. */
      readonly onlyNew?: true;
      /** Preserves the ACL of the replaced file. Otherwise the new file has no ACL. */
      readonly keepsAcl?: true;
      /** Overwrites the existing file instead of replacing it, which is not atomic. */
      readonly inPlace?: true;
      /** A command that must accept the new file, whose path replaces `%s`. */
      readonly validate?: string;
    }
  | {
      /** Creates a directory, or sets the owner, group and mode of an existing one. */
      readonly do: "make-directory";
      readonly path: string;
      readonly mode: string;
      readonly owner: string;
      readonly group: string;
      /** Removes the ACL of an existing directory. */
      readonly dropsAcl?: true;
    }
  | {
      readonly do: "remove-file";
      readonly path: string;
      /** For a file that is no longer declared: remove it only if it is still rollcall's own, or save a copy first. */
      readonly safeguard?: "only-own" | "copy";
    }
  | { readonly do: "remove-directory"; readonly path: string }
  | {
      /** Creates or updates an account. Fields that are null are left unchanged. */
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
      /** Disables password login. Note that sshd without PAM also refuses key logins for `!`. */
      readonly password?: "*" | "!";
    }
  | { readonly do: "remove-account"; readonly name: string; readonly keepsHomeOpen?: true; readonly keepsGroup?: true }
  | { readonly do: "reload-daemon"; readonly user: string | null }
  /**
   * With `reenable`, only the links from the unit's [Install] section remain. Otherwise manual links, such as aliases, are
   * kept.
   */
  | { readonly do: "enable-unit"; readonly unit: UnitName; readonly reenable?: boolean }
  | { readonly do: "disable-unit"; readonly unit: UnitName }
  /**
   * `forgiven` means that the unit's failed state was reset before it was stopped, so the start does not spend time on
   * that.
   */
  | { readonly do: "start-unit"; readonly unit: UnitName; readonly forgiven?: boolean }
  | { readonly do: "stop-unit"; readonly unit: UnitName }
  | {
      readonly do: "restart-unit" | "reload-unit";
      readonly unit: UnitName;
      /** The validations that have passed in an earlier step. They become the `guards` of the rollback. */
      readonly validated?: readonly UnitValidation[];
      /** The validations that must pass first, each only if its unit runs a proxy or web server. */
      readonly guards?: readonly UnitValidation[];
    }
  | {
      /**
       * Records a pending restart before the triggering file is written, so that a killed run cannot lose the restart.
       */
      readonly do: "note-pending";
      readonly unit: UnitName;
      readonly how: "restart" | "reload";
      readonly because: readonly string[];
    }
  | { readonly do: "clear-pending"; readonly unit: UnitName }
  /** Validates a written file with the program that reads it, for programs that control access to the node. */
  | { readonly do: "check-config"; readonly program: "sshd" | "sudo" | "nft"; readonly path: string }
  | { readonly do: "run-command"; readonly run: string; readonly creates: string | null }
  /** Loads the configuration files of sshd or a firewall. */
  | { readonly do: "load-config"; readonly service: string; readonly reverts: boolean }
  /** Runs a command that validates a service's configuration without changing anything. */
  | {
      readonly do: "validate-unit";
      readonly run: string;
      /** The unit whose kept commands take the place of this one, because git may be ahead of the node. */
      readonly unit?: UnitName;
      /** Set if only this role's command counts. */
      readonly role?: string;
      /** Set if it is another role's, or that of a server which only stops together with the changed unit. */
      readonly isDependent?: true;
    }
  /** `digest` names the rollout, for which the node records what ran before. */
  | { readonly do: "reboot"; readonly digest: string }
  | {
      readonly do: "run-step";
      readonly step: StepText;
      /** `undo` is the rollback step within a failed visit, and `rollback` the one that an operator has asked for. */
      readonly purpose: "apply" | "undo" | "rollback";
      /** The paths that `apply` first copies to `$STATE/before`, and that `rollback` checks. */
      readonly backup: readonly string[];
      /**
       * The key of the check that this step affects. A simulated node sets that check's result instead of running the
       * step.
       */
      readonly check: string;
      /** Whether the payload is uploaded with this step, because no earlier check uploaded it. */
      readonly ships: boolean;
      /** Set if the rollback runs although a file has changed since `apply`. */
      readonly overwritesEdits?: true;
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

/**
 * One action that fixes a drift item. If it fails, the node skips the rest of its role and all roles that require it.
 */
export interface Step {
  readonly role: string;
  readonly resource: string;
  /** The name of the action, for a resource that has several. */
  readonly action?: string;
  readonly phase?: string;
  /** The roles whose failure skips this step: its own role and all that it requires, transitively. */
  readonly needs: readonly string[];
  readonly operations: readonly NodeOperation[];
  /** Set for a role that is independent of the others, so that similar steps may be batched. */
  readonly independent?: true;
  /** Set if the step interrupts nothing, and is also run on its own before the node is drained or changed. */
  readonly isPreparation?: true;
  /** Set if the step only tries its resource's command, which therefore does not count as having run. */
  readonly isTrial?: true;
  /** What the result of the visit says, unless the node finds the step not needed. */
  readonly warning?: string;
  /** What the result says if the step fails with this code. A node's own output is withheld during a rotation. */
  readonly refusal?: { readonly code: OperationFailure; readonly message: string } | undefined;
  /** Identifies the work of a preparation that a visit need not repeat. */
  readonly preparationKey?: string;
  /** Whether the step could lock the controller out, so that a new connection must confirm it. */
  readonly confirm?: boolean;
  /** The account from which the step takes a key, a group or its shell. */
  readonly revokesFrom?: string;
  /** The timeout for each program of this step, in milliseconds. Defaults to the request's timeout. */
  readonly timeoutMs?: number;
  /** How long the step may wait for health checks, beyond its timeout and that of the visit. */
  readonly waitMs?: number;
  /** The operations that roll the step back. By default they are derived from the node's previous state. */
  readonly undo?: readonly NodeOperation[];
}

/** Returns a human-readable name for a step. */
export function stepName({ resource, action }: Step): string {
  return action === undefined ? resource : `${resource} ${action}`;
}

export interface ChangeRequest {
  readonly runId: string;
  readonly fence: {
    readonly epoch: number;
    /** The fence that the node had when the steps were planned. If it has changed since, the steps are stale. */
    readonly seen: NodeFence | null;
    /**
     * The last run's progress when the steps were planned. If that run has advanced since, the steps are stale even
     * though the fence is unchanged. Omit it to skip this comparison.
     */
    readonly lastRun?: RunRecord | null;
    /** The fleet that manages the node from now on. Absent for a fleet without an id. */
    readonly authority?: NodeAuthority;
  };
  readonly steps: readonly Step[];
  /** The files to check for manual edits before the first step. Defaults to those that the steps overwrite. */
  readonly overwrites?: readonly Overwrite[];
  /** The update to the node's list of managed resources. If absent, the list is unchanged. */
  readonly owned?: OwnedChange;
  /** Whether the steps handle secrets, in which case their output is not stored on the node. */
  readonly confidential?: boolean;
  /** Removes all of rollcall's own state from the node afterwards. */
  readonly leaves?: true;
  /** The queries to run after the steps, in the same round trip. */
  readonly queries: NodeQueries;
  /** The timeout for each external program, in milliseconds. */
  readonly stepTimeoutMs: number;
  /**
   * The `out` commands of the nodes that stay out of this load balancer. It repeats them after whatever may reload it, and
   * tries the versions of each until one succeeds.
   */
  readonly drains?: readonly (readonly string[])[];
  /** How long to watch services after the steps. If absent, there is no wait. */
  readonly healthWait?: HealthWait;
  /** The rollbacks to store on the node before the first step, one for each unit that has steps. */
  readonly rollbacks?: readonly UnitRollback[];
  /** What to record about the release of each role that has steps. */
  readonly records?: readonly RecordChange[];
  /** What to save if the visit fails. */
  readonly failureLogs?: FailureLogs;
  /** What to store about the node before the first step. */
  readonly baseline?: Baseline;
  /** The id of a unit whose last visit is to be rolled back. Such a request has no steps. */
  readonly rollBack?: string;
}

/**
 * A wait before newly started services are read, because a successful start does not prove that a service stays up.
 * Services that were left alone, or have proved their reload, cause no wait.
 */
export interface HealthWait {
  /** The ids of containers in a crash loop that the steps may have cured. They start again first, or must last a minute. */
  readonly loopingContainers?: readonly string[];
  readonly ms: number;
  /** The invocation ids of running services that need no wait. Any other id counts as a new start. */
  readonly known: readonly string[];
  /** Set if an earlier pass of the same change may have started services. */
  readonly continues?: true;
  /** What may end the wait early. Without it, the wait takes its whole time. */
  readonly watch?: CrashWatch;
  /** When to leave the wait out after successful steps, because another role follows: always, or if one of these checks fails. */
  readonly deferral?: "always" | readonly string[];
  readonly checks?: {
    /** The keys of the checks to retry until they pass, after successful steps and after a failed step respectively. */
    readonly onSuccess: readonly string[];
    readonly onFailure: readonly string[];
    readonly timeoutMs: number;
    /** Those of the checks that belong to unchanged roles, if they get more time than the change itself. */
    readonly slower?: { readonly keys: readonly string[]; readonly timeoutMs: number };
    /** Whether to wait even if no service started, since old workers may still answer a check right after a reload. */
    readonly alwaysWaits: boolean;
    /** Set if the steps only take running stacks over. They then wait only if a container has started. */
    readonly isTakeover?: true;
  };
}

/** An operation of a rollback: any normal operation, or one that only rollbacks use. All are safe to repeat. */
export type UndoOperation =
  | NodeOperation
  /** Restores the file from before the visit, with the same inode if possible, or removes it if there was none. */
  | {
      readonly do: "restore-file";
      readonly path: string;
      readonly inPlace?: true;
      /** Set if the changed file stays, provided that it passes this program's syntax check. */
      readonly onlyIfRefusedBy?: "sudo";
    }
  /** Stops a unit that was not running before the visit, and resets its failed state. */
  | { readonly do: "quiet-unit"; readonly unit: UnitName };

/**
 * The plan for rolling back a visit. It is stored on the node with backups before the first step, so that the node can
 * roll back even if the controller disappears.
 */
export interface UnitRollback {
  /** The id of the unit, which names its directory under `undo/`. */
  readonly unit: string;
  /** Whether to discard the rollback data of earlier visits, because the unit has been applied successfully since. */
  readonly afresh: boolean;
  /**
   * The rollback operations in order, each with the steps that it undoes. An operation is skipped if none of its steps
   * started.
   */
  readonly operations: readonly {
    readonly steps: readonly number[];
    readonly operation: UndoOperation;
  }[];
  /** The files to back up because the steps write, replace or remove them. */
  readonly keep: readonly string[];
  /**
   * The files that an earlier pass of the same change already backed up. Present only if this replaces that pass's
   * rollback.
   */
  readonly alreadyKept?: readonly string[];
  /** The words from `rollbackNote` to store with the rollback. Absent if it restores only a part of the change. */
  readonly notes?: readonly string[];
  /** The ids of the commands without `undo`. The node notes which of them run, because that rules out the rollback. */
  readonly commands?: readonly string[];
  /** Whether a failed step triggers the rollback in the same round trip. */
  readonly onFailure: boolean;
  /** The condition under which the node rolls back by itself, or null if it does so only on request. */
  readonly guard: RollbackGuard | null;
  /** Present if the node stands in for a run that falls silent, which it does only without a `guard`. */
  readonly standIn?: StandIn;
}

/** The node rolls back if one of these system services has failed once the run has been silent for `waitMs`. */
export interface StandIn {
  readonly services: readonly string[];
  readonly waitMs: number;
}

/** A step index that stands for all steps of earlier passes, which have already run. */
export const EARLIER_PASS = -1;

export interface RollbackGuard {
  /**
   * What prevents the automatic rollback: a new connection (`confirm`), or the steps running to their end (`finish`).
   */
  readonly until: "confirm" | "finish";
  /** The time until the rollback in milliseconds, counted from the end of the steps and restarted after each boot. */
  readonly waitMs: number;
}

/** What a patch needs to survive a run that does not wait for its end. */
export interface PatchAttempt {
  /** True if no run has seen the end of the previous attempt. */
  readonly isResumed: boolean;
}
