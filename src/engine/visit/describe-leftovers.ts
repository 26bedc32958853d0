import { abbreviateList } from "../../kit/text.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { ObservedNode } from "../node/observe-node.ts";

/** Names what a visit has left on the node although it is no longer declared. No later check knows of what was kept. */
export function describeLeftovers(before: ObservedNode, after: ObservedNode): string {
  const namesOf = ({ entries }: ObservedNode, fates: readonly string[]): readonly string[] =>
    entries
      .filter(({ release, finding }) => release !== undefined && fates.includes(String(finding.params.on_release)))
      .filter(({ resource }) => !isHealthCheck(resource.spec))
      .map(({ resource }) => resource.spec.id);

  const kept = namesOf(before, ["keep", "held"]);
  const asking = namesOf(after, ["ask"]);
  return [
    ...(kept.length === 0 ? [] : [`no longer declared, and kept: ${abbreviateList(kept)}`]),
    ...(asking.length === 0 ? [] : [`no longer declared, and waiting for an answer: ${abbreviateList(asking)}`]),
  ].join("; ");
}
