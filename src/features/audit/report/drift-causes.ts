import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { adviceForNodes, adviceKey, firstAdvice } from "../../../model/combine-advice.ts";
import { type Advice, recommendCommand } from "../../../model/next-step.ts";
import { nodeDataWarning } from "../../../model/node/planned-container.ts";
import {
  code,
  joinPhrases,
  list,
  nodeNames,
  type Phrase,
  phrase,
  phraseText,
  pullRequestLink,
} from "../../../output/text/phrase.ts";
import { reasonList } from "../../../output/text/reason-list.ts";
import { repairAdvice } from "../../../plan/deployed/repairs.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { adviseTriedRollback } from "../../../plan/record/return-advice.ts";
import type { NodeFinding } from "../../../plan/status/excluded-findings.ts";
import { isManualEdit } from "../../../plan/status/repair-step.ts";
import { earliestDiscovery } from "../../../plan/status/summarize-drift-items.ts";
import { TRIGGERED_REASONS } from "../../../resources/due-restart.ts";
import type { AuditCause } from "./audit-view.ts";
import { describeDifference, nameResource } from "./describe-difference.ts";
import { isUnhealthy, type Suspect } from "./suspects.ts";

/** Returns the next step for a unit on one node. */
export type NodeAdvice = (unit: string, node: string) => Advice;

/** Indexes the steps that the board shows. A node that waits for a change is repaired to its deployed version. */
export function nodeAdviceOf(plans: readonly UnitPlan[]): NodeAdvice {
  const cells = new Map(
    plans.flatMap((plan) => plan.cells.map((cell) => [`${cell.unit} ${cell.node}`, cell] as const)),
  );

  // The deployed version of an upgrade belongs to an earlier unit than the plan that has it.
  const deployed = new Map(
    plans.flatMap((plan) =>
      plan.deployed.map((version) => [`${version.unit} ${version.node}`, { plan, version }] as const),
    ),
  );

  return (unit, node) => {
    const cell = cells.get(`${unit} ${node}`);
    const own = deployed.get(`${unit} ${node}`);
    if (own?.version.isAdopted) return [];
    const repair = own && repairAdvice({ ...own.plan, deployed: [own.version] });
    return firstAdvice(repair?.advice ?? [], cell?.state === "pending" ? cell.advice : []);
  };
}

/** Groups the nodes that have the same difference and need the same step. A restart that a repair will cause is no cause. */
export function driftCauses(findings: readonly NodeFinding[], adviceOn: NodeAdvice): readonly AuditCause[] {
  const described = [...Map.groupBy(findings, ({ node }) => node).values()].flatMap((onNode) => {
    const isShared = onNode.some(({ unit }) => unit !== onNode[0]?.unit);
    const followers = onNode.filter((one) => onNode.some((other) => follows(one, other)));
    return onNode
      .filter((finding) => !followers.includes(finding))
      .map((finding) => {
        const { unit, node, item } = finding;
        // The repair of one cause must not undo another role's edit, which may be worth keeping.
        const steps = adviceOn(unit, node).map((step) => (isShared && step.do === "apply" ? { ...step, unit } : step));
        const needsLog =
          finding.cause !== undefined && reasonList(item).includes("crash-loop") && steps[0]?.do === "check";
        const advice = needsLog ? [recommendCommand("logs", unit, node)] : steps;
        const effect = describeEffect(
          advice,
          isManualEdit(item),
          followers.filter((other) => follows(other, finding)),
        );
        return {
          ...finding,
          advice,
          effect: phrase`${describeCause(finding)}${effect}${describeDataRisk(finding)}`,
          what: describeDifference(item, { hasCause: finding.cause !== undefined }),
        };
      });
  });
  const alike = Map.groupBy(described, ({ unit, node, what, effect, advice }) =>
    JSON.stringify([unit, phraseText(what), phraseText(effect), adviceKey(advice, node)]),
  );

  return [...alike.values()].flatMap((those) => {
    const [first] = those;
    if (first === undefined) return [];

    const nodes = nodesOf(those);
    const advice = adviceForNodes(first.advice, nodes, first.unit);
    return {
      words: phrase`${first.what} on ${nodeNames(nodes)}${first.effect}`,
      nodes,
      advice,
      since: earliestDiscovery(those.map(({ item }) => item)),
      ...(isRepair(advice) && { purpose: "to repair that" }),
    };
  });
}

function describeCause({ cause }: NodeFinding): Phrase {
  return cause === undefined ? [] : phrase`: ${cause}`;
}

function describeDataRisk({ item }: NodeFinding): Phrase {
  const warning = nodeDataWarning({ params: item.action_to_apply.params ?? {} });
  return warning === null ? [] : phrase`; with apply, ${warning}`;
}

function follows(finding: NodeFinding, cause: NodeFinding): boolean {
  const { because } = finding.item.action_to_apply.params ?? {};
  if (finding === cause || !Array.isArray(because) || !because.includes(cause.item.resource.id)) return false;
  return reasonList(finding.item).every((reason) => TRIGGERED_REASONS.has(reason));
}

function isRepair([step]: Advice): boolean {
  return step?.do === "apply" || step?.do === "reconcile";
}

function describeEffect(advice: Advice, isEdited: boolean, followers: readonly NodeFinding[]): Phrase {
  const overwrites = isEdited && isRepair(advice);
  const restarted = followers.filter(({ item }) => reasonList(item).includes("restart-due"));
  const effects = [
    ...(overwrites ? [phrase`overwrites the edit`] : []),
    ...(restarted.length === 0 ? [] : [phrase`restarts ${list(restarted.map(({ item }) => nameResource(item)))}`]),
  ];
  const actor = advice[0]?.do === "reconcile" ? "the next reconcile" : "a repair";
  return effects.length === 0 ? [] : phrase`; ${actor} ${joinPhrases(effects, " and ")}`;
}

/** Describes each unhealthy unit once for each change that preceded it, newest first, and once for its other nodes. */
export function unhealthyCauses(
  findings: readonly NodeFinding[],
  suspects: readonly Suspect[],
  adviceOn: NodeAdvice,
): readonly AuditCause[] {
  const suspected = suspects.map(({ nodes }) => new Set(nodes));
  const groups = Map.groupBy(findings.filter(isUnhealthy), ({ unit, node }) => {
    const index = suspects.findIndex((suspect, at) => suspect.unit === unit && suspected[at]?.has(node));
    return index < 0 ? unit : index;
  });

  const afterChanges = suspects.map((suspect, index): AuditCause => {
    const { unit, nodes, at, change, stage, isIrreversible = false } = suspect;
    const { pullRequest, commit } = change;
    const name = pullRequest === null ? phrase`commit ${commit.slice(0, 12)}` : pullRequestLink(pullRequest);
    return {
      words: phrase`${describeUnhealthy(unit, groups.get(index) ?? [])}. Its last change there was ${name}, at ${formatTimestamp(at)}`,
      nodes,
      // On its pull request, a rollback knows its stages, covers all roles of the release, and prepares the revert.
      advice: adviseTriedRollback({ unit: pullRequest === null ? unit : "", ...(stage && { stage }) }, isIrreversible),
      ...(!isIrreversible && { pullRequest }),
    };
  });

  const others = [...groups].flatMap(([unit, own]) => {
    if (typeof unit !== "string") return [];
    const nodes = nodesOf(own);
    return {
      words: describeUnhealthy(unit, own),
      nodes,
      advice: adviceForNodes(adviceOn(unit, nodes[0] ?? ""), nodes, unit),
    };
  });
  return [...afterChanges, ...others];
}

function describeUnhealthy(unit: string, findings: readonly NodeFinding[]): Phrase {
  const symptoms = new Map(
    findings.map(({ item, cause }) => [
      `${item.resource.id} ${cause}`,
      cause === undefined ? describeDifference(item) : phrase`${describeDifference(item)} (${cause})`,
    ]),
  );
  return phrase`${code(unit)} is unhealthy on ${nodeNames(nodesOf(findings))}: ${list([...symptoms.values()], 3)}`;
}

export function nodesOf(findings: readonly { readonly node: string }[]): readonly string[] {
  return [...new Set(findings.map(({ node }) => node))];
}
