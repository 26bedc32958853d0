import { expect, it } from "vitest";
import { parcelVerifier } from "../../../src/adapters/signatures/verify-signature.ts";
import { newKeyPair } from "../../../src/adapters/ssh/keys/private-keys.ts";
import { openFleetRepository } from "../../../src/cli/fleet-repository.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import { runValidate } from "../../../src/workspace/validate.ts";
import { MergeTrial, node } from "../../integration/features/github/merge/merge-trial.ts";
import { clone } from "../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../support/git-remote/git-in.ts";
import { closeServers } from "../../support/github/forge-fixture.ts";

closeServers();

const key = newKeyPair();
const SIGNING = { parcelKey: key.private };
const parcel = (id: string, apply = `touch /etc/${id}`) => ({
  [`parcels/${id}/parcel.yaml`]: `id: ${id}\ntitle: Test\ntargets: [all]\nverify: test -e /etc/${id}\napply: ${apply}\nrollback: rm /etc/${id}\n`,
});
const MISSING_FILE = parcel("local", "cp ./local /etc/local");

async function proposing(files: Record<string, string>, counters = "derived", pull: object = {}) {
  const trial = await MergeTrial.of(["web-01"], {
    "roster/fleet.yaml": `version: 3\nfleet: { id: 0123456789abcdef }\ncounters: ${counters}\ngeneration: 1\nsignatures: required\n`,
    "roster/nodes/web-01.yaml": node("web-01", { roles: [] }),
    "roster/allowed_signers": `rollcall-comments namespaces="rollcall-parcel" ${key.public.trim()}\n`,
  });
  const number = trial.proposed(files);
  trial.remote.git("branch", "topic", `refs/pull/${number}/head`);
  const head = trial.remote.git("rev-parse", "topic");
  Object.assign(trial.api.world.issues.get(number)?.pull ?? {}, { headSha: head, headBranch: "topic", ...pull });
  return { trial, number, isUnchanged: () => trial.remote.git("rev-parse", "topic") === head };
}

it.each(["derived", "written"])(
  "/rollcall register commits all new parcels with the current targets, and the branch is valid with %s counters",
  async (counters) => {
    const { trial, number } = await proposing({ ...parcel("one"), ...parcel("two") }, counters);
    trial.commit({ "roster/nodes/web-02.yaml": node("web-02", { roles: [], address: "192.0.2.2" }) }, "another node");
    const { exitCode, reply } = await trial.comment(number, "/rollcall register", SIGNING);
    expect(exitCode, reply).toBe(0);
    for (const id of ["one", "two"])
      expect(trial.remote.file("topic", `parcels/${id}/registration.yaml`)).toMatch(/by: octocat[\s\S]*web-02/);
    const directory = clone(trial.remote);
    gitIn(directory, "switch", "--quiet", "topic");
    const ports = { ...openFleetRepository(directory), signatures: parcelVerifier };
    expect((await runValidate(ports, { base: null })).text(PLAIN)).toBe("valid\n");
    expect(trial.api.world.dispatches).toMatchObject([{ ref: "topic" }]);
  },
);

it("a gate blocks every parcel of the comment, and an override is recorded with its author", async () => {
  const { trial, number, isUnchanged } = await proposing({ ...parcel("fine"), ...MISSING_FILE });
  const blocked = await trial.comment(number, "/rollcall register", SIGNING);
  expect([blocked.reply, isUnchanged()]).toEqual([expect.stringContaining("--allow-missing-files"), true]);
  const words = '/rollcall register local --allow-missing-files --reason "ada has it on every node"';
  expect((await trial.comment(number, words, SIGNING)).exitCode).toBe(0);
  expect(trial.remote.file("topic", "parcels/local/registration.yaml")).toMatch(/ada has it on every node.*octocat/s);
  expect(trial.remote.file("topic", "parcels/fine/registration.yaml")).toBeUndefined();
});

it.each([
  ["a fork", "", { headRepo: "mallory/fleet" }, SIGNING, "fork"],
  ["another base", "", { baseBranch: "release" }, SIGNING, "not into the default branch"],
  ["a commit that was planned after the comment", "", {}, { ...SIGNING, atMs: 0 }, "not-seen"],
  ["a missing signing key", "", {}, {}, "--comment-signing"],
  ["a key that is not listed", "", {}, { parcelKey: newKeyPair().private }, "signature"],
  ["a parcel that the pull request lacks", "other", {}, SIGNING, "it adds one"],
  ["an override without a reason", "--allow-nonportable", {}, SIGNING, "write /rollcall register"],
])("/rollcall register refuses %s and pushes nothing", async (_what, words, pull, options, expected) => {
  const { trial, number, isUnchanged } = await proposing(parcel("one"), "derived", pull);
  const { exitCode, reply } = await trial.comment(number, `/rollcall register ${words}`, options);
  expect([exitCode > 0, reply, isUnchanged()]).toEqual([true, expect.stringContaining(expected), true]);
});

it("a manual parcel needs a person until its claim is merged", async () => {
  const steps =
    "apply: Turn on the hardware watchdog in the console.\nverify: Look at the BIOS page.\nrollback: Turn it off again.";
  const { trial, number } = await proposing({
    "parcels/bios/parcel.yaml": `id: bios\ntitle: Watchdog\ntargets: [all]\n${steps}\n`,
  });
  const registered = await trial.comment(number, "/rollcall register", SIGNING);
  expect(registered.exitCode, registered.reply).toBe(0);
  trial.commit(
    { "roster/nodes/web-01.yaml": "name: web-01\nclass: server\naddress: 192.0.2.1\n" },
    "Write the node as YAML",
  );
  await trial.reconcile();
  const merged = trial.mergeBranch("topic");

  const { text } = await trial.reconcile();
  expect(text).toMatch(/needs a person.*Turn on the hardware watchdog.*rollcall node claim web-01 parcel:bios/s);
  const command = '/rollcall claim web-01 parcel:bios --reason "…"';
  const readStatus = () => trial.comments(merged).find((body) => body.includes("rollcall:status ")) ?? "";
  const status = readStatus();
  expect(status).toMatch(/needs a person.*Turn on the hardware watchdog/s);
  expect([status.includes(command), status.includes("continues by itself")], status).toEqual([true, false]);

  const { branch, exitCode, reply } = await trial.comment(merged, command.replace("…", "done in the console"));
  expect(exitCode, reply).toBe(0);
  trial.mergeBranch(branch);
  expect((await trial.reconcile()).result.exitCode).toBe(0);
  expect(readStatus()).toContain("claimed");
  expect((await trial.reconcile()).text).not.toContain("needs a person");
});
