import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import type { MemoryBranch } from "../../src/simulation/adapters/observed/memory-refs.ts";
import { MAIN } from "../fleet/command-line.ts";
import { gitFleet } from "../support/desired/git-fleet.ts";
import { pushedCommits } from "../support/git-remote/pushed-commits.ts";
import { RecurringDesk } from "../support/units/recurring-desk.ts";
import { median } from "./measured-fleet.ts";

const NAMES = Array.from({ length: 100 }, (_, index) => `n${index + 1}`);
const ROUNDS = 500;
const RUNS = 9;
const DAY_MS = 86_400_000;

/** Returns a commit with the files that differ between two states of the observed branch. */
function changeOf(before: MemoryBranch["files"], after: MemoryBranch["files"]) {
  const paths = [...new Set([...before.keys(), ...after.keys()])].filter(
    (path) => before.get(path) !== after.get(path),
  );
  return Object.fromEntries(paths.map((path) => [path, after.get(path) ?? null]));
}

/** Runs rounds on simulated nodes, and stores each as one commit of a real repository. The last one ends today. */
async function repositoryAfter(rounds: number): Promise<string> {
  const desk = new RecurringDesk({
    names: NAMES,
    now: new Date(Date.now() - rounds * DAY_MS - 3_600_000).toISOString(),
  });
  const { root, git } = gitFleet();
  const commits = [{ ref: "refs/heads/main", message: "fleet", parents: [], files: desk.files }];
  for (let round = 0, start = desk.nowMs; round <= rounds; round++) {
    const before = desk.refs.observed.files;
    const { ran } = await desk.runAt(new Date(start + round * DAY_MS).toISOString());
    expect(ran).toHaveLength(round === 0 ? 0 : NAMES.length);
    desk.sent.length = 0;
    commits.push({
      ref: "refs/heads/observed",
      message: "round",
      parents: [],
      files: changeOf(before, desk.refs.observed.files),
    });
  }
  commits.push({
    ref: "refs/heads/observed-live",
    message: "live",
    parents: [],
    files: changeOf(new Map(), desk.refs.live.files),
  });
  const [main] = pushedCommits(root, commits);
  const fleet = desk.refs.observed.files.get("fleet.json").replace(desk.commitBefore(0), main);
  pushedCommits(root, [
    {
      ref: "refs/heads/observed",
      message: "main",
      parents: [git("rev-parse", "observed").trim()],
      files: { "fleet.json": fleet },
    },
  ]);
  git("reset", "--quiet", "--hard");
  return root;
}

function timeBoard(root: string, round: number): number {
  const start = performance.now();
  const output = execFileSync(process.execPath, [MAIN, "-C", root, "board", "--verbose"], { encoding: "utf8" });
  expect(output).toContain(`parcel:backup round ${round} `);
  return performance.now() - start;
}

test(`time of board on ${NAMES.length} nodes after one round and after ${ROUNDS}`, { timeout: 3_600_000 }, async () => {
  const [first, last] = [await repositoryAfter(1), await repositoryAfter(ROUNDS)];
  const times = Array.from({ length: RUNS }, () => ({ first: timeBoard(first, 1), last: timeBoard(last, ROUNDS) }));
  for (const name of ["first", "last"] as const) {
    console.log(`${name}: ${median(times.map((one) => one[name])).toFixed(0)} ms`);
  }
});
