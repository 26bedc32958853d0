import type { Fleet, Node } from "../../desired/desired-state.ts";
import type { Advice } from "../../model/next-step.ts";
import type { NodeAuthority } from "../../model/node/node-facts.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";

type Identity = Fleet["identity"];

/**
 * Which fleet manages a node: this one or none yet (`own`), another until the next visit adopts it (`takeover`), or
 * another (`foreign`).
 */
export type AuthorityStatus = "own" | "takeover" | "foreign";

/**
 * Determines which fleet manages a node. An `adopt` entry applies only to the fleet that had the node when it was
 * written, so it has no effect if that fleet later takes the node back.
 */
export function authorityStatus(
  { adopt }: Pick<Node, "adopt">,
  fleet: Identity,
  found: NodeAuthority | null,
): AuthorityStatus {
  if (found === null || found.fleet === fleet?.id) return "own";
  const isMeant = fleet !== null && adopt !== null && Date.parse(found.since) <= Date.parse(adopt.at);
  return isMeant ? "takeover" : "foreign";
}

/** Returns the fleet identity that a visit records on the node, or undefined if this fleet has none. */
export function authorityToRecord(fleet: Identity, found: NodeAuthority | null, now: Date): NodeAuthority | undefined {
  if (fleet === null) return undefined;
  const since = found?.fleet === fleet.id ? found.since : now.toISOString().replace(/\.\d+Z$/, "Z");
  return { fleet: fleet.id, since, home: fleet.home };
}

/** Formats the name of the fleet that manages a node, for messages. */
export function fleetName({ fleet, home }: NodeAuthority): string {
  return home === null ? `fleet ${fleet}` : `fleet ${fleet} (${home})`;
}

/**
 * Returns the command to diagnose an unreachable node. It uses `audit` because, unlike `check`, that records a
 * recovery.
 */
export function auditAdvice(node: string): Advice {
  return [{ do: "audit", nodes: [node] }];
}

/**
 * Returns the next step for an unreachable node. After `staleMs` without an answer, it suggests marking the node as
 * down.
 */
export function unreachableAdvice(
  { name, adopt }: Pick<Node, "name" | "adopt">,
  heartbeat: Heartbeat | undefined,
  { now, staleMs }: { readonly now: Date; readonly staleMs: number },
): Advice {
  const isForeign = heartbeat?.outcome === "foreign-fleet";
  // An `adopt` entry that no run has seen yet is applied by the next run.
  const isAdopted = adopt !== null && Date.parse(adopt.at) > Date.parse(heartbeat?.attempted_at ?? "");
  if (isForeign && !isAdopted) return [{ do: "adopt", node: name }];
  const { failing_since: since = null, observed_at: last = null } = heartbeat ?? {};
  // The node answered its last attempt and has not been contacted since.
  if (since === null && last !== null) return [{ do: "audit" }];
  const isGone = since !== null && last !== null && now.getTime() - Date.parse(last) > staleMs;
  return isGone ? [{ do: "mark-down", node: name }] : auditAdvice(name);
}
