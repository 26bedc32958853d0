import type { DesiredState } from "../../../desired/desired-state.ts";
import { generationOf } from "../../../desired/generation-fence.ts";
import { findDueRevocations } from "../../../engine/deployed/due-revocations.ts";
import type { NodeWork } from "../../../engine/node/node-work.ts";
import { parseUnit, unitOfOwner } from "../../../model/unit.ts";
import { uncheckedScopeJson } from "../../../output/json/checks.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import { referencedFilesJson } from "../../../output/json/referenced-files.ts";
import { revokedAccessJson } from "../../../output/json/runs.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { ShownOverride } from "../../../output/text/overrides.ts";
import { newerStateRefusal } from "../../../plan/fleet/merge-fence.ts";
import { withRecordedRounds } from "../../../plan/rounds/recorded-rounds.ts";
import { withoutExcludedFindings } from "../../../plan/status/excluded-findings.ts";
import type { HeldLock, ObservedStore } from "../../../ports/observed-store.ts";
import type { SignatureVerifier } from "../../../ports/parcel-signatures.ts";
import type { Repository } from "../../../ports/repository.ts";
import { checkMergeFence } from "../../../workspace/check-merge-fence.ts";
import type { RunFactory } from "../../../workspace/ports.ts";
import { refuseNewInput } from "../../../workspace/refuse-new-input.ts";
import { loadSelectedFleet, type SelectedFleet } from "../../../workspace/selected-fleet.ts";
import type { Selection } from "../../../workspace/selectors.ts";
import { withFleetLock } from "../../../workspace/under-lock.ts";
import type { AppliedFiles } from "../locked-run.ts";
import { openLockedRun } from "../locked-run.ts";
import { applyJson } from "../runs-json.ts";
import { applyExitCode } from "./apply-exit.ts";
import type { RecordedApplyRequest } from "./apply-recorded.ts";
import { applyRecorded, type RecordedApply } from "./apply-recorded.ts";
import type { RefusedApply } from "./apply-turns.ts";
import { renderRecordedApply } from "./render-apply.ts";

interface LockedApply {
  readonly repository: Repository;
  readonly open: RunFactory;
  /** The fleet as loaded from the working tree. */
  readonly fleet: SelectedFleet;
  readonly selection: Selection;
  /** Lists the overridden checks. Whether the clone is behind is known only once main has been fetched. */
  readonly listEscapes: () => Promise<readonly ShownOverride[]>;
  /** True to apply main, or false to apply the unmerged working tree. */
  readonly isMerged: boolean;
  readonly store: (branch: string) => ObservedStore;
  readonly signatures: SignatureVerifier;
  readonly actor: string;
}

/**
 * Runs `apply` while holding the fleet lock. Main is read again after the lock is acquired, because it may have moved.
 */
export async function applyUnderLock(apply: LockedApply): Promise<CommandResult> {
  const { fleet, actor } = apply;
  const { runId } = fleet.run;
  const store = apply.store(fleet.state.fleet.observedBranch);
  return withFleetLock(store, { holder: `${actor}, apply`, runId, takeOver: null }, async (lock, tookOver) => {
    const current = apply.isMerged ? await fleetOfMain(apply) : await unmerged(apply);
    return "exitCode" in current ? current : run(apply, current, { store, lock, tookOver });
  });
}

interface Current {
  readonly fleet: SelectedFleet;
  readonly source: AppliedFiles;
}

async function unmerged({ fleet, repository }: LockedApply): Promise<Current> {
  // The node's record needs to tell the merges before this change from those that may correct it.
  const main = await repository.main();
  const mainFiles = main === null ? undefined : await repository.at(main.commit);
  const state = { ...fleet.state, mainGeneration: mainFiles && generationOf(mainFiles)?.generation };

  return { fleet, source: { state, files: await repository.workingTree(), branch: null, commit: null } };
}

async function fleetOfMain({ repository, open, signatures, selection }: LockedApply): Promise<Current | CommandResult> {
  const main = await repository.main();
  const files = main === null ? undefined : await repository.at(main.commit);
  if (main === null || files === undefined) return refused(NO_MAIN, EXIT.refused);
  const fleet = await loadSelectedFleet(files, { repository, open, signatures }, selection, EXIT.refused, files);
  return "exitCode" in fleet ? fleet : { fleet, source: { ...main, state: fleet.state, files } };
}

interface Held {
  readonly store: ObservedStore;
  readonly lock: HeldLock;
  readonly tookOver: string | null;
}

async function run(apply: LockedApply, { fleet, source }: Current, held: Held): Promise<CommandResult> {
  const { actor, repository, selection } = apply;
  const escapes = await apply.listEscapes();
  const { secrets, view } = fleet;
  const locked = { ...fleet.run, lock: held.lock };
  const { files, commit } = source;
  const request = { source, store: held.store, run: locked, actor, named: selection.unit };
  const { recorder, notifier, commits, ...opened } = await openLockedRun(apply, request);

  // `apply` enforces the same checks as `reconcile`, or it could revert the fleet to an older state.
  const stale =
    commit === null
      ? newerStateRefusal(recorder.observedState, fleet.state.fleet.observedBranch)
      : (await checkMergeFence(repository, { state: fleet.state, commit, files }, recorder.observedState)).refusal;
  if (stale !== null) return refused(stale, EXIT.refused);

  const newError = await refuseNewInput(repository, fleet.state, recorder.observedState);
  if (newError !== null) return refused(newError, EXIT.refused);

  const state = withRecordedRounds(opened.state, recorder.observedState);
  const barred = refusedParcel(selection.unit, state);
  if (barred !== null) return refused(barred, EXIT.refused);

  const work = { state, secrets, commits, ...selectedWork(selection, fleet), commit, actor, recorder };
  const result = await applyRecorded(work, locked);
  if (result.kind === "refused") return refused(tooEarly(result), EXIT.refused);

  const applied = withoutExcludedFindings(result, state, locked.clock.now());
  const revoked = await findDueRevocations(result, work, locked);
  const shown = { ...applied, revoked, escapes, tookOver: held.tookOver };
  return notifier.withDeliveryResult({
    exitCode: recordedExit(result),
    document: {
      ...applyJson(applied),
      ...referencedFilesJson(applied.reports, files),
      revoked_access: revoked.map(revokedAccessJson),
      escapes: escapes.map((override) => pickJsonFields(override, "gate", "reason", "by")),
      left_out: uncheckedScopeJson(view.leftOut),
    },
    text: (paint) => renderRecordedApply(shown, view, paint),
  });
}

/** Returns a refusal if the selected unit is a parcel that failed signature verification. */
function refusedParcel(unit: string | null, { parcels }: DesiredState): Refusal | null {
  const { refusal = null } = parcels.get(parseUnit(unit ?? "")?.name ?? "") ?? {};
  return refusal === null ? null : { code: "signature", message: `${unit}: ${refusal.detail}`, hint: refusal.advice };
}

export function selectedWork(
  selection: Selection,
  fleet: SelectedFleet,
): Pick<RecordedApplyRequest, "nodes" | "units" | "named"> {
  return {
    nodes: fleet.works.map(({ node }) => node.name),
    units: unitsOf(fleet.works),
    named: namesOf(selection, fleet),
  };
}

/** Returns the selected units, or null if all units on these nodes are selected. */
function unitsOf([first]: readonly NodeWork[]): ReadonlySet<string> | null {
  const only = first?.only ?? null;
  return only === null ? null : new Set([...only].map(unitOfOwner));
}

/** Returns the nodes that were named explicitly, by name or alias. Patterns do not count. */
function namesOf({ nodes }: Selection, { state }: SelectedFleet): ReadonlySet<string> {
  const asked = new Set(nodes);
  const named = state.nodes.filter(({ name, aliases }) => asked.has(name) || aliases.some((alias) => asked.has(alias)));
  return new Set(named.map(({ name }) => name));
}

function recordedExit({ outcomes, held, stopped }: RecordedApply): number {
  const exit = applyExitCode(outcomes);
  if (exit !== EXIT.ok) return exit;
  return stopped !== null || held.length > 0 ? EXIT.failed : EXIT.ok;
}

function tooEarly({ held, first }: RefusedApply): Refusal {
  const [unit] = held;
  const more = held.length > 1 ? ` (and ${held.length - 1} more)` : "";
  return {
    code: "wave",
    message: unit === undefined ? "" : `${unit.unit} on ${unit.node}: ${unit.why}${more}`,
    hint: unit !== undefined && unit.advice.length > 0 ? unit.advice : [{ do: "apply", nodes: first }],
  };
}

const NO_MAIN: Refusal = {
  code: "unmerged",
  message: "no main branch was found; rollcall applies only what is merged",
  hint: "create the branch main or fetch origin",
};
