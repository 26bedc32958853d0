// A new machine gets its stage's version first, so a promotion brings it only what the whole stage lacks.
import { describe, expect, it } from "vitest";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { all, node, PRODUCTION, ROLES, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";

const DROP = "  - { type: command, id: drop, run: dropdb old, creates: /var/lib/dropped }\n";

const headline = (plan: string): string => /^### .*/m.exec(plan)?.[0] ?? "";

function hostKeys(replaced = "") {
  const keyOf = (name: string) =>
    `AAAAC3NzaC1lZDI1NTE5AAAAIB9Mlm5YezB3GTahABTRNR199Dsh5qgFgkgNQJft${name === replaced ? 1001 : 1000}`;
  const lines = [STAGING, ...PRODUCTION, "web-03"].map((name) => `${name}.example.org ssh-ed25519 ${keyOf(name)}\n`);
  return { "roster/known_hosts": lines.join("") };
}

/** The version of `cart` is older than `web-03`. That of `api` is older than the stages too, so nobody has promoted it. */
async function shopWithLateNode(files = {}) {
  const team = await shop({ files: all(hostKeys(), files) });
  await team.command(await team.land(role("cart", { limit: "2" })), "/rollcall promote");
  await team.land(node("web-03"));
  return team;
}

describe.each([
  ["an audit", "web-01"],
  ["an audit", "web-03"],
  ["a host key", "web-01"],
  ["a host key", "web-03"],
])("if %s shows that %s has a new machine", (learned, name) => {
  async function proposeAfterRebuild(team, change) {
    team.nodes.set(name, debianNode({ name: "reinstalled" }));
    if (learned === "an audit") await team.audit();

    const number = await team.open(all(change, learned === "an audit" ? {} : hostKeys(name)));
    const { plan } = (await team.check(number)).document;
    const carried = plan.units.flatMap(({ carries }) => carries?.nodes ?? []);
    return { number, carried, released: plan.parts.filter(({ part }) => part === "released") };
  }

  it("a plan does not warn of changes that the stage already has", async () => {
    const team = await shopWithLateNode();
    const change = all(role("api", { limit: "3" }), role("cart", { limit: "3" }));
    const { number, carried, released } = await proposeAfterRebuild(team, change);
    expect(headline(team.plan(number))).not.toContain("releases");
    expect([...carried, ...released]).toEqual([]);

    team.merge(number);
    await team.reconcile();
    expect(valuesOn(team, name, "limit")).toEqual(["1", "2", "1"]);
    await team.command(number, "/rollcall promote");
    expect(valuesOn(team, name, "limit")).toEqual(["3", "3", "1"]);
  });

  it("a plan shows the edited line of a role that only this node has", async () => {
    const team = await shop({
      files: all(hostKeys(), role("cron"), node(name, [...ROLES, "cron"])),
    });
    const { number, released } = await proposeAfterRebuild(
      team,
      all(role("cron", { limit: "3" }), role("api", { limit: "3" })),
    );
    expect(team.plan(number).split("<details>")[0]).toMatch(/role `cron`.*\n```diff\n db=db1\n-limit=1\n\+limit=3/);
    expect(released).toEqual([]);
  });

  it("a plan does not take a replaced sudo rule for earlier work, although the repair withholds it", async () => {
    const rule = (user: string) =>
      role("mail", {
        more: `  - { type: directory, path: /etc/sudoers.d }
  - { type: file, path: /etc/sudoers.d/ops, mode: "0440", content: "${user} ALL=(ALL) ALL\\n" }
`,
      });
    const team = await shopWithLateNode(rule("dev1"));
    const { released } = await proposeAfterRebuild(team, rule("dev2"));
    expect(released).toEqual([]);
  });

  it("a plan names only the change that still waits", async () => {
    const team = await shopWithLateNode();
    const waiting = await team.land(role("cart", { limit: "2", db: "db2" }));
    const { number, carried, released } = await proposeAfterRebuild(team, role("cart", { limit: "3", db: "db2" }));

    expect(headline(team.plan(number))).toContain(`releases #${waiting} too`);
    expect(carried).toContainEqual({ node: name, applied: expect.any(String) });
    expect(released.flatMap(({ nodes }) => nodes)).toContain(name);
  });

  it("a plan warns of a waiting command that the change moves from another role", async () => {
    const team = await shopWithLateNode();
    await team.land(role("api", { more: DROP }));
    const moved = all(role("api"), role("cart", { limit: "2", more: DROP }));
    const { released } = await proposeAfterRebuild(team, moved);

    const own = released.filter(({ unit, nodes }) => unit === "role:cart" && nodes.includes(name));
    expect(own.flatMap(({ items }) => items).map(({ resource }) => resource)).toContain("command:/var/lib/dropped");
  });

  it("a plan does not release the waiting change of another role", async () => {
    const team = await shopWithLateNode();
    await team.land(role("api", { db: "db2", more: DROP }));
    const { number, carried, released } = await proposeAfterRebuild(team, role("cart", { limit: "3" }));
    expect([...carried, ...released]).toEqual([]);

    team.merge(number);
    await team.reconcile();
    await team.command(number, "/rollcall promote");
    expect(valuesOn(team, name, "limit")).toEqual(["1", "3", "1"]);
    expect(valuesOn(team, name, "db")).toEqual(["db1", "db1", "db1"]);
  });
});

it.each(["rebuilt", "edited"])(
  "a plan does not advise reverting a revert that a node gets without a promotion, once it is %s",
  async (event) => {
    const team = await shop({ fleet: { drift: { heal: true }, github: { allow_comments: ["rollback"] } } });
    const bad = await team.land(role("cart", { db: "db2" }));
    await team.command(bad, "/rollcall promote");

    const unreachable = { faults: [{ node: "web-01", fault: "unreachable" }] };
    await team.command(bad, '/rollcall rollback --reason "bad"', unreachable);
    await team.land(role("cart"), unreachable);
    if (event === "rebuilt") team.nodes.set("web-01", debianNode({ name: "reinstalled" }));
    else team.write("web-01", "/etc/cart", "edited\n");
    await team.audit();

    const number = await team.open(role("cart", { limit: "3" }));
    await team.check(number);
    expect(team.plan(number)).not.toMatch(/releases #|\/rollcall revert/);

    team.merge(number);
    await team.reconcile();
    expect(team.read("web-01", "/etc/cart")).toBe("db=db1\nlimit=1\n");
  },
);
