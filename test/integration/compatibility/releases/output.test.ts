import { expect, it } from "vitest";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";

it("the HTML board shows no pending write for a role that a node declines or claims", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  fleet.rollcall("board", "--html", "board.html");
  const rows = fleet.read("board.html").matchAll(/<td>role:(manual|edited)<td><code>.*?<td>.*?<td>(.*?)<td>/g);
  expect([...rows].map(([, role, verb]) => `${role}: ${verb}`).sort()).toEqual([
    "edited: write",
    "manual: nothing (claimed)",
    "manual: nothing (declined)",
  ]);
});

it("plan does not label an unchanged non-idempotent command as newly declared", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  fleet.edit("host-roles/hotfix.yaml", "content: one", "content: two");
  fleet.rollcall("generation", "bump");
  const plan = JSON.stringify(fleet.json("plan").units.find(({ unit }: { unit: string }) => unit === "role:hotfix"));
  expect(plan).toContain("runs whenever its role changes");
  expect(plan).not.toContain("newly declared");
});
