import { plural } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlannedUnit } from "../../../model/document/plan-document.ts";
import type { PlanStatement } from "../../../model/document/plan-statement.ts";
import { type Freeze, isExceptedFromFreeze } from "../../../observed/freeze.ts";
import { code, joinPhrases, list, nodeNames, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { restartKindOf, serviceNameOfItem } from "../../../plan/document/blast-radius.ts";
import { changesNode, isUnderway } from "../parts/performed-work.ts";
import type { PlannedCommand } from "./commands.ts";
import { distinct, groupAlike, itemLabel, nodesOf, unitNames } from "./effects.ts";
import { formatRoundedDuration } from "./plan-words.ts";
import type { ShownUnit } from "./shown-units.ts";

/** When a stage starts, and which nodes it changes. */
export interface StageLine {
  readonly when: Phrase;
  readonly what: Phrase;
}

/** The words for what starts a rollout and what approves a stage, which depend on where the plan is read. */
export interface Triggers {
  readonly start: Phrase;
  readonly promote: string;
  /** The command that ends the hold of a rollback. */
  readonly release: string;
}

/** Describes the rollout in one line for each stage. A stage has several only if its units wait for different things. */
export function stageLines(units: readonly ShownUnit[], triggers: Triggers, freeze?: Freeze): readonly StageLine[] {
  const active = units.filter((unit) => affectedNodes(unit).length > 0);
  const parts = active.flatMap((unit) => {
    const nodesAt = (time: string) => new Set(nodesOf(unit.works.filter(({ when }) => when === time)));
    const attempted = nodesAt("now");
    const staged = nodesAt("later");
    const stages = unit.stages ?? [{ name: "", state: "open", detail: "", nodes: [...attempted, ...staged] }];
    const afterGroup =
      unit.upgrade?.group && unit.next.kind === "waiting" && phrase`After ${unitNames(unit.next.waiting_on)}`;
    const isFrozen = freeze !== undefined && !isExceptedFromFreeze(freeze, unit.unit);

    return stages.flatMap((stage, index) => {
      const now = stage.nodes.filter((node) => attempted.has(node));
      const later = stage.nodes.filter((node) => staged.has(node));
      const base = { unit, index, name: stage.name };

      return [
        { ...base, nodes: now, gate: isFrozen ? phrase`After the freeze` : null },
        stage.state === "open"
          ? { ...base, nodes: afterGroup ? later : [], gate: afterGroup || null }
          : { ...base, nodes: later, gate: gateOf(stage, triggers, unit.duration.worst_wait_ms) },
      ].filter((part) => part.nodes.length > 0);
    });
  });

  const sorted = parts.toSorted((a, b) => Number(a.gate !== null) - Number(b.gate !== null) || a.index - b.index);
  const lines = groupAlike(sorted, ({ name, gate }) => [name, gate]);
  const immediate = lines.filter(([{ gate }]) => gate === null).length;
  const running = lines.map((those, position) => {
    const { name, gate } = those[0];
    const nodes = nodesOf(those);
    const isSplit = lines.some((other) => other !== those && other[0].name === name);
    const of = isSplit ? phrase`, ${unitNames(those.map(({ unit }) => unit.unit))}` : [];
    const place = name === "" ? nodeNames(nodes) : phrase`${name}, ${nodeNames(nodes)}`;

    const order =
      gate === null
        ? orderOf(
            those.map(({ unit }) => unit),
            nodes,
          )
        : likelyOrderOf(those);

    const time = position === immediate - 1 ? durationOf(active) : [];
    const purpose = those.every(({ unit }) => isUntouched(unit))
      ? phrase`, only to verify ${nodes.length === 1 ? "it" : "them"}`
      : order;
    return {
      when: gate ?? (position === 0 ? triggers.start : phrase`Then`),
      what: phrase`${place}${of}${purpose}${time}`,
    };
  });
  return [...running, ...holdLines(units), ...returnLines(units)];
}

function isUntouched({ statements }: ShownUnit): boolean {
  return (
    statements.length > 0 &&
    statements.every(
      ({ kind, subject, certainty }) => kind === "untouched" && subject === "" && certainty === "certain",
    )
  );
}

function holdLines(units: readonly ShownUnit[]): readonly StageLine[] {
  const held = units.flatMap((unit) => (unit.held ? unit.works.filter(({ when }) => when === "held") : []));
  return held.length === 0
    ? []
    : [{ when: phrase`When the hold ends`, what: phrase`${nodeNames(nodesOf(held))}, in an ordinary rollout` }];
}

/** A node that is marked down gets the change without another review, at the latest when its mark lapses. */
function returnLines(units: readonly ShownUnit[]): readonly StageLine[] {
  const down = units.flatMap(({ works }) => works.filter(({ when }) => when === "down"));
  return groupAlike(down, ({ waits }) => waits).map((those) => ({
    when: nodesOf(those).length === 1 ? phrase`When it returns` : phrase`When they return`,
    what: phrase`${nodeNames(nodesOf(those))}, ${those[0].waits ?? "marked down"}`,
  }));
}

/** A stage opens in the first scheduled run after its soak. `scheduleMs` is their interval, or null if it is not known. */
function gateOf(
  { state, detail, soak_ms, approval }: NonNullable<PlannedUnit["stages"]>[number],
  { promote }: Triggers,
  scheduleMs: number | null,
): Phrase {
  if (state === "approval") return phrase`After ${code(promote)}`;
  if (state !== "soaking" || soak_ms === undefined) return phrase`Later (${detail})`;
  const latest = scheduleMs === null ? "" : ` to ${formatRoundedDuration(soak_ms + scheduleMs)}`;
  return phrase`After ${formatRoundedDuration(soak_ms)}${latest}${approval ? phrase` and ${code(promote)}` : []}`;
}

function orderOf(units: readonly ShownUnit[], nodes: readonly string[]): Phrase {
  if (nodes.length < 2) return [];
  const own = new Set(nodes);
  const waves = units.map((unit) => unit.waves.filter((wave) => wave.nodes.some((node) => own.has(node))));
  if (waves.every((ofUnit) => ofUnit.length === 1))
    return waves.some(([wave]) => wave?.nodes.length !== 1) ? phrase`, without a canary` : [];
  const firsts = distinct(waves.map(([first]) => first?.nodes.join() ?? ""));
  const first = waves[0]?.[0]?.nodes ?? [];
  return firsts.length === 1 ? phrase`, starting with ${nodeNames(first)}` : phrase`, in waves`;
}

/** The waves of a closed stage are formed when it opens, so its canary may be another node by then. */
function likelyOrderOf(parts: readonly { readonly unit: ShownUnit; readonly index: number }[]): Phrase {
  const [alike, ...others] = groupAlike(
    parts.map(({ unit, index }) => unit.stages?.[index]?.likely_waves ?? []),
    (waves) => waves,
  );
  const waves = alike?.[0] ?? [];
  const [first] = waves;
  if (first === undefined || others.length > 0 || waves.flat().length < 2) return [];
  if (waves.length === 1) return phrase`, without a canary`;
  return phrase`, in ${plural(waves.length, "wave")}, probably starting with ${nodeNames(first)}`;
}

/** Returns the total expected duration of the next run, or nothing if any unit has no estimate. */
function durationOf(units: readonly ShownUnit[]): Phrase {
  const times = units.filter(({ waves }) => waves.length > 0).map(({ duration }) => duration.expected_ms);
  if (times.includes(null)) return [];
  return phrase`, about ${formatRoundedDuration(times.reduce((sum: number, ms) => sum + (ms ?? 0), 0))}`;
}

/** Says how a change is checked, and what happens to a node on which it fails. */
export function failureSentences(units: readonly ShownUnit[], commands: readonly PlannedCommand[]): readonly Phrase[] {
  const stated = underwayStatements(units).filter(({ kind }) => kind === "rolls-back" || kind === "stays");
  const alike = groupAlike(stated, ({ kind, subject }) => [kind, subject]);

  const outcomes = alike.map((those) => {
    const own = distinct(those.map(({ unit }) => unit));
    const differsByNode = stated.some((other) => !those.includes(other) && own.includes(other.unit));
    const place = differsByNode ? phrase` on ${nodeNames(nodesOf(those))}` : [];
    const subject = alike.length === 1 ? phrase`it` : phrase`the change of ${unitNames(own)}`;
    return phrase`If ${subject} fails${place}, ${describeOutcome(those[0])}.`;
  });
  return [...units.flatMap(orderSentence).slice(0, MAX_ORDERS), ...checkSentences(units, commands), ...outcomes];
}

/** The most steps whose order a sentence can make clear. */
const MAX_ORDERED = 6;
const MAX_ORDERS = 3;

/** Says where a command, such as a migration, stands among the other steps of its role. */
function orderSentence({ groups, library, version }: ShownUnit): readonly Phrase[] {
  const orders = groupAlike(groups, ({ items }) => items.filter(changesNode).map(itemLabel));
  const steps = orders[0]?.[0].items.filter(changesNode) ?? [];
  const isMixed = steps.some(({ verb }) => verb === "run") && steps.length > 1 && steps.length <= MAX_ORDERED;
  if (orders.length !== 1 || !isMixed || library !== undefined || version?.from == null) return [];

  const names = steps.map((item) => {
    const restart = item.kind === "restart" ? restartKindOf(item) : null;
    return restart === null ? code(itemLabel(item)) : phrase`the ${restart} of ${code(serviceNameOfItem(item))}`;
  });
  return [phrase`The order is ${joinPhrases(names, ", then ")}.`];
}

function describeOutcome({ kind, subject }: PlanStatement): Phrase {
  if (kind === "stays") return phrase`the node stays as it is until you act`;
  return phrase`the node is rolled back${subject === "" ? "" : " unless a command without undo has run"}`;
}

function underwayStatements(units: readonly ShownUnit[]): readonly PlanStatement[] {
  return units.flatMap(({ statements }) => statements.filter(isUnderway));
}

function isActive({ groups }: ShownUnit): boolean {
  return groups.some((work) => isUnderway(work) && work.items.some(changesNode));
}

/** Names the nodes that are drained. If only some are, it also names those that are interrupted in service. */
function drainSentences(units: readonly ShownUnit[]): readonly Phrase[] {
  const statements = underwayStatements(units).filter(({ kind }) => kind !== "untouched");
  const drains = statements.filter(({ kind }) => kind === "drains");
  if (drains.length === 0) return [];

  const drained = new Set(drains.flatMap(({ unit, nodes }) => nodes.map((node) => `${unit} ${node}`)));
  const inService = (those: readonly PlanStatement[]): readonly string[] =>
    distinct(those.flatMap(({ unit, nodes }) => nodes.filter((node) => !drained.has(`${unit} ${node}`)))).toSorted();
  if (inService(statements).length === 0) return [phrase`Each node is drained while it changes.`];

  const nodes = nodesOf(drains);
  const hasOtherVisits = inService(statements).some((node) => nodes.includes(node));
  const purpose = hasOtherVisits ? phrase` for ${unitNames(drains.map(({ unit }) => unit))}` : [];

  const interrupted = inService(statements.filter(({ kind }) => INTERRUPTIONS.includes(kind)));
  const others = interrupted.filter((node) => !nodes.includes(node));
  const are = (those: readonly string[]): string => (those.length === 1 ? "is" : "are");
  const contrast = others.length === 0 ? [] : phrase`, but ${nodeNames(others)} ${are(others)} not`;

  const certain = nodesOf(drains.filter(({ certainty }) => certainty === "certain"));
  const possible = nodes.filter((node) => !certain.includes(node));
  const claims = [
    ...(certain.length === 0 ? [] : [phrase`${nodeNames(certain)} ${are(certain)} drained`]),
    ...(possible.length === 0 ? [] : [phrase`${nodeNames(possible)} may be drained`]),
  ];
  return [phrase`${joinPhrases(claims, " and ")}${purpose}${contrast}.`];
}

const INTERRUPTIONS: readonly PlanStatement["kind"][] = ["restarts", "stops", "reboots"];

/** Says which drains, validators and health checks guard a change. */
export function checkSentences(units: readonly ShownUnit[], commands: readonly PlannedCommand[]): readonly Phrase[] {
  const active = units.filter(isActive);
  const validators = distinct(
    commands.flatMap(({ step, text, isRoutine }) => (step === "validate" && isRoutine ? text.trim() : [])),
  );
  const isBrief = validators.length <= 2 && validators.every((text) => /^.{1,60}$/.test(text));

  const checked = distinct(
    active.flatMap(({ unit, routine, witnesses = [] }) => [...(routine?.health ? [unit] : []), ...witnesses]),
  );
  const before = isBrief ? list(validators.map(code)) : plural(validators.length, "validator");
  const checks = [
    ...(validators.length === 0 ? [] : [phrase`${before} before the change`]),
    ...(checked.length === 0 ? [] : [phrase`the health checks of ${unitNames(checked)} after each wave`]),
  ];

  const unguarded = phrase`No health check guards ${active.some(({ upgrade }) => upgrade?.watch) ? "the rest" : "it"}.`;
  return [
    ...drainSentences(units),
    ...(checks.length === 0 ? [] : [phrase`Checked by ${joinPhrases(checks, ", and ")}.`]),
    ...watchSentences(active),
    ...(checked.length === 0 && active.some(({ upgrade }) => !upgrade?.watch) ? [unguarded] : []),
  ];
}

/** An upgrade is guarded by the watch of its service, which needs no role. */
function watchSentences(units: readonly ShownUnit[]): readonly Phrase[] {
  const watched = units.flatMap(({ unit, upgrade }) => (upgrade?.watch ? { unit, ...upgrade.watch } : []));
  return groupAlike(watched, ({ wait_ms, checks }) => [wait_ms, checks]).map((those) => {
    const { wait_ms, checks } = those[0];
    const how = checks ? "with the health checks of its profile" : "only for crashes: its profile has no health check";
    const names = unitNames(those.map(({ unit }) => unit));
    return phrase`The service of ${names} is watched for ${formatRoundedDuration(wait_ms)}, ${how}.`;
  });
}
