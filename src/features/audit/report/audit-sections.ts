import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { plural } from "../../../kit/text.ts";
import { AGING_KINDS } from "../../../model/aging/aging-facts.ts";
import { adviceForNodes, adviceKey, firstAdvice } from "../../../model/combine-advice.ts";
import { type Advice, formatAdvice, recommendCommand } from "../../../model/next-step.ts";
import type { FullDisk } from "../../../model/node/machine-usage.ts";
import { itemName } from "../../../model/node/resource-name.ts";
import { describeSecretChange, hasReason, rotatedSecrets } from "../../../observed/recorded-items.ts";
import { describeOutcome } from "../../../output/nodes/describe-outcome.ts";
import { agingLines, overdueByKind } from "../../../output/text/aging-lines.ts";
import { formatSize } from "../../../output/text/format-size.ts";
import { groupPendingUpdates } from "../../../output/text/pending-updates.ts";
import { code, list, nodeNames, type Phrase, phrase, phraseText } from "../../../output/text/phrase.ts";
import { awaitsData } from "../../../plan/data/awaiting-cause.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { rolloutStatus } from "../../../plan/fleet/unit-status.ts";
import type { UnreachableNode } from "../../../plan/fleet/unreachable-nodes.ts";
import type { OpenLeftover } from "../../../plan/leftovers/open-leftovers.ts";
import { commandsFor } from "../../../plan/leftovers/open-leftovers.ts";
import { describeHold } from "../../../plan/rollback/role-rollback.ts";
import { auditAdvice } from "../../../plan/status/authority.ts";
import { type BrokenResource, splitBrokenResources } from "../../../plan/status/broken-resources.ts";
import { unmanagedLogins } from "../../../plan/trust/unmanaged-logins.ts";
import { describeUnreachable } from "../../board/board-view.ts";
import { STATUS_LABELS, UNKNOWN_RESULT } from "../../board/status-labels.ts";
import { nodeWarnings } from "../findings/node-warnings.ts";
import { staleFacts } from "../findings/stale-facts.ts";
import type { AuditCause, AuditSection, AuditView } from "./audit-view.ts";
import { nameResource } from "./describe-difference.ts";
import { driftCauses, type NodeAdvice, nodeAdviceOf, nodesOf, unhealthyCauses } from "./drift-causes.ts";
import { isUnhealthy, type Suspect } from "./suspects.ts";

export const UNREACHABLE_TITLE = "not responding";
export const FULL_DISKS_TITLE = "almost full disks";
export const DRIFT_TITLE = "changed on the node";

/** Arranges an audit's findings for the terminal and for the issue, the most urgent first. Each step is named once. */
export function auditSections(view: AuditView, suspects: readonly Suspect[] = []): readonly AuditSection[] {
  const adviceOn = nodeAdviceOf(view.plans);
  const sections = [...problemSections(view, suspects, adviceOn), ...changeSections(view), ...noteSections(view)];
  const named = new Set<string>();
  return sections
    .filter(({ causes }) => causes.length > 0)
    .map((section) => {
      const byStep = Map.groupBy(
        section.causes,
        ({ advice, pullRequest }) => `${formatAdvice(advice)} ${pullRequest ?? ""}`,
      );

      const causes = [...byStep].flatMap(([step, those]) => {
        const last = named.has(step) ? null : those.at(-1);
        named.add(step);
        return those.map((cause) => (cause === last ? cause : { ...cause, advice: [] }));
      });
      return { ...section, causes };
    });
}

function problemSections(view: AuditView, suspects: readonly Suspect[], adviceOn: NodeAdvice): readonly AuditSection[] {
  const { corrective, revoked = [], behind = [], revocationSteps } = view;
  const { jobs, others } = splitBrokenResources(view.broken);
  const jobAdvice = ({ unit, node }: BrokenResource): Advice => {
    const agent = view.plans.find((plan) => plan.unit.id === unit && plan.unit.kind === "agent");
    return agent ? rolloutStatus(agent).advice : [recommendCommand("logs", unit, node)];
  };

  const lapses = overdueByKind(view.aging).map(
    ({ kind, overdue }) =>
      [`${kind.noun}s ${kind.lapse}`, agingLines(overdue).map(({ text }) => remark(phrase`${text}`))] as const,
  );

  return sectionsOf("problem", {
    "revoked access that still works": unitCauses(revoked, () => revocationSteps),
    "exposed secrets": unitCauses(view.exposedSecrets ?? [], () => [
      { ...recommendCommand("validate"), effect: "names the safe form; rotate each secret afterwards" },
    ]),
    "failing health checks": unhealthyCauses(corrective, suspects, adviceOn),
    "out of service": unitCauses(view.drained, ({ advice }) => advice),
    "no longer declared, and waiting for an answer": leftoverCauses(view.leftovers ?? []),
    "failed jobs": unitCauses(jobs, jobAdvice),
    "declared, but not working": unitCauses(others, () => []),
    ...Object.fromEntries(lapses),
    "behind on upgrades": unitCauses(behind, ({ unit, node }) => adviceOn(unit, node)),
    [UNREACHABLE_TITLE]: unreachableCauses(view, adviceOn),
    [DRIFT_TITLE]: driftCauses(
      corrective.filter((finding) => !isUnhealthy(finding)),
      adviceOn,
    ),
    "marked down, but outdated": downCauses(view.verdicts.filter(({ standing }) => standing !== "down")),
    "unreadable in the observed state": view.damaged.map(({ path, message }) =>
      remark(phrase`${code(path)} ${message}`),
    ),
  });
}

/** Gives each unit one line, unless its status only repeats one of the problems. */
function changeSections(view: AuditView): readonly AuditSection[] {
  const { plans, intentional, hadObservedState, behind = [] } = view;
  const troubled = new Set([...view.corrective, ...view.drained, ...behind].map(({ unit }) => unit));
  const pending = Map.groupBy(intentional, ({ unit }) => unit);
  const lineOf = (plan: UnitPlan): AuditCause | readonly AuditCause[] => {
    const { standing, advice } = rolloutStatus(plan);
    const findings = pending.get(plan.unit.id) ?? [];
    const unit = code(plan.unit.id);
    const nodes = nodesOf(findings);

    const secrets = rotatedSecrets(findings.map(({ item }) => item)).map(describeSecretChange);
    const why = [describeStatus(plan), ...secrets].join("; ");
    const isRepetition = standing === "silent" || (troubled.has(plan.unit.id) && plan.next.kind !== "stopped");
    if (nodes.length === 0)
      return advice.length === 0 || isRepetition ? [] : { words: phrase`${unit}: ${why}`, nodes, advice };

    const [failure] = standing === "failed" ? (plan.rollout?.failures.values() ?? []) : [];
    if (hadObservedState && failure !== undefined) {
      const cause = [describeOutcome(failure.node, failure.outcome, failure.message), ...secrets].join("; ");
      return { words: phrase`${nameChange(plan, nodes)}. ${cause}`, nodes, advice };
    }
    if (hadObservedState) return { words: phrase`${nameChange(plan, nodes)}: ${why}`, nodes, advice };

    const names = new Map(findings.map(({ item }) => [item.resource.id, nameResource(item)]));
    return { words: phrase`${unit} differs on ${nodeNames(nodes)}: ${list([...names.values()])}`, nodes, advice };
  };

  const byTitle = Map.groupBy(plans, (plan) => {
    const { standing, isUnknown } = rolloutStatus(plan);
    if (!hadObservedState) return "differs from the repository (no earlier run to compare with)";
    if (isUnknown) return UNKNOWN_RESULT;
    if (standing === "failed") return awaitsData(plan) ? AWAITING : FAILED;
    return ["rolled-back", "paused", "canceled"].includes(standing) ? "held" : "not rolled out yet";
  });

  const isProblem = (title: string): boolean => [FAILED, AWAITING, UNKNOWN_RESULT].includes(title);
  return [...byTitle]
    .sort(([a], [b]) => Number(isProblem(b)) - Number(isProblem(a)))
    .map(([title, own]) => ({
      title,
      kind: isProblem(title) ? "problem" : "change",
      causes: own.flatMap((plan) => [lineOf(plan)].flat().map((cause) => withAlertWords(cause, plan))),
    }));
}

/** The message of a failure can quote an application's log, so an alert has only its outcome. */
function withAlertWords(cause: AuditCause, plan: UnitPlan): AuditCause {
  const [failure] = plan.rollout?.failures.values() ?? [];
  if (failure === undefined || awaitsData(plan)) return cause;
  return { ...cause, withoutLog: phrase`${code(plan.unit.id)}: ${describeOutcome(failure.node, failure.outcome, "")}` };
}

const AWAITING = "waiting for data";
const FAILED = "not applied, because the rollout failed";

/** A waiting change only counts its nodes if there are more than this, so that it fits on one line. */
const MAX_NAMED_NODES = 3;

function nameChange(plan: UnitPlan, nodes: readonly string[]): Phrase {
  const unit = code(plan.unit.id);
  if (holdingRollback(plan) !== undefined || awaitsData(plan)) return unit;
  if (rolloutStatus(plan).standing === "failed") return phrase`a change of ${unit} is not on ${nodeNames(nodes)}`;
  return phrase`${unit} for ${nodes.length > MAX_NAMED_NODES ? plural(nodes.length, "node") : nodeNames(nodes)}`;
}

/** The hold of a rollback leaves its details to the board. */
function describeStatus(plan: UnitPlan): string {
  const rollback = holdingRollback(plan);
  if (rollback !== undefined) return describeHold(rollback).replace(/^Held/, "held");
  const { standing, detail } = rolloutStatus(plan);
  return detail === "" ? STATUS_LABELS[standing] : detail;
}

function holdingRollback({ next, heldBy }: UnitPlan): UnitPlan["heldBy"] {
  return next.kind === "stopped" && next.hold === "rolled-back" ? heldBy : undefined;
}

function noteSections(view: AuditView): readonly AuditSection[] {
  const { reports, broken, differingImages = [], leftoverFiles = [], undeclaredStacks = [] } = view;
  const failing = new Set(broken.map(({ node, detail }) => `${node} ${detail}`));
  const warnings = [
    ...nodeWarnings(reports),
    ...differingImages,
    ...leftoverFiles,
    ...undeclaredStacks,
    ...agingRemarks(view),
  ].filter(({ node, detail }) => !failing.has(`${node} ${detail}`));

  const secretless = reports.flatMap(({ host: node, items }) =>
    items.flatMap((item) => {
      const { secrets } = item.action_to_apply.params ?? {};
      return hasReason(item, "secret-absent") && Array.isArray(secrets) ? { node, item, secrets } : [];
    }),
  );

  return sectionsOf("note", {
    [FULL_DISKS_TITLE]: (view.fullDisks ?? []).map(diskCause),
    "ignored, but reset by a repair": grouped(
      view.ignoredBesideDrift,
      ({ unit, resource }) =>
        phrase`an apply also resets ${code(resource)}, so ${code(unit)} is not repaired automatically`,
    ),
    "not compared with the deployed version": grouped(
      view.unchecked,
      ({ unit, resource, why }) => phrase`${code(unit)} ${resource === null ? why : `${resource}: ${why}`}`,
    ),
    "secrets not compared (missing in this run)": grouped(
      secretless,
      ({ item, secrets }) => phrase`${code(itemName(item))} needs ${secrets.join(", ")}`,
    ),
    "logins that differ from the repository": unmanagedLogins(reports).map(({ nodes, account, text }) =>
      remark(phrase`${nodeNames(nodes)}: ${code(account)} ${text}`, nodes),
    ),
    "stale facts": grouped(staleFacts(reports), ({ detail }) => phrase`${detail}`),
    warnings: grouped(warnings, ({ resource, detail }) => phrase`${code(resource)} ${detail}`),
    "security updates and reboots, which are not drift": groupPendingUpdates(view.updates).map(
      ({ nodes, what, lists }) => remark(phrase`${nodeNames(nodes)}: ${what}; ${lists}`, nodes),
    ),
    "being changed by a run, not checked": grouped(view.atWork, ({ unit }) => code(unit)),
    "marked down": downCauses(view.verdicts.filter(({ standing }) => standing === "down")),
    "no longer ignored": view.expiredIgnores.map(({ host, resource, reason, until }) =>
      remark(
        phrase`${code(host)}: ${code(resource)} "${reason}" expired ${until}; remove it from drift.ignore, or set a later until`,
      ),
    ),
  });
}

function diskCause({ node, path, percent, bytes }: FullDisk): AuditCause {
  return {
    words: phrase`${code(node)}: the disk at ${code(path)} is ${percent}% full, of ${formatSize(bytes)}`,
    nodes: [node],
    advice: [recommendCommand("ssh", node, "--sudo", "--", "du", "-xhd2", path)],
    purpose: "to see what fills it",
  };
}

function agingRemarks({ aging }: AuditView): readonly Record<"node" | "resource" | "detail", string>[] {
  return aging
    .filter(({ overdue }) => !overdue)
    .map(({ node, name, kind, details }) => ({ node, resource: name, text: AGING_KINDS[kind].remark?.(details) }))
    .filter(({ text }) => text)
    .map(({ node, resource, text }) => ({ node, resource, detail: `needs attention: ${text}` }));
}

function sectionsOf(kind: AuditSection["kind"], all: Record<string, readonly AuditCause[]>): readonly AuditSection[] {
  return Object.entries(all).map(([title, causes]) => ({ title, kind, causes }));
}

function remark(words: Phrase, nodes: readonly string[] = []): AuditCause {
  return { words, nodes, advice: [] };
}

/** Puts the nodes with the same words in front of them. */
function grouped<Row extends { readonly node: string }>(
  rows: readonly Row[],
  wordsOf: (row: Row) => Phrase,
): readonly AuditCause[] {
  return [...Map.groupBy(rows, (row) => phraseText(wordsOf(row))).values()].flatMap((those) => {
    const [first] = those;
    const nodes = nodesOf(those);
    return first === undefined ? [] : remark(phrase`${nodeNames(nodes)}: ${wordsOf(first)}`, nodes);
  });
}

function leftoverCauses(leftovers: readonly OpenLeftover[]): readonly AuditCause[] {
  return unitCauses(leftovers, (leftover) => {
    const { unit, detail } = leftover;
    const nodes = leftovers.filter((other) => other.unit === unit && other.detail === detail).map(({ node }) => node);
    const commands = commandsFor(leftover, nodes);
    return commands.map((command) => ({ do: "run", command }));
  });
}

function unitCauses<Row extends { readonly node: string; readonly unit: string; readonly detail: string }>(
  rows: readonly Row[],
  adviceOf: (row: Row) => Advice,
): readonly AuditCause[] {
  return [...Map.groupBy(rows, ({ unit, detail }) => `${unit} ${detail}`).values()].flatMap((those) => {
    const [first] = those;
    const nodes = nodesOf(those);
    if (first === undefined) return [];
    const words = phrase`${code(first.unit)} on ${nodeNames(nodes)}: ${first.detail}`;
    return { words, nodes, advice: adviceForNodes(adviceOf(first), nodes, first.unit) };
  });
}

/** Groups the nodes that fail in the same way. If their messages differ, as by an address, the group shows only the code. */
function unreachableCauses({ unreachable, plans, outcomes }: AuditView, adviceOn: NodeAdvice): readonly AuditCause[] {
  // A node that a change may have cut off gets the step of that failed rollout.
  const cells = plans.flatMap((plan) => (rolloutStatus(plan).standing === "failed" ? plan.cells : []));
  const cutOff = new Set(
    cells.flatMap((cell) => (cell.state === "pending" && ["cut-off", "failed"].includes(cell.reason) ? cell.node : [])),
  );
  const adviceOf = ({ node, advice }: UnreachableNode): Advice =>
    cutOff.has(node)
      ? advice
      : firstAdvice(advice, ...plans.map(({ unit }) => adviceOn(unit.id, node)), auditAdvice(node));

  const codes = new Map(outcomes.map(({ node, outcome }) => [node, outcome]));
  const groups = Map.groupBy(unreachable, (node) =>
    node.behind.length > 0
      ? node.node
      : `${node.reason} ${codes.get(node.node)} ${adviceKey(adviceOf(node), node.node)}`,
  );

  return [...groups.values()].flatMap((those) => {
    const [first] = those;
    const nodes = nodesOf(those);
    if (first === undefined) return [];

    const isAlike = those.every(({ detail }) => detail === first.detail);
    const { outcome = "", message = "" } = outcomes.find(({ node }) => node === first.node) ?? {};
    // The code `unreachable` would only repeat "no answer".
    const error = [outcome === "unreachable" ? "" : outcome, isAlike ? message : ""].filter(Boolean).join(": ");
    const when = describeUnreachable({ ...first, since: first.since && formatTimestamp(first.since) }, true);
    const advice = adviceForNodes(adviceOf(first), nodes, "");

    return {
      words: phrase`${nodeNames(nodes)}: ${when}${error === "" ? "" : `: ${error}`}`,
      nodes,
      advice,
      ...(advice[0]?.do === "audit" && { purpose: `once ${nodes.length === 1 ? "it is" : "they are"} reachable` }),
    };
  });
}

function downCauses(verdicts: AuditView["verdicts"]): readonly AuditCause[] {
  return verdicts.map(({ node, standing, reason, by, since, message, advice }) => ({
    words: phrase`${code(node)} ${standing}: "${reason}" (${by}, ${since})${message === "" ? "" : `; ${message}`}`,
    nodes: [node],
    advice,
  }));
}
