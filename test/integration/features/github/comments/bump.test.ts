import { expect, it } from "vitest";
import { branchEditor } from "../../../../../src/adapters/git/branch-editor.ts";
import { gitHistory } from "../../../../../src/adapters/git/git-history.ts";
import { remoteCommits } from "../../../../../src/adapters/observed/remote-commits.ts";
import { UNSIGNED } from "../../../../../src/adapters/observed/signed-branches.ts";
import { openFleetRepository } from "../../../../../src/cli/fleet-repository.ts";
import { bumpPullRequest } from "../../../../../src/features/github/comments/bump.ts";
import { MemoryRefs } from "../../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../../src/simulation/adapters/observed/memory-store.ts";
import { clone } from "../../../../support/git-remote/bare-remote.ts";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { WrittenRun } from "../../../../support/github/written-run.ts";
import { edge, PullRequestTrial } from "../plan/pull-request-trial.ts";

closeServers();

const fleet = (generation: number) => ({
  "roster/fleet.yaml": `counters: written\nsignatures: required\nversion: 3\ngeneration: ${generation}\n`,
});
const clock = { now: () => new Date("2026-11-30T12:00:00Z") };

/**
 * Comments `/rollcall bump` on a pull request that incremented the generation and version, after `merged` went into
 * main.
 */
async function bumpAfter(merged: Parameters<PullRequestTrial["commit"]>[0]) {
  const trial = await PullRequestTrial.begin({ permissions: ["actions:write", "pull_requests:read"] });
  const { head } = trial.propose({ ...fleet(2), "host-roles/edge.yaml": edge(2, "two") });
  trial.remote.git("branch", "topic", head);
  trial.commit(merged, "others");
  const directory = clone(trial.remote);
  const { repository } = openFleetRepository(directory);
  const ports = {
    repository,
    history: gitHistory(directory),
    clock,
    run: new WrittenRun("hubot"),
    commits: remoteCommits(directory, UNSIGNED),
    store: () => new MemoryStore(new MemoryRefs(), clock),
    branch: branchEditor(directory, repository, clock),
  };
  const event = { forge: trial.forge.forge, number: trial.number, author: "hubot" } as Parameters<
    typeof bumpPullRequest
  >[1];
  const answer = () => bumpPullRequest(ports, event);
  const merge = () => trial.remote.git("merge-tree", "--write-tree", "main", "topic");
  return { trial, head, answer, merge };
}

const BOTH = { ...fleet(3), "host-roles/edge.yaml": edge(3, "one") };

it.each([
  ["the same generation", fleet(2), 3, "version: 2"],
  ["a higher one, and the same role", BOTH, 4, "version: 4"],
])("/rollcall bump makes a pull request mergeable after main got %s", async (_name, merged, generation, version) => {
  const { answer, merge, trial } = await bumpAfter(merged);
  expect((await answer()).result).toMatchObject({ exitCode: 0, document: { generation } });
  const tree = merge();
  expect(trial.remote.git("show", `${tree}:roster/fleet.yaml`)).toContain(`generation: ${generation}`);
  const role = trial.remote.git("show", `${tree}:host-roles/edge.yaml`);
  expect([role.includes(version), role.includes("two")]).toEqual([true, true]);
});

it("/rollcall bump leaves a branch unchanged when it conflicts in more than version numbers", async () => {
  const { answer, trial, head } = await bumpAfter({ ...fleet(2), "host-roles/edge.yaml": edge(2, "three") });
  await expect(answer()).rejects.toThrow("topic conflicts with origin/main");
  expect(trial.remote.refs()["refs/heads/topic"]).toBe(head);
});

it("/rollcall bump commits nothing if main derives its counters", async () => {
  const { answer, trial, head } = await bumpAfter({
    "roster/fleet.yaml": "counters: derived\nsignatures: required\nversion: 3\ngeneration: 1\n",
  });
  expect((await answer()).result).toMatchObject({ exitCode: 0, document: { changed: [] } });
  expect(trial.remote.refs()["refs/heads/topic"]).toBe(head);
});
