import { expect, it } from "vitest";
import { runAudit } from "../../../../src/features/audit/audit.ts";
import { describeDifference } from "../../../../src/features/audit/report/describe-difference.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { phraseMarkdown } from "../../../../src/output/text/phrase.ts";
import { WHOLE_FLEET } from "../../../../src/workspace/selectors.ts";
import { appliedFleet, auditedFleet } from "../../../support/github/team/audited-fleets.ts";
import { nextCommands } from "../../../support/github/team/shop.ts";
import { HOUR } from "../../../support/github/team/team.ts";

/** Returns the items that a reader sees without opening a fold. */
const causesIn = (body: string): readonly string[] =>
  body
    .replaceAll(/<details>.*?<\/details>/gs, "")
    .split(/\n(?=\S)/)
    .flatMap((item) => (item.startsWith("- ") ? item.trim() : []));

it("an edit stands once and in words, its restart is no cause of its own, and its step closes the issue", async () => {
  const { team, issue } = await auditedFleet(1);
  expect(causesIn(issue.body)).toEqual([
    "- `/etc/web/log.conf` was edited on `web-01`; a repair overwrites the edit and restarts `web.service`\n  **next:** comment `/rollcall apply web-01` (overwrites the edit)",
  ]);
  team.world.now += 24 * HOUR;
  expect((await team.audit()).body).toContain("(first seen 2026-11-30 11:00 UTC)");
  await team.command(issue.number, nextCommands(issue.body)[0]);
  expect(await team.audit()).toMatchObject({ number: 0 });
});

it("100 nodes take five items, of which a waiting and a held change are one line each, and the terminal agrees", async () => {
  const { team, issue, faults } = await auditedFleet(100);
  const causes = causesIn(issue.body);
  expect(causes).toEqual([
    "- `web-097 web-098 web-099`: no answer since 2026-11-30 10:00 UTC: connection refused\n  **next:** comment `/rollcall audit web-097 web-098 web-099` once they are reachable",
    expect.stringContaining("`/etc/web/log.conf` was edited on `web-002`"),
    expect.stringContaining("`/etc/motd` has mode 0666 instead of 0644 on 40 nodes (`web-021 … web-060`)"),
    "- `role:mail` for 96 nodes: production waits for approval · next: comment `/rollcall promote role:mail`",
    "- `role:web`: held by the rollback of #\u200b4 (prices are wrong) · next: comment `/rollcall revert role:web` (undoes #4)",
  ]);
  expect(issue.title).toBe("Audit: 3 nodes not responding, 41 nodes differ from the repository");
  expect(issue.body.match(/(?<=^#### |<summary>)[^<\n]+/gm)).toEqual([
    "Not responding",
    "To let runs skip a node that stays down",
    "Changed on the node",
    "To read an edit first, or to keep it",
    "Not rolled out yet",
    "Held",
  ]);
  expect(causes.map((cause) => cause.match(/`\/rollcall /g).length)).toEqual([1, 1, 1, 1, 1]);
  expect(issue.body.match(/Cannot be kept/g)).toHaveLength(1);

  const text = (await runAudit(team.job("schedule", {}, team.git.main, { faults }), WHOLE_FLEET)).text(PLAIN);
  expect(text).toContain("  /etc/motd has mode 0666 instead of 0644 on 40 nodes (web-021 … web-060)\n    next: ");
  expect(text.trimEnd().split("\n").at(-1)).toBe("next: rollcall audit web-097 web-098 web-099");
  expect(text).toContain(
    "a repair overwrites the edit and restarts web.service\n    next: rollcall apply web-002 (overwrites the edit)\n",
  );
  expect(text).toContain("held (97)\n  role:web: held by the rollback of #4 (prices are wrong)\n");

  for (const comment of nextCommands(issue.body).slice(1, 3)) await team.command(issue.number, comment);
  expect(await team.audit()).toMatchObject({ number: 0 });
  expect([team.read("web-002", "/etc/web/app.conf"), team.read("web-002", "/etc/mail")]).toEqual([
    "release=1\n",
    "one",
  ]);
});

it("the step for one role's edit leaves another role's edit on that node, and two edits with one step name it once", async () => {
  const { team } = await appliedFleet(1);
  for (const path of ["/etc/motd", "/etc/web/log.conf", "/etc/web/app.conf"]) team.write("web-01", path, "edited");
  const { number, body } = await team.audit();
  expect(body.match(/(?<=comment `)\/rollcall apply[^`]*/g)).toEqual([
    "/rollcall apply role:motd web-01",
    "/rollcall apply role:web web-01",
  ]);
  await team.command(number, "/rollcall apply role:web web-01");
  expect(causesIn((await team.audit()).body)).toEqual([expect.stringContaining("`/etc/motd` was edited")]);
});

it.each([
  ["systemd_unit", { name: "a.service" }, null, ["failed", "oom-kill"], "`a.service` has failed (oom-kill)"],
  [
    "package",
    { name: "jq", version: "1" },
    { version: "2" },
    ["version"],
    "the package `jq` has version 2 instead of 1",
  ],
  [
    "file",
    { path: "/a", owner: "root" },
    { owner: "@all *" },
    ["content", "owner"],
    "`/a` was edited and has owner @\u200ball \\* instead of root",
  ],
  ["file", { path: "/a" }, null, ["constructor"], "`/a` is not as declared (constructor)"],
])(
  "a %s that differs is described in words, and the node's text stays text",
  (type, declared, observed, reasons, words) => {
    const item = {
      resource: { type, id: "x" },
      declared,
      observed,
      action_to_apply: { verb: "write", params: { reasons } },
    };
    expect(phraseMarkdown(describeDifference(item as never), { characters: 100, lines: 1 })).toBe(words);
  },
);
