import type { Node } from "../../../desired/desired-state.ts";
import { secretValues } from "../../../engine/node/secret-values.ts";
import { Visits } from "../../../engine/visit/visits.ts";
import { findFailingWitnesses } from "../../../engine/witnesses/failing-witnesses.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { shortSnapshotId } from "../../../model/data/snapshot.ts";
import { isOpenOutcome, OUTCOMES } from "../../../model/node/node-outcome.ts";
import { withFailingChecks } from "../../../output/nodes/failing-checks.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import { checkReason } from "../../../workspace/check-reason.ts";
import { refuseCopiedFleet } from "../../../workspace/copied-fleet.ts";
import { unwrittenStore } from "../../rollouts/apply/preview-apply.ts";
import type { OpenedRun } from "../../rollouts/locked-run.ts";
import { loadMainRun, type MainRun, type MainRunPorts, runOnMain } from "../../rollouts/main-run.ts";
import { restoreJson } from "../data-json.ts";
import { resolveDataSubject } from "../snapshots/data-subject.ts";
import { checkSnapshotOption } from "../snapshots/snapshot-option.ts";
import type { FleetWithHistory } from "./plan/rotated-secrets.ts";
import { restoreNode } from "./restore-node.ts";
import {
  parseRestoreOrder,
  type RestoreFlags,
  type RestoreOrder,
  RestoreRefusal,
  stepAfterFailure,
  stepAfterUnknownResult,
  stepOf,
} from "./restore-order.ts";
import { type RestoreView, renderRestore } from "./result/render-restore.ts";
import { type ReportPorts, reportRestores } from "./result/report-restores.ts";
import type { RestoreResult } from "./result/restore-result.ts";

export interface RestoreOptions extends Omit<RestoreFlags, "node"> {
  /** A node's name or alias. */
  readonly node: string;
  readonly reason: string | null;
  readonly actor: string;
  /** A description of this process for the fleet lock. */
  readonly holder: string;
}

export type RestorePorts = MainRunPorts & ReportPorts & { readonly history: FleetWithHistory["history"] };

type RestoreWork = (order: RestoreOrder, fleet: FleetWithHistory, main: MainRun) => Promise<RestoreResult>;

const INSTALL_BACKUP = { do: "reconcile", effect: "installs main's backup, or says why it cannot" } as const;

/** Runs `rollcall restore`. With `--to`, the command is a rollback too, and starts in that feature. */
export function runRestore(
  ports: RestorePorts,
  options: RestoreOptions & { readonly to: null },
): Promise<CommandResult> {
  return withRestoreOrder(ports, options, (order, fleet, { run }) => restoreNode(order, fleet, run));
}

/** Parses the order, does the work under the fleet lock, and reports it. It reads main, never the working tree. */
export async function withRestoreOrder(
  ports: RestorePorts,
  options: RestoreOptions,
  work: RestoreWork,
): Promise<CommandResult> {
  const wrong = checkOptions(options, ports.clock.now());
  if (wrong !== null) return refused(wrong, EXIT.usage);

  const main = await loadMainRun(ports);
  if ("exitCode" in main) return main;

  const copied = await refuseCopiedFleet(main.merged.state.fleet, ports.repository);
  if (copied !== null) return refused(copied, EXIT.refused);

  const store = options.dryRun ? unwrittenStore(await main.store.read()) : main.store;
  const holder = options.dryRun ? null : `${options.holder}, restore`;
  return runOnMain(ports, { ...main, store }, { actor: options.actor, holder }, (opened) =>
    runOpened(ports, options, opened, work),
  );
}

function checkOptions(
  { unit, snapshot, from, isEmpty, keepsImages, to, dryRun, reason }: RestoreOptions,
  now: Date,
): Refusal | null {
  const usage = (message: string, hint: string): Refusal => ({ code: "usage", message, hint });
  const choosesData = snapshot !== null || from !== null || keepsImages || to !== null;
  if (isEmpty && choosesData)
    return usage("--empty and --as-is restore nothing, so they take no other option", "leave one of them out");
  if (keepsImages && to !== null) return usage("--keep-images and --to contradict each other", "leave one out");
  if (to !== null && unit === null) return usage("--to needs a role", "write role:NAME before the node");

  const wrongSnapshot = snapshot === null ? null : checkSnapshotOption(snapshot, now);
  if (wrongSnapshot !== null) return wrongSnapshot;

  if (dryRun) return null;
  return reason === null ? usage("restore needs --reason", 'add --reason "…"') : checkReason(reason);
}

async function runOpened(
  ports: RestorePorts,
  options: RestoreOptions,
  opened: OpenedRun & MainRun,
  work: RestoreWork,
): Promise<CommandResult> {
  const { merged, run, state, recorder, notifier, commits } = opened;
  const subject = resolveDataSubject(state, options.unit, [options.node]);
  if ("code" in subject) return refused(subject, EXIT.refused);

  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return refused(secrets, EXIT.refused);

  const order = parseRestoreOrder({ ...options, node: subject.nodes[0] as Node }, options.reason ?? "");
  const fleet = {
    state,
    commit: merged.commit,
    actor: options.actor,
    secrets,
    recorder,
    commits,
    history: ports.history,
    interrupted: ports.interrupted,
  };

  let result: RestoreResult;
  try {
    result = await work(order, fleet, opened);
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    const ownHint = error instanceof RestoreRefusal ? error.advice : error.hint;
    const hint = isOpenOutcome(error.code) ? [stepAfterUnknownResult(order)] : ownHint;
    return refused({ code: error.code, message: error.message, hint }, EXIT.refused);
  } finally {
    if (!options.dryRun) {
      await recorder.flush(`chore(restore): ${order.node.name} ends`);
      await recorder.publish(true);
    }
  }

  const visits = new Visits({ state, secrets, observedState: recorder.observedState, now: run.clock.now() });
  const failing = options.dryRun ? [] : await findFailingWitnesses({ ...fleet, visits, run });
  const answer = withFailingChecks(resultOf(order, result), failing);
  return reportRestores(ports, await notifier.withDeliveryResult(answer), [result]);
}

function resultOf(
  order: RestoreOrder,
  { data, visits, notes, lacksBackup, waiting = [] }: RestoreResult,
): CommandResult {
  const failures = visits.filter(({ outcome }) => !OUTCOMES[outcome].good);
  const isDone = order.dryRun || (data.every((restored) => restored.isDone) && failures.length === 0);
  const hasArrived = data.every((restored) => restored.hasArrived);
  const isUnknown = data.some((restored) => restored.isUnknown);
  const lastStep = isUnknown ? stepAfterUnknownResult(order) : stepAfterFailure(order, hasArrived);
  const afterFailure = [...(lacksBackup ? [INSTALL_BACKUP] : []), lastStep];

  const plainOrder = { ...order, from: null, to: null, keepsImages: false, allowsMissing: false };
  const undo = data.flatMap(({ unit, name, replaced }) => {
    if (replaced === null) return [];
    return stepOf({ ...plainOrder, unit, snapshot: shortSnapshotId(replaced) }, `brings back what ${name} had`);
  });

  const stillDown = waiting.length === 0 ? [] : [`still down, without its data: ${waiting.join(", ")}`];
  const rest = waiting.length === 0 ? [] : [stepOf({ ...plainOrder, unit: null, snapshot: null, isEmpty: false })];

  const view: RestoreView = {
    node: order.node.name,
    from: order.from,
    isEmpty: order.kind === "empty",
    isDryRun: order.dryRun,
    data,
    visits,
    notes: [...notes, ...stillDown],
    undo,
    next: isDone ? rest : afterFailure,
  };

  return {
    exitCode: isDone ? EXIT.ok : EXIT.failed,
    document: restoreJson(view),
    text: (paint) => renderRestore(view, paint),
  };
}
