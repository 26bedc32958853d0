import type { DesiredState } from "../../../desired/desired-state.ts";
import { secretValues } from "../../../engine/node/secret-values.ts";
import { isNamePattern } from "../../../kit/name-pattern.ts";
import { parseUnit, unitOfOwner } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { type CommandResult, didYouMeanHint, EXIT, type Refusal, refused } from "../../../output/result.ts";
import { refuseCopiedFleet } from "../../../workspace/copied-fleet.ts";
import { withLeadingNode } from "../../../workspace/leading-node.ts";
import { resolveSelectors, WHOLE_FLEET } from "../../../workspace/selectors.ts";
import type { OpenedRun } from "../../rollouts/locked-run.ts";
import { loadMainRun, type MainRun, type MainRunPorts, runOnMain } from "../../rollouts/main-run.ts";
import { actionResult } from "./action-result.ts";
import type { OperatorAction } from "./contract.ts";
import { ALREADY_COMPLETED, type PreparedAction, prepareAction, runAction } from "./run-action.ts";
import { summarizeAction } from "./summarize-action.ts";

export interface ActionOptions {
  readonly action: OperatorAction;
  /** The role as it was typed, such as `role:web`, or null for an action on nodes. */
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

/** Runs an operator's action under the fleet lock. It reads main, and never the working tree. */
export async function runActionCommand(ports: MainRunPorts, options: ActionOptions): Promise<CommandResult> {
  const main = await loadMainRun(ports);
  if ("exitCode" in main) return main;

  const { state } = main.merged;
  // A deleted role can still be named where it runs, which only observed state shows.
  const subject = resolveSubject(state, options, () => true);
  if ("code" in subject) return refused(subject, EXIT.refused);

  const copied = await refuseCopiedFleet(state.fleet, ports.repository);
  if (copied !== null) return refused(copied, EXIT.refused);

  const holder = options.dryRun ? null : `${options.holder}, ${options.action.name}`;
  return runOnMain(ports, main, { actor: options.actor, holder }, (opened) => runOpened(ports, options, opened));
}

async function runOpened(
  ports: MainRunPorts,
  options: ActionOptions,
  { merged, run, state, recorder, notifier, commits }: OpenedRun & MainRun,
): Promise<CommandResult> {
  const { action, actor, reason, comment, fromStart } = options;
  const { observedState } = recorder;
  const subject = resolveSubject(merged.state, options, (unit) => isInstalledAnywhere(unit, observedState));
  if ("code" in subject) return refused(subject, EXIT.refused);

  const fleet = { state, observedState, commits, now: run.clock.now() };
  const prepared = await prepareAction({ ...subject, action, reason, comment, fromStart }, run.runId, fleet);
  if ("code" in prepared)
    return prepared.code === ALREADY_COMPLETED ? completedEarlier(prepared) : refused(prepared, EXIT.refused);
  if (options.dryRun) return actionResult(summarizeAction(prepared, observedState, null, fleet.now), prepared, null);

  const secrets = await secretValues(merged.state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);

  const { interrupted } = ports;
  const result = await runAction(prepared, { commit: merged.commit, actor, secrets, recorder, interrupted }, run);
  const summary = summarizeAction(prepared, recorder.observedState, result.outcomes, run.clock.now());
  return notifier.withDeliveryResult(actionResult(summary, prepared, result.stopped));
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
  options: ActionOptions,
  isInstalled: (unit: string) => boolean,
): Pick<PreparedAction["request"], "role" | "named"> | Refusal {
  const { unit, nodes } = options.action.takesNodesAlone ? withLeadingNode(state, options) : options;
  const parsed = unit === null ? undefined : parseUnit(unit);
  const role =
    parsed?.kind === "role" && (state.roles.has(parsed.name) || isInstalled(unitOfOwner(parsed.name)))
      ? parsed.name
      : null;
  if (unit !== null && role === null) {
    const roles = [...state.roles.keys()].map(unitOfOwner);
    const hint = didYouMeanHint(parsed ? unit : unitOfOwner(unit), roles, [
      { do: "show-board", before: "write role:NAME; ", after: " lists the roles" },
    ] as const);
    return { code: "unknown-unit", message: `${unit} is not a role of this fleet`, hint };
  }

  const selectors = resolveSelectors(state, { ...WHOLE_FLEET, nodes });
  if ("code" in selectors) return nodes.some(isNamePattern) ? { ...selectors, hint: "name each node" } : selectors;
  return { role, named: [...new Set(selectors.flatMap((selector) => [...selector.nodes]))].sort() };
}
