import { listClosedPorts } from "../../engine/node/closed-ports.ts";
import type { ObservedNode } from "../../engine/node/observe-node.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { unitId } from "../../model/unit.ts";
import { isStoppedStack } from "../../resources/compose/find-stack.ts";
import { restartedServices } from "../../resources/declared-services.ts";
import type { Assignment } from "../../units/contract.ts";
import type { ActionAttempt, ActionOnNode, ActionRefusal, NodeTask, OperatorAction } from "./actions/contract.ts";
import { finishRestart } from "./finish-restart.ts";
import { judgeRestartedNode } from "./judge-restarted-node.ts";
import { fullServiceNames, type RestartTarget, restartableNames, restartTargets } from "./restart-targets.ts";

/** Returns the action that restarts the services of a role. `typed` are those that the operator named, or none for all. */
export function restartAction(typed: readonly string[]): OperatorAction {
  return {
    name: "restart",
    interrupts: true,
    needsFinishedChanges: true,
    prepare: (role, roles) => {
      const services = resolveServices(typed, roles);
      return "code" in services ? services : restartTask(role ?? "", services);
    },
  };
}

function restartTask(role: string, services: readonly string[]): NodeTask {
  return {
    arguments: services.length === 0 ? {} : { services: [...services] },
    whyUnfit: (roles) => whyNoServices(role, roles, services),
    targets: (roles) => {
      const targets = roles.flatMap((assignment) => restartTargets(assignment, services));
      return {
        services: targets.map(({ service }) => service.name.name),
        stops: targets.flatMap(({ stops }) => stops),
      };
    },
    instancesOf: ({ work, facts }) =>
      Object.fromEntries(
        work.roles.flatMap(restartedServices).map((service) => [service.key, service.state(facts)?.instance ?? ""]),
      ),
    perform: (attempt, run) => restartServices(services, attempt, run),
    recheck: (observed, run) => judgeRestartedNode(observed, "restart", run),
  };
}

/** Returns the full names of the typed services. Without an applied role, each node is left out with its own reason. */
function resolveServices(typed: readonly string[], roles: readonly Assignment[]): readonly string[] | ActionRefusal {
  if (roles.length === 0) return typed;

  const names = new Set<string>();
  for (const entry of typed) {
    const matches = fullServiceNames(entry, roles);
    const [name, other] = matches;
    if (name === undefined) {
      const hint = `these can be restarted: ${restartableNames(roles).join(", ") || "none"}`;
      return { code: "unknown-service", message: `the role runs no service ${entry} on these nodes`, hint };
    }

    if (other !== undefined) {
      const hint = `write ${matches.map((match) => `--service ${match}`).join(" or ")}`;
      return { code: "usage", message: `the role has several services named ${entry}`, hint };
    }

    names.add(name);
  }
  return [...names].sort();
}

function whyNoServices(role: string, [verified]: readonly Assignment[], services: readonly string[]): string | null {
  if (verified === undefined) return `no version of ${unitId("role", role)} from main is applied there`;
  if (restartTargets(verified, services).length > 0) return null;

  const stopped = verified.resources.find(isStoppedStack);
  if (stopped !== undefined) return `${stopped.spec.id} has state: stopped; to start it, merge state: present`;
  return `${unitId("role", role)} declares no started ${services.join(" or ") || "service"} there`;
}

async function restartServices(
  services: readonly string[],
  { isolation, current, isDue }: ActionAttempt,
  run: RunContext,
): Promise<ActionOnNode> {
  const { before } = isolation;
  const { facts } = current;
  const dueTargets = (role: Assignment): readonly RestartTarget[] =>
    restartTargets(role, services).filter(({ service }) => {
      const state = service.state(facts);
      return (isDue(service.key) || state?.isHalfStarted === true) && !state?.isJob;
    });

  const { outcome, after } = await finishRestart(isolation, { current, steps: restartSteps(before, dueTargets) }, run);
  if (after === null) return { outcome, after };
  const named = withDependents(outcome, before.work.roles.flatMap(dueTargets), facts, after.facts);
  const closed = outcome.outcome === "converged" ? listClosedPorts({ ...after, work: before.work }) : [];
  return { outcome: { ...named, message: [named.message, ...closed].filter(Boolean).join("; ") }, after };
}

/** All validators run first, so that a broken configuration leaves every service running. */
function restartSteps(
  { work, facts }: ObservedNode,
  targetsOf: (role: Assignment) => readonly RestartTarget[],
): readonly Step[] {
  const resources = work.everyRole.flatMap((role) => role.resources);
  return work.roles.flatMap((role) => {
    const restarts = targetsOf(role).map(({ service, parts }) => ({
      id: service.id,
      ...service.restart(resources, parts, facts),
    }));

    const step = (resource: string, action: string, operations: Step["operations"]): readonly Step[] =>
      operations.length === 0 ? [] : [{ role: role.name, resource, action, needs: [role.name], operations }];
    return [
      ...restarts.flatMap(({ id, validation }) => step(id, "validate", validation)),
      ...restarts.flatMap(({ id, operations }) => step(id, "restart", operations)),
    ];
  });
}

/** Names the units that systemd has restarted together with the targets, which only the node knows. */
function withDependents(
  outcome: NodeOutcome,
  targets: readonly RestartTarget[],
  before: NodeFacts,
  after: NodeFacts,
): NodeOutcome {
  if (outcome.outcome !== "converged") return outcome;

  const own = new Set(targets.map(({ service }) => service.key));
  const isRestarted = (key: string): boolean => before.units.get(key)?.invocation !== after.units.get(key)?.invocation;
  const dependents = targets
    .flatMap(({ service }) =>
      (before.units.get(service.key)?.dependents ?? []).map((name) => ({ ...service.name, name })),
    )
    .filter((unit) => !own.has(unitKey(unit)) && isRestarted(unitKey(unit)));
  const names = [...new Set(dependents.map(({ name }) => name))];
  return { ...outcome, message: names.length === 0 ? "" : `systemd also restarted ${names.join(", ")}` };
}
