import { groupBy } from "../../kit/group-by.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import { TEXT_LIMIT, type UnitName, unitKey } from "../../model/node/node-query.ts";
import type { Declared, Trigger } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { Conduct } from "../../units/contract.ts";
import { withDaemonReloads } from "./daemon-reload.ts";
import type { DriftEntry } from "./drift.ts";
import { checksOf, mayLockOut, withConfigLoads } from "./lockout.ts";
import { withPackageTransactions } from "./package-transactions.ts";
import { blockedRoles, impossibleEdits, isGuarding, requirementsOf } from "./requirements.ts";
import { historyOperations } from "./secret-history.ts";

/** Before the name of a role, in steps that let go of what it left. */
export const LEAVING = "released:";

export interface PlannedSteps {
  readonly steps: readonly Step[];
  /** The last step of each entry that is acted on: once it is done, all of them are. */
  readonly lastOf: ReadonlyMap<DriftEntry, number>;
}

/**
 * The steps that make a node as declared, one per action of {@link actedOn}, in order (host-state §4). Before an effect that
 * makes a unit's restart due stands the record of it, so that a run killed in between loses no restart. What is released
 * goes first, since what comes in its place may need its port or its name; when it cannot go, no role has failed.
 */
export function stepsFor(entries: readonly DriftEntry[], roles: readonly Conduct[], facts: NodeFacts): PlannedSteps {
  const pending = new PendingNotes(roles, facts);
  const lastOf = new Map<DriftEntry, number>();
  const steps: Step[] = [];
  let current = facts;
  for (const entry of sideBySide(actedOn(entries, roles))) {
    const notes = pending.before(entry);
    const own = stepsOf(entry, roles, current, notes);
    steps.push(...own);
    current = own.flatMap(({ operations }) => operations).reduce(afterWriting, current);
    lastOf.set(entry, steps.length - 1);
  }
  return { steps: withDaemonReloads(withConfigLoads(withPackageTransactions(steps)), facts), lastOf };
}

/** An edit of a file builds on what earlier steps of the same run have made of it. */
function afterWriting(facts: NodeFacts, operation: NodeOperation): NodeFacts {
  if (operation.do !== "write-file" || !facts.texts.has(operation.path) || operation.content.size > TEXT_LIMIT)
    return facts;
  const { path, content, mode, owner, group } = operation;
  const acl = operation.keepsAcl ? { acl: facts.paths.get(path)?.found?.acl ?? [] } : {};
  const found = {
    type: "file",
    mode,
    owner,
    group,
    size: content.size,
    sha256: content.sha256,
    target: null,
    empty: null,
    ...acl,
  } as const;
  return {
    ...facts,
    texts: new Map(facts.texts).set(path, content.bytes()),
    paths: new Map(facts.paths).set(path, { found }),
  };
}

/** Of neighbours that are independent first what each has first, so that sixty of them cost little more than one: files, then services. */
function sideBySide(entries: readonly DriftEntry[]): readonly DriftEntry[] {
  const isLoose = ({ role, release }: DriftEntry) => role.independent === true && release === undefined;
  const from = entries.findIndex(isLoose);
  if (from === -1) return entries;
  const length = entries.slice(from).findIndex((entry) => !isLoose(entry));
  const to = length === -1 ? entries.length : from + length;
  const loose = groupBy(entries.slice(from, to), turnOf);
  const turns = [...loose.keys()].sort((a, b) => a - b).flatMap((turn) => loose.get(turn) ?? []);
  return [...entries.slice(0, from), ...turns, ...entries.slice(to)];
}

/** How often its role has gone over to something else by then; all that lies at a path is alike. */
function turnOf({ role, resource }: DriftEntry): number {
  const until = role.resources.slice(0, role.resources.indexOf(resource) + 1);
  const kinds = until.map((one) => (declaredPath(one) === null ? one.spec.type : "path"));
  return kinds.filter((kind, index) => index > 0 && kind !== kinds[index - 1]).length;
}

function stepsOf(
  { role, resource, finding, release }: DriftEntry,
  roles: readonly Conduct[],
  facts: NodeFacts,
  before: readonly NodeOperation[],
): readonly Step[] {
  const actions = resourceType(resource.spec.type).actions(resource, finding, facts);
  const leaving = `${LEAVING}${role.name}`;
  const name = release?.isFinal ? leaving : role.name;
  const needs = release?.isFinal ? [leaving] : requirementsOf(role, roles);
  return actions.map((action, index) => ({
    role: name,
    resource: resource.spec.id,
    needs,
    operations: [
      ...(index === 0 ? before : []),
      ...action.operations,
      ...checksOf(action.operations),
      ...(index === actions.length - 1 && action.operations.length > 0
        ? historyOperations(resource, role.resources, facts)
        : []),
    ],
    ...(role.independent === true ? { independent: true } : {}),
    ...(mayLockOut(resource) ? { confirm: true } : {}),
    ...(actions.length === 1 ? {} : { action: action.name }),
    ...(action.phase === undefined ? {} : { phase: action.phase }),
    ...(action.timeoutMs === null ? {} : { timeoutMs: action.timeoutMs }),
    ...(action.undo === null ? {} : { undo: action.undo }),
  }));
}

/** Acted on: what has a verb that does something, in a role that is enforced and not blocked. An error never has one. */
export function actedOn(entries: readonly DriftEntry[], roles: readonly Conduct[]): DriftEntry[] {
  const refused = new Set(impossibleEdits(entries).map(({ role }) => role.name));
  const left = new Set([
    ...blockedRoles(roles, entries).map(({ role }) => role),
    ...entries.filter(isGuarding).map(({ role }) => role.name),
  ]);
  return entries.filter(({ role, finding, release }) => {
    if (finding.verb === "noop" || role.mode !== "enforce" || refused.has(role.name)) return false;
    return release === undefined ? !left.has(role.name) : release.ready;
  });
}

/** Collects, over one run, which resources made which unit's restart due, beginning with what the node remembers. */
class PendingNotes {
  readonly #because = new Map<string, Set<string>>();
  readonly #restart = new Set<string>();
  /** For each resource that others may trigger: whether this one does. */
  readonly #triggers: readonly ((changed: Declared) => Trigger | null)[];

  constructor(roles: readonly Conduct[], facts: NodeFacts) {
    this.#triggers = roles.flatMap(({ mode, resources }) =>
      mode !== "enforce"
        ? []
        : resources.flatMap((dependant) => {
            const { trigger } = resourceType(dependant.spec.type);
            return trigger === undefined ? [] : (changed) => trigger(dependant, changed, facts, resources);
          }),
    );
    for (const [key, record] of facts.pending) {
      this.#because.set(key, new Set(record.because));
      if (record.how === "restart") this.#restart.add(key);
    }
  }

  /** The records to leave before this entry's effects: of every unit, of any role, that it makes due. */
  before(entry: DriftEntry): NodeOperation[] {
    return this.#triggers.flatMap((triggerOf) => {
      const trigger = triggerOf(entry.resource);
      return trigger === null ? [] : [this.#note(trigger.unit, trigger.how, entry.resource.spec.id)];
    });
  }

  #note(unit: UnitName, how: "restart" | "reload", id: string): NodeOperation {
    const key = unitKey(unit);
    const because = this.#because.get(key) ?? new Set();
    this.#because.set(key, because.add(id));
    if (how === "restart") this.#restart.add(key);
    return {
      do: "note-pending",
      unit,
      how: this.#restart.has(key) ? "restart" : "reload",
      because: [...because].sort(),
    };
  }
}
