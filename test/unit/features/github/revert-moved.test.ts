import { describe, expect, it } from "vitest";
import { readMainCommits } from "../../../../src/features/revert/main-commits.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../src/observed/observed-state.ts";
import { all, node, PRODUCTION, STAGING, shop } from "../../../support/github/team/shop.ts";

const NODES = [STAGING, ...PRODUCTION];
const assigned = (...roles) => all(...NODES.map((name) => node(name, ["api", "mail", ...roles])));
const role = (name, ...entries) => ({
  [`host-roles/${name}.yaml`]: `role: ${name}\ndescription: Test.\nresources:\n${entries.join("")}`,
});
const inline = (name, limit) => `  - type: file\n    path: /etc/${name}\n    content: |\n      limit=${limit}\n`;
const sourced = (name) => `  - { type: file, path: /etc/${name}, source: conf }\n`;
const file = (name, text, path = "conf") => ({ [`host-roles/${name}/files/${path}`]: text && `${text}\n` });
const OTHER = "  - { type: file, path: /etc/other, content: kept }\n";
const NO_CART = { "host-roles/cart.yaml": null };

/** The files at the start, and the change that is reverted. */
const LINE = [role("cart", inline("cart", 1), OTHER), role("cart", inline("cart", 0), OTHER)];
const FILE = [all(role("cart", sourced("cart"), OTHER), file("cart", "limit=1")), file("cart", "limit=0")];
const ADDITION = [role("cart", OTHER), role("cart", OTHER, inline("cart", 0))];
const DELETION = [all(LINE[0], file("cart", "unused", "old")), file("cart", null, "old")];

/** Merges the change and the later edits, and asks for the revert of the change. */
async function revertAfter([files, change], later, { isHeld = false } = {}) {
  const team = await shop({ fleet: { github: { allow_comments: ["rollback"] } }, files });
  const number = await team.land(change);
  const commit = team.git.main;
  await team.command(number, "/rollcall promote");
  if (isHeld) expect((await team.command(number, '/rollcall rollback --reason "price is 0"')).exitCode).toBe(0);
  await team.land(later);
  const main = { branch: "origin/main", commit: team.git.main };
  const trial = await readMainCommits(team.git.ports(main.commit), main, EMPTY_OBSERVED_STATE).tryRevert(commit);
  const isOffered = trial !== "impossible";
  const { reply, branch } = await team.command(number, isHeld ? "/rollcall revert" : `/rollcall revert ${commit}`);
  const [now, reverted] = [team.git.files(), team.git.files(team.git.branches.get(branch))];
  const paths = Object.keys({ ...now, ...reverted }).filter((path) => path !== "roster/fleet.yaml");
  const edited = paths.filter((path) => now[path] !== reverted[path]);
  const message = new URLSearchParams(/\?(quick_pull\S*)\)/.exec(reply)?.[1]).get("body");
  return { reply, message, isOffered, edits: Object.fromEntries(edited.map((path) => [path, reverted[path] ?? null])) };
}

const UNRELATED = all(
  role("cart", inline("cart", 7), OTHER),
  role("shop", inline("shop", 0)),
  assigned("cart", "shop"),
);
const COPY = all(
  file("cart", "limit=7"),
  role("shop", sourced("shop")),
  file("shop", "limit=0"),
  assigned("cart", "shop"),
);
const NEW_PATHS = all(NO_CART, role("shop", inline("shop", 0)), assigned("shop"));
const SPLIT = all(role("cart", OTHER), role("shop", inline("cart", 0)), assigned("cart", "shop"));

describe("a revert is a conflict, and is not offered,", () => {
  it.each([
    ["if only an unrelated new role has the line", LINE, UNRELATED],
    ["if only a copy of the role has the file", FILE, COPY],
    ["if an unrelated role replaced the one that lost a file", DELETION, NEW_PATHS],
    ["after a rename that changed all paths", LINE, NEW_PATHS],
    [
      "if the role that took another resource has the line in its own",
      LINE,
      all(role("cart", inline("cart", 7)), role("shop", inline("shop", 0), OTHER), assigned("cart", "shop")),
    ],
    [
      "if the role that took another resource has an unused copy of the file",
      FILE,
      all(COPY, role("cart", sourced("cart")), role("shop", OTHER)),
    ],
    [
      "if the renamed role has the line only in another resource",
      LINE,
      all(NO_CART, role("shop", inline("cart", 7), OTHER, inline("shop", 0)), assigned("shop")),
    ],
    [
      "if a copy replaced the role on one node only",
      LINE,
      all(role("cart", inline("cart", 7), OTHER), role("shop", inline("cart", 0)), node(STAGING, ["shop"])),
    ],
    [
      "if the path is now declared on other nodes only",
      LINE,
      all(NO_CART, assigned(), role("shop", inline("cart", 0)), node("web-09", ["shop"])),
    ],
    ["if an added resource has moved and changed", ADDITION, all(SPLIT, role("shop", inline("cart", 7)))],
    ["if main is not valid", LINE, all(SPLIT, node("web-09", ["missing"]))],
  ])("%s", async (_, change, later) => {
    const { reply, edits, isOffered } = await revertAfter(change, later);
    expect({ edits, isOffered }).toEqual({ edits: {}, isOffered: false });
    expect(reply).toContain("revert the later changes first");
  });
});

describe("a revert edits and names the role that has the resource", () => {
  it.each([
    [
      "after a rename",
      FILE,
      all(NO_CART, file("cart", null), role("shop", sourced("cart"), OTHER), file("shop", "limit=0"), assigned("shop")),
      file("shop", "limit=1"),
    ],
    [
      "after a rename, if the change deleted a file",
      DELETION,
      all(NO_CART, role("shop", inline("cart", 1), OTHER), assigned("shop"), role("queue", inline("queue", 1))),
      file("shop", "unused", "old"),
    ],
    [
      "after a split, although an unrelated new role has the line too",
      LINE,
      all(SPLIT, role("queue", inline("queue", 0)), assigned("cart", "shop", "queue")),
      role("shop", inline("cart", 1)),
    ],
    [
      "after a split into an existing role",
      [all(LINE[0], role("shop", inline("shop", 5)), assigned("cart", "shop")), LINE[1]],
      all(role("cart", OTHER), role("shop", inline("shop", 5), inline("cart", 0))),
      role("shop", inline("shop", 5), inline("cart", 1)),
    ],
    [
      "after a split that left an unused copy of the file behind",
      FILE,
      all(SPLIT, role("shop", sourced("cart")), file("shop", "limit=0")),
      file("shop", "limit=1"),
    ],
    [
      "after a split that moved what the change added",
      ADDITION,
      all(SPLIT, role("shop", inline("shop", 5), inline("cart", 0))),
      { "host-roles/shop.yaml": expect.stringMatching(/^(?!.*limit=0).*limit=5/s) },
    ],
  ])("%s", async (_, change, later, expected) => {
    const { reply, message, edits, isOffered } = await revertAfter(change, later);
    expect({ edits, isOffered }).toEqual({ edits: expected, isOffered: true });
    for (const text of [reply, message]) expect(text).toContain("It edits `role:shop`, which has taken over");
  });
});

describe("the revert of a held role", () => {
  it.each([
    ["leaves an unrelated new role alone", LINE, UNRELATED, LINE[0]],
    ["leaves a copy of the role alone", FILE, COPY, file("cart", "limit=1")],
    ["follows a split", LINE, SPLIT, role("shop", inline("cart", 1))],
  ])("%s", async (_, change, later, expected) => {
    const { message, edits } = await revertAfter(change, later, { isHeld: true });
    expect(edits).toEqual(expected);
    expect(message.includes("It edits `role:shop`")).toBe(later === SPLIT);
  });

  it.each([
    ["a rename that changed all paths", NEW_PATHS],
    ["a split that changed the line", all(SPLIT, role("shop", inline("cart", 7)))],
  ])("says that it reverts nothing after %s", async (_, later) => {
    const { reply, edits } = await revertAfter(LINE, later, { isHeld: true });
    expect(edits).toEqual({});
    expect(reply).toContain("nothing is reverted");
  });
});

it("the revert of a held role offers that of the commit, if the release added a node to a group", async () => {
  const group = (...nodes) => ({ "roster/groups/small.yaml": JSON.stringify({ nodes, vars: { limit: "0" } }) });
  const cart = `role: cart
description: Test.
vars: { limit: "1" }
resources: [{ type: file, path: /etc/cart, template: true, content: "limit={{ limit }}" }]
`;
  const files = all({ "host-roles/cart.yaml": cart }, assigned("cart"), group(STAGING));
  const team = await shop({ fleet: { github: { allow_comments: ["rollback"] } }, files });
  const number = await team.land(group(STAGING, PRODUCTION[0]));
  const commit = team.git.main.slice(0, 12);
  await team.command(number, "/rollcall promote");
  await team.command(number, '/rollcall rollback role:cart --reason "the limit is 0"');
  expect((await team.command(number, "/rollcall revert role:cart")).reply).toContain(`/rollcall revert ${commit}`);
});
