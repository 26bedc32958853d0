import type { Parcel } from "../../../desired/parcels/parcel.ts";
import { type Advice, withdrawStep } from "../../../model/next-step.ts";
import { parseUnit } from "../../../model/unit.ts";
import { withCurrentNodeNames } from "../../../observed/observed-state.ts";
import type { Refusal } from "../../../output/result.ts";
import { isToRollBack, rollBackStep } from "../../../plan/rollout/rolled-back.ts";
import { reversalOf } from "../../../units/command-parcel.ts";
import type { Reversal, UpgradeUnit } from "../../../units/contract.ts";
import type { RolloutView } from "../status/rollout-view.ts";

interface ParcelRollback {
  readonly unit: string;
  readonly nodes: readonly string[];
  readonly allowIrreversible?: true | undefined;
}

const UNDO_WITH_PARCEL: Advice = [{ do: "create-parcel", before: "create a parcel that undoes the change: " }];

/** Returns why `rollback parcel:ID` is refused, whatever the state of its rollout, or null. */
export function refuseRollback(request: ParcelRollback, view: RolloutView): Refusal | null {
  const { unit } = request;
  const named = parseUnit(unit);
  if (named?.kind !== "parcel" || view.state === null) return null;

  const declared = view.units.get(unit);
  if (declared?.kind === "upgrade") return refuseUpgrade(declared, request);

  const parcel = view.state.parcels.get(named.name);
  const isWithdrawn = view.state.fleet.withdrawn.some((entry) => entry.parcel === named.name);
  const isWithdrawnCommand = isWithdrawn && parcel?.change.kind === "command";
  if (parcel === undefined || (declared === undefined && !isWithdrawnCommand)) return notAsked(unit);

  const why = whyNoRollback(parcel);
  if (why !== null) return { code: "no-rollback", message: `${unit} ${why}`, hint: UNDO_WITH_PARCEL };
  return refuseNodes(request, view);
}

function refuseUpgrade(upgrade: UpgradeUnit, { nodes, allowIrreversible }: ParcelRollback): Refusal | null {
  const { id, isStep, isBreaking, recovery } = upgrade;
  if (isStep)
    return {
      code: "not-asked",
      message: `${id} is not the newest upgrade of its profile, and only that one can be rolled back`,
      hint: [{ ...withdrawStep(id), before: "to keep it from further nodes: " }],
    };

  const hint = [rollBackStep(upgrade)];
  if (nodes.length > 0) return { code: "usage", message: "an upgrade is rolled back on all of its nodes", hint };
  if (!isBreaking || allowIrreversible) return null;
  const message = `the migration of ${id} is breaking, so the old version may not start on the data; ${recovery}`;
  return { code: "irreversible-release", message, hint };
}

function whyNoRollback(parcel: Parcel): string | null {
  const { change } = parcel;
  if (change.kind !== "command") return "installs package updates, which cannot be rolled back";

  const reasons: Readonly<Record<Reversal, string | null>> = {
    runs: null,
    recurring: "recurs, and its rollback only cleans up after a failed round",
    "no-step": "names no rollback",
    "by-hand": `must be rolled back by hand: ${change.rollback?.trim()}`,
  };
  return reasons[reversalOf(parcel, change)];
}

function refuseNodes({ unit, nodes }: ParcelRollback, { state, observedState }: RolloutView): Refusal | null {
  const known = withCurrentNodeNames(observedState, state?.nodes ?? []);
  const wrong = nodes.find((node) => !isToRollBack(node, "command", { unit, rolledBack: null }, known));
  if (wrong === undefined) return null;

  const hint: Advice = [{ do: "list-nodes", unit }];
  if (!state?.nodes.some(({ name }) => name === wrong))
    return { code: "unknown-node", message: `${wrong} is not a node of this fleet`, hint };
  return { code: "wrong-node-state", message: `${unit} has left nothing to roll back on ${wrong}`, hint };
}

function notAsked(unit: string): Refusal {
  return {
    code: "not-asked",
    message: `main no longer declares ${unit}: the parcel was withdrawn or superseded; nodes keep the changes that were already applied`,
    hint: [{ do: "create-parcel", before: "create and register a parcel for the state that you need: " }],
  };
}
