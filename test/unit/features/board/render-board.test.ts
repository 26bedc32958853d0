import { readdirSync, readFileSync } from "node:fs";
import { Ajv } from "ajv";
import addFormats from "ajv-formats";
import { describe, expect, it } from "vitest";
import { boardJson } from "../../../../src/features/board/board-json.ts";
import { boardMarkdown } from "../../../../src/features/board/board-markdown.ts";
import { renderBoard } from "../../../../src/features/board/render-board.ts";
import { boardSchema } from "../../../../src/model/document/board.ts";
import { markerId } from "../../../../src/model/observed/marker.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { boardExitCode, boardOf } from "../../../../src/plan/fleet/board.ts";
import { COMMIT, NOW, SimulatedFleet } from "../../../support/plan/fleet/simulated-run.ts";
import { heartbeat, item, report, stateOf } from "../../../support/plan/recorded.ts";

const MAIN = { source: "main", branch: "origin/main", commit: COMMIT, unmerged: false } as const;
const SAID = { by: "octocat", at: "2026-11-06" };

const role = (description: string, content = "one\n", more: object = {}) => ({
  description,
  resources: [{ type: "file", path: `/etc/${description.slice(0, 4)}`, content }],
  ...more,
});
const EDGE = { edge: role("Edge proxy", "one\n", { version: "8" }) };
const has = (more: object = {}) => ({ roles: ["edge"], ...more });
const FOUR = { "web-01": has(), "web-02": has(), "web-03": has(), "desk-01": has({ class: "desktop" }) };

/** Gives every node a heartbeat from 09:10, except for the overrides in `others`. */
function answering(
  fleet: SimulatedFleet,
  others: Readonly<Record<string, Parameters<typeof heartbeat>[0] | null>> = {},
): SimulatedFleet {
  const beats = fleet.state.nodes.flatMap(({ name }) => {
    const own = others[name];
    if (own === null) return [];
    return [[name, heartbeat({ observed_at: "2026-11-30T09:10:00.123Z", ...own })] as const];
  });
  fleet.observedState = { ...fleet.observedState, heartbeats: new Map(beats) };
  return fleet;
}

function fleetOf(
  nodes: Readonly<Record<string, object>>,
  roles: Readonly<Record<string, object>> = EDGE,
): SimulatedFleet {
  return answering(new SimulatedFleet(stateOf(nodes, roles)));
}

const SCENES: Readonly<Record<string, () => SimulatedFleet>> = {
  "mid-rollout": () => {
    const fleet = fleetOf(FOUR);
    fleet.run({ budget: 2 });
    return answering(fleet, { "web-03": null });
  },
  "failed-canary": () => {
    const fleet = fleetOf({ ...FOUR, "db-01": { roles: ["db"] } }, { ...EDGE, db: role("Databases") });
    fleet.run({ fails: (_, node) => node === "web-01" });
    return fleet;
  },
  "all-in": () => {
    const fleet = fleetOf({ ...FOUR, "db-01": { roles: ["db"] } }, { ...EDGE, db: role("Databases") });
    fleet.run();
    return fleet;
  },
  "never-reported": () =>
    answering(
      new SimulatedFleet(stateOf(FOUR, EDGE)),
      Object.fromEntries(Object.keys(FOUR).map((node) => [node, null])),
    ),
  down: () => {
    const down = (since: string) => ({ down: { reason: "psu dead", since, by: "octocat" } });
    const failing = {
      failing_since: "2026-11-30T09:14:00Z",
      outcome: "unreachable",
      message: "no route to host",
    } as const;
    const nodes = { ...FOUR, "web-02": has(down("2026-11-20T10:00:00Z")), "web-03": has(down("2026-08-01")) };
    const fleet = answering(new SimulatedFleet(stateOf(nodes, EDGE)), { "web-02": failing, "web-03": failing });
    fleet.run({ fails: (_, node) => node === "web-03" });
    return fleet;
  },
  "claimed-and-declined": () => {
    const digest = stateOf(FOUR, EDGE).roles.get("edge")?.digest.slice(0, 12);
    const fleet = fleetOf({
      ...FOUR,
      "db-01": has({ claims: [{ unit: "role:edge", digest, note: "moved by hand", ...SAID }] }),
      "db-02": has({ claims: [{ unit: "role:edge", digest: "0123456789ab", note: "an older one", ...SAID }] }),
      "desk-02": has({ declines: [{ unit: "role:edge", reason: "no desktop session", ...SAID }] }),
    });
    fleet.run();
    return fleet;
  },
  "all-declined": () => {
    const declines = [{ unit: "role:edge", reason: "frozen until the audit", ...SAID }];
    return fleetOf(Object.fromEntries(Object.keys(FOUR).map((node) => [node, has({ declines })])));
  },
  "observe-mode": () => {
    const fleet = fleetOf(
      { "web-01": { roles: ["edge", "seen"] } },
      { ...EDGE, seen: role("Taken in", "x", { mode: "observe" }) },
    );
    fleet.run();
    return fleet;
  },
  "nothing-enforced": () =>
    fleetOf({ "web-01": { roles: ["seen"] } }, { seen: role("Taken in", "x", { mode: "observe" }) }),
  "removed-role": () => {
    const fleet = fleetOf(FOUR);
    fleet.run();
    fleet.state = stateOf({ "web-01": {}, "web-02": {}, "web-03": {}, "desk-01": { class: "desktop" } }, {});
    return fleet;
  },
  "escapes-and-lost-proof": () => {
    const fleet = fleetOf({ ...FOUR, "db-01": has({ class: "database" }) });
    fleet.run({ fails: (_, node) => node === "web-01" });
    fleet.signal("role:edge", { signal: "skip", nodes: ["web-01"], reason: "its disk is being replaced" });
    fleet.tell("role:edge", { event: "escape", gate: "escalation", reason: "known to be the disk" });
    fleet.signal("role:edge", { signal: "retry" });
    fleet.run({ at: "2026-11-30T09:05:00Z" });
    const digest = fleet.planOf("role:edge").unit.targets[0]?.digest ?? "";
    const marker = fleet.observedState.states.get("web-02")?.markers[0];
    const against = marker === undefined ? {} : { "role:edge": markerId(marker) };
    const lost = report({
      node: "web-02",
      digests: { "role:edge": digest },
      against,
      items: [item({ host: "web-02" })],
    });
    fleet.observedState = {
      ...fleet.observedState,
      reports: new Map([["web-02", lost]]),
      damaged: [{ path: "nodes/ab/db-02/state.json", message: "it is not JSON" }],
    };
    return fleet;
  },
  silent: () => {
    const fleet = fleetOf(FOUR);
    fleet.run();
    const failing = {
      failing_since: "2026-11-29T08:00:00Z",
      outcome: "unreachable",
      message: "no route to host",
    } as const;
    return answering(fleet, {
      "web-02": { ...failing, observed_at: "2026-11-29T07:00:00Z" },
      "web-03": { ...failing, failing_since: "2026-11-30T09:15:00Z" },
      "desk-01": { observed_at: "2026-11-28T09:10:00Z" },
    });
  },
  "300-nodes": () => {
    const names = Array.from({ length: 300 }, (_, index) => `web-${String(index + 1).padStart(3, "0")}`);
    const nodes = Object.fromEntries([...names.map((node) => [node, has()]), ["desk-01", has({ class: "desktop" })]]);
    const fleet = fleetOf(nodes);
    fleet.run({ budget: 150, fails: (_, node) => node.endsWith("7") && node !== "web-007" });
    const failing = {
      failing_since: "2026-11-30T09:14:00Z",
      outcome: "unreachable",
      message: "connection timed out",
    } as const;
    const silent = names.slice(200, 240).map((node) => [node, failing] as const);
    return answering(fleet, Object.fromEntries(silent));
  },
};

function drawn(fleet: SimulatedFleet, desired: Parameters<typeof boardOf>[3] = MAIN) {
  const board = boardOf(fleet.state, fleet.observedState, NOW, desired);
  const exit = boardExitCode(board);
  return { board, exit, text: renderBoard(board, exit, PLAIN), page: boardMarkdown(board) };
}

describe("the board", () => {
  it.each(Object.entries(SCENES))(
    "matches its golden text and Markdown, and its JSON schema, in the scenario %s",
    async (name, scene) => {
      const { board, text, page } = drawn(scene());
      expect(boardSchema.parse(boardJson(board))).toEqual(boardJson(board));
      await expect(text).toMatchFileSnapshot(`../../../golden/board/${name}.txt`);
      await expect(page).toMatchFileSnapshot(`../../../golden/board/${name}.md`);
      expect(valid(board)).toEqual([]);
    },
  );

  it.each([
    // rollout-model/7.board-1-pending, rollout-model/7.board-mid-rollout
    ["mid-rollout", 1],
    ["failed-canary", 1],
    // rollout-model/7.board-0
    ["all-in", 0],
    ["silent", 4],
    ["all-declined", 1],
    // rollout-model/7.board-1-claimed, rollout-model/1.applied-only-counts
    ["claimed-and-declined", 1],
    ["observe-mode", 0],
    ["nothing-enforced", 1],
    ["removed-role", 1],
  ])("in the scenario %s exits %d", (name, exit) => {
    expect(SCENES[name] && drawn(SCENES[name]()).exit).toBe(exit);
  });

  // rollout-model/1.board-apart
  it("counts applied and claimed nodes on separate lines", () => {
    const { text } = drawn(SCENES["claimed-and-declined"]());
    expect(text.match(/(?<=^ +)(applied|claimed) +\d+/gm)?.map((line) => line.split(/ +/))).toEqual([
      ["applied", "5"],
      ["claimed", "1"],
    ]);
  });

  // rollout-model/1.status-computed, rollout-model/1.pending-no-marker
  it("shows a node as pending as soon as its marker is missing from the observed state", () => {
    const fleet = fleetOf(FOUR);
    fleet.run();
    expect(drawn(fleet).board.units).toMatchObject([{ applied: Object.keys(FOUR).sort(), pending: [] }]);
    const states = new Map([...fleet.observedState.states].filter(([node]) => node !== "web-02"));
    fleet.observedState = { ...fleet.observedState, states };
    expect(drawn(fleet).board.units).toMatchObject([{ pending: [{ node: "web-02", reason: "due" }] }]);
  });

  // rollout-model/6.decline-clears, rollout-model/7.board-0
  it("exits 0 when one node declined a role and all others applied it", () => {
    const declines = [{ unit: "role:edge", reason: "no desktop session", ...SAID }];
    const fleet = fleetOf({ ...FOUR, "desk-02": has({ declines }) });
    fleet.run();
    expect(drawn(fleet).exit).toBe(0);
    expect(drawn(fleet).board.units).toMatchObject([{ not_for_me: [{ node: "desk-02" }] }]);
  });

  // rollout-model/1.four-states
  it("lists each target as exactly one of applied, claimed, pending and declined", () => {
    for (const scene of Object.values(SCENES)) {
      for (const unit of drawn(scene()).board.units) {
        const { applied, claimed, pending, not_for_me } = unit;
        const nodes = [
          ...applied,
          ...claimed,
          ...pending.map(({ node }) => node),
          ...not_for_me.map(({ node }) => node),
        ];
        expect([new Set(nodes).size, nodes.length]).toEqual([unit.targets, unit.targets]);
      }
    }
  });

  it("renders identical Markdown when only heartbeat times or error messages change", () => {
    const fleet = SCENES.down?.() as SimulatedFleet;
    const before = drawn(fleet);
    const failing = (message: string) =>
      ({ failing_since: "2026-11-30T09:14:00Z", outcome: "unreachable", message }) as const;
    const again = { observed_at: "2026-11-30T09:15:00Z" };
    answering(fleet, {
      "web-01": again,
      "desk-01": again,
      "web-02": failing("timed out"),
      "web-03": failing("timed out"),
    });
    fleet.observedState = { ...fleet.observedState, commit: "9".repeat(40) };
    const after = drawn(fleet, { ...MAIN, commit: "4".repeat(40) });
    expect(after.page).toBe(before.page);
    expect(after.text).not.toBe(before.text);
  });

  it("notes when local changes are left out, or when it shows the working tree", () => {
    const fleet = SCENES["all-in"]?.() as SimulatedFleet;
    expect(drawn(fleet, { ...MAIN, unmerged: true }).text).toContain(
      "local changes that are not on origin/main are not shown",
    );
    const tree = { source: "working-tree", branch: null, commit: null, unmerged: true } as const;
    expect(drawn(fleet, tree).text).toContain("unreviewed working tree");
  });

  it("escapes user text, so that it cannot control the terminal or inject Markdown", () => {
    const evil = "x\u001b[2J @octocat [a](http://evil.example) | `<img src=x>` #12";
    const declines = [{ unit: "role:edge", reason: evil, ...SAID }];
    const { text, page } = drawn(fleetOf({ "web-01": has({ declines }), "web-02": has() }));
    expect(text).toContain("x\\x1b[2J @octocat");
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what must not be there
    expect(`${text}${page}`).not.toMatch(/\u001b/);
    expect(page).toContain("@\u200boctocat \\[a\\](http:\u200b//evil.example) \\| \\`\\<img src=x\\>\\` #\u200b12");
  });

  it("prints the same text with and without colour", () => {
    const { board, exit, text } = drawn(SCENES["escapes-and-lost-proof"]?.() as SimulatedFleet);
    const wrap = (inner: string) => `<${inner}>`;
    const painted = renderBoard(board, exit, {
      bold: wrap,
      dim: wrap,
      red: wrap,
      green: wrap,
      yellow: wrap,
      cyan: wrap,
    });
    expect(painted).toContain("<OVERRIDE  >");
    expect(painted.replaceAll(/[<>]/g, "")).toBe(text);
  });
});

it("every golden board file belongs to a test scenario", () => {
  const files = readdirSync("test/golden/board").sort();
  expect(files).toEqual(
    Object.keys(SCENES)
      .flatMap((name) => [`${name}.md`, `${name}.txt`])
      .sort(),
  );
});

const schema = JSON.parse(readFileSync("schemas/board.v1.json", "utf8"));

/** Validates against the published JSON Schema that external tools use. */
function valid(board: unknown): unknown {
  const ajv = new Ajv({ allErrors: true, strict: false });
  (addFormats as unknown as (target: Ajv) => void)(ajv);
  const validate = ajv.compile(schema);
  return validate(boardJson(board)) ? [] : validate.errors;
}
