// Which part of the plan comment shows which work, in a fleet that is not at rest.
import { describe, expect, it } from "vitest";
import { libraryFiles } from "../../../../src/desired/vendor/library-files.ts";
import { all, failsOn, node, role, STAGING, settings, shop, valuesOn } from "../../../support/github/team/shop.ts";
import { HOUR, type Team } from "../../../support/github/team/team.ts";

const NO_STAGES = { stages: [] };
const DROP = "  - { type: command, id: drop, run: dropdb old, creates: /var/lib/dropped }\n";
const SERVICE = `  - { type: file, path: /etc/systemd/system/api.service, content: "[Service]\\nExecStart=/bin/api\\n" }
  - { type: systemd_unit, name: api.service, state: started, restart_on: [file:/etc/api] }
`;

/** Returns the unfolded sections of a plan comment by their titles. */
function partsOf(team: Team, number: number) {
  const text = team.plan(number).replace(team.status(number), "").split("<details>")[0];
  const between = (start: RegExp) => text.split(start)[1]?.split(/^#### |^\*\*(?:Due anyway|Not now)/m)[0] ?? "";
  return {
    text,
    headline: /^### (.*)/m.exec(text)[1],
    own: between(/^#### This change$/m),
    released: between(/^#### This merge releases /m),
    due: between(/^\*\*Due anyway:?\*\*/m),
    backlog: between(/^\*\*Not now:?\*\*/m),
  };
}

const changedLines = (text: string) => text.match(/^[-+]\w.*/gm) ?? [];

function markedDown(team: Team, name: string, roles?: readonly string[]) {
  const since = new Date(team.world.now).toISOString();
  const [[path, text]] = Object.entries(node(name, roles));
  return { [path]: `${text}down: { reason: dead disk, by: ana, since: "${since}", recheck: never }\n` };
}

describe("beside a node that is marked down", () => {
  async function withBacklog(fleet = {}) {
    const team = await shop({ fleet });
    await team.land(markedDown(team, "web-02"));
    const missed = await team.land(role("cart", { db: "db2" }));
    await team.command(missed, "/rollcall promote");
    expect([valuesOn(team, "web-01", "db")[1], valuesOn(team, "web-02", "db")[1]]).toEqual(["db2", "db1"]);
    return { team, missed };
  }

  it.each([
    ["with stages", {}],
    ["without stages", NO_STAGES],
  ])("a change %s shows only its own lines, and the backlog in one line", async (_, fleet) => {
    const { team, missed } = await withBacklog(fleet);
    const number = await team.land(role("cart", { db: "db2", limit: "9" }));
    const { text, backlog } = partsOf(team, number);

    expect(changedLines(text)).toEqual(["-limit=1", "+limit=9"]);
    expect(text).toMatch(/\*\*When it returns:\*\* `web-02`, marked down until \S+ \(dead disk\)/);
    expect(backlog).toContain(`role \`cart\`, from #${missed}, on \`web-02\``);
    expect(team.comments(number).join()).not.toContain("/rollcall revert");
    expect(team.status(number)).toContain("**Not now:** `web-02` is marked down");
  });

  it("a refactoring changes no node, and nothing advises a revert", async () => {
    const { team } = await withBacklog();
    const renamed = role("cart", { db: "db2" })["host-roles/cart.yaml"].replace("role: cart", "role: basket");
    const roles = ["api", "basket", "mail"];
    const number = await team.land({
      ...all(node(STAGING, roles), node("web-01", roles)),
      "roster/nodes/web-02.yaml": team.git.files()["roster/nodes/web-02.yaml"].replace("cart", "basket"),
      "host-roles/cart.yaml": null,
      "host-roles/basket.yaml": renamed,
    });

    const { headline, text } = partsOf(team, number);
    expect([headline, changedLines(text)]).toEqual(["No node changes", []]);
    expect(team.comments(number).join()).not.toContain("/rollcall revert");
  });

  it("a command for that node alone is shown, and it runs when the mark lapses", async () => {
    const team = await shop({ fleet: NO_STAGES, files: { ...role("db"), ...node("db-01", ["db"]) } });
    await team.land(markedDown(team, "db-01", ["db"]));
    const number = await team.land(role("db", { more: DROP }));
    const { headline, text } = partsOf(team, number);
    expect(headline).toBe("Changes no node now · later changes 1 resource on 1 node · ⚠️ irreversible, runs 1 command");
    expect(text).toMatch(/\*\*Runs on nodes\*\* `db-01`.*`dropdb old`.*When it returns/s);

    const hasRun = () => team.nodes.get("db-01").files.get("/var/lib/dropped") !== undefined;
    expect(hasRun()).toBe(false);
    team.world.now += 31 * 24 * HOUR;
    await team.reconcile({ isScheduled: true });
    expect(hasRun()).toBe(true);
  });

  it("marking it up releases its backlog, and the status says so", async () => {
    const { team, missed } = await withBacklog();
    const number = await team.land(node("web-02"));
    const { released, headline } = partsOf(team, number);

    expect(headline).toContain(`releases #${missed} too`);
    expect([released.split("\n")[0], changedLines(released)]).toEqual([
      `#${missed}: role \`cart\` on \`web-02\``,
      ["-db=db1", "+db=db2"],
    ]);
    expect(team.status(number)).toContain("### Rollout: releases earlier work");
    expect(team.status(number)).toContain("`role:cart` is on 3 of 3 nodes");
  });
});

describe("after a failed canary", () => {
  it("a one-word fix shows the command of the earlier change that it releases", async () => {
    const team = await shop({ fleet: NO_STAGES });
    const failed = await team.land(role("cart", { db: "typo", more: DROP }), { faults: [failsOn(STAGING)] });
    const { headline, own, released, text } = partsOf(team, await team.open(role("cart", { more: DROP })));

    expect(headline).toMatch(new RegExp(`on 3 nodes · ⚠️ irreversible, runs 1 command, releases #${failed} too`));
    expect([changedLines(own), own.includes("Nodes already have this")]).toEqual([["-db=typo", "+db=db1"], true]);
    expect([released.includes("`dropdb old`"), own.includes("dropdb")]).toEqual([true, false]);
    expect(text).toMatch(new RegExp(`\\*\\*No rollback\\*\\* \`command:drop\`.*, from #${failed}`));
  });

  it("the revert says that nodes already have it, and claims no restart", async () => {
    const team = await shop({ fleet: NO_STAGES, files: role("api", { more: SERVICE }) });
    await team.land(role("api", { db: "typo", more: SERVICE }), { faults: [failsOn(STAGING)] });
    const { headline } = partsOf(team, await team.open(role("api", { more: SERVICE })));
    expect(headline).toBe("No node changes · nodes already have this");
  });
});

describe("a change of no role", () => {
  it("that drops the approval releases what waits for it", async () => {
    const team = await shop();
    const waiting = await team.land(role("cart", { more: DROP }));
    const stages = [{ name: "staging", match: ["label:env=staging"] }, { name: "production" }];
    const { released } = partsOf(team, await team.open(settings({ stages })));
    expect(released).toMatch(new RegExp(`^#${waiting}: role \`cart\` on \`web-01 web-02\`.*dropdb old`, "s"));
  });

  it("that moves a node to staging releases what staging has", async () => {
    const team = await shop();
    const waiting = await team.land(role("cart", { db: "db2" }));
    const moved = {
      "roster/nodes/web-02.yaml": node("web-02")["roster/nodes/web-02.yaml"].replace("production", "staging"),
    };
    const { released, backlog } = partsOf(team, await team.open(moved));
    expect(released).toMatch(new RegExp(`^#${waiting}: role \`cart\` on \`web-02\``));
    expect(backlog).toContain("on `web-01`: production waits for approval");
  });

  it("that turns on healing shows the edit that it overwrites", async () => {
    const team = await shop();
    team.write("web-01", "/etc/api", "edited\n");
    await team.audit();
    const { text, released } = partsOf(team, await team.open(settings({ drift: { heal: true } })));
    expect(text).toMatch(/\*\*Overwrites manual changes\*\* `file:\/etc\/api` of role `api` on `web-01`/);
    expect(released).toContain("role `api` on `web-01`");
  });
});

it("work that main would do just as soon gets one line, and keeps its command", async () => {
  const team = await shop({ fleet: NO_STAGES });
  const other = await team.open(role("api", { db: "db2", more: DROP }));
  team.merge(other);
  const { headline, own, due, text } = partsOf(team, await team.open(role("mail", { limit: "9" })));

  expect(headline).toContain(`Changes 1 file on 3 nodes · due anyway: changes 2 resources on 3 nodes (#${other})`);
  expect([changedLines(own), changedLines(text)]).toEqual(Array(2).fill(["-limit=1", "+limit=9"]));
  expect(due).toMatch(new RegExp(`role \`api\` on .*, from #${other}.*\`dropdb old\``, "s"));
});

it("a direct push that a run holds is not called due, and stays held after the merge", async () => {
  const team = await shop({ fleet: NO_STAGES, files: role("api", { more: SERVICE }) });
  team.push(role("api", { db: "db2", more: SERVICE }));
  await team.reconcile();
  const number = await team.land(role("mail", { limit: "9" }));
  const { headline, due, backlog } = partsOf(team, number);

  expect([valuesOn(team, "web-01", "db")[0], valuesOn(team, "web-01", "limit")[2]]).toEqual(["db1", "9"]);
  expect([headline.includes("restarts"), due]).toEqual([false, ""]);
  expect(backlog).toMatch(/role `api`, from commit .*: held until someone accepts a direct push/);
});

it("an edit that the change's visit overwrites belongs to this change", async () => {
  const team = await shop({ fleet: NO_STAGES });
  team.write("web-01", "/etc/api", "edited\n");
  await team.audit();
  const number = await team.open(role("api", { more: "  - { type: file, path: /etc/more, content: x }\n" }));
  const { text, released, due } = partsOf(team, number);
  expect(text).toMatch(/\*\*Overwrites manual changes\*\* `file:\/etc\/api` of role `api` on `web-01`: /);
  expect([released, due]).toEqual(["", ""]);
});

it("a line that two waiting changes edit is shown as the nodes get it, and labelled", async () => {
  const team = await shop();
  await team.land(role("cart", { db: "db2" }));
  const { own, released } = partsOf(team, await team.open(role("cart", { db: "db3" })));
  expect([changedLines(own), changedLines(released)]).toEqual([
    ["-db=db2", "+db=db3"],
    ["-db=db1", "+db=db3"],
  ]);
  expect(released).toContain("together with this change");
});

it.each([
  ["on_release: remove\n", "**Setting** `on_release` of role `cart`: not set → `remove`"],
  ["mode: observe\n", "**Setting** `mode` of role `cart`: `enforce` → `observe`"],
  ['drain: { out: "true", in: "true; reboot" }\n', "true; reboot"],
])("the key %j of a role is shown although no item changes", async (more, expected) => {
  const team = await shop();
  expect(partsOf(team, await team.open(role("cart", { more }))).text).toContain(expected);
});

describe("a role of the library", () => {
  const SSHD = Object.fromEntries(Object.entries(libraryFiles()).filter(([path]) => path.includes("/sshd")));
  const ROLES = ["api", "cart", "mail", "sshd"];
  const edited = { ...SSHD, "host-roles/sshd.yaml": `${SSHD["host-roles/sshd.yaml"]}# Edited.\n` };

  it.each([
    ["unedited", SSHD, true],
    ["edited", edited, false],
  ])("that is %s is summarized only if it equals the shipped one", async (_, files, isSummarized) => {
    const team = await shop();
    const { text } = partsOf(team, await team.open({ ...files, ...node(STAGING, ROLES) }));
    expect([text.includes("unedited from rollcall's library"), text.includes("**Runs on nodes**")]).toEqual([
      isSummarized,
      !isSummarized,
    ]);
  });

  it("shows the commands of an update", async () => {
    const team = await shop();
    const older = SSHD["host-roles/sshd.yaml"].replace(/^description: .*/m, "description: An earlier one.");
    team.push({ ...SSHD, "host-roles/sshd.yaml": older, ...node(STAGING, ROLES) });
    const { text } = partsOf(team, await team.open(SSHD));
    expect(text).toContain("**Runs on nodes**");
  });
});

it("a change of a file that work which is due anyway changes too is still the headline", async () => {
  const team = await shop({ fleet: NO_STAGES });
  team.merge(await team.open(role("api", { db: "db2" })));
  const { headline, own } = partsOf(team, await team.open(role("api", { db: "db2", limit: "9" })));
  expect(headline).toMatch(/^Changes 1 file on 3 nodes · due anyway: changes 1 file on 3 nodes/);
  expect(changedLines(own)).toEqual(["-limit=1", "+limit=9"]);
});

it("a refactoring of a role that awaits promotion says that it only releases the earlier change", async () => {
  const team = await shop();
  const waiting = await team.land(role("cart", { db: "db2" }));
  const text = role("cart", { db: "db2", more: "    template: true\n" })["host-roles/cart.yaml"];
  const number = await team.open({
    "host-roles/cart.yaml": `vars: { store: db2 }\n${text.replace("db2", "{{ store }}")}`,
  });
  expect(partsOf(team, number).headline).toContain(
    `Changes no node itself, but releases earlier work: changes 1 file on 2 nodes · ⚠️ releases #${waiting} too`,
  );
});

it("a warning is unfolded only in the plan of the change that causes it", async () => {
  const team = await shop({ fleet: NO_STAGES });
  const first = await team.land(role("api", { more: SERVICE }));
  expect(partsOf(team, first).text).toMatch(/\*\*1 warning\*\*\n- \*\*not-enabled/);

  const second = await team.open(role("api", { db: "db2", more: `\n${SERVICE}` }));
  expect(partsOf(team, second).text).not.toContain("not-enabled");
  expect(team.plan(second)).toMatch(/<summary>1 older warning<\/summary>\n\n- \*\*not-enabled/);
});

describe("an unapproved command for a node that is marked down", () => {
  async function waiting() {
    const team = await shop({ files: { ...role("db"), ...node("db-01", ["db"]) } });
    await team.land(markedDown(team, "db-01", ["db"]));
    const number = await team.land(role("db", { more: DROP }));
    return { team, number };
  }

  it("is said to need a promotion", async () => {
    const { team, number } = await waiting();
    expect(partsOf(team, number).text).toMatch(/When it returns:.*marked down until.*production needs a promotion/);
  });

  it.each([
    ["another change of its role", () => role("db", { limit: "2", more: DROP })],
    [
      "a rename of its role",
      (team) => ({
        "host-roles/db.yaml": null,
        "host-roles/store.yaml": role("db", { more: DROP })["host-roles/db.yaml"].replace("role: db", "role: store"),
        "roster/nodes/db-01.yaml": team.git.files()["roster/nodes/db-01.yaml"].replace(/\bdb\b(?!-)/, "store"),
      }),
    ],
    [
      "the end of approvals",
      (team) => ({
        "roster/fleet.yaml": team.git.files()["roster/fleet.yaml"].replace(/,\s*"approval": ?"manual"/, ""),
      }),
    ],
  ])("is unfolded in the plan of %s", async (_, edits) => {
    const { team } = await waiting();
    const { headline, released } = partsOf(team, await team.open(edits(team)));
    expect(headline).toMatch(/irreversible.*runs 1 command, releases/);
    expect(released).toContain("`dropdb old`");
  });

  it("is only a backlog for a change of another role", async () => {
    const { team } = await waiting();
    expect(partsOf(team, await team.open(role("cart", { limit: "2" }))).text).not.toContain("dropdb");
  });
});

it("enforcing a role that only observed releases no earlier commit", async () => {
  const observing = role("motd")["host-roles/motd.yaml"].replace("resources:", "mode: observe\nresources:");
  const roles = ["api", "cart", "mail", "motd"];
  const team = await shop({ files: { "host-roles/motd.yaml": observing, ...node("web-01", roles) } });
  const number = await team.land(role("motd"));
  expect(team.comments(number).join()).toContain("/rollcall promote");
  expect(team.comments(number).join()).not.toContain("/rollcall revert");
});

it("no promotion is needed for a role that is renamed beside a node that is marked down", async () => {
  const team = await shop({ files: all(role("db"), node("db-01", ["db"]), node("db-02", ["db"])) });
  await team.land(markedDown(team, "db-01", ["db"]));
  const number = await team.land({
    "host-roles/db.yaml": null,
    "host-roles/store.yaml": role("db")["host-roles/db.yaml"].replace("role: db", "role: store"),
    "roster/nodes/db-01.yaml": team.git.files()["roster/nodes/db-01.yaml"].replace(/\bdb\b(?!-)/, "store"),
    ...node("db-02", ["store"]),
  });
  expect(team.status(number)).toContain("| `role:store` | – | 1 of 2 |");
  await team.reconcile();
  expect(team.status(number)).not.toContain("/rollcall promote");
});
