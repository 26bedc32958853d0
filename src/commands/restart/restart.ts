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
import { isNamePattern } from "../../kit/name-pattern.ts";
import { parseUnit, unitOfOwner } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { withRecordedRounds } from "../../plan/rounds/recorded-rounds.ts";
import type { ObservedStore } from "../../ports/observed-store.ts";
import { checkMergeFence } from "../check-merge-fence.ts";
import { refuseCopiedFleet } from "../copied-fleet.ts";
import { openLockedRun } from "../locked-run.ts";
import { loadMergedState, type MergedState } from "../merged-state.ts";
import { resolveSelectors, WHOLE_FLEET } from "../nodes/selectors.ts";
import type { Ports } from "../ports.ts";
import { type CommandResult, didYouMeanHint, EXIT, type Refusal, refused } from "../result.ts";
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
  // A deleted role can still be restarted where it runs, which only observed state shows.
  const subject = resolveSubject(before.state, options, () => true);
  if ("code" in subject) return refused(subject, EXIT.refused);
  const copied = await refuseCopiedFleet(fleet, ports.repository);
  if (copied !== null) return refused(copied, EXIT.refused);
  const store = ports.store(fleet.observedBranch);
  const run = ports.open(fleet.rollout.parallel);
  if (options.dryRun) return runOpened(ports, options, before, store, run);
  const holder = `${options.holder}, ${options.unit === null ? "reboot" : "restart"}`;
  return withFleetLock(store, { holder, runId: run.runId, takeOver: null }, async (lock) => {
    // Main is read again, because another run may have applied a newer commit before this one got the lock.
    const merged = await loadMergedState(ports.repository);
    return "exitCode" in merged ? merged : runOpened(ports, options, merged, store, { ...run, lock });
  });
}

/** Makes the same checks of main as `apply`, since drain commands and health checks come from it. */
async function runOpened(
  ports: RestartPorts,
  options: RestartOptions,
  merged: MergedState,
  store: ObservedStore,
  run: RunContext,
): Promise<CommandResult> {
  const { actor, reason, comment, fromStart } = options;
  const { recorder, notifier, commits, ...opened } = await openLockedRun(ports, { source: merged, store, run, actor });
  const { observedState } = recorder;
  const subject = resolveSubject(merged.state, options, (unit) => isInstalledAnywhere(unit, observedState));
  if ("code" in subject) return refused(subject, EXIT.refused);
  const { refusal } = await checkMergeFence(ports.repository, merged, observedState);
  if (refusal !== null) return refused(refusal, EXIT.refused);
  const fleet = {
    state: withRecordedRounds(opened.state, observedState),
    observedState,
    commits,
    now: run.clock.now(),
  };
  const prepared = await prepareRestart({ ...subject, reason, comment, fromStart }, run.runId, fleet);
  if ("code" in prepared)
    return prepared.code === ALREADY_COMPLETED ? completedEarlier(prepared) : refused(prepared, EXIT.refused);
  if (options.dryRun)
    return restartResult(summarizeRestart(prepared, observedState, null, fleet.now), prepared.request, null);
  const secrets = await secretValues(merged.state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);
  const { interrupted } = ports;
  const result = await runRestart(prepared, { commit: merged.commit, actor, secrets, recorder, interrupted }, run);
  const summary = summarizeRestart(prepared, recorder.observedState, result.outcomes, run.clock.now());
  return notifier.withDeliveryResult(restartResult(summary, prepared.request, result.stopped));
}

function isInstalledAnywhere(id: string, { states }: ObservedState): boolean {
  return [...states.values()].some(({ markers }) =>
    markers.some(({ unit, result }) => unit === id && result !== "released"),
  );
}

function completedEarlier({ message }: Refusal): CommandResult {
  return { exitCode: EXIT.ok, document: { detail: message }, text: () => `${message}\n` };
}

function resolveSubject(
  state: DesiredState,
  { unit, nodes }: RestartOptions,
  isInstalled: (unit: string) => boolean,
): Pick<PreparedRestart["request"], "role" | "named"> | Refusal {
  const parsed = unit === null ? undefined : parseUnit(unit);
  const role =
    parsed?.kind === "role" && (state.roles.has(parsed.name) || isInstalled(unitOfOwner(parsed.name)))
      ? parsed.name
      : null;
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
  if ("code" in selectors) return nodes.some(isNamePattern) ? { ...selectors, hint: "name each node" } : selectors;
  return { role, named: [...new Set(selectors.flatMap((selector) => [...selector.nodes]))].sort() };
}
