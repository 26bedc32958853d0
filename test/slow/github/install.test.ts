import { join } from "node:path";
import { expect, it } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";
import { bareRemote, emptyDirectory, fleetCheckout } from "../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../support/git-remote/git-in.ts";
import { copyPackageSources } from "../../support/workflows/package-sources.ts";

it("rollcall installs globally from a git URL, and can then write workflows without a release", async () => {
  const [source, prefix] = [emptyDirectory(), emptyDirectory()];
  const succeeds = async (file: string, ...words: string[]): Promise<void> => {
    const { code, stdout, stderr } = await runProcess(file, words, { timeoutMs: 500_000 });
    expect(code, stdout + stderr).toBe(0);
  };
  copyPackageSources(source);
  gitIn(source, "init", "--quiet");
  gitIn(source, "add", ".");
  gitIn(source, "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "--quiet", "-m", "source");
  await succeeds(
    "npm",
    "install",
    "--global",
    "--allow-git=all",
    "--prefer-offline",
    "--no-audit",
    "--prefix",
    prefix,
    `git+file://${source}`,
  );

  const remote = bareRemote();
  await succeeds(join(prefix, "bin/rollcall"), "-C", fleetCheckout(remote), "workflows", "--write");
  expect(remote.file(remote.git("tag"), "action.yml")).toContain("main: main.mjs");
});
