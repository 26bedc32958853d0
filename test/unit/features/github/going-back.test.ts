import { describe, expect, it } from "vitest";
import { all, node, PRODUCTION, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";
import type { Team } from "../../../support/github/team/team.ts";

const ROLLBACK = '/rollcall rollback --reason "price is 0"';
const EVE = "  - { type: user, name: eve }\n";
const NO_EVE = "  - { type: user, name: eve, state: absent }\n";
const LEVEL = `role: cart
description: A cart.
vars: { level: good }
resources:
  - { type: file, path: /etc/cart, template: true, content: "{{ level }} size=1" }
`;
const cart = (limit: string, db = "db1", more = "") => role("cart", { limit, db, more });
const cartOn = (team: Team, node = PRODUCTION[0]) =>
  `${valuesOn(team, node, "db")[1]} ${valuesOn(team, node, "limit")[1]}`;

const newTeam = (files = {}, allowed = ["rollback", "rollback-to"]) =>
  shop({ fleet: { github: { allow_comments: allowed } }, files });

async function release(team: Team, edits): Promise<number> {
  const number = await team.land(edits);
  await team.command(number, "/rollcall promote");
  return number;
}

async function command(team: Team, number: number, body: string, exitCode = 0) {
  const answer = await team.command(number, body);
  expect(answer.exitCode, answer.reply).toBe(exitCode);
  return answer;
}

const filesOf = (team: Team, branch: string) => team.git.files(team.git.branches.get(branch));

describe("a rollback in a comment", () => {
  it("goes back once more on the earlier pull request, and says what it has undone", async () => {
    const team = await newTeam();
    const [first, second] = [await release(team, cart("2")), await release(team, cart("2", "db2"))];
    await command(team, second, ROLLBACK);
    const { reply, branch } = await command(team, first, ROLLBACK);
    expect([cartOn(team), reply]).toEqual(["db1 1", expect.stringContaining(`undoes: #${first}, #${second}`)]);
    expect(filesOf(team, branch)).toMatchObject(cart("1"));
  });

  it("needs rollback-to for several releases, and takes a pull request as the target", async () => {
    const team = await newTeam({}, ["rollback"]);
    const good = await release(team, cart("2"));
    const [, last] = [await release(team, cart("3")), await release(team, cart("4"))];
    const { reply } = await command(team, last, `${ROLLBACK} --to pr:${good}`, 2);
    expect([cartOn(team), reply]).toEqual(["db1 4", expect.stringContaining("comment-not-allowed")]);
    await command(team, last, `${ROLLBACK} --to pr:${last - 1}`);
    expect(cartOn(team)).toBe("db1 3");
  });

  it("with --dry-run reads the nodes, lists the changes and records nothing", async () => {
    const team = await newTeam();
    await release(team, cart("2"));
    const bad = await release(team, cart("3"));
    const { observed } = team.record;
    const { reply, branch } = await command(team, bad, "/rollcall rollback --dry-run --to v1 --stage production");
    expect([team.record.observed === observed, branch, cartOn(team)]).toEqual([true, null, "db1 3"]);
    expect(reply).toMatch(/2 of 2 nodes would be rolled back\n.*version 3 .* → version 1 .*\n.*file:\/etc\/cart/);
    await command(team, bad, "/rollcall rollback --dry-run --to v9", 2);
  });

  it("offers one command for all roles of a pull request, or moves none of them", async () => {
    const team = await newTeam();
    const bad = await release(team, all(cart("2"), role("api", { limit: "2" })));
    const later = await release(team, cart("2", "db2"));
    const { reply } = await command(team, bad, ROLLBACK, 2);
    expect(valuesOn(team, "web-01", "limit")).toEqual(["2", "2", "1"]);
    const [, advised] = new RegExp(`(/rollcall rollback role:api role:cart .*) \\(undoes #${bad}, #${later}\\)`).exec(
      reply,
    );
    const { branch } = await command(team, bad, advised);
    expect(valuesOn(team, "web-01", "limit")).toEqual(["1", "1", "1"]);
    expect(filesOf(team, branch)).toMatchObject(all(cart("1"), role("api")));
  });
});

describe("while a role is held", () => {
  async function held() {
    const team = await newTeam();
    const bad = await release(team, cart("2"));
    const open = await team.open(cart("2", "db2"));
    await command(team, bad, ROLLBACK);
    return { team, bad, open };
  }

  it("the plan of an open pull request starts with the hold, and names the held change", async () => {
    const { team, bad, open } = await held();
    expect(team.plan(open)).toContain(`### Held by the rollback of #${bad} (price is 0)`);
    expect(team.plan(open)).toContain(`**Not now:** role \`cart\`, from #${bad}, on`);
  });

  it("an unmerged pull request refuses start", async () => {
    const { team, open } = await held();
    const { reply } = await command(team, open, "/rollcall start role:cart", 2);
    expect(reply).toContain("merge it first");
    await team.reconcile();
    expect(cartOn(team, STAGING)).toBe("db1 1");
  });

  it("the statuses name the rolled-back pull request, and their revert undoes only that", async () => {
    const team = await newTeam({ ...cart("1", "db1", EVE) });
    const bad = await release(team, cart("2", "db1", EVE));
    await command(team, bad, ROLLBACK);
    const innocent = await team.land(cart("2", "db1", NO_EVE));
    expect(team.status(bad)).toContain("### Rollout: rolled back");
    expect(team.status(innocent)).toContain(`### Rollout: held by the rollback of #${bad}`);
    expect(team.status(innocent)).toContain(`would release it as main has it, after #${bad}, #${innocent}.`);
    const advice = `\`/rollcall revert role:cart\` (undoes #${bad})`;
    for (const text of [team.status(bad), team.status(innocent), (await team.audit()).body])
      expect(text).toContain(advice);
    const { branch, reply } = await command(team, innocent, "/rollcall revert role:cart");
    expect(filesOf(team, branch)).toMatchObject(cart("1", "db1", NO_EVE));
    expect(reply).toContain("Its merge ends the hold");
  });

  it("a fix is not said to release the rolled-back change", async () => {
    const { team, bad } = await held();
    const fix = await team.land(cart("3"));
    expect(team.plan(fix)).toContain("this ends the hold");
    expect(team.plan(fix)).not.toMatch(new RegExp(`also releases|revert\` on #${bad}`));
    await command(team, fix, "/rollcall promote");
    expect([cartOn(team), team.status(bad)]).toEqual(["db1 3", expect.stringContaining("replaced by a later change")]);
  });

  it("after a wrong guess, the real revert's status names start, which ends the incident", async () => {
    const team = await newTeam();
    const [bad, harmless] = [await release(team, cart("2")), await release(team, cart("2", "db2"))];
    await command(team, harmless, ROLLBACK);
    const revert = await team.openRevert(bad);
    team.merge(revert);
    await team.reconcile();
    expect(team.status(revert)).toContain(
      `\`/rollcall start role:cart\` (only if the later change of file:/etc/cart cures the fault: releases it, and what is left of #${harmless})`,
    );
    await command(team, revert, "/rollcall start role:cart");
    await command(team, revert, "/rollcall promote");
    expect(cartOn(team)).toBe("db2 1");
  });
});

describe("the prepared revert", () => {
  it.each([
    ["was rolled back too", true],
    ["still runs", false],
  ])("of a fix that %s does not restore the first bad release", async (_, isRolledBack) => {
    const team = await newTeam();
    await command(team, await release(team, cart("2")), ROLLBACK);
    const fix = await release(team, cart("3"));
    const { branch } = await command(team, fix, isRolledBack ? ROLLBACK : "/rollcall revert");
    expect(filesOf(team, branch)).toMatchObject(cart("1"));
  });

  it.each([
    ["an entry that says absent", EVE, NO_EVE],
    ["a deleted entry", EVE, ""],
    ["a new entry that says absent", "", NO_EVE],
  ])("keeps an offboarding that went along with the release: %s", async (_, before, after) => {
    const team = await newTeam(cart("1", "db1", before));
    const bad = await release(team, cart("2", "db1", after));
    const { branch, reply } = await command(team, bad, ROLLBACK);
    expect(filesOf(team, branch)).toMatchObject(cart("1", "db1", after));
    expect(reply).toContain("It leaves `user:eve` as in main");
    expect(reply).toContain("Its merge ends the hold");
  });

  it("keeps an offboarding in a variable, and a variable of another role", async () => {
    const more = '  - { type: user, for_each: "{{ admins }}", name: "{{ item }}" }\n';
    const group = (limit, admins, other) => ({
      "roster/groups/shop.yaml": `match: [all]\nvars:\n  limit: l${limit}\n  admins: [${admins}]\n  other: o${other}\n`,
    });
    const team = await newTeam(all(cart("{{ limit }}", "db1", `    template: true\n${more}`), group(1, "ana, eve", 1)));
    const bad = await release(team, group(2, "ana", 2));
    const { branch } = await command(team, bad, ROLLBACK);
    expect(filesOf(team, branch)).toMatchObject(group(1, "ana", 2));
  });

  it("of an offboarding itself restores the account, and says so", async () => {
    const team = await newTeam(cart("1", "db1", EVE));
    const { branch, reply } = await command(team, await release(team, cart("1", "db1", NO_EVE)), "/rollcall revert");
    expect([filesOf(team, branch), reply]).toMatchObject([
      cart("1", "db1", EVE),
      expect.stringContaining("restores access"),
    ]);
  });

  it("of a release that a later offboarding conflicts with keeps that", async () => {
    const team = await newTeam(cart("1", "db1", EVE));
    const bad = await release(team, cart("2", "db1", EVE));
    await release(team, cart("2"));
    const { branch } = await command(team, bad, "/rollcall revert");
    expect(filesOf(team, branch)).toMatchObject(cart("1"));
  });
});

it("a merge that undoes a pull request marks it as reverted, whatever its title", async () => {
  const team = await newTeam();
  const [first, second] = [await release(team, cart("2")), await release(team, cart("3"))];
  expect(team.status(first)).not.toContain("reverted");
  const undo = await team.land(cart("2"));
  expect(team.status(second)).toContain(`reverted by #${undo}`);
});

describe("later work during a hold", () => {
  const entry = (path: string, value: string) => `  - type: file\n    path: ${path}\n    ${value}\n`;
  const manifest = (...entries: string[]) => ({
    "host-roles/cart.yaml": `role: cart\ndescription: A cart.\nresources:\n${entries.join("")}`,
  });
  const inline = (setting: string, users: string, path = "/etc/cart") =>
    manifest(entry(path, `content: "${setting}"`), entry("/etc/users", `content: "${users}"`));
  const inFiles = (setting: string, users: string) => ({
    ...manifest(entry("/etc/cart", "source: cart"), entry("/etc/users", "source: users")),
    "host-roles/cart/files/cart": setting,
    "host-roles/cart/files/users": users,
  });

  it.each([
    ["a manifest", inline, "`file /etc/cart` in `host-roles/cart.yaml`"],
    ["files", inFiles, "`host-roles/cart/files/cart`"],
  ])("outlasts a revert whose lines conflict in %s", async (_, files, part) => {
    const team = await newTeam(files("a=1", "ana eve"));
    const bad = await release(team, files("a=2", "ana eve"));
    await command(team, bad, ROLLBACK);
    await release(team, files("a=2", "ana"));
    const comment = await release(team, files("a=2 # suspect", "ana"));
    const { reply, branch } = await command(team, bad, "/rollcall revert role:cart");
    expect(filesOf(team, branch)).toMatchObject(files("a=1", "ana"));
    expect(reply).toMatch(new RegExp(`Returns ${part} .* undoes what #${comment}, #${bad} changed there`));
    expect(reply).toContain("Its merge ends the hold");
  });

  it("is undone as a whole if the bad entry has been renamed", async () => {
    const team = await newTeam(inline("a=1", "ana"));
    const bad = await release(team, inline("a=2", "ana"));
    await command(team, bad, ROLLBACK);
    await release(team, inline("a=2 # suspect", "ana", "/etc/basket"));
    const { branch } = await command(team, bad, "/rollcall revert role:cart");
    expect(filesOf(team, branch)).toMatchObject(inline("a=1", "ana"));
  });

  it("does not end the hold by taking the role from its last node", async () => {
    const team = await newTeam();
    const bad = await release(team, cart("2"));
    await command(team, bad, ROLLBACK);
    const everyNode = (roles: string[]) => all(...[STAGING, ...PRODUCTION].map((name) => node(name, roles)));
    await release(team, everyNode(["api", "mail"]));
    await release(team, everyNode(["api", "cart", "mail"]));
    expect([cartOn(team, STAGING), cartOn(team), (await team.reconcile()).exitCode]).toEqual(["db1 1", "db1 1", 1]);
  });
});

it("a repeated rollback says that it did not read the nodes again", async () => {
  const team = await newTeam();
  const bad = await release(team, cart("2"));
  expect((await command(team, bad, ROLLBACK)).reply).not.toContain("not read again");
  expect((await command(team, bad, ROLLBACK)).reply).toContain("not read again");
});

describe("a rollback of a pull request that changed only production, after that of a later one", () => {
  async function afterRollback(options: string) {
    const team = await newTeam({ "host-roles/cart.yaml": LEVEL });
    const [file, text] = Object.entries(node(PRODUCTION[0]))[0];
    const bad = await release(team, { [file]: `${text}vars: { level: bad }\n` });
    const good = await release(team, { "host-roles/cart.yaml": LEVEL.replace("size=1", "size=2") });
    await command(team, good, ROLLBACK + options);
    return { team, bad };
  }

  it("reaches production, although staging looks as if it had returned", async () => {
    const { team, bad } = await afterRollback("");
    await command(team, bad, ROLLBACK);
    expect(team.read(PRODUCTION[0], "/etc/cart")).toBe("good size=1");
  });

  it("is refused while production still runs the later one", async () => {
    const { team, bad } = await afterRollback(" --stage staging");
    const { reply } = await command(team, bad, ROLLBACK, 2);
    expect([team.read(PRODUCTION[0], "/etc/cart"), reply]).toEqual(["bad size=2", expect.stringContaining("--to")]);
  });
});
