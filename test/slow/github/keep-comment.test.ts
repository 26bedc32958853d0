import { describe, expect, it } from "vitest";
import { closeServers } from "../../support/github/forge-fixture.ts";
import { editFile, fleetFile, roleFile, stagedTrial, statusOf } from "./staged-trial.ts";

closeServers();

describe.each(["written", "derived"])("/rollcall keep with %s counters", (counters) => {
  it("takes the bytes that the audit showed and no others, and the merge leaves that node as it is", async () => {
    const trial = await stagedTrial({ counters });
    editFile(trial, "web-01", "edited\n");
    const keep = "/rollcall keep web-01 file:/etc/site";
    const other = trial.api.world.issue("octocat");
    expect((await trial.follow(other.number, keep)).reply).toContain("keep-not-audited");
    const { number, body } = await trial.audit();
    expect(body).toContain(`\`${keep}\``);

    editFile(trial, "web-01", "edited again\n");
    const refs = trial.remote.refs();
    expect(await trial.follow(number, keep)).toMatchObject({
      exitCode: 2,
      reply: expect.stringContaining("keep-not-audited"),
    });
    expect(trial.remote.refs()).toEqual(refs);

    await trial.follow(number, "/rollcall audit");
    const { branch, reply } = await trial.follow(number, keep);
    expect(reply).toMatch(/comes from `web-01`.*will get it too: `stg-01`/s);
    const changed = trial.remote.git("diff", "--name-only", `main...${branch}`, "-Ggeneration|^version");
    expect(changed === "").toBe(counters === "derived");
    const file = trial.nodes.get("web-01")?.files.get("/etc/site");
    const pull = trial.mergeBranch(branch);
    await trial.reconcile();
    expect(statusOf(trial, pull)).not.toContain("/rollcall apply");
    expect((await trial.audit()).body).toContain("Already kept");
    const promoted = await trial.follow(pull, '/rollcall promote --reason "it runs there already"');
    expect(statusOf(trial, pull)).toMatch(/"it runs there already" \(octocat, [-\d]+ [:\d]+ UTC\)/);
    expect(promoted.reply).toBe("");
    expect(trial.site("stg-01")).toBe("edited again\n");
    expect(trial.nodes.get("web-01")?.files.get("/etc/site")).toBe(file);
    expect((await trial.audit()).body).toBe("");
  });

  it("is neither offered nor accepted for an item while its change waits for production", async () => {
    const trial = await stagedTrial({ counters });
    trial.mergeFiles({ ...fleetFile(3, { counters }), ...roleFile("web", 2, "two") });
    await trial.reconcile();
    editFile(trial, "stg-01", "edited\n");
    const { number, body } = await trial.audit();
    expect(body).toContain("Cannot be kept: a change of it has not been applied to web-01 yet");
    expect(body).not.toContain("/rollcall keep");
    expect((await trial.follow(number, "/rollcall keep stg-01 file:/etc/site")).reply).toContain("keep-waiting");
  });
});

it.each([
  [{ mode: "0666" }, "an account other than root can write it"],
  [{ mode: "4755" }, "its mode 4755 adds a setuid or setgid bit"],
  [{ mode: "0600" }, "other accounts cannot read it"],
])("an audit says why a file with %j cannot be kept, instead of offering it", async (attributes, why) => {
  const trial = await stagedTrial();
  const { files } = trial.nodes.get("web-01");
  files.put("/etc/site", { ...files.get("/etc/site"), ...attributes });
  const { body } = await trial.audit();
  expect(body).toContain(`Cannot be kept: ${why}`);
  expect(body).not.toContain("/rollcall keep");
});

it("an edit of a line that a template computes is refused with a diff that keeps its tabs", async () => {
  const trial = await stagedTrial({ stages: [] });
  const role = roleFile("web", 2, "name\\t{{ node.name }}")["host-roles/web.yaml"];
  trial.mergeFiles({ ...fleetFile(3, { stages: [] }), "host-roles/web.yaml": `${role}    template: true\n` });
  await trial.reconcile();
  editFile(trial, "web-01", "name\tother\n");
  const { reply } = await trial.follow((await trial.audit()).number, "/rollcall keep web-01 file:/etc/site");
  expect(reply).toMatch(/\| -name\tweb-01\n\| \+name\tother\nerror keep-unsupported/);
});
