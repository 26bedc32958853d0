// A new machine gets its stage's version first, so a promotion brings it only what the whole stage lacks.
import { describe, expect, it } from "vitest";
import { debianNode } from "../../../../src/adapters/memory/debian-node.ts";
import { all, node, PRODUCTION, ROLES, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";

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
});
