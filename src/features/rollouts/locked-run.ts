import type { DesiredState } from "../../desired/desired-state.ts";
import type { EarlierCommits } from "../../engine/deployed/earlier-commits.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { withHistory } from "../../engine/releases/with-history.ts";
import { findMovingVolumes } from "../../engine/run/moving-volumes.ts";
import { RunRecorder } from "../../engine/run/run-recorder.ts";
import { withUpgradePaths } from "../../plan/upgrades/recorded-paths.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import { createAncestorReader } from "../../workspace/earlier-commits.ts";
import type { MergedState } from "../../workspace/merged-state.ts";
import type { Ports } from "../../workspace/ports.ts";
import { withTrustedParcels } from "../../workspace/trusted-parcels.ts";
import { Notifier } from "../monitoring/notifier.ts";
import { renderBoardAndMetricsFiles } from "./observed-pages.ts";
/** The files that a locked run applies. `branch` and `commit` are null for an unmerged working tree. */
export type AppliedFiles = Pick<MergedState, "state" | "files"> &
  (Pick<MergedState, "branch" | "commit"> | { readonly branch: null; readonly commit: null });

export interface LockedRunRequest {
  readonly source: AppliedFiles;
  readonly store: ObservedStore;
  /** The run with its lock. A dry run has none, and passes a store that keeps what is written in memory. */
  readonly run: RunContext;
  readonly actor: string;
  /** The unit that the operator selected, whose signature is verified even if it is finished. */
  readonly named?: string | null;
  /** Further files to store with the board. */
  readonly pages?: ReadonlyMap<string, string>;
}

export interface OpenedRun {
  readonly recorder: RunRecorder;
  readonly notifier: Notifier;
  readonly commits: EarlierCommits;
  /** The desired state with the signatures of its parcels checked, and with the earlier roles that nodes still have. */
  readonly state: DesiredState;
}

/**
 * Opens observed state for a run that changes nodes: `reconcile`, `apply`, `restart` or `reboot`. Every write of a run
 * of main also renews the stored board and metrics, and sends the notifications.
 */
export async function openLockedRun(
  ports: Pick<Ports, "repository" | "signatures">,
  request: LockedRunRequest,
): Promise<OpenedRun> {
  const { source, store, run, actor, named = null, pages = new Map() } = request;
  const { runId, clock } = run;
  const notifier = new Notifier(source.state.fleet, run);

  // The pages are rendered at each write, and so see the complete state that is assigned below.
  let { state } = source;
  const recorder = await RunRecorder.open(store, {
    runId,
    actor,
    clock,
    secrets: run.secrets,
    lock: run.lock ?? null,
    nodes: state.nodes,
    isMain: source.commit !== null,
    ...(run.lock && { notify: (notifications) => notifier.notify(notifications) }),
    ...(run.lock &&
      source.commit !== null && {
        pages: (observedState) =>
          new Map([...renderBoardAndMetricsFiles({ ...source, state }, observedState, clock.now()), ...pages]),
      }),
  });

  const { observedState } = recorder;
  const { files } = source;
  const now = clock.now();
  const commits = createAncestorReader(ports.repository, source, ports.signatures, now);
  const trusted = await withTrustedParcels(state, {
    files,
    trusted: files,
    verifier: ports.signatures,
    now,
    observedState,
    named,
  });

  const dataLedger = await findMovingVolumes(trusted, observedState, run);
  if (dataLedger !== null && source.commit !== null) recorder.setDataLedger(dataLedger);
  const known = dataLedger === null ? observedState : { ...observedState, dataLedger };

  state = withUpgradePaths(await withHistory(trusted, known, commits), observedState);
  return { recorder, notifier, commits, state };
}
