import { plural } from "../../../kit/text.ts";
import type { PlanDocument, PlannedUnit } from "../../../model/document/plan-document.ts";
import type { StatementKind } from "../../../model/document/plan-statement.ts";
import { isAccessChange } from "../../../model/document/trust-change.ts";
import { code, joinPhrases, list, type Phrase, phrase, phraseText } from "../../../output/text/phrase.ts";
import { dropsApproval } from "../../../plan/trust/trust-facts.ts";
import { resourceType } from "../../../resources/index.ts";
import { isWithdrawal } from "../../../resources/user/withdrawal.ts";
import { NODE_NAME } from "../document/plan-causes.ts";
import { GAP_CODES } from "../document/service-gaps.ts";
import { changesNode, isUnderway } from "../parts/performed-work.ts";
import type { Causes } from "./causes.ts";
import { type ChangedValues, type Clause, changedNodes, clausesOf } from "./clauses.ts";
import type { PlannedCommand } from "./commands.ts";
import { isIrreversible } from "./dangers.ts";
import { distinct, effectsOf, groupAlike, nodesOf, unitNames } from "./effects.ts";
import { separateNewNodes, withoutAssumedRemovals } from "./new-nodes.ts";
import { changesOf, type EarlierChanges, isRevert, nameOrigins, nameRoleChanges } from "./other-changes.ts";
import { narrowUnits, type ShownUnit } from "./shown-units.ts";
import { type StackLine, stackLines } from "./stacks.ts";

export interface Headline {
  /** What happens, and to how many nodes of all stages. */
  readonly action: Phrase;
  /** The dangers in a few words each. */
  readonly alarms: readonly Phrase[];
  /** The dangers that the plan rules out. */
  readonly assurances: readonly string[];
  /** The changes of stacks that the action does not state, or not in full. */
  readonly otherStacks: readonly StackLine[];
}

interface HeadlineSource {
  readonly document: PlanDocument;
  readonly units: readonly ShownUnit[];
  readonly commands: readonly PlannedCommand[];
  readonly causes: Causes;
  readonly earlier: EarlierChanges;
}

/** Summarizes the whole plan, apart from the older backlog of nodes that wait. */
export function headlineOf(source: HeadlineSource): Headline {
  const { document, causes } = source;
  const { added, others } = separateNewNodes(document.trust);
  const units = source.units.map((unit) => withoutAssumedRemovals(unit, added));
  const caused = narrowUnits(units, (work) => work.part !== "due-anyway" && isUnderway(work));
  const areNew = added.length > 0 && changedNodes(caused).toSorted().join() === added.toSorted().join();

  const isBlocked = document.blocks.length > 0;
  const alarms = alarmsOf({ ...source, units }, isBlocked || !areNew ? added.length : 0);
  const stacks = stackLines(units);
  if (isBlocked) {
    const action = phrase`Blocked by ${plural(document.blocks.length, "problem")}`;
    return { action, alarms, assurances: [], otherStacks: stacks };
  }

  const values = { trust: others, causes: document.causes ?? [], reach: causes.reach };
  const clauses = clausesOf(caused, values);
  const count = changedNodes(caused).length;
  const ofStack = areNew ? null : actionOfStack(stacks, clauses, count);
  const leads = [...historyOf(units), ...rosterChanges(document)];
  const due = describeDue(units, source.earlier);

  const isOnlyReleasing = changedNodes(narrowUnits(caused, ({ part }) => part === "this-change")).length === 0;
  const action = isOnlyReleasing
    ? phrase`Changes no node itself, but releases earlier work: ${listClauses(clauses)}`
    : (ofStack ?? actionOf(clauses, count, areNew ? "new node" : "node"));
  const actions =
    clauses.length > 0
      ? [action, ...describeWaiting(units, caused), ...describeReturning(units)]
      : actionWithoutChanges({ ...source, units }, values, due.length > 0);
  return {
    action: joinPhrases([...leads, ...actions, ...due], " · "),
    alarms,
    assurances: assurancesOf(source),
    otherStacks: ofStack === null || isOnlyReleasing ? stacks : stacks.filter(({ isClosed }) => isClosed),
  };
}

const REMOVALS: readonly StatementKind[] = ["removes", "removes-service", "purges"];

function removedSubjects(units: readonly ShownUnit[]): readonly string[] {
  const removals = units.flatMap(({ statements }) => statements).filter(({ kind }) => REMOVALS.includes(kind));
  return distinct(removals.map(({ subject }) => subject));
}

function possibleCommands(units: readonly ShownUnit[]): readonly string[] {
  const effects = units.flatMap((unit) => effectsOf(unit));
  return distinct(
    effects.flatMap(({ unit, item }) => item.may_run?.map(({ command }) => `${unit.unit} ${command}`) ?? []),
  );
}

function alarmsOf({ document, units, commands, earlier }: HeadlineSource, newNodes: number): readonly Phrase[] {
  const { blocks, decisions, warnings, schedules = [] } = document;
  const { others } = separateNewNodes(document.trust);
  const removed = removedSubjects(units);
  const reboots = units.some(({ statements }) => statements.some(({ kind }) => kind === "reboots"));

  // A drain runs as root like any other command, whereas a check only reads.
  const fresh = commands.filter(({ isRoutine }) => !isRoutine);
  const certain = fresh.filter(({ isConditional }) => !isConditional);
  const scripts = certain.filter(({ step }) => step === "apply" || step.startsWith("drain"));
  const possible = [...possibleCommands(units), ...fresh.filter(({ isConditional }) => isConditional)];

  // A revert is meant to release what remains, so that is no danger.
  const released = units
    .filter(({ carries, groups }) => carries !== undefined || groups.some(({ part }) => part === "released"))
    .map(({ unit }) => ({ unit, part: "released" as const }))
    .filter((work) => !isRevert([{ changes: changesOf([work], earlier) }]));

  const alarms = [
    blocks.length > 0 && removed.length > 0 && `removes ${plural(removed.length, "resource")}`,
    decisions.some(({ code, unit }) => code === "breaking" && units.some((shown) => shown.unit === unit)) &&
      "breaking migration",
    (reboots || schedules.some((schedule) => schedule.reboots)) && "may reboot",
    schedules.length > 0 && "recurs without further review",
    units.some((unit) => unit.groups.length > 0 && isIrreversible(unit)) && "irreversible",
    decisions.some((decision) => decision.code === "overwrites") && "overwrites manual changes",
    warnings.some(({ code }) => GAP_CODES.includes(code)) && "may interrupt requests",
    others.some(dropsApproval) && "drops an approval",
    others.some((change) => change.code === "signatures" && change.to === "off") && "turns signatures off",
    others.some(isAccessChange) && "changes access",
    others.length > 0 && !others.some(isAccessChange) && plural(others.length, "trust change"),
    newNodes > 0 && `adds ${plural(newNodes, "node")}`,
    scripts.length > 0 && `runs ${plural(scripts.length, "command")}`,
    scripts.length === 0 && possible.length > 0 && `may run ${plural(possible.length, "command")}`,
    scripts.length === 0 && fresh.length > 0 && `runs ${plural(fresh.length, "new check")}`,
    units.some(({ by_hand }) => by_hand !== undefined) && "needs a person",
  ];
  return [
    ...alarms.flatMap((alarm) => (alarm === false ? [] : [phrase`${alarm}`])),
    ...(released.length === 0 ? [] : [phrase`releases ${nameOrigins(released, earlier) ?? "an earlier change"} too`]),
  ];
}

/** A plan cannot know what a command, an upgrade or a patch does. */
function assurancesOf({ document, units, commands }: HeadlineSource): readonly string[] {
  const isKnown =
    changedNodes(narrowUnits(units, isUnderway)).length > 0 &&
    document.schedules === undefined &&
    document.decisions.every((decision) => decision.code !== "node-leaves") &&
    commands.every(({ isRoutine }) => isRoutine) &&
    possibleCommands(units).length === 0 &&
    units.every(({ kind, works }) => kind !== "parcel" || works.length === 0);
  if (!isKnown) return [];

  const removesAccount = units
    .flatMap((unit) => effectsOf(unit))
    .some(
      ({ item }) =>
        (item.kind === "remove" || isWithdrawal(item)) && resourceType(item.type).provides?.kind === "account",
    );
  const removesService = units.flatMap((unit) => effectsOf(unit)).some(({ item }) => item.kind === "remove");
  return [
    removedSubjects(units).length === 0 && !removesService && "nothing removed",
    document.trust.length === 0 && !removesAccount && "no logins changed",
  ].filter((assurance) => assurance !== false);
}

/** Says what the change has to do with earlier rollbacks. */
function historyOf(units: readonly PlannedUnit[]): readonly Phrase[] {
  const restored = units.flatMap(({ brings_back }) => brings_back ?? []);
  const holds = units.flatMap(({ held }) => held ?? []);
  return [
    ...(units.some(({ below_data }) => below_data !== undefined) ? [phrase`May start older code on newer data`] : []),
    ...groupAlike(restored, ({ changes }) => changes).map(
      ([{ changes, reason }]) => phrase`Brings back ${nameRoleChanges(changes)}, which was rolled back (${reason})`,
    ),
    ...groupAlike(holds, ({ changes }) => changes).map(
      ([{ changes, reason }]) => phrase`Held by the rollback of ${nameRoleChanges(changes)} (${reason})`,
    ),
  ];
}

function rosterChanges({ decisions, causes = [], trust }: PlanDocument): readonly Phrase[] {
  const leaving = decisions.filter((decision) => decision.code === "node-leaves").map(({ subject }) => code(subject));
  const renamed = causes
    .filter(({ kind, name }) => kind === "setting" && name === NODE_NAME)
    .map(({ from, to }) => phrase`${code(from ?? "")} to ${code(to ?? "")}`);

  const marks = trust.filter((change) => change.code === "down");
  const down = nodesOf(marks.filter(({ from }) => from === null)).map(code);
  const up = nodesOf(marks.filter(({ to }) => to === null)).map(code);

  const few = (names: readonly Phrase[]): Phrase => (names.length > 2 ? phrase`${names.length} nodes` : list(names));
  return [
    ...(leaving.length === 0 ? [] : [phrase`Stops managing ${few(leaving)}`]),
    ...(renamed.length === 0 ? [] : [phrase`Renames ${few(renamed)}`]),
    ...(down.length === 0 ? [] : [phrase`Marks ${few(down)} down`]),
    ...(up.length === 0 ? [] : [phrase`Marks ${few(up)} up`]),
  ];
}

/** Describes a merge that changes no node by itself, or not yet. */
function actionWithoutChanges(
  { document, units }: HeadlineSource,
  values: ChangedValues,
  hasDueWork: boolean,
): readonly Phrase[] {
  const { schedules = [], parts = [], counts, unseen_secrets: unseen = [] } = document;
  if (schedules.length > 0)
    return [
      phrase`Schedules ${unitNames(schedules.map(({ unit }) => unit))} on ${plural(nodesOf(schedules).length, "node")}`,
    ];

  const waiting = narrowUnits(units, (work) => !isUnderway(work));
  const later = clausesOf(waiting, values);
  if (later.length > 0) return [phrase`Changes no node now`, phrase`later ${listClauses(later)}`];

  const rechecked = narrowUnits(units, ({ part }) => part !== "due-anyway").filter(({ statements }) =>
    statements.some(({ kind, certainty }) => kind === "untouched" && certainty === "possible"),
  );
  if (rechecked.length > 0) {
    const nodes = nodesOf(rechecked.flatMap(({ works }) => works));
    return [phrase`Rechecks ${unitNames(rechecked.map(({ unit }) => unit))} on ${plural(nodes.length, "node")}`];
  }

  const isPostponed = units.some(({ works }) => works.length === 0 || works.some(({ when }) => when === "held"));
  if (isPostponed) return [phrase`Changes no node now`];
  if (hasDueWork) return [phrase`No node changes through this merge`];
  if (parts.some(({ when, items }) => when === "in-place" && items.some(changesNode)))
    return [phrase`No node changes`, phrase`nodes already have this`];
  if (document.decisions.some((decision) => decision.code === "node-leaves") && units.length === 0) return [];
  if (units.length + parts.length + document.trust.length + values.causes.length > 0) return [phrase`No node changes`];

  const secret = unseen.length === 1 ? phrase`the secret ${list(unseen.map(code))}` : "a secret";
  const caveat = unseen.length === 0 ? "" : phrase`, unless ${secret} has a new value`;
  return [phrase`Nothing to do on ${plural(counts.of_nodes, "node")}${caveat}`];
}

/** The count of the headline leaves out the nodes that wait for something else than their stage. */
function describeWaiting(units: readonly ShownUnit[], caused: readonly ShownUnit[]): readonly Phrase[] {
  const held = changedNodes(narrowUnits(units, ({ part, when }) => part === "this-change" && when === "held"));
  const { size } = new Set(held).difference(new Set(changedNodes(caused)));
  return size === 0 ? [] : [phrase`${size} more ${size === 1 ? "waits" : "wait"}`];
}

/** The count of the headline leaves out the nodes that are marked down. */
function describeReturning(units: readonly ShownUnit[]): readonly Phrase[] {
  const { length } = changedNodes(narrowUnits(units, ({ when }) => when === "down"));
  return length === 0 ? [] : [phrase`${length} more when ${length === 1 ? "it returns" : "they return"}`];
}

function describeDue(units: readonly ShownUnit[], earlier: EarlierChanges): readonly Phrase[] {
  const due = narrowUnits(units, ({ part }) => part === "due-anyway");
  const clauses = clausesOf(due);
  if (clauses.length === 0) return [];

  const origins = nameOrigins(
    due.flatMap(({ groups }) => groups),
    earlier,
  );
  return [phrase`due anyway: ${listClauses(clauses)}${origins === null ? "" : phrase` (${origins})`}`];
}

const MAX_CLAUSES = 3;

/** Lists clauses, each with its number of nodes. */
function listClauses(clauses: readonly Clause[]): Phrase {
  const shown = clauses
    .slice(0, MAX_CLAUSES)
    .map(({ verb, object, nodes }) => phrase`${verb} ${object} on ${plural(nodes.length, "node")}`);
  return phrase`${joinPhrases(shown, ", ")}${clauses.length > MAX_CLAUSES ? ", and more" : ""}`;
}

function actionOf(all: readonly Clause[], count: number, noun: string): Phrase {
  const nodes = plural(count, noun);
  const clauses = all.slice(0, MAX_CLAUSES);
  if (all.length > MAX_CLAUSES || clauses.some((clause) => clause.nodes.length !== count)) {
    const parts = clauses.map((clause) => phrase`${clause.verb} ${clause.object} on ${clause.nodes.length}`);
    return phrase`Changes ${nodes}: ${joinPhrases(parts, ", ")}${all.length > MAX_CLAUSES ? ", and more" : ""}`;
  }

  const words = clauses.map(
    ({ verb, object }, index) => phrase`${index === 0 ? verb.charAt(0).toUpperCase() + verb.slice(1) : verb} ${object}`,
  );
  const leading = words.length === 1 ? [] : [joinPhrases(words.slice(0, -1), ", ")];
  return phrase`${joinPhrases([...leading, ...words.slice(-1)], " and ")} on ${nodes}`;
}

/** Describes a plan that only updates or restarts one stack, or returns null for any other. */
function actionOfStack([line, ...others]: readonly StackLine[], all: readonly Clause[], count: number): Phrase | null {
  // A new value of a variable is only the cause of the stack's change.
  const [clause, ...more] = all.filter(({ verb }) => verb !== "sets");
  if (line === undefined || clause === undefined || others.length + more.length > 0) return null;
  const { stack, changes, untouched, hasNewImage, nodes } = line;
  const isOwn = hasNewImage
    ? clause.verb === "updates"
    : ["restarts", "changes"].includes(clause.verb) && phraseText(clause.object) === stack;
  return isOwn && nodes.length === count ? phrase`${stack}: ${changes} on ${plural(count, "node")}${untouched}` : null;
}
