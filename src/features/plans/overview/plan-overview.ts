import type { PlanCause, PlanDocument } from "../../../model/document/plan-document.ts";
import type { TrustChange } from "../../../model/document/trust-change.ts";
import { code, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { NODE_NAME } from "../document/plan-causes.ts";
import { type Causes, causesOf } from "./causes.ts";
import { commandsOf, type PlannedCommand } from "./commands.ts";
import { failureSentences, type StageLine, stageLines, type Triggers } from "./course.ts";
import { type Danger, dangersOf } from "./dangers.ts";
import { distinct, itemsOfWork } from "./effects.ts";
import { type Headline, headlineOf } from "./headline.ts";
import { describeHeldChange, heldChangesOf } from "./held-changes.ts";
import { type TrustOverview, trustOverview, withoutRotations } from "./new-nodes.ts";
import { type Notice, noticesOf } from "./notices.ts";
import { carriedWarning, type EarlierChanges } from "./other-changes.ts";
import { backlogLines, dueLines, type ReleasedWork, releasedWork } from "./other-parts.ts";
import { scheduleDanger } from "./schedules.ts";
import { mainPartOf, type ShownUnit, shownUnits } from "./shown-units.ts";
import { stackNotices } from "./stacks.ts";

/** What a reader needs to know about a plan, in reading order. The comment, the job summary and the terminal print it. */
export interface PlanOverview {
  readonly headline: Headline;
  /** The sentences which warn that earlier changes hold this one, or that its promotion releases them too. */
  readonly carried: readonly Phrase[];
  readonly trust: TrustOverview;
  readonly dangers: readonly Danger[];
  readonly commands: readonly PlannedCommand[];
  /** The part "This change". The other three follow. */
  readonly causes: Causes;
  readonly released: ReleasedWork | null;
  readonly due: readonly Phrase[];
  readonly backlog: readonly Phrase[];
  readonly stages: readonly StageLine[];
  readonly failure: readonly Phrase[];
  readonly notices: readonly Notice[];
  /** The units that the overview describes. */
  readonly units: readonly ShownUnit[];
}

const MAX_HELD = 8;

export function planOverview(document: PlanDocument, triggers: Triggers, earlier: EarlierChanges = []): PlanOverview {
  const units = shownUnits(document);
  const commands = commandsOf(document, units);
  const trust = withoutRotations(document.trust, document.causes ?? []);
  const causes = causesOf(
    (document.causes ?? [])
      .filter((cause) => !isShownElsewhere(cause, commands))
      .map((cause) => withoutRepeatedKeys(cause, trust)),
    (document.parts ?? []).filter(({ part }) => part === "this-change").flatMap(itemsOfWork),
    units.filter((unit) => mainPartOf(unit) === "this-change"),
  );
  const headline = headlineOf({ document: { ...document, trust: [...trust] }, units, commands, causes, earlier });

  return {
    headline,
    carried: [
      ...distinct(units.flatMap(({ held }) => held?.unit ?? [])).map(
        (unit) =>
          phrase`The hold of ${code(unit)} stays after this merge, so no node gets its changes yet. ${code(triggers.release)} would release all of them, with whatever main still has of the one that was rolled back.`,
      ),
      ...heldChangesOf(units, earlier).slice(0, MAX_HELD).map(describeHeldChange),
      ...carriedWarning(units, earlier),
    ],
    trust: trustOverview(trust),
    dangers: [...(document.schedules ?? []).map(scheduleDanger), ...dangersOf(document, units, earlier)],
    commands,
    causes,
    released: releasedWork(units, earlier),
    due: dueLines(document, units, earlier),
    backlog: backlogLines(document, earlier),
    stages: document.blocks.length > 0 ? [] : stageLines(units, triggers, document.freeze),
    failure: document.blocks.length > 0 ? [] : failureSentences(units, commands),
    notices: [...headline.otherStacks.flatMap(stackNotices), ...noticesOf(units)],
    units,
  };
}

/** The headline has the rename of a node, and a new drain command that the merge runs is among the commands. */
function isShownElsewhere({ kind, name, to }: PlanCause, commands: readonly PlannedCommand[]): boolean {
  const isListed = commands.some(({ step, text }) => step === name.replace(".", " ") && text === to);
  return kind === "setting" && (name === NODE_NAME || isListed);
}

/** Abbreviates a long word of a variable, such as a public key, if a trust change shows it in full. */
function withoutRepeatedKeys(cause: PlanCause, trust: readonly TrustChange[]): PlanCause {
  const isShown = (word: string): boolean => trust.some(({ from, to }) => from?.includes(word) || to?.includes(word));
  const abbreviate = (value: string | null): string | null =>
    value?.replace(/[\w+/=]{40,}/g, (word) => (isShown(word) ? `…${word.slice(-6)}` : word)) ?? null;
  return cause.kind === "variable" ? { ...cause, from: abbreviate(cause.from), to: abbreviate(cause.to) } : cause;
}
