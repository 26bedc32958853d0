import { describe, expect, it } from "vitest";
import {
  runRolloutGet,
  runRolloutList,
  runRolloutNodes,
  runRolloutStatus,
} from "../../../../src/commands/rollout/rollout-read.ts";
import { rolloutDocumentSchema } from "../../../../src/model/document/rollout-document.ts";
import type { RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { begin, created, fail, succeed, wave } from "../../../support/plan/rollout/rollout-log.ts";
import { CURRENT, documentOf, doorsTo, errorOf, GATE, OLD, ROUND, recordOf, text } from "./rollout-record.ts";

describe("reading rollouts", () => {
  it("get is the folded state as the schema says", async () => {
    const { exitCode, document } = await runRolloutGet(doorsTo(recordOf([CURRENT, GATE])), "role:edge");
    expect(exitCode).toBe(0);
    expect(rolloutDocumentSchema.parse(document)).toEqual(document);
    expect(document).toMatchObject({ state: "failed", current: true, wave: 1, reason: { code: "failed" } });
  });

  it("status says how it stands, why, and what to type", async () => {
    const result = await runRolloutStatus(doorsTo(recordOf([CURRENT, GATE])), `role:edge@${CURRENT.slice(0, 6)}`);
    expect(result.exitCode).toBe(1);
    expect(text(result)).toBe(
      [
        `role:edge@${CURRENT.slice(0, 12)}  failed`,
        "  a failed: it broke",
        "  generation 7, commit cccccccccccc, created by octocat 2026-11-30 10:00 UTC, last event 2026-11-30 10:00 UTC",
        "",
        "> wave 1  0/1 applied  a failed",
        "  wave 2  0/1 applied  b pending",
        "  wave 3  0/2 applied  c pending, d pending",
        "  canary: ",
        "",
        "next: rollcall revert role:edge, or rollcall rollout retry role:edge",
        "also: rollcall rollout pause role:edge   starts no further wave",
        "      rollcall rollout cancel role:edge  stops it; applied changes stay",
        "",
      ].join("\n"),
    );
  });

  it("status has the plan's word: who failed and left the fleet is no failure any more", async () => {
    const refs = recordOf([CURRENT, [ROUND, wave(1), begin("b"), fail("b")]]);
    const result = await runRolloutStatus(doorsTo(refs), "role:edge");
    expect([result.exitCode, documentOf(result).status]).toMatchObject([0, { standing: "due" }]);
  });

  it("status has only the log where main cannot be read", async () => {
    const result = await runRolloutStatus(doorsTo(recordOf([CURRENT, GATE]), [], false), "role:edge");
    expect([result.exitCode, documentOf(result).status]).toMatchObject([
      1,
      { standing: "failed", hint: "rollcall rollout retry role:edge" },
    ]);
  });

  it("nodes is a line for each, and text of nodes is made harmless", async () => {
    const evil: RolloutEventBody = { event: "node-failed", node: "a", outcome: "failed", message: "\u001b[2Jgone" };
    const refs = recordOf([CURRENT, [ROUND, wave(1), begin("a"), evil]]);
    const result = await runRolloutNodes(doorsTo(refs), "role:edge");
    expect(text(result).split("\n").slice(1, 3)).toEqual([
      "a  wave 1  failed   1 attempt  2026-11-30 10:00 UTC  failed: \\x1b[2Jgone",
      "b  wave 2  pending",
    ]);
    expect((documentOf(result).nodes as unknown[]).length).toBe(4);
  });

  it("list has what main asks for first, what has not ended next, and history only with --all", async () => {
    const done: RolloutEventBody[] = [wave(1), ...["a"].flatMap((node) => [begin(node), succeed(node)])];
    const small = (digest: string) => created([["a"]], { digest });
    const ended = small("9".repeat(64));
    const refs = recordOf(
      [OLD, [small(OLD), wave(1)]],
      [CURRENT, [small(CURRENT), ...done, { event: "completed" }]],
      ["9".repeat(64), [ended, ...done, { event: "completed" }]],
    );
    const ids = async (all: boolean) => {
      const result = await runRolloutList(doorsTo(refs), { all });
      return (documentOf(result).rollouts as { id: string }[]).map(({ id }) => id);
    };
    const shown = [`role:edge@${CURRENT.slice(0, 12)}`, "role:edge@0123456789ab"];
    expect(await ids(false)).toEqual(shown);
    expect(await ids(true)).toEqual([...shown, "role:edge@999999999999"]);
    const lines = text(await runRolloutList(doorsTo(refs), { all: false })).split("\n");
    // The log says that it is over, and no marker proves it.
    expect(lines[0]).toContain("due      1/1 applied  round 1");
    expect(lines[1]).toContain(
      "running  0/1 applied  wave 1 of 1, round 1  2026-11-30 10:00 UTC · not the version on main",
    );
    expect(lines[2]).toBe("1 older rollout not shown; use --all");
  });

  it("says when there is none yet, 1, and when the unit is not there, 2", async () => {
    const status = await runRolloutStatus(doorsTo(recordOf()), "role:edge");
    expect([status.exitCode, text(status)]).toEqual([
      0,
      "role:edge  due\n  not applied yet\n\nnext: rollcall reconcile\n",
    ]);
    const none = await runRolloutGet(doorsTo(recordOf()), "role:edge");
    expect([none.exitCode, errorOf(none).code]).toEqual([1, "no-rollout"]);
    const unknown = await runRolloutNodes(doorsTo(recordOf()), "parcel:x1");
    expect([unknown.exitCode, errorOf(unknown).code]).toEqual([2, "unknown-unit"]);
    expect(text(await runRolloutList(doorsTo(recordOf()), { all: true }))).toContain("no rollout yet");
  });

  it("writes nothing", async () => {
    const refs = recordOf([CURRENT, GATE]);
    const before = { ...refs };
    const ports = doorsTo(refs);
    await runRolloutList(ports, { all: true });
    for (const read of [runRolloutGet, runRolloutStatus, runRolloutNodes]) await read(ports, "role:edge");
    expect({ ...refs }).toEqual(before);
    expect(refs.observed).toBe(before.observed);
  });

  it("says that a log is damaged", async () => {
    const refs = recordOf([CURRENT, GATE]);
    const files = new Map(refs.observed.files).set(`rollouts/role/edge/${CURRENT.slice(0, 12)}/z.jsonl`, "not json\n");
    refs.observed = { ...refs.observed, files };
    expect(text(await runRolloutStatus(doorsTo(refs), "role:edge"))).toContain("damaged rollouts/role/edge/");
  });
});
