import { addToGroup } from "../../kit/add-to-group.ts";
import type { TrustChange } from "../../model/document/trust-change.ts";

type Version = NonNullable<TrustChange["versions"]>[number];

/** Returns the changes in `fresh` that no reviewed plan showed, each with the nodes for which that is so. */
export function findUnreviewedTrust(reviewed: readonly TrustChange[], fresh: readonly TrustChange[]): TrustChange[] {
  // Only new values are compared, because concurrent merges may have been reviewed against different bases.
  const keyOf = ({ code, subject, to }: TrustChange, node: string): string => JSON.stringify([code, subject, to, node]);
  const placesOf = ({ nodes }: TrustChange): readonly string[] => (nodes.length === 0 ? [""] : nodes);
  const seen = new Set(reviewed.flatMap((change) => placesOf(change).map((node) => keyOf(change, node))));
  const steps = new Map<string, Version[]>();
  for (const { subject, versions = [] } of reviewed)
    for (const version of versions) for (const node of version.nodes) addToGroup(steps, `${node} ${subject}`, version);

  return fresh.flatMap((change) => {
    const unseen =
      change.versions?.flatMap((version) =>
        version.nodes.filter((node) => !isReachable(version, steps.get(`${node} ${change.subject}`) ?? [])),
      ) ?? placesOf(change).filter((node) => !seen.has(keyOf(change, node)));
    return unseen.length === 0 ? [] : [{ ...change, nodes: unseen.filter((node) => node !== "").sort() }];
  });
}

/**
 * A plan shows only the lines of a file that change, so the reviewed steps must lead all the way from the old version to
 * the new one. Otherwise a reviewed change would carry an unreviewed line of the same file with it.
 */
function isReachable({ from, to }: Version, steps: readonly Version[]): boolean {
  const reached = new Set([from]);
  for (const version of reached) for (const step of steps) if (step.from === version) reached.add(step.to);
  return reached.has(to);
}
