import { abbreviateList } from "../../kit/text.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { changesOnlyRules, type RollbackPin } from "../../model/observed/rollback-events.ts";
import type { RolloutEventBody } from "../../model/observed/rollout-event.ts";
import { ownerOf } from "../../model/unit.ts";
import { describeRoleRollback, type RoleRollback, roleRollbacks } from "../../plan/rollback/role-rollback.ts";
import { rulesKey } from "../../plan/waves/role-versions.ts";
import type { Unit } from "../../units/contract.ts";
import { hashUncorrected } from "./hash-uncorrected.ts";
import { type ReviewedMoves, reviewMoves } from "./review-moves.ts";
import type { RollbackAsked, RollbackFleet, RollbackRefusal } from "./rollback-request.ts";
import { type SelectedMoves, selectMoves } from "./select-moves.ts";

/** A request that may be recorded, in the log with this digest. */
export interface PreparedRollback {
  readonly unit: string;
  readonly log: string;
  readonly event: Extract<RolloutEventBody, { event: "rollback-requested" }>;
}

export const NOTHING_TO_ROLL_BACK = "nothing-to-roll-back";

/** Decides which node returns to which version. A request during an unfinished or holding rollback continues that one. */
export async function prepareRollback(
  unit: Unit,
  asked: RollbackAsked,
  fleet: RollbackFleet,
): Promise<PreparedRollback | RollbackRefusal> {
  const last = roleRollbacks(fleet.state, fleet.observedState).get(unit.id);
  const kept = await keptPins(last, fleet);
  const active = kept.length === 0 ? undefined : last;
  const returned = new Set(kept.flatMap(({ node, from }) => (from === null ? [] : node)));
  const isRepetition = active !== undefined && asked.stage === null && asked.pullRequest === null;
  const selected = isRepetition ? { moves: [], left: [] } : await selectMoves(asked, returned, fleet);
  if ("code" in selected) return selected;
  const reviewed = await reviewMoves(unit, selected.moves, fleet);
  const pins = [...new Map([...kept, ...reviewed.pins].map((pin) => [pin.node, pin])).values()];
  const log = pins.find(({ from }) => from !== null)?.from?.unit_digest;
  if (log === undefined) return nothingToRollBack(asked, selected);
  const refusal = refuseRolledBackTarget(reviewed, last) ?? refuseUnsafe(asked, reviewed);
  if (refusal !== null) return refusal;
  const withEarlier = (
    key: "changed" | "stays" | "kept" | "irreversible" | "without",
    more: readonly string[],
  ): string[] => [...new Set([...(active?.request[key] ?? []), ...more])];
  const changed = withEarlier("changed", reviewed.changed);
  const moving = new Set(pins.flatMap(({ node, from }) => (from === null ? [] : node)));
  const isContinued = active !== undefined && moving.size === returned.size;
  return {
    unit: unit.id,
    log,
    event: {
      event: "rollback-requested",
      number: (last?.request.number ?? 0) + 1,
      reason: asked.reason,
      comment: asked.comment,
      pull_request: isContinued ? active.request.pull_request : (asked.pullRequest?.number ?? null),
      pins,
      without: withEarlier("without", asked.without),
      changed,
      declared: isContinued ? active.declared : await hashUncorrected(unit.id, pins, changed, fleet),
      stays: withEarlier("stays", [...selected.left, ...reviewed.stays]),
      kept: withEarlier("kept", reviewed.kept),
      irreversible: withEarlier("irreversible", reviewed.irreversible),
    },
  };
}

/** Returns the pins of the last request, unless it is over. They name the latest visits, so that failed nodes are tried again. */
async function keptPins(last: RoleRollback | undefined, fleet: RollbackFleet): Promise<readonly RollbackPin[]> {
  if (last === undefined) return [];
  const kept: RollbackPin[] = [];
  for (const [node, pin] of last.pins) {
    const marker = fleet.observedState.states.get(node)?.markers.find(({ unit }) => unit === last.unit);
    if (!last.isHolding && (await hasMovedOn(marker, pin, fleet))) return [];
    kept.push({ ...pin, node, visit: marker?.run_id ?? pin.visit });
  }
  return kept;
}

/** Returns whether a visit since the request has brought the node other resources or rules than those of its pin. */
async function hasMovedOn(
  marker: Marker | undefined,
  { visit, to }: RollbackPin,
  { commits }: RollbackFleet,
): Promise<boolean> {
  if (marker?.run_id === visit) return false;
  if (marker?.digest !== to.digest) return true;
  if (marker.result !== "converged" || !marker.proved?.commit) return false;
  const rulesAt = (commit: string): Promise<string> => commits.rulesOf(commit, ownerOf(marker.unit)).then(rulesKey);
  return (await rulesAt(marker.proved.commit)) !== (await rulesAt(to.commit));
}

function nothingToRollBack({ unit, stage, pullRequest }: RollbackAsked, { left }: SelectedMoves): RollbackRefusal {
  const place = stage === null ? "" : ` in ${stage}`;
  const release = pullRequest === null ? unit : `${unit} from #${pullRequest.number}`;
  return {
    code: NOTHING_TO_ROLL_BACK,
    message: [`no node${place} runs ${release} with an earlier version to return to`, ...left].join("; "),
    hint: [{ do: "revert-commit" }],
  };
}

function refuseRolledBackTarget({ pins }: ReviewedMoves, last: RoleRollback | undefined): RollbackRefusal | null {
  const targets = new Set(
    pins.flatMap(({ node, from, to }) => (from === null ? [] : [`${node} ${to.commit}`, `${node} ${to.digest}`])),
  );
  const earlier = last?.history.find(({ request }) =>
    request.pins.some(
      (pin) =>
        targets.has(`${pin.node} ${pin.from?.commit}`) ||
        (!changesOnlyRules(pin) && targets.has(`${pin.node} ${pin.from?.digest}`)),
    ),
  );
  if (earlier === undefined || earlier.endedBy === "operator") return null;
  return {
    code: "already-rolled-back",
    message: `the previous version of ${earlier.unit} is none to return to: ${describeRoleRollback(earlier)}`,
    hint: [{ do: "revert-commit" }],
  };
}

function refuseUnsafe(
  { unit, stage, allowsIrreversible }: RollbackAsked,
  reviewed: ReviewedMoves,
): RollbackRefusal | null {
  const { unrestorable, irreversible, restoresAny, stays } = reviewed;
  if (unrestorable.length > 0)
    return {
      code: "not-restorable",
      message: `the earlier ${abbreviateList(unrestorable)} of ${unit} needs a secret that main has replaced, or belongs to another role now`,
      hint: [{ do: "revert-commit" }],
    };
  if (!restoresAny && stays.length > 0)
    return {
      code: NOTHING_TO_ROLL_BACK,
      message: `nothing of ${unit} can go back: ${stays.join("; ")}`,
      hint: [{ do: "revert-commit" }],
    };
  if (irreversible.length === 0 || allowsIrreversible) return null;
  const before = "if the earlier version can work with the result: ";
  return {
    code: "irreversible-release",
    message: `the release of ${unit} has a step without rollback: ${irreversible.join("; ")}`,
    hint: [{ do: "roll-back-role", unit, ...(stage !== null && { stage }), allowsIrreversible: true, before }],
  };
}
