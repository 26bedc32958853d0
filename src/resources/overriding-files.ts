import type { UnitFact } from "../model/node/node-facts.ts";
import type { CompareContext } from "./contract.ts";

/** Matches drop-ins that are part of the system: those from packages, and those that apply to all units of a type. */
const SYSTEMS_OWN = /^(\/usr)?\/lib\/|\/(service|socket|timer|path|target|mount|automount|swap|slice)\.d\/[^/]*$/;

/**
 * Returns the undeclared drop-ins that override a declared unit file. They may be needed, so they are reported but not
 * removed.
 */
export function findUndeclaredDropIns(
  fact: UnitFact,
  { isDeclared }: Pick<CompareContext, "isDeclared">,
): readonly string[] {
  const { dropIns = [], fragmentPath } = fact;
  if (dropIns.length === 0 || !isDeclared(fragmentPath)) return [];
  return dropIns.filter((path) => !SYSTEMS_OWN.test(path) && !isDeclared(path));
}
