import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import type { Marker, Proof } from "../../../model/observed/marker.ts";
import { nodeStatePath } from "../../../model/observed/observed-layout.ts";
import { ownerOf, parseUnit } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { nodeStateText } from "../../../observed/stored-files.ts";
import { haveSameRules } from "../../../plan/waves/role-versions.ts";
import type { ObservedWrites } from "../../../ports/observed-store.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";

interface VerifiedRole {
  readonly node: string;
  readonly unit: string;
  readonly proof: Proof;
}

/**
 * Releases up to 0.3.0 visited no node for a change of `drain` or `max_unavailable` alone, and used it at once. A version
 * that they left as it was at `baseline` gets the rules of that commit. Otherwise an upgrade would bring back a corrected
 * command, and start a rollout.
 */
export async function keepRulesInForce(
  { states }: ObservedState,
  baseline: string,
  commits: EarlierCommits,
): Promise<ObservedWrites> {
  const verified = [...states.values()].flatMap(({ node, markers }) =>
    markers.flatMap(({ unit, proved }) =>
      proved && parseUnit(unit)?.kind === "role" ? { node, unit, proof: proved } : [],
    ),
  );

  const versions = new Set<string>();
  for (const [digest, nodes] of Map.groupBy(verified, ({ proof }) => proof.unit_digest))
    if (await hasOnlyOtherRules(nodes, baseline, commits)) versions.add(digest);

  const isSettled = ({ proved }: Marker): boolean => proved !== null && versions.has(proved.unit_digest);
  const settle = (marker: Marker): Marker =>
    marker.proved && isSettled(marker) ? { ...marker, proved: { ...marker.proved, rules_commit: baseline } } : marker;
  return new Map(
    [...states.values()]
      .filter(({ markers }) => markers.some(isSettled))
      .map((state) => [nodeStatePath(state.node), nodeStateText({ ...state, markers: state.markers.map(settle) })]),
  );
}

/** Returns whether `baseline` follows the version that these nodes have, and declares the same resources with other rules. */
async function hasOnlyOtherRules(
  nodes: readonly VerifiedRole[],
  baseline: string,
  commits: EarlierCommits,
): Promise<boolean> {
  const merged = nodes.find(({ proof }) => proof.commit !== null);
  const commit = merged?.proof.commit ?? baseline;
  if (merged === undefined || commit === baseline) return false;

  const { unit } = merged;
  const own = await commits.rulesOf(commit, ownerOf(unit));
  const later = await commits.rulesOf(baseline, ownerOf(unit));
  if (own === null || later === null || haveSameRules(own, later)) return false;

  const then = (await commits.isAncestor(commit, baseline)) ? await commits.load(baseline, unit) : null;
  return then !== null && nodes.some(({ node, proof }) => assignmentIn(then, unit, node)?.digest === proof.digest);
}
