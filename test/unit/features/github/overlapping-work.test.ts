import { describe, expect, it } from "vitest";
import { runPromote } from "../../../../src/features/rollouts/signals/run-promote.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import {
  all,
  failsOn,
  nextCommands,
  node,
  PRODUCTION,
  ROLES,
  role,
  STAGING,
  settings,
  shop,
  valuesOn,
} from "../../../support/github/team/shop.ts";
import { MINUTE } from "../../../support/github/team/team.ts";

const NEW_DATABASE = all(...ROLES.map((name) => role(name, { db: "db2" })));
const SOAK = {
  stages: [
    { name: "staging", match: [STAGING], soak: "30m" },
    { name: "production", approval: "manual" },
  ],
};

/** A change of all three roles waits in staging, and a hotfix of one of them is merged after it. */
async function hotfixBehindChange() {
  const team = await shop();
  const change = await team.land(NEW_DATABASE);
  const hotfix = await team.land(role("cart", { db: "db2", limit: "9" }));
  return { team, change, hotfix };
}

describe("a hotfix of one role of a waiting change", () => {
  it("names the rest of that change, and is not promoted until someone chooses", async () => {
    const { team, change, hotfix } = await hotfixBehindChange();
    const refused = await team.command(hotfix, "/rollcall promote");
    const plan = team.plan(hotfix).replace(team.status(hotfix), "");
    for (const text of [plan, team.status(hotfix), ...team.notices(hotfix), refused.reply]) {
      expect(text).toContain(`also releases 1 of the 3 roles of #${change} (role \`cart\`)`);
      expect(text).toContain(`The rest of #${change} is roles \`api\`, \`mail\`.`);
    }
    for (const text of [team.status(hotfix), team.status(change), refused.reply])
      expect(nextCommands(text)).toEqual(["/rollcall promote --all", "/rollcall promote --partial"]);
    expect([refused.exitCode, valuesOn(team, "web-01", "db")]).toEqual([2, ["db1", "db1", "db1"]]);
  });

  it.each([
    ["hotfix", "--all", ["db2", "db2", "db2"], ["1", "9", "1"]],
    ["hotfix", "--partial", ["db1", "db2", "db1"], ["1", "9", "1"]],
    ["change", "--all", ["db2", "db2", "db2"], ["1", "9", "1"]],
    ["change", "--partial", ["db2", "db1", "db2"], ["1", "1", "1"]],
  ] as const)("is released as chosen on the %s with %s", async (where, flag, databases, limits) => {
    const { team, ...numbers } = await hotfixBehindChange();
    expect((await team.command(numbers[where], `/rollcall promote ${flag}`)).exitCode).toBe(0);
    expect([valuesOn(team, "web-02", "db"), valuesOn(team, "web-02", "limit")]).toEqual([databases, limits]);
  });

  it("leaves the change with a plain promote for its rest after --partial", async () => {
    const { team, change, hotfix } = await hotfixBehindChange();
    await team.command(hotfix, "/rollcall promote --partial");
    expect(nextCommands(team.status(change))).toEqual(["/rollcall promote"]);
    await team.command(change, "/rollcall promote");
    expect(valuesOn(team, "web-01", "db")).toEqual(["db2", "db2", "db2"]);
  });

  it("only warns on the command line", async () => {
    const { team } = await hotfixBehindChange();
    const command = { say: "promote", unit: "role:cart", nodes: [], reason: null, acceptAlreadyTrue: false } as const;
    const { exitCode, text } = await runPromote(team.job("schedule", {}), { ...command, by: "ann", runId: "local" });
    expect([exitCode, text(PLAIN)]).toEqual([0, expect.stringMatching(/1 of the 3 roles.*\n.*is roles api, mail/)]);
  });

  it("ships without the change after its revert, which nothing advises to undo", async () => {
    const { team, change, hotfix } = await hotfixBehindChange();
    const revert = await team.openRevert(change);
    team.merge(revert);
    await team.reconcile();
    expect(team.status(revert)).toContain(`Promoting this ships #${hotfix} without #${change}.`);
    await team.command(revert, "/rollcall promote");
    expect(team.plan(revert).split("status-end")[1]).toContain(`Promoting this ships #${hotfix} without #${change}.`);
    expect(team.comments(revert).join()).not.toMatch(/also releases|releases an earlier|`\/rollcall revert`/);
    expect([valuesOn(team, "web-01", "db"), valuesOn(team, "web-01", "limit")]).toEqual([
      ["db1", "db1", "db1"],
      ["1", "9", "1"],
    ]);
  });

  it("ends an approval of the whole change that waits for the soak", async () => {
    const team = await shop({ fleet: SOAK });
    const change = await team.land(NEW_DATABASE);
    await team.command(change, "/rollcall promote");
    await team.land(role("cart", { db: "db2", limit: "9" }));
    team.world.now += 31 * MINUTE;
    await team.reconcile({ isScheduled: true });
    expect(valuesOn(team, "web-01", "db")).toEqual(["db1", "db1", "db1"]);
    expect(team.notices(change).at(-1)).toContain("`/rollcall promote --all`");
  });
});

it("a merge of which one role has failed in staging does not ask for the approval of the others", async () => {
  const team = await shop();
  const number = await team.land(NEW_DATABASE, { faults: [{ ...failsOn(STAGING), on: { kind: "change", nth: 0 } }] });
  expect(team.status(number)).toContain("The approval has to wait for role `api`.");
  expect(team.comments(number).flatMap(nextCommands)).not.toContain("/rollcall promote");
});

describe("two pull requests that change one role", () => {
  async function twoOpen(more = {}) {
    const team = await shop();
    const first = await team.open(role("cart", { db: "db2" }));
    const second = await team.open(all(role("cart", { limit: "9" }), role("mail", { limit: "9" }), more));
    return { team, first, second };
  }

  async function bothMerged(more = {}) {
    const { team, first, second } = await twoOpen(more);
    const other = await team.open(role("api", { limit: "5" }));
    for (const number of [first, second, other]) team.merge(number);
    return { team, first, second, other, run: await team.reconcile() };
  }

  it("are not held if the second was planned again after the first merge", async () => {
    const { team, first, second } = await twoOpen();
    const unrelated = await team.open(role("api", { limit: "5" }));
    const before = team.plan(unrelated);
    team.merge(first);
    expect((await team.replan()).document).toEqual({ ok: true, planned: [second] });
    expect([team.plan(second), team.plan(unrelated)]).toEqual([expect.stringContaining("db=db2"), before]);
    team.merge(second);
    expect([(await team.reconcile()).exitCode, team.read(STAGING, "/etc/cart")]).toEqual([0, "db=db2\nlimit=9\n"]);
  });

  it("hold their own units and exit 2, while another merge reaches production", async () => {
    const { team, first, second, other, run } = await bothMerged();
    expect(run).toMatchObject({ exitCode: 2, document: { error: { code: "escalation" } } });
    expect(run.text).toContain(`#${second}, #${first}`);
    expect(valuesOn(team, STAGING, "limit")).toEqual(["5", "1", "1"]);
    await team.command(other, "/rollcall promote");
    expect(valuesOn(team, "web-01", "limit")).toEqual(["5", "1", "1"]);
    expect([team.status(other), team.status(second)]).toEqual([
      expect.stringContaining("Rollout: applied"),
      expect.stringContaining("Rollout: held for a review"),
    ]);
    expect(team.comments(other).join()).not.toContain("/rollcall accept");

    expect(nextCommands(team.status(second))).toEqual(["/rollcall accept"]);
    expect((await team.command(second, "/rollcall accept")).exitCode).toBe(0);
    expect([valuesOn(team, STAGING, "limit"), team.issues()]).toEqual([["5", "9", "9"], []]);
    expect(team.record.observed.files.get("fleet.json")).not.toContain("unreviewed");
  });

  it("stay held without a further comment through scheduled runs, an outage of GitHub and a direct push", async () => {
    const { team, second } = await bothMerged();
    const comments = team.comments(second).length;
    expect((await team.reconcile({ isScheduled: true })).exitCode).toBe(2);
    expect(team.comments(second)).toHaveLength(comments);
    expect((await team.reconcile({ forge: null })).exitCode).toBe(2);
    team.push(role("api", { limit: "6" }));
    expect((await team.reconcile()).exitCode).toBe(2);
    expect(valuesOn(team, STAGING, "limit")).toEqual(["6", "1", "1"]);
  });

  it("are released by the revert of one", async () => {
    const { team, second } = await bothMerged();
    team.merge(await team.openRevert(second));
    expect([(await team.reconcile()).exitCode, team.read(STAGING, "/etc/cart")]).toEqual([0, "db=db2\nlimit=1\n"]);
  });

  it("also hold a role that is ordered after theirs, whose pull request says what blocks it", async () => {
    const after = { more: "rollout: { after: [role:cart] }\n" };
    const team = await shop({ files: role("api", after) });
    const earlier = await team.land(role("api", { ...after, limit: "5" }));
    const both = [await team.open(role("cart", { db: "db2" })), await team.open(role("cart", { limit: "9" }))];
    for (const number of both) team.merge(number);
    await team.reconcile();
    expect(team.status(earlier)).toMatch(/role:cart on web-01, web-02 must come first/);
    expect((await team.comment(earlier, "/rollcall status role:cart")).reply).toContain("no reviewed plan showed");
  });

  it("stop the whole run if one also changes fleet.yaml, and the other waiting merges say so", async () => {
    const team = await shop();
    const earlier = await team.land(role("api", { limit: "5" }));
    const changes = [
      role("cart", { db: "db2" }),
      all(role("cart", { limit: "9" }), settings({ rollout: { parallel: 9 } })),
    ];
    for (const number of [await team.open(changes[0]), await team.open(changes[1])]) team.merge(number);
    expect((await team.reconcile()).exitCode).toBe(2);
    const blocked = `nothing continues until #${team.issues()[0]?.number} is resolved`;
    expect([team.status(earlier), nextCommands(team.status(earlier))]).toEqual([expect.stringContaining(blocked), []]);
    expect((await team.command(earlier, "/rollcall promote")).reply).toContain(blocked);
    expect(valuesOn(team, "web-01", "limit")).toEqual(["1", "1", "1"]);
  });
});

it("a renamed role stays with its pull request when a node is added, and its file is no manual change", async () => {
  const team = await shop();
  const roles = ["api", "cart", "post"];
  const renamed = role("mail", { limit: "2" })["host-roles/mail.yaml"]?.replace("role: mail", "role: post");
  const nodes = [STAGING, ...PRODUCTION].map((name) => node(name, roles));
  const rename = await team.land(all({ "host-roles/mail.yaml": null, "host-roles/post.yaml": renamed }, ...nodes));
  await team.audit();
  const added = await team.land(node("web-03", roles));
  expect(team.plan(added)).not.toContain("manual change");
  expect(team.status(added)).toContain(`\`role:post\` has a waiting change from #${rename}`);
  expect([team.status(rename).includes("changed again"), nextCommands(team.status(rename))]).toEqual([
    false,
    ["/rollcall promote"],
  ]);

  await team.command(added, "/rollcall promote --partial");
  expect((await team.audit()).body).not.toContain("Changed on the node");
  expect((await team.command(rename, "/rollcall promote")).exitCode).toBe(0);
  expect([team.read("web-03", "/etc/mail"), team.status(rename)]).toEqual([
    "db=db1\nlimit=2\n",
    expect.stringContaining("status final"),
  ]);
});

describe("a new value of a secret behind a waiting change", () => {
  const app = (limit: string, only = "") =>
    role("api", {
      limit,
      more: `  - { type: env, path: /etc/api.env, vars: { PW: { secret_ref: "env:PW" } }${only} }\n`,
    });

  it.each([
    ["in all stages", ""],
    ["only in production", ', only: ["label:env=production"]'],
  ])("that is used %s is named, and needs a new approval", async (_where, only) => {
    const fleet = { ...SOAK, secrets: { env: ["PW"] } };
    const team = await shop({ fleet, files: app("1", only), secrets: { "env:PW": "first-value" } });
    const number = await team.land(app("2", only));
    await team.command(number, "/rollcall promote");
    team.secrets["env:PW"] = "second-value";
    for (const _ of [1, 2]) {
      team.world.now += 31 * MINUTE;
      await team.reconcile({ isScheduled: true });
    }
    expect(team.read("web-01", "/etc/api.env")).toContain("first-value");
    expect(team.notices(number).slice(1)).toEqual([expect.stringContaining("new value of the secret env:PW")]);

    await team.audit();
    await team.command(number, "/rollcall promote");
    for (const name of PRODUCTION) expect(team.read(name, "/etc/api.env")).toContain("second-value");
  });
});

it("a plan does not say that nothing has changed after a push that only changes trust", async () => {
  const team = await shop();
  const number = await team.open(role("api", { limit: "2" }));
  const key = "AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
  await team.edit(number, { "roster/allowed_signers": `mallory ssh-ed25519 ${key}\n` });
  expect(team.plan(number)).toMatch(/Changed since the last plan.*\n- \*\*New\*\* trust change: `signer/);
});

it("a pull request that changes a template is planned again after another changes the template's group variable", async () => {
  const group = (port: number) => ({ "roster/groups/web.yaml": `match: [class:server]\nvars: { port: ${port} }\n` });
  const template = (text: string) =>
    role("api", { more: `  - { type: file, path: /etc/port, template: true, content: "${text}" }\n` });
  const team = await shop({ files: all(group(80), template("port={{ port }}")) });
  const [variable, text] = [await team.open(group(81)), await team.open(template("listen={{ port }}"))];
  team.merge(variable);
  expect((await team.replan()).document).toEqual({ ok: true, planned: [text] });
  expect(team.plan(text)).toContain("listen=81");
  team.merge(text);
  expect([(await team.reconcile()).exitCode, team.read(STAGING, "/etc/port")]).toEqual([0, "listen=81"]);
});

it("a failed merge that a later one has partly replaced advises a revert that works", async () => {
  const team = await shop();
  const faults = [failsOn(STAGING)];
  const number = await team.land(NEW_DATABASE, { faults });
  await team.land(role("cart", { db: "db3" }), { faults });
  const [, revert = ""] = nextCommands(team.status(number));
  expect([revert, (await team.comment(number, revert)).exitCode]).toEqual(["/rollcall revert role:api", 0]);
});
