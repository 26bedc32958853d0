import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ChangeRequest, Step } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { runningInvocations } from "../../model/node/watched-processes.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { type RestartTarget, restartTargets } from "../../plan/restart/restart-targets.ts";
import { restartedServices } from "../../resources/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { Assignment } from "../../units/contract.ts";
import { confirmDamage, findDamage } from "../isolation/confirm-damage.ts";
import { withDamage } from "../isolation/describe-damage.ts";
import type { Isolation } from "../isolation/isolation.ts";
import { healthCheckIds } from "../node/health-expectation.ts";
import { compareWithFacts, type ObservedNode, withoutChanges } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { applySteps } from "../visit/converge-node.ts";
import { withLostUnits } from "../visit/lost-units.ts";
import { rebootNode, withBootedKernel } from "../visit/needed-reboot.ts";
import { waitForHealth } from "../visit/waits.ts";
import { judgeRestartedNode } from "./judge-restarted-node.ts";

export type RestartAction = "restart" | "reboot";

type Instances = Readonly<Record<string, string>>;

interface Attempt {
  readonly action: RestartAction;
  /** The full names of the services to restart. Empty means all. */
  readonly services: readonly string[];
  readonly digest: string;
  /** The boot id or the services' invocation ids before the first attempt. A changed id proves a restart. */
  readonly instances: Instances;
  /** Whether an earlier run began this attempt, so that its steps may still be running. */
  readonly wasInterrupted: boolean;
}

interface RestartedNode {
  readonly outcome: NodeOutcome;
  /** The last observation, or null if the node could not be read again. */
  readonly after: ObservedNode | null;
}

const BOOT = "boot";

/** Returns the ids that a restart replaces: the node's boot id, or the instance of each service. */
export function serviceInstancesOf(action: RestartAction, observed: ObservedNode): Instances {
  const { work, facts } = observed;
  if (action === "reboot") return { [BOOT]: facts.identity.bootId ?? "" };
  const services = work.roles.flatMap(restartedServices);
  return Object.fromEntries(services.map((service) => [service.key, service.state(facts)?.instance ?? ""]));
}

/** Restarts the services of the observed roles, or reboots the node, unless that has happened. Then it judges the node. */
export async function restartNode(isolation: Isolation, run: RunContext, attempt: Attempt): Promise<RestartedNode> {
  const { action, services, digest, instances } = attempt;
  const { before, unit } = isolation;
  const node = before.work.node.name;
  const unanswered = (message: string): RestartedNode => ({
    outcome: { node, outcome: "unknown", message },
    after: null,
  });
  let current = withoutChanges(before);
  if (attempt.wasInterrupted) {
    // Claiming the node waits for the steps of the earlier run.
    const claimed = await applySteps(current, [], run);
    if (claimed.kind === "failure") return unanswered(claimed.message);
    current = claimed.after;
  }
  const now = serviceInstancesOf(action, { ...current, work: before.work });
  const isDue = (key: string): boolean => now[key] === (instances[key] ?? now[key]);
  let booted: ObservedNode | null = null;
  if (action === "reboot" && isDue(BOOT)) {
    const { bootId } = current.facts.identity;
    const result = bootId === null ? withoutBootId(node) : await rebootNode(current, { bootId, digest }, run);
    if ("outcome" in result) return { outcome: result, after: current };
    current = booted = result;
  }
  const { facts } = current;
  const dueTargets = (role: Assignment): readonly RestartTarget[] =>
    restartTargets(role, services).filter(({ service }) => {
      const state = service.state(facts);
      return (isDue(service.key) || state?.isHalfStarted === true) && !state?.isJob;
    });
  const steps = action === "restart" ? restartSteps(before, dueTargets) : [];
  const done = await applySteps(current, steps, run, healthWaitOf(before, steps.length === 0 ? null : current.facts));
  if (done.kind === "failure") return unanswered(done.message);
  const first = compareWithFacts(before.work, done.after.facts, done.after.startedAt, done.after.finishedAt);
  const judged = judgeRestartedNode(first, action, run, {
    before,
    steps,
    results: done.results,
    ...(action === "reboot" && { booted: booted ?? before }),
  });
  // Health checks have been judged by their own rules.
  const counts = ({ resource }: DriftEntry): boolean => !isHealthCheck(resource.spec);
  const damage =
    judged.outcome === "converged"
      ? await confirmDamage(isolation, first, run, counts)
      : findDamage(isolation, first, counts);
  const { after } = damage;
  const declared = withDamage(judged, damage, { unit, first }, run);
  if (action === "restart")
    return { outcome: withDependents(declared, before.work.roles.flatMap(dueTargets), facts, after.facts), after };
  const outcome = await withLostUnits(declared, after, { digest, wasReported: false }, run);
  return { outcome: booted === null ? outcome : withBootedKernel(outcome, booted), after };
}

function withoutBootId(node: string): NodeOutcome {
  return { node, outcome: "failed", message: "it reports no boot id, so a reboot could not be verified" };
}

/** All validators run first, so that a broken configuration leaves every service running. */
function restartSteps(
  { work }: ObservedNode,
  targetsOf: (role: Assignment) => readonly RestartTarget[],
): readonly Step[] {
  const resources = work.everyRole.flatMap((role) => role.resources);
  return work.roles.flatMap((role) => {
    const restarts = targetsOf(role).map(({ service, parts }) => ({
      id: service.id,
      ...service.restart(resources, parts),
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

/** Waits as after a change. Without `earlier` facts, every service counts as just started. */
function healthWaitOf({ work }: ObservedNode, earlier: NodeFacts | null): Pick<ChangeRequest, "healthWait"> {
  const ids = [...new Set([...healthCheckIds(work.roles), ...(work.health?.passed ?? [])])];
  const checks = waitForHealth(work, ids).healthWait?.checks;
  return {
    healthWait: {
      ms: Math.max(0, ...work.roles.map(({ healthWaitMs }) => healthWaitMs)),
      known: earlier === null ? [] : runningInvocations(earlier),
      continues: true,
      ...(earlier !== null && work.crashWatch && { watch: work.crashWatch }),
      ...(checks && { checks: { ...checks, onFailure: [] } }),
    },
  };
}
