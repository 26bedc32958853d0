import type { Node, Role } from "../../desired/desired-state.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { Availability } from "../../plan/stages/availability.ts";
import {
  drainEntry,
  recordedDrainHosts,
  recordedDrainRoles,
  roleOfDrainEntry,
} from "../../plan/stages/drain-record.ts";
import { quote } from "../../shell/text.ts";
import type { CommandFailure } from "../visit/visits.ts";
import type { DrainContext } from "./rollout-run.ts";

/** Returns what a marker must record before a node is drained for these roles. */
export function drainMarkerEntries(
  node: string,
  roles: readonly Role[],
  availability: Availability,
): readonly string[] {
  return roles.flatMap((role) => {
    const balancers = availability.hosts(role, node).filter((host) => host !== node);
    return [role.name, ...balancers.map((host) => drainEntry(role.name, host))];
  });
}

/**
 * Takes a node out of service for these roles. If a drain command fails, the others are undone and the failure is
 * returned.
 */
export async function drainNode(
  node: string,
  roles: readonly string[],
  context: DrainContext,
): Promise<{ readonly message: string; readonly isUndone: boolean } | null> {
  const sent: Command[] = [];
  for (const command of commandsFor(node, roles, context)) {
    const failure = await runCommand(command, "out", context);
    // A command that failed is undone too, because it may have had an effect.
    if (failure?.wasSent !== false) sent.push(command);
    if (failure === null) continue;
    const results = await Promise.all(sent.map((one) => runCommand(one, "in", context)));
    const left = sent.filter((_one, index) => results[index] !== null).map(({ host }) => host);
    const rest = left.length === 0 ? "" : `, but ${node} may still be drained on ${[...new Set(left)].join(", ")}`;
    return { message: `${failure.message}; nothing was changed${rest}`, isUndone: left.length === 0 };
  }
  return null;
}

/**
 * Puts a drained node back in service for each role that is healthy on it. The node stays recorded as drained for
 * unhealthy roles, and for each load balancer where the `in` command failed or was skipped. Returns the first failure,
 * or null.
 */
export async function restoreDrainedNode(node: string, context: DrainContext): Promise<string | null> {
  const { recorder, visits, run, state } = context;
  const markers = recorder.observedState.states.get(node)?.markers ?? [];
  const failures: string[] = [];
  const remaining = new Map<string, readonly string[]>();
  for (const role of recordedDrainRoles(markers)) {
    const isGone =
      state.roles.get(role)?.drain === undefined || recorder.markerOn(node, unitOfOwner(role))?.result === "released";
    if (isGone) remaining.set(role, []);
    if (isGone || !(await visits.isServing(node, role, run))) continue;
    const recorded = recordedDrainHosts(markers, role);
    const hosts = state.nodes.filter(({ name }) => recorded.includes(name));
    const paused = hosts.filter(({ down, inactive }) => down !== null || inactive).map(({ name }) => name);
    const working = hosts.map(({ name }) => name).filter((name) => !paused.includes(name));
    const commands = commandsFor(node, [role], context, working);
    const results = await Promise.all(commands.map((command) => runCommand(command, "in", context)));
    failures.push(...results.flatMap((failure) => failure?.message ?? []));
    const failed = commands.filter((_command, index) => results[index] !== null).map(({ host }) => host);
    const balancers = [...failed, ...paused].filter((host) => host !== node).map((host) => drainEntry(role, host));
    remaining.set(role, failed.length === 0 ? balancers : [role, ...balancers]);
  }
  for (const { drained = [], ...marker } of markers) {
    const left = [...new Set(drained.flatMap((entry) => remaining.get(roleOfDrainEntry(entry)) ?? entry))];
    if (left.join() !== drained.join()) recorder.mark(node, left.length === 0 ? marker : { ...marker, drained: left });
  }
  return failures[0] ?? null;
}

interface Command {
  readonly role: Role;
  readonly host: string;
  readonly node: Node;
}

function commandsFor(
  name: string,
  roles: readonly string[],
  { state, recorder }: DrainContext,
  moreHosts: readonly string[] = [],
): readonly Command[] {
  const node = state.nodes.find((one) => one.name === name);
  if (node === undefined || roles.length === 0) return [];
  const availability = new Availability(state, recorder.observedState);
  return roles
    .flatMap((role) => state.roles.get(role) ?? [])
    .flatMap((role) =>
      [...new Set([...availability.hosts(role, name), ...moreHosts])].map((host) => ({ role, host, node })),
    );
}

async function runCommand(
  { role, host, node }: Command,
  direction: "out" | "in",
  { visits, run, recorder }: DrainContext,
): Promise<CommandFailure | null> {
  const text = `export NODE=${quote(node.name)} NODE_ADDRESS=${quote(node.address)}\n${role.drain?.[direction]}`;
  const failure = await visits.runOn(host, `drain ${direction} ${node.name}`, text, run);
  // Nothing else may contact a load balancer in this run, and the board has to know whether it answers.
  const wasFailing = !recorder.mayAnswer([host]);
  if (failure === null ? wasFailing : !failure.wasSent) recorder.recordCheck(visits.latestCheck(host, run));
  if (failure === null) return null;
  const message = `drain.${direction} of ${unitOfOwner(role.name)} failed on ${host}: ${failure.message}`;
  return { ...failure, message };
}
