import { affectedNodes } from "../../../model/document/affected-nodes.ts";
import type {
  DecisionCode,
  PlanDecision,
  PlanDocument,
  PlannedItem,
  PlannedUnit,
} from "../../../model/document/plan-document.ts";
import type { PlanPart } from "../../../model/document/plan-statement.ts";
import { removedServices } from "../../../model/node/planned-container.ts";
import { code, list, nodeNames, type Phrase, phrase } from "../../../output/text/phrase.ts";
import { isPurging } from "../../../plan/document/planned-item.ts";
import { isWithdrawal } from "../../../resources/user/withdrawal.ts";
import { withoutDisprovedWarnings } from "../../../strategies/reachability.ts";
import {
  type Effect,
  effectsOf,
  groupAlike,
  isLeavingAgent,
  isNewUnit,
  isTmuxServer,
  itemLabel,
  nodesOf,
  unitNames,
} from "./effects.ts";
import { separateNewNodes } from "./new-nodes.ts";
import { type EarlierChanges, nameOrigins } from "./other-changes.ts";
import { mainPartOf, type ShownUnit } from "./shown-units.ts";

/** Something that a reviewer has to weigh before the merge. */
export interface Danger {
  readonly label: string;
  readonly text: Phrase;
  /** The decisions of the plan document that this line stands for. */
  readonly decisions: readonly PlanDecision[];
}

/** Lists the dangers of these units, most serious first. What several resources or units share is said once. */
export function dangersOf(
  document: PlanDocument,
  units: readonly ShownUnit[],
  earlier: EarlierChanges = [],
): readonly Danger[] {
  const lines = listLines(units, notableDecisions(document, units)).map((line) => {
    if (line.part === "this-change" || line.unit === null) return line;
    const origin = nameOrigins([{ unit: line.unit, part: line.part }], earlier) ?? phrase`an earlier change`;
    return { ...line, origin };
  });
  return mergeLines(lines, new Set(units.flatMap(affectedNodes)), MAX_SUBJECTS);
}

/** Lists the dangers of one unit in one part with all their subjects, for a reader who already knows the unit and `nodes`. */
export function dangersWithin(
  document: PlanDocument,
  unit: ShownUnit,
  part: PlanPart,
  nodes: readonly string[],
): readonly Danger[] {
  const decisions = notableDecisions(document, [unit]).filter((decision) => decision.unit === unit.unit);
  const lines = listLines([unit], decisions).flatMap((line) => (line.part === part ? { ...line, unit: null } : []));
  return mergeLines(lines, new Set(nodes), Number.POSITIVE_INFINITY, () => []);
}

function listLines(units: readonly ShownUnit[], decisions: readonly PlanDecision[]): readonly Line[] {
  const leaving = new Map<string | null, ShownUnit>(units.filter(isLeavingAgent).map((unit) => [unit.unit, unit]));
  const effects = units.filter(({ unit }) => !leaving.has(unit)).flatMap((unit) => effectsOf(unit));
  const byItem = groupAlike(effects, ({ unit, item }) => [unit.unit, item.resource]);
  const items = new Map(byItem.map((those) => [`${those[0].unit.unit} ${those[0].item.resource}`, those]));
  const mainParts = new Map<string | null, PlanPart>(units.map((unit) => [unit.unit, mainPartOf(unit)]));

  const decided = decisions.map((decision) => {
    const agent = leaving.get(decision.unit);
    if (agent !== undefined && decision.code === "removes") return agentRemovalLine(decision, agent);

    const candidates = items.get(`${decision.unit} ${decision.subject}`) ?? [];
    const effect = candidates.find(({ item }) => item.kind === "remove" || isPurging(item)) ?? candidates[0];
    return decisionLine(decision, effect?.item, effect?.part ?? mainParts.get(decision.unit) ?? "this-change");
  });

  const isRemoval = ({ decision }: Line): boolean => decision?.code === "removes";
  return [
    ...decided.filter(isRemoval),
    ...units.flatMap(unitLines),
    ...effects.flatMap(effectLines),
    ...units.flatMap(lockoutLines),
    ...decided.filter((line) => !isRemoval(line)),
  ];
}

/** Leaves out the decisions of other units, and those that any change of the same kind would have. */
export function notableDecisions(document: PlanDocument, units: readonly ShownUnit[]): readonly PlanDecision[] {
  const { decisions, nodes, trust } = document;
  const facts = new Map(nodes.map((node) => [node.node, node]));
  const added = new Set(separateNewNodes(trust).added);
  const byId = new Map(units.map((unit) => [unit.unit, unit]));

  return decisions.filter((decision) => {
    if (decision.unit === null) return true;

    const unit = byId.get(decision.unit);
    if (unit === undefined) return !document.units.some((other) => other.unit === decision.unit);

    if (isSettled(decision, unit)) return false;
    if (decision.code === "last-healthy" && isLeavingAgent(unit)) return false;

    // Nothing is known about a node that joins the roster, and it has never answered.
    const isOfNewNodes = decision.nodes.every((node) => added.has(node));
    if (decision.code === "canary")
      return !isOfNewNodes || withoutDisprovedWarnings([decision.text], decision.nodes).length > 0;
    if (decision.code === "unknown-state") return !isOfNewNodes && !isNewUnit(unit) && unit.next.because !== "joined";
    if (decision.code !== "second-canary-missing") return true;

    const due = new Set([...affectedNodes(unit), ...unit.pending.map(({ node }) => node)]);
    return new Set([...due].map((node) => `${facts.get(node)?.class} ${facts.get(node)?.os}`)).size > 1;
  });
}

/** Returns whether someone has decided it already, or the plan says it in another place. */
function isSettled(
  { code: kind, subject }: PlanDecision,
  { next, version, held, by_hand, pending, works }: ShownUnit,
): boolean {
  switch (kind) {
    // An override in main's rollout was decided by whoever gave it. A revert resumes an older one, but no accepted plan.
    case "escape":
      return next.state !== null && (version?.from === version?.to || subject === "escalation");
    // The stages say when a node that is held or down gets the change.
    case "stopped":
      return held !== undefined || (works.length > 0 && works.every(({ when }) => when !== "held"));
    case "no-node":
      return by_hand !== undefined || pending.length === 0;
    case "unprovable":
      return by_hand !== undefined;
    default:
      return false;
  }
}

/** Returns whether a unit does something that no rollback undoes. */
export function isIrreversible({ rollback, groups }: PlannedUnit): boolean {
  return lacksRollback(rollback) || groups.some(({ items }) => items.some((item) => item.irreversible !== undefined));
}

function lacksRollback({ tier, how }: PlannedUnit["rollback"]): boolean {
  return tier === "none" || how.startsWith("none: ");
}

/** A danger before it is merged with those that differ only in their subject, unit or nodes. */
interface Line {
  readonly label: string;
  readonly subject: Phrase | null;
  readonly unit: string | null;
  readonly nodes: readonly string[];
  readonly why: string;
  readonly part: PlanPart;
  /** Names the earlier change that it comes from. */
  readonly origin?: Phrase;
  readonly decision?: PlanDecision;
}

export const NO_ROLLBACK = "No rollback";

const LABELS: Readonly<Record<DecisionCode, string>> = {
  removes: "Removes",
  breaking: "Breaking migration",
  "other-storage": "Other storage",
  "data-missing": "Data missing",
  "data-stays": "Data stays",
  "not-backed-up": "Not backed up",
  "backed-up": "Backed up",
  "first-backup": "New repository",
  overwrites: "Overwrites manual changes",
  "last-healthy": "Last healthy node",
  "second-canary-missing": "No second canary",
  "node-leaves": "Node leaves",
  canary: "Canary",
  escape: "Override",
  unprovable: "Not verifiable",
  "unknown-state": "Current state unknown",
  obstacle: "Cannot be applied",
  stopped: "Stopped",
  "no-node": "No node available",
};

function decisionLine(decision: PlanDecision, item: PlannedItem | undefined, part: PlanPart): Line {
  const { unit, nodes, subject, text } = decision;
  const line = { label: LABELS[decision.code], subject: null, unit, nodes, why: text, part, decision };
  const name = code(item === undefined ? subject : itemLabel(item));
  switch (decision.code) {
    case "removes": {
      if (item !== undefined && isPurging(item))
        return { ...line, subject: phrase`everything undeclared in ${name}`, why: "" };
      const extent = item?.detail === undefined ? [] : phrase` (${item.detail})`;
      return { ...line, subject: phrase`${name}${extent}`, why: item === undefined ? text : whyRemoved(item) };
    }
    case "overwrites":
      return { ...line, subject: name, why: "changed outside rollcall; the manual change will be lost" };
    case "escape":
    case "other-storage":
    case "data-missing":
    case "data-stays":
    case "not-backed-up":
    case "backed-up":
    case "first-backup":
      return { ...line, subject: code(subject) };
    case "node-leaves":
      return { ...line, nodes: [] };
    default:
      return line;
  }
}

function agentRemovalLine(decision: PlanDecision, agent: ShownUnit): Line {
  const line = { label: LABELS.removes, nodes: decision.nodes, part: mainPartOf(agent), decision };
  return isTmuxServer(agent)
    ? {
        ...line,
        subject: phrase`the agents' tmux server`,
        unit: null,
        why: "it stays if it has a session that no agent started",
      }
    : { ...line, subject: null, unit: agent.unit, why: "its session ends; its user and home directory stay" };
}

function whyRemoved({ basis, why, reasons }: PlannedItem): string {
  if (reasons.includes("released") || basis === "audit") return why;
  return basis === "unknown" ? "declared absent, and not known to exist" : "declared absent";
}

function unitLines(shown: ShownUnit): readonly Line[] {
  const { unit, statements, rollback, below_data = [], by_hand } = shown;
  const line = { subject: null, unit, nodes: [], part: mainPartOf(shown) };
  const reboots = statements.filter(({ kind }) => kind === "reboots");
  const leftOut = shown.groups.filter(({ items }) =>
    items.some(({ reasons, runs }) => reasons.includes("drained") && runs.every(({ step }) => step === "drain out")),
  );
  return [
    ...(leftOut.length === 0
      ? []
      : [{ ...line, label: "Stays out of service", nodes: nodesOf(leftOut), why: "drained, and not put back" }]),
    ...below_data.map(({ nodes, reason, waits }) => {
      const effect = waits
        ? "the run stops there until someone allows it"
        : "this release must be able to work with that";
      return { ...line, label: "Older than its data", nodes, why: `${reason}; ${effect}` };
    }),
    ...(reboots.length === 0
      ? []
      : [{ ...line, label: "Reboots", nodes: nodesOf(reboots), why: "where the system asks for it after the change" }]),
    ...(lacksRollback(rollback) && by_hand === undefined
      ? [{ ...line, label: NO_ROLLBACK, why: rollback.how.replace(/^none: /, "") }]
      : []),
  ];
}

function effectLines({ unit, item, nodes, part }: Effect): readonly Line[] {
  const { kind, verb, params, irreversible } = item;
  const line = { subject: code(itemLabel(item)), unit: unit.unit, nodes, why: "", part };
  const lines: Line[] = [];
  const isOpen = params.on_release === "ask" || params.on_release === "wait";
  if (kind === "keep") lines.push({ ...line, label: isOpen ? "Needs an answer" : "No longer managed", why: item.why });
  if (isWithdrawal(item))
    lines.push({ ...line, label: "Withdraws", why: (item.detail ?? "").replace(/^withdraws /, "") });
  if (kind !== "remove" && (verb === "stop" || verb === "disable"))
    lines.push({ ...line, label: verb === "stop" ? "Stops" : "Disables" });

  for (const service of removedServices(item))
    lines.push({ ...line, label: "Removes", subject: code(`${item.resource}/${service}`), why: "its volumes stay" });
  for (const { command } of item.may_run ?? [])
    lines.push({
      ...line,
      label: "May run",
      subject: code(command),
      why: "if unless fails after the changes above it",
    });
  if (verb === "upgrade" && params.downgrade === true)
    lines.push({ ...line, label: "Downgrades", why: `${String(params.from)} → ${String(params.version)}` });
  if (irreversible !== undefined && kind !== "remove" && !isPurging(item) && !lacksRollback(unit.rollback))
    lines.push({ ...line, label: NO_ROLLBACK, why: describeIrreversible(item) });
  return lines;
}

function lockoutLines({ statements, groups }: ShownUnit): readonly Line[] {
  const items = groups.flatMap((group) => group.items);
  return statements
    .filter(({ kind }) => kind === "risks-ssh")
    .map(({ subject, unit, nodes, part }) => ({
      label: "May lock out SSH",
      subject: code(itemLabel(items.find(({ resource }) => resource === subject) ?? { resource: subject })),
      unit,
      nodes,
      part,
      why: "what can be undone is rolled back if no new connection succeeds",
    }));
}

function describeIrreversible({ verb, irreversible, reasons }: PlannedItem): string {
  if (verb !== "run") return `it ${irreversible}`;
  return reasons.includes("unless-fails") || reasons.includes("verify-fails")
    ? "it has no undo, but is skipped where it has already taken effect"
    : "it has no undo";
}

/** A danger names up to this many resources. The details list all of them. */
const MAX_SUBJECTS = 30;

function onAllNodes(nodes: readonly string[]): Phrase {
  return phrase` on ${nodes.length > 3 ? `all ${nodes.length} nodes` : nodeNames(nodes)}`;
}

function mergeLines(
  lines: readonly Line[],
  affected: ReadonlySet<string>,
  maxSubjects: number,
  onAll = onAllNodes,
): readonly Danger[] {
  const bySubject = groupAlike(lines, ({ label, subject, why, origin }) => [label, subject, why, origin]).map(
    (those) => ({
      ...those[0],
      nodes: nodesOf(those),
      units: those.flatMap(({ unit }) => unit ?? []),
      decisions: those.flatMap(({ decision }) => decision ?? []),
    }),
  );
  return groupAlike(bySubject, ({ label, why, nodes, origin }) => [label, why, nodes, origin]).map((those) => {
    const { label, why, nodes, origin } = those[0];
    const subjects = those.flatMap(({ subject }) => (subject === null ? [] : [subject]));
    const units = those.flatMap((danger) => danger.units);
    const owner = units.length === 0 ? [] : unitNames(units);
    const what = subjects.length === 0 ? owner : list(subjects, maxSubjects);
    const of = subjects.length === 0 || units.length === 0 ? [] : phrase` of ${owner}`;

    const isAll = nodes.length === affected.size && nodes.every((node) => affected.has(node));
    const on = nodes.length === 0 ? [] : isAll ? onAll(nodes) : phrase` on ${nodeNames(nodes)}`;
    const place = phrase`${what}${of}${on}${origin === undefined ? [] : phrase`, from ${origin}`}`;
    const text = why === "" ? place : place.length === 0 ? phrase`${why}` : phrase`${place}: ${why}`;
    return { label, text, decisions: those.flatMap((danger) => danger.decisions) };
  });
}
