// Removals that meet a failure, a rollback, a node that is down, and a second node.
import { expect, it } from "vitest";
import { ADA } from "../../../fixtures/removals/edits.ts";
import { LeftoverTeam } from "../../../support/github/team/leftover-team.ts";

const file = (path: string, more: object = {}) => ({ type: "file", path, content: "x\n", ...more });
const BASE = file("/etc/base");
const UNIT_FILE = "/etc/systemd/system/api.service";
const SERVICE = [
  file(UNIT_FILE, { content: "[Service]\nExecStart=/bin/api\n[Install]\nWantedBy=multi-user.target\n" }),
  { type: "systemd_unit", name: "api.service", state: "started", enabled: true },
];
const ADMIN = { type: "user", name: "ada", groups: ["sudo"], authorized_keys: [ADA] };
const JOB = { type: "cron", name: "billing", schedule: "0 3 * * *", run: "true" };
const SSHD = "/etc/ssh/sshd_config.d/a.conf";

const web = (...resources: object[]) => ({ web: { resources } });
const textOf = (team: LeftoverTeam, number: number) => team.plan(number).replaceAll(/[`\\]/g, "");
const headlineOf = (team: LeftoverTeam, number: number) => /^### (.*)/m.exec(textOf(team, number))[1];

it("the headline says what is withdrawn, removed and stopped", async () => {
  const team = await LeftoverTeam.start(web(BASE, ADMIN, ...SERVICE));
  const headline = headlineOf(team, await team.open(team.declare(web(BASE))));

  expect(headline).toContain(`Withdraws access of ada, removes file:${UNIT_FILE} and stops api on 1 node`);
});

it("a failed change brings back what it has removed, except access", async () => {
  const team = await LeftoverTeam.start(web(BASE, ADMIN, JOB, ...SERVICE));
  team.push(team.declare(web(BASE, file("/etc/new", { owner: "nosuch" }))));
  const { exitCode, text } = await team.reconcile({ accept: "a test" });

  expect([exitCode, text]).toEqual([1, expect.stringContaining("rolled back")]);
  team.expectMachine({ has: [UNIT_FILE, "/etc/cron.d/rollcall-billing"], runs: ["api.service"], groups: { ada: "" } });
  team.expectMachine({ omits: { "/home/ada/.ssh/authorized_keys": "ada@" } });

  team.push(team.declare(web(BASE, file("/etc/new"))));
  await team.applies();
  team.expectMachine({ lacks: [UNIT_FILE, "/etc/cron.d/rollcall-billing"], stopped: ["api.service"] });
});

it("a question is asked once for all nodes, and its answer in the same pull request passes", async () => {
  const team = await LeftoverTeam.start(web(BASE, file(SSHD)), ["n1", "n2"]);
  const number = await team.open(team.declare(web(BASE)));
  expect(textOf(team, number).match(/node leftover .*? --keep/g)).toEqual([
    `node leftover n1,n2 web file:${SSHD} --keep`,
  ]);

  const checkout = team.pull(number).headSha;
  await team.edit(number, await team.answerLeftover("n1,n2", "web", "remove", { id: `file:${SSHD}`, checkout }));
  expect(headlineOf(team, number)).toContain(`Removes file:${SSHD} on 2 nodes`);

  team.merge(number);
  expect((await team.reconcile()).exitCode).toBe(0);
  team.expectMachine({ lacks: [SSHD] }, "n2");
});

it("the plan asks if only one of two nodes had the file before", async () => {
  const team = await LeftoverTeam.start(web(BASE), ["n1", "n2"]);
  team.nodes.get("n2").files.put("/etc/motd", team.node.files.get("/etc/base"));
  team.push(team.declare(web(BASE, file("/etc/motd"))));
  await team.applies();

  expect(textOf(team, await team.open(team.declare(web(BASE))))).toContain(
    "rollcall node leftover n2 web file:/etc/motd --keep",
  );
});

it("an open question fails no later plan, holds the role's other removals, and its answer shows them", async () => {
  const team = await LeftoverTeam.start(web(BASE, file(SSHD), JOB));
  team.push(team.declare(web(BASE, JOB)));
  await team.reconcile({ accept: "a test" });

  const later = await team.open(team.declare(web(BASE)));
  expect(textOf(team, later)).not.toContain("Blocked by");
  expect(textOf(team, later)).toContain("stays until the questions about its role are answered");
  team.merge(later);
  expect((await team.reconcile({ accept: "a test" })).exitCode).toBe(1);
  team.expectMachine({ has: ["/etc/cron.d/rollcall-billing"] });

  const answer = await team.open(await team.answerLeftover("n1", "web", "keep", { id: `file:${SSHD}` }));
  expect(headlineOf(team, answer)).toContain("Removes cron:billing");
  team.merge(answer);
  await team.applies();
  team.expectMachine({ has: [SSHD], lacks: ["/etc/cron.d/rollcall-billing"] });
});

it("the question of a node that has been unreachable since its merge fails no later plan", async () => {
  const team = await LeftoverTeam.start(web(BASE, file(SSHD)), ["n1", "n2"]);
  team.push(team.declare(web(BASE)));
  await team.reconcile({ accept: "a test", faults: [{ node: "n2", fault: "unreachable" }] });

  expect(textOf(team, await team.open(team.declare(web(BASE, file("/etc/new")))))).not.toContain("Blocked by");
});

it("a rollback removes what the release added, and keeps what would ask", async () => {
  const team = await LeftoverTeam.start(web(BASE));
  const number = await team.land(team.declare(web(BASE, JOB, file(SSHD), file("/etc/keys", { create_only: true }))));

  const answered = await team.command(number, "/rollcall rollback --reason wrong");

  expect(answered.exitCode, JSON.stringify(answered)).toBe(0);
  team.expectMachine({ has: [SSHD, "/etc/keys"], lacks: ["/etc/cron.d/rollcall-billing"] });
});

it("the plan for a node that leaves the roster names what keeps running", async () => {
  const team = await LeftoverTeam.start(web(JOB, ...SERVICE), ["n1", "n2"]);

  expect(textOf(team, await team.open({ "roster/nodes/n2.yaml": null }))).toContain(
    "cron:billing, systemd_unit:api.service keep running",
  );
});

it("an existing path keeps the attributes that are omitted, and a later change of them is drift", async () => {
  const team = await LeftoverTeam.start(web(BASE));
  const { files } = team.node;
  files.put("/etc/dumps", { ...files.get("/etc"), mode: "0700", owner: "www-data" });
  files.put("/etc/app", { ...files.get("/etc/base"), mode: "0600", owner: "www-data" });
  const attributesOf = (path: string) => `${files.get(path).mode} ${files.get(path).owner}`;

  const directory = { type: "directory", path: "/etc/dumps" };
  team.push(team.declare(web(directory, file("/etc/app", { content: "new" }), file("/etc/new"))));
  await team.applies();
  expect(["/etc/dumps", "/etc/app", "/etc/new"].map(attributesOf)).toEqual([
    "0700 www-data",
    "0600 www-data",
    "0644 root",
  ]);
  expect((await team.audit()).body).toBe("");

  files.put("/etc/app", { ...files.get("/etc/app"), mode: "0666" });
  expect((await team.audit()).body).toContain("/etc/app");

  team.push(team.declare(web({ ...directory, mode: "0755" }, file("/etc/app", { content: "new" }), file("/etc/new"))));
  await team.applies();
  expect(["/etc/dumps", "/etc/app"].map(attributesOf)).toEqual(["0755 www-data", "0600 www-data"]);
});

it("a line with a secret is removed, and the node's list never has the secret", async () => {
  const team = await LeftoverTeam.start(web(BASE));
  const line = { type: "line", path: "/etc/app", create: true, match: "^token=", line: "token={{ token }}" };
  const vars = { token: { secret_ref: "env:TOKEN" } };
  team.secrets["env:TOKEN"] = "Vq7hLm29xZp";
  team.push({ "roster/fleet.yaml": `${team.git.files()["roster/fleet.yaml"]}secrets: { env: [TOKEN] }\n` });
  team.push(team.declare({ web: { vars, resources: [line] } }));
  await team.applies();
  team.expectMachine({ says: { "/etc/app": "token=Vq7hLm29xZp" } });
  expect(JSON.stringify(team.node.owned)).not.toContain("Vq7h");

  team.push(team.declare(web(BASE)));
  await team.applies();
  team.expectMachine({ omits: { "/etc/app": "token" } });
});
