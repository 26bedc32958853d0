import { expect, it } from "vitest";
import type { Board } from "../../../../src/model/document/board.ts";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";

it("the keys enabled and state keep commands off the node", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  fleet.edit("roster/nodes/n1.yaml", /$/, "enabled: false\n");
  fleet.edit("roster/nodes/n2.yaml", /$/, "state: retired\n");
  fleet.edit("roster/nodes/n3.yaml", /$/, "enabled: false\n");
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
  fleet.edit("roster/nodes/n1.yaml", /$/, "enabled: false\n");
  expect(fleet.rollcall("agent", "logs", "n1/scribe")).toEqual({
    code: 2,
    said: expect.stringContaining("does not connect"),
  });
});
