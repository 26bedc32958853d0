import { expect, it } from "vitest";
import { flat } from "../../../support/units/upgrade-desk.ts";
import { file, Staged } from "./staged-fleet.ts";

const DRAIN = { on: ["p2"], out: "out", in: "in" };
const resources = (text) => [
  file("/etc/systemd/system/web.service", "[Service]\nExecStart=/bin/app\n"),
  file("/etc/web", text, { restarts: ["web.service"] }),
  { type: "systemd_unit", name: "web.service", state: "started" },
];

/** The only balancer, p2, is in production. */
async function start(drain) {
  const staged = new Staged();
  const commands = [];
  staged.desk.nodes.get("p2").program = (_node, run) => {
    commands.push(run.replace(/^export NODE='?(\w+)'? .*\n/, "$1 "));
    return { exitCode: 0, output: "" };
  };
  await staged.release({ ...staged.nodeFiles({ roles: [] }, ["p2"]), ...staged.role(resources("1"), { drain }) });

  const planMerge = (files) => {
    staged.desk.earlier = staged.desk.files;
    staged.merge(files);
    return staged.desk.plan();
  };
  return { staged, commands, planMerge };
}

it("a shared balancer still drains staging, and the plan names it with its stage", async () => {
  const { staged, commands, planMerge } = await start(DRAIN);
  const { text, document } = await planMerge(staged.role(resources("2"), { drain: DRAIN }));
  expect(flat(text)).toContain("the drain of s runs on p2, which is in the stage production");
  expect(document.trust).toEqual([]);

  await staged.desk.reconcile();
  expect([commands, staged.text("s", "/etc/web")]).toEqual([["s out", "s in"], "2"]);
});

it("a changed command that runs on production before its approval is a trust change", async () => {
  const { staged, planMerge } = await start(DRAIN);
  const { document } = await planMerge(staged.role(resources("2"), { drain: { ...DRAIN, out: "other" } }));
  expect(document.trust).toEqual([
    { code: "drain", nodes: ["p2"], subject: "drain.out (web)", from: "out", to: "other" },
  ]);
});

it("with only, staging changes without any command on production, which is still drained", async () => {
  const { staged, commands, planMerge } = await start(DRAIN);
  const { text, document } = await planMerge(staged.role(resources("2"), { drain: { ...DRAIN, only: ["p1"] } }));
  expect([document.trust, flat(text).includes("the drain of s")]).toEqual([[], false]);

  await staged.desk.reconcile();
  expect([commands, staged.text("s", "/etc/web")]).toEqual([[], "2"]);
  await staged.desk.signal("promote", "role:web");
  await staged.desk.reconcile();
  expect([commands, staged.text("p1", "/etc/web")]).toEqual([["p1 out", "p1 in"], "2"]);
});

it("a mistyped selector under only is refused", async () => {
  const { staged, planMerge } = await start(DRAIN);
  const { exit, text } = await planMerge(staged.role(resources("2"), { drain: { ...DRAIN, only: ["p9"] } }));
  expect([exit !== 0, text]).toEqual([true, expect.stringContaining("unknown-target")]);
});

it("a node is still drained while the renaming of its label under only waits for approval", async () => {
  const { staged, commands } = await start(DRAIN);
  const labeled = (env) => ({
    ...staged.nodeFiles({ roles: ["web"], labels: { env } }, ["p1"]),
    ...staged.role(resources("1"), { drain: { ...DRAIN, only: [`label:env=${env}`] } }),
  });
  await staged.release(labeled("production"));
  await staged.stage(labeled("prod"));
  commands.length = 0;

  expect(await staged.desk.restart("role:web", [], { reason: "a leak" })).toMatchObject({ exit: 0 });
  expect(commands).toEqual(["p1 out", "p1 in"]);
});
