import { describe, expect, it } from "vitest";
import { type OperatorSignal, runRolloutSignal } from "../../../../src/features/rollouts/signals/rollout-signal.ts";
import { runRolloutStatus } from "../../../../src/features/rollouts/status/rollout-read.ts";
import type { NewRolloutEvent, RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { appendEvents } from "../../../../src/observed/append-events.ts";
import type { StoreFault } from "../../../../src/simulation/adapters/observed/store-faults.ts";
import { begin, signal, succeed, unplaced, wave } from "../../../support/plan/rollout/rollout-log.ts";
import {
  CURRENT,
  documentOf,
  doorsTo,
  errorOf,
  events,
  GATE,
  OLD,
  ROUND,
  recordOf,
  snapshotOf,
  text,
  word,
} from "./rollout-record.ts";

describe("an operator's signal to a rollout", () => {
  it("appends exactly one event to the log, in one commit", async () => {
    const refs = recordOf([CURRENT, GATE]);
    const result = await runRolloutSignal(doorsTo(refs), word("retry", { reason: "looked at it" }));
    expect(result.exitCode).toBe(0);
    expect(events(refs).at(-1)).toEqual({
      seq: 5,
      at: "2026-11-30T12:00:00.000Z",
      run_id: "run-2",
      actor: "octocat",
      event: "signal",
      signal: "retry",
      nodes: [],
      reason: "looked at it",
      accept_already_true: false,
    });
    expect(refs.observed.commits.map(({ subject, paths }) => [subject, paths])).toEqual([
      ["chore(rollout): retry role:edge", [`rollouts/role/edge/${CURRENT.slice(0, 12)}/run-2.jsonl`]],
    ]);
    expect(documentOf(result)).toMatchObject({ recorded: true, state_before: "failed", state: "running" });
    expect(text(result)).toBe(
      `retry role:edge@${CURRENT.slice(0, 12)} by octocat: "looked at it"\n` +
        "  failed → running; the next wave or run tries again, perhaps with another node first. " +
        "To retry only a: rollcall apply a\n",
    );
  });

  it.each([
    ["pause", "resume"],
    ["cancel", "start"],
  ] as const)("%s blocks a version that has not started yet, until %s", async (stop, go) => {
    const over = [{ ...ROUND, digest: OLD }, ...["a", "b", "c", "d"].map(succeed)];
    const refs = recordOf([OLD, over]);
    expect(text(await runRolloutSignal(doorsTo(refs), word(stop)))).toContain(`no further node starts until ${go}`);
    const status = async () => documentOf(await runRolloutStatus(doorsTo(refs), "role:edge")).status;
    expect(await status()).toMatchObject({ hint: `rollcall rollout ${go} role:edge` });
    expect(errorOf(await runRolloutSignal(doorsTo(refs), word(stop)))).toMatchObject({ code: "wrong-state" });
    expect(documentOf(await runRolloutSignal(doorsTo(refs), word(go)))).toMatchObject({ recorded: true });
    expect(await status()).toMatchObject({ standing: "due", hint: "rollcall reconcile" });
  });

  it("resume is recorded in the paused version's log, even if a newer version has started", async () => {
    const held: RolloutEventBody[] = [{ ...ROUND, digest: OLD }, signal("pause"), { event: "superseded", by: "x" }];
    const refs = recordOf([OLD, held], [CURRENT, [ROUND, wave(1)]]);
    expect((await runRolloutStatus(doorsTo(refs), "role:edge")).exitCode).toBe(1);
    expect(documentOf(await runRolloutSignal(doorsTo(refs), word("resume"))).id).toBe("role:edge@0123456789ab");
    expect((await runRolloutStatus(doorsTo(refs), "role:edge")).exitCode).toBe(0);
  });

  it("gets the next free sequence number after a concurrent write", async () => {
    const refs = recordOf([CURRENT, [ROUND, wave(1)]]);
    const path = `rollouts/role/edge/${CURRENT.slice(0, 12)}/run-3.jsonl`;
    const own = (bodies: readonly NewRolloutEvent[]) =>
      appendEvents(snapshotOf(refs), "role:edge", CURRENT, "run-3", bodies);
    const writes = own([begin("a"), succeed("a")].map(unplaced));
    const result = await runRolloutSignal(doorsTo(refs, [{ on: "record", fault: "race", writes }]), word("pause"));
    expect(result.exitCode).toBe(0);
    expect(refs.observed.files.has(path)).toBe(true);
    expect(events(refs).map(({ seq, event }) => [seq, event])).toEqual([
      [1, "created"],
      [2, "wave-started"],
      [3, "node-started"],
      [4, "node-succeeded"],
      [5, "signal"],
    ]);
  });

  it("is validated again after a concurrent write, so a duplicate pause is refused", async () => {
    const refs = recordOf([CURRENT, [ROUND, wave(1)]]);
    const writes = appendEvents(snapshotOf(refs), "role:edge", CURRENT, "run-3", [unplaced(signal("pause"))]);
    const result = await runRolloutSignal(doorsTo(refs, [{ on: "record", fault: "race", writes }]), word("pause"));
    expect([result.exitCode, errorOf(result).code]).toEqual([2, "wrong-state"]);
    expect(events(refs).filter(({ event }) => event === "signal")).toHaveLength(1);
  });

  it.each<[string, OperatorSignal, number, string]>([
    ["of a state that does not admit it", word("resume"), 2, "wrong-state"],
    ["rollback", word("rollback"), 2, "revert-instead"],
    ["of a node that has not failed", word("retry", { nodes: ["zz"] }), 2, "wrong-node-state"],
    ["skip, which roles do not have", word("skip", { nodes: ["a"], reason: "r" }), 2, "parcels-only"],
    ["of a unit that is not there", word("pause", { unit: "role:egde" }), 2, "unknown-unit"],
    ["of a rollout that is not there", word("pause", { unit: "role:edge@ffffffff" }), 2, "unknown-rollout"],
    ["force without a reason", word("force"), 64, "reason-missing"],
    ["skip without a reason", word("skip", { nodes: ["a"] }), 64, "reason-missing"],
    ["accepting without a reason", word("resume", { acceptAlreadyTrue: true }), 64, "reason-missing"],
    ["an empty reason", word("pause", { reason: " " }), 64, "reason-missing"],
    ["nodes where none belong", word("resume", { nodes: ["a"] }), 64, "usage"],
  ])("is refused and writes nothing: %s", async (_what, wanted, exitCode, code) => {
    const refs = recordOf([CURRENT, GATE]);
    const before = refs.observed;
    const result = await runRolloutSignal(doorsTo(refs), wanted);
    expect([result.exitCode, errorOf(result).code]).toEqual([exitCode, code]);
    expect(refs.observed).toBe(before);
  });

  it("suggests the closest name for an unknown unit", async () => {
    const hint = async (unit: string) =>
      errorOf(await runRolloutSignal(doorsTo(recordOf()), word("pause", { unit }))).hint;
    expect(await hint("role:egde")).toBe("did you mean role:edge?");
    expect(await hint("edge")).toBe("did you mean role:edge?");
    expect(await hint("role:nothing-like-it")).toBe("units here: role:edge");
  });

  it("targets the version on main, or the unfinished rollout if that version has none", async () => {
    const refs = recordOf([OLD, [{ ...ROUND, digest: OLD }, wave(1)]]);
    const result = await runRolloutSignal(doorsTo(refs), word("pause"));
    expect(documentOf(result)).toMatchObject({ id: "role:edge@0123456789ab", state: "paused", current: false });
    const over = recordOf(
      [OLD, [{ ...ROUND, digest: OLD }, wave(1)]],
      [CURRENT, [ROUND, wave(1), { event: "superseded", by: "x" }]],
    );
    expect(documentOf(await runRolloutSignal(doorsTo(over), word("pause"))).id).toBe(
      `role:edge@${CURRENT.slice(0, 12)}`,
    );
  });

  it("is recorded even when main cannot be read", async () => {
    const result = await runRolloutSignal(doorsTo(recordOf([CURRENT, [ROUND, wave(1)]]), [], false), word("pause"));
    expect([result.exitCode, documentOf(result).current]).toEqual([0, null]);
  });

  it("exits 1 with the remote's message when the push is refused", async () => {
    const refs = recordOf([CURRENT, GATE]);
    const faults: StoreFault[] = [{ on: "record", fault: "refused", message: "protected" }];
    const result = await runRolloutSignal(doorsTo(refs, faults), word("retry"));
    expect([result.exitCode, errorOf(result)]).toMatchObject([1, { code: "push-refused", message: "protected" }]);
  });
});

describe("rollout start", () => {
  const canceled: readonly RolloutEventBody[] = [
    ...GATE,
    { event: "signal", signal: "cancel", nodes: [], reason: null, accept_already_true: false },
  ];

  it("restarts a canceled rollout, and records nothing when repeated", async () => {
    const refs = recordOf([CURRENT, canceled]);
    expect((await runRolloutStatus(doorsTo(refs), "role:edge")).exitCode).toBe(1);
    expect(documentOf(await runRolloutSignal(doorsTo(refs), word("start")))).toMatchObject({ recorded: true });
    expect(events(refs).at(-1)).toMatchObject({ event: "start-requested", seq: 6 });
    const again = await runRolloutSignal(doorsTo(refs), word("start"));
    expect([again.exitCode, documentOf(again).recorded, events(refs).length]).toEqual([0, false, 6]);
    const { status } = documentOf(await runRolloutStatus(doorsTo(refs), "role:edge"));
    expect(status).toMatchObject({ standing: "due", hint: "rollcall reconcile" });
  });

  it("refuses a paused rollout and suggests resume", async () => {
    const refs = recordOf([CURRENT, GATE]);
    await runRolloutSignal(doorsTo(refs), word("pause"));
    const result = await runRolloutSignal(doorsTo(refs), word("start"));
    expect([result.exitCode, errorOf(result).hint]).toEqual([2, "rollcall rollout resume role:edge"]);
  });

  it("records nothing when the next run would start the rollout anyway", async () => {
    const refs = recordOf();
    const result = await runRolloutSignal(doorsTo(refs), word("start"));
    expect([result.exitCode, documentOf(result).recorded, refs.observed.commits]).toEqual([0, false, []]);
  });

  it("refuses a version that is no longer on main", async () => {
    const old = GATE.map((event): RolloutEventBody => (event.event === "created" ? { ...event, digest: OLD } : event));
    const result = await runRolloutSignal(doorsTo(recordOf([OLD, old])), word("start"));
    expect([result.exitCode, errorOf(result)]).toMatchObject([
      2,
      {
        code: "not-current",
        hint: expect.stringMatching(/main's version: rollcall reconcile.*earlier one: rollcall revert role:edge/),
      },
    ]);
  });
});
