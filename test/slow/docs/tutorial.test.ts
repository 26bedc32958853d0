import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { startFleet } from "../../fleet/fleet.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { offerDebianPackages } from "../debian-packages.ts";
import { asPattern, asShell, END_OF_BLOCK, tutorialBlocks } from "./tutorial-blocks.ts";

/** Builds the executable in `home`, and returns a PATH that has this machine's programs, except Node.js and npm. */
function installExecutable(home: string): string {
  const bin = join(home, "bin");
  mkdirSync(bin);
  execFileSync(process.execPath, ["build-executable.mjs", join(bin, "rollcall")]);

  for (const name of readdirSync("/usr/bin").filter((name) => !/^(node|nodejs|npm|npx|rollcall)$/.test(name)))
    symlinkSync(join("/usr/bin", name), join(bin, name));
  return bin;
}

const AFTERWARDS = `if command -v node; then exit 1; fi
rollcall manual tutorial | grep -c 'rollcall init'
git init -q --bare ~/acme/fleet.git; git remote add origin https://github.com/acme/fleet.git
git config url.$HOME/.insteadOf https://github.com/
git push -q -u origin HEAD; git -C ~/acme/fleet.git symbolic-ref HEAD "$(git symbolic-ref HEAD)"
rollcall workflows --write`;

it("the tutorial's commands print what it shows on real nodes, from the executable on a machine without Node.js", async () => {
  const fleet = await startFleet({ id: "tutorial", nodes: 2 });
  onTestFinished(() => fleet.stop());
  const home = mkdtempSync(join(tmpdir(), "rollcall-tutorial-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  await offerDebianPackages(fleet.nodes, ["nginx", "curl"]);
  const path = installExecutable(home);

  // The first block holds the values that readers replace with their own.
  const [values, ...blocks] = tutorialBlocks().onMachines;
  expect(values.text).toMatch(/^WEB1=/);
  const [first, second] = fleet.nodes;
  const script = [
    `exec 2>&1; cd '${home}'; export HOME=$PWD PATH='${path}' NO_COLOR=1 ROLLCALL_SSH_KEY_FILE='${fleet.keyFile}'`,
    "export GIT_{AUTHOR,COMMITTER}_{NAME=reader,EMAIL=reader@example.org}",
    `WEB1=${first.address} WEB2=${second.address} SSH_PORT=${first.port}`,
    ...blocks.map((block) => `${asShell(block)}\necho '${END_OF_BLOCK}'`),
    AFTERWARDS,
  ];
  const { code, stdout } = await runProcess("bash", ["-ec", script.join("\n")], { timeoutMs: 400_000 });
  expect(code, stdout).toBe(0);

  const outputs = stdout.split(END_OF_BLOCK);
  for (const [index, { language, text }] of blocks.entries())
    if (language === "text") expect.soft(outputs[index - 1]).toMatch(asPattern(text));
  for (const node of fleet.nodes)
    expect((await node.exec("cat /etc/nginx/conf.d/hello.conf")).stdout).toContain('return 200 "Welcome from web-0');

  const inRemote = (...words: string[]) =>
    execFileSync("git", ["-C", join(home, "acme/fleet.git"), ...words], { encoding: "utf8" });
  const action = inRemote("tag", "--list", "rollcall-action/*").trim();
  expect(inRemote("ls-tree", "--name-only", action)).toBe("action.yml\nlicenses.txt\nmain.mjs\nprogram.mjs\n");
});
