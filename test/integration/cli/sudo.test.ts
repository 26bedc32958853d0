import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { gitFleet, temporaryDirectory } from "../../support/desired/git-fleet.ts";
import { FLEET } from "../../support/desired/text-files.ts";
import { needs, ROOT } from "../../support/needs.ts";

needs(ROOT);

it("under sudo, validate works in the caller's own clone, and in nobody else's", async () => {
  const fleet = gitFleet();
  fleet.commit({ "roster/fleet.yaml": FLEET });
  execFileSync("chown", ["-R", "4321", fleet.root]);

  const validate = async (SUDO_UID: string) => {
    const env = { PATH: process.env.PATH, HOME: temporaryDirectory(), GIT_CONFIG_NOSYSTEM: "1", SUDO_UID };
    const { code, stdout, stderr } = await runProcess(process.execPath, [MAIN, "-C", fleet.root, "validate"], {
      env,
      timeoutMs: 300_000,
    });
    return { code, log: stdout + stderr };
  };
  expect(await validate("4321")).toMatchObject({ code: 0 });
  expect((await validate("1234")).log).toContain("dubious ownership");
});
