import type { Search } from "./search.ts";
import { fleetOf } from "./world/declared.ts";
import { AGENT, type Kind, VARIABLES } from "./world/kind.ts";

interface NamedSearch extends Search {
  readonly name: string;
  /** The minimum number of states. Reaching fewer means that some operation no longer has an effect. */
  readonly states: number;
}

/**
 * The searches of every test run. They are bounded by depth rather than time, so results are the same on every machine.
 */
export const SEARCHES: readonly NamedSearch[] = [
  search("versions and nodes that are off", "n1 n2 d1 | a", "runs versions power", 4, 300),
  search("a change that cuts machines off", "n1 n2 d1 | a", "runs cuts power words applies", 3, 400),
  search("two canaries at once", "n1 n2 n3 d1 | a | concurrent", "runs cuts power", 4, 200),
  search("services that die, and versions that fail here and there", "m1 n1 d1 | a", "runs services power", 4, 100),
  search("ways back that fail", "n1 n2 | a", "runs services undo", 3, 20),
  search("confirmations that come too late", "n1 n2 | a | guarded", "runs versions undo", 3, 20),
  search("operators' signals", "n1 n2 | a", "runs versions signals", 4, 50),
  search("killed runs", "n1 n2 | a", "runs versions killed", 3, 50),
  search("what leaves and returns", "n1 n2 | a | remove", "runs roles roster addresses hands", 3, 300),
  search("changed variables", "n1 n2 d1 | a", "runs versions power", 3, 50, VARIABLES),
  search("stages", "n1 n2 d1 | a | staged", "runs versions power", 3, 50),
  search("drains and killed runs", "n1 n2 d1 | a | staged drained", "runs versions killed", 3, 50),
  search("secrets", "n1 n2 | a | secret", "runs versions secrets", 4, 100),
  search("claims and declines", "n1 n2 d1 | a", "runs versions words", 3, 200),
];

function search(
  name: string,
  fleet: string,
  kinds: string,
  depth: number,
  states: number,
  unitKind?: Kind,
): NamedSearch {
  return { name, fleet: fleetOf(fleet, unitKind), kinds: kinds.split(" ") as Search["kinds"], depth, states };
}

/** Random sequences that go beyond that depth. Seeds start at 1. */
export const DAYS: readonly Days[] = [
  { fleet: "n1 n2 n3 d1 | a b", length: 14, seeds: 40 },
  { fleet: "n1 n2 d1 | a b | secret remove", length: 12, seeds: 40 },
  { fleet: "n1 n2 n3 d1 | a | concurrent heal", length: 12, seeds: 40 },
  { fleet: "n1 n2 d1 | a b", kind: AGENT, length: 12, seeds: 10 },
];

interface Days {
  readonly fleet: string;
  /** The kind of unit, which defaults to roles. */
  readonly kind?: Kind;
  readonly length: number;
  readonly seeds: number;
}
