import { expect, it } from "vitest";
import { boardMarkdown } from "../../../../src/features/board/board-markdown.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { parcelFiles } from "../../../support/units/parcel-files.ts";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { BREAKING, UpgradeStory } from "../../../support/units/upgrade-story.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";
import { groupFiles, NAMES, runsBoth } from "../../units/group-files.ts";

async function briefBoard(desk: FleetDesk): Promise<string> {
  desk.paint = { ...desk.paint, isBrief: true };
  return flat((await desk.board()).text);
}

it("the default board counts applied and claimed nodes apart", async () => {
  const files = { ...fleetFiles(NAMES, 1, "site\n"), ...parcelFiles() };
  const digest = sha256Hex(files["parcels/tz/parcel.yaml"]);
  const claims = [{ unit: "parcel:tz", digest, note: "did it", by: "octocat", at: "2026-11-30" }];
  const node = { name: "n3", class: "server", address: "n3.example.org", claims };
  const desk = new FleetDesk(NAMES, { ...files, "roster/nodes/n3.yaml": JSON.stringify(node) });
  await desk.reconcile();
  expect(await briefBoard(desk)).toContain("parcel:tz n1 n2 n3 2 applied, 1 claimed");
});

it("the default board has a row for a group", async () => {
  const desk = new FleetDesk(NAMES, groupFiles("manual"));
  for (const node of desk.nodes.values()) runsBoth(node);
  await desk.reconcile();
  expect(await briefBoard(desk)).toContain("parcel:autumn group completed: parcel:api-v1.5.0, then parcel:db-v1.5.0");
});

it("every form of the board, rollout list and ps name groups, profiles and versions", async () => {
  const desk = new FleetDesk(NAMES, groupFiles("manual"));
  for (const node of desk.nodes.values()) runsBoth(node);
  await desk.reconcile();

  const { document } = await desk.board();
  const markdown = boardMarkdown({ ...document, units: [] });
  for (const text of [markdown, (await desk.board("text")).text]) {
    expect(text).toContain("group parcel:autumn completed");
    expect(text).toContain("service db: v1.5.0 on n1 n2 n3");
  }
  expect(await briefBoard(desk)).toContain("parcel:db-v1.5.0 (db v1.5.0) n1 n2 n3 applied");
  expect(await desk.list()).toMatchObject({
    text: expect.stringMatching(/parcel:db-v1.5.0@\w+ \(db v1.5.0\)/),
    document: { rollouts: [{ upgrade: { profile: "api", version: "v1.5.0" } }, { upgrade: { profile: "db" } }] },
  });
  expect((await desk.ps()).text).toContain("versions at the last check: api v1.5.0, db v1.5.0");
});

it("while an upgrade waits for its approval, each command says what runs where", async () => {
  const story = await UpgradeStory.start(["n1", "n2"]);
  const { desk } = story;
  await story.apply("2.0.0", BREAKING);
  const [canary, other] = story.running()[0]?.startsWith("2.0.0") ? ["n1", "n2"] : ["n2", "n1"];
  expect(await briefBoard(desk)).toContain(`service api: 1.0.0 on ${other}, 2.0.0 on ${canary}`);

  const artifacts = [{ url: "https://releases.example.org/2.0.0/api", checksum: `sha256:${sha256Hex("2.0.0")}` }];
  expect((await desk.get("parcel:2.0.0")).document).toMatchObject({
    upgrade: { profile: "api", binary_name: "api", version: "2.0.0", artifacts },
    nodes: [{ previous: { version: "1.0.0" } }, { previous: { version: "1.0.0" } }],
  });

  const { nodes } = (await desk.get("parcel:2.0.0")).document;
  expect(nodes.find(({ node }) => node === canary).previous.checksum).toBe(`sha256:${sha256Hex("api 1.0.0")}`);

  const early = await desk.apply({ nodes: [other] });
  expect([early.exit, early.text]).toEqual([2, expect.stringContaining("approve-canary")]);
});

it("the only node of a stage is not called the only target", async () => {
  const story = await UpgradeStory.start();
  story.merge("2.0.0");
  story.commit({}, { stages: [{ name: "staging", match: ["n1"] }, { name: "production" }] });
  const { text } = await story.desk.board();
  expect(text).toContain("parcel:2.0.0");
  expect(text).not.toContain("only target");
});

it("the board quotes a parcel's instructions once, and has a claim command for each node", async () => {
  const steps = { apply: "Open the console and turn on the watchdog." };
  const desk = new FleetDesk(NAMES, { ...fleetFiles(NAMES, 1, "site\n"), ...parcelFiles({ steps }) });
  await desk.reconcile();

  for (const form of [(await desk.board()).text, await briefBoard(desk)]) {
    expect(form.match(/must be done by hand/g), form).toHaveLength(1);
    for (const node of NAMES) expect(form).toContain(`rollcall node claim ${node} parcel:tz`);
  }
});
