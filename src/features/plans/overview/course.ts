import { plural } from "../../../kit/text.ts";
import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type { PlannedUnit } from "../../../model/document/plan-document.ts";
import { type Freeze, isExceptedFromFreeze } from "../../../observed/freeze.ts";
import { code, joinPhrases, list, nodeNames, type Phrase, phrase } from "../../../output/text/phrase.ts";
import type { PlannedCommand } from "./commands.ts";
import { distinct, groupAlike, nodesOf, unitNames } from "./effects.ts";
import { formatRoundedDuration } from "./plan-words.ts";

/** When a stage starts, and which nodes it changes. */
export interface StageLine {
  readonly when: Phrase;
  readonly what: Phrase;
}

/** The words for what starts a rollout and what approves a stage, which depend on where the plan is read. */
export interface Triggers {
  readonly start: Phrase;
  readonly promote: string;
}

/** Describes the rollout in one line for each stage. A stage has several only if its units wait for different things. */
export function stageLines(units: readonly PlannedUnit[], triggers: Triggers, freeze?: Freeze): readonly StageLine[] {
  const active = units.filter((unit) => affectedNodes(unit).length > 0);
  const parts = active.flatMap((unit) => {
    const affected = new Set(affectedNodes(unit));
    const attempted = new Set(unit.waves.flatMap(({ nodes }) => nodes));
    const stages = unit.stages ?? [{ name: "", state: "open", detail: "", nodes: [...attempted] }];
    const isFrozen = freeze !== undefined && !isExceptedFromFreeze(freeze, unit.unit);

    return stages.flatMap((stage, index) => {
      const nodes = stage.nodes.filter((node) => affected.has(node));
      const now = nodes.filter((node) => attempted.has(node));
      const later = nodes.filter((node) => !attempted.has(node));
      const base = { unit, index, name: stage.name };

      return [
        { ...base, nodes: now, gate: isFrozen ? phrase`After the freeze` : null },
        {
          ...base,
          nodes: stage.state === "open" ? [] : later,
          gate: gateOf(stage, triggers, unit.duration.worst_wait_ms),
        },
      ].filter((part) => part.nodes.length > 0);
    });
  });

  const sorted = parts.toSorted((a, b) => Number(a.gate !== null) - Number(b.gate !== null) || a.index - b.index);
  const lines = groupAlike(sorted, ({ name, gate }) => [name, gate]);
  const immediate = lines.filter(([{ gate }]) => gate === null).length;
  return lines.map((those, position) => {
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
        : [];

    const time = position === immediate - 1 ? durationOf(active) : [];
    return {
      when: gate ?? (position === 0 ? triggers.start : phrase`Then`),
      what: phrase`${place}${of}${order}${time}`,
    };
  });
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

function orderOf(units: readonly PlannedUnit[], nodes: readonly string[]): Phrase {
  if (nodes.length < 2) return [];
  const own = new Set(nodes);
  const waves = units.map((unit) => unit.waves.filter((wave) => wave.nodes.some((node) => own.has(node))));
  if (waves.every((ofUnit) => ofUnit.length === 1))
    return waves.some(([wave]) => wave?.nodes.length !== 1) ? phrase`, without a canary` : [];
  const firsts = distinct(waves.map(([first]) => first?.nodes.join() ?? ""));
  const first = waves[0]?.[0]?.nodes ?? [];
  return firsts.length === 1 ? phrase`, starting with ${nodeNames(first)}` : phrase`, in waves`;
}

/** Returns the total expected duration of the next run, or nothing if any unit has no estimate. */
function durationOf(units: readonly PlannedUnit[]): Phrase {
  const times = units.filter(({ waves }) => waves.length > 0).map(({ duration }) => duration.expected_ms);
  if (times.includes(null)) return [];
  return phrase`, about ${formatRoundedDuration(times.reduce((sum: number, ms) => sum + (ms ?? 0), 0))}`;
}

/** Says how a change is checked, and what happens to a node on which it fails. */
export function failureSentences(
  units: readonly PlannedUnit[],
  commands: readonly PlannedCommand[],
): readonly Phrase[] {
  const active = units.filter(isActive);
  const outcomes = groupAlike(active, outcomeOf).map((those, _, all) => {
    const subject = all.length === 1 ? phrase`it` : phrase`the change of ${unitNames(those.map(({ unit }) => unit))}`;
    return phrase`If ${subject} fails, ${outcomeOf(those[0])}.`;
  });
  return [...checkSentences(units, commands), ...outcomes];
}

function isActive(unit: PlannedUnit): boolean {
  return affectedNodes(unit).length > 0 && unit.groups.length > 0;
}

/** Says which drains, validators and health checks guard a change. */
export function checkSentences(units: readonly PlannedUnit[], commands: readonly PlannedCommand[]): readonly Phrase[] {
  const active = units.filter(isActive);
  const validators = distinct(
    commands.flatMap(({ step, text, isRoutine }) => (step === "validate" && isRoutine ? text.trim() : [])),
  );
  const isBrief = validators.length <= 2 && validators.every((text) => /^.{1,60}$/.test(text));

  const checked = active.filter(({ routine }) => routine?.health);
  const checks = [
    ...(validators.length === 0
      ? []
      : [phrase`${isBrief ? list(validators.map(code)) : plural(validators.length, "validator")} before the change`]),
    ...(checked.length === 0
      ? []
      : [
          phrase`health checks${checked.length < active.length ? phrase` of ${unitNames(checked.map(({ unit }) => unit))}` : []} after ${validators.length === 0 ? "the change" : "it"}`,
        ]),
  ];

  return [
    ...(commands.some(({ step }) => step === "drain out") ? [phrase`Each node is drained while it changes.`] : []),
    ...(checks.length === 0 ? [] : [phrase`Checked by ${joinPhrases(checks, ", and ")}.`]),
  ];
}

function outcomeOf({ rollback, groups }: PlannedUnit): string {
  if (rollback.automatic !== true) return "the node stays as it is until you act";
  const hasLastingCommand = groups.some(({ items }) => items.some(({ irreversible }) => irreversible !== undefined));
  return `the node is rolled back${hasLastingCommand ? " unless a command without undo has run" : ""}`;
}
