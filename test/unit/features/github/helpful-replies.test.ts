import { expect, it } from "vitest";
import { all, failsOn, node, role, STAGING, shop } from "../../../support/github/team/shop.ts";

const EDITED = "db=db1\nlimit=7\n";

it("shows a hand edit in the reply to check, unless it looks like a secret", async () => {
  const team = await shop();
  team.write("web-01", "/etc/api", EDITED);
  team.write("web-01", "/etc/cart", "db=db1\npassword=Zx81kQp0vLm3Tt9w\n");
  const issue = await team.audit();
  expect(issue.body).toContain("comment `/rollcall check web-01`");
  const { reply } = await team.command(issue.number, "/rollcall check web-01");
  expect(reply).toMatch(/```diff\n.*\n- +limit=1\n\+ +limit=7\n/s);
  expect(reply).not.toContain("Zx81");
});

it("reports a repair as done while another role waits for promotion, and a failed one as failed", async () => {
  const team = await shop();
  const waiting = await team.land(role("mail", { limit: "2" }));
  team.write("web-02", "/etc/api", EDITED);
  const repaired = await team.command(waiting, "/rollcall apply web-02");
  expect(repaired).toMatchObject({ exitCode: 0, reply: expect.stringContaining("`role:mail`, which still waits") });
  expect(team.read("web-02", "/etc/api")).toContain("limit=1");
  team.write("web-02", "/etc/api", EDITED);
  const failed = await team.command(waiting, "/rollcall apply web-02", { faults: [failsOn("web-02")] });
  expect(failed).toMatchObject({ exitCode: 1, reply: expect.stringContaining("no room") });
});

it("asks for patience, and not for an override, if promote comes before the merge's run", async () => {
  const team = await shop();
  const number = await team.open(role("api", { limit: "2" }));
  team.merge(number);
  const { exitCode, reply } = await team.comment(number, "/rollcall promote");
  expect([exitCode, reply]).toEqual([2, expect.stringContaining("has not passed the earlier stages yet")]);
});

it("names a removed node in the headline, and warns about a new one without a host key", async () => {
  const team = await shop({ files: { "roster/known_hosts": "# No keys yet.\n" } });
  expect(team.plan(await team.open({ "roster/nodes/web-02.yaml": null }))).toContain("### Stops managing `web-02`");
  expect(team.plan(await team.open(node("web-03")))).toContain("there is no host key for web-03");
});

it("leads the plan for 50 new nodes with their service, and shows a health check as its URL", async () => {
  const team = await shop();
  const nodes = Array.from({ length: 50 }, (_, index) => node(`edge-${index}`, ["proxy"]));
  const proxy = role("proxy", { more: 'health: [{ http_ok: "http://127.0.0.1/up" }]\n' });
  const plan = team.plan(await team.open(all(proxy, ...nodes)));
  const [visible = ""] = plan.split("<details");
  expect(visible).toMatch(/### .*`proxy`.* on 50 new nodes/);
  expect(visible).not.toMatch(/adds 50 nodes|edge-25/);
  expect([plan.includes("http_ok: http://127.0.0.1/up"), plan.includes("curl")]).toEqual([true, false]);
});

it("does not ask an unrelated pull request to decide on an earlier override", async () => {
  const team = await shop();
  const number = await team.land(role("api", { limit: "2" }), { faults: [failsOn(STAGING)] });
  await team.comment(number, '/rollcall promote --reason "the customer waits"');
  expect(team.status(number)).toContain("OVERRIDE");
  const { document } = await team.check(await team.open(role("mail", { limit: "2" })));
  expect(document.plan.units.find(({ unit }) => unit === "role:api").escapes).toHaveLength(1);
  expect(document.plan.decisions.map(({ code }) => code)).not.toContain("escape");
});

it("quotes a reason unchanged although it contains a command, and still advises in comments", async () => {
  const team = await shop();
  const number = await team.land(role("api", { limit: "2" }));
  const reason = "wait for the rollcall rollout of the database, then rollcall reconcile";
  const frozen = await team.comment(number, `/rollcall freeze --reason "${reason}"`);
  expect(frozen.reply).toContain(reason);
  expect(frozen.reply).toContain("to end it: /rollcall unfreeze");
  await team.comment(number, "/rollcall unfreeze");
  await team.comment(number, `/rollcall pause role:api --reason "${reason}"`);
  const { reply } = await team.comment(number, "/rollcall status");
  expect(reply).toContain(reason);
  expect(reply).toContain("next: /rollcall resume role:api");
});

it("quotes a node's message unchanged although it contains a command", async () => {
  const team = await shop();
  const number = await team.land(role("mail", { limit: "2" }));
  team.write("web-02", "/etc/api", EDITED);
  const detail = "cron: rollcall audit exited 127";
  const { reply } = await team.command(number, "/rollcall apply web-02", {
    faults: [{ ...failsOn("web-02"), detail }],
  });
  expect(reply).toContain(detail);
  expect(reply).not.toContain("/rollcall audit exited");
});
