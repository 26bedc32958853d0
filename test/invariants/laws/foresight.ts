import type { PlanDocument } from "../../../src/model/document/plan-document.ts";
import type { Step } from "../../../src/model/node/node-operation.ts";
import { RELEASED_ROLE_PREFIX } from "../../../src/plan/drift/steps.ts";

export interface SentSteps {
  readonly node: string;
  readonly steps: readonly Step[];
}

/**
 * Checks the foresight invariant: a run executes no command and touches no resource or node that the plan for the same
 * commit and state did not show, as certain or as conditional. Returns a line for each violation.
 */
export function unplanned(plan: PlanDocument, sent: readonly SentSteps[]): string[] {
  return sent.flatMap(({ node: host, steps }) => {
    // A plan lists the commands of a load balancer with the node that it drains.
    const node = /^drain (?:in|out) (\S+)$/.exec(steps[0]?.role ?? "")?.[1] ?? host;
    const isAnnounced = plan.warnings.some(({ code, message }) => code === "drained" && message.startsWith(`${node} `));
    const isDown = plan.warnings.some(({ message }) => message.startsWith(`${node} is marked down, so the run takes`));
    // The warning about a node that returns also says that it may go out again.
    if (isAnnounced && steps[0]?.role.startsWith(isDown ? "drain out" : "drain ")) return [];
    const items = plan.units
      .flatMap(({ groups, repairs = [], stages = [] }) => {
        // What a plan shows for a stage that waits for approval is not part of this run.
        const waits = stages.some(({ state, nodes }) => state === "approval" && nodes.includes(node));
        return [...(waits ? [] : groups), ...repairs.flatMap((repair) => repair.groups)];
      })
      .flatMap((group) => (group.nodes.includes(node) ? group.items : []));
    return steps.flatMap(({ role, resource, operations, phase }) => {
      // Bringing back what a change broke in another role is part of the rollback that its plan promised.
      if (phase === "rollback") return [];
      const shown = items.filter(
        (item) =>
          item.role === role.replace(RELEASED_ROLE_PREFIX, "") &&
          (item.resource === resource || item.resource.endsWith(`:${resource}`)),
      );
      const commands = operations.flatMap((operation) =>
        operation.do === "run-step" ? operation.step.run : operation.do === "run-command" ? operation.run : [],
      );
      if (plan.units.some(({ unit, rechecked }) => unit === `role:${role}` && rechecked?.includes(node))) return [];
      if (commands.length === 0) return shown.length === 0 ? [`${resource} was touched on ${node}, unplanned`] : [];
      const planned = items.flatMap(({ runs }) => runs.map(({ text }) => text));
      return commands
        .filter((command) => !planned.includes(command.replace(/^export NODE=\S+ NODE_ADDRESS=\S+\n/, "")))
        .map((command) => `"${command}" ran on ${node}, unplanned`);
    });
  });
}
