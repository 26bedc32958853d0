import { plural } from "../../kit/text.ts";
import { wayOn } from "../rollout/fold-rollout-signal.ts";
import type { Rollout } from "../rollout/rollout.ts";
import { auditCommand } from "./authority.ts";
import type { Behind, PendingCause } from "./behind.ts";
import { firstSeen, itemsWords } from "./item-words.ts";

/** What keeps a target behind that nothing else explains: an operator, or that nothing has begun. */
export function rolloutCause(behind: Behind): PendingCause {
  const { unit, target, node, rollout, held, damage } = behind;
  const idle = target.action === "release" ? "leaving" : "due";
  if (!unit.enforced) return { reason: idle, ...onlyObserved(behind) };
  if (damage !== null) return { reason: "paused", since: rollout?.lastAt ?? null, ...damage };
  if (held !== null) {
    const reason = held.hold.signal === "cancel" ? "canceled" : "paused";
    return { reason, since: held.lastAt, detail: stopWords(held), hint: wayOn(held) };
  }
  const begin: PendingCause = { reason: idle, since: null, detail: "", hint: "rollcall reconcile" };
  if (rollout === null) return begin;
  if (rollout.skipped.has(node.name))
    return { ...begin, detail: "skipped by an operator", hint: `rollcall rollout retry ${unit.id} ${node.name}` };
  if (rollout.state !== "failed") return begin;
  return { reason: "paused", since: rollout.lastAt, detail: stopWords(rollout), hint: wayOn(rollout) };
}

/** The same of all its nodes. */
export function stopWords({ state, reason }: Pick<Rollout, "state" | "reason">): string {
  return `the rollout is ${state}${reason === null ? "" : `: ${reason.detail}`}`;
}

/** What is never acted on is told as it was last seen. */
function onlyObserved({ node, compared }: Behind): Omit<PendingCause, "reason"> {
  const hint = `rollcall check ${node.name}`;
  if (compared === null)
    return { since: null, detail: "not observed since the declaration changed", hint: auditCommand(node.name) };
  if (compared.length === 0) return { since: null, detail: "as declared", hint };
  const detail = `${plural(compared.length, "difference")}: ${itemsWords(compared)}`;
  return { since: firstSeen(compared), detail, hint };
}
