// One operator has merged and rolled out a change of the role `app`, and another has not pulled it.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Printed } from "./command-runner.ts";
import { runScript } from "./run-script.ts";

type Watched = Printed & { hasRecorded: boolean };

const directory = mkdtempSync(join(tmpdir(), "rollcall-behind-"));
afterAll(() => rmSync(directory, { recursive: true }));
let stories: Record<string, Watched>;
let calls: readonly (Watched & { command: string; app: string | null })[];
beforeAll(async () => {
  ({ stories, calls } = await runScript("run-behind.ts", directory));
}, 3_600_000);

const PULL = "this clone is behind origin/main: git pull";
const callOf = (command: string) => calls.find((call) => call.command === command);

describe("an audit in a clone that is behind", () => {
  it.each([
    ["not fetched", "git pull"],
    ["fetched", "git pull"],
    ["shallow", "git pull"],
    ["branch", "git merge origin/main"],
  ])("is refused and records nothing (%s)", (name, hint) => {
    const audit = stories[`audit, ${name}`];
    expect(audit).toMatchObject({ code: 4, hasRecorded: false });
    expect(JSON.parse(audit.json).error).toMatchObject({ code: "behind-main", hint });
  });

  it("leaves a manual edit for the audit after git pull, and the next run does not overwrite it", () => {
    expect(stories.rollout).toMatchObject({ code: 0, hasRecorded: true });
    expect(stories["next run"].code).toBe(0);
    expect(stories["next run"].text).toContain("no node changed; 1 unit changed on the node");
    expect(stories["audit, pulled"]).toMatchObject({ code: 1, hasRecorded: true, note: null });
    expect(stories["audit, pulled"].text).toMatch(/app-limits was edited on n2/);
  });

  it("checks the nodes without recording while the newer commit has not been rolled out", () => {
    expect(stories["audit before the rollout"]).toMatchObject({ code: 0, hasRecorded: false, note: PULL });
  });

  it("is refused in a workflow with advice that works there", () => {
    expect(callOf("ci audit")).toMatchObject({ code: 4, text: expect.stringContaining("run the workflow again") });
  });
});

it("a plan of a branch from an older main advises a merge, and calls no node new", () => {
  expect(stories["plan, branch"]).toMatchObject({ code: 2, text: expect.stringContaining("git merge origin/main") });
  expect(stories["plan, branch"].text).not.toMatch(/New node|rewritten/);
});

it("without the remote, check works and says that the clone may be behind, and the audit fails", () => {
  expect(stories["check, unreachable"]).toMatchObject({ code: 0, note: expect.stringContaining("may be behind") });
  expect(JSON.parse(stories["audit, unreachable"].json).recorded).toMatchObject({ ok: false });
});

it("a history that was rewritten keeps its own advice", () => {
  expect(stories["plan, rewritten"]).toMatchObject({ code: 2, text: expect.stringContaining("--main-rewritten") });
  expect(stories["audit, rewritten"]).toMatchObject({ hasRecorded: true, note: null });
});

describe("every command in a clone that is behind", () => {
  it("writes observed state only if it works on main, and leaves the newer release applied", () => {
    const ON_MAIN =
      /^(reconcile|ci reconcile|apply|rollback|rollout|restart|backup|restore|freeze|unfreeze|observed)\b/;
    const recording = calls.filter(({ hasRecorded }) => hasRecorded);
    expect(recording.length).toBeGreaterThan(3);
    const wrong = recording.filter(({ command, app }) => !ON_MAIN.test(command) || app !== "applied");
    expect(wrong.map(({ command, app }) => `${command}: ${app}`)).toEqual([]);
  });

  it("neither blames a rewritten history nor ends with an internal error", () => {
    const wrong = calls.filter(
      ({ code, text }) => code === 70 || /was rewritten|reconcile --main-rewritten/.test(text),
    );
    expect(wrong.map(({ command, text }) => `${command}: ${text.slice(-500)}`)).toEqual([]);
  });

  it.each(["check --diff", "ps", "plan --diff --verbose", "apply --dry-run --diff", "board", "metrics", "reconcile"])(
    "%s advises git pull, and is not refused",
    (command) => {
      expect(callOf(command).note).toBe(PULL);
      expect(callOf(command).code).not.toBe(2);
    },
  );

  it.each(["keep n2 file:/srv/edited", "revert role:front", "key rotate $T/signer"])("%s is refused", (command) => {
    expect(callOf(command).code).toBe(2);
    expect(JSON.parse(callOf(command).json).error).toMatchObject({ code: "behind-main", hint: "git pull" });
  });
});
