import type { Fleet, Node } from "../../desired/desired-state.ts";
import type { NodeAuthority } from "../../model/node/node-facts.ts";
import type { Heartbeat } from "../../model/observed/node-record.ts";

type Identity = Fleet["identity"];

/**
 * A node obeys one fleet (DESIGN §3.7). `own`: this one, or none yet · `takeover`: another one, until the next visit, as its
 * `adopt` line says · `foreign`: another one.
 */
export type AuthorityStatus = "own" | "takeover" | "foreign";

/**
 * An `adopt` line takes the node from the fleet that had it when the line was written, and from none that came later: so it has no
 * effect any more once it was carried out, also where the other fleet takes the node back.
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

/** What a visit leaves on the node; undefined: this fleet has no identity to leave. */
export function authorityToLeave(fleet: Identity, found: NodeAuthority | null, now: Date): NodeAuthority | undefined {
  if (fleet === null) return undefined;
  const since = found?.fleet === fleet.id ? found.since : now.toISOString().replace(/\.\d+Z$/, "Z");
  return { fleet: fleet.id, since, home: fleet.home };
}

/** The other fleet as people know it. */
export function fleetName({ fleet, home }: NodeAuthority): string {
  return home === null ? `fleet ${fleet}` : `fleet ${fleet} (${home})`;
}

export function adoptCommand(node: string): string {
  return `rollcall node adopt ${node} --reason "…"`;
}

/** Says why it is silent, and keeps it where it answers again: a check would keep nothing. */
export function auditCommand(node: string): string {
  return `rollcall audit ${node}`;
}

/** What to do about a node of which nothing is known as it is now. `staleMs`: for so long runs wait for it, then somebody says that it is down. */
export function unreachableHint(
  { name, adopt }: Pick<Node, "name" | "adopt">,
  heartbeat: Heartbeat | undefined,
  { now, staleMs }: { readonly now: Date; readonly staleMs: number },
): string {
  const isForeign = heartbeat?.outcome === "foreign-fleet";
  // An `adopt` line that no run has seen yet is carried out by the next one.
  const isAdopted = adopt !== null && Date.parse(adopt.at) > Date.parse(heartbeat?.attempted_at ?? "");
  if (isForeign && !isAdopted) return adoptCommand(name);
  const { failing_since: since = null, observed_at: last = null } = heartbeat ?? {};
  // It answered the last time, and nobody has asked it since.
  if (since === null && last !== null) return "rollcall audit";
  const isGone = since !== null && last !== null && now.getTime() - Date.parse(last) > staleMs;
  return isGone ? `rollcall node down ${name} --reason "…"` : auditCommand(name);
}
