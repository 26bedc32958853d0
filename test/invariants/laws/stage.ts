import type { Search } from "./search.ts";
import { fleetOf } from "./world/declared.ts";
import { AGENT, COMPOSE, type Kind, PORTLESS_COMPOSE, REFERENCED_COMPOSE, VARIABLES } from "./world/kind.ts";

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
  search("stacks that die in killed runs", "n1 n2 | a | healthy drained", "runs services killed", 3, 20, COMPOSE),
  search("stages", "n1 n2 d1 | a | staged", "runs versions power", 3, 50),
  search("drains and killed runs", "n1 n2 d1 | a | staged drained", "runs versions killed", 3, 50),
  search("killed restarts and reboots", "n1 n2 lb | a | served restarted balanced", "restarts killed-restarts", 1, 10),
  after(
    "restart a killed during change 1 of n1",
    search("what follows a killed restart", "n1 n2 | a | served restarted drained", "runs restarts versions", 2, 5),
  ),
  search("restarts between changes", "n1 n2 | a | served restarted drained", "runs restarts versions signals", 3, 20),
  after(
    "edit a, reconcile",
    search("restarts during a wait", "n1 d1 | a | served restarted staged gated heal", "runs restarts hands", 2, 10),
  ),
  search("drains that fail", "n1 n2 n3 lb | a | served restarted balanced", "runs drains restarts", 3, 20),
  search("drains that fail in killed runs", "n1 n2 lb | a | balanced", "runs drains killed", 2, 20),
  after(
    "a night passes, reconcile, promote the round",
    search(
      "drains that wait",
      "n1 n2 d1 | a | recurring staged gated drained",
      "runs drains renames promotions",
      2,
      20,
    ),
  ),
  after(
    "rename a, reconcile",
    search(
      "renamed roles",
      "n1 n2 d1 lb | a | served restarted staged gated balanced",
      "runs restarts promotions",
      2,
      5,
    ),
  ),
  search("freezes", "n1 n2 | a | served restarted heal drained", "runs versions freezes restarts hands", 3, 20),
  after("sick a", search("freezes after killed runs", "n1 n2 | a | healthy drained", "runs killed freezes", 3, 20)),
  search("a balancer that stages share", "n1 d1 lb | a | staged gated balanced", "runs versions promotions", 3, 20),
  search("a stage that is not drained", "n1 d1 lb | a | staged gated balanced only", "runs versions promotions", 3, 20),
  search("an error at a resource's turn", "n1 n2 | a | obstructed", "runs versions signals", 3, 20),
  after("stopping a", search("an error in killed runs", "n1 | a | obstructed", "runs killed", 2, 5)),
  after(
    "rotate the secret",
    search("clients of an env secret", "n1 n2 n3 | a b | secret clients", "runs power signals", 3, 20),
  ),
  after(
    "rotate the secret",
    search("clients of an age secret", "n1 n2 n3 | a b | secret age clients", "runs power signals", 3, 20),
  ),
  search("down marks that lapse", "n1 lb | a | balanced", "runs versions balancers days", 3, 20),
  after(
    "edit a, reconcile",
    search("dry runs during a wait", "n1 n2 d1 | a | staged gated heal drained", "applies hands promotions", 2, 10),
  ),
  search("secrets", "n1 n2 | a | secret", "runs versions secrets", 4, 100),
  search("claims and declines", "n1 n2 d1 | a", "runs versions words", 3, 200),
  search("health checks in interrupted runs", "n1 | a | healthy", "runs health killed lost", 3, 20),
  search("rollbacks that do not restore health", "n1 | a | healthy fragile guarded", "runs health undo lost", 3, 20),
  search("manual edits", "n1 | a | healthy heal remove", "runs versions hands applies roles", 3, 20),
  after("edit a", search("lost load balancers", "n1 lb | a | healthy balanced", "runs lost balancers", 3, 20)),
  search("mistyped env secrets", "n1 | a | healthy secret", "runs secrets hands", 3, 20),
  search("mistyped age secrets", "n1 | a | healthy secret age", "runs secrets health", 3, 20),
  search("file secrets in interrupted runs", "n1 | a | healthy secret file", "runs secrets killed", 3, 20),
  search("two roles that share a secret", "n1 | a b | healthy secret paired", "runs secrets killed", 2, 20),
  search("a service that keeps crashing", "n1 n2 | a | healthy looping", "runs health signals", 3, 10),
  search("failures on new disks", "n1 | a | healthy secret age", "runs health hands", 3, 20),
  search("a role that breaks another", "n1 n2 | a b | crowded", "runs spoilers versions signals", 3, 20),
  after(
    "spoiling a",
    search("a role that breaks another in killed runs", "n1 | a b | crowded", "runs killed signals", 3, 20),
  ),
  after(
    "edit a, reconcile",
    search("going back", "n1 n2 | a | regretted heal", "runs rollbacks versions signals hands power", 3, 20),
  ),
  after(
    "edit a",
    search(
      "going back in killed runs",
      "n1 n2 | a | regretted healthy drained",
      "runs rollbacks killed-rollbacks freezes",
      4,
      10,
    ),
  ),
  after(
    "edit a",
    search("going back after killed runs", "n1 n2 | a | regretted healthy drained", "rollbacks killed", 2, 5),
  ),
  search("a migration", "n1 n2 d1 | a | earlier", "runs versions file-migrations signals", 4, 50),
  after(
    "edit a, reconcile",
    search(
      "going back across a migration",
      "n1 n2 | a | earlier regretted",
      "runs rollbacks file-migrations signals",
      4,
      10,
    ),
  ),
  search("rounds and a moved clock", "n1 n2 | a | recurring", "runs clock rounds", 4, 20),
  after(
    "a night passes, reconcile",
    search("a window in killed runs", "n1 n2 | a | recurring windowed drained", "runs killed clock", 2, 10),
  ),
  after("a night passes", search("rounds in killed runs", "n1 n2 | a | recurring", "runs killed", 3, 10)),
  after(
    "a night passes",
    search("rounds in a changing fleet", "n1 n2 | a | recurring", "runs clock power roster hands", 2, 20),
  ),
  after(
    "edit a",
    search("drift during a wait", "n1 d1 | a | staged gated heal", "runs versions hands promotions", 3, 20),
  ),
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

function after(start: string, rest: NamedSearch): NamedSearch {
  return { ...rest, start: start.split(", ") };
}

/** Random sequences that go beyond that depth. Seeds start at 1. */
export const DAYS: readonly Days[] = [
  { fleet: "n1 n2 n3 d1 | a b", length: 14, seeds: 40 },
  { fleet: "n1 n2 d1 | a b | secret remove", length: 12, seeds: 40 },
  { fleet: "n1 n2 n3 d1 | a | concurrent heal", length: 12, seeds: 40 },
  {
    fleet: "n1 n2 d1 lb | a | served restarted healthy secret staged balanced",
    without: ["roster", "addresses", "unmerged"],
    length: 10,
    seeds: 20,
  },
  { fleet: "n1 n2 d1 | a | remove healthy", kind: COMPOSE, length: 10, seeds: 10 },
  { fleet: "n1 n2 | a b c | healthy", kind: PORTLESS_COMPOSE, length: 10, seeds: 10 },
  { fleet: "n1 n2 d1 | a | healthy remove", kind: REFERENCED_COMPOSE, length: 10, seeds: 10 },
  { fleet: "n1 d1 | a | checked secret remove heal", length: 10, seeds: 8 },
  { fleet: "n1 n2 d1 | a b", kind: AGENT, length: 12, seeds: 10 },
  {
    fleet: "n1 d1 lb | a | healthy secret age staged gated heal balanced",
    without: ["roster", "addresses", "unmerged"],
    length: 10,
    seeds: 20,
  },
  { fleet: "n1 n2 d1 | a | recurring secret", length: 14, seeds: 15 },
  {
    fleet: "n1 d1 | a | recurring staged drained",
    without: ["roster", "roles", "addresses", "words"],
    length: 12,
    seeds: 15,
  },
  {
    fleet: "n1 n2 d1 lb | a | served restarted recurring healthy secret age staged gated heal balanced",
    without: ["roster", "roles", "addresses", "words", "unmerged"],
    length: 14,
    seeds: 20,
  },
  { fleet: "n1 n2 d1 | a b | healthy secret paired", without: ["roles"], length: 10, seeds: 20 },
  { fleet: "n1 n2 | a | healthy looping secret age", length: 10, seeds: 10 },
  {
    fleet: "n1 n2 d1 | a | earlier named secret healthy staged gated",
    without: ["roster", "addresses", "unmerged"],
    length: 14,
    seeds: 20,
  },
];

interface Days {
  readonly fleet: string;
  /** The kind of unit, which defaults to roles. */
  readonly kind?: Kind;
  readonly length: number;
  readonly without?: readonly string[];
  readonly seeds: number;
}
