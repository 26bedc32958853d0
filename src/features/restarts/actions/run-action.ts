import { withDeployedSecrets } from "../../../engine/deployed/deployed-secrets.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { endAction } from "../../../engine/run/end-actions.ts";
import { reconcile } from "../../../engine/run/reconcile.ts";
import type { Planner } from "../../../engine/run/reconcile-request.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import type { RunRecorder } from "../../../engine/run/run-recorder.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { actionUnitId } from "../../../model/operator-action.ts";
import { type ActionArguments, requestWords } from "../../../plan/actions/action-command.ts";
import {
  type ActionLog,
  actionLogs,
  isExpired,
  type LoggedRequest,
  surplusLogs,
} from "../../../plan/actions/action-logs.ts";
import { type ActionRollout, actionWork, planAction } from "../../../plan/actions/plan-action.ts";
import type { HoldCode } from "../../../plan/waves/hold-table.ts";
import { Holds } from "../../../plan/waves/holds.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import { buildActionUnit } from "./action-unit.ts";
import { ActionVisits } from "./action-visits.ts";
import type { ActionRefusal } from "./contract.ts";
import {
  type ActionFleet,
  type ActionSelection,
  type ActionSubject,
  selectActionNodes,
} from "./select-action-nodes.ts";

export interface ActionRequest extends ActionSubject {
  readonly reason: string | null;
  /** The id of the comment that asks for it, or null on the command line. */
  readonly comment: string | null;
  /** Whether to visit every node, even if an unfinished request has done some. */
  readonly fromStart: boolean;
}

/** A request that may run. */
export interface PreparedAction {
  readonly request: ActionRequest;
  /** The request as its log has it, with resolved arguments. */
  readonly logged: ActionArguments & Pick<LoggedRequest, "nodes" | "reason" | "comment">;
  readonly selection: ActionSelection;
  readonly rollout: ActionRollout;
  /** The earlier request that this one continues, or null if it is new. */
  readonly continued: ActionLog | null;
}

/** Selects the nodes, and finds the unfinished request that this one continues. Returns a refusal if it may not run. */
export async function prepareAction(
  request: ActionRequest,
  runId: string,
  fleet: ActionFleet,
): Promise<PreparedAction | ActionRefusal> {
  const { action, role, named, reason, comment } = request;
  const id = actionUnitId(action.name, role);
  const logs = actionLogs(fleet.observedState).filter(({ unit }) => unit === id);
  const rerun = logs.find(({ comments }) => comment !== null && comments.includes(comment));
  if (rerun?.end) return refuseRepetition(rerun);

  const selection = await selectActionNodes(request, fleet);
  if ("code" in selection) return selection;

  const logged = { nodes: [...named], ...selection.task.arguments, reason, comment };
  const isSameRequest = ({ first, end, activeAt }: ActionLog): boolean =>
    end === null &&
    !isExpired(activeAt, fleet.now) &&
    requestWords(role, first).join(" ") === requestWords(role, logged).join(" ");
  const continued = rerun ?? (request.fromStart ? undefined : logs.find(isSameRequest)) ?? null;
  const nodes = selection.selected.map(({ node }) => node);

  const digest = continued?.digest ?? sha256Hex(`${id} ${runId}`);
  const unit = buildActionUnit({ name: action.name, role, interrupts: action.interrupts }, digest, nodes, fleet.state);
  const rollout = { unit, guards: selection.guards, runId, retries: rerun === undefined };
  const hold = new Holds(fleet.state, fleet.observedState, fleet.now).find(actionWork(rollout));
  if (hold !== null) return { code: HOLD_CODES[hold.kind] ?? "paused", message: hold.detail, hint: hold.advice };
  return { request, logged, selection, rollout, continued };
}

const HOLD_CODES: Partial<Record<HoldCode, string>> = { freeze: "frozen", "damaged-log": "record-damaged" };

function refuseRepetition({ unit, end }: ActionLog): ActionRefusal {
  const [code, how] =
    end === "completed" ? [ALREADY_COMPLETED, "is completed"] : ["request-expired", "has ended unfinished"];
  return {
    code,
    message: `the request of this comment ${how}, so nothing was repeated`,
    hint: [{ do: "show-history", unit }],
  };
}

/** The code with which a job that runs again learns that its request needs nothing more. */
export const ALREADY_COMPLETED = "already-completed";

interface ActionRun {
  readonly commit: string;
  readonly actor: string;
  readonly secrets: SecretValues;
  readonly recorder: RunRecorder;
  readonly interrupted: () => boolean;
}

/** Logs the request and hands it to the rollout engine, with a planner and visits of its own. */
export async function runAction(
  prepared: PreparedAction,
  { commit, actor, secrets, recorder, interrupted }: ActionRun,
  run: RunContext,
): Promise<ReconcileResult> {
  const { selection, rollout } = prepared;
  const { state, loaded } = selection.deployed;
  logRequest(prepared, recorder, run.clock.now());

  const visits = new ActionVisits(
    {
      state,
      secrets: await withDeployedSecrets(secrets, loaded, state, run.secrets),
      observedState: recorder.observedState,
      now: run.clock.now(),
    },
    selection,
  );

  const planner: Planner = (_state, observedState, now, { visited }) => ({
    generation: state.fleet.generation,
    units: [planAction(rollout, { state, observedState, now, visited })],
    ownerless: [],
  });
  const settings = { budgetMs: null, missingSecrets: new Set<string>(), marksReconciled: false };
  return reconcile({ state, commit, actor, recorder, visits, planner, interrupted, ...settings }, run);
}

function logRequest({ logged, rollout, continued }: PreparedAction, recorder: RunRecorder, now: Date): void {
  const { id, digest } = rollout.unit;
  if (continued === null) {
    const logs = actionLogs(recorder.observedState);
    const surplus = surplusLogs(logs, id, now);
    for (const log of logs.filter(({ unit }) => unit === id)) {
      if (surplus.includes(log)) recorder.deleteLog(log.unit, log.digest);
      else if (log.end === null) endAction(log, "a later request replaced it", recorder);
    }
  }
  recorder.append(id, digest, { event: "restart-requested", digest, ...logged });
}
