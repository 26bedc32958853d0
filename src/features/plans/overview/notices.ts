import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import { joinPhrases, nodeNames, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { groupAlike, nodesOf, unitNames } from "./effects.ts";
import { describeNextAction } from "./plan-words.ts";
import type { ShownUnit } from "./shown-units.ts";

/** A fact that is no danger, but that a reader would not expect. */
export interface Notice {
  readonly label: string;
  readonly text: Phrase;
}

/** Lists notes, conflicts, and the nodes and units that are left out. What several units share is said once. */
export function noticesOf(units: readonly ShownUnit[]): readonly Notice[] {
  const all = units.flatMap((unit) => unitFacts(unit).map((fact) => ({ ...fact, unit: unit.unit })));
  const ofUnits = groupAlike(all, ({ label, text }) => [label, text]).map((those) => {
    const nodes = nodesOf(those);
    const on = nodes.length === 0 ? [] : phrase` on ${nodeNames(nodes)}`;
    return { label: those[0].label, text: phrase`${unitNames(those.map(({ unit }) => unit))}${on}: ${those[0].text}` };
  });
  return [...groupNotices(units), ...ofUnits];
}

const FAILURE_POLICIES = {
  partial_ok: "the earlier ones stay upgraded, and the later ones do not start",
  rollback_all: "all that have started are rolled back, the last first",
  manual: "nothing moves until an operator decides",
} as const;

export function groupNotices(units: readonly ShownUnit[]): readonly Notice[] {
  const groups = units.flatMap(({ upgrade }) => upgrade?.group ?? []);
  return groupAlike(groups, ({ id }) => id).map(([{ id, order, failure_policy: policy }]) => {
    const components = joinPhrases(
      order.map((unit) => unitNames([unit])),
      ", then ",
    );
    const breaking = units
      .filter(({ unit, upgrade }) => order.includes(unit) && upgrade?.breaking)
      .map(({ unit }) => unit);
    const risk =
      policy === "rollback_all" && breaking.length > 0 ? phrase`, also the breaking ${unitNames(breaking)}` : "";
    return {
      label: "Group",
      text: phrase`${unitNames([id])}: ${components}. If one fails, ${FAILURE_POLICIES[policy]}${risk} (${policy}).`,
    };
  });
}

interface Fact {
  readonly label: string;
  readonly text: string;
  readonly nodes: readonly string[];
}

export function unitFacts(unit: ShownUnit): readonly Fact[] {
  const { next, notes, routine, conflicts } = unit;
  // The decisions of a stopped unit already name its state and its nodes.
  const isDecided = next.kind === "stopped" || next.kind === "no-node";
  const isIdle = affectedNodes(unit).length === 0;
  const [waiting] = unit.works.filter(({ when }) => when === "held");
  const isPostponed = isIdle && !isDecided && (waiting !== undefined || unit.works.length === 0);
  const postponed = { label: "Not applied now", text: waiting?.waits ?? describeNextAction(unit), nodes: [] };

  const ofNode = (label: string) => (notice: { node: string; reason: string; detail: string }) => ({
    label,
    text: [notice.reason, notice.detail].filter((part) => part !== "").join(", "),
    nodes: [notice.node],
  });

  return [
    ...(isPostponed ? [postponed] : []),
    ...(isIdle ? [] : unit.pending.map(ofNode("Stays pending")).map((fact) => withCauseOfWait(fact, unit))),
    ...unit.left_out
      .filter(({ node }) => !unit.pending.some((pending) => pending.node === node))
      .map(ofNode("Skipped")),
    ...(isIdle ? [] : notes.filter((note) => !routine?.notes.includes(note))).map((text) => ({
      label: "Note",
      text,
      nodes: [],
    })),
    ...(isIdle ? [] : skippedStages(unit)),
    ...conflicts.map((other) => ({ label: "Conflict", text: `${other.with}: ${other.why}`, nodes: [] })),
  ];
}

function withCauseOfWait(fact: Fact, { works }: ShownUnit): Fact {
  const held = works.find(({ when, nodes }) => when === "held" && fact.nodes.every((node) => nodes.includes(node)));
  return { ...fact, text: held?.waits ?? fact.text };
}

/** A stage that a change passes without any node getting it does not test that change. */
function skippedStages({ stages = [], unrelated }: ShownUnit): readonly Fact[] {
  const first = stages.findIndex(({ state }) => state !== "skipped");
  const skipped = unrelated ? [] : stages.slice(0, Math.max(0, first));
  return skipped.map(({ name, detail }) => ({ label: "Note", text: `stage ${name} is skipped: ${detail}`, nodes: [] }));
}
