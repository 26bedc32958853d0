import { describe, expect, it } from "vitest";
import { backupAction } from "../../../../../src/features/backups/backup-action.ts";
import { boardSchema } from "../../../../../src/model/document/board.ts";
import { simulatedImageId } from "../../../../../src/simulation/stacks/memory-engine.ts";
import { BACKUP, stackFleetFiles, startStackDesk } from "../../../../support/workspace/stack-desk.ts";

const appOf = (desk) => desk.nodes.get("n1").engine.containers.find(({ service }) => service === "app");
const fillDisk = (desk, percent: number, path = "/") =>
  desk.nodes.get("n1").values.set("machine-usage", `disk /dev/vda 78125000 1 1 ${percent}% ${path}`);

describe("ps", () => {
  it("needs no secret, and lists only the selected role and node", async () => {
    const desk = await startStackDesk({ stacks: ["shop", "wiki"], backup: BACKUP });
    desk.secrets = {};
    const { exit, document } = await desk.ps({ nodes: ["n2"], roles: ["wiki"] });
    const services = [{ name: "wiki/app", unit: "role:wiki", container: { image: "wiki:1.1" } }, { name: "wiki/db" }];
    expect([exit, document.nodes]).toMatchObject([0, [{ node: "n2", services }]]);
  });

  it.each([
    ["stopped", 1, "Docker is stopped"],
    ["missing", 1, "Docker is not installed"],
    ["unreachable", 4, "Docker does not answer"],
  ])("with an engine that is %s exits %i", async (state, exit, words) => {
    const desk = await startStackDesk();
    desk.nodes.get("n1").engine.state = state;
    expect(await desk.ps()).toMatchObject({ exit, text: expect.stringContaining(words) });
  });

  it("does not count a stack that is declared as stopped", async () => {
    const desk = await startStackDesk();
    desk.merge(stackFleetFiles({ version: 2, stackKeys: "state: stopped" }));
    await desk.reconcile();
    expect(await desk.ps()).toMatchObject({ exit: 0, text: expect.stringContaining("not declared to run") });
  });
});

describe("the board", () => {
  it("has 30 healthy stacks in at most 40 rows", { timeout: 300_000 }, async () => {
    const stacks = Array.from({ length: 30 }, (_, index) => `s${index}`);
    const { text } = await (await startStackDesk({ stacks })).board();
    expect(text.match(/applied +app 1\.1, db 17\.2/g)).toHaveLength(30);
    expect(text.trimEnd().split("\n").length).toBeLessThanOrEqual(40);
  });

  it("shows the tag that was read, not the one on main, and keeps it while Docker does not answer", async () => {
    const desk = await startStackDesk();
    desk.merge(stackFleetFiles({ version: 2 }));
    desk.nodes.get("n1").engine.state = "unreachable";
    desk.nowMs += 7 * 3_600_000;
    await desk.audit();

    const { text, document } = await desk.board();
    expect(text).toMatch(/n1 n2 .* app 1\.1, db 17\.2 +none +7 h ago/);
    expect(boardSchema.safeParse(document).error).toBeUndefined();
  });

  it("does not give the deployed tag to an image that was started by hand", async () => {
    const desk = await startStackDesk();
    appOf(desk).imageId = `sha256:${"ab".repeat(32)}`;
    expect((await desk.audit()).text).toContain("someone replaced on n1: shop/app");
    expect((await desk.board()).text).toMatch(/n1 .* app abababababab,.*\n.*n2 +applied +app 1\.1,/);
  });

  it("asks for the first backup until each node has one", async () => {
    const desk = await startStackDesk({ backup: BACKUP });
    for (const node of ["n1", "n2"]) {
      expect((await desk.board()).text).toContain(`next: rollcall backup ${node}`);
      expect((await desk.board("text")).text).toContain("1 thing needs you");
      await desk.restart(null, [node], { action: backupAction(false) });
    }
    expect((await desk.board()).text).not.toContain("What to do");
  });

  it.each([{ stackKeys: "data: { db: disposable }" }, { backup: "{ type: backup, external: snapshots }" }])(
    "asks for no backup with %j",
    async (fleet) => {
      expect((await (await startStackDesk(fleet)).board()).text).not.toContain("What to do");
    },
  );
});

describe("the alert of an audit", () => {
  it("names a dead server and a dead site, with their commands", async () => {
    const desk = await startStackDesk();
    appOf(desk).isRunning = false;
    desk.faults = [{ node: "n2", fault: "unreachable" }];
    await desk.audit();
    expect(desk.told.at(-1).text).toMatchInlineSnapshot(`
      "rollcall: the audit of 2 nodes found problems
      n2: no answer since 2026-11-30 10:00 UTC: connection refused
      the stack shop has a stopped container on n1: shop/app exited with status 0
      next: rollcall audit n2
      next: rollcall apply n1"
    `);
  });

  it("quotes no log of a failed rollout", async () => {
    const desk = await startStackDesk();
    desk.nodes.get("n1").engine.crashing.set(simulatedImageId("shop:1.2"), { afterMs: 0, says: "error: a-customer" });
    desk.merge(stackFleetFiles({ version: 2 }));
    await desk.reconcile();
    fillDisk(desk, 95);

    expect((await desk.audit()).text).toContain("a-customer");
    expect(desk.told.at(-1).text).toContain("The change failed on n1");
    expect(desk.told.at(-1).text).not.toContain("a-customer");
  });

  it("warns from a disk that is 90% full, although the audit passes", async () => {
    const desk = await startStackDesk();
    fillDisk(desk, 89);
    expect([(await desk.audit()).document.full_disks, desk.told]).toEqual([[], []]);

    fillDisk(desk, 90);
    expect(await desk.audit()).toMatchObject({ exit: 0, document: { full_disks: [{ node: "n1", percent: 90 }] } });
    expect(desk.told.at(-1).text).toContain("n1: the disk at / is 90% full");
  });
});

it("text from a node stays text in the terminal, the page and Slack", async () => {
  const desk = await startStackDesk();
  const markup = "<!channel>\u001b[2J";
  fillDisk(desk, 99, `/my disk${markup}`);
  appOf(desk).service = markup;

  for (const { text } of [await desk.ps(), await desk.audit(), await desk.board()]) {
    expect(text).toContain("<!channel>");
    expect(text).not.toContain("\u001b");
  }
  for (const { text } of [await desk.board("text"), desk.told.at(-1)]) {
    expect(text).toContain("&lt;!channel&gt;");
    for (const part of ["<!channel>", "\u001b"]) expect(text).not.toContain(part);
  }
});
