import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { Board } from "../../../../src/model/document/board.ts";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";
import { cellsOf, readSavedFacts } from "../../../compatibility/releases/stored-facts.ts";
import { clone } from "../../../support/git-remote/bare-remote.ts";

const BOARD = readSavedFacts("6bb5089").facts.cells;
const NAMES_MIGRATE = expect.stringContaining("rollcall migrate");

function starting(fleet: ClonedFleet): readonly string[] {
  return (fleet.json("board") as Board).units.filter(({ next }) => next.kind === "start").map(({ unit }) => unit);
}

it("before migrate, validate passes, other commands ask for it, and migrate --dry-run writes nothing", () => {
  const fleet = new ClonedFleet("6bb5089");
  const refs = fleet.remote.refs();
  expect(fleet.rollcall("validate")).toEqual({ code: 0, said: NAMES_MIGRATE });
  for (const words of [
    "reconcile",
    "plan",
    "board",
    "audit",
    "apply",
    "history",
    "rollout resume role:paused",
    "observed compact",
  ])
    expect(fleet.rollcall(...words.split(" ")), words).toEqual({
      code: expect.toSatisfy((code) => code !== 0),
      said: NAMES_MIGRATE,
    });
  expect(fleet.json("migrate", "--dry-run")).toMatchObject({ needed: true, observed: { nodes: 3, rollouts: 10 } });
  expect([fleet.remote.refs(), fleet.git("status", "--porcelain")]).toEqual([refs, ""]);
});

it("migrate keeps the old refs, history and defaults, and then waits for its failed role", () => {
  const fleet = new ClonedFleet("6bb5089");
  const old = fleet.remote.refs();
  expect(fleet.rollcall("migrate").code).toBe(0);
  const [refs, diff] = [fleet.remote.refs(), fleet.git("diff")];
  expect(refs).toMatchObject({
    "refs/rollcall/before-migration/observed": old["refs/heads/observed"],
    "refs/rollcall/before-migration/observed-live": old["refs/heads/observed-live"],
    "refs/rollcall/before-migration/lock": old["refs/rollcall/lock"],
  });
  expect(fleet.remote.git("rev-parse", "observed^")).toBe(old["refs/heads/observed"]);
  expect(fleet.read("roster/fleet.yaml")).toMatch(/^# A comment.*health_wait: "60s"\n {2}on_failure: print/s);
  expect(fleet.json("migrate")).toMatchObject({ error: { code: "migration-blocked" } });
  expect([fleet.remote.refs(), fleet.git("diff")]).toEqual([refs, diff]);

  const results = (ref: string): readonly string[] =>
    fleet.remote
      .git("grep", "-hE", '"node-(succeeded|failed)"|"signal":"(pause|cancel)"', ref)
      .replace(/"seq":\d+|,"v":\d+|"cause":\{.*?\},/g, "")
      .split("\n")
      .sort();
  expect(results("observed")).toEqual(results("observed^"));
  fleet.push();
  expect(starting(fleet)).toEqual([]);
  expect(fleet.rollcall("revert", "role:paused").code).toBe(0);
  expect(fleet.read("host-roles/paused.yaml")).toContain("content: one");
});

it.each(["refs/rollcall/before-migration/lock", "refs/rollcall/lock", "refs/heads/observed-live"])(
  "migrate continues after it was interrupted while pushing %s",
  (ref) => {
    const fleet = new ClonedFleet("6bb5089");
    const old = fleet.remote.refs();
    fleet.remote.hook("update", `[ "$1" != ${ref} ]`);
    expect(fleet.rollcall("migrate")).toEqual({ code: 70, said: NAMES_MIGRATE });
    fleet.remote.hook("update", null);
    fleet.push();
    for (const command of ["reconcile", "apply", "audit"])
      expect(fleet.rollcall(command)).toEqual({ code: 2, said: NAMES_MIGRATE });
    expect(fleet.rollcall("migrate").code).toBe(0);
    expect(cellsOf(fleet.json("board"))).toEqual(BOARD);
    expect(fleet.remote.refs()["refs/rollcall/before-migration/lock"]).toBe(old["refs/rollcall/lock"]);
  },
);

it("migrate converts the fleet files again if the first conversion was never committed", () => {
  const fleet = new ClonedFleet("6bb5089");
  fleet.rollcall("migrate");
  fleet.directory = clone(fleet.remote);
  expect(fleet.rollcall("reconcile")).toEqual({ code: 2, said: NAMES_MIGRATE });
  expect(fleet.rollcall("rollout", "list")).toEqual({ code: 2, said: NAMES_MIGRATE });
  expect(fleet.json("migrate")).toMatchObject({ needed: true, observed: null });
  expect(cellsOf(fleet.json("board"))).toEqual(BOARD);
});

it("migrate converts heartbeats that an old audit published afterwards, and keeps the first backup", () => {
  const fleet = new ClonedFleet("6bb5089");
  const old = fleet.remote.refs();
  fleet.rollcall("migrate");
  fleet.push();
  fleet.remote.git("update-ref", "refs/heads/observed-live", "refs/rollcall/before-migration/observed-live");
  expect(fleet.rollcall("board")).toEqual({ code: 2, said: NAMES_MIGRATE });
  expect(fleet.json("migrate")).toMatchObject({ needed: true, files: [] });
  expect(cellsOf(fleet.json("board"))).toEqual(BOARD);
  expect(fleet.remote.refs()["refs/rollcall/before-migration/observed"]).toBe(old["refs/heads/observed"]);
});

/** Lists a new key for observed state in the working tree, and returns its file. */
function listSigningKey(fleet: ClonedFleet): string {
  const key = `${fleet.directory}/.git/signing-key`;
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  writeFileSync(
    `${fleet.directory}/roster/allowed_signers`,
    `runs namespaces="git" ${fleet.read(".git/signing-key.pub")}`,
  );
  fleet.git("add", "-A");
  return key;
}

it.each(["before", "with"])("migrate keeps all state when a signing key reaches main %s the migration", (when) => {
  const fleet = new ClonedFleet("6bb5089");
  const key = listSigningKey(fleet);
  if (when === "before") fleet.push();
  const untouched = [fleet.remote.refs(), fleet.git("status", "--porcelain")];
  for (const flags of [["--dry-run"], []]) expect(fleet.json("migrate", ...flags).error.code).toBe("record-key");
  fleet.environment.ROLLCALL_SIGNING_KEY_FILE = key;
  expect(fleet.rollcall("reconcile")).toEqual({ code: 2, said: NAMES_MIGRATE });
  expect([fleet.remote.refs(), fleet.git("status", "--porcelain")]).toEqual(untouched);

  expect(fleet.rollcall("migrate").code).toBe(0);
  expect(cellsOf(fleet.json("board"))).toEqual(BOARD);
  expect(fleet.rollcall("rollout", "pause", "role:failing", "--reason", "before the merge").code).toBe(0);
  fleet.push();
  expect(cellsOf(fleet.json("board"))).toEqual(BOARD);
  expect(starting(fleet)).toEqual([]);
  expect(fleet.rollcall("rollout", "status", "role:failing").said).toContain("before the merge");
});

it("migrate keeps signed observed state when it is rerun without the first run's converted files", () => {
  const fleet = new ClonedFleet("6bb5089");
  fleet.environment.ROLLCALL_SIGNING_KEY_FILE = listSigningKey(fleet);
  fleet.push();
  fleet.rollcall("migrate");
  fleet.directory = clone(fleet.remote);
  expect(fleet.rollcall("migrate").code).toBe(0);
  fleet.push();
  expect(cellsOf(fleet.json("board"))).toEqual(BOARD);
});

it("migrate keeps a rollout completed that skipped a node marked down, and no longer counts that node", () => {
  const fleet = new ClonedFleet("6bb5089");
  const skipped = '"detail":"moved","event":"node-skipped","node":"n3","reason":"down"';
  fleet.editStored("observed", /role\/app/, /.*"node-started","node":"n3".*\n/, "");
  fleet.editStored("observed", /role\/app/, /"event":"node-succeeded","grade":"transition","node":"n3"/, skipped);
  expect(fleet.rollcall("migrate").code).toBe(0);
  fleet.push();
  const { rollouts } = fleet.json("rollout", "list", "--all");
  expect(rollouts.filter(({ unit }) => unit === "role:app")).toMatchObject([
    { state: "completed", targets: 2, applied: 2 },
  ]);
  expect(fleet.remote.git("grep", "-h", "left_out", "observed", "--", "rollouts/role/app")).toContain("down: moved");
});

it("validate works on a first-release fleet outside a git repository", () => {
  const fleet = new ClonedFleet("6bb5089");
  rmSync(`${fleet.directory}/.git`, { recursive: true });
  expect(fleet.rollcall("validate")).toEqual({ code: 0, said: NAMES_MIGRATE });
});

it("migrate pauses a rollout that had stopped for a reason that no longer stops rollouts", () => {
  const fleet = new ClonedFleet("6bb5089");
  fleet.editStored("observed", /role\/failing/, /"outcome":"failed"/, '"outcome":"unreachable"');
  expect(fleet.json("migrate")).toMatchObject({ observed: { paused: ["role:failing"] } });
  expect(starting(fleet)).toEqual([]);
});

it("migrate keeps an event that it cannot read, and the unit stays blocked", () => {
  const fleet = new ClonedFleet("6bb5089");
  fleet.editStored("observed", /role\/paused/, /"signal":"pause"/, '$&,"later":1');
  fleet.rollcall("migrate");
  expect(fleet.remote.git("grep", "-h", '"later"', "observed", "--", "rollouts")).toContain("looks wrong");
  expect(starting(fleet)).toEqual([]);
});

it("migrate refuses a shallow clone, and a fleet with a run in progress", () => {
  const fleet = new ClonedFleet("6bb5089");
  fleet.directory = clone(fleet.remote, "--depth=1");
  expect(fleet.json("migrate").error.code).toBe("shallow-clone");
  const free = JSON.parse(fleet.remote.git("log", "--format=%B", "refs/rollcall/lock"));
  const held = JSON.stringify({ ...free, holder: "a workflow", expires_at: new Date(Date.now() + 600_000) });
  fleet.git("push", "-qf", "origin", `${fleet.git("commit-tree", "-m", held, "HEAD^{tree}")}:refs/rollcall/lock`);
  expect(fleet.json("migrate").error.code).toBe("locked");
  expect(fleet.git("status", "--porcelain")).toBe("");
});

it("migrate makes absolute secret file paths relative, and replaces a shell recheck", () => {
  const fleet = new ClonedFleet("6bb5089");
  fleet.edit(
    "host-roles/app.yaml",
    '"env:APP_KEY" }',
    '"file:/run/keys/a/one" }, B: { secret_ref: "file:/run/keys/two" }',
  );
  fleet.edit(
    "roster/nodes/n3.yaml",
    /$/,
    "down: { reason: moved, recheck: test -e back, by: operator, since: 2026-01-01 }\n",
  );
  expect(fleet.rollcall("migrate").code).toBe(0);
  expect(fleet.read("roster/fleet.yaml")).toContain("folder: /run/keys }");
  expect(fleet.read("host-roles/app.yaml")).toMatch(/"file:a\/one".*"file:two"/);
  expect(fleet.read("roster/nodes/n3.yaml")).toContain("recheck: reachable");
});

it("migrate leaves a fleet of release c8a4ab4a alone while a role has failed, and validate still reports its errors", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  const refs = fleet.remote.refs();
  expect(fleet.rollcall("migrate")).toEqual({ code: 2, said: expect.stringContaining("role:failing has failed") });
  expect([fleet.remote.refs(), fleet.git("status", "--porcelain")]).toEqual([refs, ""]);
  fleet.edit("roster/fleet.yaml", /^(secrets|fleet):.*\n/gm, "");
  expect(fleet.rollcall("validate")).toEqual({ code: 1, said: expect.stringContaining("error secret-not-listed") });
});
