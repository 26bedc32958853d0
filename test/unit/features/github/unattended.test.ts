import { describe, expect, it } from "vitest";
import { all, failsOn, PRODUCTION, role, STAGING, settings, shop } from "../../../support/github/team/shop.ts";
import type { Team } from "../../../support/github/team/team.ts";

const BOT = "renovate[bot]";
const FLEET = { github: { unattended: [BOT], allow_comments: ["rollback"] }, stages: [] };
const STACK = "  - { type: compose, name: shop, source: shop }\n";

const image = (tag: string, user = "app") => ({
  "host-roles/cart/files/shop/compose.yaml": `services:
  app:
    image: shop/app:${tag}
    restart: always
    healthcheck: { test: /ready }
    user: ${user}
`,
});

const stackTeam = (fleet: object = {}, more = "") =>
  shop({ fleet: { ...FLEET, ...fleet }, files: all(role("cart", { more: STACK + more }), image("1.4")) });

function statusOf(team: Team, number: number): string | null {
  const status = team.world.statuses.findLast(({ sha }) => sha === team.pull(number).headSha);
  return status === undefined ? null : `${status.context} ${status.state}: ${status.description}`;
}

const pending = (reason: string) => expect.stringMatching(`^rollcall unattended pending: Needs a review: .*${reason}`);

it("a bot's new tag gets a green status, and its merge reaches the nodes without anyone's help", async () => {
  const team = await stackTeam();
  const number = await team.open(image("1.5"), BOT);
  expect(statusOf(team, number)).toMatch(/^rollcall unattended success/);
  expect((await team.check(number))?.document).toMatchObject({
    plan: { unattended: { safe: true, images: [{ from: "shop/app:1.4", to: "shop/app:1.5" }] } },
  });
  team.merge(number);
  expect((await team.reconcile()).exitCode).toBe(0);
  expect(team.read("web-02", "/srv/shop/compose.yaml")).toContain("app:1.5");
});

it("stays pending for whatever else the pull request contains, and for another author's commit", async () => {
  const team = await stackTeam();
  for (const [edits, reason] of [
    [role("api", { limit: "2" }), "no image of a stack changes"],
    [{ "host-roles/api.yaml": "{" }, "the plan is blocked"],
    [all(image("1.5"), role("api", { limit: "2" })), "host-roles/api.yaml changes"],
    [all(image("1.5"), settings({ stages: [] })), "roster/fleet.yaml changes"],
    [all(image("1.5"), { ".github/workflows/audit.yml": "on: push\n" }), "also changes .github/workflows/audit.yml"],
  ] as const)
    expect(statusOf(team, await team.open(edits, BOT))).toEqual(pending(reason));
  const number = await team.open(image("1.5"), BOT);
  await team.edit(number, image("1.6"), "octocat");
  await team.edit(number, image("1.7"), BOT);
  expect(statusOf(team, number)).toEqual(pending("is not a verified commit of renovate"));
  for (const [change, reason] of [
    [{ pushed: [] }, "commits could not be listed"],
    [{ draft: true }, "draft"],
    [{ baseBranch: "next" }, "default branch"],
  ] as const) {
    Object.assign(team.pull(number), change);
    await team.check(number);
    expect(statusOf(team, number)).toEqual(pending(reason));
  }
});

it("an author cannot list themselves in their own pull request", async () => {
  const team = await stackTeam();
  await team.open(all(image("1.5"), settings({ ...FLEET, github: { unattended: ["octocat"] } })));
  await team.open(image("1.5"));
  expect(team.world.statuses).toEqual([]);
});

it("a green status turns pending when another merge leaves a change of its role unfinished", async () => {
  const team = await stackTeam({
    stages: [
      { name: "staging", match: [STAGING] },
      { name: "production", soak: "1h", approval: "manual" },
    ],
  });
  const number = await team.open(image("1.5"), BOT);
  expect(statusOf(team, number)).toContain("success");
  team.merge(await team.open(image("1.4", "root")));
  await team.replan();
  expect(statusOf(team, number)).toEqual(pending("an earlier change of role:cart is unfinished"));
});

async function waitingUpdate(): Promise<{ team: Team; number: number }> {
  const team = await stackTeam();
  await team.land(image("1.5"), { isCanceled: () => true });
  const number = await team.open(image("1.6"), BOT);
  await team.open(image("1.7"));
  expect(statusOf(team, number)).toEqual(pending("is unfinished"));
  return { team, number };
}

it("a pending status turns green in the run that finishes the earlier change, and idle runs plan nothing", async () => {
  const { team, number } = await waitingUpdate();
  await team.reconcile({ isScheduled: true });
  expect(statusOf(team, number)).toContain("success");
  const written = team.world.statuses.length;
  await team.reconcile({ isScheduled: true });
  expect(team.world.statuses).toHaveLength(written);
});

it("a job with the keys plans no fork again, and only warns if it cannot list pull requests", async () => {
  const team = await stackTeam();
  const [own, fork] = [await team.open(image("1.5")), await team.open(image("1.6"))];
  await team.open(role("api", { limit: "2" }));
  Object.assign(team.pull(fork), { headRepo: "mallory/fleet" });
  const job = team.job("schedule", {});
  expect(await job.replan(["role:cart"])).toEqual([own]);
  team.forge.openPullRequests = async () => ({ kind: "failed", code: "server", message: "502", hint: "" });
  expect(await job.replan(["role:cart"])).toEqual([]);
  expect(job.run.annotations.at(-1)).toMatchObject({ level: "warning", text: expect.stringContaining("502") });
});

it("stays pending if it would overwrite a hand edit, or would not be rolled back", async () => {
  const team = await stackTeam();
  team.write("web-01", "/etc/cart", "edited\n");
  await team.audit();
  expect(statusOf(team, await team.open(image("1.5"), BOT))).toEqual(pending("/etc/cart"));
  const manual = await stackTeam({}, "rollout: { on_failure: print }\n");
  expect(statusOf(manual, await manual.open(image("1.5"), BOT))).toEqual(pending("not rolled back"));
});

it("stays pending if its plan cannot be stored, because the merge run could not check it again", async () => {
  const team = await stackTeam();
  team.forge.createCheck = async () => ({ kind: "failed", code: "server", message: "502", hint: "" });
  expect(statusOf(team, await team.open(image("1.5"), BOT))).toEqual(pending("could not be posted"));
});

it("fails the required check if the status cannot be set, so that no bot merges without it", async () => {
  const team = await stackTeam();
  const number = await team.open(image("1.5"), BOT);
  team.forge.setCommitStatus = async () => ({ kind: "failed", code: "forbidden", message: "403", hint: "" });
  expect(await team.check(number)).toMatchObject({ exitCode: 1, text: expect.stringContaining("workflows --write") });
});

it.each([
  ["has not begun", { isCanceled: () => true }],
  ["has failed", { faults: [STAGING, ...PRODUCTION].map(failsOn) }],
])("stays pending while an earlier change of its role %s, because its merge would apply that", async (_state, run) => {
  const team = await stackTeam();
  await team.land(image("1.4", "root"), run);
  const status = statusOf(team, await team.open(image("1.5", "root"), BOT));
  expect(status).toContain("pending: Needs a review: an earlier change of role:cart is unfinished");
});

describe("the merge run of an update whose green status is out of date", () => {
  const deployed = (team: Team) => /app:(\S+)/.exec(team.read("web-01", "/srv/shop/compose.yaml"))[1];

  async function rolledBackUpdate({ isReplanned = false } = {}) {
    const team = await stackTeam();
    const first = await team.land(image("1.5"));
    const number = await team.open(image("1.6"), BOT);
    if (!isReplanned) team.forge.openPullRequests = async () => ({ kind: "ok", value: [] });
    await team.command(first, '/rollcall rollback --reason "prices are 0"');
    expect(statusOf(team, number)).toContain(isReplanned ? "pending" : "success");
    return { team, number };
  }

  it.each([
    ["GitHub answers", {}],
    ["GitHub is down", { forge: null }],
  ])("holds it after a rollback while %s, until it is accepted", async (_case, run) => {
    const { team, number } = await rolledBackUpdate();
    team.merge(number, BOT);
    expect(await team.reconcile(run)).toMatchObject({ exitCode: 2, text: expect.stringContaining("is rolled back") });
    await team.land(role("api", { limit: "2" }));
    expect([deployed(team), team.read("web-01", "/etc/api")]).toEqual(["1.4", expect.stringContaining("limit=2")]);

    await team.command(number, "/rollcall accept");
    expect(deployed(team)).toBe("1.6");
  });

  it("lets a person's correction replace the held update", async () => {
    const { team, number } = await rolledBackUpdate();
    team.merge(number, BOT);
    await team.reconcile();
    await team.land(image("1.7"));
    expect(deployed(team)).toBe("1.7");
  });

  it.each([
    [BOT, "1.4"],
    ["octocat", "1.6"],
  ])("after a new plan has objected and %s has merged, leaves %s on the nodes", async (login, tag) => {
    const { team, number } = await rolledBackUpdate({ isReplanned: true });
    team.merge(number, login);
    await team.reconcile();
    expect(deployed(team)).toBe(tag);
  });

  it("keeps a hand edit that an audit has found since the plan", async () => {
    const team = await stackTeam();
    const number = await team.open(image("1.5"), BOT);
    team.write("web-01", "/etc/cart", "edited\n");
    await team.audit();
    team.merge(number, BOT);
    expect(await team.reconcile()).toMatchObject({ exitCode: 2, text: expect.stringContaining("/etc/cart") });
    expect([deployed(team), team.read("web-01", "/etc/cart")]).toEqual(["1.4", "edited\n"]);
  });

  it("deploys a held update once the hand edit is undone", async () => {
    const team = await stackTeam();
    const number = await team.open(image("1.5"), BOT);
    const original = team.read("web-01", "/etc/cart");
    team.merge(number, BOT);
    for (const [text, tag] of [
      ["edited\n", "1.4"],
      [original, "1.5"],
    ]) {
      team.write("web-01", "/etc/cart", text);
      await team.audit();
      await team.reconcile({ isScheduled: true });
      expect(deployed(team)).toBe(tag);
    }
  });

  it("deploys it after a freeze that began after its plan", async () => {
    const team = await stackTeam();
    const number = await team.open(image("1.5"), BOT);
    await team.command(number, '/rollcall freeze --reason "sale"');
    team.merge(number, BOT);
    await team.reconcile();
    expect(deployed(team)).toBe("1.4");

    await team.command(number, "/rollcall unfreeze");
    expect([(await team.reconcile()).exitCode, deployed(team)]).toEqual([0, "1.5"]);
  });

  it("deploys two updates of one stack that were merged before one run", async () => {
    const stack = (app: string, web: string) => {
      const [[path, text]] = Object.entries(image(app));
      return { [path]: `${text}  web: { image: "shop/web:${web}", restart: always, healthcheck: { test: /ready } }\n` };
    };
    const team = await shop({ fleet: FLEET, files: all(role("cart", { more: STACK }), stack("1.4", "1")) });
    const numbers = [await team.open(stack("1.5", "1"), BOT), await team.open(stack("1.4", "2"), BOT)];
    for (const number of numbers) team.merge(number, BOT);
    const { exitCode, text } = await team.reconcile();
    expect(exitCode, text).toBe(0);
    expect(team.read("web-01", "/srv/shop/compose.yaml")).toMatch(/app:1.5.*web:2/s);
  });

  it("deploys it on top of a finished change of its role, which its plan did not show", async () => {
    const team = await stackTeam();
    const number = await team.open(image("1.5"), BOT);
    await team.land(image("1.4", "shop"), { isOldWorkflow: true });
    team.merge(number, BOT);
    expect([(await team.reconcile()).exitCode, deployed(team)]).toEqual([0, "1.5"]);
  });
});

it("an update's plan, which nobody reads, does not end the hold of another role", async () => {
  const team = await stackTeam();
  const numbers = [await team.open(role("api", { limit: "2" })), await team.open(role("api", { db: "db2" }))];
  for (const number of numbers) team.merge(number);
  await team.reconcile();

  team.merge(await team.open(image("1.5"), BOT), BOT);
  await team.reconcile();
  expect(team.read("web-01", "/srv/shop/compose.yaml")).toContain("app:1.5");
  expect(team.read("web-01", "/etc/api")).toBe("db=db1\nlimit=1\n");
});
