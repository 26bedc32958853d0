import { cpSync, readdirSync } from "node:fs";
import { expect, it } from "vitest";
import type { Board } from "../../../src/model/document/board.ts";
import { ClonedFleet } from "./cloned-fleet.ts";
import { fixturePath } from "./fixture.ts";

it("--enabled and --state are hidden, warn, and keep every command away from the node", () => {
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

it("workflows --write replaces the first release's workflows, unless more than their pin was changed", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  const write = ["workflows", "--write", "--action", `owner/rollcall@${"a".repeat(40)}`];
  cpSync(fixturePath("6bb5089", "workflows"), `${fleet.folder}/.github/workflows`, { recursive: true });
  const paths = readdirSync(`${fleet.folder}/.github/workflows`).map((file) => `.github/workflows/${file}`);
  for (const path of paths) fleet.edit(path, /uses: \.(\S+)/g, `uses: owner/rollcall$1@${"b".repeat(40)}`);
  fleet.edit(".github/workflows/audit.yml", /$/, "# ours\n");
  expect(fleet.rollcall(...write).code).toBe(1);
  fleet.edit(".github/workflows/audit.yml", "# ours\n", "");
  expect(fleet.rollcall(...write).code).toBe(0);
  for (const path of paths) expect(fleet.read(path)).toMatch(/^# Written by rollcall/);
});
