import { isWorkingOnData } from "../../../engine/node/await-data-work.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { unreportedRestore } from "../../../model/data/restore-record.ts";
import type { Snapshot } from "../../../model/data/snapshot.ts";
import { NO_SWAP, parseSwapResult, type SwapResult } from "../../../model/data/swap-result.ts";
import { OUTCOMES } from "../../../model/node/node-outcome.ts";
import type { DataLedgerEntry } from "../../../model/observed/data-ledger.ts";
import type { RolloutEventBody } from "../../../model/observed/rollout-event.ts";
import { actionUnitId } from "../../../model/operator-action.ts";
import { ownerOf } from "../../../model/unit.ts";
import { ledgerEntriesOf, listDataHolders } from "../../../plan/data/data-ledger.ts";
import { markerOf } from "../../../plan/fleet/plan-context.ts";
import { storageOf } from "../../../resources/data/data-set.ts";
import { dataStatusOf, installedBackup, requestedSnapshot } from "../../../resources/data/node-records.ts";
import { acknowledgeRestore, requestRestore, runBackupCommand } from "../../../shell/backup/backup-operations.ts";
import { backupOf, dataOf, declaredAccountsOf, type RoleData, sparedPathsOf } from "../../../units/node-data.ts";
import { NodeRepository } from "../node-repository.ts";
import { chooseSnapshot, LATEST, parseSnapshotChoice } from "../snapshots/choose-snapshot.ts";
import { SourceDrain } from "./execute/drain-source.ts";
import { withRestoreProgress } from "./execute/restore-progress.ts";
import { listLateProxies } from "./late-proxies.ts";
import { type DataSource, openDataSource } from "./plan/data-source.ts";
import { chooseRestoredRelease, type SavedCode } from "./plan/find-release.ts";
import { isWrittenByCommands } from "./plan/judge-snapshot.ts";
import {
  planRestore,
  type RestoreSetting,
  refuseHalfRollback,
  refuseLaterCommands,
  withoutSnapshot,
} from "./plan/plan-restore.ts";
import { findRebuildObstacles, refuseObstacles } from "./plan/rebuild-obstacles.ts";
import { findRepeatedRestore } from "./plan/repeated-restore.ts";
import { describeRotatedPassword, describeRotatedSecrets, type FleetWithHistory } from "./plan/rotated-secrets.ts";
import { describeStoppedData, listUnaskedData, refuseEmptySelection, selectData } from "./plan/select-data.ts";
import {
  orderWords,
  type PlannedRestore,
  type RestoreOrder,
  RestoreRefusal,
  refusal,
  stepAfterFailure,
  stepAfterUnknownResult,
  stepOf,
} from "./restore-order.ts";
import { RestoreRun } from "./restore-run.ts";
import { previewRoom } from "./result/preview-room.ts";

export interface RestoredData {
  readonly name: string;
  readonly unit: string;
  readonly snapshot: Snapshot | null;
  readonly overwrites: boolean;
  /** The snapshot of what the restore has replaced. */
  readonly replaced: string | null;
  readonly swap: SwapResult;
  /** Whether it has no backup, and starts as it is. */
  readonly isMissing: boolean;
  /** Whether the node has the data. It may take writes from then on, which a second restore would replace. */
  readonly hasArrived: boolean;
  /** Whether the node has the data, and its role is verified with it. */
  readonly isDone: boolean;
  /** Whether the node has stopped answering, or is still working. */
  readonly isUnknown: boolean;
  /** Whether an earlier command has restored it, and this one has left it alone. */
  readonly wasRestored: boolean;
}

export interface RestoreResult {
  readonly data: readonly RestoredData[];
  /** The visits that installed or started a role. */
  readonly visits: ReconcileResult["outcomes"];
  /** What else went wrong, or is not known yet. */
  readonly notes: readonly string[];
  /** Set if the role with the backup could not be installed in the version that the node last ran. */
  readonly lacksBackup?: true;
  /** Tells the node that the result was reported. From then on, the same command restores again. */
  readonly acknowledge?: () => Promise<void>;
}

/** What the command provides for `--to`. */
export interface EarlierReleases extends Pick<RestoreSetting, "findRelease"> {
  /** Records the rollback. It is called once the node has the request, so that no earlier image meets later data. */
  requestRollback(): Promise<void>;
}

/** A node that has its prerequisites, compared with the releases that it gets. */
interface PreparedNode {
  readonly selected: readonly RoleData[];
  readonly observed: ObservedNode;
  readonly repository: NodeRepository;
}

interface ChosenSnapshots {
  readonly planned: readonly PlannedRestore[];
  readonly source: DataSource | null;
  readonly secretNotes: readonly string[];
}

const UNKNOWN_CODE: SavedCode = { images: new Map(), records: [] };

/** Carries out `rollcall restore`. Until the data is requested, a refusal is thrown, and no data has changed. */
export class NodeRestore {
  readonly #order: RestoreOrder & { readonly reason: string };
  readonly #fleet: FleetWithHistory & EarlierReleases;
  readonly #run: RunContext;
  readonly #visits: RestoreRun;
  readonly #outcomes: ReconcileResult["outcomes"][number][] = [];
  /** The causes of a failure that no visit reports. */
  readonly #causes = new Set<string>();
  #lateProxies: readonly string[] = [];

  constructor(
    order: RestoreOrder & { readonly reason: string },
    fleet: FleetWithHistory & EarlierReleases,
    run: RunContext,
  ) {
    this.#order = order;
    this.#fleet = fleet;
    this.#run = run;
    const state = { ...fleet.state, readsOwnRepository: order.from === null && !order.isEmpty };
    this.#visits = new RestoreRun(order.node.name, { ...fleet, state }, run);
  }

  async run(): Promise<RestoreResult> {
    const { dryRun, isEmpty } = this.#order;
    const found = await this.#visits.observe();
    if (isWorkingOnData(found.work, found.facts)) {
      const message = `${this.#order.node.name} is still working on its data for an earlier run`;
      throw refusal("in-work", message, [stepAfterUnknownResult(this.#order)]);
    }
    const selected = this.#select(found);

    const lacksList = isEmpty || installedBackup(found.facts) === null;
    if (lacksList) this.#refuseHeldRoles(selected, found, false);
    if (isEmpty && dryRun) await this.#refuseHalfRollbacks(selected, found);
    if (lacksList && dryRun) await this.#refuseObstacles(this.#withUnasked(selected, found), found);
    if (lacksList && dryRun) return this.#previewWithoutList(this.#withUnasked(selected, found));

    const prepared = dryRun ? found : await this.#installPrerequisites(selected, found);
    // An empty start keeps to what the operator could know.
    if (isEmpty) return this.#startEmpty(await this.#withReleases(selected, prepared));
    if (installedBackup(prepared.facts) === null) return this.#endWithoutBackup(selected, prepared);

    // The repository can be asked by now, and may have more data.
    const node = await this.#withReleases(this.#select(prepared), prepared);
    const choice = await this.#chooseSnapshots(node);
    return dryRun ? this.#preview(node, choice) : this.#restore(node, choice);
  }

  async #installPrerequisites(selected: readonly RoleData[], observed: ObservedNode): Promise<ObservedNode> {
    this.#lateProxies = listLateProxies(observed);
    const later = [...selected.map(({ role }) => role.unit), ...this.#lateProxies];
    await this.#visit([], later);
    return this.#outcomes.length > 0 ? this.#visits.observe() : observed;
  }

  async #withReleases(selected: readonly RoleData[], observed: ObservedNode): Promise<PreparedNode> {
    const repository = new NodeRepository(observed.work.target, this.#run);
    const keepsFailedRelease = await this.#chooseReleases(selected, observed, repository);
    if (!keepsFailedRelease) return { selected, observed, repository };

    const compared = await this.#visits.observe();
    return { selected: this.#select(compared), observed: compared, repository };
  }

  async #chooseSnapshots({ selected, observed, repository }: PreparedNode): Promise<ChosenSnapshots> {
    const source = await this.#openSource(selected);
    const history = { ...this.#fleet, observedState: this.#fleet.recorder.observedState };
    const refuseHeldRoles = (roles: readonly RoleData[]): void =>
      this.#refuseHeldRoles(roles, observed, !this.#order.dryRun);
    const setting = { ...this.#fleet, history, observed, repository, source, refuseHeldRoles };

    await this.#refuseObstacles(selected, observed, () =>
      planRestore(this.#order, selected, { ...setting, refuseHeldRoles: () => {} }),
    );
    const planned = await planRestore(this.#order, selected, setting);
    const due = planned.filter(({ finished }) => finished === undefined);
    await Promise.all(due.map(({ data }) => refuseLaterCommands(this.#order, data, setting)));
    return { planned, source, secretNotes: await this.#describeSecrets(planned) };
  }

  /** Each attempt at a rebuild takes minutes, so one refusal also has what `planFurther` would refuse next. */
  async #refuseObstacles(
    selected: readonly RoleData[],
    observed: ObservedNode,
    planFurther?: () => Promise<unknown>,
  ): Promise<void> {
    const obstacles = await findRebuildObstacles(
      selected.map(({ role }) => role.unit),
      observed,
      this.#run,
    );
    if (obstacles.length === 0) return;

    try {
      await planFurther?.();
    } catch (error) {
      throw error instanceof RestoreRefusal ? refuseObstacles(this.#order, obstacles, error) : error;
    }
    throw refuseObstacles(this.#order, obstacles, null);
  }

  async #preview({ repository }: PreparedNode, { planned, secretNotes }: ChosenSnapshots): Promise<RestoreResult> {
    return { ...this.#result(planned, null), notes: [...(await previewRoom(planned, repository)), ...secretNotes] };
  }

  async #restore(
    { observed, repository }: PreparedNode,
    { planned, source, secretNotes }: ChosenSnapshots,
  ): Promise<RestoreResult> {
    await this.#logRequest();
    const due = await this.#handOver(planned, source, repository);
    await this.#noteSource(due);
    await this.#request(due, observed, repository);

    const after = await withRestoreProgress(observed.work.target, this.#run, this.#start(due));
    const result = this.#resultAfterStart(due, after);
    if (after !== null) await this.#verifyUnchangedRoles(result.data, after);

    const warnings = [...this.#describeRisks(result, source), ...describeStoppedData(this.#order, observed)];
    const backupNotes = await this.#backUp(result.data, repository);
    const notes = [...result.notes, ...secretNotes, ...warnings, ...backupNotes];

    // The advice for these repeats the command, which must then still find the node's record.
    if (result.data.some(({ hasArrived, isUnknown }) => !hasArrived || isUnknown)) return { ...result, notes };
    const acknowledge = (): Promise<void> =>
      repository.send(result.data.map(({ name }) => acknowledgeRestore({ name })));
    return { ...result, notes, acknowledge };
  }

  #describeRisks(result: RestoreResult, source: DataSource | null): readonly string[] {
    const shared = source?.isAnswering ? source.sharedUnits : [];
    const isUnfinished = (unit: string): boolean => result.data.some((data) => data.unit === unit && !data.isDone);
    const failing = [...this.#visits.unverified.keys()].filter(isUnfinished);

    return [
      ...shared.map(
        (unit) => `${unit} runs again on ${this.#order.from} for its other roles, and can still write to the old copy`,
      ),
      ...failing.map(
        (unit) => `${unit} keeps a release that had already failed; if only its checks fail, merge a corrected release`,
      ),
    ];
  }

  #withUnasked(selected: readonly RoleData[], observed: ObservedNode): readonly RoleData[] {
    const names = new Set(selected.map(({ set }) => set.name));
    return [...selected, ...listUnaskedData(this.#order, observed).filter(({ set }) => !names.has(set.name))];
  }

  async #endWithoutBackup(selected: readonly RoleData[], observed: ObservedNode): Promise<RestoreResult> {
    const result = this.#result(this.#withUnasked(selected, observed).map(withoutSnapshot), null);
    const held = this.#listHeldRoles([], observed, true).map(({ cause }) => cause);
    const rotation = await describeRotatedPassword(backupUnitOf(observed), this.#order.node.name, this.#fleet);
    const notes = [...result.notes, ...held, "its backup is not installed, so nothing was restored", ...rotation];
    return { ...result, notes, lacksBackup: true };
  }

  async #describeSecrets(planned: readonly PlannedRestore[]): Promise<readonly string[]> {
    const notes: string[] = [];
    for (const restore of planned) notes.push(...(await describeRotatedSecrets(restore, this.#fleet)));
    return notes;
  }

  /** A request or an acceptance that no visit follows would stay on the node, and take effect at some later time. */
  #refuseHeldRoles(selected: readonly RoleData[], observed: ObservedNode, isPrepared: boolean): void {
    const units = [...new Set<string>(selected.map(({ role }) => role.unit))];
    const held = this.#listHeldRoles(units, observed, isPrepared);
    const first = held.find(({ unit }) => units.includes(unit)) ?? held[0];
    if (first === undefined) return;

    const free = units.filter((unit) => this.#listHeldRoles([unit], observed, true).length === 0);
    const failures = this.#outcomes
      .filter(({ outcome }) => !OUTCOMES[outcome].good)
      .map(({ unit, message }) => `${unit}: ${message}`);

    const effect = this.#order.from === null ? "no data was changed" : "nothing was moved";
    throw refusal("restore-held", [first.cause, ...failures, effect].join("; "), [
      ...free.map((unit) => stepOf({ ...this.#order, unit }, "is not held")),
      ...first.advice,
    ]);
  }

  /** The role with the backup counts too, if the restore has to install it. */
  #listHeldRoles(units: readonly string[], { work, facts }: ObservedNode, isPrepared: boolean) {
    const lacksBackup = !this.#order.isEmpty && installedBackup(facts) === null;
    const backup = work.everyRole.filter((role) => lacksBackup && backupOf([role]) !== null).map((role) => role.unit);
    return this.#visits.listHeldRoles(new Set([...backup, ...units]), isPrepared);
  }

  /** A failed release may have stayed, and converted the data. Returns whether the node keeps such a one. */
  async #chooseReleases(
    selected: readonly RoleData[],
    observed: ObservedNode,
    repository: NodeRepository,
  ): Promise<boolean> {
    const { node, from, to, isEmpty, keepsImages } = this.#order;
    if (from !== null || to !== null) return false;

    const history = { ...this.#fleet, observedState: this.#fleet.recorder.observedState };
    for (const data of selected) {
      const marker = markerOf(data.role.unit, node.name, history);
      if (!marker?.proved || marker.result === "converged") continue;

      // A release after a finished restore has run on the present data.
      const finished = findRepeatedRestore(this.#order, data, observed);
      const hasLaterRelease = finished !== null && finished.runId !== marker.run_id;
      const keepsPresent = isEmpty || hasLaterRelease || (keepsImages && !isWrittenByCommands(data));
      const saved = keepsPresent ? UNKNOWN_CODE : await this.#readSavedCode(data, observed, repository);
      const release = await chooseRestoredRelease(observed, data, saved, history);
      if (release !== null) this.#visits.unverified.set(data.role.unit, release);
    }
    return this.#visits.unverified.size > 0;
  }

  /** Returns the code that wrote the snapshot that the order means. */
  async #readSavedCode(data: RoleData, observed: ObservedNode, repository: NodeRepository): Promise<SavedCode> {
    const { set } = data;
    const finished = findRepeatedRestore(this.#order, data, observed);
    const named =
      finished?.snapshot ?? this.#order.snapshot ?? requestedSnapshot(dataStatusOf(set.name, observed.facts));
    const list = await repository.listSnapshots(set.name);
    const snapshot = chooseSnapshot(list.snapshots, named === undefined ? null : parseSnapshotChoice(named));
    const contents = snapshot && (await repository.readContents(set.name, list.repository, snapshot.id));
    return contents ?? UNKNOWN_CODE;
  }

  /** Tells the ledger whose place this node takes, so that no other node is offered the same data, and its own is not forgotten. */
  async #noteSource(planned: readonly PlannedRestore[]): Promise<void> {
    const { from, node } = this.#order;
    const { state, recorder } = this.#fleet;
    if (from === null) return;
    const isMoved = (entry: DataLedgerEntry): boolean =>
      entry.node === node.name && entry.state === "awaited" && planned.some(({ data }) => data.set.name === entry.data);
    const entries = ledgerEntriesOf(listDataHolders(state, recorder.observedState));
    recorder.setDataLedger(entries.map((entry) => (isMoved(entry) ? { ...entry, from } : entry)));
    await this.#flush();
  }

  #select(observed: ObservedNode): readonly RoleData[] {
    const { node, isEmpty } = this.#order;
    const backup = backupOf(observed.work.everyRole);
    const awaitsMove = dataOf(observed.work.roles).some(({ resource }) => resource.expectedData !== undefined);
    if (backup === null && !(isEmpty && awaitsMove))
      throw refusal("no-backup", `no role gives ${node.name} a backup`, "see: rollcall manual guides/backups");

    const selected = selectData(this.#order, observed);
    if (this.#withUnasked(selected, observed).length === 0) throw refuseEmptySelection(this.#order);
    if (backup === null || !("external" in backup) || isEmpty) return selected;
    const fill = { do: "reconcile", before: `restore it with ${backup.external}, then ` } as const;
    const empty = stepOf({ ...this.#order, snapshot: null, from: null, isEmpty: true }, "starts without the data");
    throw refusal("no-backup", `${backup.external} backs ${node.name} up, and rollcall cannot read that`, [
      fill,
      empty,
    ]);
  }

  #previewWithoutList(selected: readonly RoleData[]): RestoreResult {
    const note = "it first installs the roles that the machine lacks; only then can it read the repository";
    return { ...this.#result(selected.map(withoutSnapshot), null), notes: this.#order.isEmpty ? [] : [note] };
  }

  async #startEmpty({ selected, observed, repository }: PreparedNode): Promise<RestoreResult> {
    await this.#refuseObstacles(selected, observed);
    this.#refuseHeldRoles(selected, observed, true);
    await this.#refuseHalfRollbacks(selected, observed);

    await this.#logRequest();
    await repository.send(selected.map(({ set }) => runBackupCommand({ command: "accept", names: [set.name] })));
    const planned = selected.map(withoutSnapshot);
    const result = this.#resultAfterStart(planned, await this.#start(planned));

    // The repository may be reached only through what has just started.
    const backup = result.visits.find(
      ({ unit, outcome }) => unit === backupUnitOf(observed) && !OUTCOMES[outcome].good,
    );
    if (backup === undefined || result.data.some(({ isDone }) => !isDone)) return result;
    const visits = result.visits.filter((visit) => visit !== backup);
    return { ...result, visits, notes: [...result.notes, `${backup.unit} is not applied yet: ${backup.message}`] };
  }

  async #refuseHalfRollbacks(selected: readonly RoleData[], observed: ObservedNode): Promise<void> {
    const history = { ...this.#fleet, observedState: this.#fleet.recorder.observedState };
    for (const data of selected) await refuseHalfRollback(this.#order, data, { observed, history });
  }

  #openSource(selected: readonly RoleData[]): Promise<DataSource> | null {
    const { from } = this.#order;
    const { state, recorder } = this.#fleet;
    if (from === null) return null;
    const holders = listDataHolders(state, recorder.observedState);
    return openDataSource({ ...this.#order, from }, selected, { state, holders }, this.#run);
  }

  /** Stops the data's writers on the other node, and finds the last backup that it takes there. */
  async #handOver(
    planned: readonly PlannedRestore[],
    source: DataSource | null,
    repository: NodeRepository,
  ): Promise<readonly PlannedRestore[]> {
    if (!source?.isAnswering) return planned;
    await this.#stopSource(planned, source);

    const due: PlannedRestore[] = [];
    for (const restore of planned) {
      // The other node may have run again since an earlier attempt.
      const wantsLast = restore.isRequested ? (this.#order.snapshot ?? LATEST) === LATEST : restore.snapshot === null;
      due.push(wantsLast && !restore.finished ? await this.#withLastSnapshot(restore, source, repository) : restore);
    }
    return due;
  }

  async #withLastSnapshot(
    restore: PlannedRestore,
    source: DataSource & { readonly isAnswering: true },
    repository: NodeRepository,
  ): Promise<PlannedRestore> {
    const { set } = restore.data;
    const last = chooseSnapshot((await repository.listSnapshots(set.name, source.names)).snapshots, null);
    // The two nodes may see different storage at one address, as with a directory of their own.
    const lastOnSource = chooseSnapshot((await source.repository.listSnapshots(set.name)).snapshots, null);

    const hasNoData = last === undefined && lastOnSource === undefined && storageOf(set, "covered").length === 0;
    if (hasNoData) return { ...withoutSnapshot(restore.data), isMissing: true };

    if (last === undefined || last.id !== lastOnSource?.id) {
      const message = `${this.#order.from} has stopped ${set.name}, but ${this.#order.node.name} does not see its last backup`;
      throw refusal("no-backup", message, "give both nodes the same repository, and repeat the command");
    }
    return last.id === restore.snapshot?.id ? restore : { ...restore, snapshot: last, isRequested: false };
  }

  async #stopSource(
    planned: readonly PlannedRestore[],
    source: DataSource & { readonly isAnswering: true },
  ): Promise<void> {
    const names = planned.map(({ data }) => data.set.name);
    const roles = planned.map(({ data }) => data.role);
    const drain = new SourceDrain(source.names, new Set(roles.map(({ name }) => name)), this.#fleet, this.#run);
    const drains = drain.isNeeded && !source.hasHandedOver;
    if (drains) {
      drain.record();
      await this.#flush();
    }

    try {
      const failure = drains ? await drain.takeOut() : null;
      if (failure !== null) throw refusal("restore-held", failure, [stepAfterFailure(this.#order, false)]);
      await source.repository.send([runBackupCommand({ command: "hand-over", names, units: source.sharedUnits })]);
    } catch (error) {
      // Every run puts a drained node back if it is healthy.
      if (drains && error instanceof ExpectedError)
        await this.#visit(
          [],
          roles.map(({ unit }) => unit),
        );
      throw error;
    }
    drain.forget();
  }

  async #request(planned: readonly PlannedRestore[], { work }: ObservedNode, node: NodeRepository): Promise<void> {
    const requests = planned.flatMap(({ data, snapshot, repository, overwrites, isRequested }) =>
      snapshot === null || isRequested
        ? []
        : requestRestore({
            name: data.set.name,
            snapshot: snapshot.id,
            asked: this.#order.snapshot,
            from: this.#order.from,
            repository,
            overwrites,
            isRollback: this.#order.to !== null,
            spared: sparedPathsOf(data.set, work.everyRole),
            accounts: declaredAccountsOf(data, work.everyRole),
          }),
    );

    const accepted = planned
      .filter(({ isMissing }) => isMissing)
      .map(({ data }) => runBackupCommand({ command: "accept", names: [data.set.name] }));
    if (requests.length + accepted.length > 0) await node.send([...accepted, ...requests]);
    if (this.#order.to === null) return;

    await this.#fleet.requestRollback();
    await this.#flush();
  }

  async #start(planned: readonly PlannedRestore[]): Promise<ObservedNode | null> {
    const units = planned.map(({ data }) => data.role.unit);
    const late = this.#lateProxies;
    await this.#visit(
      units.filter((unit) => !late.includes(unit)),
      late,
    );
    // The roles of the first visit are left out, so that one that has failed is not tried again.
    if (late.length > 0)
      await this.#visit(
        units.filter((unit) => late.includes(unit)),
        units.filter((unit) => !late.includes(unit)),
      );

    const unvisited = new Set(units.filter((unit) => !this.#outcomes.some((outcome) => outcome.unit === unit)));
    if (unvisited.size > 0)
      for (const { cause } of this.#visits.listHeldRoles(unvisited, true)) this.#causes.add(cause);
    try {
      return await this.#visits.observe();
    } catch (error) {
      if (!(error instanceof ExpectedError)) throw error;
      this.#causes.add(`the result could not be read: ${error.message}`);
      return null;
    }
  }

  async #visit(units: readonly string[], later: readonly string[] = []): Promise<void> {
    const { outcomes, stopped } = await this.#visits.visit(new Set(units), new Set(later));
    this.#outcomes.push(...outcomes);
    if (stopped !== null)
      this.#causes.add(`the run ended early: ${stopped.reason === "unrecorded" ? stopped.message : stopped.reason}`);
  }

  /** A role has not failed if its node has withdrawn the request, and runs as declared. A visit without steps records that. */
  async #verifyUnchangedRoles(data: readonly RestoredData[], { entries, facts }: ObservedNode): Promise<void> {
    const differing = entries.filter(({ finding }) => finding.verb !== "noop" || finding.severity !== "warn");
    const units = data
      .filter(({ name, hasArrived }) => !hasArrived && dataStatusOf(name, facts).request === undefined)
      .filter(({ unit }) => !differing.some(({ role }) => role.name === ownerOf(unit)))
      .map(({ unit }) => unit);
    if (units.length > 0) await this.#visits.visit(new Set(units), new Set());
  }

  /** The repository learns of the new ID only from a snapshot. Until then, those of an old machine would count as the newest. */
  async #backUp(data: readonly RestoredData[], repository: NodeRepository): Promise<readonly string[]> {
    const names = data
      .filter(({ isDone, snapshot, wasRestored }) => isDone && (snapshot !== null || wasRestored))
      .map(({ name }) => name);
    if (names.length === 0) return [];

    try {
      await repository.send([runBackupCommand({ command: "save", names })]);
      await this.#visits.observe();
      return [];
    } catch (error) {
      if (!(error instanceof ExpectedError)) throw error;
      return [`the first backup after the restore failed: ${error.message}`];
    }
  }

  #resultAfterStart(planned: readonly PlannedRestore[], after: ObservedNode | null): RestoreResult {
    const result = this.#result(planned, after);
    const isOpen = (unit: string): boolean =>
      after === null || result.visits.some((visit) => visit.unit === unit && OUTCOMES[visit.outcome].open);
    return { ...result, data: result.data.map((data) => ({ ...data, isUnknown: isOpen(data.unit) })) };
  }

  #result(planned: readonly PlannedRestore[], after: ObservedNode | null): RestoreResult {
    const data = planned.map(
      ({ data: { set, role }, snapshot, overwrites, isMissing = false, finished }): RestoredData => {
        const status = after && dataStatusOf(set.name, after.facts);
        const visit = this.#outcomes.findLast(({ unit }) => unit === role.unit);
        const isClear = status !== null && status.request === undefined;
        const isDone = isClear && visit !== undefined && OUTCOMES[visit.outcome].good;
        const record = finished ?? (status && unreportedRestore(status));
        const saved = record ? record.replaced : (status?.replaced?.find((id) => /^[0-9a-f]{64}$/.test(id)) ?? null);
        const replaced = overwrites ? saved : null;
        // The node also withdraws a request if it cannot save the present data.
        const hasArrived = isDone || record !== null;
        const swap = status === null || snapshot === null ? NO_SWAP : parseSwapResult(status);
        return {
          name: set.name,
          unit: role.unit,
          snapshot,
          overwrites,
          replaced,
          swap,
          isMissing,
          hasArrived,
          isDone,
          isUnknown: false,
          wasRestored: finished !== undefined,
        };
      },
    );
    if (after !== null && data.every(({ isDone }) => isDone)) this.#log({ event: "completed" });

    const lastVisits = new Map(this.#outcomes.map((outcome) => [outcome.unit, outcome]));
    const visits = [...lastVisits.values()];
    const hasKnownCause = this.#causes.size > 0 || visits.some(({ outcome }) => !OUTCOMES[outcome].good);
    if (after === null || hasKnownCause) return { data, visits, notes: [...this.#causes] };

    const notes = data
      .filter(({ isDone }) => !isDone)
      .map(({ name, unit }) =>
        lastVisits.has(unit)
          ? `${unit} was applied, but ${name} was not restored`
          : `the run did not visit ${unit}; the board says what it waits for`,
      );
    return { data, visits, notes };
  }

  /** Nothing is replaced unless the log has the request and its reason. */
  async #logRequest(): Promise<void> {
    const { node, reason } = this.#order;
    const request = { digest: this.#digest, nodes: [node.name], words: orderWords(this.#order), reason, comment: null };
    this.#log({ event: "restart-requested", ...request });
    await this.#flush();
  }

  get #digest(): string {
    return sha256Hex(`restore ${this.#run.runId}`);
  }

  #log(event: RolloutEventBody): void {
    this.#fleet.recorder.append(actionUnitId("restore", null), this.#digest, event);
  }

  async #flush(): Promise<void> {
    const written = await this.#fleet.recorder.flush(`chore(restore): ${this.#order.node.name}`);
    if (written.kind === "recorded" || written.kind === "unchanged") return;
    const cause =
      written.kind === "failed" ? written : { code: "lock-lost", message: "this run has lost the fleet lock" };
    throw refusal(cause.code, cause.message, [stepOf(this.#order)]);
  }
}

function backupUnitOf({ work }: ObservedNode): string {
  return work.everyRole.find((role) => backupOf([role]) !== null)?.unit ?? "";
}
