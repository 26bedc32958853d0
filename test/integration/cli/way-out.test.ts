import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { createFleetContext } from "../../../src/cli/fleet.ts";
import type { ActionWrapper } from "../../../src/cli/output.ts";
import { commandLine } from "../../../src/cli/program.ts";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { ExpectedError, RefusedError } from "../../../src/kit/expected-error.ts";
import { type CommandResult, refused } from "../../../src/output/result.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import { type GitFleet, gitFleet } from "../../support/desired/git-fleet.ts";
import { role } from "../../support/desired/text-files.ts";
import { parcelFiles } from "../../support/units/parcel-files.ts";

const FILES = {
  "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 7\nfleet: { id: 7c1f0a3b5d7e9f10 }\n",
  "roster/known_hosts": "",
  "host-roles/edge.yaml": role("edge"),
};
const edited = (what: string) => ({ "host-roles/edge.yaml": role("edge").replace("Test.", what) });
const numbered = (generation: number) => ({
  "roster/fleet.yaml": FILES["roster/fleet.yaml"].replace("7", String(generation)),
});

/** Runs a printed command line. If git opens an editor, it enters a message. */
async function type(fleet: GitFleet, line: string): Promise<{ readonly exitCode: number; readonly text: string }> {
  if (line.includes(" && ")) {
    const texts: string[] = [];
    for (const part of line.split(" && ")) texts.push((await type(fleet, part)).text);
    return { exitCode: 0, text: texts.join("") };
  }
  if (!line.startsWith("rollcall ")) {
    const env = { ...process.env, GIT_EDITOR: "echo changed >" };
    return {
      exitCode: 0,
      text: execFileSync("bash", ["-ec", line], { cwd: fleet.root, env, encoding: "utf8", stdio: "pipe" }),
    };
  }
  let result: CommandResult | undefined;
  let note: string | null = null;
  const run: ActionWrapper =
    (verb) =>
    async (...given) => {
      const at = createFleetContext(fleet.root);
      result = await verb(at, ...given);
      note = await at.checkoutNote();
    };
  const words = [...line.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, word]) => quoted ?? word ?? "");
  await commandLine("0", run).parseAsync(words.slice(1), { from: "user" });
  return { exitCode: result?.exitCode ?? -1, text: `${result?.text(PLAIN)}${note ?? ""}` };
}

/** Runs only the commands that rollcall suggests, until the goal command succeeds. */
async function followed(fleet: GitFleet, goal: string): Promise<readonly string[]> {
  const typed: string[] = [];
  for (let line = goal; typed.length < 12;) {
    const { exitCode, text } = await type(fleet, line);
    typed.push(line);
    if (line === goal && exitCode === 0 && !text.includes("next: ")) return typed;
    const told = [...text.matchAll(/: ((?:rollcall|git) [^;\n]*)/g)].map(([, command = ""]) => command);
    line = told.at(-1) ?? (line === goal ? `nothing to type: ${text}` : goal);
    if (line.startsWith("nothing")) return [...typed, line];
  }
  return [...typed, "…"];
}

const begun = mkdtempSync(join(tmpdir(), "rollcall-begun-"));
afterAll(() => rmSync(begun, { recursive: true }));

/** Returns a fleet after its first reconcile, which runs only once and is then copied. */
async function begunFleet(): Promise<GitFleet> {
  const fleet = gitFleet("fleet");
  const top = dirname(fleet.root);
  if (readdirSync(begun).length > 0) cpSync(begun, top, { recursive: true });
  else {
    fleet.commit(FILES);
    expect(await followed(fleet, "rollcall reconcile")).toEqual(["rollcall reconcile"]);
    cpSync(top, begun, { recursive: true });
  }
  return fleet;
}

const remote = (fleet: GitFleet) => {
  fleet.git("init", "--quiet", "--bare", "--initial-branch=main", "../remote.git");
  fleet.git("remote", "add", "origin", join(fleet.root, "../remote.git"));
  fleet.git("push", "--quiet", "--set-upstream", "origin", "main");
};

it.each<[string, (fleet: GitFleet) => unknown]>([
  ["a role was edited", (fleet) => fleet.write(edited("Other."))],
  [
    "two changes were committed without a generation bump, and a third is not committed",
    (fleet) => {
      fleet.commit(edited("Other."));
      fleet.commit({ "host-roles/more.yaml": role("more") });
      fleet.write(edited("Third."));
    },
  ],
  [
    "a role's version decreased",
    async (fleet) => {
      fleet.commit({ ...numbered(8), "host-roles/edge.yaml": role("edge").replace("version: 1", "version: 2") });
      fleet.write(FILES);
    },
  ],
  [
    "a role was pushed without a new version",
    (fleet) => {
      remote(fleet);
      fleet.commit({ ...edited("Other."), ...numbered(8) });
      fleet.git("push", "--quiet");
    },
  ],
  [
    "a role changed, and the generation was incremented by hand in the next commit",
    (fleet) => {
      fleet.commit(edited("Other."));
      fleet.commit(numbered(8));
    },
  ],
  [
    "a registered parcel was changed",
    async (fleet) => {
      const { "roster/fleet.yaml": _, ...parcel } = parcelFiles();
      const withdrawn = "withdrawn: [{ parcel: tz, reason: no, by: octocat, at: 2026-11-30 }]\nsignatures: off\n";
      const at = (generation: number) => ({
        "roster/fleet.yaml": `${numbered(generation)["roster/fleet.yaml"]}${withdrawn}`,
      });
      fleet.commit({ ...parcel, ...at(8) });
      expect(await type(fleet, "rollcall reconcile")).toMatchObject({ exitCode: 0 });
      fleet.commit({ ...parcelFiles({ steps: { title: "Other" } }), ...at(9) });
      fleet.write(edited("Other."));
    },
  ],
  ...[true, false].map((isCommitted): [string, (fleet: GitFleet) => unknown] => [
    `a merged parcel's payload was changed, ${isCommitted ? "and committed" : "and not committed"}`,
    async (fleet) => {
      const payload = { a: `sha256:${sha256Hex("a")}`, b: `sha256:${sha256Hex("b")}` };
      const { "roster/fleet.yaml": _, ...parcel } = parcelFiles({ steps: { payload } });
      const shipped = { "parcels/tz/payload/a": "a", "parcels/tz/payload/b": "b" };
      const off = { "roster/fleet.yaml": `${numbered(8)["roster/fleet.yaml"]}signatures: off\n` };
      fleet.commit({ ...parcel, ...shipped, ...off });
      expect(await type(fleet, "rollcall reconcile")).toMatchObject({ exitCode: 0 });
      const changed = { "parcels/tz/payload/a": "other", "parcels/tz/payload/b": null, "parcels/tz/payload/c": "c" };
      if (isCommitted) fleet.commit(changed);
      fleet.write({ ...(isCommitted ? {} : changed), ...edited("Other.") });
    },
  ]),
  [
    "a plain git revert lowered the generation",
    async (fleet) => {
      fleet.commit({ "host-roles/more.yaml": role("more"), ...numbered(8) });
      expect(await type(fleet, "rollcall reconcile")).toMatchObject({ exitCode: 0 });
      fleet.git("revert", "--no-edit", "HEAD");
      fleet.write(edited("Other."));
    },
  ],
  [
    "main was rewritten",
    async (fleet) => {
      fleet.commit({ "host-roles/more.yaml": role("more"), ...numbered(8) });
      expect(await type(fleet, "rollcall reconcile")).toMatchObject({ exitCode: 0 });
      fleet.git("reset", "--quiet", "--hard", "HEAD^");
      fleet.commit({ ...numbered(9), "host-roles/edge.yaml": role("edge").replace("version: 1", "version: 2") });
    },
  ],
  [
    "the change is on a branch",
    (fleet) => {
      remote(fleet);
      fleet.git("switch", "--quiet", "--create", "work");
      fleet.commit({ ...numbered(8), "host-roles/edge.yaml": role("edge").replace("version: 1", "version: 2") });
    },
  ],
  [
    "the remote is still empty",
    (fleet) => {
      fleet.git("init", "--quiet", "--bare", "--initial-branch=main", "../remote.git");
      fleet.git("remote", "add", "origin", join(fleet.root, "../remote.git"));
      fleet.write(edited("Other."));
    },
  ],
  [
    "the repository is a copy",
    (fleet) => {
      remote(fleet);
      fleet.commit({ "roster/fleet.yaml": numbered(8)["roster/fleet.yaml"].replace(" }", ", home: acme/fleet }") });
      fleet.git("push", "--quiet");
      fleet.write(edited("Other."));
    },
  ],
  [
    "main has newer commits",
    (fleet) => {
      remote(fleet);
      fleet.commit({ ...numbered(8), "host-roles/edge.yaml": role("edge").replace("version: 1", "version: 2") });
      fleet.git("push", "--quiet");
      fleet.git("reset", "--quiet", "--hard", "HEAD^");
    },
  ],
  [
    "a change was pushed without a generation bump",
    (fleet) => {
      remote(fleet);
      fleet.commit(edited("Other."));
      fleet.git("push", "--quiet");
    },
  ],
])("following the suggested commands leads to a successful reconcile when %s", async (_what, change) => {
  const fleet = await begunFleet();
  await change(fleet);
  const typed = await followed(fleet, "rollcall reconcile");
  expect(typed.slice(-1), typed.join("\n")).toEqual(["rollcall reconcile"]);
  expect(readFileSync(join(fleet.root, "host-roles/edge.yaml"), "utf8")).toContain("version: 2");
  expect(await type(fleet, "rollcall validate")).toMatchObject({ exitCode: 0 });
});

it("the plan of an amended commit asks only to accept the rewritten main", async () => {
  const fleet = gitFleet();
  fleet.commit(FILES);
  expect(await type(fleet, "rollcall reconcile")).toMatchObject({ exitCode: 0 });
  fleet.write(edited("Other."));
  fleet.git("commit", "--quiet", "--all", "--amend", "--no-edit");

  const { text } = await type(fleet, "rollcall plan");
  expect([text.includes("--main-rewritten"), text.includes("generation bump")], text).toEqual([true, false]);
  expect(await type(fleet, 'rollcall reconcile --main-rewritten --reason "amended"')).toMatchObject({ exitCode: 0 });
});

it("hints and advice have no secrets", async () => {
  const fleet = gitFleet();
  fleet.commit(FILES);
  const secret = "correct-horse-battery";
  const runWith = (end: () => CommandResult) =>
    createFleetContext(fleet.root).overNodes(async (open) => {
      open(1).secrets.maskAlso(secret);
      return end();
    });

  const result = await runWith(() =>
    refused({ code: "usage", message: "no", hint: [{ do: "follow", text: `try ${secret}` }] }, 2),
  );
  const fail = (error: Error) =>
    runWith(() => {
      throw error;
    }).catch((caught) => caught);
  const { refusal } = await fail(new RefusedError({ code: "usage", message: "no", hint: `try ${secret}` }));
  const { hint } = await fail(new ExpectedError("no", { code: "usage", hint: `try ${secret}` }));
  for (const text of [result.advice[0].text, refusal.hint, hint]) expect(text).toMatch(/^try (?!correct)/);
});
