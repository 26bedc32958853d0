import { boardExitCode } from "../../../src/plan/fleet/board.ts";
import type { Operation } from "./operations.ts";
import type { Declared } from "./world/declared.ts";
import { mergeRole } from "./world/merges.ts";
import { drainKey } from "./world/programs.ts";
import type { World } from "./world/world.ts";

// The law of availability is checked on the machines, at the moment at which a request reaches one. These fleets have so
// few nodes in a stage that one turn, like their `max_unavailable`, is a single node.

const DRAIN_COMMAND = /^export NODE='?(\w+)'? .*\n(take out|put back)(?: (\S+))?$/;
const MARK_LAPSES_MS = 30 * 86_400_000;

/** The name that a role gets when it is renamed. */
export const newNameOf = (role: string): string => `${role}${role}`;

export function hasDrains({ options }: Declared): boolean {
  return options.includes("drained") || options.includes("balanced");
}

export function drainOperations(role: string): Operation[] {
  const edit = (name: string, putBack: string, editsFile = false): Operation => ({
    kind: "drains",
    name,
    run: (world) => {
      const current = world.declared.roles[role] ? role : newNameOf(role);
      const now = world.declared.roles[current];
      if (!now) return false;
      const text = editsFile ? `good-${++world.count}` : now.text;
      mergeRole(world, current, { version: now.version + 1, text, putBack: `${putBack}-${++world.count}` });
      return true;
    },
  });
  return [
    edit(`mistype drain.in of ${role}`, "fails"),
    edit(`edit ${role} and mistype drain.in`, "fails", true),
    edit(`correct drain.in of ${role}`, "good"),
    { kind: "renames", name: `rename ${role}`, run: (world) => renameRole(world, role) },
  ];
}

function renameRole(world: World, role: string): boolean {
  const { roles, nodes } = world.declared;
  if (!roles[role] || newNameOf(role) in roles) return false;
  const renamed = Object.entries(nodes).map(([name, node]) => [
    name,
    { ...node, roles: node.roles.map((one) => (one === role ? newNameOf(role) : one)), declines: [], claims: {} },
  ]);
  world.merge({
    roles: { ...roles, [role]: null, [newNameOf(role)]: roles[role] },
    nodes: Object.fromEntries(renamed),
  });
  return true;
}

/** Returns what this request to `host` would do to the availability of the fleet. */
export function unavailabilityCausedBy(world: World, host: string, { steps }): string[] {
  // A stack is read and validated, and its images are pulled, before the drain, which interrupts nothing.
  const isHarmless = ({ operations }) =>
    operations.every(({ name }) =>
      ["note-stack-hashes", "validate-stack", "pull-images", "check-start-first"].includes(name),
    );
  if (!hasDrains(world.declared) || steps.length === 0) return [];
  if (steps.every((step) => step.operations.length > 0 && isHarmless(step))) return [];
  const [, node, direction, version] = DRAIN_COMMAND.exec(steps[0].operations[0]?.run ?? "") ?? [];
  if (node === undefined) return isChangedInService(world, host, steps) ? [`${host} was changed while in service`] : [];
  if (isLeftInService(world, node)) return [`${node} was drained, although drain.only leaves it out`];
  const isGated = world.declared.options.includes("gated") && !node.startsWith("d");
  if (isGated && version !== undefined && !world.approved.has(version))
    return [`a drain command that nobody approved ran for ${node}`];
  if (direction !== "take out" || isOut(world, node)) return [];
  const others = outOfService(world).filter((other) => stageOf(world, other) === stageOf(world, node));
  return others.map((other) => `${node} was taken out of service while ${other} was out`);
}

/** A first install interrupts nothing, and neither does the release of a role that was renamed or deleted. */
function isChangedInService(world: World, node: string, steps): boolean {
  const { options, nodes, roles } = world.declared;
  const isInterrupted = ({ role }) =>
    role.startsWith("parcel:") || (nodes[node].roles.includes(role) && world.text(node, role) !== null);
  const hasRole = Object.keys(roles).some((role) => wasApplied(world, node, role));
  if (
    !hasRole ||
    isLeftInService(world, node) ||
    !steps.some((step) => isInterrupted(step) && (step.role.includes(":") || wasApplied(world, node, step.role)))
  )
    return false;
  const balancer = options.includes("balanced") ? "lb" : node;
  return (balancer === node || isCounted(world, balancer)) && !world.nodes.get(balancer).values.has(drainKey(node));
}

function isLeftInService({ declared }: World, node: string): boolean {
  return declared.options.includes("only") && declared.nodes[node].class !== "server";
}

function wasApplied({ observedState }: World, node: string, role: string): boolean {
  const marker = observedState.states.get(node)?.markers.find(({ unit }) => unit === `role:${role}`);
  return Boolean(marker?.proved) && marker.result !== "released";
}

/** A recent down mark may also have lapsed through a recheck, but nothing is demanded of such a node. */
function isCounted({ declared, nowMs }: World, node: string): boolean {
  const { joined, down } = declared.nodes[node];
  return joined && (down === null || nowMs - Date.parse(down) > MARK_LAPSES_MS);
}

function isOut(world: World, node: string): boolean {
  return [...world.nodes].some(([host, { values }]) => values.has(drainKey(node)) && isCounted(world, host));
}

/** A node without roles rightly stays out. */
function outOfService(world: World): string[] {
  const nodes = Object.entries(world.declared.nodes);
  return nodes.flatMap(([node, { roles }]) =>
    roles.length > 0 && isCounted(world, node) && isOut(world, node) ? node : [],
  );
}

function stageOf({ declared }: World, node: string): boolean {
  return declared.options.includes("staged") && node.startsWith("d");
}

/** While a node is out of service, neither the board nor an audit may pass. */
export async function unreportedDrains(world: World): Promise<string[]> {
  const [node] = hasDrains(world.declared) ? outOfService(world) : [];
  if (node === undefined) return [];
  const audit = await world.clone().audit();
  return [
    ...(boardExitCode(world.board) === 1 ? [] : [`the board passes while ${node} is out of service`]),
    ...(audit.exitCode !== 0 || world.refs.lock?.holder ? [] : [`the audit passes while ${node} is out of service`]),
  ];
}

/** Nor may a run. `world` is the fleet right after it. */
export function greenRunWithDrains(world: World): string[] {
  const [node] = hasDrains(world.declared) ? outOfService(world) : [];
  return node !== undefined && world.told?.result?.exitCode === 0
    ? [`reconcile passes while ${node} is out of service`]
    : [];
}
