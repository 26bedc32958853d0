import { describe, expect, it } from "vitest";
import { encrypted } from "../../../invariants/bad-days/site.ts";
import { all, failsOn, node, PRODUCTION, role, STAGING, shop } from "../../../support/github/team/shop.ts";
import type { Team } from "../../../support/github/team/team.ts";

const ROLLBACK = '/rollcall rollback --reason "price is 0"';
const NODES = [STAGING, ...PRODUCTION];
const cart = (limit: string, db = "db1", more = "") => role("cart", { limit, db, more });
const cartOn = (team: Team) => team.read(PRODUCTION[0], "/etc/cart").trim().replace(/\w+=/g, "").replace("\n", " ");
const newTeam = (allowed = ["rollback", "rollback-to"], files = {}) =>
  shop({ fleet: { github: { allow_comments: allowed } }, files });
const offers = (reply: string): string[] =>
  [...reply.matchAll(/\/rollcall [^(,\n`]*/g)].map(([text]) => text.trim().replace('"…"', '"advised"'));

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

async function landBranch(team: Team, branch: string): Promise<number> {
  const number = await team.openBranch(team.git.branches.get(branch), "octocat", branch);
  team.merge(number);
  await team.reconcile();
  await team.command(number, "/rollcall promote");
  return number;
}

const incident = (team: Team): number => team.world.issue("octocat", { title: "Incident" }).number;

const login = (tag: string) => ({
  "host-roles/cart.yaml": `role: cart
description: A cart.
vars: { pw: { secret_ref: "age:password" } }
resources:
  - { type: file, path: /etc/cart, template: true, content: "${tag} {{ pw }} {{ nodes('role:cart') | length }}" }
`,
});

describe("after a change that is no release, a rollback changes nothing and offers both readings", () => {
  it.each([
    ["a mistyped secret", (team) => encrypted(team, "mistyped"), "two mistyped 3"],
    ["a new peer", () => node("web-09"), "two correct-horse 4"],
  ])("%s", async (_, edits, broken) => {
    const team = await newTeam();
    await release(team, all(login("one"), encrypted(team, "correct-horse")));
    const harmless = await release(team, login("two"));
    const cause = await release(team, edits(team));
    const issue = incident(team);
    const { reply } = await command(team, issue, '/rollcall rollback role:cart --reason "no login"', 2);
    expect(reply).toContain(`got #${cause}, which is no release and would stay`);
    expect(reply).toMatch(
      new RegExp(`revert \\w{12} \\(reverts #${cause}\\).* --to v2 .*\\(undoes #${harmless}\\)`, "s"),
    );
    expect(cartOn(team)).toBe(broken);
    await landBranch(team, (await command(team, issue, offers(reply)[0])).branch);
    expect(cartOn(team)).toBe("two correct-horse 3");
  });
});

it.each([
  ["has had one release", ["one"]],
  ["has had two", ["one", "two"]],
])("after a wrong secret has failed, the revert of a role that %s names that commit", async (_, tags) => {
  const team = await newTeam();
  await release(team, encrypted(team, "correct-horse"));
  for (const tag of tags) await release(team, login(tag));
  await team.land(encrypted(team, "mistyped"), { faults: [failsOn(STAGING)] });
  const issue = incident(team);
  const { reply } = await command(team, issue, "/rollcall revert role:cart", 1);
  expect(offers(reply)[0]).toBe(`/rollcall revert ${team.git.main.slice(0, 12)}`);
  await landBranch(team, (await command(team, issue, offers(reply)[0])).branch);
  expect(team.read(STAGING, "/etc/cart")).toBe(`${tags.at(-1)} correct-horse 3`);
});

describe("the revert of a role whose last release came before", () => {
  async function revertAfter(edits) {
    const team = await newTeam();
    await release(team, all(login("one"), encrypted(team, "correct-horse")));
    await release(team, login("two"));
    await release(team, edits(team));
    return { team, ...(await team.command(incident(team), "/rollcall revert role:cart")) };
  }

  it("a rotation offers that commit first, and keeps the good release", async () => {
    const { team, reply, exitCode } = await revertAfter((own) => encrypted(own, "mistyped"));
    expect(exitCode, reply).toBe(1);
    await landBranch(team, (await command(team, incident(team), offers(reply)[0])).branch);
    expect(cartOn(team)).toBe("two correct-horse 3");

    await landBranch(team, (await command(team, incident(team), "/rollcall revert role:cart")).branch);
    expect(cartOn(team)).toBe("one correct-horse 3");
  });

  it.each([
    ["a new peer", () => node("web-09"), "one correct-horse 4"],
    ["a change of another role", () => role("api", { limit: "2" }), "one correct-horse 3"],
  ])("%s undoes that release", async (_, edits, expected) => {
    const { team, branch } = await revertAfter(edits);
    await landBranch(team, branch);
    expect(cartOn(team)).toBe(expected);
  });
});

it("after a hotfix that leaves the hold, the step that keeps it comes first", async () => {
  const team = await newTeam();
  const bad = await release(team, cart("0"));
  await command(team, bad, ROLLBACK);
  const hotfix = await team.land(cart("0", "db2"));
  expect(team.status(hotfix)).toMatch(
    /rollcall start role:cart.*rollcall revert role:cart` \(undoes #\d+, and may undo later changes of file:\/etc\/cart\)/s,
  );
});

it.each([
  ["during its hold", false],
  ["after its revert", true],
])("a rollback that is repeated %s says that nothing changed, and offers to go further", async (_, isReverted) => {
  const team = await newTeam();
  const [bad, harmless] = [await release(team, cart("0")), await release(team, cart("0", "db2"))];
  const { branch } = await command(team, harmless, ROLLBACK);
  if (isReverted) await landBranch(team, branch);
  const issue = incident(team);
  const { reply } = await command(team, issue, '/rollcall rollback role:cart --reason "still 0"', isReverted ? 2 : 0);
  expect(reply).toMatch(new RegExp(`nothing changed: .*--to v1 .*undoes #${bad}\\)`, "si"));
  expect(reply).not.toContain("is done");
  await command(team, issue, offers(reply)[0]);
  expect(cartOn(team)).toBe("db1 1");
});

it("a fleet without rollback-to is offered one release at a time", async () => {
  const team = await newTeam(["rollback"]);
  const [bad, harmless] = [await release(team, cart("0")), await release(team, cart("0", "db2"))];
  const { reply } = await command(team, bad, ROLLBACK, 2);
  expect(reply).toContain(`(undoes #${harmless}; then repeat your comment)`);
  await command(team, bad, offers(reply)[0]);
  await command(team, bad, ROLLBACK);
  expect(cartOn(team)).toBe("db1 1");
});

it("the choices of a dry run are dry runs", async () => {
  const team = await newTeam();
  const bad = await release(team, cart("0"));
  await release(team, cart("0", "db2"));
  const { reply } = await command(team, bad, "/rollcall rollback --dry-run", 2);
  expect(offers(reply)[0]).toBe("/rollcall rollback role:cart --to v1 --dry-run");
});

it("after going too far back, the advised revert and start bring the innocent release", async () => {
  const team = await newTeam();
  await release(team, cart("1", "db2"));
  const bad = await release(team, cart("0", "db2"));
  await command(team, bad, `${ROLLBACK} --to v1`);
  const [revert, start] = offers((await command(team, bad, `${ROLLBACK} --to v2`, 2)).reply);
  const number = await landBranch(team, (await command(team, bad, revert)).branch);
  await command(team, number, start);
  await command(team, number, "/rollcall promote");
  expect([cartOn(team), team.status(bad)]).toEqual(["db2 1", expect.not.stringContaining("Held by")]);
});

describe("across a change of roles", () => {
  const assigned = (...roles) => all(...NODES.map((name) => node(name, ["api", "mail", ...roles])));
  const named = (name: string, text: string) => ({
    [`host-roles/${name}.yaml`]: text.replace("role: cart", `role: ${name}`),
  });
  const SECOND = "  - { type: file, path: /etc/second, content: kept }\n";
  const text = (edits) => edits["host-roles/cart.yaml"];
  const CHANGES = {
    "a rename": all(assigned("shop"), { "host-roles/cart.yaml": null }, named("shop", text(cart("0", "db1", SECOND)))),
    "a split": all(assigned("cart", "shop"), named("shop", text(cart("0"))), {
      "host-roles/cart.yaml": `role: cart\ndescription: Test.\nresources:\n${SECOND}`,
    }),
  };

  it.each(Object.keys(CHANGES).flatMap((change) => ["bad", "role:cart", "role:shop"].map((place) => [change, place])))(
    "%s is named by a rollback of %s, and the offered revert edits the new role",
    async (change, place) => {
      const team = await newTeam(undefined, cart("1", "db1", SECOND));
      const bad = await release(team, cart("0", "db1", SECOND));
      const moved = await release(team, CHANGES[change]);
      const [on, unit] = place === "bad" ? [bad, ""] : [incident(team), place];
      const { reply } = await command(team, on, `/rollcall rollback ${unit} --reason "price is 0"`, 2);
      expect(reply).toContain(`#${moved} moved resources from role:cart to role:shop`);
      expect(reply).toContain(`(reverts #${bad})`);
      await landBranch(team, (await command(team, on, offers(reply)[0])).branch);
      expect([cartOn(team), team.read(PRODUCTION[0], "/etc/second")]).toEqual(["db1 1", "kept"]);
    },
  );

  it("a revert whose lines cannot be found is refused, and restores no role without nodes", async () => {
    const team = await newTeam();
    const bad = await release(team, cart("0"));
    await release(team, all(assigned("shop"), { "host-roles/cart.yaml": null }, named("shop", text(cart("5")))));
    const { reply, branch } = await team.command(bad, "/rollcall revert");
    expect([branch, reply]).toEqual([null, expect.stringContaining("renamed or removed since")]);
  });
});

describe("a plan", () => {
  it("that brings back a rolled-back release says so in its headline", async () => {
    const team = await newTeam();
    const bad = await release(team, cart("0"));
    await command(team, bad, ROLLBACK);
    const fix = await team.land(cart("2"), { faults: [failsOn(STAGING)] });
    expect(team.plan(fix)).not.toContain("Brings back");
    expect(team.plan(await team.open(cart("0")))).toContain(`Brings back #${bad}, which was rolled back (price is 0)`);
  });

  it("of a held role shows the author's lines apart from the held ones", async () => {
    const team = await newTeam();
    const bad = await release(team, cart("0"));
    await command(team, bad, ROLLBACK);
    const [shown] = team.plan(await team.open(cart("0", "db2"))).split("<details");
    expect(shown.match(/^[-+]\w.*/gm)).toEqual(["-db=db1", "+db=db2"]);
    expect(shown).toMatch(new RegExp(`Not now:\\*\\* role \`cart\`, from #${bad}, .*: held by a rollback`));
  });

  it("of a held role counts a waiting rotation among the held lines", async () => {
    const team = await newTeam();
    await release(team, all(login("one"), encrypted(team, "correct-horse")));
    await command(team, await release(team, login("two")), ROLLBACK);
    await team.land(encrypted(team, "battery-staple"));
    const plan = team.plan(
      await team.open({ "host-roles/cart.yaml": login("two")["host-roles/cart.yaml"].replace("A cart", "Cart") }),
    );
    expect(plan).toMatch(/Not now:.*held by a rollback/);
    expect(plan.split("<details")[0]).not.toMatch(/rotates|gets a new value/);
  });

  it("of the revert says that main returns to what the nodes run", async () => {
    const team = await newTeam();
    const { branch } = await command(team, await release(team, cart("0")), ROLLBACK);
    const plan = team.plan(await team.openBranch(team.git.branches.get(branch)));
    expect([plan.includes("main returns to what the nodes run"), plan.includes("is unknown: every")]).toEqual([
      true,
      false,
    ]);
  });

  it("does not advise finishing a rollout that was rolled back", async () => {
    const team = await newTeam();
    const after = "rollout: { after: [role:api] }\n";
    await release(team, cart("1", "db1", after));
    await command(team, await release(team, role("api", { limit: "0" })), ROLLBACK);
    const number = await team.land(cart("2", "db1", after));
    expect(team.plan(number)).toContain("That was rolled back");
    expect(team.plan(number)).not.toContain("Finish that rollout");
  });
});

describe("after a hold", () => {
  it.each([
    ["a fix and start", cart("3", "db2"), "/rollcall start role:cart"],
    ["the next tag", cart("3"), "/rollcall status"],
  ])("that %s ended, the rolled-back pull request no longer shows it", async (_, fix, comment) => {
    const team = await newTeam();
    const bad = await release(team, cart("0"));
    await command(team, bad, ROLLBACK);
    expect(team.status(bad)).toContain("Held by the rollback");
    await command(team, await team.land(fix), comment);
    expect(team.status(bad)).toContain("replaced by a later change");
    expect(team.status(bad)).not.toContain("/rollcall revert");
  });

  it("a pull request that was reverted along with another is told how to land again", async () => {
    const team = await newTeam();
    const [bad, harmless] = [await release(team, cart("0")), await release(team, cart("0", "db2"))];
    const revert = await landBranch(team, (await command(team, bad, `${ROLLBACK} --to v1`)).branch);
    await team.reconcile();
    expect(team.notices(harmless).filter((text) => text.includes(`#${revert} has reverted`))).toEqual([
      expect.stringMatching(new RegExp(`together with #${bad}.*git diff --binary \\w{12} \\w{12} `)),
    ]);
  });
});

it("/rollcall history lists each release with its title, its tags and the reason of its rollback", async () => {
  const stack = (tag: string) => ({
    "host-roles/cart.yaml":
      "role: cart\ndescription: A cart.\nresources:\n  - { type: compose, name: shop, source: shop }\n",
    "host-roles/cart/files/shop/compose.yaml": `services:\n  app:\n    image: acme/app:${tag}\n    restart: always\n`,
  });
  const team = await newTeam(undefined, stack("1.4.1"));
  const bad = await release(team, stack("1.4.2"));
  team.world.issues.get(bad).title = "Faster checkout ``` @everyone";
  await command(team, bad, ROLLBACK);
  const { reply } = await command(team, bad, "/rollcall history");
  expect(reply).toMatch(new RegExp(`production +v2 +\\w{12} +#${bad} .* rolled back\\n`));
  expect(reply).toContain("Faster checkout ``` @everyone · shop/app 1.4.1 → 1.4.2 · rolled back: price is 0");
  expect(reply).toMatch(/^````/m);
  expect((await command(team, bad, "/rollcall history role:crat", 2)).reply).toContain("role:cart");
});
