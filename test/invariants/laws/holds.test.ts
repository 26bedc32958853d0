import { describe, expect, it, onTestFinished } from "vitest";
import { HOLDS as TABLE } from "../../../src/plan/waves/hold-table.ts";
import { withCommit } from "../../../src/simulation/adapters/observed/memory-refs.ts";
import { freeze, unfreeze } from "./freezes.ts";
import { operationsOf } from "./operations.ts";
import { runRestart } from "./restarts.ts";
import { operationNamed, settled } from "./search.ts";
import { fleetOf, unitOf } from "./world/declared.ts";
import { drainKey } from "./world/programs.ts";
import { NIGHTLY } from "./world/recurring-parcel.ts";

// Each cell runs the real commands: it makes work due on the production node n1, puts one hold in the way, and asks the
// node whether anything was sent to it.

const FLEET = "n1 d1 | a | served restarted recurring staged gated heal secret";

async function play(world, ...names) {
  for (const name of names) await operationNamed(operationsOf(world.declared), name).run(world);
}

const scheduled = (world) => world.reconcile(null, { isScheduled: true });
const applied = (unit) => (world) => world.apply(["n1"], null, { unit });

const CHANGE = { unit: "a", due: ["edit a", "reconcile"], needsPromotion: true };
const REPAIR = { unit: "a", due: ["edit a", "reconcile", "tamper a on n1", "audit"] };
const ROUND = { unit: NIGHTLY, due: ["a night passes", "reconcile"], needsPromotion: true };

const PURPOSES = {
  change: { ...CHANGE, act: scheduled },
  "change, by apply": { ...CHANGE, act: applied(null) },
  repair: { ...REPAIR, act: scheduled },
  "repair, by apply": { ...REPAIR, act: applied(null) },
  round: { ...ROUND, act: scheduled },
  "round, by apply": { ...ROUND, act: applied(`parcel:${NIGHTLY}`) },
  restart: { ...REPAIR, act: (world) => runRestart(world, { unit: "role:a", nodes: [] }, null) },
  "restart, of a named node": { ...REPAIR, act: (world) => runRestart(world, { unit: "role:a", nodes: ["n1"] }, null) },
  reboot: { ...REPAIR, act: (world) => runRestart(world, { unit: null, nodes: ["n1"] }, null) },
};

const HOLDS = {
  nothing: () => {},
  pause: (world, unit) => world.signal("pause", unit),
  "damaged-log": (world, unit) => {
    const path = [...world.refs.observed.files.keys()].findLast((one) => one.match(`^rollouts/\\w+/${unit}/`));
    world.refs.observed = withCommit(world.refs.observed, new Map([[`${path}.jsonl`, "{\n"]]), "damage");
  },
  freeze: (world) => freeze(world),
  "freeze that excepts the unit": (world, unit) => freeze(world, [unitOf(world.declared, unit)]),
  hours: (world) => world.merge({ options: [...world.declared.options, "hours"] }),
  "stage-gate": () => {},
  down: (world) => play(world, "down or up n1"),
  "missing-secret": (world) => play(world, "lose or give the secret"),
};

const PLACED = { ...HOLDS, "unreviewed-plan": holdUnreviewed };

/** The holds that keep each purpose from touching the node. */
const HELD_BY = {
  change: ["pause", "damaged-log", "freeze", "hours", "stage-gate", "down", "missing-secret"],
  "change, by apply": ["pause", "damaged-log", "freeze", "stage-gate", "missing-secret"],
  repair: ["pause", "damaged-log", "freeze", "hours", "down"],
  "repair, by apply": ["damaged-log", "freeze"],
  round: ["pause", "damaged-log", "freeze", "hours", "stage-gate", "down"],
  "round, by apply": ["pause", "damaged-log", "freeze", "stage-gate"],
  restart: ["pause", "damaged-log", "freeze", "down"],
  "restart, of a named node": ["pause", "damaged-log", "freeze"],
  reboot: ["pause", "damaged-log", "freeze", "freeze that excepts the unit"],
};

async function isHeld({ unit, due, needsPromotion, act }, hold, beforeRun = () => {}) {
  const world = await settled(fleetOf(FLEET));
  await play(world, ...due);
  if (needsPromotion && hold !== "stage-gate") expect((await world.signal("promote", unit)).exitCode).toBe(0);
  await PLACED[hold](world, unit);
  const { boots } = world.nodes.get("n1");
  beforeRun();
  await act(world);
  const isSent = world.told.changes.some(({ node, steps }) => node === "n1" && steps.length > 0);
  return !isSent && world.nodes.get("n1").boots === boots;
}

describe("the holds that stop each purpose", () => {
  it.each(Object.keys(PURPOSES))("%s", async (purpose) => {
    const held = [];
    for (const hold of Object.keys(HOLDS)) if (await isHeld(PURPOSES[purpose], hold)) held.push(hold);
    expect(held).toEqual(HELD_BY[purpose]);
  });
});

/** Holds the unit as a merge run on GitHub does. Only an operator's command leaves that hold in place elsewhere. */
function holdUnreviewed(world, unit) {
  const stored = JSON.parse(world.refs.observed.files.get("fleet.json"));
  const units = [unitOf(world.declared, unit)];
  const unreviewed = { since: stored.commit, causes: units, units, pull_requests: [7] };
  const text = JSON.stringify({ ...stored, unreviewed });
  world.refs.observed = withCommit(world.refs.observed, new Map([["fleet.json", text]]), "hold");
}

describe("the table of holds", () => {
  const cells = Object.entries(TABLE).flatMap(([hold, { holds }]) =>
    Object.keys(holds).flatMap((purpose) => (hold in PLACED && purpose in PURPOSES ? { hold, purpose } : [])),
  );

  it.each(cells)("decides whether $hold holds a $purpose", async ({ hold, purpose }) => {
    const { holds } = TABLE[hold];
    const written = holds[purpose];
    onTestFinished(() => void Object.assign(holds, { [purpose]: written }));
    const work = (hold === "unreviewed-plan" && PURPOSES[`${purpose}, by apply`]) || PURPOSES[purpose];
    for (const scope of ["yes", "no"]) {
      holds[purpose] = written;
      expect(await isHeld(work, hold, () => Object.assign(holds, { [purpose]: scope })), scope).toBe(scope === "yes");
    }
  });
});

it("a freeze that is set during a wave lets the node in progress finish, and starts no other", async () => {
  const world = await settled(fleetOf("n1 n2 n3 n4 | a | single"));
  await play(world, "edit a");
  world.meanwhile.set("n2", () => freeze(world));
  expect((await world.reconcile()).exitCode).toBe(1);
  expect([...world.told.changed]).toEqual(["n1", "n2"]);
  expect(world.board.units[0]).toMatchObject({
    applied: ["n1", "n2"],
    next: { hint: 'rollcall unfreeze, or rollcall freeze --reason "…" --except role:a' },
  });
  await unfreeze(world);
  expect((await world.reconcile()).exitCode).toBe(0);
});

describe.each(["freeze", "pause", "cancel"])("a %s after a killed run", (hold) => {
  const place = (world) => (hold === "freeze" ? freeze(world) : world.signal(hold, "a"));
  const isDrained = (world, node) => world.nodes.get(node).values.has(drainKey(node));

  /** Kills the run at some moment of each of its requests to the node, and yields the held fleet. */
  async function* killedOn(node, fleet, edit) {
    for (const nth of [0, 1, 2])
      for (const at of ["begin", "end"]) {
        const world = await settled(fleetOf(fleet));
        const before = world.text(node, "a");
        await play(world, edit);
        if ((await world.reconcile({ node, nth, at, orphan: "dies" })) !== null) continue;
        await place(world);
        yield { world, before, texts: ["n1", "n2", "n3"].map((name) => world.text(name, "a")) };
      }
  }

  it("does not keep a broken node from being rolled back and put back in service", async () => {
    let broken = 0;
    for await (const { world, before, texts } of killedOn("n1", "n1 n2 n3 | a | healthy drained", "sick a")) {
      if (texts[0] !== before) broken += 1;
      await world.reconcile();
      expect(["n1", "n2", "n3"].map((node) => world.text(node, "a"))).toEqual([before, before, before]);
      expect(isDrained(world, "n1")).toBe(false);
      expect(world.breaches).toEqual([]);
    }
    expect(broken).toBeGreaterThan(0);
  });

  it("lets no other node of the wave start, and leaves later runs nothing to do", async () => {
    let reached = 0;
    for await (const { world, before, texts } of killedOn("n2", "n1 n2 n3 | a | healthy single", "edit a")) {
      await world.reconcile();
      expect(["n1", "n2", "n3"].map((node) => world.text(node, "a"))).toEqual(texts);
      expect(texts[2]).toBe(before);
      if (texts[1] !== before) reached += 1;
      expect(world.board.units[0].applied).toEqual(texts[1] === before ? ["n1"] : ["n1", "n2"]);
      await world.reconcile();
      expect([...world.told.asked]).toEqual([]);
    }
    expect(reached).toBeGreaterThan(0);
  });
});
