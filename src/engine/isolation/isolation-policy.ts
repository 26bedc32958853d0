import { baselineName } from "../../plan/isolation/baseline-notes.ts";
import { faultsAfterParcel, faultsOf } from "../../plan/isolation/faults.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel, isReboot } from "../../units/unit-predicates.ts";

/** How the kind of a visit changes what it answers for. */
export interface IsolationPolicy {
  readonly baselineName: string;
  /** Whether the visit changes declarations. A restart does not, so it also answers for its own role. */
  readonly changesUnit: boolean;
  /**
   * Whether it applies a role or an agent. Then a resource may move to it, a due role may follow it, and the slow checks of
   * other roles wait until it is confirmed.
   */
  readonly appliesRole: boolean;
  /** A role may replace what a parcel did, but a parcel must not break an agent or an upgraded service. */
  readonly guardsParcels: boolean;
  /** Whether it answers for listening addresses, and for what a boot loses. */
  readonly answersForBoot: boolean;
  /** Whether it may restart the services of its own roles, whose ports it then compares. */
  readonly restartsServices: boolean;
  /** A patch and a reboot have stricter rules of their own for undeclared services and containers. */
  readonly hasOwnRules: boolean;
  readonly faultsOf: typeof faultsOf;
}

export function isolationPolicyOf(unit: Unit): IsolationPolicy {
  const { kind, reboot } = unit;
  return {
    baselineName: baselineName(unit),
    changesUnit: kind !== "action",
    appliesRole: kind === "role" || kind === "agent",
    guardsParcels: isParcel(unit),
    answersForBoot: kind === "action" || kind === "patch" || reboot !== "never",
    restartsServices: kind === "role" || (kind === "action" && unit.action === "restart"),
    hasOwnRules: kind === "patch" || isReboot(unit),
    faultsOf: isParcel(unit) ? faultsAfterParcel : faultsOf,
  };
}
