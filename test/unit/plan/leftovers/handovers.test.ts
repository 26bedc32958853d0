import { describe, expect, it } from "vitest";
import { MemoryRefs } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { putDirectories } from "../../../../src/simulation/files/file-operations.ts";
import { simulatedImageId } from "../../../../src/simulation/stacks/memory-engine.ts";
import { startUnit } from "../../../../src/simulation/units/unit-operations.ts";
import { ADA, KIM } from "../../../fixtures/removals/edits.ts";
import { LeftoverTeam } from "../../../support/github/team/leftover-team.ts";

const KEYS = "/home/ada/.ssh/authorized_keys";
const SUDOERS = "/etc/sudoers.d/team";
const RULE = "ada ALL=(ALL) ALL";

const role = (...resources) => ({ resources });
const file = (path, content = "x\n", more = {}) => ({ type: "file", path, content, ...more });
const line = (path, text) => ({ type: "line", path, line: text, create: true });
const service = (name) => [
  file(`/etc/systemd/system/${name}.service`, "[Service]\nExecStart=/bin/app\n"),
  { type: "systemd_unit", name: `${name}.service`, state: "started" },
];

const BASE = file("/etc/base");
const OTHER = file("/etc/other");
const FAILS = file("/etc/new", "x", { owner: "nosuch" });
const ADMIN = { type: "user", name: "ada", groups: ["sudo"], authorized_keys: [ADA] };

async function planOf(team: LeftoverTeam, roles): Promise<string> {
  return team.plan(await team.open(team.declare(roles))).replaceAll(/[`\\]/g, "");
}

async function failsWith(team: LeftoverTeam, roles): Promise<string> {
  team.push(team.declare(roles));
  const { exitCode, text } = await team.reconcile({ accept: "a test" });
  expect(exitCode, text).toBe(1);
  return text;
}

describe("a service that another standing role replaces", () => {
  describe.each([
    ["comes first", "a", { a: role(BASE) }],
    ["comes last", "z", { z: role(BASE) }],
    ["is deleted", "a", {}],
  ])("if its role %s", (_how, name, rest) => {
    const start = () => LeftoverTeam.start({ [name]: role(BASE, ...service("old")), m: role(OTHER) }, ["n1", "n2"]);

    it("runs on every node after the new one has failed", async () => {
      const team = await start();
      await failsWith(team, { ...rest, m: role(OTHER, FAILS, ...service("new")) });

      for (const node of team.names) team.expectMachine({ runs: ["old.service"] }, node);
    });

    it("stops in the run that starts the new one, as planned", async () => {
      const team = await start();
      team.merge(await team.open(team.declare({ ...rest, m: role(OTHER, ...service("new")) })));
      const { exitCode, text } = await team.reconcile();

      expect(exitCode, text).toBe(0);
      for (const node of team.names) team.expectMachine({ runs: ["new.service"], stopped: ["old.service"] }, node);
    });
  });
});

it.each([
  ["a line becomes a whole file", [line("/etc/app", "x=1")], [file("/etc/app", "x=1\n")], "/etc/app", "x=1"],
  ["a sudo rule becomes a whole file", [line(SUDOERS, RULE)], [file(SUDOERS, `${RULE}\n`)], SUDOERS, RULE],
  [
    "a line becomes a block",
    [line("/etc/app", "x=1")],
    [{ type: "block", path: "/etc/app", name: "b", content: "x=1\n" }],
    "/etc/app",
    "b\nx=1",
  ],
  [
    "a key's line becomes a key of its account",
    [{ type: "user", name: "ada" }, { type: "directory", path: "/home/ada/.ssh" }, line(KEYS, ADA)],
    [ADMIN],
    KEYS,
    ADA,
  ],
  [
    "an account's keys become a file",
    [ADMIN],
    [{ ...ADMIN, authorized_keys: undefined }, file(KEYS, `${ADA}\n`, { owner: "ada", mode: "0600" })],
    KEYS,
    ADA,
  ],
])("nothing is lost when %s", async (_what, before, after, path, text) => {
  for (const name of ["web", "renamed"]) {
    const team = await LeftoverTeam.start({ web: role(...before) });
    team.push(team.declare({ [name]: role(...after) }));
    await team.applies();

    team.expectMachine({ says: { [path]: text } });
  }
});

it.each([
  ["a line", line(SUDOERS, RULE)],
  ["its mode", { type: "file", path: SUDOERS, mode: "0440" }],
])("the plan asks about a sudoers file of which only %s stays declared", async (_what, part) => {
  const team = await LeftoverTeam.start({ web: role(file(SUDOERS, `${RULE}\nkim ALL=(ALL) ALL\n`)) });
  const plan = await planOf(team, { web: role(part) });

  expect(plan).toContain("only a part of it is still declared");
  expect(plan).not.toContain("--remove");

  await failsWith(team, { web: role(part) });
  expect(team.plan(await team.open(await team.answerLeftover("n1", "web", "keep")))).not.toContain("Blocked by");
});

it("a sudoers file that a failed change has renamed comes back", async () => {
  const team = await LeftoverTeam.start({ web: role(file(SUDOERS, `${RULE}\n`)) });
  await failsWith(team, { web: role(file(`${SUDOERS}2`, `${RULE}\n`), FAILS) });

  team.expectMachine({ has: [SUDOERS], lacks: [`${SUDOERS}2`] });
});

it("the rollback of an adoption leaves the access that the node had", async () => {
  const access = [ADMIN, file(SUDOERS, `${RULE}\n`)];
  const team = await LeftoverTeam.start({ web: role(BASE, ...access) });
  team.node.owned = [];
  Object.assign(team.record, new MemoryRefs());
  team.push(team.declare({ web: role(BASE) }));
  await team.applies();

  const number = await team.land(team.declare({ web: role(BASE, ...access, OTHER) }));
  expect((await team.command(number, "/rollcall rollback --reason wrong")).exitCode).toBe(0);

  team.expectMachine({ has: [SUDOERS], lacks: [OTHER.path], says: { [KEYS]: ADA }, groups: { ada: "sudo" } });
});

it("the rollback of a grant to an existing account withdraws only that grant", async () => {
  const team = await LeftoverTeam.start({ web: role(BASE, { ...ADMIN, groups: [] }) });
  team.node.owned = [];
  Object.assign(team.record, new MemoryRefs());
  team.push(team.declare({ web: role(BASE) }));
  await team.applies();

  const number = await team.land(team.declare({ web: role(BASE, { ...ADMIN, authorized_keys: [ADA, KIM] }, OTHER) }));
  expect((await team.command(number, "/rollcall rollback --reason wrong")).exitCode).toBe(0);

  team.expectMachine({ says: { [KEYS]: ADA }, omits: { [KEYS]: KIM }, groups: { ada: "" } });
});

it("a sudoers file is withdrawn although another one has some of its rules", async () => {
  const [own, shared] = [file(SUDOERS, `${RULE}\n`), file(`${SUDOERS}2`, `${RULE}\nkim ALL=(ALL) ALL\n`)];
  const team = await LeftoverTeam.start({ web: { ...role(own, shared), on_release: "keep" } });
  team.push(team.declare({ web: { ...role(own), on_release: "keep" } }));
  await team.applies();

  team.expectMachine({ has: [own.path], lacks: [shared.path] });
});

it("a replaced service runs on although its role starts another, and an unchanged role requires that role", async () => {
  const b = { ...role(file("/etc/b")), requires: ["a"] };
  const team = await LeftoverTeam.start({ a: role(BASE, ...service("old")), b, d: role(OTHER) });
  await failsWith(team, { a: role(BASE, ...service("extra")), b, d: role(OTHER, FAILS, ...service("new")) });

  team.expectMachine({ runs: ["old.service"] });
});

it("a service that moves to a failing role keeps its former settings", async () => {
  const team = await LeftoverTeam.start({ a: role(BASE, file("/etc/api.conf"), ...service("api")), b: role(OTHER) });
  await failsWith(team, { a: role(BASE), b: role(OTHER, FAILS, file("/etc/api2.conf"), ...service("api")) });

  team.expectMachine({ has: ["/etc/api.conf"], runs: ["api.service"] });
});

it("a service that moves to a failing role keeps the settings that its old role declares absent", async () => {
  const team = await LeftoverTeam.start({ a: role(BASE, file("/etc/api.conf"), ...service("api")), b: role(OTHER) });
  const absent = { type: "file", path: "/etc/api.conf", state: "absent" };
  await failsWith(team, { a: role(BASE, absent), b: role(OTHER, FAILS, file("/etc/api2.conf"), ...service("api")) });

  team.expectMachine({ has: ["/etc/api.conf"], runs: ["api.service"] });
});

it.each([{}, { id: "rule" }])(
  "an admin who is deleted after the failed rename of her role loses her sudoers file %j",
  async (keys) => {
    const rule = file(SUDOERS, `${RULE}\n`, { mode: "0440" });
    const team = await LeftoverTeam.start({ old: role(BASE, OTHER, ADMIN, rule) });
    await failsWith(team, { new: role(BASE, OTHER, ADMIN, { ...rule, ...keys }, FAILS) });
    team.push(team.declare({ new: role(BASE) }));
    await team.applies();

    team.expectMachine({ has: [BASE.path], lacks: [OTHER.path, SUDOERS] });
    expect(team.read("n1", KEYS) ?? "").not.toContain("ada@");
  },
);

it("a rollback gives a path back the attributes that the release was the first to state", async () => {
  const team = await LeftoverTeam.start({ web: role(BASE) });
  const number = await team.land(team.declare({ web: role({ ...BASE, mode: "0600", owner: "ops" }) }));
  const { exitCode, reply } = await team.command(number, "/rollcall rollback --reason wrong");

  expect(exitCode, reply).toBe(0);
  expect(team.node.files.get(BASE.path)).toMatchObject({ mode: "0644", owner: "root" });
  expect((await team.audit()).body).not.toContain(BASE.path);
});

it("the rollback of a renamed sudoers file keeps its rule", async () => {
  const team = await LeftoverTeam.start({ web: role(file(SUDOERS, `${RULE}\n`)) });
  const number = await team.land(team.declare({ web: role(file(`${SUDOERS}2`, `${RULE}\n`), OTHER) }));
  await team.command(number, "/rollcall rollback --reason wrong");

  team.expectMachine({ lacks: [OTHER.path] });
  expect([team.read("n1", SUDOERS), team.read("n1", `${SUDOERS}2`)]).toContain(`${RULE}\n`);
});

it("the plan asks before several keys of rollcall's own account stay undeclared", async () => {
  const team = await LeftoverTeam.start({ web: role(BASE) });
  putDirectories(team.node, "/home/ops");
  team.push(team.declare({ web: role(BASE, { type: "user", name: "ops", authorized_keys: [ADA, KIM] }) }));
  await team.applies();

  expect(await planOf(team, { web: role(BASE) })).toContain("user:ops (it is rollcall");
});

it("a resource cannot be declared again while the answer about it stands", async () => {
  const seed = file("/etc/db.json", "[]", { create_only: true });
  const team = await LeftoverTeam.start({ web: role(BASE, seed) });
  await failsWith(team, { web: role(BASE) });
  team.push(await team.answerLeftover("n1", "web", "remove"));
  await team.applies();

  expect(await planOf(team, { web: role(BASE, seed) })).toMatch(/Blocked by.*file:\/etc\/db.json is declared again/s);
  expect(await failsWith(team, { web: role(BASE, seed) })).toContain("delete its answer");
});

it("access that waits with its role's removal is named", async () => {
  const team = await LeftoverTeam.start({ a: role(...service("old"), ADMIN) });

  expect(await failsWith(team, { b: role(FAILS) })).toContain("user:ada still grants revoked access");
  expect((await team.audit()).body).toContain("user:ada still grants revoked access");
});

it("a service that only its socket has started is stopped with its role", async () => {
  const socket = [
    file("/etc/systemd/system/api.socket", "[Socket]\nListenStream=8000\n"),
    { type: "systemd_unit", name: "api.socket", state: "started" },
  ];
  const team = await LeftoverTeam.start({ web: role(BASE, service("api")[0], ...socket) });
  startUnit(team.node, { name: "api.service", user: null });
  team.expectMachine({ runs: ["api.service"] });

  team.merge(await team.open(team.declare({ web: role(BASE) })));
  expect((await team.reconcile()).exitCode).toBe(0);
  team.expectMachine({ stopped: ["api.service", "api.socket"], lacks: ["/etc/systemd/system/api.service"] });
});

describe("a stack that another of its role replaces", () => {
  const stack = (team: LeftoverTeam, name: string) => ({
    ...team.declare({}),
    ...team.declare({ web: role({ type: "compose", name, source: name, holds_data: [] }) }),
    [`host-roles/web/files/${name}/compose.yaml`]: `services: { app: { image: "${name}:1", restart: always } }`,
  });
  const running = ({ node }: LeftoverTeam) =>
    node.engine.containers.filter(({ isRunning }) => isRunning).map(({ stack }) => stack);

  async function start(): Promise<LeftoverTeam> {
    const team = await LeftoverTeam.start({ web: role(BASE) });
    team.node.engine.state = "running";
    team.push(stack(team, "old"));
    await team.applies();
    return team;
  }

  it("keeps running if the new one crashes", async () => {
    const team = await start();
    team.node.engine.crashing.set(simulatedImageId("new:1"), { afterMs: 0, says: "" });
    team.push(stack(team, "new"));

    expect((await team.reconcile({ accept: "a test" })).exitCode).toBe(1);
    expect(running(team)).toContain("old");
    team.expectMachine({ has: ["/srv/old/compose.yaml"] });
  });

  it("keeps running if a change without a stack fails", async () => {
    const team = await start();
    await failsWith(team, { web: role(...service("new"), FAILS) });

    expect(running(team)).toEqual(["old"]);
  });

  it("goes in the same run, as planned, once the new one runs", async () => {
    const team = await start();
    const number = await team.open(stack(team, "new"));
    expect(team.plan(number)).toMatch(/Removes.*compose:old/);

    team.merge(number);
    expect((await team.reconcile()).exitCode).toBe(0);
    expect(running(team)).toEqual(["new"]);
    team.expectMachine({ lacks: ["/srv/old/compose.yaml"] });
  });
});

it("the rename of a sudoers file asks nothing", async () => {
  const team = await LeftoverTeam.start({ web: role(file(SUDOERS, `${RULE}\n`)) });
  team.merge(await team.open(team.declare({ web: role(file(`${SUDOERS}2`, `${RULE}\n`)) })));

  expect((await team.reconcile()).exitCode).toBe(0);
  team.expectMachine({ has: [`${SUDOERS}2`], lacks: [SUDOERS] });
});

it("a line stays when the block that had it goes", async () => {
  const block = { type: "block", path: SUDOERS, name: "b", create: true, content: `${RULE}\nkim ALL=(ALL) ALL\n` };
  const team = await LeftoverTeam.start({ web: role(block) });
  team.push(team.declare({ web: role(line(SUDOERS, RULE)) }));
  await team.applies();

  team.expectMachine({ says: { [SUDOERS]: RULE }, omits: { [SUDOERS]: "kim" } });
});

it("a block stays, and raises a question, while another role declares one of its lines", async () => {
  const block = { type: "block", path: SUDOERS, name: "b", create: true, content: `${RULE}\nkim ALL=(ALL) ALL\n` };
  const team = await LeftoverTeam.start({ web: role(block) });

  expect(await failsWith(team, { renamed: role(line(SUDOERS, RULE)) })).toContain("only a part of it");
  team.expectMachine({ says: { [SUDOERS]: RULE } });
});

it("an account gets keys although its .ssh is declared without a group", async () => {
  const directory = { type: "directory", path: "/home/ada/.ssh", owner: "ada", mode: "0700" };
  const team = await LeftoverTeam.start({ web: role({ type: "user", name: "ada" }, directory) });
  team.push(team.declare({ web: role(ADMIN, directory) }));
  await team.applies();

  team.expectMachine({ says: { [KEYS]: ADA } });
});

describe.each([
  ["file", "directory"],
  ["file", "link"],
  ["link", "file"],
  ["link", "directory"],
])("a %s that becomes a %s", (from, to) => {
  const kinds = {
    file: file("/etc/app"),
    directory: { type: "directory", path: "/etc/app" },
    link: { type: "link", path: "/etc/app", target: BASE.path },
  };

  it("is replaced, and nothing of it is left over", async () => {
    const team = await LeftoverTeam.start({ web: role(BASE, kinds[from]) });
    team.merge(await team.open(team.declare({ web: role(BASE, kinds[to]) })));
    const { exitCode, text } = await team.reconcile();

    expect([exitCode, team.node.files.get("/etc/app").type], text).toEqual([0, to]);
    expect(team.node.owned.filter(({ removal }) => removal.path === "/etc/app")).toMatchObject([
      { type: to, origin: "added" },
    ]);
  });

  it("comes back if the change fails", async () => {
    const team = await LeftoverTeam.start({ web: role(BASE, kinds[from]) });
    await failsWith(team, { web: role(BASE, kinds[to], FAILS) });

    expect(team.node.files.get("/etc/app").type).toBe(from);
  });
});

describe("a role that is refused before its first step", () => {
  it.each([
    ["declares another path", { a: role(BASE), b: role(OTHER) }],
    ["is deleted", { a: role(BASE) }],
  ])("has taken nothing over when it %s", async (_how, roles) => {
    const team = await LeftoverTeam.start({ a: role(BASE) });
    const { files, commands } = team.node;
    commands.set("test ! -e /etc/found", { exitCode: 1, output: "" });
    files.put("/etc/found", files.get("/etc/base"));
    await failsWith(team, {
      a: role(BASE),
      b: role({ type: "assert", name: "is free", check: "test ! -e /etc/found" }, file("/etc/found")),
    });

    team.push(team.declare(roles));
    const { exitCode, text } = await team.reconcile({ accept: "a test" });
    expect([exitCode, text]).toEqual([0, expect.not.stringContaining("/etc/found")]);
    expect(files.get("/etc/found")).toEqual(files.get("/etc/base"));
  });
});
