import { expect } from "vitest";
import { parcelVerifier } from "../../../src/adapters/signatures/verify-signature.ts";
import { runFactQuery } from "../../../src/features/audit/ask/ask.ts";
import { runAudit } from "../../../src/features/audit/audit.ts";
import { runCheck } from "../../../src/features/audit/check.ts";
import { runPs } from "../../../src/features/audit/ps/ps.ts";
import { backupAction } from "../../../src/features/backups/backup-action.ts";
import { type RestoreOptions, runRestore } from "../../../src/features/backups/restore/restore.ts";
import { runBoard } from "../../../src/features/board/board.ts";
import { type BoardPorts, readBoard } from "../../../src/features/board/read-board.ts";
import { observedConverter } from "../../../src/features/migration/observed/observed-converter.ts";
import { runMetrics } from "../../../src/features/monitoring/metrics.ts";
import { runPlan } from "../../../src/features/plans/plan.ts";
import { type ActionOptions, runActionCommand } from "../../../src/features/restarts/actions/run-action-command.ts";
import { REBOOT_ACTION } from "../../../src/features/restarts/reboot-action.ts";
import { restartAction } from "../../../src/features/restarts/restart-action.ts";
import { runRevert } from "../../../src/features/revert/revert.ts";
import { type ParcelRollbackOptions, runParcelRollback } from "../../../src/features/rollback/parcel-rollback.ts";
import { runRestoreToRelease } from "../../../src/features/rollback/restore-to-release.ts";
import { type RollbackOptions, runRollbackCommand } from "../../../src/features/rollback/rollback.ts";
import { runApply } from "../../../src/features/rollouts/apply/apply.ts";
import {
  type FreezeRequest,
  runFreeze,
  runUnfreeze,
  type UnfreezeRequest,
} from "../../../src/features/rollouts/freeze/freeze.ts";
import { runEvents, runLog } from "../../../src/features/rollouts/history/log.ts";
import { runCompact } from "../../../src/features/rollouts/history/observed.ts";
import { runReconcile } from "../../../src/features/rollouts/reconcile/reconcile.ts";
import { type OperatorSignal, runRolloutSignal } from "../../../src/features/rollouts/signals/rollout-signal.ts";
import {
  runRolloutGet,
  runRolloutList,
  runRolloutNodes,
  runRolloutStatus,
} from "../../../src/features/rollouts/status/rollout-read.ts";
import { runNodeList, runNodeShow } from "../../../src/features/roster/nodes/node-read.ts";
import type { CloudEvent } from "../../../src/model/document/cloud-event.ts";
import type { ProgressEvent } from "../../../src/model/progress-event.ts";
import type { CommandResult } from "../../../src/output/result.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import type { DesiredFiles } from "../../../src/ports/desired-files.ts";
import type { Download } from "../../../src/ports/download.ts";
import { NO_FILES } from "../../../src/ports/no-files.ts";
import type { Repository } from "../../../src/ports/repository.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import type { Fault } from "../../../src/simulation/adapters/faults.ts";
import { MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import {
  type MemoryBranch,
  MemoryRefs,
  snapshotBranch,
} from "../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../src/simulation/adapters/observed/memory-store.ts";
import type { StoreFault } from "../../../src/simulation/adapters/observed/store-faults.ts";
import { memorySimulator } from "../../../src/simulation/adapters/simulator.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { WHOLE_FLEET } from "../../../src/workspace/selectors.ts";
import type { SentSteps } from "../../invariants/laws/foresight.ts";
import { copyOf } from "../../invariants/laws/world/machines.ts";
import { repositoryFiles, withReferencedShop } from "../desired/repository-files.ts";
import { textFiles } from "../desired/text-files.ts";
import { givenSecrets } from "../engine/given-secrets.ts";
import { linearHistory } from "../git-remote/linear-history.ts";
import { MemoryTree } from "./memory-editor.ts";

type Files = Readonly<Record<string, string>>;

const FILES = new WeakMap<Files, DesiredFiles>();

/** Identical files share one object, so only the first command parses them. */
function parsedOnce(files: Files, isReferenced: boolean): DesiredFiles {
  const parsed = FILES.get(files) ?? (isReferenced ? repositoryFiles(withReferencedShop(files)) : textFiles(files));
  FILES.set(files, parsed);
  return parsed;
}

export interface Answer {
  readonly exit: number;
  readonly text: string;
  readonly document: Readonly<Record<string, unknown>>;
  /** The distinct commands that follow `next:`, in order. */
  readonly next: readonly string[];
}

/**
 * An in-memory fleet with the commands that run on it. Each call acts as a new process, one minute after the previous
 * one.
 */
export class FleetDesk {
  readonly refs = new MemoryRefs();
  readonly nodes: Map<string, MemoryNode>;
  files: Files;
  faults: readonly Fault[] = [];
  /** Faults of the observed state store. Runs in progress also see faults that are added later. */
  readonly storeFaults: StoreFault[] = [];
  /** Is called once, after the next change to a node and before the run continues. */
  afterVisit: (() => unknown) | null = null;
  secrets: Readonly<Record<string, string>> = {};
  /** Downloads on the controller for nodes that cannot download themselves. */
  download: Download = async ({ url }) => `${url}: no answer`;
  /** The progress events of all runs. */
  seen: ProgressEvent[] = [];
  /** Every change that was sent to a node. */
  readonly sent: SentSteps[] = [];
  /** The events that were sent to the webhook. */
  readonly told: CloudEvent[] = [];
  /** The files of main at the last reconcile, or null if they are the current ones. */
  earlier: Files | null = null;
  /** The commits that are not ancestors of main. */
  readonly foreign = new Set<string>();
  /** Whether runs are interrupted as soon as they start. */
  isInterrupted = false;
  /** Whether the repository has any commit. */
  hasHistory = true;
  /** Whether the working tree is merged into main. */
  isMerged = true;
  /** Replaces parts of the clone's status. */
  checkout = () => ({});
  /** Names the nth commit. By default, all have the same short id, which keeps expected texts simple. */
  commitOf = (count: number): string => String(count).padStart(40, "c");
  /** Whether commands find the stack `shop` outside its role. Set it before the first one. */
  isReferenced = false;
  /** How the answers are printed. */
  paint = PLAIN;
  /** Whether a workflow on GitHub applies the merges. */
  hasWorkflows = true;
  /** Gets the result that a restore prints before it ends. */
  report: (() => void) | undefined;
  nowMs = Date.parse("2026-11-30T10:00:00Z");
  readonly #clock = { now: () => new Date(this.nowMs) };
  #commits = 1;
  /** The files of earlier commits. */
  #history: ReadonlyMap<string, Files> = new Map();
  #runs = 0;
  #unmergedFiles: Files | null = null;

  constructor(names: readonly string[], files: Files) {
    this.nodes = new Map(names.map((name) => [name, debianNode({ name })]));
    this.files = files;
  }

  /** Returns an independent copy in the same state. */
  clone(): FleetDesk {
    const copy = new FleetDesk([], this.files);
    for (const [name, node] of this.nodes) copy.nodes.set(name, copyOf(node));
    Object.assign(copy, {
      commitOf: this.commitOf,
      isReferenced: this.isReferenced,
      faults: this.faults,
      earlier: this.earlier,
      nowMs: this.nowMs,
      secrets: this.secrets,
      foreign: new Set(this.foreign),
    });
    Object.assign(copy.refs, { observed: this.refs.observed, live: this.refs.live, lock: this.refs.lock });
    copy.#commits = this.#commits;
    copy.#history = this.#history;
    copy.#runs = this.#runs;
    return copy;
  }

  /** Applies a working tree with these files, while main stays as it is. */
  async applyUnmerged(files: Files, nodes: readonly string[] = []) {
    this.#unmergedFiles = files;
    this.isMerged = false;
    try {
      return await this.apply({ nodes, allowUnmerged: true, reason: "a hotfix" });
    } finally {
      this.#unmergedFiles = null;
      this.isMerged = true;
    }
  }

  merge(files: Files): void {
    this.#history = new Map([...this.#history, [this.commitOf(this.#commits), this.files]]);
    this.files = { ...this.files, ...files };
    this.#commits += 1;
  }

  /** Writes or deletes a file on the observed branch. */
  async editObserved(path: string, text: string | null): Promise<void> {
    await new MemoryStore(this.refs, this.#clock, []).record(() => new Map([[path, text]]), {
      message: "edit",
      lock: null,
    });
  }

  /** Stores the conversion of the observed branch, which the store of a real command would make as it reads. */
  async convertObserved(): Promise<void> {
    const writes = await observedConverter(this.#repository())(snapshotBranch(this.refs.observed));
    await new MemoryStore(this.refs, this.#clock, []).record(() => writes, { message: "convert", lock: null });
  }

  /** Returns the commit that was main this many merges ago. */
  commitBefore(merges: number): string {
    return this.commitOf(this.#commits - merges);
  }

  reconcile(isScheduled = false, more: Partial<Parameters<typeof runReconcile>[1]> = {}): Promise<Answer> {
    const options = {
      isScheduled,
      budgetMs: null,
      takeOverLock: false,
      mainRewritten: false,
      reason: null,
      holder: "octocat",
      actor: "octocat",
      ...more,
    };
    return this.#answer(runReconcile({ ...this.#doors(), interrupted: () => this.isInterrupted }, options));
  }

  board(page: "text" | null = null): Promise<Answer> {
    return this.#answer(runBoard(this.#doors(), { unit: null, markdown: false, page }));
  }

  ps(selection: Partial<typeof WHOLE_FLEET> = {}): Promise<Answer> {
    return this.#answer(runPs(this.#doors(), { ...WHOLE_FLEET, ...selection }));
  }

  plan(view = { diff: false }): Promise<Answer> {
    const ports = {
      ...this.#doors(),
      history: { commit: async () => undefined },
      simulator: memorySimulator,
      signatures: parcelVerifier,
      open: null,
    };
    return this.#answer(runPlan(ports, { base: null, scheduleMs: null }, view));
  }

  async audit(): Promise<Answer> {
    const recheck = { run: async () => ({ passed: false, message: "" }) };
    const answer = await this.#answer(runAudit({ ...this.#doors(), recheck }, WHOLE_FLEET));
    if (this.isMerged && this.hasHistory && this.storeFaults.length === 0) await this.#isRemembered();
    return answer;
  }

  /** Expects `--at` to reproduce the current board from observed state, for every kind of unit. */
  async #isRemembered(): Promise<void> {
    const ports = this.#doors();
    const applied = async (from: BoardPorts) => {
      const read = await readBoard(from);
      return "board" in read ? read.board.units.map((unit) => [unit.unit, unit.applied]) : read.exitCode;
    };
    expect(await applied({ ...ports, ...this.#past(this.refs.observed) })).toEqual(await applied(ports));
  }

  #past(observed: MemoryBranch): Pick<BoardPorts, "store" | "isPast"> {
    return {
      store: () => ({ read: async () => ({ observed: snapshotBranch(observed), live: NO_FILES }) }),
      isPast: true,
    };
  }

  check(): Promise<Answer> {
    return this.#answer(runCheck(this.#doors(), { ...WHOLE_FLEET, diff: false }));
  }

  apply(more: Partial<Parameters<typeof runApply>[2]> = {}): Promise<Answer> {
    const { repository, open, store } = this.#doors();
    const options = { ...WHOLE_FLEET, dryRun: false, diff: false, allowUnmerged: false, reason: null, ...more };
    return this.#answer(runApply(repository, open, options, { store, signatures: parcelVerifier, actor: "octocat" }));
  }

  /** Restarts a role, or reboots if `unit` is null. */
  restart(
    unit: string | null,
    nodes: readonly string[] = [],
    { services = [], ...more }: Partial<ActionOptions> & { services?: readonly string[] } = {},
  ): Promise<Answer> {
    const options = {
      action: unit === null ? REBOOT_ACTION : restartAction(services),
      unit,
      nodes,
      reason: null,
      dryRun: false,
      fromStart: false,
      comment: null,
      ...more,
    };
    const ports = { ...this.#doors(), interrupted: () => this.isInterrupted };
    return this.#answer(runActionCommand(ports, { ...options, actor: "octocat", holder: "octocat" }));
  }

  backUp(unit: string, isDrill = false): Promise<Answer> {
    return this.restart(unit, [], { action: backupAction(isDrill) });
  }

  restore(node: string, more: Partial<RestoreOptions> = {}): Promise<Answer> {
    const order = {
      unit: null,
      snapshot: null,
      from: null,
      to: null,
      isEmpty: false,
      allowsMissing: false,
      keepsImages: false,
      dryRun: false,
    };
    const ports = { ...this.#doors(), interrupted: () => this.isInterrupted };
    const restore = more.to ? runRestoreToRelease : runRestore;
    return this.#answer(
      restore(ports, { ...order, node, reason: "lost", actor: "octocat", holder: "octocat", ...more }),
    );
  }

  rollBack(unit: string, more: Partial<RollbackOptions> = {}): Promise<Answer> {
    const options = {
      units: [unit],
      reason: "it is wrong",
      to: null,
      stage: null,
      without: [],
      allowsIrreversible: false,
    };
    const ports = { ...this.#doors(), interrupted: () => this.isInterrupted };
    return this.#answer(
      runRollbackCommand(ports, { ...options, dryRun: false, actor: "octocat", holder: "octocat", ...more }),
    );
  }

  rollBackParcel(operands: readonly string[], more: Partial<ParcelRollbackOptions> = {}): Promise<Answer> {
    const ports = { ...this.#doors(), interrupted: () => this.isInterrupted };
    const caller = { actor: "octocat", holder: "octocat", runId: `word-${++this.#runs}` };
    const options = { operands, reason: "it is wrong", allowsIrreversible: false, hasRoleFlags: false, ...caller };
    return this.#answer(runParcelRollback(ports, (work) => work(ports), { ...options, ...more }));
  }

  /** Runs `revert`, and merges what it has written. */
  async mergeRevert(what: string): Promise<Answer> {
    const tree = new MemoryTree(this.files, () => parsedOnce(this.files, this.isReferenced));
    const answer = await this.#answer(runRevert({ ...this.#doors(), editor: tree.editor }, { what, generation: null }));
    expect(answer.text, "the test has written a counter that revert cannot edit").not.toContain("edit-not-possible");
    if (answer.exit !== 0) return answer;

    this.merge({});
    this.files = tree.all;
    return answer;
  }

  node(name: string): Promise<Answer> {
    return this.#answer(runNodeShow(this.#doors(), name));
  }

  /** Returns what `--at` shows for the moment at which observed state was `observed`. */
  past(observed: MemoryBranch, name: string | null): Promise<Answer> {
    const ports = { ...this.#doors(), ...this.#past(observed) };
    const board = { unit: null, markdown: false, page: null };
    return this.#answer(name === null ? runBoard(ports, board) : runNodeShow(ports, name));
  }

  ask(fact: string): Promise<Answer> {
    return this.#answer(runFactQuery(this.#doors(), fact, WHOLE_FLEET));
  }

  nodeList(): Promise<Answer> {
    return this.#answer(runNodeList(this.#doors()));
  }

  log(about: string | null, max = 50): Promise<Answer> {
    return this.#answer(runLog(this.#doors(), { about, most: max }));
  }

  events(about: string | null): Promise<Answer> {
    return this.#answer(runEvents(this.#doors(), about));
  }

  /** Drops every log that may go. A branch in memory has no history to cut. */
  compact(): Promise<Answer> {
    const ports = this.#doors();
    const store = ports.store();
    const compacting = Object.assign(store, { reroot: store.record });
    const options = { keepMs: 0, holder: "octocat", runId: "compaction", takeOver: null };
    return this.#answer(runCompact({ ...ports, store: () => compacting }, options));
  }

  metrics(): Promise<Answer> {
    return this.#answer(runMetrics(this.#doors()));
  }

  status(unit: string): Promise<Answer> {
    return this.#answer(runRolloutStatus(this.#doors(), unit));
  }

  list(): Promise<Answer> {
    return this.#answer(runRolloutList(this.#doors(), { all: true }));
  }

  get(unit: string): Promise<Answer> {
    return this.#answer(runRolloutGet(this.#doors(), unit));
  }

  rolloutNodes(unit: string): Promise<Answer> {
    return this.#answer(runRolloutNodes(this.#doors(), unit));
  }

  signal(say: OperatorSignal["say"], unit: string, more: Partial<OperatorSignal> = {}): Promise<Answer> {
    const word = {
      say,
      unit,
      nodes: [],
      reason: null,
      acceptAlreadyTrue: false,
      by: "octocat",
      runId: `word-${++this.#runs}`,
    };
    return this.#answer(runRolloutSignal(this.#doors(), { ...word, ...more }));
  }

  freeze(reason: string | null, more: Partial<FreezeRequest> = {}): Promise<Answer> {
    return this.#answer(runFreeze(this.#doors(), { reason, until: null, except: [], by: "alice", ...more }));
  }

  unfreeze(more: Partial<UnfreezeRequest> = {}): Promise<Answer> {
    return this.#answer(runUnfreeze(this.#doors(), { reason: null, by: "bob", ...more }));
  }

  #doors() {
    const transport = new MemoryTransport(this.nodes, this.faults);
    const change = transport.change.bind(transport);
    transport.change = async (...request) => {
      this.sent.push({ node: request[0].name, steps: request[1].steps });
      const result = await change(...request);
      const happens = this.afterVisit;
      this.afterVisit = null;
      await happens?.();
      return result;
    };
    const [clock, secrets, runId] = [this.#clock, givenSecrets(this.secrets), `run-${++this.#runs}`];
    const progress = { event: (event: ProgressEvent) => this.seen.push(event), end: () => {} };
    const webhook = async (_url: string, event: CloudEvent) => {
      this.told.push(event);
      return null;
    };
    return {
      signatures: parcelVerifier,
      report: this.report,
      clock,
      repository: this.#repository(),
      history: linearHistory(
        Array.from({ length: this.#commits }, (_, index) => this.commitOf(index + 1)).filter(
          (id) => !this.foreign.has(id),
        ),
      ),
      store: () => new MemoryStore(this.refs, clock, this.storeFaults),
      open: (parallel: number) => ({
        runId,
        transport,
        secrets,
        clock,
        parallel,
        progress,
        webhook,
        download: this.download,
      }),
    };
  }

  #repository(): Repository {
    const commit = this.commitOf(this.#commits);
    const files = parsedOnce(this.files, this.isReferenced);
    const main = { branch: "origin/main", commit };
    return {
      workingTree: async () => (this.#unmergedFiles ? parsedOnce(this.#unmergedFiles, this.isReferenced) : files),
      at: async (ref) =>
        ref === commit ? files : parsedOnce(this.earlier ?? this.#history.get(ref) ?? this.files, this.isReferenced),
      status: async () => ({
        git: this.hasHistory,
        head: this.hasHistory ? commit : null,
        dirty: [],
        mainBranch: main.branch,
        merged: this.isMerged,
        behind: null,
        unpushed: false,
        ...(!this.hasWorkflows && { byHand: { isOnMain: true } }),
        ...this.checkout(),
      }),
      main: async () => (this.hasHistory ? main : null),
      remote: async () => (this.hasWorkflows ? null : "/srv/git/fleet"),
      firstParents: async (head, count) => {
        const commits = [...this.#history.keys(), commit].filter((id) => !this.foreign.has(id)).reverse();
        return commits.slice(commits.indexOf(head)).slice(0, count);
      },
      lineage: async (head, recorded) => ({
        shallow: false,
        descends: !this.foreign.has(recorded ?? ""),
        same: this.earlier === null || head === recorded,
        newest: null,
        recordedFleetFile: undefined,
      }),
    };
  }

  async #answer(result: Promise<CommandResult>): Promise<Answer> {
    const { exitCode: exit, document, text } = await result;
    this.nowMs += 60_000;
    const told = text(this.paint);
    const next = [...told.matchAll(/next: (rollcall .*?)(?= {2,}|$)/gm)].map(([, command = ""]) => command);
    return { exit, text: told, document: document as Answer["document"], next: [...new Set(next)] };
  }
}

/** A node with the role `web`. */
function nodeFile(name: string, more: object = {}): string {
  return JSON.stringify({ name, class: "server", address: `${name}.example.org`, roles: ["web"], ...more });
}

/** The role `web`, whose one file has this content. */
function roleFile(version: number, content: string, more: object = {}): string {
  const resources = [{ type: "file", path: "/etc/site", content }];
  return JSON.stringify({ role: "web", version: String(version), description: "Test.", resources, ...more });
}

/** The files of a whole repository. `version` is both the role's version and the generation. */
export function fleetFiles(names: readonly string[], version: number, content: string, more: object = {}): Files {
  return {
    "roster/fleet.yaml": JSON.stringify({ version: "3", generation: String(version) }),
    ...Object.fromEntries(names.map((name) => [`roster/nodes/${name}.yaml`, nodeFile(name)])),
    "host-roles/web.yaml": roleFile(version, content, more),
  };
}
