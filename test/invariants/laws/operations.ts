import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import type { FleetEvent } from "../fleet-events.ts";
import { drainOperations, hasDrains, newNameOf } from "./availability.ts";
import { applyAsPreviewed } from "./dry-runs.ts";
import { MIGRATE } from "./file-migration.ts";
import { FREEZE_OPERATIONS } from "./freezes.ts";
import { BY_HAND } from "./honesty.ts";
import { restartOperations } from "./restarts.ts";
import { rollbackOperations } from "./rollbacks.ts";
import { roundOperations } from "./rounds.ts";
import type { Death } from "./world/controller.ts";
import type { Declared } from "./world/declared.ts";
import {
  claimOrNot,
  declineOrNot,
  deleteOrRestore,
  editNode,
  editRole,
  moveRole,
  revertRole,
  swapAddresses,
} from "./world/merges.ts";
import { NIGHTLY } from "./world/recurring-parcel.ts";
import { secretValue } from "./world/secret-values.ts";
import type { World } from "./world/world.ts";

/** One event that can happen in a fleet. `run` returns false if it does not apply in the current state. */
export interface Operation {
  readonly name: string;
  readonly kind: Kind;
  readonly run: (world: World) => Promise<boolean> | boolean;
}

export type Kind = FleetEvent;

const HOUR_MS = 3_600_000;

export function operationsOf(fleet: Declared): readonly Operation[] {
  const nodes = Object.keys(fleet.nodes);
  const roles = Object.keys(fleet.roles);
  return [
    of("runs", "reconcile", async (world) => (await world.reconcile()) !== null),
    of("runs", "audit", async (world) => (await world.audit()) !== null),
    of("days", "two days pass", (world) => pass(world, 2)),
    of("days", "a month passes", (world) => pass(world, 31)),
    ...(fleet.options.includes("secret") ? secretOperations() : []),
    ...roles.flatMap(roleOperations),
    ...nodes.flatMap((node) => nodeOperations(node, node === "lb" ? [] : roles)),
    ...addressOperations(nodes),
    ...restartOperations(fleet),
    ...deathsOf(nodes).map((death) =>
      of("killed", `reconcile killed ${wordsOf(death)}`, async (world) => (await world.reconcile(death)) === null),
    ),
    ...(fleet.options.includes("healthy") ? healthOperations(fleet) : []),
    ...(fleet.options.includes("recurring") ? roundOperations(fleet) : []),
    ...(fleet.options.includes("gated") ? roles.map(promotion) : []),
    ...(hasDrains(fleet) ? [...drainOperations(roles[0]), ...FREEZE_OPERATIONS] : []),
    ...(fleet.options.includes("gated") ? gatedOperations(fleet) : []),
    ...(fleet.options.includes("regretted") ? rollbackOperations(fleet) : []),
    ...(fleet.options.includes("earlier") ? [MIGRATE] : []),
    ...(fleet.options.includes("obstructed")
      ? [of("versions", "stopping a", (world) => editRole(world, "a", "stops"))]
      : []),
    ...(fleet.options.includes("crowded")
      ? [of("spoilers", "spoiling a", (world) => editRole(world, "a", "spoils"))]
      : []),
  ];
}

function of(kind: Kind, name: string, run: Operation["run"]): Operation {
  return { kind, name, run };
}

function pass(world: World, days: number): boolean {
  world.nowMs += days * 24 * HOUR_MS;
  return true;
}

/** Operations that only fleets with health checks have, so that the random sequences of other fleets stay the same. */
function healthOperations({ roles, nodes, options }: Declared): Operation[] {
  return [
    ...Object.keys(roles).flatMap((role) => [
      of("health", `sick ${role}`, (world) => editRole(world, role, "sick")),
      of("health", `sick ${role} with a needless command`, (world) => editRole(world, role, "skips")),
      ...(options.includes("fragile")
        ? [of("health", `wrecking ${role}`, (world) => editRole(world, role, "wrecks"))]
        : []),
    ]),
    ...(options.includes("secret") ? [of("secrets", "mistype the secret", (world) => setSecret(world, "wrong"))] : []),
    ...lostAnswersOf(Object.keys(nodes)).map((death) =>
      of("lost", `reconcile cut off ${wordsOf(death)}${death.staysOff ? ", for good" : ""}`, async (world) => {
        await world.reconcile(death);
        return world.told.changes.some(({ node, nth }) => node === death.node && nth === death.nth);
      }),
    ),
  ];
}

/** A renamed role needs two promotions: one for the new name, and one for the release of the old. */
function promotion(role: string): Operation {
  return of("promotions", `promote ${role}`, async (world) => {
    const isRenamed = newNameOf(role) in world.declared.roles;
    const other = isRenamed && (await world.signal("promote", newNameOf(role))).exitCode === 0;
    return (await world.signal("promote", role)).exitCode === 0 || other;
  });
}

function gatedOperations({ options }: Declared): Operation[] {
  const promoteRound = async (world: World) => (await world.signal("promote", NIGHTLY)).exitCode === 0;
  return [
    of("applies", "apply", (world) => applyAsPreviewed(world, [])),
    ...(options.includes("recurring") ? [of("promotions", "promote the round", promoteRound)] : []),
  ];
}

/** Gives the secret a new value, which for an `age:` secret is a merge. */
export function setSecret(world: World, word: "token" | "wrong"): boolean {
  const value = secretValue(word, ++world.count);
  const roles = Object.keys(world.declared.roles);
  world.secret = { ...world.secret, value };
  if (world.declared.encrypted !== undefined) {
    world.merge({ encrypted: value });
    for (const role of roles) world.harm.decided(role);
    return true;
  }
  const keys = roles.flatMap((role) => [...world.nodes.keys()].map((node) => `${node} ${role}`));
  world.changed = new Set([...world.changed, ...keys]);
  return true;
}

function secretOperations(): Operation[] {
  return [
    of("secrets", "rotate the secret", (world) => setSecret(world, "token")),
    of("secrets", "lose or give the secret", (world) => {
      world.secret = { ...world.secret, isGiven: !world.secret.isGiven };
      return true;
    }),
  ];
}

function roleOperations(role: string): Operation[] {
  const signals = ["pause", "resume", "cancel", "retry", "start"] as const;
  return [
    of("versions", `edit ${role}`, (world) => editRole(world, role, "good")),
    of("versions", `bad ${role}`, (world) => editRole(world, role, "fails")),
    of("versions", `revert ${role}`, (world) => revertRole(world, role)),
    of("services", `picky ${role}`, (world) => editRole(world, role, "picky")),
    of("services", `dying ${role}`, (world) => editRole(world, role, "dies")),
    of("cuts", `cutting ${role}`, (world) => editRole(world, role, "cuts")),
    of("roles", `delete or restore ${role}`, (world) => deleteOrRestore(world, role)),
    ...signals.map((say) =>
      of("signals", `${say} ${role}`, async (world) => (await world.signal(say, role)).exitCode === 0),
    ),
  ];
}

function nodeOperations(node: string, roles: readonly string[]): Operation[] {
  const isJoined = (world: World) => world.declared.nodes[node]?.joined === true;
  return [
    of(node === "lb" ? "balancers" : "power", `off or on ${node}`, (world) => {
      world.off = new Set(world.off.has(node) ? [...world.off].filter((one) => one !== node) : [...world.off, node]);
      return true;
    }),
    of("power", `repair ${node}`, (world) => {
      const cutting = roles.filter((role) => world.isCutOff(node) && world.text(node, role)?.startsWith("cuts"));
      for (const role of cutting) world.write(node, role, BY_HAND);
      return cutting.length > 0;
    }),
    of("roster", `leave or join ${node}`, (world) => editNode(world, node, { joined: !isJoined(world) })),
    of(node === "lb" ? "balancers" : "words", `down or up ${node}`, (world) => {
      const isUp = world.declared.nodes[node]?.down === null;
      return editNode(world, node, { down: isUp ? new Date(world.nowMs).toISOString() : null });
    }),
    of("undo", `break or mend the way back of ${node}`, (world) => {
      world.onMachines([node], (machine) => Object.assign(machine, { undoFails: !machine.undoFails }));
      return true;
    }),
    of("undo", `slow down or speed up the link to ${node}`, (world) => {
      const turned = ({ delayMs }: MemoryNode) => ({ delayMs: delayMs === 0 ? HOUR_MS : 0 });
      world.onMachines([node], (machine) => Object.assign(machine, turned(machine)));
      return true;
    }),
    of("applies", `apply ${node}`, async (world) => isJoined(world) && (await applyAsPreviewed(world, [node]))),
    of("unmerged", `apply unmerged ${node}`, (world) => isJoined(world) && applyUnmerged(world, node, roles)),
    of("hands", `reinstall ${node}`, (world) => {
      world.reinstall(node);
      world.harm.replaced(node);
      world.changed = new Set([...world.changed, ...roles.map((role) => `${node} ${role}`)]);
      return true;
    }),
    ...roles.flatMap((role) => [
      of("roles", `move ${role} on ${node}`, (world) => moveRole(world, node, role)),
      of("words", `decline ${role} on ${node}`, (world) => declineOrNot(world, node, role)),
      of("words", `claim ${role} on ${node}`, (world) => claimOrNot(world, node, role)),
      of("hands", `tamper ${role} on ${node}`, (world) => {
        if (world.text(node, role) === null || world.text(node, role) === BY_HAND) return false;
        world.write(node, role, BY_HAND);
        return true;
      }),
    ]),
  ];
}

async function applyUnmerged(world: World, node: string, [role = ""]: readonly string[]): Promise<boolean> {
  const now = world.declared.roles[role];
  if (!now) return false;
  const tree = { ...now, version: now.version + 1, text: `good-${++world.count}` };
  await world.applyUnmerged(node, { ...world.declared, roles: { ...world.declared.roles, [role]: tree } });
  return true;
}

function addressOperations([one = "", other = ""]: readonly string[]): Operation[] {
  return [
    of("addresses", `swap ${one} and ${other}`, (world) => swapAddresses(world, one, other)),
    of("addresses", `replace ${other}`, (world) => {
      if (world.declared.nodes[other]?.joined !== true) return false;
      world.reinstall(other);
      world.harm.replaced(other);
      return editNode(world, other, { address: `192.0.2.${100 + (++world.count % 100)}` });
    }),
  ];
}

function deathsOf(nodes: readonly string[]): Death[] {
  const moments = [
    { at: "begin", orphan: "dies" },
    { at: 0, orphan: "dies" },
    { at: 0, orphan: "finishes" },
    { at: "undo", orphan: "dies" },
    { at: "end", orphan: "dies" },
  ] as const;
  const sides = ["before", "after"] as const;
  return [
    ...nodes.flatMap((node) => [0, 1].flatMap((nth) => moments.map((moment) => ({ node, nth, ...moment })))),
    ...[0, 1, 2, 3, 4, 5, 6, 8].flatMap((nth) => sides.map((at) => ({ store: "record" as const, nth, at }))),
    ...sides.map((at) => ({ store: "publish" as const, nth: 0, at })),
  ];
}

function lostAnswersOf(nodes: readonly string[]): Extract<Death, { node: string }>[] {
  return nodes.flatMap((node) =>
    [0, 1].flatMap((nth) =>
      [
        { at: "begin", staysOff: true } as const,
        { at: "end", staysOff: true } as const,
        { at: "end", staysOff: false } as const,
      ].map((moment) => ({ node, nth, orphan: "dies", isCut: true, ...moment }) as const),
    ),
  );
}

function wordsOf(death: Death): string {
  if ("store" in death) return `${death.at} ${death.store} ${death.nth + 1}`;
  const moment = typeof death.at === "number" ? "after its first effect" : `at the ${death.at}`;
  const changes = [death.nth].flat().map((nth) => nth + 1);
  return `${moment} of change ${changes.join(" and ")} of ${death.node}${death.orphan === "finishes" ? ", which goes on" : ""}`;
}
