import type { PlanDocument, PlannedUnit } from "../../../model/document/plan-document.ts";
import { code, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { type Causes, causesOf } from "./causes.ts";
import { commandsOf, type PlannedCommand } from "./commands.ts";
import { failureSentences, type StageLine, stageLines, type Triggers } from "./course.ts";
import { type Danger, dangersOf } from "./dangers.ts";
import { distinct } from "./effects.ts";
import { type Headline, headlineOf } from "./headline.ts";
import { describeHeldChange, heldChangesOf } from "./held-changes.ts";
import { type TrustOverview, trustOverview, withDeployedVersionOnly, withoutRotations } from "./new-nodes.ts";
import { type Notice, noticesOf } from "./notices.ts";
import { carriedWarning, type EarlierChanges, isRevert, keepsWaiting, unrelatedLines } from "./other-changes.ts";
import { scheduleDanger } from "./schedules.ts";
import { stackNotice } from "./stacks.ts";

/** What a reader needs to know about a plan, in reading order. The comment, the job summary and the terminal print it. */
export interface PlanOverview {
  readonly headline: Headline;
  /** The sentences which warn that earlier changes hold this one, or that its promotion releases them too. */
  readonly carried: readonly Phrase[];
  readonly trust: TrustOverview;
  readonly dangers: readonly Danger[];
  readonly commands: readonly PlannedCommand[];
  readonly causes: Causes;
  readonly stages: readonly StageLine[];
  readonly failure: readonly Phrase[];
  readonly notices: readonly Notice[];
  /** The units that the overview describes. */
  readonly units: readonly PlannedUnit[];
  /** The units of other changes, which only wait and are no part of this one. */
  readonly waiting: readonly Phrase[];
}

const MAX_HELD = 8;

export function planOverview(
  document: PlanDocument,
  triggers: Triggers,
  earlier: EarlierChanges = new Map(),
): PlanOverview {
  const inScope = unitsInScope(document);
  const joined = inScope.filter(({ unit }) => keepsWaiting(unit, earlier));
  const units = inScope.map((unit) => (joined.includes(unit) ? withDeployedVersionOnly(unit) : unit));
  const commands = commandsOf(document, units);
  const unrelated = hasOwnChange(document) ? units.filter((unit) => unit.unrelated) : [];
  const causes = causesOf(document.causes ?? [], units);
  const trust = withoutRotations(document.trust, document.causes ?? []);

  // A revert is meant to release what remains, so that is no danger.
  const alarming = units.map((unit) =>
    isRevert([{ changes: earlier.get(unit.unit) ?? [] }]) ? { ...unit, carries: undefined } : unit,
  );
  const headline = headlineOf({ ...document, trust: [...trust] }, alarming, commands, causes);

  return {
    headline,
    carried: [
      ...distinct(units.flatMap(({ held }) => held?.unit ?? [])).map(
        (unit) =>
          phrase`No change of ${code(unit)} reaches a node until the hold ends, as it does with the revert. The changes below are what ${code("start")} would release.`,
      ),
      ...heldChangesOf(units, earlier).slice(0, MAX_HELD).map(describeHeldChange),
      ...carriedWarning(units, earlier),
    ],
    trust: trustOverview(trust),
    dangers: [...(document.schedules ?? []).map(scheduleDanger), ...dangersOf(document, units)],
    commands,
    causes,
    stages: document.blocks.length > 0 ? [] : stageLines(units, triggers, document.freeze),
    failure: document.blocks.length > 0 ? [] : failureSentences(units, commands),
    notices: [
      ...headline.otherStacks.map(stackNotice),
      ...unrelatedLines(unrelated, earlier).map((text) => ({ label: "Not from this change", text })),
      ...noticesOf(units),
    ],
    units,
    waiting: unrelatedLines(
      document.units.filter((unit) => !inScope.includes(unit) || joined.includes(unit)),
      earlier,
    ),
  };
}

/**
 * Leaves out the units of other changes that only wait. One that the next run applies stays in, because this plan
 * counts as its review. A round of a recurring parcel was reviewed with its schedule.
 */
export function unitsInScope(document: PlanDocument): readonly PlannedUnit[] {
  if (!hasOwnChange(document)) return document.units;
  return document.units.filter(
    ({ unrelated, waves, repairs, round }) =>
      !unrelated || (round === undefined && (waves.length > 0 || repairs !== undefined)),
  );
}

/** A plan of main itself proposes no change, and shows everything that is due. */
function hasOwnChange({ base, units, schedules }: PlanDocument): boolean {
  return base?.source === "asked" || schedules !== undefined || units.some(({ unrelated }) => !unrelated);
}
