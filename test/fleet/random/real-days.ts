import { stableJson } from "../../../src/kit/stable-json.ts";
import type { FleetEvent } from "../../invariants/fleet-events.ts";
import { adviceOf } from "../../invariants/laws/advice.ts";
import { randomNumbers } from "../../invariants/laws/days.ts";
import { BY_HAND, leftovers, lies } from "../../invariants/laws/honesty.ts";
import { effectOf, pathOf } from "../../invariants/laws/world/declared.ts";
import { deleteOrRestore, editRole, moveRole, revertRole } from "../../invariants/laws/world/merges.ts";
import type { RealWorld } from "./real-world.ts";

/** An event in a fleet. `run` returns false if the event is not possible in the current state. */
interface Operation {
  readonly name: string;
  readonly run: (world: RealWorld) => Promise<unknown> | unknown;
}

export interface Day {
  readonly path: readonly string[];
  /** The invariants that were violated. */
  readonly broken: readonly string[];
}

/** The git pushes before or after which the controller is killed. */
const DEATHS = [
  ["before", "^refs/heads/observed .*wave . begins"],
  ["after", "^refs/heads/observed .*wave . begins"],
  ["before", "^refs/heads/observed .*wave . ends"],
  ["after", "^refs/heads/observed .*wave . ends"],
  ["before", "^refs/heads/observed .*generation [0-9]+ ends"],
] as const;

/**
 * Plays a random sequence of events, starting from the initial roster with everything applied. A seed always gives the
 * same sequence, apart from the timing of kills.
 */
export async function realDay(world: RealWorld, seed: number, length: number): Promise<Day> {
  const random = randomNumbers(seed);
  const pick = <Value>(values: readonly Value[]): Value => values[Math.floor(random() * values.length)] as Value;
  const kinds = operationsOf(world).map(([, operations]) => operations);
  const path: string[] = [];
  const [first] = world.history;
  if (first !== undefined && stableJson(first.nodes) !== stableJson(world.declared.nodes)) {
    world.merge({ nodes: first.nodes });
    await world.rollcall("reconcile");
  }
  while (path.length < length) {
    const { name, run } = random() < 0.4 ? RECONCILE : pick(pick(kinds));
    if ((await run(world)) === false) continue;
    path.push(name);
    await world.look();
    const broken = [...world.harm.breaches, ...lies(world)];
    if (broken.length > 0) return { path, broken };
  }
  const isTampered = path.some((name) => name.startsWith("tamper"));
  return { path, broken: await endOf(world, isTampered) };
}

const RECONCILE: Operation = { name: "reconcile", run: (world) => isDue(world) && world.rollcall("reconcile") };

/** A reconcile changes nothing while the board shows everything applied. */
function isDue(world: RealWorld): boolean {
  return world.boardCode !== 0;
}

/** Groups the events by kind, so that a kind with few variants is not picked less often. */
export function operationsOf(world: RealWorld): readonly (readonly [FleetEvent, readonly Operation[]])[] {
  const nodes = Object.keys(world.declared.nodes);
  const roles = Object.keys(world.declared.roles);
  const of = (name: string, run: Operation["run"]): Operation => ({ name, run });
  const both = nodes.flatMap((node) => roles.map((role) => [node, role] as const));
  const harmful = roles.flatMap((role) =>
    (["fails", "dies", "cuts", "picky"] as const).map((operation) =>
      of(`${operation} ${role}`, () => editRole(world, role, operation)),
    ),
  );
  const moves = [
    ...both.map(([node, role]) => of(`move ${role} on ${node}`, () => moveRole(world, node, role))),
    ...roles.map((role) => of(`delete or restore ${role}`, () => deleteOrRestore(world, role))),
    of("swap n1 and n2", () => swapAddresses(world)),
  ];
  const kills = [
    ...DEATHS.map(([moment, push]) =>
      of(`killed ${moment} ${push}`, () => isDue(world) && world.reconcileKilledAt(moment, push)),
    ),
    ...nodes.map((node) => of(`killed on ${node}`, () => isDue(world) && world.reconcileKilledOn(node))),
  ];
  return [
    ["runs", [of("audit", () => world.rollcall("audit"))]],
    ["versions", roles.map((role) => of(`edit ${role}`, () => editRole(world, role, "good")))],
    ["services", harmful],
    ["versions", roles.map((role) => of(`revert ${role}`, () => revertRole(world, role)))],
    ["power", nodes.map((node) => of(`off or on ${node}`, () => world.offOrOn(node)))],
    ["power", nodes.map((node) => of(`repair ${node}`, () => repair(world, node)))],
    ["applies", nodes.map((node) => of(`apply ${node}`, () => world.rollcall("apply", node)))],
    ["hands", both.map(([node, role]) => of(`tamper ${role} on ${node}`, () => tamper(world, node, role)))],
    ["roles", moves],
    ["signals", roles.map((role) => of(`retry ${role}`, () => retry(world, role)))],
    ["killed", kills],
  ];
}

async function retry(world: RealWorld, role: string): Promise<boolean> {
  const { code } = await world.rollcall("rollout", "retry", `role:${role}`);
  if (code === 0) world.harm.decided(role);
  return code === 0;
}

async function tamper(world: RealWorld, node: string, role: string): Promise<boolean> {
  const text = world.text(node, role);
  if (text === null || text === BY_HAND) return false;
  await world.write(node, role, BY_HAND);
  return true;
}

function swapAddresses(world: RealWorld): boolean {
  const { n1, n2 } = world.declared.nodes;
  if (n1 === undefined || n2 === undefined) return false;
  const other = (name = "") => ({ n1: "n2", n2: "n1" })[name] ?? name;
  world.changed = new Set([...world.changed].map((key) => key.replace(/^\S+/, other)));
  const nodes = { ...world.declared.nodes, n1: { ...n1, address: n2.address }, n2: { ...n2, address: n1.address } };
  world.merge({ nodes });
  return true;
}

/** Undoes whatever made the machine unreachable. */
async function repair(world: RealWorld, node: string): Promise<boolean> {
  const cutting = Object.keys(world.declared.roles).filter(
    (role) => effectOf(world.text(node, role) ?? "-") === "cuts",
  );
  for (const role of cutting) {
    await world.exec(node, `rm -f ${pathOf(role)}-*`);
    await world.write(node, role, BY_HAND);
  }
  await world.exec(node, "systemctl start ssh");
  return cutting.length > 0;
}

const RUNS = 4;

/**
 * Repairs all nodes and roles, and checks that scheduled runs then apply everything. After tampering, it also runs the
 * commands that the board suggests.
 */
async function endOf(world: RealWorld, needsWord: boolean): Promise<readonly string[]> {
  for (const node of Object.keys(world.declared.nodes)) {
    await repair(world, node);
    if (world.isOff(node)) await world.offOrOn(node);
  }
  for (const [name, role] of Object.entries(world.declared.roles)) {
    if (role === null) deleteOrRestore(world, name);
    else if (effectOf(role.text) !== "good") editRole(world, name, "good");
  }
  const told: string[] = [];
  for (let run = 0; run < RUNS; run++) {
    await world.rollcall("reconcile");
    await world.rollcall("audit");
    if (world.boardCode === 0) return leftovers(world);
    if (!needsWord) continue;
    for (const command of adviceOf(world.board)) {
      told.push(command);
      const withoutRemark = command.replace(/ \(.*\)$/, "");
      await world.rollcall(...withoutRemark.split(" ").slice(1));
    }
  }
  const { units } = world.board;
  const pending = units.flatMap(({ unit, pending: on }) =>
    on.map(({ node, detail }) => `${unit} on ${node}: ${detail}`),
  );
  return ["runs do not lead to all applied", ...told, ...pending];
}
