import { describe, expect, it } from "vitest";
import type { RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { checkSignal, foldRollout } from "../../../../src/plan/rollout/fold-rollout.ts";
import type { Rollout } from "../../../../src/plan/rollout/rollout.ts";
import {
  begin,
  created,
  fail,
  folded,
  logOf,
  signal,
  succeed,
  wave,
} from "../../../support/plan/rollout/rollout-log.ts";

const WAVES = created([["a"], ["b"], ["c", "d"]]);
const BEGUN = [WAVES, wave(1), begin("a")];
const CLONE = "ab".repeat(6);
const FAILED = [...BEGUN, fail("a")];
const RESTART: RolloutEventBody = { event: "start-requested", reason: null };

/** Lists what controls the rollout: active signals, failed nodes, and visits with an unknown result (marked `?`). */
const inForce = ({ hold, forced, skipped, failures, openVisits }: Rollout) =>
  [
    hold?.signal,
    forced && "force",
    ...skipped,
    ...failures.keys(),
    ...[...openVisits.values()].map(({ node }) => `${node}?`),
  ]
    .filter((word) => word !== undefined && word !== false)
    .join(" ");

describe("foldRollout's holds, failures and open visits", () => {
  it.each<[string, readonly RolloutEventBody[], string, Rollout["state"]]>([
    ["nothing before it begins", [WAVES], "", "pending"],
    ["a visit that has not ended", BEGUN, "a?", "running"],
    ["nothing after a success", [...BEGUN, succeed("a")], "", "running"],
    ["a node that answered and failed", FAILED, "a", "failed"],
    [
      "each of two with one machine id",
      [...BEGUN.slice(0, 2), begin("a", CLONE), begin("b", CLONE)],
      "a? b?",
      "running",
    ],
    ["a node whose answer was lost", [...BEGUN, fail("a", "unknown")], "a?", "failed"],
    ["no node that did not answer at all", [WAVES, wave(1), fail("a", "unreachable")], "", "running"],
    ["no node whose turn did not come", [...BEGUN, { event: "node-postponed", node: "a" }], "", "running"],
    ["a failure, whatever waves follow", [...FAILED, created([["b"], ["c"]])], "a", "failed"],
    ["nothing after retry", [...FAILED, signal("retry")], "", "running"],
    [
      "who was not named in a retry",
      [...FAILED, begin("b"), fail("b"), signal("retry", { nodes: ["a"] })],
      "b",
      "failed",
    ],
    ["a pause", [WAVES, signal("pause")], "pause", "paused"],
    ["a pause of what was superseded", [WAVES, signal("pause"), { event: "superseded", by: "x" }], "pause", "paused"],
    ["nothing after resume", [WAVES, signal("pause"), signal("resume")], "", "pending"],
    ["a failure after resume", [...FAILED, signal("pause"), signal("resume")], "a", "failed"],
    ["a cancel after a pause", [WAVES, signal("pause"), signal("cancel")], "cancel", "canceled"],
    ["nothing after start", [...FAILED, signal("cancel"), RESTART], "", "running"],
  ])("reflect %s", (_what, log, expected, state) => {
    const rollout = folded(...log);
    expect([inForce(rollout), rollout.state]).toEqual([expected, state]);
  });

  it("keep an interrupted visit open until a later run reaches the node", () => {
    const silent = logOf([wave(1), fail("a", "unreachable")], 5).map((event) => ({ ...event, run_id: "run-2" }));
    const log = [...logOf([...BEGUN, fail("a", "unknown")]), ...silent];
    expect([...(foldRollout(log)?.openVisits ?? [])]).toMatchObject([["a:22", { node: "a" }]]);
    const answers = logOf([wave(1), fail("a")], 7).map((event) => ({ ...event, run_id: "run-3" }));
    expect(foldRollout([...log, ...answers])?.openVisits).toEqual(new Map());
  });
});

describe("foldRollout", () => {
  it("completes when all nodes have succeeded, and records each node's attempts and outcome", () => {
    const visits = ["a", "b", "c", "d"].flatMap((node) => [begin(node), succeed(node)]);
    const rollout = folded(WAVES, wave(3), ...visits);
    expect([rollout.state, rollout.wave, rollout.reason]).toEqual(["completed", 3, null]);
    expect(rollout.nodes.get("a")).toMatchObject({ attempts: 1, grade: "transition", outcome: "converged", wave: 1 });
  });

  it.each([
    ["retry", [signal("retry")]],
    ["start", [signal("cancel"), RESTART]],
  ] as const)("keeps running after %s until a failed node from earlier waves has succeeded", (_what, again) => {
    const log = [...FAILED, created([["b"]]), wave(1), begin("b"), succeed("b"), ...again];
    expect(folded(...log).state).toBe("running");
    expect(folded(...log, created([["a"]]), wave(1), begin("a"), succeed("a")).state).toBe("completed");
  });

  it("gives the reason for a failed, paused or superseded rollout", () => {
    expect(folded(...FAILED).reason).toEqual({ code: "failed", detail: "a failed: it broke" });
    expect(folded(WAVES, signal("pause")).reason).toEqual({ code: "signal", detail: "paused by octocat: because" });
    expect(folded(WAVES, { event: "superseded", by: "x" })).toMatchObject({
      state: "superseded",
      reason: { detail: "x" },
    });
  });

  it.each([
    ["a target in no wave", created([["a"]], { waves: [["b"]] })],
    ["a node twice", created([["a"], ["a"]])],
    ["no targets", created([])],
  ])("ignores a created event whose waves have %s", (_what, waves) => {
    expect(foldRollout(logOf([waves, wave(1)]))).toBeNull();
    expect(folded(WAVES, waves).waves).toEqual(WAVES.event === "created" && WAVES.waves);
  });
});

describe("a skip or force override in a rollout log", () => {
  const UPGRADE = { unit: "parcel:2026-11", digest: "ef".repeat(32) };
  const log = [created([["a"], ["b"]], UPGRADE), wave(1), begin("a"), fail("a")];

  it("stays recorded after start has ended its effect", () => {
    const said = [signal("skip", { nodes: ["a"], reason: "psu dead" }), signal("force", { reason: "tonight" })];
    expect(inForce(folded(...log, ...said))).toBe("force a a");
    const restarted = folded(...log, ...said, RESTART);
    expect(inForce(restarted)).toBe("");
    expect(restarted.escapes.map(({ gate, reason, by }) => [gate, reason, by])).toEqual([
      ["skip a", "psu dead", "octocat"],
      ["proof", "tonight", "octocat"],
    ]);
  });

  it("is ignored when it has no reason", () => {
    for (const word of [signal("force", { reason: null }), signal("skip", { nodes: ["a"], reason: " " })]) {
      const rollout = folded(...log, word);
      expect([inForce(rollout), rollout.escapes, rollout.ignored[0]?.why]).toEqual(["a", [], "it needs a reason"]);
    }
  });
});

describe("signalAnswer", () => {
  const ask = (rollout: Rollout | null, word: Parameters<typeof signal>[0], nodes: string[] = []) =>
    checkSignal(rollout, { signal: word, nodes, acceptAlreadyTrue: false });
  const failed = folded(...FAILED);
  const running = folded(...BEGUN, succeed("a"));
  const paused = folded(WAVES, signal("pause"));
  const upgrade = folded(created([["a"], ["b"]], { unit: "parcel:2026-11" }), begin("a"), succeed("a"));

  it.each([
    ["any where there is no rollout", ask(null, "pause"), "no-rollout"],
    ["pause of a paused one", ask(paused, "pause"), "wrong-state"],
    ["resume of a running one", ask(running, "resume"), "wrong-state"],
    ["cancel of a canceled one", ask(folded(WAVES, signal("cancel")), "cancel"), "wrong-state"],
    ["rollback of a role", ask(failed, "rollback"), "revert-instead"],
    ["retry of a node that did not fail", ask(failed, "retry", ["b"]), "wrong-node-state"],
    ["retry where nothing failed", ask(paused, "retry"), "nothing-failed"],
    ["skip of a role's node", ask(failed, "skip", ["a"]), "parcels-only"],
    ["force of a role", ask(failed, "force"), "parcels-only"],
    ["skip without nodes", ask(upgrade, "skip"), "node-missing"],
    ["skip of another node", ask(upgrade, "skip", ["zz"]), "unknown-node"],
    ["skip of a node that has it", ask(upgrade, "skip", ["a"]), "wrong-node-state"],
    ["force where nothing failed", ask(upgrade, "force"), "no-gate"],
  ])("refuses %s", (_what, answer, code) => expect(answer).toMatchObject({ allowed: false, code }));

  it("suggests the right command when it refuses a signal", () => {
    expect(ask(failed, "rollback")).toMatchObject({
      advice: [
        { do: "roll-back-role", unit: "role:edge" },
        { do: "revert", unit: "role:edge" },
      ],
    });
    expect(ask(paused, "pause")).toMatchObject({ advice: [{ do: "resume", unit: "role:edge" }] });
    expect(ask(failed, "resume")).toMatchObject({ advice: [{ do: "retry", unit: "role:edge" }] });
  });
});
