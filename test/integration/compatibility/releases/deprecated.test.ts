import { spawnSync } from "node:child_process";
import { cpSync, readdirSync } from "node:fs";
import { expect, it } from "vitest";
import type { Board } from "../../../../src/model/document/board.ts";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";
import { fixturePath } from "../../../compatibility/releases/fixture.ts";

it("the deprecated node set --enabled and --state still work, warn, and keep commands off the node", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  expect(fleet.rollcall("node", "set", "--help").said).not.toMatch(/--enabled|--state/);
  for (const words of ["n1 --enabled false", "n2 --state retired", "n3 --enabled false"])
    expect(fleet.rollcall("node", "set", ...words.split(" "))).toEqual({
      code: 0,
      said: expect.stringContaining("is deprecated"),
    });
  fleet.edit("host-roles/canceled.yaml", "three", "four");
  fleet.rollcall("node", "set", "n3", "roles-=extra");
  fleet.rollcall("generation", "bump");
  fleet.push();
  const { units } = fleet.json("board") as Board;
  expect(units.find(({ unit }) => unit === "role:canceled")?.pending).toMatchObject([
    { node: "n1", reason: "disabled" },
    { node: "n3", reason: "disabled" },
  ]);
  for (const command of ["reconcile", "apply n1 n2 n3", "check", "audit", "plan --live"])
    expect(fleet.rollcall(...command.split(" ")).said, command).not.toMatch(/^error/m);
  fleet.rollcall("node", "set", "n1", "enabled=");
  expect(fleet.rollcall("check").said).toContain("ssh-key-unusable");
});

it("agent logs does not connect to a node with enabled: false", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  expect(fleet.rollcall("node", "agent", "add", "n1", "scribe", "launch.command=scribe", "user=ops")).toMatchObject({
    code: 0,
  });
  fleet.rollcall("node", "set", "n1", "--enabled", "false");
  expect(fleet.rollcall("agent", "logs", "n1/scribe")).toEqual({
    code: 2,
    said: expect.stringContaining("does not connect"),
  });
});

it("workflows --write replaces the first release's workflows unless more than the action pin was edited", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  const write = ["workflows", "--write", "--action", `owner/rollcall@${"a".repeat(40)}`];
  cpSync(fixturePath("6bb5089", "workflows"), `${fleet.directory}/.github/workflows`, { recursive: true });
  const paths = readdirSync(`${fleet.directory}/.github/workflows`).map((file) => `.github/workflows/${file}`);
  for (const path of paths) fleet.edit(path, /uses: \.(\S+)/g, `uses: owner/rollcall$1@${"b".repeat(40)}`);
  fleet.edit(".github/workflows/audit.yml", /$/, "# ours\n");
  expect(fleet.rollcall(...write).code).toBe(1);
  fleet.edit(".github/workflows/audit.yml", "# ours\n", "");
  expect(fleet.rollcall(...write).code).toBe(0);
  for (const path of paths) expect(fleet.read(path)).toMatch(/^# Written by rollcall/);
});

it("the first release's GitHub action still runs, and honours ROLLCALL_TAKE_OVER_LOCK", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  // A new generation gives the run something to record, without work on a node.
  for (const node of ["n1", "n2", "n3"]) fleet.rollcall("node", "set", node, "enabled=false");
  fleet.push();
  const lock = (): Record<string, unknown> => JSON.parse(fleet.remote.git("log", "--format=%B", "observed-lock"));
  const held = JSON.stringify({ ...lock(), holder: "a workflow", expires_at: new Date(Date.now() + 300_000) });
  fleet.git("push", "-qf", "origin", `${fleet.git("commit-tree", "-m", held, "HEAD^{tree}")}:refs/heads/observed-lock`);
  const action = (reason: string): string => {
    const env = {
      PATH: process.env.PATH,
      RUNNER_TEMP: `${fleet.directory}/.git`,
      GITHUB_OUTPUT: `${fleet.directory}/.git/output`,
      ROLLCALL_CI_COMMAND: "reconcile",
      ROLLCALL_CI_DIRECTORY: fleet.directory,
      ROLLCALL_CI_ARGUMENTS: "--budget\n50m",
      ROLLCALL_ACCEPT_ESCALATION: "reviewed by hand",
      ROLLCALL_TAKE_OVER_LOCK: reason,
    };
    return spawnSync("bash", [".github/actions/rollcall/run.sh"], { env, encoding: "utf8" }).output.join("");
  };
  expect(action("")).toMatch(
    /action path is deprecated.*holds the fleet lock.*ROLLCALL_ACCEPT_ESCALATION is deprecated/s,
  );
  expect(fleet.read(".git/output")).toContain("exit-code=2");
  expect(action("its runner died")).toContain("ROLLCALL_TAKE_OVER_LOCK is deprecated");
  expect(lock()).toMatchObject({ holder: null, taken_over: expect.stringContaining("its runner died") });
});
