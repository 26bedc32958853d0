import { addToGroup } from "../../kit/add-to-group.ts";
import { sha256Hex } from "../../kit/digest.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit } from "../../units/contract.ts";
import type { NewSecret } from "./new-secrets.ts";

export type Promotion = Extract<RolloutEvent, { event: "promoted" }>;

interface StagedFleet {
  readonly stages: readonly { readonly name: string }[];
  /** The index of each node's stage. */
  readonly stageOf: ReadonlyMap<string, number>;
  readonly observedState: ObservedState;
}

/** Returns the digest of what a unit requires of the nodes of one stage, which a promotion refers to. */
export function stageVersion(unit: Unit, index: number, { stageOf }: Pick<StagedFleet, "stageOf">): string {
  const results = unit.targets.flatMap(({ node, digest }) => (stageOf.get(node) === index ? `${node}=${digest}` : []));
  return sha256Hex(results.sort().join(" "));
}

/**
 * Returns the ids of the commands whose promotions no longer count. Units that were approved together are released
 * together, so the approval of all lapses if one of them changes before any has begun the stage.
 */
export function findLapsedApprovals(units: readonly Unit[], fleet: StagedFleet): ReadonlySet<string> {
  const { stages, stageOf, observedState } = fleet;
  const commands = new Map<string, { id: string; promotion: Promotion; log: readonly RolloutEvent[] }[]>();
  for (const [id, log] of stages.length === 0 ? [] : observedState.rollouts)
    for (const promotion of log)
      if (promotion.event === "promoted") addToGroup(commands, promotion.run_id, { id, promotion, log });

  const byId = new Map(units.map((unit) => [unit.id as string, unit]));
  const indexOf = ({ stage }: Promotion): number => stages.findIndex(({ name }) => name === stage);
  const lapsed = [...commands].filter(([, own]) => {
    if (own.length < 2) return false;

    // A visit that finds nothing to change logs only its success.
    const hasBegun = own.some(({ promotion, log }) => {
      const isVisit = (event: RolloutEvent): boolean =>
        (event.event === "node-started" || event.event === "node-succeeded") &&
        stageOf.get(event.node) === indexOf(promotion);
      const next = log.find((event) => event.seq > promotion.seq && (event.event === "promoted" || isVisit(event)));
      return next !== undefined && isVisit(next);
    });

    const hasChanged = ({ id, promotion }: (typeof own)[number]): boolean => {
      const unit = byId.get(id.slice(0, id.lastIndexOf("@")));
      if (unit === undefined) return false;
      return (
        id !== rolloutId(unit.id, unit.digest) || promotion.version !== stageVersion(unit, indexOf(promotion), fleet)
      );
    };
    return !hasBegun && own.some(hasChanged);
  });
  return new Set(lapsed.map(([command]) => command));
}

interface WaitingStage {
  readonly unit: Unit;
  readonly index: number;
  /** The nodes of the stage that wait for its gate. */
  readonly waiting: readonly string[];
  readonly version: string;
  readonly newSecrets: readonly NewSecret[];
}

/**
 * Returns the promotion that opens a stage, if any. It is valid only for the version that it named, for the values of
 * secrets that were known by then, and not after a waiting node has changed.
 */
export function findPromotion(
  { unit, index, waiting, version, newSecrets }: WaitingStage,
  { stages, observedState, lapsedApprovals }: StagedFleet & { readonly lapsedApprovals: ReadonlySet<string> },
): Promotion | undefined {
  const events = observedState.rollouts.get(rolloutId(unit.id, unit.digest)) ?? [];
  const last = events.findLast(
    (event): event is Promotion => event.event === "promoted" && event.stage === stages[index]?.name,
  );
  if (last === undefined || lapsedApprovals.has(last.run_id)) return undefined;

  // An early promotion is meant to come before the earlier stages get the value.
  const knownSince = newSecrets.map(({ at, seenAt = at }) => (last.overrides ? seenAt : at));
  if (knownSince.some((at) => Date.parse(at) > Date.parse(last.at))) return undefined;

  // The log shows which nodes have used the promotion, even if its clock was ahead of theirs.
  const used = new Set(
    events.flatMap((event) => (event.event === "node-succeeded" && event.seq > last.seq ? event.node : [])),
  );

  const isAfter = (at = ""): boolean => Date.parse(at) > Date.parse(last.at);
  const hasChanged = (node: string): boolean => {
    const marker = observedState.states.get(node)?.markers.find((candidate) => candidate.unit === unit.id);
    if (marker?.result !== "converged") return false;
    // A repair of an earlier version leaves the approved change as it was.
    const isChange = marker.proved?.unit_digest === unit.digest || isAfter(marker.proved?.at);
    return used.has(node) || (isAfter(marker.at) && isChange);
  };
  if (waiting.some(hasChanged)) return undefined;
  if (last.version === version) return last;

  // A node that has released the unit is no target any more, which must not void the promotion of the others.
  return waiting.every(
    (node) =>
      last.leaving.includes(node) && unit.targets.some((target) => target.node === node && target.action === "release"),
  )
    ? last
    : undefined;
}
