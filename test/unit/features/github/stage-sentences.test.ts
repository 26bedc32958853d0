import { describe, expect, it } from "vitest";
import { sha256Hex } from "../../../../src/kit/digest.ts";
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
