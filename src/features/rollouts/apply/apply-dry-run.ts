import { ExpectedError } from "../../../kit/expected-error.ts";
import { checkJson } from "../../../output/json/checks.ts";
import { pickJsonFields, withHint } from "../../../output/json/fields.ts";
import { referencedFilesJson } from "../../../output/json/referenced-files.ts";
import { renderCheck } from "../../../output/nodes/fleet-result.ts";
import type { CommandResult } from "../../../output/result.ts";
import { EXIT } from "../../../output/result.ts";
import { withRecordedRounds } from "../../../plan/rounds/recorded-rounds.ts";
import type { ExcludedFinding } from "../../../plan/status/excluded-findings.ts";
import { withoutExcludedFindings } from "../../../plan/status/excluded-findings.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import type { SignatureVerifier } from "../../../ports/parcel-signatures.ts";
import type { Repository } from "../../../ports/repository.ts";
import { checkSelectedNodes } from "../../../workspace/check-selected-nodes.ts";
import type { SelectedFleet } from "../../../workspace/selected-fleet.ts";
import { refuseRecurringUnit } from "../../../workspace/selected-fleet.ts";
import type { Selection } from "../../../workspace/selectors.ts";
import type { AppliedFiles } from "../locked-run.ts";
import { openLockedRun } from "../locked-run.ts";
import { applyExitCode } from "./apply-exit.ts";
import { selectedWork } from "./apply-under-lock.ts";
import type { ApplyPreview } from "./preview-apply.ts";
import { previewApply, unwrittenStore } from "./preview-apply.ts";
export interface DryRunRequest {
  readonly repository: Repository;
  readonly store: (branch: string) => ObservedStore;
  readonly signatures: SignatureVerifier;
  readonly actor: string;
  readonly fleet: SelectedFleet;
  readonly selection: Selection & { readonly diff: boolean };
  /** The files that `apply` would apply, or null if it would refuse them as unmerged. */
  readonly source: AppliedFiles | null;
}

/**
 * Runs `apply --dry-run`, which lists what `apply` would do now, with its exit codes. Where `apply` could not start, because
 * the files are unmerged or observed state is out of reach, it lists every difference as `check` does.
 */
export async function runApplyDryRun(request: DryRunRequest): Promise<CommandResult> {
  const { fleet, selection } = request;
  const recurring = refuseRecurringUnit(fleet, selection);
  if (recurring !== null) return recurring;

  const result = (await preview(request)) ?? {
    ...(await checkSelectedNodes(fleet, request, selection)),
    held: [],
    drains: [],
    isRefused: false,
  };
  const drains = result.drains.map(({ on, what }) => `would run ${what} on ${on}\n`).join("");

  return {
    exitCode: result.isRefused ? EXIT.refused : applyExitCode(result.outcomes),
    document: {
      ...checkJson(result, fleet.view.leftOut),
      ...referencedFilesJson(result.reports, fleet.files),
      held: result.held.map((unit) => pickJsonFields(withHint(unit), "node", "unit", "why", "hint")),
      drains: result.drains.map((command) => pickJsonFields(command, "on", "what")),
      escapes: [],
    },
    text: (paint) => `${drains}${renderCheck(result, fleet.view, paint)}`,
  };
}

async function preview(
  request: DryRunRequest,
): Promise<(ApplyPreview & { readonly aside: readonly ExcludedFinding[] }) | null> {
  const { fleet, selection, source, actor } = request;
  const { run, secrets } = fleet;
  const stored = source && (await readIfReachable(request.store(fleet.state.fleet.observedBranch)));
  if (source === null || stored === null) return null;

  const opened = await openLockedRun(request, {
    source,
    store: unwrittenStore(stored),
    run,
    actor,
    named: selection.unit,
  });
  const { recorder, commits } = opened;
  const state = withRecordedRounds(opened.state, recorder.observedState);
  const apply = { state, secrets, commits, recorder, actor, commit: source.commit, ...selectedWork(selection, fleet) };
  return withoutExcludedFindings(await previewApply(apply, run, selection.diff), state, run.clock.now());
}

async function readIfReachable(store: ObservedStore): Promise<Awaited<ReturnType<ObservedStore["read"]>> | null> {
  try {
    return await store.read();
  } catch (error) {
    if (error instanceof ExpectedError) return null;
    throw error;
  }
}
