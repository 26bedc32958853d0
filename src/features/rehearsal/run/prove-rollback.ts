import type { DesiredState } from "../../../desired/desired-state.ts";
import type { RehearsalProblem } from "../../../model/rehearsal/report.ts";
import { withForcedFailure } from "../plan/forced-failure.ts";
import type { RehearsalPlan } from "../plan/plan-rehearsal.ts";
import type { Difference } from "./differences.ts";
import { type Findings, findingsOfRun, hasPassed, NO_FINDINGS } from "./findings.ts";
import type { RehearsedFleet } from "./rehearsed-fleet.ts";

export interface RollbackProof extends Findings {
  /** The units whose rollback was not proved, one sentence each. */
  readonly notes: readonly string[];
  /** Whether any rollback ran. */
  readonly hasRun: boolean;
}

/** What differs on the machines, compared with the base and with the change. */
interface Comparison {
  readonly fromBase: readonly Difference[];
  readonly fromHead: readonly Difference[];
}

/** Returns the changed units whose rollback a rehearsal can run. */
export function unitsWithRollback({ changes, head }: RehearsalPlan): readonly string[] {
  return changes
    .filter(({ unit, nodes }) => nodes.length > 0 && withForcedFailure(head, unit, nodes) !== null)
    .map(({ unit }) => unit);
}

/**
 * Makes each changed unit fail after its last step, on machines that have the base, and checks that its rollback
 * leaves them as they were. The unit is then applied, because the next one may need it.
 */
export async function proveRollbacks(
  fleet: RehearsedFleet,
  plan: RehearsalPlan & { readonly base: DesiredState },
  waitUntilSettled: (check: () => Promise<Findings>) => Promise<Findings>,
): Promise<RollbackProof> {
  const { head } = plan;
  const compare = async (): Promise<Comparison> => {
    const [fromBase, fromHead] = await Promise.all([fleet.check(plan.base), fleet.check(head)]);
    return { fromBase, fromHead };
  };
  const notes: string[] = [];
  let hasRun = false;

  const remaining = new Set(unitsWithRollback(plan));
  for (const { unit, nodes } of plan.changes) {
    const failing = remaining.delete(unit) ? withForcedFailure(head, unit, nodes) : null;
    if (failing !== null) {
      const before = await compare();

      // On a node that the change adds, or takes the role from, the run would succeed and leave differences.
      const { outcomes } = await fleet.apply(failing, { unit, nodes, ignoresStageOrder: true });
      const own = outcomes.filter(({ node }) => nodes.includes(node));
      const broken = own.filter(({ outcome }) => outcome === "failed-rollback" || outcome === "locked-out");
      if (broken.length > 0)
        return {
          failures: broken.map(({ node, message }) => ({ node, unit, message })),
          doubts: [],
          notes,
          hasRun: true,
        };

      const restored = own.filter(({ outcome }) => outcome === "rolled-back").map(({ node }) => node);
      hasRun ||= restored.length > 0;

      // Where the change stayed, the plan has said so beforehand. That may also affect the health of other nodes.
      const stayed = nodes.filter(
        (node) =>
          own.some((outcome) => outcome.node === node) && !restored.includes(node) && hasSteps(before, unit, node),
      );
      if (stayed.length > 0) notes.push(`${unit} is not rolled back on ${stayed.join(", ")}; the plan says why.`);

      const judged = ({ node, isHealth }: Difference): boolean =>
        stayed.length === 0 || (!isHealth && restored.includes(node ?? ""));
      const findings = await waitUntilSettled(async () => ({
        failures: leftovers(before, await compare(), judged),
        doubts: [],
      }));
      if (!hasPassed(findings)) return { ...findings, notes, hasRun };
    }

    if (remaining.size === 0) break;
    if (!hasPassed(findingsOfRun(await fleet.apply(head, { unit })))) {
      notes.push(`The rollback of ${[...remaining].join(", ")} was not tried, because ${unit} does not work alone.`);
      break;
    }
  }
  return { ...NO_FINDINGS, notes, hasRun };
}

function hasSteps({ fromHead }: Comparison, unit: string, node: string): boolean {
  return fromHead.some((difference) => difference.unit === unit && difference.node === node && !difference.isHealth);
}

/** Returns what the change asked for and is still there, and what the base asked for and is no longer there. */
function leftovers(
  before: Comparison,
  after: Comparison,
  isJudged: (difference: Difference) => boolean,
): readonly RehearsalProblem[] {
  const missingIn = (others: readonly Difference[]) => (difference: Difference) =>
    !others.some(({ key }) => key === difference.key);
  const broken = after.fromBase.filter(missingIn(before.fromBase)).filter(isJudged);
  const isRead = ({ node }: Difference): boolean =>
    !after.fromHead.some((difference) => difference.node === node && difference.resource === null);

  // A rollback keeps a new directory that a service has written into.
  const applied = before.fromHead
    .filter(({ isHealth, mayStay }) => !isHealth && !mayStay)
    .filter(missingIn([...after.fromHead, ...broken]))
    .filter((difference) => isRead(difference) && isJudged(difference));

  return [
    ...applied.map(({ node, unit, resource }) => ({
      node,
      unit,
      message: `${resource} is still in effect after the rollback`,
    })),
    ...broken.map(({ node, unit, message }) => ({ node, unit, message: `after the rollback, ${message}` })),
  ];
}
