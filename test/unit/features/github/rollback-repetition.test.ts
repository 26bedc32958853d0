import { describe, expect, it } from "vitest";
import { encrypted } from "../../../invariants/bad-days/site.ts";
import { all, node, PRODUCTION, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";

const ROLLBACK = '/rollcall rollback role:cart --reason "broken"';
const GITHUB = { allow_comments: ["rollback", "rollback-to"] };
const cart = (limit, more = "") => role("cart", { limit, more });
const limits = (team) => [STAGING, ...PRODUCTION].map((name) => valuesOn(team, name, "limit")[1]).join();
const template = (content) => `  - { type: file, path: /etc/more, mode: "0600", template: true, content: "${content}" }
vars: { password: { secret_ref: "age:password" } }
`;

async function mergeRevert(team, number) {
  const revert = await team.openRevert(number);
  team.merge(revert);
  await team.reconcile();
  return revert;
}

describe("after --to has named v3, which was once rolled back", () => {
  async function returnToRolledBack({ isReverted = false } = {}) {
    const team = await shop({ fleet: { stages: [], github: GITHUB } });
    await team.land(cart("2"));
    const third = await team.land(cart("3"));
    await team.command(third, ROLLBACK);
    if (isReverted) await mergeRevert(team, third);

    const fourth = await team.land(cart("4"));
    await team.command(fourth, `${ROLLBACK} --to v3`);
    expect(limits(team)).toBe("3,3,3");
    return { team, third, fourth };
  }

  it.each([false, true])("each step stays where it is when repeated (v3 was reverted: %s)", async (isReverted) => {
    const { team, third, fourth } = await returnToRolledBack({ isReverted });
    const { reply } = await team.command(fourth, ROLLBACK);
    expect([limits(team), /--to v\d/.exec(reply)?.[0]], reply).toEqual(["3,3,3", "--to v2"]);

    await team.command(third, ROLLBACK);
    await team.command(third, ROLLBACK);
    expect(limits(team)).toBe("2,2,2");
  });

  it("the revert keeps v3, and a later repetition is refused", async () => {
    const { team, fourth } = await returnToRolledBack();
    await mergeRevert(team, fourth);
    expect(limits(team)).toBe("3,3,3");

    const { exitCode, reply } = await team.command(fourth, ROLLBACK);
    expect([exitCode, limits(team)], reply).toEqual([2, "3,3,3"]);
  });

  it("the history has v3 once, although a secret was rotated while it ran", async () => {
    const team = await shop({ fleet: { stages: [], github: GITHUB } });
    const more = template("{{ password }}");
    await team.land(all(cart("2", more), encrypted(team, "first-value")));
    const third = await team.land(cart("3", more));
    await team.land(encrypted(team, "second-value"));
    await team.command(third, `${ROLLBACK} --to v2`);
    const fourth = await team.land(cart("4", more));
    await team.command(fourth, `${ROLLBACK} --to v3`);

    const { reply } = await team.command(fourth, "/rollcall history role:cart");
    expect(reply.match(/^ *v3 .*/gm), reply).toEqual([expect.stringContaining("verified")]);
  });

  it("--to v2 takes v3 back again, although the revert of v3 declares the same as v2", async () => {
    const { team } = await returnToRolledBack({ isReverted: true });
    const fifth = await team.land(cart("5"));
    await team.command(fifth, `${ROLLBACK} --to v2`);

    const { reply } = await team.command(fifth, ROLLBACK);
    expect([limits(team), reply.match(/--to v\d/g)], reply).toEqual(["2,2,2", ["--to v1"]]);
  });
});

describe("with stages", () => {
  async function ship(team, edits) {
    const number = await team.land(edits);
    await team.command(number, "/rollcall promote");
    return number;
  }

  it("production does not follow staging to a release that it has rolled back", async () => {
    const team = await shop({ fleet: { github: GITHUB } });
    await ship(team, cart("2"));
    await team.command(await ship(team, cart("3")), `${ROLLBACK} --stage production`);
    await team.command(await ship(team, cart("4")), `${ROLLBACK} --stage staging`);
    expect(limits(team)).toBe("3,4,4");

    // A comment on the audit's issue names no pull request.
    team.write("web-01", "/etc/mail", "drift");
    const { reply } = await team.command((await team.audit()).number, ROLLBACK);
    expect(limits(team), reply).toBe("3,2,2");
  });

  it("production keeps v2 as its target after a revert and a rollback in staging alone", async () => {
    const team = await shop({ fleet: { github: GITHUB } });
    await ship(team, cart("2"));
    const third = await ship(team, cart("3"));
    await team.command(third, ROLLBACK);
    await team.command(await mergeRevert(team, third), "/rollcall promote");
    const fourth = await team.land(cart("4"));
    await team.command(fourth, ROLLBACK);
    await team.command(await mergeRevert(team, fourth), "/rollcall promote");

    const { reply } = await team.command(await ship(team, cart("5")), ROLLBACK);
    expect(limits(team), reply).toBe("2,2,2");
  });

  it("a pin that a later request only carries does not restore its release", async () => {
    const team = await shop({ fleet: { github: GITHUB } });
    const bad = template("{{ 'on' if node.name in ['web-01', 'web-03'] else 'off' }}");
    await ship(team, all(cart("2", template("off")), encrypted(team, "first-value")));
    const third = await ship(team, cart("2", bad));
    await team.command(await ship(team, cart("4", bad)), ROLLBACK);
    // This step leaves web-02 alone, so it keeps its pin to v3.
    await team.command(third, ROLLBACK);
    await ship(team, cart("2", template("off")));
    await ship(team, all(node("web-03"), { "roster/nodes/web-01.yaml": null }));
    await team.command(await team.land(cart("5", template("off"))), ROLLBACK);

    const { reply } = await team.command(await ship(team, cart("6", template("off"))), ROLLBACK);
    expect([valuesOn(team, "web-03", "limit")[1], team.read("web-03", "/etc/more")], reply).toEqual(["2", "off"]);
  });
});

it("a repetition goes no further back after two steps and a replaced node", async () => {
  const team = await shop({ fleet: { stages: [], github: GITHUB } });
  const onlyWeb01 = template("{{ password }} {{ 'on' if node.name == 'web-01' else 'off' }}");
  await team.land(all(cart("2", template("{{ password }} off")), encrypted(team, "first-value")));
  await team.land(encrypted(team, "second-value"));
  const third = await team.land(cart("2", onlyWeb01));
  const fourth = await team.land(cart("4", onlyWeb01));
  await team.command(fourth, ROLLBACK);
  await team.command(third, ROLLBACK);
  await team.land(all(node("web-03"), { "roster/nodes/web-01.yaml": null }));

  const { reply } = await team.command(fourth, ROLLBACK);
  expect([STAGING, "web-02", "web-03"].map((name) => valuesOn(team, name, "limit")[1]).join(), reply).toBe("2,2,2");
});
