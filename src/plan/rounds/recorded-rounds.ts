import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { currentNamesByAlias } from "../../desired/former-names.ts";
import { addressOf } from "../../desired/node-address.ts";
import type { Parcel, Recurrence, Round } from "../../desired/parcels/parcel.ts";
import { cached } from "../../kit/cached.ts";
import { sha256Hex } from "../../kit/digest.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { rolloutId, unitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { parcelProofStatus } from "../status/proof-status.ts";

type Logs = ObservedState["rollouts"];

/** Returns the digest that identifies a round's rollout. Round 0 has the digest of the parcel itself. */
export function roundDigest({ digest }: Pick<Parcel, "digest">, number: number, dueAt: string): string {
  return number === 0 ? digest : sha256Hex(`${digest} round ${number} ${dueAt}`);
}

/** Returns the rounds of a parcel whose logs are still kept, oldest first. */
export function recordedRounds(parcel: Pick<Parcel, "id" | "digest">, logs: Logs): readonly Round[] {
  const unit = unitId("parcel", parcel.id);
  const rounds = [...logs].flatMap(([id, events]): Round[] => {
    const start = id.startsWith(`${unit}@`) ? events.find(isRoundStart) : undefined;
    if (start === undefined) return [];
    const digest = roundDigest(parcel, start.number, start.due_at);
    // A log with another digest belongs to an unmerged variant of the parcel.
    if (id !== rolloutId(unit, digest)) return [];
    return [{ number: start.number, digest, startedAt: start.at, nodes: start.nodes }];
  });
  return rounds.sort((a, b) => a.number - b.number);
}

function isRoundStart(event: RolloutEvent): event is Extract<RolloutEvent, { event: "round-started" }> {
  return event.event === "round-started";
}

/** Later layers cache by the identity of a desired state, so equal rounds must give the same object. */
const statesWithRounds = new WeakMap<DesiredState, Map<string, DesiredState>>();

/** Returns the desired state in which each recurring parcel stands for its newest recorded round. */
export function withRecordedRounds(state: DesiredState, observedState: ObservedState): DesiredState {
  const recurring = [...state.parcels.values()].filter(({ recurrence }) => recurrence !== undefined);
  const rounds = new Map(recurring.map((parcel) => [parcel.id, currentRound(parcel, state, observedState)]));
  const key = JSON.stringify([...rounds.values()]);
  if (key === JSON.stringify(recurring.map(({ recurrence }) => recurrence?.round))) return state;

  const withRound = (parcel: Parcel, recurrence: Recurrence | undefined): Parcel =>
    recurrence === undefined
      ? parcel
      : { ...parcel, recurrence: { ...recurrence, round: rounds.get(parcel.id) ?? null } };

  const known = cached(statesWithRounds, state, () => new Map<string, DesiredState>());
  return cached(known, key, () => ({
    ...state,
    parcels: new Map([...state.parcels].map(([id, parcel]) => [id, withRound(parcel, parcel.recurrence)])),
  }));
}

/**
 * Observed state can only narrow the targets, which come from the signed selectors. A machine that replaced one on which
 * the round has run is left out, like any other new node.
 */
function currentRound(parcel: Parcel, state: DesiredState, observedState: ObservedState): Round | null {
  const round = recordedRounds(parcel, observedState.rollouts).at(-1);
  if (round === undefined) return null;

  const currentNames = currentNamesByAlias(state.nodes);
  const started = new Set(round.nodes.map((name) => currentNames.get(name) ?? name));
  const selected = new Set(parcel.recurrence?.targets);

  const unit = unitId("parcel", parcel.id);
  const mayBeReplaced = (node: Node): boolean => {
    const proof = parcelProofStatus(unit, round.digest, node, { observedState, ignores: () => undefined });
    return proof.kind === "other-machine" || (proof.kind === "unread" && proof.marker.address !== addressOf(node));
  };
  const nodes = state.nodes.filter((node) => started.has(node.name) && selected.has(node.name) && !mayBeReplaced(node));
  return { ...round, nodes: nodes.map(({ name }) => name) };
}
