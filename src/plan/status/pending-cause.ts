import { startsWithCommand } from "../../model/combine-advice.ts";
import { type Advice, formatAdvice, formatStep, withdrawStep } from "../../model/next-step.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { describeSecretChange } from "../../observed/recorded-items.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel, isRecurring, roundOf } from "../../units/unit-predicates.ts";
import { hasLostResources } from "../isolation/lost-resources.ts";
import { describeRollback } from "../rollout/fold-rollout.ts";
import { acceptAlreadyTrueStep } from "../rollout/fold-rollout-signal.ts";
import { recoveryAdvice } from "../rollout/rolled-back.ts";
import { auditAdvice, unreachableAdvice } from "./authority.ts";
import type { PendingReason } from "./cell.ts";
import { describeIgnoredResources } from "./ignored-drift.ts";
import { missingSecretsText } from "./missing-secrets.ts";
import { describeOutcome, joinNotes, withNotes } from "./pending-details.ts";
import type { PendingCause, PendingTargetContext } from "./pending-target-context.ts";
import { mayHeal, type UnitDrift } from "./proof-status.ts";
import { unreachabilityOf } from "./reachability.ts";
import { repairStep } from "./repair-step.ts";
import { rolloutCause } from "./rollout-cause.ts";
import { earliestDiscovery, isUnfixableByApply, summarizeDriftItems } from "./summarize-drift-items.ts";

/**
 * Explains why a target is pending, using the first matching reason in `PENDING_REASONS`. Notes about an expired down
 * mark or an unreadable state file are added to any reason.
 */
export function pendingCause(pendingTarget: PendingTargetContext): PendingCause {
  const cause =
    excluded(pendingTarget) ??
    byHand(pendingTarget) ??
    refused(pendingTarget) ??
    unqualified(pendingTarget) ??
    broken(pendingTarget) ??
    rolledBack(pendingTarget) ??
    failed(pendingTarget) ??
    markedDown(pendingTarget) ??
    unreachable(pendingTarget) ??
    secretless(pendingTarget) ??
    unproved(pendingTarget) ??
    rolloutCause(pendingTarget);

  const before = unreadableStateNote(pendingTarget);
  const claim = claimNote(pendingTarget);
  const verdict = downMarkNote(pendingTarget);
  const isAlone = before === "" && claim === "" && verdict === "";
  return isAlone ? cause : { ...cause, ...withNotes(cause, before, joinNotes(claim, verdict)) };
}

function unreadableStateNote({ illegible }: PendingTargetContext): string {
  return illegible ? "its state file is unreadable; it will be verified again" : "";
}

function excluded({ node, unit, generation }: PendingTargetContext): PendingCause | null {
  if (node.inactive !== undefined) {
    const advice: Advice = [{ do: "enable", node: node.name, generation }];
    return { reason: "disabled", since: null, detail: "the roster says enabled: false", advice };
  }
  if (node.os === "linux" || (node.os === "macos" && unit.kind === "command")) return null;

  const advice: Advice = [{ do: "decline", node: node.name, unit: unit.id, generation }];
  return {
    reason: "unsupported-os",
    since: null,
    detail: node.os === "macos" ? "only command parcels run on macos" : `nothing can be done on ${node.os} yet`,
    advice,
  };
}

function refused({ unit }: PendingTargetContext): PendingCause | null {
  return isParcel(unit) && unit.refusal !== null ? { reason: "refused", since: null, ...unit.refusal } : null;
}

/** Explains why a node does not qualify for a unit, according to its last check. Each run reads it again. */
function unqualified({ unit, target, node, compared }: PendingTargetContext): PendingCause | null {
  if (target.blocked !== undefined) return { reason: "not-qualified", since: null, ...target.blocked };
  if (unit.kind !== "upgrade" || target.action === "release" || target.after !== undefined) return null;

  const item = compared?.find(({ action_to_apply: { params } }) => WHY_NOT.has(reasonOf(params)));
  if (item === undefined) return null;

  const { params } = item.action_to_apply;
  const runs = typeof params?.version === "string" ? ` (it runs ${params.version})` : "";
  const detail = `${WHY_NOT.get(reasonOf(params))}${runs}`;
  return {
    reason: "not-qualified",
    since: earliestDiscovery([item]),
    detail,
    advice: [{ do: "show-node", node: node.name }],
  };
}

/**
 * Blocks other upgrades on a node where one failed to roll back, since its state is unknown. The failed upgrade itself
 * may continue there.
 */
function broken({ unit, target, node, brokenBy }: PendingTargetContext): PendingCause | null {
  const other = brokenBy.get(node.name);
  if (unit.kind !== "upgrade" || target.action === "release" || other === undefined || other === unit.id) return null;
  const detail = `${other} failed there and could not be rolled back`;
  return { reason: "not-qualified", since: null, detail, advice: [{ do: "retry", unit: other, nodes: [node.name] }] };
}

function reasonOf(params: Readonly<Record<string, unknown>> | undefined): string {
  return Array.isArray(params?.reasons) ? String(params.reasons[0]) : "";
}

/** Messages for the reasons why the `upgrade` resource type skips a node. */
const WHY_NOT: ReadonlyMap<string, string> = new Map([
  ["no-service", "it does not run the service of the profile"],
  ["no-program", "it does not have the program of the profile"],
  ["other-version", "the upgrade does not start from its version"],
]);

function rolledBack({ unit, target, rollout }: PendingTargetContext): PendingCause | null {
  if (target.action === "release" || rollout === null || rollout.rolledBack === null) return null;
  const advice = recoveryAdvice(unit);
  return { reason: "rolled-back", since: rollout.rolledBack.at, detail: describeRollback(rollout.rolledBack), advice };
}

/** Explains a unit that must be applied manually. */
function byHand({ node, unit, target, generation }: PendingTargetContext): PendingCause | null {
  if (unit.kind !== "command" || unit.byHand === null || target.action === "release") return null;
  const advice: Advice = [{ do: "claim", node: node.name, unit: unit.id, generation }];
  return { reason: "by-hand", since: null, detail: `must be done by hand: ${unit.byHand}`, advice };
}

/** Explains a failed visit that has not been retried. */
function failed({ unit, target, node, rollout, damage, proof }: PendingTargetContext): PendingCause | null {
  const failure = rollout?.failures.get(node.name);
  if (failure === undefined || damage !== null) return null;
  // A service that did not recover is still down when an operator or a group asks for the rollback.
  const isStillBroken = unit.kind === "upgrade" && failure.outcome === "failed-rollback";
  if (failure.digest !== target.digest && !isStillBroken) return null;

  const { outcome, message, at } = failure;
  if (outcome === "inconclusive")
    return { reason: "inconclusive", since: at, detail: message, advice: [acceptAlreadyTrueStep(unit.id)] };
  if (
    outcome === "conflict" ||
    (unit.kind === "patch" && proof.kind === "unfinished" && hasLostResources(proof.marker))
  )
    return {
      reason: "failed",
      since: at,
      ...describeOutcome("failed", outcome, message),
      advice: conflictRemedy(unit, [node.name]),
    };

  const reason = outcome === "health-unknown" ? outcome : "failed";
  return {
    reason,
    since: at,
    ...describeOutcome(reason, outcome, message),
    advice: [{ do: "retry", unit: unit.id, nodes: [failure.node] }],
  };
}

/** Returns the command that helps after a one-time change has undone a resource of another unit on these nodes. */
function conflictRemedy({ id, kind }: Unit, nodes: readonly string[]): Advice {
  return [kind === "patch" ? { do: "apply", nodes } : withdrawStep(id)];
}

function markedDown({ node, down, generation }: PendingTargetContext): PendingCause | null {
  if (down.standing !== "down" || node.down === null) return null;
  const { since, reason, by } = node.down;
  const back = `when it is back: ${formatStep({ do: "mark-up", node: node.name, generation })}`;
  // No command helps yet. A passing recheck or `node up` ends the down status.
  return { reason: "down", since, detail: `${reason} (${by}), until ${day(down.until)}; ${back}`, advice: [] };
}

function unreachable({
  unit,
  node,
  open,
  heartbeat,
  unreachableVia,
  now,
  staleMs,
  proof,
}: PendingTargetContext): PendingCause | null {
  const unreachability = unreachabilityOf(heartbeat, now, staleMs);
  if (unreachability === null) return null;

  const { reason, since, detail, shortDetail } = unreachability;
  const named = open.get(node.name);
  // No run contacts the node before the next round, so it may long be back.
  if (named === undefined && reason === "unreachable" && proof.kind === "missed-round") {
    const apply = `missed the round; once it is back: ${formatAdvice(applyByName(unit, node))}`;
    return { reason, since, ...withNotes(unreachability, "", apply), advice: auditAdvice(unreachableVia) };
  }

  if (named === undefined || reason !== "unreachable") {
    const advice =
      unreachableVia === node.name ? unreachableAdvice(node, heartbeat, { now, staleMs }) : auditAdvice(unreachableVia);
    return { reason, since, detail, shortDetail, advice };
  }

  const advice: Advice = [{ do: "retry", unit: unit.id, nodes: [named] }];
  return { reason: "cut-off", since, detail: `no answer since the change started: ${detail}`, advice };
}

function secretless({ missing }: PendingTargetContext): PendingCause | null {
  if (missing.length === 0) return null;
  const detail = missingSecretsText(missing);
  return { reason: "waits-for-secret", since: null, detail, advice: [] };
}

/** Explains why a previously applied unit is no longer verified, and adds what its rollout will do about that. */
function unproved(pendingTarget: PendingTargetContext): PendingCause | null {
  const { unit, proof, rollout } = pendingTarget;
  if (!unit.enforced || proof.kind === "none") return null;

  const next = rolloutCause(pendingTarget);
  const of = (reason: PendingReason, since: string | null, what: string): PendingCause => ({
    reason,
    since,
    ...withNotes(next, what),
    advice: next.advice,
  });

  switch (proof.kind) {
    case "lost":
      return lost(pendingTarget, proof, next.advice, of);
    case "other-machine":
      return otherMachine(pendingTarget, proof.known, of);
    case "missed-round": {
      const apply = formatAdvice(applyByName(unit, pendingTarget.node));
      const detail = `missed round ${roundOf(unit)?.number}, and waits for the next; to run it now: ${apply}`;
      return { reason: "missed-round", since: rollout?.lastAt ?? null, detail, advice: [] };
    }
    case "elsewhere": {
      if (proof.isUnread) return of("unread", null, `its address changed; ${proof.why}`);
      const detail = `${proof.why}, and is never repeated automatically; apply it by name, or decline it for this node`;
      return {
        reason: "not-repeated",
        since: null,
        detail,
        advice: applyByName(unit, pendingTarget.node),
      };
    }
    case "overtaken": {
      const detail = `${proof.by.unit} was applied there after it`;
      return { reason: "not-qualified", since: proof.by.at, detail, advice: [withdrawStep(unit.id)] };
    }
    case "unfinished":
      return of("unfinished", proof.marker.at, describeUnfinished(unit, proof.marker.result === "begun"));
    case "unread":
      return of("unread", proof.marker.at, proof.why);
    case "secret-changed":
      return of(
        "secret-changed",
        null,
        proof.references.map(describeSecretChange).join(", ") || "a secret was changed",
      );
    case "other-digest": {
      const { version, at } = proof.proof;
      const earlier = isRecurring(unit) ? "round" : "version";
      const what = version === null ? `has an earlier ${earlier}` : `has version ${version}`;
      return of("other-digest", rollout?.createdAt ?? null, `${what}, applied ${day(at)}`);
    }
  }
}

function lost(
  { unit, node, heal, rollout, held, contested }: PendingTargetContext,
  drift: UnitDrift,
  next: Advice,
  of: (reason: PendingReason, since: string | null, what: string) => PendingCause,
): PendingCause {
  const { items, ignored } = drift;
  const since = earliestDiscovery(items);
  const what = summarizeDriftItems(items);
  if (contested && isParcel(unit)) {
    const cause = of("proof-lost", since, joinNotes("a later change undid it", what));
    return { ...cause, advice: [withdrawStep(unit.id)] };
  }

  // A script can fail again for new data, on which nobody has reviewed its fix.
  const isScripted = items.some(({ action_to_apply: { params } }) => params?.verify_exit !== undefined);
  if (unit.kind === "command" && isScripted) {
    const detail =
      "it was applied, and its verify no longer passes; only an apply that names the parcel with --unit repeats it";
    const effect = "if it only had to hold once; what it has done stays";
    return { ...of("proof-lost", since, detail), advice: [{ do: "withdraw", unit: unit.id, effect }] };
  }

  const isSkipped = rollout?.skipped.has(node.name) === true;
  const isFixable = !items.every(isUnfixableByApply);
  const apply: Advice = [
    repairStep({ do: "apply", ...(isParcel(unit) && { unit: unit.id }), nodes: [node.name] }, items),
  ];
  const own: Advice = isFixable ? apply : [{ do: "check", nodes: [node.name] }];

  // Do not suggest an apply while the unit is paused or canceled, because it would do nothing.
  const isHeld = held !== null && isFixable;
  const advice = (heal && !isParcel(unit) && mayHeal(drift)) || isSkipped || isHeld ? next : own;
  // The operator's shell may lack the secrets that scheduled runs have, so name them.
  const isAsked = startsWithCommand(advice, "apply") && unit.secrets.length > 0;
  const needs = isAsked
    ? `whoever repairs it must be able to read the secret ${unit.secrets.map(withoutRevision).join(", ")}`
    : "";
  const alsoResets = isFixable ? describeIgnoredResources(ignored) : "";
  return { ...of("proof-lost", since, joinNotes(what, alsoResets, needs)), advice };
}

function applyByName({ id }: Pick<Unit, "id">, { name }: PendingTargetContext["node"]): Advice {
  return [{ do: "apply", unit: id, nodes: [name] }];
}

function describeUnfinished({ kind }: Unit, isOpen: boolean): string {
  if (!isOpen) return "the last change did not succeed there";
  return `a change started and its result is unknown${kind === "role" ? ", so a service may be down" : ""}`;
}

function otherMachine(
  { node, generation }: PendingTargetContext,
  known: string | null,
  of: (reason: PendingReason, since: null, what: string) => PendingCause,
): PendingCause {
  const isWrong = node.machineId !== null && known !== null && known !== node.machineId;
  if (!isWrong) return of("other-machine", null, "a different machine than the one it was applied on");
  const advice: Advice = [{ do: "set-machine-id", node: node.name, machineId: known, generation }];
  return { ...of("other-machine", null, "its machine_id differs from the roster"), advice };
}

/** Notes a claim for an earlier version. A node that claims the current version is not pending at all. */
function claimNote({ unit, target, node }: PendingTargetContext): string {
  const claim = target.action === "release" ? undefined : node.claims.find((candidate) => candidate.unit === unit.id);
  return claim === undefined ? "" : `claimed for an earlier version (${claim.by}, ${day(claim.at)})`;
}

function downMarkNote({ node, down }: PendingTargetContext): string {
  if (down.standing === "recovered") return `marked down, but its recheck passed on ${day(down.at)}`;
  if (down.standing !== "expired" || node.down === null) return "";
  const { since } = node.down;
  return down.until === null
    ? `marked down with an invalid date, ignored: ${since}`
    : `marked down on ${since}, expired on ${day(down.until)}`;
}

/** Formats a time as its UTC date, such as 2026-11-30. */
function day(moment: string): string {
  return new Date(moment).toISOString().slice(0, 10);
}
