import { describe, expect, it } from "vitest";
import { closeServers } from "../../../support/github/forge-fixture.ts";
import { RELEASE_PERMISSIONS } from "../../../support/github/release-routes.ts";
import {
  ApplicationCi,
  COMPOSE,
  commitOf,
  fleetSettings,
  KILLED,
  kill,
  MANIFEST,
  SHOP,
} from "../../../support/github/team/application-ci.ts";
import { failsOn, node, role } from "../../../support/github/team/shop.ts";

closeServers();
const APPLIED = "0 applied applied";
const SUPERSEDED = "0 superseded superseded";
const AFTER_ROLLBACK = "2 needs-person after-rollback";
const COPY = "host-roles/shop/files/shop";
const REFERENCED = {
  [MANIFEST]: SHOP.replace("source: shop", "source: /stacks/shop"),
  [`${COPY}/compose.yaml`]: null,
  "stacks/shop/compose.yaml": COMPOSE,
};
const OFFLINE = { faults: [{ node: "web-01", fault: "unreachable" }] };

describe("the result", () => {
  it("is applied once the nodes have the build, whose title and values stay text", async () => {
    const ci = await ApplicationCi.start();
    const { ending, number } = await ci.release(1, { set: ["TAG=1", "COLOR=a: $b #2 @all"] });
    expect([ending, ci.tags(), ci.team.git.branches.size]).toEqual([APPLIED, [1, 1], 0]);
    expect(ci.team.read("web-01", "/srv/shop/.env")).toContain("COLOR='a: $b #2 @all'");

    const { title, body } = ci.team.world.issues.get(number);
    expect(body).toContain(`acme/shop@${commitOf(1)}: Fixes`);
    expect(title + body).not.toMatch(/#\d|@all|<b>|\[skip ci]/);
    expect((await ci.team.comment(number, "/rollcall history role:shop")).reply).toContain(
      "acme/shop@1aaaaaaaaaaa Fixes",
    );
  });

  it("says so if a build repeats a tag, which deploys no image", async () => {
    const ci = await ApplicationCi.start();
    expect((await ci.release(1, { set: ["TAG=0"], merge: false })).text).toContain("needs a new tag or digest");
  });

  it("is applied although another role is held, and another merge precedes the run", async () => {
    const ci = await ApplicationCi.start();
    await ci.rollBack(await ci.team.land(role("api", { limit: "2" })));
    const other = async () => ci.team.merge(await ci.team.open(role("mail")));
    expect((await ci.release(1, { pauses: [null, other] })).ending).toBe(APPLIED);
    expect([ci.tags(), ci.team.world.runs.at(-1).conclusion]).toEqual([[1, 1], "failure"]);
  });

  it.each([
    [{ soak: "30m" }, {}],
    [{}, { approval: "manual" }],
  ])("is waiting behind the stages %j and %j", async (first, second) => {
    const ci = await ApplicationCi.start();
    await ci.team.land(
      fleetSettings({
        stages: [
          { name: "staging", match: ["stg-01"], ...first },
          { name: "production", ...second },
        ],
      }),
    );
    for (const build of [1, 2])
      expect([(await ci.release(build)).ending, ci.tags()]).toEqual(["0 waiting staged", [build, 0]]);
    expect((await ci.release(3, { faults: [{ node: "stg-01", fault: "unreachable" }] })).ending).toBe(
      "4 unreachable unreachable",
    );
  });

  it("is unreachable while a node is offline, and not after it has returned", async () => {
    const ci = await ApplicationCi.start();
    expect([(await ci.release(1, OFFLINE)).ending, ci.tags()]).toEqual(["4 unreachable unreachable", [1, 0]]);
    expect([(await ci.release(2)).ending, ci.tags()]).toEqual([APPLIED, [2, 2]]);
  });

  it("is unreachable if an offline node keeps the others from being drained", async () => {
    const ci = await ApplicationCi.start({
      [MANIFEST]: `${SHOP}rollout: { max_unavailable: 1 }\ndrain: { out: /bin/leave, in: /bin/join }\n`,
    });
    expect((await ci.release(1, OFFLINE)).ending).toBe("4 unreachable unreachable");
  });

  it("is failed, also in a repeated job, and the next build is applied", async () => {
    const ci = await ApplicationCi.start();
    const { ending, number } = await ci.release(1, { faults: ["stg-01", "web-01"].map(failsOn) });
    expect([ending, ci.tags()]).toEqual(["1 failed rollout-failed", [0, 0]]);
    expect(await ci.release(1)).toEqual({ ending, number, text: expect.stringContaining("/rollcall retry") });
    expect([(await ci.release(2)).ending, ci.tags()]).toEqual([APPLIED, [2, 2]]);
  });

  it("is held in a freeze, whose end deploys nothing until the job is repeated", async () => {
    const ci = await ApplicationCi.start();
    const { ending, number } = await ci.release(1, {
      pauses: [() => ci.team.command(1, '/rollcall freeze --reason "sale"')],
    });
    await ci.team.command(number, "/rollcall unfreeze");
    await ci.team.reconcile();
    expect([ending, ci.tags()]).toEqual(["1 held frozen", [0, 0]]);
    expect(await ci.release(1)).toMatchObject({ ending: APPLIED, number });
  });

  it("is held while a person has paused the role, or a push waits for its review", async () => {
    const paused = await ApplicationCi.start();
    const { number } = await paused.release(1, OFFLINE);
    await paused.team.command(number, '/rollcall pause role:shop --reason "odd"');
    expect([(await paused.release(2)).ending, paused.tags()]).toEqual(["1 held stopped", [1, 0]]);

    const pushed = await ApplicationCi.start();
    pushed.team.push({ [MANIFEST]: SHOP.replace("red", "blue") });
    expect([(await pushed.release(1)).ending, pushed.tags()]).toEqual(["1 held stopped", [0, 0]]);
  });

  it("is held if the run of an earlier push to the role fails before it has judged that", async () => {
    const ci = await ApplicationCi.start();
    ci.team.push({ [`${COPY}/compose.yaml`]: COMPOSE.replaceAll("data:", "other:") });
    const run = { workflow: "reconcile.yml", commit: ci.team.git.main, conclusion: null };
    ci.team.world.runs.push(run);
    const { ending } = await ci.release(1, { pauses: [null, () => Object.assign(run, { conclusion: "failure" })] });
    expect([ending, run.conclusion, ci.team.git.main]).toEqual(["1 held earlier-change", "failure", run.commit]);
  });

  it("is timed out while the merge run has not ended, whatever it has recorded", async () => {
    const ci = await ApplicationCi.start();
    const begin = () => {
      ci.team.world.runs.push({ workflow: "reconcile.yml", commit: ci.team.git.main, conclusion: null });
      return ci.team.reconcile();
    };
    expect((await ci.release(1, { pauses: [null, begin], timeoutMs: 60_000 })).ending).toBe(
      "1 timed-out rollout-timeout",
    );
  });
});

describe("after a rollback", () => {
  it("builds wait for a person, also after the revert and another change of the role", async () => {
    const ci = await ApplicationCi.start();
    const { number } = await ci.release(1);
    expect((await ci.release(2, { pauses: [() => ci.rollBack(number)] })).ending).toBe(AFTER_ROLLBACK);

    await ci.mergeAsPerson(await ci.team.openRevert(number));
    expect((await ci.release(1)).ending).toBe("1 held reverted");
    await ci.team.land({ [MANIFEST]: SHOP.replace("red", "blue") });
    const next = await ci.release(3);
    expect([next.ending, ci.tags(), ci.openPulls()]).toEqual([AFTER_ROLLBACK, [0, 0], [next.number]]);
    expect([...ci.team.world.comments.values()].at(-1).body).toContain("after a rollback");

    await ci.mergeAsPerson(next.number);
    expect(ci.tags()).toEqual([3, 3]);
    expect((await ci.release(4)).ending).toBe(APPLIED);
    expect((await ci.release(5, { set: ["TAG=1", "COLOR=red"] })).ending).toBe("2 needs-person rolled-back");
  });

  it("that comes between the verdict and the merge, runs hold the build until it is accepted", async () => {
    const ci = await ApplicationCi.start();
    const first = await ci.release(1);
    const { mergePullRequest } = ci.api.forge;
    ci.api.forge.mergePullRequest = (...request) => ci.rollBack(first.number).then(() => mergePullRequest(...request));
    const { ending, number } = await ci.release(2);
    await ci.team.reconcile({ isScheduled: true });
    await ci.team.reconcile({ forge: null });
    expect([ending, ci.tags()]).toEqual(["1 held stopped", [0, 0]]);

    await ci.team.command(number, "/rollcall accept");
    expect(ci.tags()).toEqual([2, 2]);
  });

  it("that a merge has overtaken, the build is held although a hundred commits follow it", async () => {
    const ci = await ApplicationCi.start();
    const { number } = await ci.release(1);
    const { mergePullRequest } = ci.api.forge;
    ci.api.forge.mergePullRequest = (...request) => ci.rollBack(number).then(() => mergePullRequest(...request));
    await expect(ci.release(2, { pauses: [null, kill] })).rejects.toBe(KILLED);

    for (let count = 0; count < 101; count++) ci.team.push(role("api", { more: `# ${count}\n` }));
    const { text } = await ci.team.reconcile();
    expect([ci.tags(), text]).toEqual([[0, 0], expect.stringContaining("a release needs a person")]);
  });

  it("and a rename of the role, the first build still waits for a person", async () => {
    const ci = await ApplicationCi.start(REFERENCED);
    const { number } = await ci.release(1);
    await ci.rollBack(number);
    await ci.mergeAsPerson(await ci.team.openRevert(number));
    await ci.team.land({
      [MANIFEST]: null,
      "host-roles/store.yaml": REFERENCED[MANIFEST].replace("role: shop", "role: store"),
      ...node("stg-01", ["api", "store"]),
      ...node("web-01", ["api", "store"]),
    });

    const next = await ci.release(2, { role: "store" });
    expect([next.ending, ci.tags()]).toEqual(["2 needs-person former-role", [0, 0]]);
    await ci.mergeAsPerson(next.number);
    expect((await ci.release(3, { role: "store" })).ending).toBe(APPLIED);
  });

  it("that comes between the merge and its run, the build is held", async () => {
    const ci = await ApplicationCi.start();
    const { number } = await ci.release(1);
    const { ending } = await ci.release(2, { pauses: [null, () => ci.rollBack(number)] });
    expect([ending, ci.tags()]).toEqual(["1 held stopped", [0, 0]]);
  });
});

describe("the order of builds", () => {
  it("lets the newer one win, whichever starts first", async () => {
    const ci = await ApplicationCi.start();
    expect((await ci.release(2, { pauses: [() => ci.release(3)] })).ending).toBe(SUPERSEDED);
    expect(await ci.release(1)).toMatchObject({
      ending: SUPERSEDED,
      text: expect.stringMatching(/deployed nothing.*newer build: \S+\/pull\/2\nnext: .*\/rollcall rollback/s),
    });
    expect([(await ci.release(3)).ending, ci.tags(), ci.openPulls()]).toEqual([APPLIED, [3, 3], []]);
    expect((await ci.release(101)).ending).toBe("2 needs-person diverged");
  });

  it("lets an open pull request replace only a job that does not merge", async () => {
    const ci = await ApplicationCi.start();
    const { ending } = await ci.release(1, { pauses: [() => ci.release(3, { merge: false })] });
    expect([ending, ci.tags()]).toEqual([APPLIED, [1, 1]]);
    expect((await ci.release(2, { merge: false })).ending).toBe(SUPERSEDED);
    expect([(await ci.release(3)).ending, ci.tags(), ci.openPulls()]).toEqual([APPLIED, [3, 3], []]);
  });

  it("loses no value that another job of the same repository sets", async () => {
    const ci = await ApplicationCi.start();
    expect((await ci.release(2, { pauses: [() => ci.release(2, { set: ["COLOR=blue"] })] })).ending).toBe(APPLIED);
    expect(ci.team.read("web-01", "/srv/shop/.env")).toMatch(/^(?=.*TAG=2)(?=.*COLOR=blue)/s);
    expect((await ci.release(1, { set: ["COLOR=green"] })).ending).toBe(SUPERSEDED);
  });

  it.each([[[kill]], [[null, kill]]])(
    "lets a repeated job finish the pull request of a killed one (%#)",
    async (pauses) => {
      const ci = await ApplicationCi.start();
      await expect(ci.release(1, { pauses })).rejects.toBe(KILLED);
      await ci.team.land(role("api", { limit: "2" }));
      expect(await ci.release(1)).toMatchObject({ ending: APPLIED, number: 1 });
    },
  );

  it.each([1, 2])("survives %i merges in between with written counters", async (count) => {
    const counted = (number: number) => ({
      "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: ${number}\nsecrets: { env: [SHOP_KEY] }\n`,
      ...role("api", { limit: String(number), more: `version: ${number}\n` }),
    });
    const ci = await ApplicationCi.start({ ...counted(1), [MANIFEST]: `${SHOP}version: 1\n` });
    const others = async () => {
      for (let index = 0; index < count; index++) await ci.team.land(counted(index + 2));
    };
    expect([(await ci.release(1, { pauses: [others] })).ending, ci.tags(), ci.openPulls()]).toEqual([
      APPLIED,
      [1, 1],
      [],
    ]);
  });

  it("merges no pull request that a person has edited or closed", async () => {
    const ci = await ApplicationCi.start();
    for (const pauses of [[() => ci.team.edit(1, { "README.md": "Hello" })], []])
      expect((await ci.release(1, { pauses })).ending).toBe("2 needs-person edited");
    const close = () => Object.assign(ci.team.world.issues.get(2), { state: "closed" });
    expect([(await ci.release(2, { pauses: [close] })).ending, ci.tags()]).toEqual(["1 held closed", [0, 0]]);
  });
});

describe("the edit", () => {
  it.each([
    [COPY, {}],
    ["stacks/shop", REFERENCED],
  ])("copies files to %s, and deletes only those that it has copied", async (directory, files) => {
    const ci = await ApplicationCi.start({ ...files, [`${directory}/conf/own`]: "1" });
    const tree = {
      "compose.yaml": COMPOSE.replace('["data', '["./conf:/conf:ro", "data'),
      ".env": "DEBUG=1",
      "compose.override.yaml": "{",
    };
    expect((await ci.release(1, { tree: { ...tree, "conf/old": "1" } })).ending).toBe(APPLIED);
    expect(ci.team.read("web-01", "/srv/shop/conf/old")).toBe("1");

    expect((await ci.release(2, { tree })).ending).toBe(APPLIED);
    expect(ci.team.read("web-01", "/srv/shop/conf/old")).toBeUndefined();
    const paths = Object.keys(ci.team.git.files()).filter((path) => /^(stacks|host-roles)\/shop\//.test(path));
    expect(paths.sort()).toEqual([`${directory}/compose.yaml`, `${directory}/conf/own`]);
  });

  const WITH_ENV_FILE = COMPOSE.replace("restart:", "env_file: app.env\n    restart:");
  it.each([
    ["a template", { [MANIFEST]: `${SHOP}    templates: [app.env]\n`, [`${COPY}/compose.yaml`]: WITH_ENV_FILE }],
    ["an addition to a referenced stack", { ...REFERENCED, "stacks/shop/compose.yaml": WITH_ENV_FILE }],
  ])("replaces the fleet's own file, %s, only after the application has taken it over", async (_kind, files) => {
    const ci = await ApplicationCi.start({ ...files, [`${COPY}/app.env`]: "MODE=production\n" });
    const release = async (build: number, mode: string) => {
      const { ending } = await ci.release(build, { tree: { "app.env": `MODE=${mode}\n` } });
      return [ending, ci.team.read("web-01", "/srv/shop/app.env")];
    };

    expect(await release(1, "debug")).toEqual(["1 failed release-files", "MODE=production\n"]);
    expect(await release(2, "production")).toEqual([APPLIED, "MODE=production\n"]);
    expect(await release(3, "fast")).toEqual([APPLIED, "MODE=fast\n"]);
  });

  it("is previewed without a source that is named after a node", async () => {
    const ci = await ApplicationCi.start({
      [MANIFEST]: SHOP.replace("source: shop", "source: /hosts/web-01/shop"),
      [`${COPY}/compose.yaml`]: null,
      "hosts/web-01/shop/compose.yaml": COMPOSE,
    });
    const { text } = await ci.release(1, { tree: { "compose.yaml": `${COMPOSE}# New.\n` }, dryRun: true });
    expect(text).toContain("would change shop/compose.yaml");
  });

  const JINJA = { [MANIFEST]: `${SHOP.replace('"0"', '"{{ TAG }}"')}vars: { TAG: "0" }\n` };
  it.each([
    ["vars", JINJA],
    [
      "a referenced .env",
      {
        ...REFERENCED,
        [MANIFEST]: REFERENCED[MANIFEST].replace(/ +TAG.*\n/, ""),
        "stacks/shop/.env": "TAG='0' # ours\n",
      },
    ],
    ["env, which wins over .env", { [`${COPY}/.env`]: "TAG=9\n" }],
  ])("sets a value in %s", async (_place, files) => {
    const ci = await ApplicationCi.start(files);
    expect((await ci.release(1, { set: ["TAG=1.10"] })).ending).toBe(APPLIED);
    expect(ci.team.read("web-01", "/srv/shop/.env")).toContain("TAG=1.10\n");
  });

  it("is refused with its cause, and pushes nothing", async () => {
    const ci = await ApplicationCi.start();
    for (const [job, cause, files = {}] of [
      [{ set: ["TGA=1"] }, "declares no plain value TGA"],
      [{ set: ["KEY=1"] }, "declares no plain value KEY"],
      [{ set: ["TAG="] }, "is empty"],
      [{ set: ["TAG={{ KEY }}"] }, "not plain text"],
      [{ set: ["TAG=1\nA: b"] }, "not plain text"],
      [{ set: [] }, "nothing to release"],
      [{ role: "shoe" }, "no role shoe"],
      [{ stack: "shoe" }, "no stack shoe"],
      [{ tree: { ".env": "A=1" } }, "no committed file"],
      [{}, "several places", { [MANIFEST]: `${SHOP}vars: { TAG: "0" }\n` }],
      [{}, "roster also sets TAG", { ...JINJA, ...fleetSettings({ vars: { TAG: "0" } }) }],
      [{}, "cannot be read", { ".releases/shop/acme/shop.json": "<<<<<<<" }],
      [{}, "not valid", { "roster/nodes/web-01.yaml": "{" }],
    ]) {
      ci.team.push(files);
      expect(await ci.release(1, job)).toMatchObject({
        ending: expect.stringMatching(/^1 failed/),
        text: expect.stringContaining(cause),
      });
    }
    expect(ci.team.git.branches.size).toBe(0);
  });

  it.each(
    [
      ["2 needs-person trust", COMPOSE.replace("restart:", "privileged: true\n    restart:")],
      ["2 needs-person storage", COMPOSE.replaceAll("data:", "other:")],
      ["2 needs-person removal", COMPOSE.replace("  app:", "  web:")],
      ["1 failed plan-failed", "{"],
      [
        "2 needs-person other-role",
        `${COMPOSE}# Shared.\n`,
        {
          ...REFERENCED,
          ...role("api", { more: "  - { type: file, path: /etc/copy, source: /stacks/shop/compose.yaml }\n" }),
        },
      ],
    ].map(([ending, text, files = {}]) => [ending, text, files]),
  )("ends with %s, as its dry run says", async (ending, text, files) => {
    const ci = await ApplicationCi.start(files);
    const tree = { "compose.yaml": text };
    expect([(await ci.release(1, { tree, dryRun: true })).ending, ci.team.git.branches.size]).toEqual([ending, 0]);
    expect([(await ci.release(1, { tree })).ending, ci.openPulls(), ci.tags()]).toEqual([ending, [1], [0, 0]]);
  });
});

describe("GitHub", () => {
  it.each([
    ["contents:write", "Contents: write"],
    ["pull_requests:write", "Pull requests: write"],
    ["actions:read", "Actions: read"],
  ])("denies a token without %s, which the error names", async (missing, words) => {
    const ci = await ApplicationCi.start();
    const { main } = ci.team.git;
    ci.team.world.token("first-token", { permissions: RELEASE_PERMISSIONS.filter((name) => name !== missing) });
    expect(await ci.release(1)).toMatchObject({ ending: "1 failed forbidden", text: expect.stringContaining(words) });
    expect(ci.team.git.main).toBe(main);
  });

  it("may be down for some rounds, which fails the job only at its timeout", async () => {
    const ci = await ApplicationCi.start();
    const outage = (on: string, times: number) =>
      ci.api.github.fault({ on, kind: "answer", status: 502, message: "Bad Gateway", times });
    outage("pulls/create", 1);
    outage("actions/list-workflow-runs", 9);
    expect([(await ci.release(1)).ending, ci.tags()]).toEqual([APPLIED, [1, 1]]);

    ci.api.github.fault({ on: "pulls/create", kind: "lost" });
    expect([(await ci.release(2)).ending, ci.openPulls()]).toEqual([APPLIED, []]);

    outage("pulls/create", 99);
    expect((await ci.release(3, { timeoutMs: 20_000 })).ending).toBe("1 failed server");
  });

  it("may refuse a merge for a moment, lose its answer, or allow only some methods", async () => {
    const ci = await ApplicationCi.start();
    ci.api.github.fault({
      on: "pulls/merge",
      kind: "answer",
      status: 405,
      message: "Base branch was modified.",
      times: 3,
    });
    expect((await ci.release(1)).ending).toBe(APPLIED);
    ci.api.github.fault({ on: "pulls/merge", kind: "lost" });
    expect((await ci.release(2)).ending).toBe(APPLIED);
    ci.team.world.mergeMethods = ["merge"];
    expect((await ci.release(3)).ending).toBe(APPLIED);
    ci.team.world.mergeMethods = ["rebase"];
    expect([(await ci.release(4)).ending, ci.tags()]).toEqual(["2 needs-person merge-refused", [3, 3]]);
  });
});
