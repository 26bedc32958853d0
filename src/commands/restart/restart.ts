import type { DesiredState } from "../../desired/desired-state.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { secretValues } from "../../engine/node/secret-values.ts";
import {
  ALREADY_COMPLETED,
  type PreparedRestart,
  prepareRestart,
  runRestart,
} from "../../engine/restart/run-restart.ts";
import { summarizeRestart } from "../../engine/restart/summarize-restart.ts";
import { RunRecorder } from "../../engine/run/run-recorder.ts";
import { parseUnit, unitOfOwner } from "../../model/unit.ts";
import { type ObservedState, withCurrentNodeNames } from "../../observed/observed-state.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { withRecordedRounds } from "../../plan/rounds/recorded-rounds.ts";
import type { HeldLock, ObservedStore } from "../../ports/observed-store.ts";
import { checkMergeFence } from "../check-merge-fence.ts";
import { refuseCopiedFleet } from "../copied-fleet.ts";
import { earlierCommits } from "../earlier-commits.ts";
import { loadMergedState, type MergedState } from "../merged-state.ts";
import { resolveSelectors, WHOLE_FLEET } from "../nodes/selectors.ts";
import { Notifier } from "../notifier.ts";
import type { Ports } from "../ports.ts";
import { type CommandResult, didYouMeanHint, EXIT, type Refusal, refused } from "../result.ts";
import { renderBoardAndMetricsFiles } from "../rollout/observed-pages.ts";
import { withTrustedParcels } from "../trusted-parcels.ts";
import { withFleetLock } from "../under-lock.ts";
import { restartResult } from "./restart-result.ts";

export type RestartPorts = Pick<Ports, "repository" | "store" | "signatures" | "clock" | "open" | "interrupted">;

export interface RestartOptions {
  /** The role to restart as it was typed, such as `role:web`, or null to reboot. */
  readonly unit: string | null;
  /** Node names or aliases. */
  readonly nodes: readonly string[];
  readonly reason: string | null;
  readonly dryRun: boolean;
  readonly fromStart: boolean;
  /** The id of the comment that asks for it, or null on the command line. */
  readonly comment: string | null;
  readonly actor: string;
  /** A description of this process for the fleet lock. */
  readonly holder: string;
}

/** Runs `restart` or `reboot` under the fleet lock. Both read main, and never the working tree. */
export async function runRestartCommand(ports: RestartPorts, options: RestartOptions): Promise<CommandResult> {
  const before = await loadMergedState(ports.repository);
  if ("exitCode" in before) return before;
  const { fleet } = before.state;
  const subject = resolveSubject(before.state, options);
  if ("code" in subject) return refused(subject, EXIT.refused);
  const copied = await refuseCopiedFleet(fleet, ports.repository);
  if (copied !== null) return refused(copied, EXIT.refused);
  const store = ports.store(fleet.observedBranch);
  const run = ports.open(fleet.rollout.parallel);
  if (options.dryRun) return dryRun(ports, options, before, store, run);
  const holder = `${options.holder}, ${options.unit === null ? "reboot" : "restart"}`;
  return withFleetLock(store, { holder, runId: run.runId, takeOver: null }, async (lock) => {
    // Main is read again, because another run may have applied a newer commit before this one got the lock.
    const merged = await loadMergedState(ports.repository);
    return "exitCode" in merged ? merged : runLocked(ports, options, merged, store, { ...run, lock });
  });
}

async function dryRun(
  ports: RestartPorts,
  options: RestartOptions,
  merged: MergedState,
  store: ObservedStore,
  { runId }: RunContext,
): Promise<CommandResult> {
  const { observed, live } = await store.read();
  const observedState = withCurrentNodeNames(readObservedState(observed, live), merged.state.nodes);
  const prepared = await prepare(ports, options, { merged, observedState, runId });
  if ("code" in prepared) return refused(prepared, EXIT.refused);
  return restartResult(summarizeRestart(prepared, observedState, null, ports.clock.now()), prepared.request, null);
}

async function runLocked(
  ports: RestartPorts,
  options: RestartOptions,
  merged: MergedState,
  store: ObservedStore,
  run: RunContext & { readonly lock: HeldLock },
): Promise<CommandResult> {
  const { state, commit } = merged;
  const { actor } = options;
  const { runId, clock, lock } = run;
  const notifier = new Notifier(state.fleet, run);
  const recorder = await RunRecorder.open(store, {
    runId,
    actor,
    clock,
    secrets: run.secrets,
    lock,
    nodes: state.nodes,
    isMain: true,
    pages: (observedState) => renderBoardAndMetricsFiles(merged, observedState, clock.now()),
    notify: (notifications) => notifier.notify(notifications),
  });
  const prepared = await prepare(ports, options, { merged, observedState: recorder.observedState, runId });
  if ("code" in prepared)
    return prepared.code === ALREADY_COMPLETED ? completedEarlier(prepared) : refused(prepared, EXIT.refused);
  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);
  const result = await runRestart(prepared, { commit, actor, secrets, recorder, interrupted: ports.interrupted }, run);
  const summary = summarizeRestart(prepared, recorder.observedState, result.outcomes, clock.now());
  return notifier.withDeliveryResult(restartResult(summary, prepared.request, result.stopped));
}

function completedEarlier({ message }: Refusal): CommandResult {
  return { exitCode: EXIT.ok, document: { detail: message }, text: () => `${message}\n` };
}

interface Known {
  readonly merged: MergedState;
  readonly observedState: ObservedState;
  readonly runId: string;
}

/** Makes the same checks of main as `apply`, since drain commands and health checks come from it. */
async function prepare(
  { repository, signatures, clock }: RestartPorts,
  options: RestartOptions,
  { merged, observedState, runId }: Known,
): Promise<PreparedRestart | Refusal> {
  const subject = resolveSubject(merged.state, options);
  if ("code" in subject) return subject;
  const { refusal } = await checkMergeFence(repository, merged, observedState);
  if (refusal !== null) return refusal;
  const { files } = merged;
  const now = clock.now();
  const trust = { files, trusted: files, verifier: signatures, now, observedState, named: null };
  const state = withRecordedRounds(await withTrustedParcels(merged.state, trust), observedState);
  const commits = earlierCommits(repository, merged, signatures, now);
  const { reason, comment, fromStart } = options;
  return prepareRestart({ ...subject, reason, comment, fromStart }, runId, { state, observedState, commits, now });
}

function resolveSubject(
  state: DesiredState,
  { unit, nodes }: RestartOptions,
): Pick<PreparedRestart["request"], "role" | "named"> | Refusal {
  const parsed = unit === null ? undefined : parseUnit(unit);
  const role = parsed?.kind === "role" && state.roles.has(parsed.name) ? parsed.name : null;
  if (unit !== null && role === null) {
    const roles = [...state.roles.keys()].map(unitOfOwner);
    const hint = didYouMeanHint(
      parsed ? unit : unitOfOwner(unit),
      roles,
      "write role:NAME; rollcall board lists the roles",
    );
    return { code: "unknown-unit", message: `${unit} is not a role of this fleet`, hint };
  }
  const selectors = resolveSelectors(state, { ...WHOLE_FLEET, nodes });
  if ("code" in selectors) return { ...selectors, hint: selectors.hint.replace(/^for a pattern.*/, "name each node") };
  return { role, named: [...new Set(selectors.flatMap((selector) => [...selector.nodes]))].sort() };
}
