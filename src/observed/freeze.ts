import { formatTimestamp } from "../kit/format-timestamp.ts";
import { abbreviateList } from "../kit/text.ts";
import type { FreezeCommand } from "../model/next-step.ts";
import { FREEZES_FILE } from "../model/observed/observed-layout.ts";
import { actionRoleOf } from "../model/operator-action.ts";
import { unitId } from "../model/unit.ts";
import type { ObservedState } from "./observed-state.ts";

/** A hold on the whole fleet. */
export interface Freeze {
  readonly by: string;
  readonly at: string;
  readonly reason: string;
  /** The time at which it ends by itself, or null if it lasts until an unfreeze. */
  readonly until: string | null;
  /** The ids of the units that may still change. Test a unit with {@link isExceptedFromFreeze}. */
  readonly except: readonly string[];
}

/** Returns the freeze that is in force at `now`, or null. A last line that cannot be read may be one, so it counts. */
export function activeFreeze(
  { freezes = [], damaged }: Pick<ObservedState, "freezes" | "damaged">,
  now: Date,
): Freeze | null {
  const last = freezes.at(-1);
  if (damaged.some(({ path }) => path === FREEZES_FILE)) {
    const reason = `the last line of ${FREEZES_FILE} cannot be read`;
    return { by: "an unknown user", at: last?.at ?? new Date(0).toISOString(), reason, until: null, except: [] };
  }
  if (last?.event !== "freeze") return null;
  if (last.until !== null && Date.parse(last.until) <= now.getTime()) return null;
  return { by: last.actor, at: last.at, reason: last.reason, until: last.until, except: last.except };
}

/** Returns whether a unit or an operator's action may run during a freeze. Excepting a role also excepts the actions on it. */
export function isExceptedFromFreeze({ except }: Pick<Freeze, "except">, unit: string): boolean {
  const role = actionRoleOf(unit);
  return except.includes(unit) || (role !== null && except.includes(unitId("role", role)));
}

/** Returns the command that lets further units pass. A freeze replaces the last one, so it repeats the end and the exceptions. */
export function exceptionStep(
  { until, except }: Pick<Freeze, "until" | "except">,
  units: readonly string[],
): FreezeCommand {
  return { do: "freeze", until, except: [...new Set([...except, ...units])] };
}

/** Returns a sentence such as `the fleet is frozen by alice until 2027-01-04 08:00 UTC: holidays`. It is not escaped. */
export function describeFreeze(freeze: Freeze): string {
  return `the fleet is frozen by ${freeze.by}${describeFreezeTerms(freeze)}`;
}

/** Returns what follows the word "frozen", such as ` until 2027-01-04 08:00 UTC: holidays`. */
export function describeFreezeTerms({ reason, until, except }: Pick<Freeze, "reason" | "until" | "except">): string {
  const end = until === null ? "" : ` until ${formatTimestamp(until)}`;
  const exceptions = except.length === 0 ? "" : `, except for ${abbreviateList(except, 8)}`;
  return `${end}${exceptions}: ${reason}`;
}
