import { parseJson } from "../../../kit/parse-json.ts";
import { plural } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlanDocument, PlannedUnit } from "../../../model/document/plan-document.ts";
import { isAccessChange, type TrustChange } from "../../../model/document/trust-change.ts";
import { removedServices } from "../../../model/node/planned-container.ts";
import { code, joinPhrases, list, type Phrase, phrase, phraseText } from "../../../output/text/phrase.ts";
import { restartKindOf, serviceNameOfItem } from "../../../plan/document/blast-radius.ts";
import { isPurging } from "../../../plan/document/planned-item.ts";
import { resourceType } from "../../../resources/index.ts";
import { isGuardCommand } from "../document/routine-checks.ts";
import type { Causes } from "./causes.ts";
import type { PlannedCommand } from "./commands.ts";
import { isIrreversible } from "./dangers.ts";
import { distinct, type Effect, effectsOf, groupAlike, isNewUnit, nodesOf, unitNames } from "./effects.ts";
import { separateNewNodes, withoutAssumedRemovals } from "./new-nodes.ts";
import { nameRoleChanges } from "./other-changes.ts";
import type { StackLine } from "./stacks.ts";
import { changesImage, stackLines } from "./stacks.ts";

export interface Headline {
  /** What happens, and to how many nodes of all stages. */
  readonly action: Phrase;
  /** The dangers in a few words each. */
  readonly alarms: readonly string[];
  /** The dangers that the plan rules out. */
  readonly assurances: readonly string[];
  /** The changes of stacks that the action does not state, or not in full. */
  readonly otherStacks: readonly StackLine[];
}

export function headlineOf(
  document: PlanDocument,
  units: readonly PlannedUnit[],
  commands: readonly PlannedCommand[],
  causes: Causes,
): Headline {
  const { blocks, trust, schedules = [] } = document;
  const nodes = distinct(units.flatMap(affectedNodes));
  const { added, others } = separateNewNodes(trust);
  const visited = units.filter((unit) => affectedNodes(unit).length > 0);
  const active = visited.map((unit) => withoutAssumedRemovals(unit, added));
  const leaving = leavingClause(document);
  const effects = active.flatMap((unit) => effectsOf(unit));

  const removed = distinct(
    visited
      .flatMap((unit) => effectsOf(unit))
      .flatMap(({ item }) =>
        item.kind === "remove" || isPurging(item) || removedServices(item).length > 0 ? item.resource : [],
      ),
  );

  const areNew = blocks.length === 0 && added.length > 0 && nodes.toSorted().join() === added.toSorted().join();
  const scripts = commands.filter((command) => !isGuardCommand(command) && command.step === "apply");
  const newCommands = commands.filter(({ isRoutine }) => !isRoutine).length;
  const edits = effects.filter(({ unit }) => unit.kind === "parcel" || !isNewUnit(unit));

  const stacks = stackLines(effects);
  const clauses = [
    ...removalClauses(effects),
    ...unitClauses(active),
    ...accessClauses(others, active, document),
    ...imageClauses(stacks),
    ...valueClauses(causes),
    ...upgradeClauses(edits),
    ...serviceClauses(edits.filter(({ item }) => item.kind !== "remove" && !changesImage(item))),
  ];

  const alarms = [
    blocks.length > 0 && removed.length > 0 && `removes ${plural(removed.length, "resource")}`,
    [...active.map(({ blast_radius }) => blast_radius), ...schedules].some(({ reboots }) => reboots) && "may reboot",
    schedules.length > 0 && "recurs without further review",
    active.some(isIrreversible) && "irreversible",
    others.some(isAccessChange) && "changes access",
    others.length > 0 && !others.some(isAccessChange) && plural(others.length, "trust change"),
    added.length > 0 && !areNew && `adds ${plural(added.length, "node")}`,
    scripts.length > 0 && `runs ${plural(scripts.length, "command")}`,
    scripts.length === 0 && newCommands > 0 && `runs ${plural(newCommands, "new check")}`,
    units.some(({ carries }) => carries !== undefined) && "releases an earlier change too",
  ].filter((alarm) => alarm !== false);

  // A plan cannot know what a command, an upgrade or a patch does.
  const isKnown =
    nodes.length > 0 &&
    leaving === null &&
    newCommands === 0 &&
    schedules.length === 0 &&
    active.every(({ kind }) => kind !== "parcel");
  const assurances = isKnown ? assurancesOf(document, effects, removed) : [];
  const flags = { alarms, assurances, otherStacks: stacks };
  if (blocks.length > 0)
    return { ...flags, action: phrase`Blocked by ${plural(blocks.length, "problem")}`, assurances: [] };

  const holds = groupAlike(
    units.flatMap(({ held }) => held ?? []),
    ({ changes }) => changes,
  ).map(([{ changes, reason }]) => phrase`Held by the rollback of ${nameRoleChanges(changes)} (${reason}) · `);

  const restored = groupAlike(
    units.flatMap(({ brings_back }) => brings_back ?? []),
    ({ changes }) => changes,
  ).map(
    ([{ changes, reason }]) => phrase`Brings back ${nameRoleChanges(changes)}, which was rolled back (${reason}) · `,
  );

  const history = [warnOfOlderCode(units), ...restored, ...holds].flat();
  const lead = [...history, ...(leaving === null ? [] : phrase`${leaving} · `)];
  if (areNew) return { ...flags, action: phrase`${lead}${actionOf(clauses, active, nodes.length, "new node")}` };
  if (nodes.length > 0) {
    const { action, otherStacks } = actionWithStacks(stacks, clauses, active, nodes.length);
    return { ...flags, otherStacks, action: phrase`${lead}${action}` };
  }

  if (schedules.length > 0) {
    const names = unitNames(schedules.map(({ unit }) => unit));
    return { ...flags, action: phrase`Schedules ${names} on ${plural(nodesOf(schedules).length, "node")}` };
  }

  const rest = leaving ?? actionWithoutVisits(document, units.length === 0 && trust.length === 0);
  return { ...flags, action: [...history, ...rest] };
}

function assurancesOf(
  { trust }: PlanDocument,
  effects: readonly Effect[],
  removed: readonly string[],
): readonly string[] {
  const removesAccount = effects.some(
    ({ item }) => item.kind === "remove" && resourceType(item.type).provides?.kind === "account",
  );
  return [
    removed.length === 0 && "nothing removed",
    trust.length === 0 && !removesAccount && "no access changed",
  ].filter((assurance) => assurance !== false);
}

function leavingClause({ decisions }: PlanDocument): Phrase | null {
  const leaving = decisions.filter((decision) => decision.code === "node-leaves").map(({ subject }) => code(subject));
  if (leaving.length === 0) return null;
  return phrase`Stops managing ${leaving.length > 2 ? plural(leaving.length, "node") : list(leaving)}`;
}

function actionWithoutVisits({ counts, unseen_secrets: unseen = [] }: PlanDocument, isIdle: boolean): Phrase {
  const secret = unseen.length === 1 ? phrase`the secret ${list(unseen.map(code))}` : "a secret";
  const caveat = unseen.length === 0 ? "" : phrase`, unless ${secret} has a new value`;
  return isIdle ? phrase`Nothing to do on ${plural(counts.of_nodes, "node")}${caveat}` : phrase`Changes no node now`;
}

interface Clause {
  readonly verb: string;
  readonly object: Phrase;
  readonly nodes: readonly string[];
}

const MAX_CLAUSES = 3;

function actionOf(all: readonly Clause[], units: readonly PlannedUnit[], count: number, noun = "node"): Phrase {
  const nodes = plural(count, noun);
  const clauses =
    all.length > 0 ? all.slice(0, MAX_CLAUSES) : resourceClauses(units.flatMap((unit) => effectsOf(unit)));
  const [first, ...rest] = clauses;
  if (first === undefined) return phrase`Rechecks ${unitNames(units.map(({ unit }) => unit))} on ${nodes}`;
  if (all.length > MAX_CLAUSES || clauses.some((clause) => clause.nodes.length !== count)) {
    const parts = clauses.map((clause) => phrase`${clause.verb} ${clause.object} on ${clause.nodes.length}`);
    return phrase`Changes ${nodes}: ${joinPhrases(parts, ", ")}${all.length > MAX_CLAUSES ? ", and more" : ""}`;
  }

  const opening = phrase`${first.verb.charAt(0).toUpperCase()}${first.verb.slice(1)} ${first.object}`;
  const others = rest.map(({ verb, object }) => phrase`${verb} ${object}`);
  const leading = joinPhrases([opening, ...others.slice(0, -1)], ", ");
  return phrase`${joinPhrases([leading, ...others.slice(-1)], " and ")} on ${nodes}`;
}

function removalClauses(effects: readonly Effect[]): readonly Clause[] {
  const those = effects.filter(({ item }) => item.kind === "remove" || isPurging(item));
  const names = groupAlike(those, ({ item }) => item.resource).map(([{ item }]) =>
    isPurging(item) ? phrase`files from ${code(item.resource)}` : code(item.resource),
  );
  const object = names.length === 1 ? list(names) : phrase`${names.length} resources`;
  return those.length === 0 ? [] : [{ verb: "removes", object, nodes: nodesOf(those) }];
}

/** Names what a list with `access: true` gains, such as a port of a firewall. */
function accessClauses(
  changes: readonly TrustChange[],
  units: readonly PlannedUnit[],
  { causes = [] }: PlanDocument,
): readonly Clause[] {
  if (units.some(isNewUnit)) return [];

  const itemsOf = (text: string | null): readonly string[] => {
    const value = parseJson(text ?? "[]");
    return Array.isArray(value) && value.every((item) => typeof item !== "object") ? value.map(String) : [];
  };

  const gains = changes.flatMap(({ code: kind, subject, from, to, nodes }) => {
    const name = subject.replace(/ .*/, "");
    // A list also has no earlier value if its role has only now marked it, as in an update of a shared role.
    const isChanged = from !== null || causes.some((cause) => cause.kind === "variable" && cause.name === name);
    const items = kind === "variable" && isChanged ? itemsOf(to).filter((item) => !itemsOf(from).includes(item)) : [];
    return items.length === 0 ? [] : { name, items, nodes };
  });

  return groupAlike(gains, ({ name }) => name).map((those) => ({
    verb: "adds",
    object: phrase`${list(distinct(those.flatMap(({ items }) => items)).map(code), 3)} to ${code(those[0].name)}`,
    nodes: nodesOf(those),
  }));
}

function valueClauses({ reach }: Causes): readonly Clause[] {
  return groupAlike(reach, ({ cause }) => cause.kind).map((those) => {
    const { kind, name } = those[0].cause;
    const names = distinct(those.map(({ cause }) => cause.name));
    const object = names.length === 1 ? code(name.replace(/^age:/, "")) : phrase`${plural(names.length, kind)}`;
    return { verb: kind === "secret" ? "rotates" : "sets", object, nodes: nodesOf(those) };
  });
}

function unitClauses(units: readonly PlannedUnit[]): readonly Clause[] {
  const named = units.filter((unit) => unitVerb(unit) !== null);
  return groupAlike(named, (unit) => [unitVerb(unit), unit.kind]).map((those) => ({
    verb: unitVerb(those[0]) ?? "",
    object:
      those.length > 2 ? phrase`${plural(those.length, those[0].kind)}` : unitNames(those.map(({ unit }) => unit)),
    nodes: distinct(those.flatMap(affectedNodes)),
  }));
}

/** Returns the verb for a unit that arrives or leaves as a whole, and null for one that changes. */
export function unitVerb(unit: PlannedUnit): string | null {
  const isUpgrade = unit.groups.some(({ items }) => items.some(({ verb }) => verb === "upgrade"));
  if (unit.kind === "parcel" && isUpgrade && isNewUnit(unit)) return null;
  if (unit.kind === "parcel") return isNewUnit(unit) ? "applies" : "rolls back";

  const affected = new Set(affectedNodes(unit));
  const targets = unit.targets.filter(({ node }) => affected.has(node));
  if (targets.length > 0 && targets.every(({ action }) => action === "release")) return "stops managing";

  const isUnchanged = unit.version?.from === unit.version?.to;
  const isArriving =
    unit.groups.length > 0 &&
    unit.groups.every(({ items }) => items.some(({ basis, kind }) => basis === "unknown" && kind === "unknown"));
  return isNewUnit(unit) || unit.next.because === "joined" || (isUnchanged && isArriving) ? "installs" : null;
}

function imageClauses(stacks: readonly StackLine[]): readonly Clause[] {
  return stacks.flatMap(({ hasNewImage, stack, changes, nodes }) =>
    hasNewImage ? { verb: "updates", object: phrase`${stack} (${changes})`, nodes } : [],
  );
}

function actionWithStacks(
  stacks: readonly StackLine[],
  clauses: readonly Clause[],
  units: readonly PlannedUnit[],
  count: number,
): Pick<Headline, "action" | "otherStacks"> {
  const own = actionOfStack(stacks, clauses, count);
  return own === null
    ? { action: actionOf(clauses, units, count), otherStacks: stacks }
    : { action: own, otherStacks: stacks.filter(({ isClosed }) => isClosed) };
}

/** Describes a plan that only updates or restarts one stack, or returns null for any other. */
function actionOfStack([line, ...others]: readonly StackLine[], all: readonly Clause[], count: number): Phrase | null {
  // A new value of a variable is only the cause of the stack's change.
  const [clause, ...more] = all.filter(({ verb }) => verb !== "sets");
  if (line === undefined || clause === undefined || others.length + more.length > 0) return null;
  const { stack, changes, untouched, hasNewImage, nodes } = line;
  const isOwn = hasNewImage
    ? clause.verb === "updates"
    : clause.verb === "restarts" && phraseText(clause.object) === stack;
  return isOwn && nodes.length === count ? phrase`${stack}: ${changes} on ${plural(count, "node")}${untouched}` : null;
}

function upgradeClauses(effects: readonly Effect[]): readonly Clause[] {
  const upgrades = effects.filter(({ unit, item }) => item.verb === "upgrade" && unit.next.because !== "leaving");
  return groupAlike(upgrades, ({ item }) => item.params.downgrade === true).map((those) => {
    const names = distinct(those.map(({ item }) => item.resource.replace(`${item.type}:`, "")));
    return {
      verb: those[0].item.params.downgrade === true ? "downgrades" : "upgrades",
      object: names.length > 2 ? phrase`${names.length} programs` : list(names.map(code)),
      nodes: nodesOf(those),
    };
  });
}

function serviceClauses(effects: readonly Effect[]): readonly Clause[] {
  return ["stop", "restart", "reload"].flatMap((how) => {
    const those = effects.filter(({ item }) => (item.verb === "stop" ? "stop" : restartKindOf(item)) === how);
    const names = distinct(those.map(({ item }) => serviceNameOfItem(item).replace(/\.service$/, "")));
    const object = names.length > 2 ? phrase`${names.length} services` : list(names.map(code));
    return those.length === 0 ? [] : { verb: `${how}s`, object, nodes: nodesOf(those) };
  });
}

function resourceClauses(effects: readonly Effect[]): readonly Clause[] {
  const changing = effects.filter(
    ({ item }) =>
      item.verb !== "noop" && !item.reasons.some((reason) => reason === "drained" || reason === "new-check"),
  );
  const types = distinct(changing.map(({ item }) => item.type));
  const count = distinct(changing.map(({ item }) => item.resource)).length;
  const noun = types.length === 1 && /^(file|package|user|group|link)$/.test(types.join()) ? types.join() : "resource";
  return count === 0 ? [] : [{ verb: "changes", object: phrase`${plural(count, noun)}`, nodes: nodesOf(changing) }];
}

function warnOfOlderCode(units: readonly PlannedUnit[]): Phrase {
  return units.some(({ below_data }) => below_data !== undefined) ? phrase`May start older code on newer data · ` : [];
}
