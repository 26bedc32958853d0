import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { analyzeShellStep, type StepVerdict } from "../../../src/shell-analysis/analyze-shell-step.ts";
import { parseShell } from "../../../src/shell-analysis/syntax/parse-shell.ts";
import { existing, needs } from "../../support/needs.ts";
import { randomStep } from "../../support/shell-analysis/random-step.ts";

const root = mkdtempSync(join(tmpdir(), "rollcall-proof-"));
afterAll(() => rmSync(root, { recursive: true }));

/** One directory for each combination of the two files that a random step can test. */
const nodes = [[], ["a"], ["b"], ["a", "b"]].map((files, at) => {
  const directory = join(root, String(at));
  mkdirSync(directory);
  for (const file of files) writeFileSync(join(directory, file), "x\n");
  return directory;
});

type Course = "always 0" | "never 0" | "depends";

/**
 * Returns how each step exits across the directories. One shell starts them all, which is several times faster than
 * spawning each from here.
 */
function coursesIn(shell: "sh" | "bash", steps: readonly string[]): readonly Course[] {
  for (const [at, step] of steps.entries()) writeFileSync(join(root, `step-${at}`), `${step}\n`);
  const each = `at=0
while [ $at -lt ${steps.length} ]; do
  green=0
  for node in ${nodes.join(" ")}; do
    cd "$node" && ${shell} ../step-$at </dev/null >/dev/null 2>&1 && green=$((green + 1))
  done
  echo $green
  at=$((at + 1))
done`;
  const { stdout } = spawnSync("sh", ["-c", each], { encoding: "utf8", timeout: 240_000 });
  const greens = stdout.trim().split("\n").map(Number);
  return greens.map((green) => (green === nodes.length ? "always 0" : green === 0 ? "never 0" : "depends"));
}

const SAYS: Partial<Record<StepVerdict, Course>> = {
  provable: "depends",
  weak: "depends",
  masked: "always 0",
  noop: "always 0",
  "constant-fail": "never 0",
  "syntax-error": "never 0",
};

const STEPS = 150;

/**
 * A few mismatches are tolerated, because the analysis treats repeated tests as independent and file contents as
 * unknown. It may therefore judge a step to depend on a fact that is constant here.
 */
it.each(["sh", "bash"] as const)(
  "judgeStep predicts whether random verify steps always, never or sometimes pass in %s",
  async (shell) => {
    const steps = await fc.sample(randomStep, { numRuns: STEPS });
    const courses = coursesIn(shell, steps);
    expect(courses).toHaveLength(STEPS);
    const wrong = steps.flatMap((text, at) => {
      const { verdict } = analyzeShellStep({ text, field: "verify", shell });
      const course = courses[at];
      return SAYS[verdict] === course ? [] : `${course}, judged ${verdict}: ${text}`;
    });
    expect(wrong.length, wrong.join("\n")).toBeLessThanOrEqual(STEPS * 0.03);
  },
);

const SCRIPTS = "/var/lib/dpkg/info";

describe("on Debian", () => {
  needs(existing(SCRIPTS));

  it("parseShell accepts every dpkg maintainer script for sh on this machine", () => {
    const scripts = readdirSync(SCRIPTS)
      .filter((name) => /\.(preinst|postinst|prerm|postrm|config)$/.test(name))
      .map((name) => ({ name, text: readFileSync(join(SCRIPTS, name), "utf8") }))
      .filter(({ text }) => /^#!\s*\/bin\/(da)?sh/.test(text));
    const refused = scripts.flatMap(({ name, text }) => {
      const parsed = parseShell(text, "sh");
      return parsed.kind === "fault" ? `${name}: ${parsed.fault.reason}; ${parsed.fault.hint}` : [];
    });
    expect(refused).toEqual([]);
  });
});
