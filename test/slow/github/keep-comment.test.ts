import { describe, expect, it } from "vitest";
import { closeServers } from "../../support/github/forge-fixture.ts";
import { editFile, fleetFile, roleFile, stagedTrial } from "./staged-trial.ts";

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
    await trial.follow(pull, '/rollcall promote --reason "it runs there already"');
    expect(trial.site("stg-01")).toBe("edited again\n");
    expect(trial.nodes.get("web-01")?.files.get("/etc/site")).toBe(file);
    expect((await trial.audit()).body).toBe("");
  });

  it("refuses an item while its change waits for production", async () => {
    const trial = await stagedTrial({ counters });
    trial.mergeFiles({ ...fleetFile(3, { counters }), ...roleFile("web", 2, "two") });
    await trial.reconcile();
    editFile(trial, "stg-01", "edited\n");
    const { number } = await trial.audit();
    expect((await trial.follow(number, "/rollcall keep stg-01 file:/etc/site")).reply).toContain("keep-waiting");
  });
});
