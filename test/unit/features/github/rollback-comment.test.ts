import { describe, expect, it } from "vitest";
import { all, failsOn, node, PRODUCTION, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";

const ROLLBACK = '/rollcall rollback --reason "checkout is broken"';
const ORDER = "rollout: { after: [role:api], max_unavailable: 1 }\n";
const SERVICE = `  - { type: file, path: /etc/systemd/system/cart.service, content: "[Service]\\nExecStart=/bin/cart\\n" }
  - { type: systemd_unit, name: cart.service, state: started, restart_on: ["file:/etc/cart"] }
`;
const ADDED = "  - { type: file, path: /etc/limit.conf, content: none }\n";
const OTHER = "  - { type: line, path: /etc/other, line: other, create: true }\n";
const WORKER = `  - { type: file, id: unit, path: /etc/systemd/system/worker.service, content: "[Service]\\nExecStart=/bin/w\\n" }
  - { type: systemd_unit, name: worker.service, state: started }
`;
const STACK = "  - { type: compose, name: shop, source: shop, path: /opt/shop }\n";
const COMPOSE = {
  "host-roles/cart/files/shop/compose.yaml": "services:\n  app: { image: app:1, restart: always }\n",
};
const cart = (limit, added = "") => role("cart", { limit, more: `${added}${SERVICE}${ORDER}` });
const limits = (team, nodes = PRODUCTION) => nodes.map((name) => valuesOn(team, name, "limit").join(""));

async function badRelease(edits = cart("2"), options = {}, allowed = ["rollback"]) {
  const team = await shop({ fleet: { github: { allow_comments: allowed } }, files: cart("1") });
  const bad = await team.land(edits);
  await team.command(bad, "/rollcall promote", options);
  expect(limits(team)).not.toEqual(["111", "111"]);
  return { team, bad };
}

async function rollBack(team, number, body = ROLLBACK, options = {}, exitCode = 0) {
  const answer = await team.command(number, body, options);
  expect(answer.exitCode, answer.reply).toBe(exitCode);
  return answer;
}

describe("one comment restores production, and releases nothing else", () => {
  it.each([
    ["plainly", async () => {}],
    ["in a freeze", (team, bad) => team.command(bad, '/rollcall freeze --reason "holidays"')],
    ["while a role before it waits", (team) => team.land(role("api", { limit: "5" }))],
  ])("%s", async (_, meanwhile) => {
    const { team, bad } = await badRelease();
    await meanwhile(team, bad);
    await rollBack(team, bad);
    expect(limits(team)).toEqual(["111", "111"]);
    await team.reconcile({ isScheduled: true });
    expect([limits(team), team.read("web-01", "/etc/limit.conf")]).toEqual([["111", "111"], undefined]);
  });

  it("and its reply offers the revert, without saying that no node has changed", async () => {
    const { team, bad } = await badRelease();
    const { reply } = await rollBack(team, bad);
    expect(reply).toMatch(/^The branch `rollcall\/revert-\S+` has the revert\. .*Open (the|a) pull request/m);
    expect(reply).not.toContain("No node changes");
  });

  it("after the rollout was canceled halfway", async () => {
    const { team, bad } = await badRelease(cart("2"), { faults: [failsOn("web-02")] });
    await team.command(bad, "/rollcall cancel");
    await rollBack(team, bad);
    expect(limits(team, [STAGING, ...PRODUCTION])).toEqual(["111", "111", "111"]);
  });

  it("with a second comment if a node is offline", async () => {
    const { team, bad } = await badRelease();
    const options = { faults: [{ node: "web-01", fault: "unreachable" }] };
    const { reply } = await rollBack(team, bad, ROLLBACK, options, 1);
    await rollBack(team, bad, /next: (\/rollcall rollback .*") \(undoes/.exec(reply)[1], options, 4);
    expect(limits(team)).toEqual(["121", "111"]);
    await team.reconcile({ isScheduled: true });
    expect(limits(team)).toEqual(["111", "111"]);
  });

  it("if the release added a file, and the prepared revert then changes no node", async () => {
    const { team, bad } = await badRelease(cart("2", ADDED));
    const { branch, reply } = await rollBack(team, bad);
    expect(reply).toContain("Its merge ends the hold");
    expect([limits(team), team.read("web-01", "/etc/limit.conf")]).toEqual([["111", "111"], undefined]);
    await team.reconcile({ isScheduled: true });
    await team.audit();
    const starts = () => [...team.nodes.values()].map((node) => node.starts);
    const before = starts();
    const revert = await team.openBranch(team.git.branches.get(branch));
    expect(team.plan(revert)).toContain("ends the hold");
    team.merge(revert);
    expect(await team.reconcile()).toMatchObject({ exitCode: 0 });
    expect(starts()).toEqual(before);
  });
});

describe("while staging runs a later change of the role, the comment changes nothing, and each of its choices works", () => {
  it.each([
    ["another change", "(undoes #4)", cart("2", ADDED), "121"],
    ["another change", "(undoes #4, #5)", cart("2", ADDED), "111"],
    ["the next release", "(undoes #4)", cart("3"), "131"],
    ["the next release", "(undoes #4, #5)", cart("3"), "111"],
  ])("%s, and the command that says %s", async (_, effect, edits, staging) => {
    const { team, bad } = await badRelease(cart("2"), {}, ["rollback", "rollback-to"]);
    await team.land(edits);
    const { reply } = await rollBack(team, bad, ROLLBACK, {}, 2);
    expect(limits(team)).toEqual(["121", "121"]);
    const line = reply.split("\n").find((one) => one.endsWith(effect));
    const done = await rollBack(team, bad, line.replace(effect, "").trim());
    expect(done.reply.includes("staging still runs version 3")).toBe(staging !== "111");
    await team.reconcile({ isScheduled: true });
    expect([limits(team, [STAGING, ...PRODUCTION]), team.read("web-01", "/etc/limit.conf")]).toEqual([
      [staging, "111", "111"],
      undefined,
    ]);
  });
});

describe("a revert with removals that was merged before the rollback", () => {
  async function reverted(edits = cart("2", ADDED)) {
    const { team, bad } = await badRelease(edits);
    const { branch } = await team.command(bad, "/rollcall revert");
    team.merge(await team.openBranch(team.git.branches.get(branch)));
    await team.reconcile();
    expect(limits(team)).toEqual(["121", "121"]);
    return { team, bad };
  }

  it("leaves no hold, and needs no second revert", async () => {
    const { team, bad } = await reverted();
    expect((await rollBack(team, bad)).reply).not.toMatch(/held|revert/);
    expect([limits(team), team.read("web-01", "/etc/limit.conf")]).toEqual([["111", "111"], undefined]);
    expect(await team.reconcile({ isScheduled: true })).toMatchObject({ exitCode: 0 });
  });

  it("also if it removes a service and a stack", async () => {
    const { team, bad } = await reverted(all(cart("2", WORKER + STACK), COMPOSE));
    expect((await rollBack(team, bad)).reply).not.toMatch(/held|revert/);
  });

  it("also if a node has joined since", async () => {
    const { team, bad } = await reverted();
    await team.land(node("web-03"));
    expect(limits(team, ["web-03"])).toEqual(["121"]);
    expect((await rollBack(team, bad)).reply).not.toMatch(/held|revert/);
    expect(await team.reconcile({ isScheduled: true })).toMatchObject({ exitCode: 0 });
    expect([limits(team, ["web-03"]), team.read("web-03", "/etc/limit.conf")]).toEqual([["111"], undefined]);
  });

  it("also if an unrelated edit follows, which still waits for its approval", async () => {
    const { team, bad } = await reverted();
    const edit = await team.land(cart("1", OTHER));
    expect((await rollBack(team, bad)).reply).not.toMatch(/held|revert/);
    expect(await team.reconcile({ isScheduled: true })).toMatchObject({ exitCode: 0 });
    const files = () => ["/etc/limit.conf", "/etc/other"].map((path) => team.read("web-01", path));
    expect([limits(team), files()]).toEqual([
      ["111", "111"],
      [undefined, undefined],
    ]);
    await team.command(edit, "/rollcall promote");
    expect([limits(team), files()]).toEqual([
      ["111", "111"],
      [undefined, "other\n"],
    ]);
  });

  it("also if a node is offline and follows later", async () => {
    const { team, bad } = await reverted();
    const options = { faults: [{ node: "web-01", fault: "unreachable" }] };
    await rollBack(team, bad, ROLLBACK, options, 1);
    expect((await rollBack(team, bad, `${ROLLBACK} --without web-01`, options, 4)).reply).not.toContain("held");
    expect(await team.reconcile({ isScheduled: true })).toMatchObject({ exitCode: 0 });
    expect([limits(team), team.read("web-01", "/etc/limit.conf")]).toEqual([["111", "111"], undefined]);
  });
});

it("a waiting merge that removes the release's file but keeps its other change is held", async () => {
  const { team, bad } = await badRelease(cart("2", ADDED));
  const removal = "resources:\n  - { type: file, path: /etc/limit.conf, state: absent }\n";
  const path = "host-roles/cart.yaml";
  await team.land({ [path]: cart("2")[path].replace("resources:\n", removal) });
  expect((await rollBack(team, bad, `${ROLLBACK} --stage production`)).reply).toContain(
    `Held by the rollback of #${bad}`,
  );
});

it("the reply says that start is still needed if a later edit of the same file stays", async () => {
  const { team, bad } = await badRelease(cart("2"));
  await team.land(role("cart", { db: "db2", limit: "2", more: `${SERVICE}${ORDER}` }));
  const { reply } = await rollBack(team, bad, `${ROLLBACK} --stage production`);
  expect(reply).toContain(`stays held by the rollback of #${bad}, because main differs`);
  expect(reply).toContain("merge it, and then use `/rollcall start role:cart`");
});

it("the roles of a pull request go back in reverse order", async () => {
  const { team, bad } = await badRelease(all(cart("2"), role("api", { limit: "2" })));
  await rollBack(team, bad, ROLLBACK, { faults: [failsOn("web-02")] }, 1);
  expect(limits(team)).toEqual(["211", "221"]);
  await rollBack(team, bad);
  expect(limits(team)).toEqual(["111", "111"]);
});

it.each([
  ["comment-not-allowed", ["restart"], ROLLBACK],
  ["reason-missing", ["rollback"], "/rollcall rollback"],
])("a comment is refused with %s", async (code, allowed, body) => {
  const { team, bad } = await badRelease(cart("2"), {}, allowed);
  expect((await rollBack(team, bad, body, {}, 2)).reply).toContain(code);
  await team.reconcile();
  expect(limits(team)).toEqual(["121", "121"]);
});

describe("while a change of an earlier role waits", () => {
  it.each([
    ["a revert passes", "1", "111"],
    ["a new version waits", "3", "121"],
  ])("%s", async (_, limit, expected) => {
    const { team } = await badRelease();
    await team.land(role("api", { limit: "5" }));
    await team.command(await team.land(cart(limit)), '/rollcall promote --reason "outage"');
    expect(limits(team)).toEqual([expected, expected]);
  });

  it.each([
    ["file", cart("2", ADDED)],
    ["service", cart("2", WORKER)],
    ["stack", all(cart("2", STACK), COMPOSE)],
  ])("a revert that removes an added %s passes", async (_, edits) => {
    const { team, bad } = await badRelease(edits);
    await team.land(role("api", { limit: "5" }));
    const { branch } = await team.command(bad, "/rollcall revert");
    const revert = await team.openBranch(team.git.branches.get(branch));
    team.merge(revert);
    await team.reconcile();
    await team.command(revert, '/rollcall promote --reason "outage"');
    expect(limits(team)).toEqual(["111", "111"]);
  });

  it("a new node gets the deployed version only after it", async () => {
    const { team } = await badRelease();
    await team.land(cart("3"));
    const api = await team.land(role("api", { limit: "5" }));
    await team.land(node("web-03", ["cart"]));
    expect(limits(team, ["web-03"])).toEqual([""]);
    await team.command(api, "/rollcall promote", { faults: [failsOn("web-01")] });
    expect(limits(team, ["web-03"])).toEqual([""]);
    await team.command(api, "/rollcall retry");
    expect(limits(team, ["web-01", "web-03"])).toEqual(["521", "2"]);
  });
});
