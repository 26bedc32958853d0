import * as fc from "fast-check";
import { expect, it } from "vitest";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { unitKey } from "../../../src/model/node/node-query.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { parcelFiles } from "../../support/units/parcel-files.ts";
import { FleetDesk } from "../../support/workspace/fleet-desk.ts";
import { isDeep } from "../../tiers.ts";
import { groupFiles, NAMES, runsBoth } from "../../unit/units/group-files.ts";
import { eventsOf, overstated, readMachines, understated } from "./exactness.ts";
import { unplanned } from "./foresight.ts";

const PARCEL = "parcel:tz";
const GROUP = "parcel:autumn";
const APPLY = "timedatectl set-timezone UTC";
const ROLLBACK = "timedatectl set-timezone CET";
const SERVICES = { "parcel:api-v1.5.0": "api", "parcel:db-v1.5.0": "db" };

const serviceKey = (name: string): string => unitKey({ name: `${name}.service`, user: null });
const isRunning = (node: MemoryNode, name: string): boolean =>
  node.runtime.get(serviceKey(name))?.activeState === "active";

function isUpgraded({ files }: MemoryNode, name: string): boolean {
  const entry = files.get(`/usr/local/bin/${name}`);
  return entry?.type === "file" && entry.content.sha256 === sha256Hex("v1.5.0");
}

/** What can be wrong with one machine from the start. */
const FAULTS = {
  none: () => {},
  "verify already passes": (node) => node.passing.add("procedure:tz"),
  "apply fails": (node) => node.commands.set(APPLY, { exitCode: 1, output: "no bus" }),
  "rollback fails": (node) => node.commands.set(ROLLBACK, { exitCode: 1, output: "no bus" }),
  "rollback does nothing": (node) => node.commands.set(ROLLBACK, { exitCode: 0, output: "", isIdle: true }),
  "new db crashes": (node) =>
    node.crashing.set(serviceKey("db"), { afterMs: 1, says: "bad", where: () => isUpgraded(node, "db") }),
  "db never starts again": (node) => node.crashing.set(serviceKey("db"), { afterMs: 1, says: "bad" }),
} satisfies Record<string, (node: MemoryNode) => unknown>;

const REQUESTS = {
  "roll back the parcel": (desk) => desk.signal("rollback", PARCEL),
  "roll back one node": (desk) => desk.signal("rollback", PARCEL, { nodes: ["n2"] }),
  "roll back the group": (desk) => desk.signal("rollback", GROUP),
  "roll back one component": (desk) => desk.signal("rollback", "parcel:db-v1.5.0"),
  "start the parcel": (desk) => desk.signal("start", PARCEL),
  "start the group": (desk) => desk.signal("start", GROUP),
  "retry the group": (desk) => desk.signal("retry", GROUP),
} satisfies Record<string, (desk: FleetDesk) => unknown>;

/** Returns the nodes to which a run has sent this step. */
const receiversOf = ({ sent }: FleetDesk, command: string): string[] =>
  sent
    .filter(({ steps }) => steps.some(({ operations }) => operations.some(({ step }) => step?.run === command)))
    .map(({ node }) => node);

/** Honesty: what the board calls applied or rolled back is so on the machine, and its service runs. */
async function lies(desk: FleetDesk, applied: ReadonlySet<string>): Promise<string[]> {
  const { units, groups } = (await desk.board()).document;
  const holds = (unit: string, name: string, isApplied: boolean): boolean => {
    const node = desk.nodes.get(name);
    // Where apply never ran, there is nothing to take back.
    if (unit === PARCEL) return node.passing.has("procedure:tz") === isApplied || (!isApplied && !applied.has(name));
    return isUpgraded(node, SERVICES[unit]) === isApplied && isRunning(node, SERVICES[unit]);
  };

  const claims = units
    .filter(({ unit }) => unit === PARCEL || unit in SERVICES)
    .flatMap(({ unit, applied: done, pending }) => [
      ...done.map((node) => ({ unit, node, isApplied: true })),
      ...pending.filter(({ reason }) => reason === "rolled-back").map(({ node }) => ({ unit, node, isApplied: false })),
    ]);
  const { state } = groups[0];
  const ofGroup = Object.keys(SERVICES).flatMap((unit) =>
    state === "completed" || state === "rolled_back"
      ? NAMES.map((node) => ({ unit, node, isApplied: state === "completed" }))
      : [],
  );
  return [...claims, ...ofGroup]
    .filter(({ unit, node, isApplied }) => !holds(unit, node, isApplied))
    .map(({ unit, node, isApplied }) => `${unit} is not ${isApplied ? "applied" : "rolled back"} on ${node}`);
}

/** Exactness and Foresight. After a failure, only the direction of each upgrade must be as planned. */
async function surprisesOfRun(desk: FleetDesk): Promise<string[]> {
  const plan = (await desk.plan()).document;
  expect(plan.blocks).toEqual([]);
  const before = readMachines(desk.nodes);
  const upgraded = () =>
    Object.entries(SERVICES).flatMap(([unit, name]) =>
      NAMES.flatMap((node) => (isUpgraded(desk.nodes.get(node), name) ? `${unit} ${node}` : [])),
    );
  const had = upgraded();
  desk.sent.length = 0;
  const { outcomes } = (await desk.reconcile()).document;

  const leaving = plan.units.filter(({ next }) => next.because === "leaving").map(({ unit }) => unit);
  const isLeaving = (entry: string): boolean => leaving.includes(entry.split(" ")[0]);
  const gained = upgraded().filter((entry) => !had.includes(entry) && isLeaving(entry));
  const wrongWay = gained.map((entry) => `${entry} was upgraded, but the plan rolls it back`);
  if (outcomes.some(({ outcome }) => outcome !== "converged")) return wrongWay;

  const lost = had.filter((entry) => !upgraded().includes(entry) && !isLeaving(entry));
  const events = eventsOf(before, readMachines(desk.nodes), desk.sent);
  const { statements = [] } = plan;
  return [
    ...wrongWay,
    ...lost.map((entry) => `${entry} was rolled back, and the plan does not say so`),
    ...overstated(statements, events),
    ...understated(statements, events),
    ...unplanned(plan, desk.sent),
  ];
}

/** The histories that every run has, because few random ones reach a rollback. */
const EXAMPLES = [
  ["manual", "none", "n1", ["roll back the group", "roll back the parcel", "start the group", "start the parcel"]],
  ["rollback_all", "db never starts again", "n2", ["retry the group"]],
  ["partial_ok", "new db crashes", "n3", ["roll back the group"]],
  ["partial_ok", "none", "n1", ["roll back one component", "start the group"]],
  ["manual", "verify already passes", "n3", ["roll back the parcel"]],
  ["manual", "rollback does nothing", "n2", ["roll back one node", "roll back the parcel"]],
];

it("plans and boards are true for upgrades, groups and the rollback of a parcel", { timeout: 1_800_000 }, async () => {
  const policy = fc.constantFrom("rollback_all", "partial_ok", "manual");
  const fault = fc.constantFrom("none", ...Object.keys(FAULTS));
  const requests = fc.array(fc.constantFrom(...Object.keys(REQUESTS)), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.asyncProperty(policy, fault, fc.constantFrom(...NAMES), requests, async (...[chosen, wrong, name, asked]) => {
      const desk = new FleetDesk(NAMES, { ...groupFiles(chosen), ...parcelFiles({ steps: { rollback: ROLLBACK } }) });
      for (const node of desk.nodes.values()) runsBoth(node);
      FAULTS[wrong](desk.nodes.get(name));

      const applied = new Set<string>();
      for (const request of [null, ...asked]) {
        if (request !== null) await REQUESTS[request](desk);
        expect(await surprisesOfRun(desk)).toEqual([]);

        for (const node of receiversOf(desk, APPLY)) applied.add(node);
        expect(receiversOf(desk, ROLLBACK).filter((node) => !applied.has(node))).toEqual([]);
        expect(await lies(desk, applied)).toEqual([]);
      }
    }),
    { numRuns: isDeep ? 200 : 16, examples: EXAMPLES, endOnFailure: true },
  );
});
