import { describe, expect, it } from "vitest";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { startUnit, stopUnit } from "../../../../src/simulation/units/unit-operations.ts";
import { all, failsOn, node, PRODUCTION, role, STAGING, settings, shop } from "../../../support/github/team/shop.ts";
import { Team } from "../../../support/github/team/team.ts";

const NODES = [STAGING, ...PRODUCTION];
const file = (path: string, content: unknown = "x") => ({ type: "file", path, content });
const roleOf = (name: string, resources: readonly object[], keys: object = {}) => ({
  [`host-roles/${name}.yaml`]: JSON.stringify({ resources, ...keys }),
});
const everywhere = (...roles: string[]) => all(...NODES.map((name) => node(name, roles)));

function unitsThatAre(team: Team, status: string): Promise<string[]> {
  return team
    .reconcile()
    .then(({ document }) =>
      (document as { units: { unit: string; standing: string }[] }).units
        .filter(({ standing }) => standing === status)
        .map(({ unit }) => unit),
    );
}

describe("production needs no approval if it gets what it has", () => {
  const [A, B] = [file("/etc/a"), file("/etc/b")];
  const ONCE = { type: "command", id: "once", run: "touch /x", idempotent: false, reason: "test" };
  const split = (keys: object = {}, more: object[] = []) =>
    all(roleOf("api", [A]), roleOf("web", [B, ...more], keys), everywhere("api", "web"));

  it.each([
    { story: "a new order", edits: roleOf("api", [B, A]), waiting: [] },
    { story: "a split role", edits: split(), waiting: [] },
    { story: "a renamed role", edits: all(roleOf("web", [A, B]), everywhere("web")), waiting: [] },
    { story: "an edit", edits: roleOf("api", [B, file("/etc/a", "y")]), waiting: ["role:api"] },
    { story: "a removal", edits: roleOf("api", [A]), waiting: ["role:api"] },
    { story: "a split with an addition", edits: split({}, [file("/etc/c")]), waiting: ["role:api", "role:web"] },
    { story: "a split with other rules", edits: split({ risk: "safe" }), waiting: ["role:api", "role:web"] },
    {
      story: "a command that always runs",
      before: [A, B, ONCE],
      edits: roleOf("api", [B, A, ONCE]),
      waiting: ["role:api"],
    },
  ])("$story leaves $waiting waiting", async ({ before = [A, B], edits, waiting }) => {
    const team = await shop({ files: all(roleOf("api", before), everywhere("api")) });
    const number = await team.land(edits);

    expect(await unitsThatAre(team, "staged")).toEqual(waiting);
    expect(team.plan(number).includes("**After `/rollcall promote`")).toBe(waiting.length > 0);
    expect([team.read("web-01", "/etc/a"), team.read("web-01", "/etc/b")]).toEqual(["x", "x"]);
  });
});

it("the plan of a first run says that its removal must be accepted", async () => {
  const team = new Team(settings({ stages: [] }));
  const absent = { type: "file", path: "/etc/old", state: "absent" };
  const number = await team.open(all(roleOf("api", [absent]), node("web-01", ["api"])));
  expect(team.plan(number)).toContain("After the merge and `/rollcall accept`");

  team.merge(number);
  expect((await team.reconcile()).exitCode).toBe(2);

  const harmless = new Team(settings({ stages: [] }));
  const first = await harmless.land(all(role("api"), node("web-01", ["api"])));
  expect([harmless.plan(first).includes("On merge"), harmless.read("web-01", "/etc/api")]).toEqual([
    true,
    "db=db1\nlimit=1\n",
  ]);
});

it("the correction of a failed change is not advised to revert it", async () => {
  const team = await shop();
  const failed = await team.land(role("api", { db: "db2" }), { faults: [failsOn(STAGING)] });
  const plan = team.plan(await team.open(role("api", { db: "db2", limit: "2" })));

  expect(plan).toContain(`also releases #${failed}`);
  expect(plan).toContain("That work has failed on `stg-01`");
  expect(plan).not.toContain("/rollcall revert");
});

it("a hotfix is not said to release the change that it replaces", async () => {
  const team = await shop({ fleet: { stages: [], github: { allow_comments: ["rollback"] } } });
  const first = await team.land(role("api", { limit: "0" }));
  await team.command(first, '/rollcall rollback --reason "wrong"');
  expect(team.read("web-01", "/etc/api")).toContain("limit=1");

  const plan = team.plan(await team.open(role("api", { limit: "2" })));
  expect(plan).toContain("-limit=1\n+limit=2");
  expect(plan).not.toMatch(/releases #|Held by/);
});

it("a new reader of the secrets is shipped without the work that waits in a role with a secret", async () => {
  const encrypted = (text: string) =>
    `-----BEGIN AGE ENCRYPTED FILE-----\n${btoa(`age-encryption.org/v1\n-> X25519 ${text}\n`)}\n-----END AGE ENCRYPTED FILE-----\n`;
  const [old, again] = ["a", "b"].map((text) => sha256Hex(encrypted(text)).slice(0, 12));
  const withKey = (content: string) =>
    roleOf("api", [file("/etc/key", { secret_ref: "age:key" }), file("/etc/a", content)]);
  const team = await shop({
    files: all(withKey("good"), { "roster/secrets/key.age": encrypted("a") }),
    secrets: { [`age:key@${old}`]: "the-private-key", [`age:key@${again}`]: "the-private-key" },
  });
  await team.land(withKey("broken"));

  const rekey = { "roster/secrets/key.age": encrypted("b"), "roster/secrets/rekeyed": `key ${again} ${old}\n` };
  const number = await team.land(all(rekey, role("mail", { limit: "2" })));
  expect(team.plan(number)).toContain("To ship this change alone, comment `/rollcall promote role:mail`.");

  const { reply } = await team.command(number, "/rollcall promote role:mail");
  expect([team.read("web-01", "/etc/mail"), team.read("web-01", "/etc/a")], reply).toEqual([
    "db=db1\nlimit=2\n",
    "good",
  ]);
});

it("a merge is not done while a later one still has to deliver a part of it", async () => {
  const team = await shop();
  const first = await team.land(all(role("api", { limit: "2" }), role("mail", { limit: "2" })));
  await team.command(first, "/rollcall promote role:mail");
  const second = await team.land(role("api", { db: "db2", limit: "2" }));

  expect(team.read("web-01", "/etc/api")).toContain("limit=1");
  expect(team.status(first)).toContain("### Rollout: applied for `role:mail`");
  expect(team.comments(first).at(-1)).toContain("**Done in production for `role:mail`.**");
  expect(team.comments(first).at(-1)).toContain(`\`role:api\` was changed again by #${second}`);
});

describe("staging waits for a role that only production has", () => {
  const more = "rollout: { after: [role:mail, role:cart] }\n";
  const edits = all(role("api", { limit: "2", more }), role("cart", { limit: "2" }), role("db", { limit: "2" }));
  const merged = async () => {
    const production = PRODUCTION.map((name) => node(name, ["api", "cart", "db", "mail"]));
    const team = await shop({
      files: all(role("api", { more }), role("db"), node(STAGING, ["api", "cart"]), ...production),
    });
    return { team, number: await team.land(all(edits, role("mail", { limit: "2" }))) };
  };

  it("the run is green, and names only that role and its promotion", async () => {
    const { team, number } = await merged();
    expect((await team.reconcile()).exitCode).toBe(0);
    expect(team.status(number)).toContain("### Rollout: waiting for the next stage\n");
    expect(team.status(number)).toContain("web-02 (after its promotion to production) must come first");
    expect(team.status(number).match(/\*\*next:.*/g)).toEqual([
      "**next:** someone with write access comments `/rollcall promote`",
    ]);
  });

  it("one promotion releases that role alone, and the next one the rest", async () => {
    const { team, number } = await merged();
    const limitsOn = (name: string) =>
      ["mail", "api", "cart", "db"].map((own) => /limit=(.)/.exec(team.read(name, `/etc/${own}`) ?? "")?.[1]);

    const { reply } = await team.command(number, "/rollcall promote");
    expect(limitsOn("web-01"), reply).toEqual(["2", "1", "1", "1"]);
    expect(limitsOn(STAGING)).toEqual([undefined, "2", "2", undefined]);

    await team.command(number, "/rollcall promote");
    expect(limitsOn("web-01")).toEqual(["2", "2", "2", "2"]);
  });

  it("the early promotion of the waiting role is refused with the one that helps", async () => {
    const { team, number } = await merged();
    const { reply } = await team.command(number, "/rollcall promote role:api");
    expect(reply).toContain("/rollcall promote role:mail");
    expect(reply).not.toContain("repair");
  });

  it("the headline counts a node that waits", async () => {
    const { team, number } = await merged();
    await team.command(number, "/rollcall promote");
    await team.command(number, "/rollcall promote");
    const next = await team.open(all(role("api", { limit: "3", more }), role("mail", { limit: "3" })));
    expect(team.plan(next)).toMatch(/^### .* on 2 nodes · 1 more waits/m);
  });
});

it("a service that one value of a variable has stopped is not reported for the next", async () => {
  const command = { type: "command", id: "step", run: "stop {{ old }}", creates: "/srv/{{ old }}", undo: "true" };
  const team = await shop({ fleet: { vars: { old: "none" } }, files: roleOf("api", [command]) });
  const wiki = { name: "wiki.service", user: null };
  putFile(team.nodes.get(STAGING), "/etc/systemd/system/wiki.service", "[Service]\nExecStart=/bin/wiki\n");
  startUnit(team.nodes.get(STAGING), wiki);
  team.nodes.get(STAGING).program = (machine, run) => void (run === "stop wiki" && stopUnit(machine, wiki));

  const first = await team.land(settings({ vars: { old: "wiki" } }));
  expect(team.status(first)).toContain("no longer running after this change: wiki.service");

  await team.command(first, "/rollcall pause");
  expect(team.status(await team.land(settings({ vars: { old: "blog" } })))).not.toContain("wiki.service");
});
