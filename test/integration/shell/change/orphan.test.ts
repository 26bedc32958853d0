import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { describe, expect, it } from "vitest";
import { parseVerdict } from "../../../../src/shell/change-script.ts";
import { wrapNodeScript } from "../../../../src/shell/script.ts";
import { installed, needs } from "../../../support/needs.ts";
import { changeBody, commandStep, type Trial, tryChange, tryObserve } from "../../../support/shell/change-trial.ts";
import { answerOf, inDirectory, newBoundary, SHELLS } from "../../../support/shell/real-shells.ts";

needs(installed("pgrep"));

/** Starts a run whose first step signals its start and waits to be released. It uses two FIFOs to avoid polling. */
function heldRun(
  shell: readonly string[],
  directory: string,
): {
  readonly child: ChildProcess;
  readonly trial: Trial;
  begun(): Promise<unknown>;
  letGo(): Promise<void>;
} {
  execFileSync("mkfifo", [`${directory}/begun`, `${directory}/go`]);
  const trial = {
    runId: "run-1",
    epoch: 1,
    seen: null,
    steps: [
      commandStep(`echo x >${directory}/begun; read -r _ <${directory}/go; echo held >>${directory}/out`),
      commandStep("printf 'some\\nlast\\nwords\\n'; exit 1", "failing"),
      commandStep(`echo second >>${directory}/out`, "other"),
    ],
  };
  const setting = { boundary: newBoundary(), stateDirectory: `${directory}/state` };
  const child = spawn(shell[0] as string, shell.slice(1), { stdio: ["pipe", "pipe", "ignore"] });
  child.stdin?.end(wrapNodeScript(changeBody(trial), setting));
  return {
    child,
    trial,
    begun: () => readFile(`${directory}/begun`),
    letGo: () => writeFile(`${directory}/go`, "x\n"),
  };
}

const FENCE_1 = { epoch: 1, runId: "run-1" };

describe.each(SHELLS)("an interrupted run on a node (%s %s)", (...shell) => {
  it("continues after its session is killed, and shows as busy meanwhile", () =>
    inDirectory(async (directory) => {
      const held = heldRun(shell, directory);
      await held.begun();
      held.child.stdout?.destroy();
      held.child.kill("SIGKILL");
      await once(held.child, "exit");
      const during = await tryObserve(shell, `${directory}/state`);
      expect(during).toMatchObject({ busy: true, fence: FENCE_1, lastRun: { runId: "run-1", ended: false } });
      expect(during.lastRun?.steps).toEqual([{ index: 0, state: "cut-off", code: null, detail: "" }]);

      await held.letGo();
      const next = { runId: "run-2", epoch: 2, seen: FENCE_1, steps: [commandStep(`echo third >>${directory}/out`)] };
      const result = await tryChange(shell, `${directory}/state`, { ...next, lastRun: during.lastRun });
      // The orphan has progressed since it was read, whether it has finished by now or this request stops it.
      expect(result.verdict).toEqual({ kind: "stale", by: FENCE_1 });
      expect(result.facts).toMatchObject({ busy: false, lastRun: { runId: "run-1", ended: true } });
      expect((await readFile(`${directory}/out`, "utf8")).split("\n").filter((line) => line === "held")).toHaveLength(
        1,
      );
    }));

  it("records a failed step's last output although no controller is connected", () =>
    inDirectory(async (directory) => {
      const held = heldRun(shell, directory);
      await held.begun();
      held.child.kill("SIGKILL");
      await once(held.child, "exit");
      await held.letGo();
      execFileSync("flock", [`${directory}/state/lock`, "true"]);
      expect((await tryObserve(shell, `${directory}/state`)).lastRun).toMatchObject({
        ended: true,
        steps: [{ state: "done" }, { state: "failed", detail: "some\nlast\nwords" }, { state: "done" }],
      });
    }));

  it("survives SIGHUP and a closed stdout", () =>
    inDirectory(async (directory) => {
      const held = heldRun(shell, directory);
      await held.begun();
      held.child.stdout?.destroy();
      const children = execFileSync("pgrep", ["-P", String(held.child.pid)], { encoding: "utf8" })
        .trim()
        .split("\n");
      for (const pid of children) process.kill(Number(pid), "SIGHUP");
      const ended = once(held.child, "exit");
      await held.letGo();
      await ended;
      expect(await readFile(`${directory}/out`, "utf8")).toBe("held\nsecond\n");
      expect((await tryObserve(shell, `${directory}/state`)).lastRun).toMatchObject({
        ended: true,
        steps: [{ state: "done" }, { state: "failed", detail: "some\nlast\nwords" }, { state: "done" }],
      });
    }));

  it("makes a change planned while it was running stale, even after it has finished", () =>
    inDirectory(async (directory) => {
      const state = `${directory}/state`;
      const held = heldRun(shell, directory);
      await held.begun();
      const during = await tryObserve(shell, state);
      const ended = once(held.child, "exit");
      held.child.stdout?.resume();
      await held.letGo();
      await ended;
      const steps = [commandStep(`echo third >>${directory}/out`)];
      const next = { runId: "run-2", epoch: 2, seen: during.fence, lastRun: during.lastRun, steps };
      const result = await tryChange(shell, state, next);
      expect(result.verdict).toEqual({ kind: "stale", by: FENCE_1 });
      const { fence, lastRun } = result.facts;
      expect((await tryChange(shell, state, { ...next, epoch: 3, seen: fence, lastRun })).verdict?.kind).toBe("ran");
      expect(await readFile(`${directory}/out`, "utf8")).toBe("held\nsecond\nthird\n");
    }));

  it("stops before its next step when a newer run claims the node, which must then plan again", () =>
    inDirectory(async (directory) => {
      const held = heldRun(shell, directory);
      await held.begun();
      held.child.kill("SIGKILL");
      const { lastRun } = await tryObserve(shell, `${directory}/state`);
      const steps = [commandStep(`echo third >>${directory}/out`)];
      const next = { runId: "run-2", epoch: 2, seen: FENCE_1, lastRun, steps };
      const waiting = tryChange(shell, `${directory}/state`, next);
      await fenceOf(`${directory}/state`, "2 run-2\n");
      await held.letGo();
      const result = await waiting;
      expect(result.verdict).toEqual({ kind: "stale", by: FENCE_1 });
      expect(await readFile(`${directory}/out`, "utf8")).toBe("held\n");
      expect(result.facts).toMatchObject({
        busy: false,
        fence: { epoch: 2, runId: "run-2" },
        lastRun: {
          runId: "run-1",
          ended: true,
          steps: [{ state: "done" }, { state: "skipped" }, { state: "skipped" }],
        },
      });
      const again = await tryChange(shell, `${directory}/state`, {
        ...next,
        epoch: 3,
        seen: result.facts.fence,
        lastRun: result.facts.lastRun,
      });
      expect(again.verdict?.kind).toBe("ran");
      expect(await readFile(`${directory}/out`, "utf8")).toBe("held\nthird\n");
    }));

  it("makes a newer run report busy if it does not stop in time", () =>
    inDirectory(async (directory) => {
      const held = heldRun(shell, directory);
      await held.begun();
      const steps = [commandStep(`touch ${directory}/ran`)];
      const body = changeBody({ runId: "run-2", epoch: 2, seen: FENCE_1, steps, stepTimeoutMs: 1000 });
      const impatient = body.replace(/timeout \d+ flock 9/, "timeout 1 flock 9");
      expect(impatient).not.toBe(body);
      const answer = await answerOf(shell, impatient, `${directory}/state`);
      expect(parseVerdict(answer.frame.sections)).toEqual({ kind: "busy" });
      expect(existsSync(`${directory}/ran`)).toBe(false);
      const ended = once(held.child, "exit");
      held.child.stdout?.resume();
      await held.letGo();
      await ended;
    }));

  it("leaves a readable outcome when all its processes are killed", () =>
    inDirectory(async (directory) => {
      const held = heldRun(shell, directory);
      await held.begun();
      // Killing the whole tree simulates a power cut, so nothing is left to write `ended`.
      killTree(held.child.pid as number);
      await once(held.child, "exit");
      const facts = await tryObserve(shell, `${directory}/state`);
      expect(facts).toMatchObject({
        busy: false,
        lastRun: { ended: false, steps: [{ index: 0, state: "cut-off" }] },
      });
      const next = { runId: "run-2", epoch: 2, seen: facts.fence, steps: [commandStep("true")] };
      expect((await tryChange(shell, `${directory}/state`, next)).verdict?.kind).toBe("ran");
    }));
});

/** Resolves once the fence file has this content, which is the only sign that the newer run is waiting. */
async function fenceOf(state: string, wanted: string): Promise<void> {
  for (;;) {
    if ((await readFile(`${state}/fence`, "utf8")) === wanted) return;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

function killTree(pid: number): void {
  const found = spawnSyncText("pgrep", ["-P", String(pid)]);
  process.kill(pid, "SIGKILL");
  for (const child of found) killTree(child);
}

function spawnSyncText(program: string, args: readonly string[]): number[] {
  try {
    return execFileSync(program, args, { encoding: "utf8" }).trim().split("\n").map(Number);
  } catch {
    return []; // pgrep exits 1 when it finds nothing.
  }
}
