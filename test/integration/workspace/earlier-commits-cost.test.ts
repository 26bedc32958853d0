import { readFileSync } from "node:fs";
import { afterEach, expect, it, vi } from "vitest";
import { gitCommitLog } from "../../../src/adapters/git/commit-log.ts";
import { gitRepository } from "../../../src/adapters/git/git-repository.ts";
import { TODAY } from "../../../src/engine/deployed/earlier-commits.ts";
import { assignmentIn } from "../../../src/units/assignment-in.ts";
import { CounterHistory } from "../../../src/workspace/counter-history.ts";
import { createAncestorReader } from "../../../src/workspace/earlier-commits.ts";
import { gitFleet } from "../../support/desired/git-fleet.ts";
import { manyStacks, stackFile, stackNames } from "../../support/desired/many-stacks.ts";
import { node } from "../../support/desired/text-files.ts";
import { pushedCommits } from "../../support/git-remote/pushed-commits.ts";

const NAMES = stackNames(3);
const UNIT = "role:s001";

afterEach(() => void vi.unstubAllEnvs());

/** Opens a fresh clone whose 300 commits update the stacks in turn. */
async function openHistory() {
  const { root } = gitFleet();
  const first = {
    "roster/fleet.yaml": "version: 3\ncounters: derived\ngeneration: 1\n",
    "roster/nodes/a.yaml": node("a", `roles: [${NAMES.join()}]\n`),
    ...manyStacks(NAMES),
  };
  const updates = Array.from({ length: 299 }, (_, index) => stackFile(NAMES[index % NAMES.length], index + 2));
  const commit = (files, branch = "main", parents = []) => ({
    ref: `refs/heads/${branch}`,
    message: "change",
    parents,
    files,
  });
  const ids = pushedCommits(
    root,
    [first, ...updates].map((files) => commit(files)),
  );
  const [unmerged] = pushedCommits(root, [commit(stackFile("s001", "other"), "other", [ids[10]])]);

  vi.stubEnv("GIT_TRACE", `${root}/.git/trace`);
  const repository = new CounterHistory(gitRepository(root), gitCommitLog(root)).repository();
  const main = { commit: ids.at(-1), files: await repository.at("main") };
  const countCalls = () => readFileSync(`${root}/.git/trace`, "utf8").match(/built-in: git/g).length;
  return { ids, unmerged, countCalls, commits: createAncestorReader(repository, main, null, new Date()) };
}

it("reads a role at 30 earlier commits with one call of git, and gets what the whole commits declare", async () => {
  const { ids, commits, countCalls } = await openHistory();
  const before = countCalls();
  const sample = ids.filter((_, index) => index % 10 === 0);
  for (const id of sample) await commits.load(id, UNIT, TODAY);
  expect(countCalls() - before).toBe(1);

  for (const id of sample) {
    const alone = await commits.load(id, UNIT, TODAY);
    const whole = await commits.load(id, UNIT);
    expect(alone.fleet.generation).toBe(ids.indexOf(id) + 1);
    expect(assignmentIn(alone, UNIT, "a").digest).toBe(assignmentIn(whole, UNIT, "a").digest);
    expect(alone.roles.get("s002").resources).toBeUndefined();
  }
});

it("does not read a commit beside main", async () => {
  const { unmerged, commits } = await openHistory();
  expect(await commits.load(unmerged, UNIT, TODAY)).toBeNull();
});
