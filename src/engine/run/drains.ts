import type { Node, Role } from "../../desired/desired-state.ts";
import type { FailureCause } from "../../model/node/failure-cause.ts";
import { describeDrainFailure } from "../../model/node/failure-messages.ts";
import type { ChangeRequest } from "../../model/node/node-operation.ts";
import { type Drain, mergeDrains } from "../../model/observed/drain.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { Availability } from "../../plan/waves/availability.ts";
import { quote } from "../../shell/text.ts";
import type { Unit } from "../../units/contract.ts";
import type { CommandFailure } from "../visit/node-commands.ts";
import type { DrainContext } from "./rollout-run.ts";

type CommandContext = Pick<DrainContext, "state" | "visits" | "run" | "recorder">;

/** One drain command, which `host` runs for `node`. */
export interface DrainCommand {
  readonly role: Role;
  readonly host: string;
  readonly node: Node;
}

export interface FailedDrain extends CommandFailure {
  readonly cause: FailureCause;
}

export interface UndoneDrain {
  readonly message: string;
  readonly isUndone: boolean;
}

/** Returns the commands that take a node out of service before this unit changes it. */
export function drainCommands(unit: Unit, node: Node, availability: Availability): readonly DrainCommand[] {
  return availability
    .drained(unit, node.name)
    .flatMap((role) => availability.hosts(role, node.name).map((host) => ({ role, host, node })));
}

/** Returns what a marker must record before these commands run. */
export function drainsOfCommands(commands: readonly DrainCommand[]): Drain[] {
  return mergeDrains(
    commands.map(({ role, host, node }) => ({
      role: role.name,
      is_out: true,
      hosts: host === node.name ? [] : [host],
      has_failed: false,
      former_names: [],
    })),
  );
}

/** Returns the commands that keep unhealthy nodes, and those marked down, out of service. A load balancer may forget them when it is reloaded. */
export function commandsOfNodesThatStayOut(
  availability: Availability,
  nodes: ReadonlyMap<string, Node>,
): DrainCommand[] {
  const { drainedNodes, drainedDownNodes, versions } = availability;
  const stayingOut = [...drainedNodes, ...drainedDownNodes].filter(({ isOut, hasFailed }) => isOut && !hasFailed);

  return stayingOut.flatMap(({ node: name, role: roleName, hosts }) => {
    const node = nodes.get(name);
    const known = [
      versions.attempted(roleName, name),
      versions.running(roleName, name),
      versions.verified(roleName, name),
    ];
    const role = known.find((version) => version?.drain);
    return node && role ? hosts.map((host) => ({ role, host, node })) : [];
  });
}

/** Returns the commands that a load balancer repeats by itself for the other nodes that stay out of service. */
export function listRepeatedDrains(
  host: string,
  { state, recorder: { observedState }, run }: Omit<CommandContext, "visits">,
): ChangeRequest["drains"] {
  // Every request asks this, and nearly none goes to a load balancer with such a node.
  const isRecordedOnHost = ({ drained }: Marker): boolean =>
    drained?.some(({ hosts }) => hosts.includes(host)) === true;
  if (!observedState.states.values().some(({ markers }) => markers.some(isRecordedOnHost))) return undefined;

  const availability = new Availability(state, observedState, run.clock.now());
  const others = new Map(state.nodes.filter(({ name }) => name !== host).map((node) => [node.name, node]));
  const commands = commandsOfNodesThatStayOut(availability, others).filter((command) => command.host === host);
  return commands.length === 0 ? undefined : commands.map((command) => listVersions(command, "out", availability));
}

/** Takes a node out of service. If a command fails, the others are undone and the failure is returned. */
export async function drainNode(
  commands: readonly DrainCommand[],
  context: CommandContext,
): Promise<(FailedDrain & UndoneDrain) | null> {
  const sent: DrainCommand[] = [];

  for (const command of commands) {
    const failure = await runDrainCommand(command, "out", context);
    // A command that failed is undone too, because it may have had an effect.
    if (failure?.wasSent !== false) sent.push(command);
    if (failure === null) continue;

    return { ...failure, ...(await undoDrain(sent, failure.message, context)) };
  }
  return null;
}

/** Puts a node back before anything has changed on it, and adds the result to the `reason`. */
export async function undoDrain(
  sent: readonly DrainCommand[],
  reason: string,
  context: CommandContext,
): Promise<UndoneDrain> {
  const failures = await Promise.all(sent.map((command) => runDrainCommand(command, "in", context)));
  const left = sent.filter((_, index) => failures[index] !== null);
  const failure = failures.find((result) => result !== null);

  const hosts = [...new Set(left.map(({ host }) => host))].join(", ");
  const rest = failure ? `, but ${left[0]?.node.name} may still be drained on ${hosts}: ${failure.message}` : "";
  return { message: `${reason}; nothing was changed${rest}`, isUndone: left.length === 0 };
}

/** Runs the versions of a command until one succeeds, or the load balancer is not reached. */
export async function runDrainCommand(
  command: DrainCommand,
  direction: "out" | "in",
  context: CommandContext,
): Promise<FailedDrain | null> {
  const { state, recorder, run } = context;
  const availability = new Availability(state, recorder.observedState, run.clock.now());

  let failure: FailedDrain | null = null;
  for (const text of listVersions(command, direction, availability)) {
    failure = await sendDrainCommand({ ...command, text }, direction, context);
    if (failure === null || !failure.wasSent) break;
  }
  return failure;
}

/** Lists the command that the load balancer's stage has approved, and then that of the node's version if it differs. */
function listVersions(
  { role, host, node }: DrainCommand,
  direction: "out" | "in",
  availability: Availability,
): readonly string[] {
  const scripts = [availability.approvedOn(host, role, node.name), role].flatMap(
    ({ drain }) => drain?.[direction] ?? [],
  );
  const variables = `export NODE=${quote(node.name)} NODE_ADDRESS=${quote(node.address)}`;
  return [...new Set(scripts)].map((script) => `${variables}\n${script}`);
}

async function sendDrainCommand(
  { role, host, node, text }: DrainCommand & { readonly text: string },
  direction: "out" | "in",
  { visits, run, recorder }: CommandContext,
): Promise<FailedDrain | null> {
  const failure = await visits.runOn(host, `drain ${direction} ${node.name}`, text, run);

  // Nothing else may contact a load balancer in this run, and the board has to know whether it answers.
  const answersAgain = failure === null && !recorder.mayAnswer([host]);
  const wasNotReached = failure !== null && !failure.wasSent;
  if (answersAgain || wasNotReached) recorder.recordCheck(visits.checks.latest(host, run));
  if (failure === null) return null;

  const cause = { kind: "drain", direction, role: role.name, host } as const;
  return { ...failure, message: describeDrainFailure(cause, failure.message), cause };
}
