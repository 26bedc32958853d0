import { expect, it } from "vitest";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3", "n4"];

async function withUpdates() {
  const desk = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "site\n"));
  await desk.reconcile();
  const lists = (hours) => `lists ${Math.floor(desk.nowMs / 1000) - hours * 3600}`;
  const pending = ["update openssl 3.1 security", "update tzdata 2026a other"];
  const answers = {
    n1: [...pending, lists(2)],
    n2: [...pending, lists(5)],
    n3: [lists(24 * 30)],
    n4: [],
  };
  for (const [name, lines] of Object.entries(answers))
    desk.nodes.get(name).values.set("updates", ["manager", ...lines].join("\n"));
  desk.nodes.get("n4").values.set("running-code", "listed\nnewer-kernel");
  return desk;
}

it("ask updates groups equal nodes, and says when lists are old or missing", async () => {
  const { exit, text } = await (await withUpdates()).ask("updates");
  expect([exit, text.split("\n")]).toEqual([
    0,
    [
      "2 nodes: 2 updates (1 security); lists up to 5 hours old",
      "  n1, n2",
      "  security: openssl=3.1",
      "  other: tzdata=2026a",
      "1 node: no update; lists 30 days old",
      "  n3",
      "1 node: updates unknown, reboot required; no readable package lists",
      "  n4",
      "",
    ],
  ]);
});

it("an audit reports updates without drift, and leaves the observed branch and its format alone", async () => {
  const desk = await withUpdates();
  const before = new Map(desk.refs.observed.files);
  const { exit, text } = await desk.audit();
  expect(exit).toBe(0);
  expect(text).toMatch(/n1 n2: 1 security update \(openssl\)/);
  expect(text).toMatch(/n3: no security update; lists 30 days old/);
  expect(desk.refs.observed.files).toEqual(before);
  expect([...desk.refs.live.files.values()].join()).not.toMatch(/"v": ?3/);
});

it.each([
  [1, false, false],
  [3, true, false],
  [8, true, true],
])(
  "a source whose lists are %i days older than the others is named by ask: %s, by the audit: %s",
  async (days, ...named) => {
    const desk = await withUpdates();
    const now = Math.floor(desk.nowMs / 1000);
    const lines = [
      "manager",
      `source main.list:1 ${now}`,
      `source vendor.list:1 ${now - days * 86_400}`,
      `lists ${now}`,
    ];
    desk.nodes.get("n1").values.set("updates", lines.join("\n"));
    const texts = [await desk.ask("updates"), await desk.audit()].map(({ text }) => text.replace(/\s+/g, " "));
    expect(texts.map((text) => text.includes("updates may be missing for vendor.list:1, with no sign"))).toEqual(named);
  },
);

it("the metrics have no count for a node without package lists", async () => {
  const desk = await withUpdates();
  await desk.audit();
  const { text } = await desk.metrics();
  expect(text.match(/^rollcall_node_security_updates.*/gm)).toEqual([
    'rollcall_node_security_updates{node="n1"} 1',
    'rollcall_node_security_updates{node="n2"} 1',
    'rollcall_node_security_updates{node="n3"} 0',
  ]);
  expect(text).toContain('rollcall_node_reboot_required{node="n4"} 1');
});

it("an audit keeps the counts of a node whose packages have not changed, and of one that does not answer", async () => {
  const desk = await withUpdates();
  await desk.audit();
  desk.nodes.get("n1").values.set("updates", "manager\nunchanged\nlists 1");
  desk.nodes.delete("n2");
  await desk.audit();
  expect((await desk.metrics()).text).toContain(
    'rollcall_node_updates{node="n1"} 2\nrollcall_node_updates{node="n2"} 2',
  );
});

it("a phased update is listed, and does not count as pending", async () => {
  const desk = await withUpdates();
  desk.nodes.get("n3").values.set("updates", "manager\nupdate grub 2.1 phased\nlists 1");
  expect((await desk.ask("updates")).text).toMatch(/no update; lists .*\n {2}n3\n {2}phased: grub=2.1/);
});

it("an audit names replaced files in use while they are, although the packages have not changed", async () => {
  const desk = await withUpdates();
  desk.nodes.get("n1").values.set("running-code", "stale app.service\nlisted");
  expect(await desk.audit()).toMatchObject({ exit: 0, text: expect.stringContaining("in use by app.service") });
  desk.nodes.get("n1").values.delete("running-code");
  desk.nodes.get("n1").values.set("updates", "manager\nunchanged\nlists 1");
  expect((await desk.audit()).text).not.toContain("app.service");
});

it.each([
  ["stale app.service\nstale bash\nlisted", "replaced files in use by app.service, bash"],
  ["unbooted-kernel 6.2 6.1 first\nlisted", "kernel 6.2 did not boot, and 6.1 still runs"],
  ["unchecked\nlisted", "processes not checked for replaced files"],
  ["awk: not found", "processes not checked for replaced files"],
])("the answer %j about running code is reported as %j", async (answer, expected) => {
  const desk = await withUpdates();
  desk.nodes.get("n1").values.set("running-code", answer);
  expect((await desk.ask("updates")).text).toContain(`1 node: 2 updates (1 security); ${expected};`);
});

it("packages that dpkg has not finished are named, although apt offers no update for them", async () => {
  const desk = await withUpdates();
  const lists = `lists ${Math.floor(desk.nowMs / 1000)}`;
  desk.nodes.get("n1").values.set("updates", `manager\nunfinished libssl3\nunfinished openssl\n${lists}`);
  const { text, document } = await desk.ask("updates");
  expect(text).toContain("no update; dpkg has not finished libssl3, openssl;");
  expect(document.answers.find(({ nodes }) => nodes.includes("n1")).unfinished).toEqual(["libssl3", "openssl"]);
  expect((await desk.audit()).text).toMatch(/n1: no security update; dpkg has not finished libssl3, openssl/);
});
