import type { ListenerRecord } from "../../model/node/listeners.ts";
import { describeClosedPorts, planListenerRecord } from "../../resources/closed-ports.ts";
import { affectedRoles } from "./node-work.ts";
import type { ObservedNode } from "./observe-node.ts";

/** Lists the services whose sockets a visit records: those of its own roles, and those that it restarts in others. */
export function planListenerRecords({ work, entries, facts }: ObservedNode): readonly ListenerRecord[] {
  const changed = entries.filter(({ finding }) => finding.verb !== "noop");
  const records = affectedRoles(work).flatMap((role) => {
    const isChanged = (id: string): boolean =>
      changed.some((entry) => entry.role.name === role.name && entry.resource.spec.id === id);
    return role.resources
      .filter(({ spec }) => role.mode === "enforce" && (work.roles.includes(role) || isChanged(spec.id)))
      .flatMap((resource) => planListenerRecord(resource, role.digest, facts) ?? []);
  });
  return [...new Map(records.map((record) => [record.key, record])).values()];
}

/** Names the ports and sockets that those services have lost during the visit. */
export function listClosedPorts({ work, facts }: ObservedNode): readonly string[] {
  const { baseline } = work;
  if (baseline === undefined) return [];

  const resources = affectedRoles(work).flatMap((role) => role.resources);
  return [...new Set(resources.flatMap((resource) => describeClosedPorts(resource, baseline.id, facts)))];
}
