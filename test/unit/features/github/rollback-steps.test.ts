import { expect, it } from "vitest";
import { encrypted } from "../../../invariants/bad-days/site.ts";
import {
  all,
  failsOn,
  node,
  PRODUCTION,
  ROLES,
  role,
  STAGING,
  shop,
  valuesOn,
} from "../../../support/github/team/shop.ts";

const ROLLBACK = '/rollcall rollback --reason "checkout is broken"';
const ACCOUNT = "  - { type: user, name: eve }\n";
const cart = (limit, { db = "db1", more = "" } = {}) => role("cart", { limit, db, more });
const rollbackTo = (words) => `/rollcall rollback role:cart --to ${words} --reason "broken"`;
const limits = (team) => [STAGING, ...PRODUCTION].map((name) => valuesOn(team, name, "limit")[1]);
const offersIn = (reply) =>
  reply
    .replaceAll(' --reason "…"', "")
    .replace(/ +/g, " ")
    .match(/\/rollcall rollback role:.*?\)/g);
const withoutRollbackTo = (files) => shop({ fleet: { github: { allow_comments: ["rollback"] } }, files });

async function ship(team, edits) {
  const number = await team.land(edits);
  await team.command(number, "/rollcall promote");
  return number;
}

it("a comment goes back past a release of which nothing can go back", async () => {
  const team = await withoutRollbackTo(cart("1", { more: ACCOUNT }));
  const bad = await ship(team, cart("2", { more: ACCOUNT }));
  await ship(team, cart("2", { more: ACCOUNT.replace(" }", ", state: absent }") }));
  const { exitCode, reply } = await team.command(bad, '/rollcall rollback role:cart --to v1 --reason "broken"');
  expect([exitCode, limits(team)], reply).toEqual([0, ["1", "1", "1"]]);
  expect(team.nodes.get(STAGING).accounts.has("eve")).toBe(false);
});

it("a stage that needs two steps is offered the first, beside the command for the other stage", async () => {
  const team = await withoutRollbackTo(cart("1"));
  const bad = await ship(team, cart("2"));
  const next = await team.land(cart("2", { db: "db2" }));
  expect(offersIn((await team.command(bad, ROLLBACK)).reply)).toEqual([
    `/rollcall rollback role:cart --to v1 --stage production (undoes #${bad})`,
    `/rollcall rollback role:cart --to v2 --stage staging (undoes #${next}; then repeat your comment)`,
  ]);
});

it("each offered step goes further back, although a node that is offline keeps the newest release", async () => {
  const team = await withoutRollbackTo(cart("1"));
  const bad = await ship(team, cart("2"));
  await ship(team, cart("2", { db: "db2" }));
  await ship(team, cart("2", { db: "db3" }));
  const [offline, online] = PRODUCTION;
  const send = (comment) => team.command(bad, comment, { faults: [{ node: offline, fault: "unreachable" }] });

  for (const step of ["v3", "v2 --stage production", "v1 --stage production", "v2 --stage staging"]) {
    const comment = `/rollcall rollback role:cart --to ${step}`;
    expect(offersIn((await send(ROLLBACK)).reply)[0]).toContain(`${comment} (`);
    await send(`${comment} --without ${offline} --reason "broken"`);
  }

  await send(ROLLBACK);
  expect([STAGING, online, offline].map((name) => valuesOn(team, name, "limit")[1])).toEqual(["1", "1", "2"]);
});

it.each([
  ["a node is offline", [{ node: "web-01", fault: "unreachable" }], "--without web-01"],
  ["its rollback has failed", PRODUCTION.map(failsOn), ""],
])("a stage that has returned from the pull request is offered no further step if %s", async (_, faults, without) => {
  const team = await withoutRollbackTo(cart("1"));
  await ship(team, cart("2"));
  const bad = await ship(team, cart("3"));
  const next = await team.land(cart("4"));
  await team.command(bad, rollbackTo(`v2 --stage production ${without}`), { faults });

  expect(offersIn((await team.command(bad, ROLLBACK, { faults })).reply)).toEqual([
    `/rollcall rollback role:cart --to v3 --stage staging (undoes #${next}; then repeat your comment)`,
  ]);
});

it("staging is offered its step if both roles have returned in production, where a node is offline", async () => {
  const team = await withoutRollbackTo(cart("1"));
  const bad = await ship(team, all(cart("2"), role("api", { limit: "2" })));
  const next = await team.land(cart("3"));
  const faults = [{ node: "web-01", fault: "unreachable" }];
  await team.command(bad, `${ROLLBACK} --stage production --without web-01`, { faults });

  expect(offersIn((await team.command(bad, ROLLBACK, { faults })).reply)).toEqual([
    `/rollcall rollback role:api --to v1 (undoes #${bad})`,
    `/rollcall rollback role:cart --to v2 --stage staging (undoes #${next}; then repeat your comment)`,
  ]);
});

it("a stage that lacks the pull request is offered no step", async () => {
  const team = await withoutRollbackTo(cart("1"));
  await ship(team, cart("2"));
  const bad = await team.land(cart("3"));
  const next = await team.land(cart("3", { db: "db2" }));
  expect(offersIn((await team.command(bad, ROLLBACK)).reply)).toEqual([
    `/rollcall rollback role:cart --to v3 --stage staging (undoes #${next}; then repeat your comment)`,
  ]);
});

it("a revert keeps later work if the stages got the release with different commits", async () => {
  const [added, later] = ["added", "later"].map((name) => `  - { type: file, path: /etc/${name}, content: x }\n`);
  const team = await withoutRollbackTo(cart("1"));
  const bad = await team.land(cart("1", { more: added }));
  await team.land(role("api", { limit: "5" }));
  await team.command(bad, "/rollcall promote role:cart");
  expect(await team.command(bad, ROLLBACK)).toMatchObject({ exitCode: 0 });
  await team.land(cart("1", { more: added + later }));
  const { branch, reply } = await team.command(bad, "/rollcall revert role:cart");
  expect(team.git.files(team.git.branches.get(branch))["host-roles/cart.yaml"], reply).toContain("/etc/later");
});

it("production comes first if the stages had different releases before a change of two roles", async () => {
  const team = await shop({ fleet: { github: { allow_comments: ["rollback", "rollback-to"] } } });
  await team.land(cart("1", { db: "db2" }));
  const bad = await ship(team, all(cart("2", { db: "db2" }), role("api", { limit: "2" })));
  await ship(team, cart("2", { db: "db3" }));

  const { reply } = await team.command(bad, ROLLBACK);
  const [first] = offersIn(reply);
  expect(first, reply).toContain("--stage production");

  await team.command(bad, `${first.split(" (")[0]} --reason "broken"`);
  expect(valuesOn(team, PRODUCTION[0], "limit")).toEqual(["1", "1", "1"]);
});

it("a split that is in the way of a revert is reverted first", async () => {
  const entry = (value) => `  - { type: file, path: /etc/price, content: "${value}" }\n`;
  const team = await withoutRollbackTo(cart("1", { more: entry("good") }));
  const bad = await ship(team, cart("2", { more: entry("bad") }));
  const moved = role("tariff", { more: "  - type: file\n    path: /etc/price\n    content: bad\n" });
  const nodes = [STAGING, ...PRODUCTION].map((name) => node(name, [...ROLES, "tariff"]));
  await ship(team, all(cart("2"), moved, ...nodes));

  const { reply } = await team.command(bad, ROLLBACK);
  expect(reply).toContain(`after its merge, revert #${bad}`);

  for (const comment of [/\/rollcall revert \w+/.exec(reply)[0], "/rollcall revert"]) {
    const { branch } = await team.comment(bad, comment);
    const revert = await team.openBranch(team.git.branches.get(branch));
    team.merge(revert);
    await team.reconcile();
    await team.command(revert, "/rollcall promote");
  }
  expect(team.read(PRODUCTION[0], "/etc/price")).toBe("good");
});

it("after a force-push, a hold says that main cannot be compared", async () => {
  const team = await withoutRollbackTo(cart("1"));
  const before = team.git.main;
  const bad = await ship(team, cart("2"));
  await team.command(bad, ROLLBACK);
  team.git.main = before;

  const { reply } = await team.command(bad, "/rollcall revert role:cart");
  expect(reply).toMatch(/cannot be compared.*\/rollcall start role:cart/s);
  expect(reply).not.toContain("main differs");
});

it("the refusal for a new peer names the role that has changed on the other nodes", async () => {
  const peers = `role: mail
description: Test.
resources:
  - { type: file, path: /etc/mail, template: true, content: "{% for peer in nodes('all') %}{{ peer.name }} {% endfor %}" }
`;
  const team = await withoutRollbackTo({ "host-roles/mail.yaml": peers });
  const added = await ship(team, node("web-03"));

  const { reply } = await team.command(added, ROLLBACK);
  expect(reply).toContain("role:mail");
  expect(reply).not.toContain("role:api");
});

it("a revert that needs a deleted secret advises secret set in its plan and its status, which then works", async () => {
  const using = (name) => `  - { type: file, path: /etc/key, mode: "0600", template: true, content: "{{ key }}" }
vars: { key: { secret_ref: "age:${name}" } }
`;
  const team = await shop({ fleet: { stages: [] } });
  await team.land(all(cart("1", { more: using("password") }), encrypted(team, "first-value")));
  const replaced = all(encrypted(team, "second-value", "token"), { "roster/secrets/password.age": null });
  const bad = await team.land(all(cart("2", { more: using("token") }), replaced));
  expect(team.read(STAGING, "/etc/key")).toBe("second-value");

  const { branch } = await team.comment(bad, "/rollcall revert role:cart");
  const revert = await team.openBranch(team.git.branches.get(branch));
  expect(team.plan(revert)).toContain("secret set password");
  team.merge(revert);
  await team.reconcile();
  expect(team.status(revert)).toContain("secret set password");
  expect(team.status(revert)).not.toContain("workflow's environment");

  await team.land(encrypted(team, "third-value"));
  expect([team.read(STAGING, "/etc/key"), limits(team)]).toEqual(["third-value", ["1", "1", "1"]]);
});
