import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { offerDebianPackages } from "../debian-packages.ts";
import { asPattern, asShell, END_OF_BLOCK, tutorialBlocks } from "./tutorial-blocks.ts";

it("the tutorial's commands work on real nodes and print what it shows", async () => {
  const fleet = await startFleet({ id: "tutorial", nodes: 2 });
  onTestFinished(() => fleet.stop());
  const home = mkdtempSync(join(tmpdir(), "rollcall-tutorial-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  await offerDebianPackages(fleet.nodes, ["nginx", "curl"]);
  symlinkSync(MAIN, join(home, "rollcall"));

  // The first block holds the values that readers replace with their own.
  const [values, ...blocks] = tutorialBlocks().onMachines;
  expect(values.text).toMatch(/^WEB1=/);
  const [first, second] = fleet.nodes;
  const script = [
    `exec 2>&1; cd '${home}'; export HOME=$PWD PATH=$PWD:$PATH NO_COLOR=1 ROLLCALL_SSH_KEY_FILE='${fleet.keyFile}'`,
    "export GIT_{AUTHOR,COMMITTER}_{NAME=reader,EMAIL=reader@example.org}",
    `WEB1=${first.address} WEB2=${second.address} SSH_PORT=${first.port}`,
    ...blocks.map((block) => `${asShell(block)}\necho '${END_OF_BLOCK}'`),
  ];
  const { code, stdout } = await runProcess("bash", ["-ec", script.join("\n")], { timeoutMs: 400_000 });
  expect(code, stdout).toBe(0);

  const outputs = stdout.split(END_OF_BLOCK);
  for (const [index, { language, text }] of blocks.entries())
    if (language === "text") expect.soft(outputs[index - 1]).toMatch(asPattern(text));
  for (const node of fleet.nodes)
    expect((await node.exec("cat /etc/nginx/conf.d/hello.conf")).stdout).toContain('return 200 "Welcome from web-0');
});
