import { describe, expect, it } from "vitest";
import { type ReconcileView, renderReconcile } from "../../../../src/features/rollouts/reconcile/render-reconcile.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { currentWarnings, type RolloutSummary } from "../../../../src/plan/rollout/summarize-rollout.ts";

type UnitView = ReconcileView["units"][number];
const unit = (name: string, more: Partial<UnitView> = {}): UnitView => ({
  unit: name,
  standing: "applied",
  detail: "",
  advice: [],
  applied: 4,
  targets: 4,
  escapes: [],
  ...more,
});
const view = (more: Partial<ReconcileView>): ReconcileView => ({
  run_id: "r",
  generation: 42,
  commit: "c".repeat(40),
  units: [],
  courses: [],
  outcomes: [],
  stopped: null,
  silent: [],
  unrecorded: [],
  unpublished: null,
  damaged: [],
  tookOver: null,
  toMain: null,
  left: null,
  ...more,
});
const text = (more: Partial<ReconcileView>, paint = PLAIN) => renderReconcile(view(more), paint);

/**
 * Parses waves such as `db-01 desk-01!not-converged db-02?`. Each word is a wave, `!` precedes a failure's outcome, and
 * `?` marks a pending node.
 */
function course(waves: string, more: Partial<RolloutSummary> = {}): RolloutSummary {
  const wave = (names: string): RolloutSummary["waves"][number] =>
    names.split(",").map((name) => {
      const [node = "", outcome] = name.split("!");
      if (outcome !== undefined) return { node, state: "failed", outcome: outcome as "failed" };
      return node.endsWith("?")
        ? { node: node.slice(0, -1), state: "pending", outcome: null }
        : { node, state: "succeeded", outcome: "converged" };
    });
  return {
    unit: "role:edge",
    rollout: "role:edge@0123456789ab",
    round: 1,
    waves: waves.split(" ").map(wave),
    canary: "db-01: of the majority class server on linux (3 of 4)",
    second_canary_missing: null,
    warnings: [],
    ...more,
  };
}

describe("the text output of reconcile", () => {
  it("does not call a node converged without mentioning its manual changes", () => {
    const units = [unit("role:db", { standing: "drift", applied: 0, targets: 1 })];
    const outcomes = [{ unit: "role:edge", node: "db-01", outcome: "converged", message: "" }];
    expect(text({ units, outcomes })).toContain("1 of 1 node converged for what was due; 1 unit changed on the node");
  });

  it("drops the warning that a canary has never answered once it has", () => {
    const reasons = { warnings: ["the canary db-01 has never answered", "another warning"] };
    const warnings = (state: string, outcome: string | null) =>
      currentWarnings({ reasons, nodes: new Map([["db-01", { node: "db-01", state, outcome }]]) });
    expect(warnings("succeeded", null)).toEqual(["another warning"]);
    expect(warnings("failed", "rolled-back")).toEqual(["another warning"]);
    expect(warnings("failed", "unreachable")).toEqual(reasons.warnings);
  });

  it("shows a rollout wave by wave, and summarizes units that were already applied", () => {
    const units = [unit("role:host"), unit("role:edge"), unit("role:db"), unit("role:seen", { standing: "observed" })];
    const warnings = ["the canary db-01 has never answered"];
    expect(
      text({ units, courses: [course("db-01 desk-01 db-02,web-01", { warnings })] }),
    ).toBe(`role:edge  applied  4 of 4 applied
  db-01 → desk-01 → db-02 web-01
  ! the canary db-01 has never answered
up to date: role:host role:db
only observed: role:seen

generation 42 at cccccccccccc: nothing to do
`);
  });

  it("gives the reasons for the canaries only with --verbose", () => {
    const view = { units: [unit("role:edge")], courses: [course("db-01", { second_canary_missing: "all are alike" })] };
    expect(text(view)).not.toContain("canary");
    expect(text(view, { ...PLAIN, isVerbose: true })).toMatch(
      /canary: db-01: of the majority.*no second canary: all are alike/s,
    );
  });

  it("prints the waves once for units with identical rollouts", () => {
    const names = ["role:one", "role:two", "role:six"];
    const courses = names.map((name) => course(name === "role:six" ? "db-01" : "web-01", { unit: name }));
    const told = text({ units: names.map((name) => unit(name)), courses });
    expect(told.split("\n").slice(0, 5)).toEqual([
      ...["role:one  applied  4 of 4 applied", "role:two  applied  4 of 4 applied", "  web-01"],
      ...["role:six  applied  4 of 4 applied", "  db-01"],
    ]);
  });

  it("prints a failure message with several parts only once", () => {
    const message = "it is in a crash loop; its log ends with: no such port";
    const outcome = { unit: "role:edge", node: "db-01", outcome: "not-converged" as const, message };
    const stopped = unit("role:edge", { standing: "failed", detail: `db-01 not-converged: ${message}` });
    const told = text({ units: [stopped], courses: [course("db-01!not-converged")], outcomes: [outcome] });
    expect(told.split("no such port")).toHaveLength(2);
  });

  it("reports a role that was taken off all nodes", () => {
    const outcomes = ["web-01", "db-01"].map((node) => ({
      unit: "role:edge",
      node,
      outcome: "converged" as const,
      message: "",
    }));
    expect(text({ units: [unit("role:host")], outcomes })).toContain("no longer managed: role:edge on db-01 web-01\n");
  });

  it("omits a role that no node has, and suggests audit when there is nothing to do", () => {
    const none = { standing: "no-targets", applied: 0 } as const;
    const units = [unit("role:host"), unit("role:spare", { ...none, targets: 0 }), unit("role:no", none)];
    expect(text({ units })).toBe(`up to date: role:host
declined by every node: role:no

generation 42 at cccccccccccc: nothing to do (rollcall audit finds what was changed by hand)
`);
  });

  it("names a failed node once, and ends with the next command", () => {
    const outcome = {
      unit: "role:edge",
      node: "desk-01",
      outcome: "not-converged" as const,
      message: "edge.service is inactive",
    };
    const detail = "desk-01 not-converged: edge.service is inactive";
    const stopped = unit("role:edge", {
      standing: "failed",
      detail,
      advice: [{ do: "retry", unit: "role:edge" }],
      applied: 1,
    });
    const courses = [course("db-01 desk-01!not-converged db-02?,web-01?")];
    expect(text({ units: [stopped], courses, outcomes: [outcome] })).toBe(`role:edge  failed  1 of 4 applied
  db-01 → desk-01 (not-converged) → db-02 web-01 (not yet)
  The change did not succeed on desk-01: edge.service is inactive [not-converged]
  its logs: rollcall logs role:edge desk-01 --failed

generation 42 at cccccccccccc: 0 of 1 node converged
next: rollcall rollout retry role:edge
`);
  });

  it("prints a failure that several nodes share only once", () => {
    const message = "no route to host";
    const outcomes = ["web-01", "db-01"].map((node) => ({
      unit: "role:edge",
      node,
      outcome: "unreachable" as const,
      message,
    }));
    const silent = unit("role:edge", { standing: "silent", detail: "db-01, web-01 unreachable: no route to host" });
    const told = text({ units: [silent], outcomes, silent: ["db-01", "web-01"] });
    expect(told.match(/no route to host/g)).toHaveLength(1);
    expect(told).toContain("  Could not reach db-01 web-01: no route to host [unreachable]\n");
  });

  it("does not say that there is nothing to do beside a failed unit", () => {
    const told = text({ units: [unit("role:edge", { standing: "failed", applied: 0 }), unit("role:host")] });
    expect(told).toContain("no node changed; 1 unit failed\n");
    expect(told).not.toContain("nothing to do");
  });

  it("names the unreachable nodes", () => {
    const silent = ["desk-01", "web-01"];
    expect(text({ silent })).toContain("nothing to do; no answer from desk-01, web-01\n");
  });

  it("stays within 120 columns for 1,000 nodes and a long reason, and escapes control characters", () => {
    const many = Array.from({ length: 1000 }, (_, index) => `n-${String(index * 7).padStart(4, "0")}`);
    const waves = `desk-01 ${many.map((name) => (name.endsWith("1") ? `${name}!failed` : name)).join(",")}`;
    const detail = `wave 3: ${"a reason with\u001b[2J words ".repeat(40)}`;
    const stopped = unit("role:edge", { standing: "failed", detail, advice: [{ do: "show-board" }] });
    const told = text({ units: [stopped], courses: [course(waves)] });
    expect(told.split("\n").filter((line) => line.length > 120)).toEqual([]);
    expect(told).toMatch(/and \d+ more, n-0021/);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what must not be there
    expect(told).not.toMatch(/\u001b/);
  });

  it.each([
    ["budget", { reason: "budget" as const }, "next: rollcall reconcile"],
    [
      "record",
      { reason: "unrecorded" as const, code: "x", message: "no push", hint: "look at the remote" },
      "next: look at the remote",
    ],
  ])("ends with the next step when the run stopped early: %s", (_what, stopped, last) => {
    expect(text({ stopped }).trimEnd().split("\n").at(-1)).toBe(last);
  });
});

it("the last line suggests the way out of a failure, although an earlier unit waits for approval", () => {
  const units = [
    unit("role:app", { standing: "staged", advice: [{ do: "promote", unit: "role:app" }] }),
    unit("role:web", { standing: "failed", advice: [{ do: "revert", unit: "role:web" }] }),
  ];
  expect(text({ units }).trimEnd().split("\n").at(-1)).toBe("next: rollcall revert role:web");
});
