import { type Advice, formatAdvice, type Hint, withdrawStep } from "../../../model/next-step.ts";
import type { NewRolloutEvent, Signal } from "../../../model/observed/rollout-event.ts";
import { parseUnit, rolloutId } from "../../../model/unit.ts";
import { appendEvents } from "../../../observed/append-events.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { IRREVERSIBLE_GATE } from "../../../plan/record/overridden-gate.ts";
import { redirectToRevert } from "../../../plan/record/return-advice.ts";
import { blocksCorrection } from "../../../plan/rollback/rollback-status.ts";
import { checkSignal } from "../../../plan/rollout/fold-rollout.ts";
import { namesToRetry, needsReason } from "../../../plan/rollout/fold-rollout-signal.ts";
import { findPausedOrCancelledRollout } from "../../../plan/rollout/holder.ts";
import { FINAL_ROLLOUT_STATES, type Rollout } from "../../../plan/rollout/rollout.ts";
import type { ObservedFiles, ObservedWrites, WriteResult } from "../../../ports/observed-store.ts";
import type { Unit } from "../../../units/contract.ts";
import { isParcel, isProvable, isRecurring } from "../../../units/unit-predicates.ts";
import { checkReason } from "../../../workspace/check-reason.ts";
import { componentToSkip, signalGroup } from "../status/group.ts";
import { renderRecordedSignal } from "../status/render-rollout.ts";
import { noRolloutRefusal } from "../status/rollout-read.ts";
import {
  isCurrentRollout,
  isRefusal,
  type NamedUnit,
  parseUnitArgument,
  type RolloutPorts,
  type RolloutView,
  readRollouts,
  readUnitRollouts,
  selectRollout,
} from "../status/rollout-view.ts";
import { endRollback } from "./end-rollback.ts";
import { promoteStage } from "./promote.ts";
import { refuseRollback } from "./refuse-rollback.ts";
import { maySetNewValue, releaseRotation } from "./release-rotation.ts";
import { asksForNewRound, requestRound } from "./request-round.ts";

/** An operator's command to one rollout, such as `pause` or `retry`. */
export interface OperatorSignal {
  /** A unit such as `role:edge`, or one of its rollouts, such as `role:edge@0123456789ab`. */
  readonly unit: string;
  /** The signal to send. `start` restarts a canceled or failed rollout, or asks for another round. */
  readonly say: Signal | "start";
  readonly nodes: readonly string[];
  readonly reason: string | null;
  readonly acceptAlreadyTrue: boolean;
  /** Lets code run on data that other code has written: main's release for `start`, or the old version for `rollback`. */
  readonly allowIrreversible?: true | undefined;
  /** Set if the same request ends the hold of a rollback. One reason must not also release a rotation. */
  readonly endsHold?: boolean;
  /** The name of the operator. */
  readonly by: string;
  readonly runId: string;
}

export interface OperatorCommand extends Omit<OperatorSignal, "say"> {
  readonly say: OperatorSignal["say"] | "promote";
}

/**
 * Appends an operator's signal to a rollout's log, unless its current state forbids it. No lock is needed, because an
 * active run reads the log before each wave. It exits with 1 if the write fails and 2 if refused.
 */
export async function runRolloutSignal(
  ports: RolloutPorts,
  { say, ...request }: OperatorCommand,
): Promise<CommandResult> {
  const usage = usageOf({ ...request, say });
  if (usage !== null) return refused(usage, EXIT.usage);
  if (say === "promote") return promoteStage(await readRollouts(ports), request, ports.clock.now());

  const operatorSignal = { ...request, say };
  const view = await readRollouts(ports);
  const group = view.groups.get(operatorSignal.unit);
  const skipped = group && say === "skip" ? componentToSkip(group, request.nodes, view.plans ?? []) : null;
  if (skipped !== null) return runRolloutSignal(ports, { ...operatorSignal, ...skipped });
  const noRollback = say === "rollback" ? findRollbackRefusal(operatorSignal, view) : null;
  if (noRollback !== null) return refused(noRollback, noRollback.code === "usage" ? EXIT.usage : EXIT.refused);
  if (group !== undefined)
    return signalGroup(group, operatorSignal.say, (unit) => runRolloutSignal(ports, { ...operatorSignal, unit }));

  const named = parseUnitArgument(operatorSignal.unit, view);
  if (isRefusal(named)) return refused(named, EXIT.refused);

  const plan = view.plans?.find(({ unit }) => unit.id === named.unit);
  if (say !== "rollback" && request.allowIrreversible && !isStoppedBelowData(plan?.rollout))
    return refused(notBelowData(named.unit), EXIT.refused);
  if (say === "start" && plan !== undefined) return startUnit(ports, operatorSignal, { named, plan, view });

  const { logged, verdict, record } = await logSignal(ports, operatorSignal, named, view);
  return answerOf(logged, verdict, record, view);
}

/** A group goes back as a whole, so each of its started components is checked before the first is recorded. */
function findRollbackRefusal(signal: OperatorSignal, view: RolloutView): Refusal | null {
  const group = view.groups.get(signal.unit);
  if (group === undefined) {
    const named = parseUnitArgument(signal.unit, view);
    return isRefusal(named) ? named : refuseRollback({ ...signal, unit: named.unit }, view);
  }

  const started = (view.plans ?? []).filter(
    ({ unit, rollout }) =>
      group.components.some((component) => component.unit === unit.id) && rollout?.rolledBack === null,
  );
  const refusals = started.flatMap(({ unit }) => refuseRollback({ ...signal, unit: unit.id }, view) ?? []);
  const refusal = refusals.find(({ code }) => code !== "not-asked");
  if (refusal === undefined) return null;
  const flags = refusal.code === "irreversible-release" && ({ allowsIrreversible: true, needsReason: true } as const);
  return {
    ...refusal,
    hint: [{ do: "rollback", unit: group.id, ...flags, effect: "undoes all upgrades of the group" }],
  };
}

/** Runs `start`, which does only the first of these things that applies to the unit. */
async function startUnit(
  ports: RolloutPorts,
  request: OperatorSignal,
  { named, plan, view }: { readonly named: NamedUnit; readonly plan: UnitPlan; readonly view: RolloutView },
): Promise<CommandResult> {
  const now = ports.clock.now();
  const mayRelease = !request.allowIrreversible && !request.endsHold;
  if (plan.heldBy !== undefined) return endRollback(view.store, plan.heldBy, request, now);
  if (mayRelease && plan.holdsRotation) return releaseRotation(view.store, plan.unit, request, now);
  if (asksForNewRound(plan)) return requestRound(view.store, plan, request, now);

  const { logged, verdict, record } = await logSignal(ports, request, named, view);

  // With nothing else to start, `start` gives up a rollback whose hold has already ended.
  if (verdict.kind === "refused" && plan.rollback !== undefined && blocksCorrection(plan))
    return endRollback(view.store, plan.rollback, request, now);

  // A leaked secret must not need a run that finds the wait, and then a second `start`.
  const isIdle = verdict.kind !== "say" && named.digest === null && plan.held === null;
  if (mayRelease && isIdle && request.reason !== null && (await maySetNewValue(plan, view, ports)))
    return releaseRotation(view.store, plan.unit, request, now);
  return answerOf(logged, verdict, record, view);
}

/** Judges a signal by the newest log, and appends it if it is allowed and needed. */
async function logSignal(
  ports: RolloutPorts,
  signal: OperatorSignal,
  named: NamedUnit,
  view: RolloutView,
): Promise<{ readonly logged: OperatorSignal; readonly verdict: Verdict; readonly record: WriteResult }> {
  let verdict: Verdict = { kind: "refused", refusal: noRolloutRefusal(named.unit) };
  let logged = signal;
  const record = await view.store.record(
    (files) => {
      const targetRollout = targetRolloutOf(signal, named, readUnitRollouts(files, named.unit), view.wanted);
      logged = asLogged(signal, targetRollout, view);
      verdict = verdictOn(logged, targetRollout, view, named.unit);
      if (verdict.kind === "start-early") return signalWrites(files, verdict, logged, ports.clock.now());
      return verdict.kind === "say" ? signalWrites(files, verdict.rollout, logged, ports.clock.now()) : new Map();
    },
    { message: `chore(rollout): ${signal.say} ${named.unit}`, lock: null },
  );
  return { logged, verdict, record };
}

/** The flag accepts what a run has reported, and nothing in advance. */
function isStoppedBelowData(rollout: Rollout | null | undefined): boolean {
  return [...(rollout?.failures.values() ?? [])].some(({ cause }) => cause.kind === "below-data");
}

function notBelowData(unit: string): Refusal {
  const message = `no run has stopped ${unit} because of its data, so there is nothing to allow`;
  return { code: "no-gate", message, hint: [{ do: "show-status", unit }] };
}

/** Translates node names to those in the rollout's log, which has the former name of a renamed node. */
function asLogged(
  signal: OperatorSignal,
  targetRollout: ReturnType<typeof targetRolloutOf>,
  { aliases }: RolloutView,
): OperatorSignal {
  if (signal.nodes.length === 0 || targetRollout === null || isRefusal(targetRollout)) return signal;
  const known = new Set([...targetRollout.nodes.keys(), ...namesToRetry(targetRollout), ...targetRollout.skipped]);
  const logged = (name: string) => aliases.get(name)?.find((alias) => known.has(alias)) ?? name;
  return { ...signal, nodes: signal.nodes.map((name) => (known.has(name) ? name : logged(name))) };
}

/** Returns whether a node may end up with a unit that it could not verify. */
function mayBeClaimed(unit: Unit): boolean {
  return unit.kind === "role" ? unit.verifiability !== undefined : !isProvable(unit);
}

/**
 * Selects the rollout that receives a signal. Hold signals go to the rollout that holds the unit, even if main has a
 * newer version.
 */
function targetRolloutOf(
  { say }: OperatorSignal,
  named: NamedUnit,
  rollouts: readonly Rollout[],
  wanted: RolloutView["wanted"],
) {
  const chosen = selectRollout(named, rollouts, wanted);
  if (!HOLDS.has(say) || (chosen !== null && isRefusal(chosen))) return chosen;
  return findPausedOrCancelledRollout(rollouts) ?? chosen;
}

/** The signals that place or lift a hold on a whole unit. */
const HOLDS: ReadonlySet<OperatorSignal["say"]> = new Set(["pause", "cancel", "resume", "start"]);

type Verdict =
  | { readonly kind: "say"; readonly rollout: Rollout }
  /** A manual parcel is started before any run has created its rollout. */
  | { readonly kind: "start-early"; readonly unit: string; readonly digest: string }
  /** The signal is unnecessary, because its effect is already in place or will happen anyway. */
  | { readonly kind: "needless"; readonly id: string; readonly message: string }
  | { readonly kind: "refused"; readonly refusal: Refusal };

function verdictOn(
  signal: OperatorSignal,
  rollout: Rollout | Refusal | null,
  { wanted, units }: RolloutView,
  unit: string,
): Verdict {
  if (rollout !== null && isRefusal(rollout)) return { kind: "refused", refusal: rollout };

  const declared = units.get(unit);
  if (signal.say === "start" && declared !== undefined && isParcel(declared) && declared.startsByHand) {
    if (rollout === null) return { kind: "start-early", unit, digest: declared.digest };
    if (rollout.hold !== null && rollout.wave === 0 && rollout.round === 1) return { kind: "say", rollout };
  }

  if (rollout === null && declared !== undefined && isRecurring(declared) && signal.say !== "start") {
    const message = `${unit} has not run a round yet, so there is nothing to ${signal.say}`;
    return { kind: "refused", refusal: { code: "no-rollout", message, hint: [withdrawStep(unit)] } };
  }
  if (signal.say === "start") return verdictOnStart(rollout, wanted, unit);

  const answer = checkSignal(rollout, {
    signal: signal.say,
    nodes: signal.nodes,
    acceptAlreadyTrue: signal.acceptAlreadyTrue,
    mayBeClaimed: declared !== undefined && mayBeClaimed(declared),
  });
  if (answer.allowed && rollout !== null) return { kind: "say", rollout };
  if (answer.allowed) return { kind: "refused", refusal: noRolloutRefusal(unit) };

  const { code, message, advice: hint } = answer;
  return { kind: "refused", refusal: { code, message: `${rollout?.id ?? unit}: ${message}`, hint } };
}

function verdictOnStart(rollout: Rollout | null, wanted: RolloutView["wanted"], unit: string): Verdict {
  if (rollout === null)
    return { kind: "needless", id: unit, message: "it has no rollout yet: the next run starts one" };

  const { id, state, hold, rolledBack, failures, openVisits, skipped } = rollout;
  if (hold === null && wanted?.has(unit) === false && parseUnit(unit)?.kind === "parcel") {
    const message = `${unit} is withdrawn, superseded or not on main`;
    return { kind: "refused", refusal: { code: "not-current", message, hint: [{ do: "show-board" }] } };
  }

  if (hold === null && isCurrentRollout(rollout, wanted) === false) {
    const message = `main has another version of ${unit} than ${id}`;
    const hint: Advice = [
      { do: "reconcile", before: "to roll out main's version: " },
      { ...redirectToRevert(unit), before: "to return to the earlier one: " },
    ];
    return { kind: "refused", refusal: { code: "not-current", message, hint } };
  }

  if (hold?.signal === "pause") {
    const hint: Advice = [{ do: "resume", unit }];
    return { kind: "refused", refusal: { code: "wrong-state", message: `${id}: it is paused`, hint } };
  }

  const isHeld = hold !== null || rolledBack !== null;
  if (isHeld || failures.size + openVisits.size + skipped.size > 0) return { kind: "say", rollout };

  const message = FINAL_ROLLOUT_STATES.has(state)
    ? `it is ${state}: there is nothing to start`
    : "the next run continues by itself";
  return { kind: "needless", id, message };
}

function signalWrites(
  files: ObservedFiles,
  { unit, digest }: Pick<Rollout, "unit" | "digest">,
  signal: OperatorSignal,
  now: Date,
): ObservedWrites {
  const event = eventOf(signal, now);
  const { at, run_id, actor } = event;
  const override = {
    event: "escape",
    gate: IRREVERSIBLE_GATE,
    reason: signal.reason ?? "",
    at,
    run_id,
    actor,
  } as const;
  return appendEvents(files, unit, digest, run_id, signal.allowIrreversible ? [override, event] : [event]);
}

function eventOf({ say, nodes, reason, acceptAlreadyTrue, by, runId }: OperatorSignal, now: Date): NewRolloutEvent {
  const shared = { at: now.toISOString(), run_id: runId, actor: by };
  if (say === "start") return { event: "start-requested", reason, ...shared };
  const loggedSignal = { signal: say, nodes: [...nodes], reason, accept_already_true: acceptAlreadyTrue };
  return { event: "signal", ...loggedSignal, ...shared };
}

function answerOf(
  signal: OperatorSignal,
  verdict: Verdict,
  record: WriteResult,
  { wanted, plans }: RolloutView,
): CommandResult {
  if (record.kind === "failed") {
    const { code, message, hint } = record;
    return refused({ code, message, hint }, EXIT.failed);
  }

  if (record.kind === "lock-lost") throw new Error("a signal takes no lock and cannot lose one");
  if (verdict.kind === "refused") return refused(verdict.refusal, EXIT.refused);
  if (verdict.kind === "start-early") {
    const id = rolloutId(verdict.unit, verdict.digest);
    const message = "started; the next run applies it";
    return {
      exitCode: EXIT.ok,
      document: { recorded: true, id, signal: signal.say, message },
      text: () => `${id}: ${message}\n`,
    };
  }

  if (verdict.kind === "needless") {
    const { id, message } = verdict;
    return {
      exitCode: EXIT.ok,
      document: { recorded: false, id, signal: signal.say, message },
      text: () => `${id}: ${message}\n`,
    };
  }

  const before = verdict.rollout;
  const after = readUnitRollouts(record.files, before.unit).find(({ id }) => id === before.id) ?? before;
  const current = isCurrentRollout(after, wanted);
  const isPatch = plans?.some(({ unit }) => unit.id === before.unit && unit.kind === "patch") === true;
  const effect = effectOf(signal, before, current, isPatch);

  return {
    exitCode: EXIT.ok,
    document: {
      recorded: true,
      id: before.id,
      signal: signal.say,
      nodes: signal.nodes,
      reason: signal.reason,
      by: signal.by,
      state_before: before.state,
      state: after.state,
      current,
      message: formatAdvice(effect),
    },
    text: (paint) => renderRecordedSignal({ word: signal, before, after, effect }, paint),
  };
}

/** Describes to the operator what a signal will do, and when. */
function effectOf(
  { say, nodes }: OperatorSignal,
  { failures }: Rollout,
  current: boolean | null,
  isPatch: boolean,
): Hint {
  if (current === false && !HOLDS.has(say) && say !== "rollback")
    return "main has another version: the next run ends this rollout, unless a run is working on it";
  const [failed] = nodes.length > 0 ? nodes : failures.keys();
  if (say !== "retry" || failed === undefined || isPatch) return EFFECTS[say];
  const before = `${EFFECTS.retry}, perhaps with another node first. To retry only ${failed}: `;
  return [{ do: "apply", nodes: [failed], before }];
}

const ON_ITS_WAY = "the next wave or run continues";

const EFFECTS: Readonly<Record<OperatorSignal["say"], string>> = {
  pause: "no further node starts until resume; an active run finishes the nodes in progress",
  cancel: "no further node starts until start; an active run finishes the nodes in progress, and applied changes stay",
  resume: ON_ITS_WAY,
  force: `${ON_ITS_WAY} without verification`,
  skip: `${ON_ITS_WAY} without these nodes`,
  retry: "the next wave or run tries again",
  start: "the next run starts again with all nodes that are due",
  rollback: "the next run rolls it back, and it is held until start",
  "approve-canary": ON_ITS_WAY,
};

function usageOf({ say, nodes, reason, acceptAlreadyTrue, allowIrreversible }: OperatorCommand): Refusal | null {
  if (nodes.length > 0 && say !== "skip" && say !== "retry" && say !== "rollback")
    return {
      code: "usage",
      message: `${say} applies to the whole rollout; only skip and retry take nodes`,
      hint: [{ do: say, unit: "UNIT" }],
    };

  if (reason !== null) return checkReason(reason);
  if (allowIrreversible) return reasonMissing("--allow-irreversible");
  if (say === "start" || say === "promote" || !needsReason({ signal: say, acceptAlreadyTrue })) return null;
  return reasonMissing(acceptAlreadyTrue ? "--accept-already-true" : say);
}

function reasonMissing(what: string): Refusal {
  const hint = 'it bypasses a gate and stays visible; give a reason: --reason "…"';
  return { code: "reason-missing", message: `${what} needs --reason`, hint };
}
