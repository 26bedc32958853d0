// Runs the built program on real clones. The fleet is in a subdirectory, and references its stack.
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { gitHistory } from "../../../../src/adapters/git/git-history.ts";
import { releaseLauncher } from "../../../../src/features/github/workflows/templates/release-launcher.ts";
import { openApplication } from "../../../../src/features/releases/adapters/application.ts";
import { MERGED_BY_RELEASE } from "../../../../src/features/releases/build-records.ts";
import { MAIN } from "../../../fleet/command-line.ts";
import { runProcess } from "../../../fleet/run-process.ts";
import { gitFleet, temporaryDirectory } from "../../../support/desired/git-fleet.ts";
import { findExample } from "../../../support/docs/code-blocks.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { closeServers, trial } from "../../../support/github/forge-fixture.ts";
import { RELEASE_PERMISSIONS } from "../../../support/github/release-routes.ts";
import { COMPOSE, fleetSettings, MANIFEST, SHOP } from "../../../support/github/team/application-ci.ts";
import { node } from "../../../support/github/team/shop.ts";
import { staticProblems } from "../../../support/workflows/static-checks.ts";

closeServers();
const LONG = 300_000;

async function startClones() {
  const { github, world } = await trial({ permissions: RELEASE_PERMISSIONS });
  const home = temporaryDirectory();
  const fleet = gitFleet("infra");
  const shop = gitFleet();
  fleet.write({ "../stacks/shop/compose.yaml": COMPOSE });
  fleet.git("add", "../stacks");
  fleet.commit({
    ...fleetSettings(),
    ...node("web-01", ["shop"]),
    [MANIFEST]: SHOP.replace("source: shop", "source: /stacks/shop"),
  });
  shop.commit({ "deploy/compose.yaml": COMPOSE });
  for (const [name, clone] of Object.entries({ fleet, shop })) {
    gitIn(home, "init", "--quiet", "--bare", "-b", "main", `acme/${name}.git`);
    clone.commit();
    clone.git("remote", "add", "origin", join(home, `acme/${name}.git`));
    clone.git("push", "--quiet", "-u", "origin", "main");
  }
  const remote = (...words: string[]) => gitIn(join(home, "acme/fleet.git"), ...words);
  world.git = { tipOf: (branch) => remote("rev-parse", branch) };

  const output = join(home, "output");
  const env = {
    PATH: process.env.PATH,
    HOME: home,
    GITHUB_API_URL: github.url,
    GITHUB_TOKEN: "first-token",
    GITHUB_REPOSITORY: "acme/shop",
    GITHUB_OUTPUT: output,
  };
  async function run(words: string, directory = shop.root, more = {}) {
    writeFileSync(output, "");
    const command = [process.execPath, MAIN, "-C", fleet.root, ...words.split(" ")];
    const { code, stdout, stderr } = await runProcess("sh", ["-c", 'cd "$0" && exec "$@"', directory, ...command], {
      env: { ...env, ...more },
      timeoutMs: LONG,
    });
    return { code, log: stdout + stderr, state: readFileSync(output, "utf8").split("\n")[1] };
  }
  return { github, world, home, fleet, shop, remote, run };
}

it(
  "a job pushes committed files with their modes, resumes, and supersedes a clone that lacks its commit",
  async () => {
    const { github, world, home, shop, remote, run } = await startClones();
    gitIn(home, "clone", "--quiet", "acme/shop.git", "slow");
    shop.write({ "deploy/start.sh": "#!/bin/sh\n" });
    chmodSync(join(shop.root, "deploy/start.sh"), 0o755);
    shop.commit();
    shop.git("push", "--quiet");
    shop.write({ "deploy/untracked": "1" });

    const words = "release role:shop --set TAG=2 --files ./deploy/";
    const changed = ["../stacks/shop/start.sh", MANIFEST, ".releases/shop/acme/shop.json"];
    expect(JSON.parse((await run(`${words} --dry-run --json`)).log)).toMatchObject({ state: "ready", changed });
    github.fault({ on: "pulls/create", kind: "reset" });
    expect(await run(words)).toMatchObject({ code: 1, state: "failed" });
    expect(await run(words)).toMatchObject({ code: 0, state: "opened" });
    expect((await run(words)).log).toContain("resumed https://github.com/acme/fleet/pull/1");

    const { headSha } = world.issues.get(1).pull;
    expect(remote("diff", "--summary", "main", headSha)).toMatch(
      /^ ?create mode 100644 infra\/.releases\S+\n create mode 100755 stacks\/shop\/start.sh$/,
    );
    remote("update-ref", "refs/heads/main", headSha);
    expect(await run("release shop --set TAG=1", join(home, "slow"))).toMatchObject({ code: 0, state: "superseded" });
  },
  LONG,
);

it(
  "a shallow clone, a link, a refused push and a missing remote each get their error",
  async () => {
    const { world, home, fleet, shop, run } = await startClones();
    const failure = (text: string) => ({ code: 1, state: "failed", log: expect.stringContaining(text) });
    const words = "release shop --set TAG=1";
    for (const name of ["shop", "fleet"])
      gitIn(home, "clone", "--quiet", "--depth=1", `file://${home}/acme/${name}.git`);
    expect(await run(words, join(home, "shop"))).toEqual(failure("fetch-depth: 0 to the checkout of the application"));
    expect(await run(`-C ${home}/fleet/infra ${words}`)).toEqual(
      failure("fetch-depth: 0 to the checkout of the fleet"),
    );
    expect(await run(words, fleet.root)).toEqual(failure("no-application"));

    symlinkSync("compose.yaml", join(shop.root, "deploy/link"));
    shop.commit();
    expect(await run(`${words} --files deploy`)).toEqual(failure("link is a link"));
    mkdirSync(join(home, "acme/fleet.git/hooks"), { recursive: true });
    writeFileSync(join(home, "acme/fleet.git/hooks/pre-receive"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
    expect(await run(words)).toEqual(failure("Contents: write"));

    fleet.git("remote", "set-url", "origin", join(home, "web-01/gone.git"));
    const withheld = await run(words);
    expect(withheld).toEqual(failure("remote-missing"));
    expect(withheld.log).not.toContain("web-01");
    expect(world.issues.size).toBe(0);
  },
  LONG,
);

it(
  "in the fleet's own repository, only a change of the application starts a build, whatever the merge method",
  async () => {
    const { world, home, fleet, run } = await startClones();
    gitIn(home, "clone", "--quiet", "acme/fleet.git", "inside");
    const inside = join(home, "inside");
    const release = async () => {
      fleet.git("push", "--quiet");
      gitIn(inside, "pull", "--quiet");
      return (await run(`release shop --set TAG=${gitIn(inside, "rev-parse", "HEAD")}`, inside)).state;
    };
    const commit = (files: Record<string, string>) => {
      fleet.write(files);
      fleet.git("add", ":/");
      fleet.git("commit", "--quiet", "--allow-empty", "-m", "Edit");
    };

    for (const method of ["--squash", "--no-ff", "--ff-only"]) {
      commit({ "../app/main.js": method });
      commit({ "../stacks/shop/compose.yaml": `${COMPOSE}# ${method}\n` });
      expect(await release()).toBe("opened");

      const { pull } = Object.assign(world.issues.get(world.issues.size), { state: "closed" });
      fleet.git("merge", "--quiet", "--no-edit", method, pull.headSha);
      commit({});
      expect(await release()).toBe("unchanged");
    }
    expect(world.issues.size).toBe(3);

    const dispatch = (actor: string) =>
      run("release shop --set TAG=rebuilt", inside, { GITHUB_EVENT_NAME: "workflow_dispatch", GITHUB_ACTOR: actor });
    expect((await dispatch("github-actions[bot]")).state).toBe("unchanged");
    expect((await dispatch("octocat")).state).toBe("opened");
  },
  LONG,
);

it.each(["acme/fleet", "acme/rollcall"])(
  "the launcher of an action in %s is valid, and an upgrade keeps it and its edits",
  async (source) => {
    const { fleet, run } = await startClones();
    const path = join(fleet.root, "../.github/actions/release/action.yml");
    const pin = (digit: string) => `${source}@${digit.repeat(40)}`;
    expect((await run(`workflows --write --release --action ${pin("1")}`)).log).toContain(
      "git add :/.github/workflows :/.github/actions/release/action.yml",
    );
    const text = readFileSync(path, "utf8");
    expect(await staticProblems(path, text)).toEqual([]);
    expect(text.includes(`uses: ${source}`)).toBe(source !== "acme/fleet");

    writeFileSync(path, text.replace("The role's name.", "Ours."));
    expect((await run(`workflows --write --action ${pin("2")}`)).log).not.toContain("own text has changed");
    expect(readFileSync(path, "utf8")).toMatch(new RegExp(`Ours.*"infra".*${pin("2")}`, "s"));
  },
  LONG,
);

it.each(["\n", "\r\n"])("the mark of a merge is read before GitHub's trailers, with %j between lines", async (end) => {
  const fleet = gitFleet();
  const message = ["Release (#1)", "", MERGED_BY_RELEASE, "", "Co-authored-by: A <a@example.org>"].join(end);
  fleet.git("commit", "--allow-empty", "--cleanup=verbatim", "-m", message);
  expect((await gitHistory(fleet.root).commit("HEAD")).body).toBe(MERGED_BY_RELEASE);
});

it("a relative origin gives a name that stays in the directory of the role's records", async () => {
  const shop = gitFleet();
  const fleet = gitFleet();
  for (const clone of [shop, fleet]) clone.commit({ file: "1" });
  shop.git("remote", "add", "origin", "/srv/git/clone/../shop.git");
  expect((await openApplication(shop.root, fleet.root)).name).toBe("git/shop");
});

it("the guide's steps get the fleet's history without printing its branches", async () => {
  const [checkout] = parse(findExample("docs/guides/releases.md", "FLEET_TOKEN"));
  expect(checkout.with).not.toHaveProperty("fetch-depth");

  const { home, remote } = await startClones();
  remote("branch", "rollcall/down-web-01-7");
  gitIn(home, "clone", "--quiet", "--depth=1", `file://${home}/acme/fleet.git`);
  const action = join(home, "fleet/.github/actions/release");
  mkdirSync(action, { recursive: true });

  const [step] = parse(releaseLauncher({ controller: { kind: "released", action: "a/b@1", version: "1" } })).runs.steps;
  const env = { PATH: process.env.PATH, GITHUB_ACTION_PATH: action, GITHUB_OUTPUT: join(home, "output") };
  const result = await runProcess("bash", ["--norc", "-ec", step.run], { env, timeoutMs: LONG });
  expect(result).toMatchObject({ code: 0, stdout: "", stderr: "" });
  expect(gitIn(action, "rev-parse", "--is-shallow-repository")).toBe("false");
});
