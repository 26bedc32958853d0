import type { RunContext } from "../engine/node/run-context.ts";
import type { WorkflowEvent } from "../model/github/workflow-event.ts";
import type { Clock } from "../ports/clock.ts";
import type { BranchEditor, DesiredEditor } from "../ports/desired-editor.ts";
import type { Forge } from "../ports/forge.ts";
import type { History } from "../ports/history.ts";
import type { LockStatus } from "../ports/lock-status.ts";
import type { HeldLock, ObservedStore } from "../ports/observed-store.ts";
import type { SignatureVerifier } from "../ports/parcel-signatures.ts";
import type { Recheck } from "../ports/recheck.ts";
import type { RemoteCommits } from "../ports/remote-commits.ts";
import type { Repository } from "../ports/repository.ts";
import type { Simulator } from "../ports/simulator.ts";
import type { WorkflowRun } from "../ports/workflow-run.ts";

/** All that verbs reach the world through; each takes what it needs: `Pick<Ports, "repository" | "clock">`. */
export interface Ports {
  readonly repository: Repository;
  readonly history: History;
  readonly commits: RemoteCommits;
  readonly editor: DesiredEditor;
  readonly branch: BranchEditor;
  /** Of the observed branch of that name. Asked for only where there is git history. */
  readonly store: (branch: string) => ObservedStore;
  /** Of the observed branch of that name: whether the run has the fleet's lock still. */
  readonly lockStands: (branch: string, own: Pick<HeldLock, "runId" | "epoch">) => Promise<LockStatus>;
  readonly simulator: Simulator;
  readonly signatures: SignatureVerifier;
  readonly recheck: Recheck;
  readonly clock: Clock;
  readonly open: OpenRun;
  /** Somebody asked this process to end: the run ends before the next node, recorded. */
  readonly interrupted: () => boolean;
  /** In a workflow: what started it, and its run. */
  readonly event: WorkflowEvent;
  readonly run: WorkflowRun;
  /** null: there is nobody to tell or to ask; `forgeProblem` says why, in one line. */
  readonly forge: Forge | null;
  readonly forgeProblem: string;
}

/** A run over nodes, once it is known how many may be at work at one time. */
export type OpenRun = (parallel: number) => RunContext;
