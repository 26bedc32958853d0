import type { ListenerRecord } from "../../model/node/listeners.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { describeClosedPorts, describeSilencedParts, planListenerRecord } from "../../resources/closed-ports.ts";
import { declaredService } from "../../resources/declared-services.ts";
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

export interface SilencedService {
  readonly message: string;
  /** The `health_timeout` of its role. */
  readonly timeoutMs: number;
}

/** Lists those services that have stopped listening, unless they already had in the `earlier` facts. */
export function listSilencedServices(
  { work, facts }: ObservedNode,
  earlier: NodeFacts | null,
): readonly SilencedService[] {
  const recorded = new Set(work.baseline?.listeners?.map(({ key }) => key));

  return affectedRoles(work).flatMap(({ resources, healthTimeoutMs = 0 }) =>
    resources
      .filter(({ spec }) => recorded.has(declaredService(spec)?.key ?? ""))
      .flatMap((resource) => {
        const known = earlier && describeSilencedParts(resource, earlier);
        const silenced = [...describeSilencedParts(resource, facts)].filter(([name]) => !known?.has(name));
        return silenced.map(([, message]) => ({ message, timeoutMs: healthTimeoutMs }));
      }),
  );
}
