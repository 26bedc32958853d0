import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { bareRemote, clone, emptyDirectory, fleetCheckout } from "../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../support/git-remote/git-in.ts";

const MAIN = resolve("dist/main.js");
const FLEET = {
  "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\nfleet: { id: 0123456789abcdef }\n",
};

function rollcall(directory: string, line: string, environment: NodeJS.ProcessEnv = {}) {
  const words = [MAIN, "--json", ...line.split(" ")];
  const { status, stdout } = spawnSync(process.execPath, words, {
    cwd: directory,
    env: { ...process.env, ...environment },
  });
  return { status, ...JSON.parse(stdout.toString()) };
}

it("a freeze survives compaction and the move to a remote", () => {
  const directory = fleetCheckout(null, FLEET);
  rollcall(directory, "reconcile");
  expect(rollcall(directory, "unfreeze")).toMatchObject({ status: 0, recorded: false });
  expect(rollcall(directory, "freeze --reason move --until soon")).toMatchObject({ status: 64 });
  expect(rollcall(directory, "freeze --reason move --by alice")).toMatchObject({ status: 0, warnings: [] });
  expect(rollcall(directory, "observed compact --keep 1s")).toMatchObject({ status: 0, compacted: true });

  const remote = bareRemote();
  gitIn(directory, "remote", "add", "origin", remote.path);
  gitIn(directory, "push", "--quiet", "-u", "origin", "main");
  rollcall(directory, "reconcile");
  expect(rollcall(clone(remote), "board").freeze).toMatchObject({ by: "alice", reason: "move" });
});

it("with signed observed state, freeze and unfreeze need the key", () => {
  const key = join(emptyDirectory(), "key");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "ada", "-f", key]);
  const signers = `ada@example.org namespaces="git" ${readFileSync(`${key}.pub`, "utf8")}`;
  const remote = bareRemote();
  const directory = fleetCheckout(remote, { ...FLEET, "roster/allowed_signers": signers });
  const signing = { ROLLCALL_SIGNING_KEY_FILE: key };
  expect(rollcall(directory, "freeze --reason unsigned")).toMatchObject({ status: 1, ok: false });
  expect(rollcall(directory, "freeze --reason signed", signing)).toMatchObject({ status: 0 });
  expect(rollcall(directory, "unfreeze")).toMatchObject({ status: 1, ok: false });

  const other = clone(remote);
  gitIn(other, "switch", "--quiet", "observed");
  writeFileSync(join(other, "freezes.jsonl"), "");
  gitIn(other, "-c", "user.name=Eve", "-c", "user.email=eve@example.org", "commit", "--quiet", "-am", "empty the log");
  gitIn(other, "push", "--quiet", "origin", "observed");
  expect(rollcall(directory, "board").freeze).toMatchObject({ reason: "signed" });
  expect(rollcall(directory, "unfreeze", signing)).toMatchObject({ status: 0, recorded: true });
  expect(rollcall(directory, "board")).not.toHaveProperty("freeze");
});
