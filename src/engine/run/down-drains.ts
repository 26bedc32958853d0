import { mergeDrains } from "../../model/observed/drain.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { attemptedWaves } from "../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import type { Availability, BalancedDownNode } from "../../plan/waves/availability.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import { drainsOfCommands, runDrainCommand, undoDrain } from "./drains.ts";
import type { DrainContext, FinishedVisit } from "./rollout-run.ts";

/** Records a node that is marked down as drained. That has to be pushed before its commands run. */
export function recordDownDrain({ node, role, hosts }: BalancedDownNode, { recorder }: DrainContext): void {
  const marker = recorder.markerOn(node.name, unitOfOwner(role.name));
  if (marker === undefined) return;

  const added = drainsOfCommands(hosts.map((host) => ({ role, host, node })));
  const drained = mergeDrains([
    ...(marker.drained ?? []),
    ...added.map((drain) => ({ ...drain, was_down: true as const, is_unjudged: true as const })),
  ]);
  recorder.mark(node.name, { ...marker, drained });
}

/** Records that nothing remains to be judged about that drain. */
export function settleDownDrain({ node, role }: BalancedDownNode, { recorder }: DrainContext): void {
  const marker = recorder.markerOn(node.name, unitOfOwner(role.name));
  if (marker?.drained === undefined) return;
  recorder.mark(node.name, { ...marker, drained: marker.drained.map(({ is_unjudged: _, ...drain }) => drain) });
}

/** Puts back the nodes whose drain a killed run has not judged, so that the checks are compared with the time before it. */
export async function undoUnjudgedDownDrains(availability: Availability, context: DrainContext): Promise<void> {
  for (const { node: name, role: drainedRole, markers, hosts } of availability.drainedDownNodes) {
    const drains = markers.flatMap(({ drained = [] }) => drained);
    const node = nodeIn(context.state, name);
    const role = availability.versions.running(drainedRole, name);
    if (node && role && drains.some((drain) => drain.role === drainedRole && drain.is_unjudged))
      await undoDownDrain({ node, role, hosts }, "", context);
  }
}

/** Takes it out of its load balancers. A failure is only reported, because the node was in them anyway. */
export async function takeOutDownNode(
  { node, role, hosts }: BalancedDownNode,
  context: DrainContext,
): Promise<FinishedVisit> {
  const results = await Promise.all(hosts.map((host) => runDrainCommand({ role, host, node }, "out", context)));
  const failure = results.find((result) => result !== null);
  const message =
    failure === undefined
      ? "it is marked down, and was taken out of service"
      : `${failure.message}; it is marked down, and may get requests as soon as it returns`;
  return { unit: unitOfOwner(role.name), outcome: { node: node.name, outcome: "skipped", message }, reports: [] };
}

/** Puts it back, because the service has failed without it. The next run tries again. */
export async function undoDownDrain(
  { node, role, hosts }: Omit<BalancedDownNode, "hasSubstitute">,
  reason: string,
  context: DrainContext,
): Promise<FinishedVisit> {
  const unit = unitOfOwner(role.name);
  const commands = hosts.map((host) => ({ role, host, node }));
  const { message, isUndone } = await undoDrain(commands, reason, context);

  const marker = context.recorder.markerOn(node.name, unit);
  if (isUndone && marker !== undefined) {
    const { drained = [], ...undrained } = marker;
    const others = drained.filter((drain) => drain.role !== role.name);
    context.recorder.mark(node.name, others.length === 0 ? undrained : { ...undrained, drained: others });
  }

  const outcome = { node: node.name, outcome: "not-converged", message, cause: { kind: "witness" } } as const;
  return { unit, outcome, reports: [], isRepair: true };
}

/** Returns whether a node lacks a change that another node of its stage has got, such as a password or a leaver's removal. */
export function isBehindItsStage(
  node: string,
  plans: readonly UnitPlan[],
  { recorder }: DrainContext,
  isInSameStage: (other: string) => boolean,
): boolean {
  return plans.some((plan) => {
    const { unit, cells } = plan;
    const cell = cells.find((candidate) => candidate.node === node);
    if (cell?.state !== "pending" || !unit.enforced) return false;

    const peers = cells.filter((other) => other !== cell && isInSameStage(other.node));
    const isApplied = peers.some(({ state }) => state === "applied");
    if (unit.kind !== "role") return isApplied && attemptedWaves(plan).flat().includes(node);

    const own = recorder.markerOn(node, unit.id)?.proved;
    const isOutdated = own?.digest !== unit.targets.find((target) => target.node === node)?.digest;
    if (isApplied) return isOutdated || cell.reason === "secret-changed";

    // The stage may have got one version during the mark, and now wait for the next.
    const proofs = peers.flatMap((other) => recorder.markerOn(other.node, unit.id)?.proved ?? []);
    return proofs.some(
      ({ unit_digest, at }) => unit_digest !== own?.unit_digest && Date.parse(at) > Date.parse(own?.at ?? ""),
    );
  });
}
