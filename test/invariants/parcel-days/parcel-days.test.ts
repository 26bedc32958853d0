import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Day, type Id, NAMES, type Name, PARCELS, SORTS, type Sort } from "./parcel-day.ts";

/** The events that can happen to parcels and machines, including operators' actions. */
const EVENTS = {
  reconcile: (day) => day.run(() => day.desk.reconcile()),
  audit: (day) => day.run(() => day.desk.audit()),
  next: async (day) => day.follow((await day.desk.board()).next[0]),
  "apply by name": (day, node, id) => day.run(() => day.desk.apply({ nodes: [node], unit: `parcel:${id}` })),
  "apply fails": (day, node, id) => day.behave(node, id, "fails"),
  "apply does nothing": (day, node, id) => day.behave(node, id, "does-nothing"),
  "apply works": (day, node, id) => day.behave(node, id, "works"),
  "rollback fails": (day, node, id) => day.behave(node, id, "rollback-fails"),
  "done by hand": (day, node, id) => day.byHand(node, id, true),
  "undone by hand": (day, node, id) => day.byHand(node, id, false),
  "undone during a run": (day, node, id) => {
    day.meanwhile = () => day.byHand(node, id, false);
  },
  off: (day, node) => day.power(node, false),
  on: (day, node) => day.power(node, true),
  cut: (day, node) => {
    day.cut = node;
  },
  reinstall: (day, node) => day.reinstall(node),
  claim: (day, node, id) => day.say(node, "claims", id),
  "no claim": (day, node) => day.say(node, "claims", null),
  decline: (day, node, id) => day.say(node, "declines", id),
  "no decline": (day, node) => day.say(node, "declines", null),
  withdraw: (day, _node, id) => day.withdraw(id),
  "withdraw during a run": (day, _node, id) => {
    day.meanwhile = () => day.withdraw(id);
  },
  "withdraw nothing": (day) => day.withdraw(null),
  pause: (day, _node, id) => day.signal("pause", id),
  "pause during a run": (day, _node, id) => {
    day.meanwhile = () => day.signal("pause", id);
  },
  cancel: (day, _node, id) => day.signal("cancel", id),
  resume: (day, _node, id) => day.signal("resume", id),
  retry: (day, _node, id) => day.signal("retry", id),
  "roll back": (day, _node, id) => day.run(() => day.desk.rollBackParcel([`parcel:${id}`])),
  "roll back one node": (day, node, id) => day.run(() => day.desk.rollBackParcel([`parcel:${id}`, node])),
} satisfies Record<string, (day: Day, node: Name, id: Id) => unknown>;
type What = keyof typeof EVENTS;

const event = fc.tuple(
  fc.oneof(
    { weight: 2, arbitrary: fc.constantFrom<What>("reconcile", "reconcile", "audit", "next") },
    { weight: 5, arbitrary: fc.constantFrom(...(Object.keys(EVENTS) as What[])) },
  ),
  fc.constantFrom(...NAMES),
  fc.constantFrom(...PARCELS),
);
const DAYS = { numRuns: Number(process.env.ROLLCALL_PROPERTY_RUNS ?? 60) };
/** The limit on rounds of one scheduled run followed by the board's suggested command. */
const TURNS = 25;

it("after random parcel events, the board is accurate and its suggested commands leave nothing pending", {
  timeout: 1_800_000,
}, async () => {
  const sort = fc.constantFrom(...(Object.keys(SORTS) as Sort[]));
  const onFailure = fc.constantFrom("print" as const, "rollback" as const);
  const events = fc.array(event, { minLength: 2, maxLength: 10 });
  await fc.assert(
    fc.property(sort, onFailure, events, async (...[kind, how, happened]) => {
      const day = new Day(kind, how);
      for (const [what, node, id] of happened) await EVENTS[what](day, node, id);
      await day.run(() => day.desk.audit());
      expect(await day.lies()).toEqual([]);
      day.mend();
      await day.run(() => day.desk.audit());
      const done: string[] = [];
      for (let turn = 0; turn < TURNS; turn++) {
        await day.run(() => day.desk.reconcile());
        const { exit, next } = await day.desk.board();
        if (exit === 0 || (await day.isSettled())) break;
        done.push(next[0] ?? "nothing printed");
        await day.follow(next[0]);
      }
      expect([await day.isSettled(), done]).toEqual([true, expect.anything()]);
      await day.run(() => day.desk.audit());
      expect(await day.lies()).toEqual([]);
    }),
    DAYS,
  );
});

it("a parcel whose apply would fail everywhere stops after one machine, even over several runs", async () => {
  const day = new Day("plain", "print");
  for (const node of NAMES) day.behave(node, "pa", "fails");
  for (let run = 0; run < 3; run++) await day.run(() => day.desk.reconcile());
  const { units } = (await day.desk.board()).document as { units: { unit: string; pending: { reason: string }[] }[] };
  const pending = units.find(({ unit }) => unit === "parcel:pa")?.pending ?? [];
  expect(pending.filter(({ reason }) => reason === "failed")).toHaveLength(1);
});

it("a finished parcel whose verify fails again stops no other, and the board does not advise repeating it", async () => {
  const day = new Day("undoes", "rollback");
  await day.run(() => day.desk.reconcile());
  const board = await day.desk.board();
  expect(NAMES.filter((name) => day.node(name).passing.has("procedure:pb"))).toEqual(NAMES);
  expect(board.next).toEqual([expect.stringMatching(/^rollcall parcel withdraw pa /)]);
  for (const command of board.next) await day.follow(command);
  expect(await day.desk.board()).toMatchObject({ exit: 0 });
});
