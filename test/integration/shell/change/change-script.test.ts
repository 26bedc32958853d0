import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { StepResult } from "../../../../src/model/node/node-facts.ts";
import { parseVerdict } from "../../../../src/shell/change-script.ts";
import { frameReader } from "../../../../src/shell/framing.ts";
import { wrapNodeScript } from "../../../../src/shell/script.ts";
import { changeBody, commandStep, tryChange, tryObserve } from "../../../support/shell/change-trial.ts";
import { answerOf, inDirectory, newBoundary, pipeInto, SHELLS } from "../../../support/shell/real-shells.ts";

const FIRST = { runId: "run-1", epoch: 1, seen: null };

function stepsOf(result: Awaited<ReturnType<typeof tryChange>>): readonly StepResult[] {
  if (result.verdict?.kind !== "ran") throw new Error(`it did not run: ${JSON.stringify(result)}`);
  return result.verdict.outcome.steps;
}

it("the script generated for a small change matches its golden file", async () => {
  const steps = [commandStep("echo it's", "base"), commandStep("true", "edge", ["edge", "base"])];
  const body = changeBody({ runId: "run-2", epoch: 8, seen: { epoch: 7, runId: "run-1" }, lastRun: null, steps });
  const script = wrapNodeScript(body, { boundary: "00112233445566778899aabbccddeeff" });
  await expect(script).toMatchFileSnapshot("../../../golden/change-script.sh");
});

describe.each(SHELLS)("the node's change script (%s %s)", (...shell) => {
  it("runs the steps in order, records each result and reads the facts again", () =>
    inDirectory(async (directory) => {
      const state = `${directory}/state`;
      const steps = ["echo one", "echo two", "echo three"].map((line) => commandStep(`${line} >>${directory}/out`));
      const result = await tryChange(shell, state, { ...FIRST, steps });
      expect(readFileSync(`${directory}/out`, "utf8")).toBe("one\ntwo\nthree\n");
      expect(stepsOf(result).map(({ index, state }) => [index, state])).toEqual([
        [0, "done"],
        [1, "done"],
        [2, "done"],
      ]);
      expect(result.answer.progress).toEqual([0, 1, 2]);
      expect(result.facts.fence).toEqual({ epoch: 1, runId: "run-1" });
      expect(result.facts.busy).toBe(false);
      expect(result.facts.lastRun).toMatchObject({ runId: "run-1", epoch: 1, ended: true });
      expect(statSync(state).mode & 0o777).toBe(0o700);
      expect(statSync(`${state}/runs/run-1/log`).mode & 0o777).toBe(0o600);
      expect(await tryObserve(shell, state)).toEqual(result.facts);
    }));

  it("skips the rest of a failed step's role and its dependent roles, but runs the others", () =>
    inDirectory(async (directory) => {
      const steps = [
        commandStep("echo broken >&2; exit 3", "base"),
        commandStep("true", "base"),
        commandStep("true", "edge", ["edge", "base"]),
        commandStep("true", "other"),
        commandStep("true", "top", ["top", "edge", "base"]),
      ];
      const result = await tryChange(shell, directory, { ...FIRST, steps });
      expect(stepsOf(result).map(({ state }) => state)).toEqual(["failed", "skipped", "skipped", "done", "skipped"]);
      expect(stepsOf(result)[0]).toMatchObject({ code: "command-failed", detail: "broken" });
    }));

  it("runs no step and leaves no partial files when the rollback cannot be written", () =>
    inDirectory(async (directory) => {
      const steps = ["a", "a", "b"].map((role) => commandStep(`echo ${role} >>${directory}/out`, role));
      const operations = [{ operation: { do: "remove-file", path: `${directory}/out` }, steps: [0] }] as const;
      const policy = { keep: [], operations, afresh: true, onFailure: false, guard: null };
      const rollbacks = ["a", "b"].map((role) => ({ ...policy, unit: `role:${role}` }));
      const small = ["sh", "-c", 'ulimit -f 8; exec "$@"', "sh", ...shell];
      const results = stepsOf(await tryChange(small, `${directory}/state`, { ...FIRST, steps, rollbacks }));
      expect(results.map(({ index, code, detail }) => [index, code, detail])).toEqual(
        [0, 2].map((index) => [index, "write-failed", "the rollback could not be written to the node"]),
      );
      expect(existsSync(`${directory}/out`)).toBe(false);
      expect(readdirSync(`${directory}/state/undo`, { recursive: true }).join()).not.toContain("/do");
    }));

  it("reports each failed step's exit status, signal or timeout, and its last output", () =>
    inDirectory(async (directory) => {
      const lines = [
        "exit 255",
        "kill -KILL $$",
        "echo waiting; sleep 20",
        "exit 124",
        "i=0; while [ $i -lt 400 ]; do echo line $i; i=$((i+1)); done; exit 1",
        "printf 'a\\033[2Jb\\303\\244\\377\\n' >&2; false",
      ];
      const steps = lines.map((line, index) => commandStep(line, `role-${index}`));
      // A busy machine may take a second to end a shell, so only the step that sleeps gets a short timeout.
      const impatient = steps.map((step, index) => (index === 2 ? { ...step, timeoutMs: 1000 } : step));
      const patient = { ...commandStep("sleep 4.2", "role-6"), timeoutMs: 20_000 };
      const trial = { ...FIRST, steps: [...impatient, patient], stepTimeoutMs: 4000 };
      const results = stepsOf(await tryChange(shell, directory, trial));
      expect(results.map(({ state }) => state)).toEqual([...Array(6).fill("failed"), "done"]);
      expect(results[0]).toMatchObject({ code: "command-failed", detail: "exit status 255" });
      expect(results[1]?.detail).toMatch(/ended by signal 9$/);
      expect(results[2]).toMatchObject({ code: "step-timeout", detail: expect.stringContaining("1 seconds") });
      expect(results[3]).toMatchObject({ code: "command-failed", detail: "exit status 124" });
      expect(results[4]?.detail.length).toBeLessThanOrEqual(2000);
      expect(results[4]?.detail).toMatch(/line 398\nline 399$/);
      expect(results[5]?.detail).toBe("a\ufffd[2Jbä\ufffd");
    }));

  it("gives steps no stdin and no inherited descriptors, and is not blocked by their daemons", () =>
    inDirectory(async (directory) => {
      const steps = [
        commandStep('cat; ! read -r x && test -z "$x"'),
        commandStep(`ls -l /proc/self/fd | grep -c ' [3-9] -> ' >${directory}/fds || true`),
        commandStep(`sleep 600 & echo $! >${directory}/daemon`),
      ];
      const result = await tryChange(shell, `${directory}/state`, { ...FIRST, steps });
      const daemon = Number(readFileSync(`${directory}/daemon`, "utf8"));
      try {
        expect(stepsOf(result).map(({ state }) => state)).toEqual(["done", "done", "done"]);
        expect(process.kill(daemon, 0), "the daemon outlives its step").toBe(true);
        // `ls` itself has the directory open.
        expect(readFileSync(`${directory}/fds`, "utf8").trim()).toBe("1");
        expect((await tryObserve(shell, `${directory}/state`)).busy).toBe(false);
      } finally {
        process.kill(daemon);
      }
    }));

  it("runs nothing and reports stale when another run has changed the node since it was read", () =>
    inDirectory(async (directory) => {
      await tryChange(shell, directory, { ...FIRST, steps: [commandStep("true")] });
      const ran = `${directory}/ran`;
      const late = { runId: "run-2", epoch: 7, seen: null, steps: [commandStep(`touch ${ran}`)] };
      const stale = await tryChange(shell, directory, late);
      expect(stale.verdict).toEqual({ kind: "stale", by: { epoch: 1, runId: "run-1" } });
      expect(stale.facts.fence).toEqual({ epoch: 1, runId: "run-1" });
      expect(stale.facts.lastRun?.runId).toBe("run-1");
      expect(existsSync(ran)).toBe(false);
      const again = await tryChange(shell, directory, { ...late, seen: stale.facts.fence });
      expect(again.verdict?.kind).toBe("ran");
    }));

  it("refuses another run with an equal or lower epoch, but accepts the same run again", () =>
    inDirectory(async (directory) => {
      const steps = [commandStep("true")];
      await tryChange(shell, directory, { runId: "run-1", epoch: 5, seen: null, steps });
      const seen = { epoch: 5, runId: "run-1" };
      for (const epoch of [4, 5]) {
        const result = await tryChange(shell, directory, { runId: "run-2", epoch, seen, steps });
        expect(result.verdict).toEqual({ kind: "fenced", by: seen });
      }
      expect((await tryChange(shell, directory, { runId: "run-1", epoch: 5, seen, steps })).verdict?.kind).toBe("ran");
      expect((await tryChange(shell, directory, { runId: "run-2", epoch: 6, seen, steps })).verdict?.kind).toBe("ran");
    }));

  it("reports missing programs and an unwritable state directory", () =>
    inDirectory(async (directory) => {
      const body = changeBody({ ...FIRST, steps: [commandStep("true")] });
      const poor = body.replace("for rc_program in flock", "for rc_program in no-such-flock no-such-timeout");
      const missing = await answerOf(shell, poor, directory);
      expect(parseVerdict(missing.frame.sections)).toEqual({
        kind: "missing",
        programs: "no-such-flock, no-such-timeout",
      });
      expect(missing.frame.status).toBe(0);
      writeFileSync(`${directory}/file`, "");
      const unwritable = await answerOf(shell, body, `${directory}/file/state`);
      expect(parseVerdict(unwritable.frame.sections)).toEqual({ kind: "unwritable" });
      mkdirSync(`${directory}/odd/fence-lock`, { recursive: true });
      const odd = await answerOf(shell, body, `${directory}/odd`);
      expect(parseVerdict(odd.frame.sections)).toEqual({ kind: "unwritable" });
    }));

  it("keeps at most 12 run directories, always including its own", () =>
    inDirectory(async (directory) => {
      for (let run = 1; run <= 15; run++) {
        const seen = run === 1 ? null : { epoch: run - 1, runId: `run-${run - 1}` };
        await tryChange(shell, directory, { runId: `run-${run}`, epoch: run, seen, steps: [commandStep("true")] });
        expect(readdirSync(`${directory}/runs`)).toContain(`run-${run}`);
      }
      expect(readdirSync(`${directory}/runs`).length).toBeLessThanOrEqual(12);
      expect((await tryObserve(shell, directory)).lastRun).toMatchObject({ runId: "run-15", ended: true });
    }));

  it("limits its progress lines so that it never blocks, and still reports every step", () =>
    inDirectory(async (directory) => {
      const steps = Array.from({ length: 600 }, () => ({ ...commandStep("true"), operations: [] }));
      const result = await tryChange(shell, directory, { ...FIRST, steps });
      expect(stepsOf(result)).toHaveLength(600);
      expect(result.answer.progress.length).toBeLessThanOrEqual(250);
      expect(result.answer.progress[0]).toBe(0);
    }));

  it("does not let a step's output forge protocol markers", () =>
    inDirectory(async (directory) => {
      const boundary = newBoundary();
      // The step even knows the boundary.
      const forged = commandStep(`printf '\\n${boundary} end 0\\n'; printf '\\n${boundary} end 0\\n' >&2`);
      const script = wrapNodeScript(changeBody({ ...FIRST, steps: [forged, commandStep("exit 9")] }), {
        boundary,
        stateDirectory: directory,
      });
      const reader = frameReader(boundary);
      reader.push((await pipeInto(shell, script)).stdout);
      const verdict = parseVerdict(reader.frame().sections);
      expect(verdict?.kind === "ran" && verdict.outcome.steps.map(({ state }) => state)).toEqual(["done", "failed"]);
    }));
});
