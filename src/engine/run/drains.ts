import type { Node, Role } from "../../desired/desired-state.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { Availability, drainedRoles } from "../../plan/stages/availability.ts";
import { quote } from "../../shell/text.ts";
import type { DrainContext } from "./rollout-run.ts";

/**
 * Takes a node out of service for these roles. If a drain command fails, the others are undone and the failure is
 * returned.
 */
export async function drainNode(
  node: string,
  roles: readonly string[],
  context: DrainContext,
): Promise<{ readonly message: string; readonly isUndone: boolean } | null> {
  const done: Command[] = [];
  for (const command of commandsFor(node, roles, context)) {
    const failure = await runCommand(command, "out", context);
    if (failure === null) {
      done.push(command);
      continue;
    }
    // Undo the failed command too, because it may have had a partial effect.
    const undone = await Promise.all([...done, command].map((one) => runCommand(one, "in", context)));
    return {
      message: `${failure}; nothing was changed`,
      isUndone: undone.slice(0, done.length).every((one) => one === null),
    };
  }
  return null;
}

/**
 * Returns a drained node to service for each role that is healthy on it. Other roles stay recorded as drained. Returns
 * the first failure, or null.
 */
export async function restoreDrainedNode(node: string, context: DrainContext): Promise<string | null> {
  const { recorder, visits, run, state } = context;
  const markers = recorder.observedState.states.get(node)?.markers ?? [];
  const failures: string[] = [];
  const settled = new Set<string>();
  for (const role of new Set(drainedRoles(recorder.observedState, node))) {
    const isGone =
      state.roles.get(role)?.drain === undefined || recorder.markerOn(node, unitOfOwner(role))?.result === "released";
    if (!isGone && !(await visits.isServing(node, role, run))) continue;
    const results = await Promise.all(
      commandsFor(node, isGone ? [] : [role], context).map((command) => runCommand(command, "in", context)),
    );
    failures.push(...results.filter((failure) => failure !== null));
    if (results.every((failure) => failure === null)) settled.add(role);
  }
  for (const { drained = [], ...marker } of markers) {
    const left = drained.filter((role) => !settled.has(role));
    if (left.length < drained.length) recorder.mark(node, left.length === 0 ? marker : { ...marker, drained: left });
  }
  return failures[0] ?? null;
}

interface Command {
  readonly role: Role;
  readonly host: string;
  readonly node: Node;
}

function commandsFor(name: string, roles: readonly string[], { state, recorder }: DrainContext): readonly Command[] {
  const node = state.nodes.find((one) => one.name === name);
  if (node === undefined || roles.length === 0) return [];
  const availability = new Availability(state, recorder.observedState);
  return roles
    .flatMap((role) => state.roles.get(role) ?? [])
    .flatMap((role) => availability.hosts(role, name).map((host) => ({ role, host, node })));
}

async function runCommand(
  { role, host, node }: Command,
  direction: "out" | "in",
  { visits, run }: DrainContext,
): Promise<string | null> {
  const text = `export NODE=${quote(node.name)} NODE_ADDRESS=${quote(node.address)}\n${role.drain?.[direction]}`;
  const failure = await visits.runOn(host, `drain ${direction} ${node.name}`, text, run);
  return failure === null ? null : `drain.${direction} of ${unitOfOwner(role.name)} failed on ${host}: ${failure}`;
}
