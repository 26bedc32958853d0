import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";

const PACKAGES = ["act=0.2.87", "nodejs=24"];
const TOOLS = join(homedir(), ".cache/rollcall-tools/act-0.2.87-node-24");
const LONG = { timeoutMs: 1_500_000 };

async function installAct(): Promise<boolean> {
  const isInstalled = () => ["act", "node"].every((name) => existsSync(join(TOOLS, "bin", name)));
  for (const installer of ["micromamba", "conda"]) {
    if (isInstalled()) break;
    const words = [
      "create",
      "--yes",
      "--prefix",
      TOOLS,
      "--override-channels",
      "--channel",
      "conda-forge",
      ...PACKAGES,
    ];
    await runProcess(installer, words, LONG).catch(() => null);
  }
  return isInstalled();
}

it.for([
  ["take a fleet with written counters through five merged pull requests", "scenario.ts", "cancelledRun"],
  ["let a team edit, revert, keep and register without a clone or a number", "team-scenario.ts", "parcelFromBrowser"],
])("under act, the generated workflows %s", { timeout: 1_800_000 }, async ([, file, last], { skip }) => {
  skip(process.platform !== "linux" || process.getuid?.() !== 0, "real nodes need root on Linux");
  skip(!(await installAct()), "act could not be installed from conda-forge");
  expect(await runProcess("test/fleet/fleet.sh", ["image"], LONG)).toMatchObject({ code: 0 });

  // act opens a socket to a public address at every start, so everything runs in a network namespace without a route.
  const isolated = ["--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
  const scenario = [
    process.execPath,
    "--import",
    resolve("test/support/loader/register.mjs"),
    `test/slow/github/${file}`,
  ];
  const env = { ...process.env, PATH: `${TOOLS}/bin:${process.env.PATH}` };
  const { code, stdout, stderr } = await runProcess("unshare", [...isolated, ...scenario], { ...LONG, env });
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toContain(`passed: ${last}`);
});
