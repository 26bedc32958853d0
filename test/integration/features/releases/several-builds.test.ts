import { describe, expect, it } from "vitest";
import { closeServers } from "../../../support/github/forge-fixture.ts";
import { ApplicationCi, COMPOSE, commitOf, MANIFEST, SHOP } from "../../../support/github/team/application-ci.ts";
import { node } from "../../../support/github/team/shop.ts";
import { HOUR } from "../../../support/github/team/team.ts";

closeServers();
const APPLIED = "0 applied applied";
const SUPERSEDED = "0 superseded superseded";
const REVERTED = "1 held reverted";
const STATELESS = { "host-roles/shop/files/shop/compose.yaml": COMPOSE.replace(/ +volumes.*/s, "") };
const color = (build: number) => ({ set: [`COLOR=c${build}`] });

/** Lets something happen between the next job's verdict and its merge. */
function beforeMerge({ api: { forge } }: ApplicationCi, event: () => Promise<unknown>): void {
  const { mergePullRequest } = forge;
  forge.mergePullRequest = async (...request) => {
    forge.mergePullRequest = mergePullRequest;
    await event();
    return mergePullRequest(...request);
  };
}

describe("two jobs that set different values", () => {
  it("are ordered separately, also by the records of 0.8.0", async () => {
    const ci = await ApplicationCi.start(STATELESS);
    const record = { role: "shop", application: "acme/shop", commit: commitOf(3), title: "", digest: "0" };
    await ci.team.land({
      [MANIFEST]: SHOP.replace('"0"', '"3"'),
      ".releases/shop/acme/shop.json": JSON.stringify({ ...record, parts: ["TAG"], rollback: null, copied: [] }),
    });

    expect((await ci.release(1, color(1))).ending).toBe(APPLIED);
    expect((await ci.release(2)).ending).toBe(SUPERSEDED);
    expect((await ci.release(2, { stack: "shop" })).ending).toBe(SUPERSEDED);
    expect((await ci.release(2, { set: ["TAG=2", "COLOR=c2"] })).ending).toBe("2 needs-person diverged");
    expect(ci.tags()).toEqual([3, 3]);
  });

  it("each need a person after a rollback", async () => {
    const ci = await ApplicationCi.start();
    const { number } = await ci.release(1);
    await ci.rollBack(number);
    await ci.mergeAsPerson(await ci.team.openRevert(number));
    await ci.mergeAsPerson((await ci.release(2, color(2))).number);
    expect([(await ci.release(3)).ending, ci.tags()]).toEqual(["2 needs-person after-rollback", [0, 0]]);
  });
});

describe("a newer build", () => {
  it("whose plan fails does not keep the older one from the nodes", async () => {
    const ci = await ApplicationCi.start();
    const { ending } = await ci.release(2, { pauses: [() => ci.release(3, { set: ["TAG=3+"] })] });
    expect([ending, ci.tags()]).toEqual([APPLIED, [2, 2]]);
  });

  it("stays reverted after git revert, also if it is built again, and leaves older ones to a person", async () => {
    const ci = await ApplicationCi.start(STATELESS);
    await ci.release(3);
    await ci.team.land(ci.team.git.reverting(ci.team.git.main));

    expect((await ci.release(3)).ending).toBe(REVERTED);
    expect((await ci.release(3, { set: ["TAG=3.1"] })).ending).toBe("2 needs-person after-revert");
    expect([(await ci.release(2)).ending, ci.tags()]).toEqual(["2 needs-person diverged", [0, 0]]);
    expect([(await ci.release(4)).ending, ci.openPulls()]).toEqual([APPLIED, []]);
  });

  it("that is merged and reverted after an older one's verdict makes the run hold that", async () => {
    const ci = await ApplicationCi.start(STATELESS);
    beforeMerge(ci, async () => {
      await ci.release(3, { set: ["TAG=3", "COLOR=red"] });
      await ci.team.land(ci.team.git.reverting(ci.team.git.main));
    });
    expect([(await ci.release(2)).ending, ci.tags()]).toEqual(["1 held stopped", [0, 0]]);
  });

  it("closes the older pull requests in a freeze", async () => {
    const ci = await ApplicationCi.start();
    await ci.release(1, { pauses: [() => ci.team.command(1, '/rollcall freeze --reason "sale"')] });
    const { ending, number } = await ci.release(2);
    expect([ending, ci.openPulls()]).toEqual(["1 held frozen", [number]]);
  });
});

describe("a pull request without a run", () => {
  /** Releases a build whose first pull request gets no run, while main gets an edit and its revert. */
  async function releaseBeside(edits) {
    const ci = await ApplicationCi.start(STATELESS);
    const { team, api } = ci;
    const { workflowRuns } = api.forge;
    api.forge.workflowRuns = async (query) =>
      query.commit === team.pull(1).headSha ? { kind: "ok", value: [] } : workflowRuns(query);

    const editAndRevert = async () => {
      await team.land(edits);
      await team.land(team.git.reverting(team.git.main));
    };
    const { ending } = await ci.release(1, { pauses: [editAndRevert] });
    return [ending, ci.tags(), ci.openPulls()];
  }

  it("is replaced if it had a conflict that a revert has ended", async () => {
    expect(await releaseBeside({ [MANIFEST]: SHOP.replace('"0"', '"7"') })).toEqual([APPLIED, [1, 1], []]);
  });

  it("is awaited if main has changed only other files", async () => {
    expect(await releaseBeside({ "README.md": "Hello" })).toEqual(["1 timed-out plan-timeout", [0, 0], [1]]);
  });
});

it("one commit can be released with other values, and with the first ones again", async () => {
  const ci = await ApplicationCi.start(STATELESS);
  for (const build of [1, 2, 1, 2]) expect((await ci.release(1, color(build))).ending).toBe(APPLIED);
  expect(ci.team.read("web-01", "/srv/shop/.env")).toContain("COLOR=c2");
});

describe("a rollback in staging", () => {
  const STAGING = { role: "staging" };
  const ELSEWHERE = "2 needs-person rolled-back-elsewhere";
  const start = (variable = "TAG") =>
    ApplicationCi.start({
      "host-roles/staging.yaml": SHOP.replace("role: shop", "role: staging").replace("TAG", variable),
      "host-roles/staging/files/shop/compose.yaml": COMPOSE.replace("TAG", variable),
      ...node("stg-01", ["staging"]),
    });

  it("keeps the builds after the restored one from production, until a person has merged a correction", async () => {
    const ci = await start();
    await ci.release(2, STAGING);
    await ci.rollBack((await ci.release(4, STAGING)).number);

    expect((await ci.release(2)).ending).toBe(APPLIED);
    for (const build of [3, 4, 5]) expect((await ci.release(build, { dryRun: true })).ending).toBe(ELSEWHERE);
    await ci.mergeAsPerson((await ci.release(6, STAGING)).number);
    expect([(await ci.release(5)).ending, ci.tags()]).toEqual([ELSEWHERE, [6, 2]]);
    expect([(await ci.release(7)).ending, ci.tags()]).toEqual([APPLIED, [6, 7]]);
  });

  it("does not end with a build of another service whose variable has the same name", async () => {
    const ci = await start();
    await ci.team.land({
      "host-roles/blog.yaml": SHOP.replaceAll("shop", "blog").replace(/KEY: .*/, "KEY: none"),
      "host-roles/blog/files/blog/compose.yaml": COMPOSE.replace("shop", "blog"),
      ...node("web-01", ["api", "shop", "blog"]),
    });
    await ci.rollBack((await ci.release(4, STAGING)).number);
    await ci.mergeAsPerson((await ci.release(5, { role: "blog" })).number);

    expect((await ci.release(6, { role: "blog" })).ending).toBe(APPLIED);
    expect([(await ci.release(6)).ending, ci.tags()]).toEqual([ELSEWHERE, [0, 0]]);
  });

  it("of copied files holds a value that staging declares but never released", async () => {
    const ci = await start();
    const tree = { "compose.yaml": COMPOSE.replace(/app:\S+/, "app:4") };
    await ci.rollBack((await ci.release(4, { ...STAGING, set: [], tree })).number);
    expect([(await ci.release(4)).ending, ci.tags()]).toEqual([ELSEWHERE, [0, 0]]);
  });

  it("of a branch that is never merged ends with a correction on main", async () => {
    const ci = await start();
    await ci.rollBack((await ci.release(101, STAGING)).number);
    await ci.mergeAsPerson((await ci.release(2, STAGING)).number);
    expect([(await ci.release(3)).ending, ci.tags()]).toEqual([APPLIED, [2, 3]]);
  });

  it("to a hotfix holds the commits between the hotfix's branch point and the rolled-back one", async () => {
    const ci = await start();
    ci.parents[101] = 2;
    await ci.release(101, STAGING);
    const { number } = await ci.release(4, STAGING);
    await ci.mergeAsPerson(number);
    await ci.rollBack(number);

    expect((await ci.release(2)).ending).toBe(APPLIED);
    expect([(await ci.release(3)).ending, ci.tags()]).toEqual([ELSEWHERE, [101, 2]]);
  });

  it("does not end with a hotfix for production, also when its branch is merged", async () => {
    const ci = await start();
    Object.assign(ci.parents, { 101: 2, 5: 101 });
    await ci.release(2, STAGING);
    await ci.rollBack((await ci.release(4, STAGING)).number);
    await ci.mergeAsPerson((await ci.release(101)).number);
    expect([(await ci.release(5)).ending, ci.tags()]).toEqual([ELSEWHERE, [2, 101]]);
  });

  it.each(["staging", "shop"])("of a variable with another name holds until a correction in %s", async (role) => {
    const ci = await start("NEXT_TAG");
    const stage = (build: number) => ci.release(build, { ...STAGING, set: [`NEXT_TAG=${build}`] });
    await ci.release(2, { ...STAGING, set: ["NEXT_TAG=2", "COLOR=c2"] });
    await ci.rollBack((await stage(4)).number);
    expect([(await ci.release(4)).ending, ci.tags()]).toEqual([ELSEWHERE, [2, 0]]);
    expect((await ci.release(4, color(4))).ending).toBe(APPLIED);

    await ci.mergeAsPerson((await (role === "staging" ? stage(5) : ci.release(5))).number);
    expect((await ci.release(6)).ending).toBe(APPLIED);
  });

  it("of a rebuild, after the verdict for production, makes the run hold that build", async () => {
    const ci = await start();
    await ci.release(4, STAGING);
    const { number } = await ci.release(4, { ...STAGING, set: ["TAG=4.1"] });
    beforeMerge(ci, () => ci.rollBack(number));
    expect([(await ci.release(4, { set: ["TAG=4.1"] })).ending, ci.tags()]).toEqual(["1 held stopped", [4, 0]]);
  });

  it("after the verdict for production makes the run hold that build", async () => {
    const ci = await start();
    const { number } = await ci.release(4, STAGING);
    beforeMerge(ci, () => ci.rollBack(number));
    expect([(await ci.release(4)).ending, ci.tags()]).toEqual(["1 held stopped", [0, 0]]);
  });
});

describe("the merge run", () => {
  const BLUE = { [MANIFEST]: SHOP.replace("red", "blue") };
  const killRun = ({ team }: ApplicationCi) =>
    team.world.runs.push({ workflow: "reconcile.yml", commit: team.git.main, conclusion: "failure" });

  it("deploys a build together with a person's change that was merged after its verdict", async () => {
    const ci = await ApplicationCi.start();
    beforeMerge(ci, async () => ci.team.merge(await ci.team.open(BLUE)));
    expect([(await ci.release(1)).ending, ci.tags()]).toEqual([APPLIED, [1, 1]]);
  });

  it("that has died before it began does not hold the next build", async () => {
    const ci = await ApplicationCi.start();
    expect((await ci.release(1, { pauses: [null, () => killRun(ci)] })).ending).toBe("1 held run-failed");
    ci.team.merge(await ci.team.open({ [MANIFEST]: BLUE[MANIFEST].replace('"0"', '"1"') }));
    killRun(ci);
    expect([(await ci.release(2)).ending, ci.tags()]).toEqual([APPLIED, [2, 2]]);
  });

  it("that has died does not hold the next build after a comment's run has succeeded", async () => {
    const ci = await ApplicationCi.start();
    await ci.release(1, { pauses: [null, () => killRun(ci)] });
    ci.team.world.runs.push({ workflow: "reconcile.yml", commit: ci.team.git.main, conclusion: "success" });
    expect([(await ci.release(2)).ending, ci.tags()]).toEqual([APPLIED, [2, 2]]);
  });

  it("does not take a build's plan for the review of two changes whose run has died", async () => {
    const ci = await ApplicationCi.start();
    const other = { "host-roles/shop/files/shop/compose.yaml": COMPOSE.replace("serve", "run") };
    for (const number of [await ci.team.open(BLUE), await ci.team.open(other)]) ci.team.merge(number);
    killRun(ci);
    expect([(await ci.release(1)).ending, ci.tags()]).toEqual(["1 held stopped", [0, 0]]);
  });
});

it("a repeated job names a hand edit, and does not blame the rollout", async () => {
  const ci = await ApplicationCi.start();
  await ci.release(1);
  ci.team.write("web-01", "/srv/shop/compose.yaml", `${COMPOSE}# Edited.\n`);
  await ci.team.audit();
  expect((await ci.release(1)).ending).toBe("1 failed drift");
});

describe("an application in the fleet's repository", () => {
  const INSIDE = { isInside: true };
  const REQUESTED = { isInside: true, trigger: "schedule" };
  const DISPATCHED = { isInside: true, trigger: "dispatch" };
  const AFTER_REVERT = "2 needs-person after-revert";
  const WITH_PROXY = {
    ...STATELESS,
    ...node("web-01", ["api", "shop", "web"]),
    "host-roles/web.yaml": "role: web\nresources: [{ type: compose, name: web, source: /web }]\n",
    "web/compose.yaml": "services: { web: { image: 'web:1', restart: always } }\n",
    "web/Caddyfile": "1",
    "app/main.js": "1",
  };
  const REFERENCED = {
    [MANIFEST]: SHOP.replace("source: shop", "source: /shop"),
    "host-roles/shop/files/shop/compose.yaml": null,
    "shop/compose.yaml": COMPOSE.replace(/ +volumes.*/s, ""),
    "shop/app.conf": "0",
  };

  it("is released again neither by its release's merge nor by the revert", async () => {
    const ci = await ApplicationCi.start({ ...STATELESS, "app/main.js": "1" });
    const { number } = await ci.release(1, INSIDE);
    expect([(await ci.release(2, INSIDE)).ending, ci.tags()]).toEqual(["0 unchanged unchanged", [1, 1]]);

    await ci.mergeAsPerson(await ci.team.openRevert(number));
    expect([(await ci.release(3, INSIDE)).ending, ci.tags()]).toEqual([REVERTED, [0, 0]]);
  });

  it("is not released again by a workflow that dispatches after each push", async () => {
    const ci = await ApplicationCi.start({ ...STATELESS, "app/main.js": "1" });
    expect((await ci.release(1, DISPATCHED)).ending).toBe(APPLIED);
    expect((await ci.release(1, { ...DISPATCHED, ...color(1) })).ending).toBe(APPLIED);
    const { ending, number } = await ci.release(2, DISPATCHED);
    expect([ending, ci.tags()]).toEqual(["2 needs-person after-release", [1, 1]]);

    await ci.mergeAsPerson(number);
    expect([(await ci.release(3, DISPATCHED)).ending, ci.tags()]).toEqual([ending, [2, 2]]);
    expect([(await ci.release(4, { ...DISPATCHED, age: 3 * HOUR })).ending, ci.tags()]).toEqual([APPLIED, [4, 4]]);
  });

  it("is built again on request, which starts no further release and undoes no revert", async () => {
    const ci = await ApplicationCi.start({ ...STATELESS, "app/main.js": "1" });
    await ci.release(1, INSIDE);
    expect([(await ci.release(2, REQUESTED)).ending, ci.tags()]).toEqual([APPLIED, [2, 2]]);
    expect((await ci.release(3, INSIDE)).ending).toBe("0 unchanged unchanged");

    ci.team.push({ "app/main.js": "2" });
    await ci.mergeAsPerson(await ci.team.openRevert((await ci.release(4, INSIDE)).number));
    expect([(await ci.release(5, REQUESTED)).ending, ci.tags()]).toEqual([AFTER_REVERT, [2, 2]]);
  });

  it("is built again on request after 0.8.0 has recorded a commit of the fleet as its build", async () => {
    const ci = await ApplicationCi.start({ ...STATELESS, "app/main.js": "1" });
    await ci.team.land({ [MANIFEST]: SHOP.replace("red", "blue") });
    const record = { role: "shop", application: "acme/fleet", commit: ci.team.git.main, title: "", digest: "0" };
    await ci.team.land({
      [MANIFEST]: SHOP.replace('"0"', '"1"'),
      ".releases/shop/acme/fleet.json": JSON.stringify({ ...record, parts: ["TAG"], rollback: null, copied: [] }),
    });

    expect((await ci.release(2, INSIDE)).ending).toBe("0 unchanged unchanged");
    expect([(await ci.release(2, REQUESTED)).ending, ci.tags()]).toEqual([APPLIED, [2, 2]]);
  });

  it("needs a person for another rebuild after a rebuild was reverted", async () => {
    const ci = await ApplicationCi.start({ ...STATELESS, "app/main.js": "1" });
    await ci.release(1, INSIDE);
    await ci.mergeAsPerson(await ci.team.openRevert((await ci.release(2, REQUESTED)).number));
    expect([(await ci.release(3, REQUESTED)).ending, ci.tags()]).toEqual([AFTER_REVERT, [1, 1]]);
  });

  it("does not get reverted code back through an empty commit, or an edit of another role's file", async () => {
    const ci = await ApplicationCi.start(WITH_PROXY);
    await ci.mergeAsPerson(await ci.team.openRevert((await ci.release(1, INSIDE)).number));

    ci.team.push({});
    expect((await ci.release(2, INSIDE)).ending).toBe(REVERTED);
    for (const build of [3, 4]) {
      await ci.team.land({ "web/Caddyfile": `${build}` });
      expect([(await ci.release(build, INSIDE)).ending, ci.tags()]).toEqual([AFTER_REVERT, [0, 0]]);
    }

    ci.team.push({ "app/main.js": "2" });
    await ci.team.land({ "web/Caddyfile": "5" });
    expect([(await ci.release(5, INSIDE)).ending, ci.tags()]).toEqual([APPLIED, [5, 5]]);
  });

  it("may have its code in a directory that only another role references", async () => {
    const ci = await ApplicationCi.start({ ...WITH_PROXY, "web/main.js": "1" });
    await ci.release(1, INSIDE);
    await ci.team.land({ "web/compose.yaml": WITH_PROXY["web/compose.yaml"].replace("web:1", "web:2") });
    expect((await ci.release(2, INSIDE)).ending).toBe("0 unchanged unchanged");

    await ci.team.land({ "web/main.js": "2" });
    expect([(await ci.release(3, INSIDE)).ending, ci.tags()]).toEqual([APPLIED, [3, 3]]);
  });

  it("is not released again by the files that it has copied to a referenced stack, or by their revert", async () => {
    const ci = await ApplicationCi.start(REFERENCED);
    const job = { ...INSIDE, tree: { "app.conf": "1" } };
    const { number } = await ci.release(1, job);
    for (const next of [job, INSIDE]) expect((await ci.release(2, next)).ending).toBe("0 unchanged unchanged");

    await ci.mergeAsPerson(await ci.team.openRevert(number));
    for (const next of [job, INSIDE]) expect((await ci.release(3, next)).ending).toBe(AFTER_REVERT);
    expect([ci.team.git.files()["shop/app.conf"], ci.tags()]).toEqual(["0", [0, 0]]);
  });

  it("is released again after an edit of a build's definition, or of the files that the job copies", async () => {
    const compose = (version: number) =>
      REFERENCED["shop/compose.yaml"].replace("    restart", `    x-ci: { build: ${version} }\n$&`);
    const ci = await ApplicationCi.start({ ...REFERENCED, "shop/compose.yaml": compose(1) });
    await ci.release(1, INSIDE);
    await ci.team.land({ "shop/compose.yaml": compose(2) });
    expect((await ci.release(2, INSIDE)).ending).toBe(APPLIED);

    const files = "host-roles/api/files/conf";
    await ci.team.land({ [`${files}/app.conf`]: "3" });
    for (const job of [INSIDE, { ...INSIDE, files: ".", tree: { "app.conf": "0" }, dryRun: true }])
      expect((await ci.release(3, job)).ending).toBe("0 unchanged unchanged");
    expect((await ci.release(3, { ...INSIDE, files, tree: { "app.conf": "3" } })).ending).toBe(APPLIED);
  });

  it("keeps main's newer files if a late job copies the stack's own source", async () => {
    const ci = await ApplicationCi.start(REFERENCED);
    await ci.team.land({ "shop/app.conf": "newer" });
    expect((await ci.release(1, { ...INSIDE, files: "./shop/", tree: { "app.conf": "0" } })).ending).toBe(APPLIED);
    expect(ci.team.read("web-01", "/srv/shop/app.conf")).toBe("newer");
  });

  it("is released again after a correction that was pushed to the pull request of a release", async () => {
    const ci = await ApplicationCi.start(REFERENCED);
    const { number } = await ci.release(1, { ...INSIDE, merge: false });
    await ci.team.edit(number, { "shop/main.js": "2" });
    await ci.runWorkflows();
    await ci.mergeAsPerson(number);
    expect([(await ci.release(2, INSIDE)).ending, ci.tags()]).toEqual([APPLIED, [2, 2]]);
  });

  it("may have its code in the directory of its stack, without a Dockerfile", async () => {
    const ci = await ApplicationCi.start({
      [MANIFEST]: SHOP.replace("source: shop", "source: /shop").replace(/ +TAG.*\n/, ""),
      "host-roles/shop/files/shop/compose.yaml": null,
      "shop/compose.yaml": COMPOSE,
      "shop/.env": "TAG=0\n",
    });
    await ci.release(1, INSIDE);
    await ci.team.land({ "shop/compose.yaml": COMPOSE.replace("serve", "run") });
    expect((await ci.release(2, INSIDE)).ending).toBe("0 unchanged unchanged");

    await ci.team.land({ "shop/composer.yaml": "version: 2" });
    expect([(await ci.release(3, INSIDE)).ending, ci.tags()]).toEqual([APPLIED, [3, 3]]);
  });
});
