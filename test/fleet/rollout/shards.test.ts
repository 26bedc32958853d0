import { readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { httpRemote } from "../../support/git-remote/http-remote.ts";
import { startGitHub } from "../../support/github/server.ts";
import { World } from "../../support/github/world.ts";
import { builtAction } from "../../support/workflows/built-action.ts";
import { runWorkflow } from "../../support/workflows/run-workflow.ts";
import { workflowOf } from "../../support/workflows/workflow-file.ts";
import { LARGE_WORKFLOWS, textOf } from "../../support/workflows/written-workflows.ts";
import { FleetRepository } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import { marksOf } from "../watched-programs.ts";

/**
 * These tests split a wave across matrix jobs with one real node each, using the built action and the generated
 * workflow.
 */
let fleet: Fleet;
const action = builtAction();

beforeAll(async () => {
  fleet = await startFleet({ id: "shards", nodes: 4, light: true });
});
afterAll(() => fleet?.stop());

const SECRET = "Marked-5ecret/of$the fleet";
const role = (name: string, more = ""): string =>
  `role: ${name}\nversion: 1\ndescription: Test.\n${more}resources:\n  - { type: file, path: /etc/${name}, content: "yes\\n" }
  - { type: env, path: /etc/${name}.env, vars: { API_TOKEN: { secret_ref: "env:API_TOKEN" } } }\n`;

const WORKFLOW = textOf(LARGE_WORKFLOWS, "reconcile");
const shards = (count: number) => Array.from({ length: count }, (_, index) => `shard (shard-${index + 1}): success`);

/** Pushes a fleet with these roles to a new remote. */
async function pushedFleet(roles: Record<string, string>) {
  const repository = new FleetRepository(fleet);
  const remote = await httpRemote();
  const world = new World(Date.now());
  const github = await startGitHub(world);
  const git = (...words: string[]): string => repository.git(...words).trim();
  onTestFinished(async () => {
    repository.remove();
    await github.close();
  });
  const scopes = (permissions: object) => [
    "metadata:read",
    ...Object.entries(permissions).map(([name, level]) => `${name.replaceAll("-", "_")}:${level}`),
  ];
  const happens = async (name: "push" | "workflow_dispatch", { text = WORKFLOW, more = {} } = {}) => {
    const secrets = { rollcall: { ROLLCALL_SSH_KEY: readFileSync(fleet.keyFile, "utf8"), API_TOKEN: SECRET, ...more } };
    const payload = { repository: { full_name: "acme/fleet", default_branch: "main" } };
    const event = { name, ref: "refs/heads/main", sha: git("rev-parse", "main"), actor: "octocat", payload };
    const run = await runWorkflow(workflowOf("reconcile.yml", text), {
      event,
      remote: remote.url,
      actions: { "acme/rollcall": action },
      environmentSecrets: secrets,
      environment: { GITHUB_API_URL: github.url },
      token: (permissions, job) => world.token(`token-of-${job}`, { permissions: scopes(permissions) }),
    });
    const jobs = Object.values(run.jobs).map(
      ({ id, conclusion }) => `${id.replace(/-[0-9a-f]{64}/, "")}: ${conclusion}`,
    );
    return { run, jobs };
  };

  repository.writeFleet(roles);
  // The hashes of these names fall into four different shards.
  const directory = join(repository.directory, "roster/nodes");
  renameSync(join(directory, "n4.yaml"), join(directory, "web-1.yaml"));
  repository.write({
    "roster/nodes/web-1.yaml": repository.read("roster/nodes/web-1.yaml").replace('"n4"', '"web-1"'),
    "roster/fleet.yaml": repository.read("roster/fleet.yaml").replace("APP_KEY", "API_TOKEN"),
  });
  repository.commit();
  git("remote", "add", "origin", remote.url);
  git("push", "--quiet", remote.path, "main");
  return { remote, world, happens };
}

test("a sharded workflow runs one wave in four matrix jobs, and dispatches a second run for the next role", async () => {
  const { remote, world, happens } = await pushedFleet({ all: role("all", "risk: safe\n"), careful: role("careful") });
  const waves = () => remote.git("log", "--format=%s", "observed").match(/role:\w+@\w+: \d shards end/g);
  const first = await happens("push");
  expect(first.jobs).toEqual(["reconcile: success", ...shards(4), "collect: success"]);
  for (const node of fleet.nodes) expect((await node.exec("cat /etc/all; ls /etc/careful")).stdout).toBe("yes\n");
  expect(first.run.jobs.reconcile?.summary).toContain("role:all: 4 nodes are left to 4 jobs of this run");
  expect(first.run.jobs.collect?.summary).toContain("more is due, and the next run continues");
  // The other role's waves are left to the run that this one dispatched.
  expect(world.dispatches).toMatchObject([{ workflow: "reconcile.yml" }]);
  const second = await happens("workflow_dispatch");
  expect(second.jobs).toEqual(["reconcile: success", ...shards(3), "collect: success"]);
  for (const node of fleet.nodes) expect((await node.exec("cat /etc/careful")).stdout).toBe("yes\n");
  expect(second.run.jobs.collect?.log).toContain("role:careful  applied  4 of 4 applied");
  expect(world.dispatches).toHaveLength(1);
  expect(waves()).toEqual([expect.stringContaining("careful"), expect.stringContaining("all")]);

  const objects = remote.git("cat-file", "--batch-all-objects", "--batch", "--unordered");
  // The secret must not appear in logs, summaries, outputs or the artifacts that the jobs exchange.
  for (const mark of marksOf("Marked-5ecret"))
    expect(JSON.stringify([first, second, objects]).includes(mark), mark).toBe(false);
});

test("sharding tolerates a JSON secret, and fails and frees the lock when a secret masks a job output", async () => {
  const { world, happens } = await pushedFleet({ masked: role("masked", "risk: safe\n") });
  // The first line hides the list of shards, and the second hides the name of the wave.
  for (const line of ['",', "wave"]) {
    const { jobs, run } = await happens("push", { more: { OTHER: `first line\n  ${line}\n` } });
    expect(jobs, run.jobs.reconcile?.log).toEqual(["reconcile: success", "shard: skipped", "collect: failure"]);
    expect(run.jobs.collect?.summary).toContain("the runner dropped a job output");
  }
  expect(world.dispatches).toEqual([]);
  const { jobs } = await happens("push", {
    more: { OTHER: JSON.stringify({ list: [[1, 2].map(String), []] }, null, 2) },
  });
  expect(jobs).toEqual(["reconcile: success", ...shards(4), "collect: success"]);
  for (const node of fleet.nodes) expect((await node.exec("cat /etc/masked")).stdout).toBe("yes\n");
});
