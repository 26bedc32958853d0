import type { RunContext } from "../engine/node/run-context.ts";
import type { WorkflowEvent } from "../model/github/workflow-event.ts";
import type { Clock } from "../ports/clock.ts";
import type { BranchEditor, DesiredEditor } from "../ports/desired-editor.ts";
import type { Forge } from "../ports/forge.ts";
import type { History } from "../ports/history.ts";
import type { LockStatus } from "../ports/lock-status.ts";
import type { HeldLock, ObservedFiles, ObservedStore } from "../ports/observed-store.ts";
import type { SignatureVerifier } from "../ports/parcel-signatures.ts";
import type { Recheck } from "../ports/recheck.ts";
import type { RemoteCommits } from "../ports/remote-commits.ts";
import type { Repository } from "../ports/repository.ts";
import type { Simulator } from "../ports/simulator.ts";
import type { WorkflowRun } from "../ports/workflow-run.ts";

/**
 * All external dependencies of commands. Each command picks what it needs, as in `Pick<Ports, "repository" | "clock">`.
 */
export interface Ports {
  readonly repository: Repository;
  readonly history: History;
  readonly commits: RemoteCommits;
  readonly editor: DesiredEditor;
  readonly branch: BranchEditor;
  /** Opens the observed-state store on the given branch. It requires a git repository with history. */
  readonly store: (branch: string) => ObservedStore;
  /** Checks whether the given run still holds the fleet lock of that observed branch. */
  readonly isLockHeld: (branch: string, own: Pick<HeldLock, "runId" | "epoch">) => Promise<LockStatus>;
  /** Reads the observed branch for a job that has no fleet files. */
  readonly readObserved: (branch: string) => Promise<ObservedFiles>;
  readonly simulator: Simulator;
  readonly signatures: SignatureVerifier;
  readonly recheck: Recheck;
  readonly clock: Clock;
  readonly open: RunFactory;
  /**
   * Returns true once the process has been asked to stop. The run then records its results and ends before the next
   * node.
   */
  readonly interrupted: () => boolean;
  /** The GitHub event that triggered the workflow. */
  readonly event: WorkflowEvent;
  readonly run: WorkflowRun;
  /** The GitHub client, or null if none is configured, in which case `forgeProblem` gives the reason. */
  readonly forge: Forge | null;
  readonly forgeProblem: string;
}

/** Opens a run that works on at most `parallel` nodes at a time. */
export type RunFactory = (parallel: number) => RunContext;
