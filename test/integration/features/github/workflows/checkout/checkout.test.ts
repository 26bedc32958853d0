import { expect, it } from "vitest";
import { fleetCheckout } from "../../../../../support/git-remote/bare-remote.ts";
import { httpRemote } from "../../../../../support/git-remote/http-remote.ts";
import { EVENTS } from "../../../../../support/workflows/events.ts";
import { runWorkflow } from "../../../../../support/workflows/run-workflow.ts";
import { workflowOf } from "../../../../../support/workflows/workflow-file.ts";

const REFS = "git for-each-ref --format='%(refname) %(upstream)' | xargs";

/** Checks out a repository with two branches, a tag and a pull request, and returns the lines that `script` prints there. */
async function afterCheckout(inputs: object, script: string, event = EVENTS.push) {
  const remote = await httpRemote();
  fleetCheckout(remote);
  for (const ref of ["heads/observed", "tags/v1", "pull/7/merge"]) remote.git("update-ref", `refs/${ref}`, "main");
  const steps = [{ uses: "actions/checkout@v7", with: inputs }, { run: script }];
  const text = JSON.stringify({ on: ["push", "pull_request"], jobs: { one: { "runs-on": "x", steps } } });
  const trial = { remote: remote.url, event: { ...event, sha: remote.git("rev-parse", "main") } };
  const { jobs } = await runWorkflow(workflowOf("test.yml", text), trial);
  return { lines: jobs.one?.log.trim().split("\n"), url: remote.url };
}

it("the test checkout action with depth 0 fetches all branches and tags, without origin/HEAD", async () => {
  const { lines } = await afterCheckout({ ref: "main", "fetch-depth": 0 }, `${REFS}; git config gc.auto`);
  expect(lines).toEqual([
    "refs/heads/main refs/remotes/origin/main refs/remotes/origin/main refs/remotes/origin/observed refs/tags/v1",
    "0",
  ]);
});

it("the test checkout action detaches HEAD at a pull request's merge ref, with full history", async () => {
  const script = `${REFS}; git rev-parse --abbrev-ref HEAD --is-shallow-repository`;
  const { lines } = await afterCheckout({ "fetch-depth": 0 }, script, EVENTS.pullRequest);
  expect(lines).toEqual([
    "refs/remotes/origin/main refs/remotes/origin/observed refs/remotes/pull/7/merge refs/tags/v1",
    "HEAD",
    "false",
  ]);
});

it("the test checkout action fetches one commit of one branch by default", async () => {
  const { lines } = await afterCheckout({ ref: "main" }, `${REFS}; git rev-list --count HEAD`);
  expect(lines).toEqual(["refs/heads/main refs/remotes/origin/main refs/remotes/origin/main", "1"]);
});

it("the test checkout action stores the token in RUNNER_TEMP, for the server's address only", async () => {
  const script = `git config --show-origin --get-regexp extraheader | sed "s|$RUNNER_TEMP/git-credentials-[^.]*|FILE|"`;
  const { lines, url } = await afterCheckout({}, script);
  const basic = btoa("x-access-token:trial-token");
  expect(lines).toEqual([`file:FILE.config\thttp.${new URL(url).origin}/.extraheader AUTHORIZATION: basic ${basic}`]);
});
