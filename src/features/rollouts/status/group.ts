import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { GroupStatus } from "../../../plan/groups/group-status.ts";
import { renderGroup } from "./render-group.ts";
import { groupJson } from "./rollouts-json.ts";

const GOOD: ReadonlySet<GroupStatus["state"]> = new Set(["pending", "running", "completed"]);

/**
 * Builds the result of `rollout status`, `get` or `nodes` for an upgrade group. It exits with 1 if the group has
 * stopped or failed.
 */
export function groupStatusResult(group: GroupStatus): CommandResult {
  const exitCode = GOOD.has(group.state) ? EXIT.ok : EXIT.failed;
  return { exitCode, document: groupJson(group), text: (paint) => renderGroup(group, paint) };
}

/** Sends a signal to each component of an upgrade group. It fails only if every component refuses. */
export async function signalGroup(
  { id, components, next }: GroupStatus,
  say: string,
  signal: (unit: string) => Promise<CommandResult>,
): Promise<CommandResult> {
  const units = components.filter(({ status }) => status !== null).map(({ unit }) => unit);
  const answers: CommandResult[] = [];
  // Components are rolled back in reverse order.
  for (const unit of say === "rollback" ? units.toReversed() : units) answers.push(await signal(unit));

  const taken = answers.filter(({ exitCode }) => exitCode === EXIT.ok);
  const failed = components.find(({ status }) => status?.standing === "failed");
  if (taken.length === 0 && failed !== undefined && say === "resume")
    return refused(
      { code: "wrong-state", message: `${id} stopped because ${failed.unit} failed`, hint: next },
      EXIT.refused,
    );

  const reported = taken.length === 0 ? answers.slice(0, 1) : taken;
  return {
    exitCode: reported[0]?.exitCode ?? EXIT.refused,
    document: { id, signal: say, components: answers.map(({ document }) => document) },
    text: (paint) => reported.map(({ text }) => text(paint)).join("\n"),
  };
}

/** For `skip GROUP COMPONENT`, returns that component's unit and the nodes of its rollout that do not have it yet. */
export function componentToSkip(
  { components }: GroupStatus,
  [name, ...others]: readonly string[],
  plans: readonly UnitPlan[],
): { readonly unit: string; readonly nodes: readonly string[] } | null {
  const unit = components.find((component) => component.component === name || component.unit === name)?.unit;
  const plan = plans.find((candidate) => candidate.unit.id === unit);
  // A node of that name is skipped in every component, as before.
  if (plan === undefined || others.length > 0 || plan.cells.some(({ node }) => node === name)) return null;
  const { nodes = new Map(), failures = new Map() } = plan.rollout ?? {};
  const open = [...nodes.values()].flatMap(({ node, state }) => (state === "succeeded" ? [] : node));
  const lacking = [...new Set([...open, ...failures.keys()])];
  // Without such nodes, the signal is refused with the reason.
  return { unit: plan.unit.id, nodes: lacking.length > 0 ? lacking : plan.cells.slice(0, 1).map(({ node }) => node) };
}
