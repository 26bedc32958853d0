import { describe, expect, it } from "vitest";
import {
  runRolloutGet,
  runRolloutList,
  runRolloutNodes,
  runRolloutStatus,
} from "../../../../src/features/rollouts/status/rollout-read.ts";
import { rolloutDocumentSchema } from "../../../../src/model/document/rollout-document.ts";
import type { RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { begin, created, fail, succeed, wave } from "../../../support/plan/rollout/rollout-log.ts";
import { CURRENT, documentOf, doorsTo, errorOf, GATE, OLD, ROUND, recordOf, text } from "./rollout-record.ts";

describe("the read-only rollout commands", () => {
  it("rollout get returns the current state in the documented schema", async () => {
    const { exitCode, document } = await runRolloutGet(doorsTo(recordOf([CURRENT, GATE])), "role:edge");
    expect(exitCode).toBe(0);
    expect(rolloutDocumentSchema.parse(document)).toEqual(document);
    expect(document).toMatchObject({ state: "failed", current: true, wave: 1, reason: { code: "failed" } });
  });

  it("rollout status prints the state, the reason, the waves and the next commands", async () => {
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
        "next: rollcall rollout retry role:edge (if the change is not at fault), or rollcall revert role:edge (undoes the change in git)",
        "also: rollcall rollout pause role:edge   starts no further wave",
        "      rollcall rollout cancel role:edge  stops it; applied changes stay",
        "",
      ].join("\n"),
    );
  });

  it("rollout status ignores the failure of a node that has left the fleet", async () => {
    const refs = recordOf([CURRENT, [ROUND, wave(1), begin("b"), fail("b")]]);
    const result = await runRolloutStatus(doorsTo(refs), "role:edge");
    expect([result.exitCode, documentOf(result).status]).toMatchObject([0, { standing: "due" }]);
  });

  it("rollout status falls back to the event log when main cannot be read", async () => {
    const result = await runRolloutStatus(doorsTo(recordOf([CURRENT, GATE]), [], false), "role:edge");
    expect([result.exitCode, documentOf(result).status]).toMatchObject([
      1,
      { standing: "failed", hint: "rollcall rollout retry role:edge" },
    ]);
  });

  it("rollout nodes prints one line per node, and escapes control characters from nodes", async () => {
    const evil: RolloutEventBody = { event: "node-failed", node: "a", outcome: "failed", message: "\u001b[2Jgone" };
    const refs = recordOf([CURRENT, [ROUND, wave(1), begin("a"), evil]]);
    const result = await runRolloutNodes(doorsTo(refs), "role:edge");
    expect(text(result).split("\n").slice(1, 3)).toEqual([
      "a  wave 1  failed   1 attempt  2026-11-30 10:00 UTC  failed: \\x1b[2Jgone",
      "b  wave 2  pending",
    ]);
    expect((documentOf(result).nodes as unknown[]).length).toBe(4);
  });

  it("rollout list shows main's version, then unfinished rollouts, and finished ones only with --all", async () => {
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
    // The log says that the rollout completed, but no marker confirms it.
    expect(lines[0]).toContain("due      1/1 applied  round 1");
    expect(lines[1]).toContain(
      "running  0/1 applied  wave 1 of 1, round 1  2026-11-30 10:00 UTC · not the version on main",
    );
    expect(lines[2]).toBe("1 older rollout not shown; use --all");
  });

  it("rollout get exits 1 before the first rollout, and rollout nodes exits 2 for an unknown unit", async () => {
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

  it("never write to the observed state", async () => {
    const refs = recordOf([CURRENT, GATE]);
    const before = { ...refs };
    const ports = doorsTo(refs);
    await runRolloutList(ports, { all: true });
    for (const read of [runRolloutGet, runRolloutStatus, runRolloutNodes]) await read(ports, "role:edge");
    expect({ ...refs }).toEqual(before);
    expect(refs.observed).toBe(before.observed);
  });

  it("rollout status reports a damaged event log", async () => {
    const refs = recordOf([CURRENT, GATE]);
    const files = new Map(refs.observed.files).set(`rollouts/role/edge/${CURRENT.slice(0, 12)}/z.jsonl`, "not json\n");
    refs.observed = { ...refs.observed, files };
    expect(text(await runRolloutStatus(doorsTo(refs), "role:edge"))).toContain("damaged rollouts/role/edge/");
  });
});
