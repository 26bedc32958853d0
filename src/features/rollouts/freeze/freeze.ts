import { RECONCILE } from "../../../model/next-step.ts";
import type { FreezeEvent } from "../../../model/observed/freeze-event.ts";
import { ACTION_NAMES, actionUnitId, isOnRole } from "../../../model/operator-action.ts";
import { activeFreeze, describeFreeze, type Freeze } from "../../../observed/freeze.ts";
import { appendFreezeEvent, readFreezeLog } from "../../../observed/freeze-log.ts";
import { filesWithWrites } from "../../../observed/overlaid-files.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { adviceText, nextLines } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { obeys } from "../../../plan/waves/hold-table.ts";
import type { ObservedFiles, ObservedWrites } from "../../../ports/observed-store.ts";
import { checkReason } from "../../../workspace/check-reason.ts";
import type { RunFactory } from "../../../workspace/ports.ts";
import { unknownUnitRefusal } from "../../../workspace/unknown-unit.ts";
import { renderBoardAndMetricsFiles } from "../observed-pages.ts";
import { isRefusal, knownUnits, type RolloutPorts, type RolloutView, readRollouts } from "../status/rollout-view.ts";
import { notifyFreezes } from "./notify-freezes.ts";
import { parseUntil } from "./parse-until.ts";

export interface FreezePorts extends RolloutPorts {
  /** Gives access to the webhook. Without it, the next run sends the notification. */
  readonly open?: RunFactory;
}

export interface UnfreezeRequest {
  readonly reason: string | null;
  readonly by: string;
  /** The id of the comment that asks for it, so that a job which runs again does not repeat it. */
  readonly comment?: string;
}

export interface FreezeRequest extends UnfreezeRequest {
  /** The end as the user wrote it, or null for none. */
  readonly until: string | null;
  readonly except: readonly string[];
}

/**
 * Runs `freeze`. It takes no lock, because an active run reads the log between nodes, and it works while main is
 * invalid. It exits with 1 if the write fails, 2 for an unknown unit, and 64 for a wrong reason or time.
 */
export async function runFreeze(ports: FreezePorts, request: FreezeRequest): Promise<CommandResult> {
  const { reason } = request;
  if (reason === null) {
    const hint = 'everyone whose change waits will see it: --reason "…"';
    return refused({ code: "reason-missing", message: "freeze needs --reason", hint }, EXIT.usage);
  }

  const usage = checkReason(reason);
  if (usage !== null) return refused(usage, EXIT.usage);

  const now = ports.clock.now();
  const until = request.until === null ? null : parseUntil(request.until, now);
  if (until !== null && isRefusal(until)) return refused(until, EXIT.usage);

  const view = await readRollouts(ports);
  const except = resolveExceptions(request.except, view);
  if (isRefusal(except)) return refused(except, EXIT.refused);

  const terms = { reason, until: until?.toISOString() ?? null, except };
  const change = await recordEvent(ports, view, { event: "freeze", ...originOf(request, now), ...terms });
  return "exitCode" in change ? change : resultOf(change);
}

/** Runs `unfreeze`, which writes nothing unless a freeze is in force. */
export async function runUnfreeze(ports: FreezePorts, request: UnfreezeRequest): Promise<CommandResult> {
  const { reason } = request;
  const usage = checkReason(reason);
  if (usage !== null) return refused(usage, EXIT.usage);
  const event = { event: "unfreeze", ...originOf(request, ports.clock.now()), reason } as const;
  const change = await recordEvent(ports, await readRollouts(ports), event);
  return "exitCode" in change ? change : resultOf(change);
}

function originOf({ by, comment }: UnfreezeRequest, now: Date): Pick<FreezeEvent, "at" | "actor" | "comment"> {
  return { at: now.toISOString(), actor: by, ...(comment !== undefined && { comment }) };
}

/** Checks the units of `--except`, and replaces each upgrade group with its components. */
function resolveExceptions(named: readonly string[], view: RolloutView): string[] | Refusal {
  const known = [...(view.wanted?.keys() ?? knownUnits(view)), ...view.groups.keys(), ...listHeldNodeActions()].sort();
  const unknown = named.find((unit) => !known.includes(unit));
  if (unknown !== undefined) return unknownUnitRefusal(unknown, known);
  return [...new Set(named.flatMap((id) => view.groups.get(id)?.components.map(({ unit }) => unit) ?? id))];
}

interface FreezeChange {
  readonly isRecorded: boolean;
  readonly before: Freeze | null;
  readonly after: Freeze | null;
  readonly warnings: readonly { readonly code: string; readonly message: string }[];
}

async function recordEvent(
  { clock, open }: FreezePorts,
  view: RolloutView,
  event: FreezeEvent,
): Promise<FreezeChange | CommandResult> {
  const now = clock.now();
  let before: Freeze | null = null;
  let isRecorded = false;
  const edit = (files: ObservedFiles): ObservedWrites => {
    const log = readFreezeLog(files);
    before = activeFreeze(log, now);
    const isRepeated = event.comment !== undefined && log.freezes.some(({ comment }) => comment === event.comment);
    isRecorded = !isRepeated && (event.event === "freeze" || before !== null);
    return isRecorded ? withBoard(files, appendFreezeEvent(files, event), view, now) : new Map();
  };

  const written = await view.store.record(edit, { message: `chore(freeze): ${event.event}`, lock: null });
  if (written.kind === "failed") return refused(written, EXIT.failed);
  if (written.kind === "lock-lost") throw new Error("a freeze takes no lock and cannot lose one");

  const fleet = view.state?.fleet;
  const failure =
    isRecorded && fleet !== undefined && open !== undefined ? await notifyFreezes(fleet, view.store, open(1)) : null;
  const message = `the webhook was not notified: ${failure}; the next reconcile tries again`;
  const warnings = failure === null ? [] : [{ code: "notify-failed", message }];
  return { isRecorded, before, after: activeFreeze(readFreezeLog(written.files), now), warnings };
}

/** Adds the stored board and metrics, because the runs of a frozen fleet have nothing else to write. */
function withBoard(files: ObservedFiles, writes: ObservedWrites, view: RolloutView, now: Date): ObservedWrites {
  const { state, main, live } = view;
  if (state === null || main === null) return writes;
  const observedState = readObservedState(filesWithWrites(files, writes), live);
  return new Map([...writes, ...renderBoardAndMetricsFiles({ ...main, state }, observedState, now)]);
}

function resultOf({ isRecorded, before, after, warnings }: FreezeChange): CommandResult {
  const status = after !== null ? describeFreeze(after) : `the fleet is ${isRecorded ? "no longer" : "not"} frozen`;
  const previous = isRecorded ? before : null;
  const notes = [
    ...(previous === null
      ? []
      : [`${after === null ? "ends" : "replaces"} the freeze by ${previous.by}: ${previous.reason}`]),
    ...(isRecorded && after !== null ? ["an active run finishes the nodes in progress, and starts no others"] : []),
  ];

  const next = (paint: Paint): readonly string[] =>
    after === null ? nextLines([RECONCILE], paint) : [`to end it: ${adviceText([{ do: "unfreeze" }], paint)}`];
  return {
    exitCode: EXIT.ok,
    document: { ok: true, recorded: isRecorded, freeze: after, previous, warnings },
    text: (paint) =>
      [
        escapeUnprintable(status),
        ...notes.map((note) => `  ${escapeUnprintable(note)}`),
        ...warnings.map(({ code, message }) => `${paint.yellow("warn")} ${code}: ${escapeUnprintable(message)}`),
        ...(isRecorded ? next(paint).map(paint.cyan) : []),
        "",
      ].join("\n"),
  };
}

/** Lists the ids of the actions on nodes that a freeze holds. An action on a role is excepted with that role. */
function listHeldNodeActions(): readonly string[] {
  const held = ACTION_NAMES.filter(
    (purpose) => !isOnRole(purpose) && obeys("freeze", { purpose, trigger: "operator" }),
  );
  return held.map((name) => actionUnitId(name, null));
}
