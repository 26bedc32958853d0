import { expect, it } from "vitest";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { CHANGE, PullRequestTrial } from "./pull-request-trial.ts";

closeServers();

it("ci pull-request accepts the second of two pull requests with one generation, also in a merge queue", async () => {
  const trial = await PullRequestTrial.begin();
  const first = trial.propose(CHANGE);
  const base = trial.payload(first).pull_request.base.sha;
  const queued = (head_sha: string, base_sha: string) =>
    trial.job(
      { name: "merge_group", payload: { action: "checks_requested", merge_group: { head_sha, base_sha } } },
      { checkout: head_sha },
    );
  expect((await queued(first.merge, base)).exitCode).toBe(0);
  const own = trial.propose({
    "roster/fleet.yaml": CHANGE["roster/fleet.yaml"] ?? "",
    "roster/nodes/web-02.yaml": null,
  });
  trial.remote.git("update-ref", "refs/heads/main", first.merge);
  trial.main = first.merge;
  const behind = trial.merged(own);
  const second = await queued(behind.merge, first.merge);
  expect(second.exitCode, second.text).toBe(0);
  const author = ["-c", "user.name=t", "-c", "user.email=t@example.org"];
  const squashed = trial.remote.git(
    ...author,
    "commit-tree",
    "-p",
    first.merge,
    "-m",
    "squashed",
    `${behind.merge}^{tree}`,
  );
  trial.remote.git("branch", "queue", squashed);
  expect((await queued(squashed, first.merge)).exitCode).toBe(0);
  expect(second.summary).toContain("Merge queue");
  expect(trial.comments()).toEqual([]);
  expect((await trial.own(behind)).exitCode).toBe(0);
});
